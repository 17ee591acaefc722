# For `promtool test rules`: when the alerts of conf/monitoring/alerts.yml fire, and when they must not. One series a line;
# 1x40 is the value 1, and then 40 times more of it; _ is no value.
rule_files:
  - ../../../conf/monitoring/alerts.yml
evaluation_interval: 30s

tests:
  - name: of two clusters with the same group, the one without a leader is found
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="a1"}', values: '1x40'}
      - {series: 'up{job="balsa",instance="b1"}', values: '1x40'}
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",group="main"}', values: '1x40'}
      - {series: 'raft_leader{job="balsa",instance="b1",cluster="b",group="main"}', values: '1x8 0x32'}
    alert_rule_test:
      - {eval_time: 2m, alertname: BalsaNoLeader, exp_alerts: []}
      - eval_time: 4m
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: b, group: main}
            exp_annotations:
              summary: No node leads group main of cluster b
              description: 'Nothing is committed until a majority of the nodes runs. Run: client.sh diagnose.'
      - {eval_time: 4m, alertname: BalsaClusterDown, exp_alerts: []}

  - name: a cluster of which no node answers is found beside one that is well, for hours
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",instance="a1"}', values: '1x300'}
      - {series: 'up{job="balsa",instance="b1"}', values: '1x10 0x290'}
      - {series: 'up{job="balsa",instance="b2"}', values: '1x10 0x290'}
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",group="main"}', values: '1x300'}
      - {series: 'raft_leader{job="balsa",instance="b1",cluster="b",group="main"}', values: '1x10 stale'}
      - {series: 'raft_leader{job="balsa",instance="b2",cluster="b",group="main"}', values: '0x10 stale'}
    alert_rule_test:
      - {eval_time: 10m, alertname: BalsaClusterDown, exp_alerts: []}
      - eval_time: 4h
        alertname: BalsaClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: b}
            exp_annotations:
              summary: No node of cluster b answers
              description: Nothing is read or written. Start the nodes; see their logs for why they exited.

  - name: one node of three that is down, or a cluster that is no target any more, is no cluster that is down
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",instance="a1"}', values: '1x60'}
      - {series: 'up{job="balsa",instance="a2"}', values: '0x60'}
      - {series: 'up{job="balsa",instance="old"}', values: '1x10 stale'}
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",group="main"}', values: '1x60'}
      - {series: 'raft_leader{job="balsa",instance="old",cluster="old",group="main"}', values: '1x10 stale'}
    alert_rule_test:
      - {eval_time: 40m, alertname: BalsaClusterDown, exp_alerts: []}
      - {eval_time: 40m, alertname: BalsaNoLeader, exp_alerts: []}

  - name: a node that comes back does not make the committed entries a second jump
    interval: 15s
    input_series:
      - {series: 'raft_entries_committed_total{instance="a1",cluster="a",group="main"}', values: '90000+150x20 0x20'}
      - {series: 'raft_entries_committed_total{instance="a2",cluster="a",group="main"}', values: '0x20 0+150x20'}
    promql_expr_test:
      - expr: sum(rate(raft_entries_committed_total{cluster="a",group="main"}[1m])) > 11
        eval_time: 5m30s
        exp_samples: []
      - expr: sum(rate(raft_entries_committed_total{cluster="a",group="main"}[1m]))
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 10}]

  - name: each alarm fires its own alert while it lasts, once for the cluster or for the node that has it
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="quota-warning"}', values: '0x4 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="quota-warning"}', values: '0x4 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="quota-exceeded"}', values: '0x14 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="quota-exceeded"}', values: '0x14 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="sessions-full"}', values: '0x24 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="sessions-full"}', values: '0x24 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="replicas-differ"}', values: '0x34 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="replicas-differ"}', values: '0x34 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="replica-suspended"}', values: '0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="replica-suspended"}', values: '0x44 1x4 0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="poison-command"}', values: '0x70'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="poison-command"}', values: '0x54 1x4 0x70'}
    alert_rule_test:
      - eval_time: 8m
        alertname: BalsaQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 'The state of group main of cluster a has reached 80 % of its quota'
              description: 'Delete what is not needed, or raise the quota, before writes are refused. With shards, all groups of a node count.'
      - {eval_time: 18m, alertname: BalsaQuotaNearlyFull, exp_alerts: []}
      - eval_time: 18m
        alertname: BalsaQuotaExceeded
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 'The state of group main of cluster a has reached its quota'
              description: 'Writes that add data are refused; reads and deletes work. Run: client.sh diagnose.'
      - {eval_time: 28m, alertname: BalsaQuotaExceeded, exp_alerts: []}
      - eval_time: 28m
        alertname: BalsaSessionsFull
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 'Too many sessions hold something in group main of cluster a'
              description: 'No other session can take a lock. Run: client.sh diagnose.'
      - {eval_time: 38m, alertname: BalsaSessionsFull, exp_alerts: []}
      - eval_time: 38m
        alertname: BalsaReplicasDiffer
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 'The replicas of group main of cluster a differ'
              description: 'Nodes may give different answers. Run: client.sh verify.'
      - {eval_time: 48m, alertname: BalsaReplicasDiffer, exp_alerts: []}
      - eval_time: 48m
        alertname: BalsaReplicaSuspended
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a2, alarm: replica-suspended}
            exp_annotations:
              summary: 'a2 is suspended: its state differs from that of the majority, or is damaged (group main)'
              description: 'It answers no reads and does not lead. Run: client.sh diagnose.'
      - {eval_time: 58m, alertname: BalsaReplicaSuspended, exp_alerts: []}
      - eval_time: 58m
        alertname: BalsaPoisonCommand
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a2, alarm: poison-command}
            exp_annotations:
              summary: 'The state machine of a2 fails on a committed command (group main)'
              description: 'It applies nothing until the code is fixed or the command is skipped. Run: client.sh diagnose.'
      - {eval_time: 68m, alertname: BalsaPoisonCommand, exp_alerts: []}

  - name: a node of another history, and one without its data
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="other-history"}', values: '0x4 1x4 0x9'}
      - {series: 'raft_alarm{job="balsa",instance="a2",cluster="a",group="main",alarm="empty-folder"}', values: '0x4 1x4 0x9'}
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaOtherHistory
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a1, alarm: other-history}
            exp_annotations:
              summary: 'a1 refuses a node whose log belongs to another history (group main)'
              description: 'Two clusters may be serving. Delete no data folder. Run: client.sh diagnose.'
      - eval_time: 6m
        alertname: BalsaEmptyFolder
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a2, alarm: empty-folder}
            exp_annotations:
              summary: 'a2 has started without its data (group main)'
              description: 'Check that its volume is mounted. Run: client.sh diagnose.'
      - {eval_time: 12m, alertname: BalsaOtherHistory, exp_alerts: []}
      - {eval_time: 12m, alertname: BalsaEmptyFolder, exp_alerts: []}

  - name: a data folder vanishes
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="folder-lost"}', values: '0x4 1x4'}
    alert_rule_test:
      - {eval_time: 3m, alertname: BalsaFolderLost, exp_alerts: []}
      - eval_time: 6m
        alertname: BalsaFolderLost
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a1, alarm: folder-lost}
            exp_annotations:
              summary: 'Files of the data folder of a1 have vanished (group main)'
              description: 'It takes no entries. Before you stop any node, run: client.sh backup save FILE --with-deleted-data.'

  - name: a machine is added on some nodes only
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="machines-differ"}', values: '0x4 1x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: BalsaMachinesDiffer, exp_alerts: []}
      - eval_time: 22m
        alertname: BalsaMachinesDiffer
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 'The nodes of a have different state machines (group main)'
              description: 'Start all with the same ones. Run: client.sh diagnose.'

  - name: a move to other addresses is not completed
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="address-differs"}', values: '0x4 1x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: BalsaAddressDiffers, exp_alerts: []}
      - eval_time: 22m
        alertname: BalsaAddressDiffers
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main, instance: a1, alarm: address-differs}
            exp_annotations:
              summary: 'a1 knows two addresses of one member'
              description: 'Complete the move, or correct raft.peers. Run: client.sh diagnose.'

  - name: state on disk that is short of room, damaged, or far behind with its compactions
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",cluster="a",group="main",alarm="store-full"}', values: '0x4 1x4 0x200'}
      - {series: 'raft_store_damages{job="balsa",instance="a1",cluster="a",group="main"}', values: '0x9 1x200'}
      - {series: 'raft_store_damages{job="balsa",instance="a2",cluster="a",group="main"}', values: '_x100 1x110'}
      - {series: 'raft_store_table_bytes{job="balsa",instance="a1",cluster="a",group="main"}', values: '2e9x40'}
      - {series: 'raft_store_compaction_bytes{job="balsa",instance="a1",cluster="a",group="main"}', values: '3e9x20 1.5e9x20'}
      - {series: 'raft_store_table_bytes{job="balsa",instance="a2",cluster="a",group="main"}', values: '1e6x40'}
      - {series: 'raft_store_compaction_bytes{job="balsa",instance="a2",cluster="a",group="main"}', values: '1e9x40'}
    alert_rule_test:
      - eval_time: 8m
        alertname: BalsaStoreFull
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main, instance: a1, alarm: store-full}
            exp_annotations:
              summary: 'The disk of a1 has too little room for the state on disk'
              description: 'It takes no entries. Free space in its raft.data-dir. The node resumes automatically.'
      - {eval_time: 18m, alertname: BalsaStoreFull, exp_alerts: []}
      - {eval_time: 8m, alertname: BalsaStoreDamaged, exp_alerts: []}
      - eval_time: 60m
        alertname: BalsaStoreDamaged
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main, instance: a1}
            exp_annotations:
              summary: 'a1 has found a damaged file in its state on disk (group main)'
              description: 'It replaces the file by itself. Check its disk.'
      - {eval_time: 80m, alertname: BalsaStoreDamaged, exp_alerts: []}
      - eval_time: 110m
        alertname: BalsaStoreDamaged
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main, instance: a2}
            exp_annotations:
              summary: 'a2 has found a damaged file in its state on disk (group main)'
              description: 'It replaces the file by itself. Check its disk.'
      - {eval_time: 10m, alertname: BalsaCompactionLags, exp_alerts: []}
      - eval_time: 18m
        alertname: BalsaCompactionLags
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main, instance: a1}
            exp_annotations:
              summary: 'RocksDB on a1 is far behind with rewriting its files (group main)'
              description: 'Writes will slow down. Write less, or give it a faster disk or more raft.store.memory.'
      - {eval_time: 38m, alertname: BalsaCompactionLags, exp_alerts: []}

  - name: a certificate nears its end, a bad renewal is refused, the certificate expires, and a good one ends all
    interval: 1m
    input_series:
      - {series: 'raft_alarm{job="balsa",instance="a1",alarm="certificate-expiring"}', values: '0 1x8 0x10'}
      - {series: 'raft_alarm{job="balsa",instance="a1",alarm="reload-refused"}', values: '0x4 1x9 0x5'}
      - {series: 'raft_alarm{job="balsa",instance="a1",alarm="certificate-expired"}', values: '0x9 1x4 0x5'}
    alert_rule_test:
      - {eval_time: 0m, alertname: BalsaCertificateExpiring, exp_alerts: []}
      - eval_time: 2m
        alertname: BalsaCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: a1, alarm: certificate-expiring}
            exp_annotations:
              summary: 'A certificate that a1 depends on expires soon'
              description: "Renew it. Run client.sh diagnose to see which one it is, and when it expires."
      - {eval_time: 6m, alertname: BalsaReloadRefused, exp_alerts: []}
      - eval_time: 8m
        alertname: BalsaReloadRefused
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: a1, alarm: reload-refused}
            exp_annotations:
              summary: 'a1 refuses a changed file with keys or tokens'
              description: "It uses the old content, and would not start again. Run: client.sh diagnose."
      - eval_time: 11m
        alertname: BalsaCertificateExpired
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: a1, alarm: certificate-expired}
            exp_annotations:
              summary: 'A certificate that a1 depends on has expired'
              description: "New connections may fail. The node's log names it. Replace the file; no restart is needed."
      - {eval_time: 17m, alertname: BalsaCertificateExpired, exp_alerts: []}

  - name: a log hangs, and only the loss of audit lines is critical
    interval: 1m
    input_series:
      - {series: 'raft_logging_blocked_seconds{job="balsa",instance="a1"}', values: '0 0.5 20+60x8'}
      - {series: 'raft_logging_dropped_lines_total{job="balsa",instance="a1",kind="ordinary"}', values: '0+9x10'}
      - {series: 'raft_logging_dropped_lines_total{job="balsa",instance="a1",kind="audit"}', values: '0x6 3x3'}
    alert_rule_test:
      - {eval_time: 2m, alertname: BalsaLogHangs, exp_alerts: []}
      - eval_time: 4m
        alertname: BalsaLogHangs
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: a1}
            exp_annotations:
              summary: 'The log of a1 takes no lines'
              description: "The node keeps serving, and will drop lines. Repair what reads or stores its log."
      - {eval_time: 5m, alertname: BalsaAuditLinesDropped, exp_alerts: []}
      - eval_time: 9m
        alertname: BalsaAuditLinesDropped
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: a1, kind: audit}
            exp_annotations:
              summary: 'a1 has dropped lines of its audit log'
              description: "Administrative requests were not recorded. Repair what reads or stores its log."

  - name: a node whose timers are often late is short of CPU, and one with a few late ones is not
    interval: 15s
    input_series:
      - {series: 'raft_processor_checks_total{job="balsa",instance="a1"}', values: '0+70x40'}
      - {series: 'raft_processor_checks_late_total{job="balsa",instance="a1"}', values: '0+30x40'}
      - {series: 'raft_processor_checks_total{job="balsa",instance="a2"}', values: '0+70x40'}
      - {series: 'raft_processor_checks_late_total{job="balsa",instance="a2"}', values: '0+7x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: BalsaShortOfCpu, exp_alerts: []}
      - eval_time: 8m
        alertname: BalsaShortOfCpu
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: a1}
            exp_annotations:
              summary: 'a1 is short of CPU'
              description: 'Raise its CPU limit, or move other programs off its host. If its heap is nearly full, give it more.'

  - name: pods that are gone are found for each cluster, also with the same id in another namespace or StatefulSet
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c"}', values: '1x10 stale'}
      - {series: 'up{job="balsa",namespace="y",app="a",pod="a-0",instance="2",cluster="c"}', values: '1x60'}
      - {series: 'up{job="balsa",namespace="x",app="b",pod="b-0",instance="3",cluster="c"}', values: '1x60'}
      - {series: 'raft_leader{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c",group="main"}', values: '1x10 stale'}
      - {series: 'raft_leader{job="balsa",namespace="y",app="a",pod="a-0",instance="2",cluster="c",group="main"}', values: '0x60'}
      - {series: 'raft_leader{job="balsa",namespace="x",app="b",pod="b-0",instance="3",cluster="c",group="main"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: BalsaClusterDown, exp_alerts: []}
      - eval_time: 40m
        alertname: BalsaClusterDown
        exp_alerts: &gone
          - exp_labels: {severity: critical, job: balsa, namespace: x, app: a, cluster: c}
            exp_annotations:
              summary: No node of cluster c answers
              description: Nothing is read or written. Start the nodes; see their logs for why they exited.
      - eval_time: 5m
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, namespace: "y", app: a, cluster: c, group: main}
            exp_annotations:
              summary: No node leads group main of cluster c
              description: 'Nothing is committed until a majority of the nodes runs. Run: client.sh diagnose.'

  - name: the only cluster is found once, while its pods fail and when they are gone
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c"}', values: '1x10 0x10 stale'}
      - {series: 'raft_leader{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c",group="main"}', values: '1x10 stale'}
    alert_rule_test:
      - {eval_time: 15m, alertname: BalsaClusterDown, exp_alerts: *gone}
      - {eval_time: 40m, alertname: BalsaClusterDown, exp_alerts: *gone}

  - name: no node has reported within a day, and there is no target
    interval: 1m
    input_series:
      - {series: 'up{job="shop",instance="1"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: BalsaClusterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No node of cluster balsa answers
              description: Nothing is read or written. Start the nodes; see their logs for why they exited.

  - name: pods that Prometheus finds by their annotations have another job
    interval: 1m
    input_series:
      - {series: 'up{job="pods",namespace="x",app="a",app_kubernetes_io_name="balsa",pod="a-0",instance="1"}', values: '1x10 0x10'}
      - {series: 'up{job="pods",namespace="x",app="shop",pod="shop-0",instance="2"}', values: '0x20'}
      - {series: 'raft_leader{job="pods",namespace="x",app="a",pod="a-0",instance="1",cluster="c",group="main"}', values: '1x10 stale'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname, app) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BalsaClusterDown",app="a"}', value: 1}
          - {labels: '{alertname="BalsaNodeDown",app="a"}', value: 1}

  - name: a member whose pod is no target is down, and a StatefulSet with a new address, job or cluster id is not
    interval: 1m
    input_series:
      - {series: 'raft_leader{job="balsa",namespace="x",pod="a-0",instance="1",cluster="c",group="main"}', values: '0x2 stale'}
      - {series: 'raft_leader{job="x/a",namespace="x",pod="a-0",instance="9",cluster="old",group="main"}', values: '1x2 stale'}
      - {series: 'up{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c"}', values: '1x20'}
      - {series: 'up{job="balsa",namespace="x",app="a",pod="a-1",instance="2",cluster="c"}', values: '1x10 stale'}
      - {series: 'raft_leader{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c",group="main"}', values: '1x20'}
      - {series: 'raft_peer_quiet{job="balsa",namespace="x",app="a",pod="a-0",instance="1",cluster="c",group="main",peer="a-1"}', values: '0x5 1x15'}
    alert_rule_test:
      - {eval_time: 9m, alertname: BalsaNodeDown, exp_alerts: []}
      - {eval_time: 15m, alertname: BalsaClusterDown, exp_alerts: []}
      - eval_time: 15m
        alertname: BalsaNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, namespace: x, app: a, cluster: c, pod: a-1}
            exp_annotations:
              summary: a-1 does not answer
              description: Start it. If a majority is down, the cluster accepts no commands.

  - name: a shard of which all nodes are down is found, and a node that is cut off finds none
    interval: 1m
    input_series:
      - {series: 'raft_shards_leaderless{job="balsa",instance="a1",cluster="a",group="main"}', values: '0x3 2x9'}
      - {series: 'raft_shards_leaderless{job="balsa",instance="a2",cluster="a",group="main"}', values: '12x13'}
    alert_rule_test:
      - {eval_time: 3m, alertname: BalsaShardWithoutLeader, exp_alerts: []}
      - eval_time: 6m
        alertname: BalsaShardWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 2 shards of cluster a have no leader
              description: 'Their keys cannot be used. Run: client.sh shard list.'

  - name: shards that stay on too few nodes after a restore are found
    interval: 1m
    input_series:
      - {series: 'raft_shards_underplaced{job="balsa",instance="a1",cluster="a",group="main"}', values: '4x9'}
    alert_rule_test:
      - {eval_time: 3m, alertname: BalsaShardLacksReplicas, exp_alerts: []}
      - eval_time: 6m
        alertname: BalsaShardLacksReplicas
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: main}
            exp_annotations:
              summary: 4 shards of cluster a have too few replicas
              description: 'The loss of one disk may lose their data. Add members, and run: client.sh shard balance.'

  - name: a shard with a leader does not hide main, although the targets have a label group
    interval: 1m
    input_series:
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",group="production",exported_group="main"}', values: '0x10'}
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",group="production",exported_group="s-0"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, cluster: a, group: production, exported_group: main}
            exp_annotations:
              summary: No node leads group main of cluster a
              description: 'Nothing is committed until a majority of the nodes runs. Run: client.sh diagnose.'

  - name: a reader that is behind in a shard is named once, and one that keeps up is not
    interval: 1m
    input_series:
      - {series: 'raft_reader_lag_seconds{job="balsa",instance="a1",cluster="a",group="s-0",machine="q",reader="mail"}', values: '0+60x30'}
      - {series: 'raft_reader_lag_seconds{job="balsa",instance="a2",cluster="a",group="s-0",machine="q",reader="mail"}', values: '0+60x30'}
      - {series: 'raft_reader_lag_seconds{job="balsa",instance="a1",cluster="a",group="s-0",machine="q",reader="view"}', values: '2x30'}
    alert_rule_test:
      - {eval_time: 15m, alertname: BalsaReaderBehind, exp_alerts: []}
      - eval_time: 22m
        alertname: BalsaReaderBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, cluster: a, group: s-0, machine: q, reader: mail}
            exp_annotations:
              summary: The reader mail is behind in group s-0 of cluster a
              description: 'Its events will fill the quota. Start it, or remove it with: client.sh readers remove.'

  - name: a disk that hangs is named, and one with a slow sync is not
    interval: 15s
    input_series:
      - {series: 'raft_disk_wait_seconds{job="balsa",instance="a1"}', values: '0+15x10'}
      - {series: 'raft_disk_wait_seconds{job="balsa",instance="a2"}', values: '2x10'}
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaDiskHangs
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: a1}
            exp_annotations:
              summary: The disk of a1 has not answered for 1m 0s
              description: That node stores nothing. Check its disk or volume.
