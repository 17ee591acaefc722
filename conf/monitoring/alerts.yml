# Alerts for Prometheus: name this file under rule_files. What each one means, and what to do, is under Alarms in
# monitoring.md of the manual; client.sh diagnose says which node it is. That table is generated: an alert is in the row
# of the alarm that it watches, or of its comment "finding:", or has a row of its own with its comment "manual:".
# If your targets have a label group or cluster, Prometheus renames that of Balsa to exported_group or exported_cluster.
groups:
  - name: balsa
    rules:
      # A cluster that is down reports nothing, so the expression has four parts. They find:
      # 1. targets by the label cluster that the scrape configuration gives them;
      # 2. targets without it, by the values that they reported within a day;
      # 3. the pods of a StatefulSet that reported within a day, whatever their job: pods that are gone are no targets;
      # 4. that there is no target at all.
      - alert: BalsaClusterDown
        # finding: no-quorum
        expr: >-
          max by (job, namespace, app, cluster) (up{job="balsa"}) == 0
          or
          max by (job, namespace, app, cluster) (
            up{job="balsa"} * on (job, instance) group_right () (last_over_time(raft_leader{pod=""}[1d]) ^ 0)
          ) == 0
          or on (namespace, app, cluster)
          max by (job, namespace, app, cluster) (
            label_replace(
              max by (job, namespace, cluster, pod) (last_over_time(raft_leader{pod!=""}[1d])), "app", "$1", "pod", "(.+)-[0-9]+"
            )
            unless on (namespace, app)
            label_replace(max by (namespace, pod) (raft_leader), "app", "$1", "pod", "(.+)-[0-9]+")
          )
          or
          absent(up{job="balsa"} or raft_leader or last_over_time(raft_leader{pod!=""}[1d]))
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "No node of cluster {{ or $labels.cluster $labels.job \"balsa\" }} answers"
          description: "Nothing is read or written. Start the nodes; see their logs for why they exited."
      - alert: BalsaNoLeader
        # finding: no-leader
        expr: sum by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_leader) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "No node leads group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "Nothing is committed until a majority of the nodes runs. Run: client.sh diagnose."
      - alert: BalsaShardWithoutLeader
        # finding: no-leader
        expr: min by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_shards_leaderless) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards of cluster {{ $labels.cluster }} have no leader"
          description: "Their keys cannot be used. Run: client.sh shard list."
      - alert: BalsaShardLacksReplicas
        # finding: shard-placement
        expr: min by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_shards_underplaced) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards of cluster {{ $labels.cluster }} have too few replicas"
          description: "The loss of one disk may lose their data. Add members, and run: client.sh shard balance."
      - alert: BalsaShardPlacement
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="shard-placement"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Shards of cluster {{ $labels.cluster }} are not where they should be"
          description: "A set is not placed, a move waits, or two voters share a zone. Run: client.sh diagnose."
      - alert: BalsaFolderKept
        expr: raft_alarm{alarm="folder-kept"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps the folder of a shard that has moved away"
          description: "It takes disk space until you delete it. Run: client.sh diagnose."
      - alert: BalsaReaderBehind
        # finding: reader-behind
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group, machine, reader) (raft_reader_lag_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The reader {{ $labels.reader }} is behind in group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "Its events will fill the quota. Start it, or remove it with: client.sh readers remove."
      - alert: BalsaReaderStuck
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="reader-stuck"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A reader does not get past an event in group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "Its handler fails or hangs. Run: client.sh diagnose."
      - alert: BalsaStashFull
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="stash-full"}) == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Commands cannot wait in group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "Too many wait, or their replies are not fetched. Run: client.sh diagnose."
      - alert: BalsaTimersOverdue
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="timers-overdue"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A timer is overdue in group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "It waits for room in the quota, or a skip has set it aside. Run: client.sh diagnose."
      - alert: BalsaClockDiffers
        expr: max without (group, exported_group) (raft_alarm{alarm="clock-differs"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the date of its cluster"
          description: "With a second wrong clock, timers may fire at the wrong date. Run: client.sh diagnose."
      - alert: BalsaLeaderUnknown
        # manual: The node has no contact with a leader. See `cut-off` and `no-leader`.
        expr: raft_leader_known == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} hears no leader (group {{ or $labels.exported_group $labels.group }})"
          description: "It is cut off from the others, or they have none. Run: client.sh diagnose."
      # The second part finds pods by the label that the Helm chart gives them. The third finds a member whose pod is no
      # target, by the leader's report.
      - alert: BalsaNodeDown
        # finding: node-down
        expr: >-
          up{job="balsa"} == 0
          or
          up{app_kubernetes_io_name="balsa"} == 0
          or
          max by (job, namespace, app, cluster, pod) (
            label_replace(raft_peer_quiet{pod!=""} == 1 and on (job, instance, group, exported_group) raft_leader == 1, "pod", "$1", "peer", "(.+)")
          ) unless on (namespace, pod) up
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} does not answer"
          description: "Start it. If a majority is down, the cluster accepts no commands."
      - alert: BalsaDiskFull
        # finding: disk-full
        expr: raft_storage_full == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for more of the log"
          description: "Free space in its raft.data-dir. The node resumes automatically."
      - alert: BalsaFolderLost
        expr: raft_alarm{alarm="folder-lost"} == 1
        labels: {severity: critical}
        annotations:
          summary: "Files of the data folder of {{ $labels.instance }} have vanished (group {{ or $labels.exported_group $labels.group }})"
          description: "It takes no entries. Before you stop any node, run: client.sh backup save FILE --with-deleted-data."
      - alert: BalsaAddressDiffers
        expr: raft_alarm{alarm="address-differs"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows two addresses of one member"
          description: "Complete the move, or correct raft.peers. Run: client.sh diagnose."
      - alert: BalsaMachinesDiffer
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="machines-differ"}) == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.cluster }} have different state machines (group {{ or $labels.exported_group $labels.group }})"
          description: "Start all with the same ones. Run: client.sh diagnose."
      - alert: BalsaStoreFull
        expr: raft_alarm{alarm="store-full"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has too little room for the state on disk"
          description: "It takes no entries. Free space in its raft.data-dir. The node resumes automatically."
      # A node may be refilled between two scrapes, so this lasts for an hour after its count has changed.
      - alert: BalsaStoreDamaged
        # manual: The node found [a damaged file](monitoring.md#a-damaged-file) within the last hour. Check its disk.
        expr: raft_store_damages > 0 unless raft_store_damages == raft_store_damages offset 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file in its state on disk (group {{ or $labels.exported_group $labels.group }})"
          description: "It replaces the file by itself. Check its disk."
      - alert: BalsaQuotaNearlyFull
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="quota-warning"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state of group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }} has reached 80 % of its quota"
          description: "Delete what is not needed, or raise the quota, before writes are refused. With shards, all groups of a node count."
      - alert: BalsaSnapshotRefused
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="snapshot-refused"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A state of {{ $labels.cluster }} would not come back from a snapshot (group {{ or $labels.exported_group $labels.group }})'
          description: 'The log grows. Run bin/client.sh diagnose.'
      - alert: BalsaPurgeOverdue
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="purge-overdue"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Deleted data stays in the files of {{ $labels.cluster }} (group {{ or $labels.exported_group $labels.group }})'
          description: 'A purge is late, fails, or must not run. Run bin/client.sh diagnose.'
      - alert: BalsaQuotaExceeded
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="quota-exceeded"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "The state of group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }} has reached its quota"
          description: "Writes that add data are refused; reads and deletes work. Run: client.sh diagnose."
      - alert: BalsaSessionsFull
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="sessions-full"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "Too many sessions hold something in group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }}"
          description: "No other session can take a lock. Run: client.sh diagnose."
      - alert: BalsaOtherHistory
        expr: raft_alarm{alarm="other-history"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses a node whose log belongs to another history (group {{ or $labels.exported_group $labels.group }})"
          description: "Two clusters may be serving. Delete no data folder. Run: client.sh diagnose."
      - alert: BalsaEmptyFolder
        expr: raft_alarm{alarm="empty-folder"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has started without its data (group {{ or $labels.exported_group $labels.group }})"
          description: "Check that its volume is mounted. Run: client.sh diagnose."
      - alert: BalsaReplicasDiffer
        expr: max by (job, namespace, app, cluster, group, exported_cluster, exported_group) (raft_alarm{alarm="replicas-differ"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "The replicas of group {{ or $labels.exported_group $labels.group }} of cluster {{ $labels.cluster }} differ"
          description: "Nodes may give different answers. Run: client.sh verify."
      - alert: BalsaReplicaSuspended
        expr: raft_alarm{alarm="replica-suspended"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is suspended: its state differs from that of the majority, or is damaged (group {{ or $labels.exported_group $labels.group }})"
          description: "It answers no reads and does not lead. Run: client.sh diagnose."
      - alert: BalsaPoisonCommand
        expr: raft_alarm{alarm="poison-command"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The state machine of {{ $labels.instance }} fails on a committed command (group {{ or $labels.exported_group $labels.group }})"
          description: "It applies nothing until the code is fixed or the command is skipped. Run: client.sh diagnose."
      - alert: BalsaCertificateExpiring
        expr: raft_alarm{alarm="certificate-expiring"} == 1
        labels: {severity: warning}
        annotations:
          summary: "A certificate that {{ $labels.instance }} depends on expires soon"
          description: "Renew it. Run client.sh diagnose to see which one it is, and when it expires."
      - alert: BalsaCertificateExpired
        expr: raft_alarm{alarm="certificate-expired"} == 1
        labels: {severity: critical}
        annotations:
          summary: "A certificate that {{ $labels.instance }} depends on has expired"
          description: "New connections may fail. The node's log names it. Replace the file; no restart is needed."
      # Several files may be replaced one after the other.
      - alert: BalsaReloadRefused
        expr: raft_alarm{alarm="reload-refused"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses a changed file with keys or tokens"
          description: "It uses the old content, and would not start again. Run: client.sh diagnose."
      - alert: BalsaLogHangs
        # manual: [Logging](monitoring.md#a-log-that-hangs) has been blocked for 30 s. Repair what reads or stores the
        # manual: log.
        expr: raft_logging_blocked_seconds > 30
        labels: {severity: warning}
        annotations:
          summary: "The log of {{ $labels.instance }} takes no lines"
          description: "The node keeps serving, and will drop lines. Repair what reads or stores its log."
      - alert: BalsaAuditLinesDropped
        # manual: The [audit log](security.md#the-audit-log) has lost lines within the last hour. Repair what reads or
        # manual: stores it.
        expr: increase(raft_logging_dropped_lines_total{kind="audit"}[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has dropped lines of its audit log"
          description: "Administrative requests were not recorded. Repair what reads or stores its log."
      - alert: BalsaSlowDisk
        # finding: slow-disk
        expr: >-
          sum by (job, namespace, instance, cluster, group, exported_cluster, exported_group) (rate(raft_sync_seconds_sum[5m]))
          / sum by (job, namespace, instance, cluster, group, exported_cluster, exported_group) (rate(raft_sync_seconds_count[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Syncs on {{ $labels.instance }} take {{ $value | humanizeDuration }} (group {{ or $labels.exported_group $labels.group }})"
          description: "Check what else uses that disk. If a majority has slow disks, every command is slow."
      - alert: BalsaDiskHangs
        # finding: slow-disk
        expr: raft_disk_wait_seconds > 10
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has not answered for {{ $value | humanizeDuration }}"
          description: "That node stores nothing. Check its disk or volume."
      - alert: BalsaManyElections
        # manual: [Elections repeat](troubleshooting.md#repeated-elections). Look for pauses, and check the network.
        expr: sum by (job, namespace, instance, cluster, group, exported_cluster, exported_group) (increase(raft_elections_total{outcome="started"}[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} starts one election after another (group {{ or $labels.exported_group $labels.group }})"
          description: "Nodes do not hear each other, or raft.election-timeout is too short for this network."
      - alert: BalsaFollowerLags
        # finding: lagging
        expr: raft_peer_lag_entries > 100000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind (group {{ or $labels.exported_group $labels.group }})"
          description: "Its disk or its network is too slow, or it is down. Watch: client.sh --group {{ or $labels.exported_group $labels.group }} replication."
      - alert: BalsaApplyLags
        # finding: apply-lag
        expr: raft_apply_lag_entries > 10000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state machine of {{ $labels.instance }} is {{ $value }} entries behind (group {{ or $labels.exported_group $labels.group }})"
          description: "It applies more slowly than the cluster commits; reads there are late or refused."
      # More than the size of the tables, but at least 1 GiB and at most 32 GiB.
      - alert: BalsaCompactionLags
        # finding: compaction-lag
        expr: raft_store_compaction_bytes > clamp(raft_store_table_bytes, 2 ^ 30, 2 ^ 35)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "RocksDB on {{ $labels.instance }} is far behind with rewriting its files (group {{ or $labels.exported_group $labels.group }})"
          description: "Writes will slow down. Write less, or give it a faster disk or more raft.store.memory."
      - alert: BalsaHeartbeatsLate
        # manual: The leader or the network stalls. Look for a busy host, JVM pauses, or packet loss.
        expr: rate(raft_heartbeats_late_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} nearly lost its leader several times (group {{ or $labels.exported_group $labels.group }})"
          description: "The leader or the network stalls: a busy host, long pauses of the JVM, a lossy link."
      - alert: BalsaShortOfCpu
        # finding: short-of-cpu
        expr: rate(raft_processor_checks_late_total[2m]) / rate(raft_processor_checks_total[2m]) >= 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is short of CPU"
          description: "Raise its CPU limit, or move other programs off its host. If its heap is nearly full, give it more."
      # The chart's CronJob has the name of its StatefulSet, and -backup. A Job retries for about three hours.
      - alert: BalsaBackupFailed
        # manual: The [chart's backup](kubernetes.md#back-up-and-restore) has failed for four hours. Needs kube-state-metrics.
        expr: >-
          (
            max by (namespace, cronjob) (kube_cronjob_status_last_schedule_time)
            unless
            max by (namespace, cronjob) (kube_cronjob_status_last_successful_time)
            >= max by (namespace, cronjob) (kube_cronjob_status_last_schedule_time)
          )
          and on (namespace, cronjob)
          label_replace(
            max by (namespace, pod) (last_over_time(raft_leader{pod!=""}[1d])), "cronjob", "$1-backup", "pod", "(.+)-[0-9]+"
          )
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: "The CronJob {{ $labels.cronjob }} in {{ $labels.namespace }} has not saved its backup"
          description: "Read the log of its newest Job, and check that its volume has room."
