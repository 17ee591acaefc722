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
