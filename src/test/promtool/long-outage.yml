# Like alerts.yml, for a case that lasts more than a day. The interval of evaluations is set for a whole file.
rule_files:
  - ../../../conf/monitoring/alerts.yml
evaluation_interval: 5m

tests:
  - name: a cluster that is named by the scrape configuration is found however long it has been down, and once
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",instance="a1",cluster="a"}', values: '1x1800'}
      - {series: 'up{job="balsa",instance="b1",cluster="b"}', values: '1x10 0x1790'}
      - {series: 'raft_leader{job="balsa",instance="a1",cluster="a",exported_cluster="a",group="main"}', values: '1x1800'}
      - {series: 'raft_leader{job="balsa",instance="b1",cluster="b",exported_cluster="b",group="main"}', values: '1x10 stale'}
    alert_rule_test:
      - eval_time: 1h
        alertname: BalsaClusterDown
        exp_alerts: &down
          - exp_labels: {severity: critical, job: balsa, cluster: b}
            exp_annotations:
              summary: No node of cluster b answers
              description: Nothing is read or written. Start the nodes; see their logs for why they exited.
      - {eval_time: 29h, alertname: BalsaClusterDown, exp_alerts: *down}

  - name: a backup that fails or has never succeeded is named; one that succeeds late, and a stranger's CronJob, are not
    interval: 5m
    input_series:
      - {series: 'raft_leader{namespace="fails",pod="locks-0"}', values: '1x60'}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="fails",cronjob="locks-backup"}', values: '200x60'}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="fails",cronjob="locks-backup"}', values: '100x60'}
      - {series: 'raft_leader{namespace="never",pod="balsa-0"}', values: '1x60'}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="never",cronjob="balsa-backup"}', values: '200x60'}
      - {series: 'raft_leader{namespace="late",pod="balsa-0"}', values: '1x60'}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="late",cronjob="balsa-backup"}', values: '200x60'}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="late",cronjob="balsa-backup"}', values: '100x35 300x24'}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="late",cronjob="mail-backup"}', values: '200x60'}
    alert_rule_test:
      - {eval_time: 2h, alertname: BalsaBackupFailed, exp_alerts: []}
      - eval_time: 5h
        alertname: BalsaBackupFailed
        exp_alerts:
          - exp_labels: {severity: warning, namespace: fails, cronjob: locks-backup}
            exp_annotations:
              summary: The CronJob locks-backup in fails has not saved its backup
              description: Read the log of its newest Job, and check that its volume has room.
          - exp_labels: {severity: warning, namespace: never, cronjob: balsa-backup}
            exp_annotations:
              summary: The CronJob balsa-backup in never has not saved its backup
              description: Read the log of its newest Job, and check that its volume has room.
