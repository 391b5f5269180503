# Tests of alerts.yaml, run by: promtool test rules dist/src/test/monitoring/alerts-test.yaml
# Keep eval_time short, because promtool evaluates all rules for each minute until then.
rule_files:
  - ../../main/monitoring/alerts.yaml
evaluation_interval: 1m

tests:
  # Normal load: no alert fires. Node b restarts after an hour, and then follows and leads again. Tenants of the queue
  # "reports" have a backlog of hours, but get their share.
  - name: normal load
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x180'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x180'
      - series: 'vez_raft_leader{job="vez", instance="a:9464"}'
        values: '1x180'
      - series: 'vez_raft_leader_changes_total{job="vez", instance="a:9464"}'
        values: '3x180'
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464"}'
        values: '0+6000x180'
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '50000000000-10000000x180'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536870912x180'
      - series: 'vez_memory_used_bytes{job="vez", instance="a:9464", area="heap"}'
        values: '400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600'
      - series: 'vez_memory_limit_bytes{job="vez", instance="a:9464", area="heap"}'
        values: '1000x180'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="0.01"}'
        values: '0+6000x180'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="+Inf"}'
        values: '0+6001x180'
      - series: 'up{job="vez", instance="b:9464"}'
        values: '1x60 0 1x120'
      - series: 'vez_node_serving{job="vez", instance="b:9464"}'
        values: '1x60 _ 1x120'
      - series: 'vez_raft_leader{job="vez", instance="b:9464"}'
        values: '0x180'
      - series: 'vez_raft_leader_changes_total{job="vez", instance="b:9464"}'
        values: '2x60 _ 1x120'
      - series: 'vez_raft_applied_index{job="vez", instance="b:9464"}'
        values: '0+6000x60 _ 360000+6000x120'
      - series: 'vez_disk_free_bytes{job="vez", instance="b:9464"}'
        values: '50000000000-10000000x180'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="b:9464"}'
        values: '536870912x180'
      - series: 'vez_memory_used_bytes{job="vez", instance="b:9464", area="heap"}'
        values: '400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600 400 700 950 300 600'
      - series: 'vez_memory_limit_bytes{job="vez", instance="b:9464", area="heap"}'
        values: '1000x180'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="b:9464", le="0.01"}'
        values: '0+6000x180'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="b:9464", le="+Inf"}'
        values: '0+6001x180'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0.1x180'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '3x180'
      - series: 'vez_queue_depth{job="vez", instance="a:9464", queue="orders"}'
        values: '5x180'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="reports"}'
        values: '7200x180'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="reports"}'
        values: '3x180'
      - series: 'vez_queue_depth{job="vez", instance="a:9464", queue="reports"}'
        values: '90000x180'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders.dlq"}'
        values: '0x180'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders.dlq"}'
        values: '0x180'
      - series: 'vez_queue_dead_letters{job="vez", instance="a:9464", queue="orders.dlq"}'
        values: '0x180'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="idle"}'
        values: '0x180'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="idle"}'
        values: '0x180'
      - series: 'vez_queue_depth{job="vez", instance="a:9464", queue="idle"}'
        values: '0x180'
      - series: 'vez_messages_delivered_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+600x180'
      - series: 'vez_lua_errors_total{job="vez", instance="a:9464", queue="orders", hook="on_enqueue"}'
        values: '2x180'
      - series: 'vez_messages_delivered_total{job="vez", instance="a:9464", queue="reports"}'
        values: '0+600x180'
      - series: 'vez_lua_errors_total{job="vez", instance="a:9464", queue="reports", hook="on_enqueue"}'
        values: '2x180'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 62m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 175m
        exp_samples: []

  - name: VezDown
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x10 0x50'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x10 _x50'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="VezDown"}'
            value: 1

  - name: VezNotServing
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x25'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x5 0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VezNotServing"}'
            value: 1

  - name: VezNoLeader
    interval: 1m
    input_series:
      - series: 'vez_raft_leader{job="vez", instance="a:9464"}'
        values: '1x5 0x20'
      - series: 'vez_raft_leader{job="vez", instance="b:9464"}'
        values: '0x25'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VezNoLeader"}'
            value: 1

  - name: VezLeaderChanges
    interval: 1m
    input_series:
      - series: 'vez_raft_leader_changes_total{job="vez", instance="a:9464"}'
        values: '1+1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VezLeaderChanges"}'
            value: 1

  - name: VezReplicationLag
    interval: 1m
    input_series:
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464"}'
        values: '20000+100x30'
      - series: 'vez_raft_applied_index{job="vez", instance="b:9464"}'
        values: '5000x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="VezReplicationLag"}'
            value: 1

  # Node b makes progress, c has stalled, and d keeps starting over.
  - name: VezReplicationLag while nodes copy snapshots
    interval: 1m
    input_series:
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464"}'
        values: '20000+100x30'
      - series: 'vez_raft_applied_index{job="vez", instance="b:9464"}'
        values: '5000x30'
      - series: 'vez_snapshot_copy_received_bytes{job="vez", instance="b:9464"}'
        values: '0+1000x30'
      - series: 'vez_raft_applied_index{job="vez", instance="c:9464"}'
        values: '5000x30'
      - series: 'vez_snapshot_copy_received_bytes{job="vez", instance="c:9464"}'
        values: '0+1000x5 5000x25'
      - series: 'vez_raft_applied_index{job="vez", instance="d:9464"}'
        values: '5000x30'
      - series: 'vez_snapshot_copy_received_bytes{job="vez", instance="d:9464"}'
        values: '0+1000x3 0+1000x3 0+1000x3 0+1000x18'
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing"})
        eval_time: 28m
        exp_samples:
          - labels: '{instance="c:9464"}'
            value: 1
          - labels: '{instance="d:9464"}'
            value: 1

  # The group "default", which has no label, and the quiet group "mail" are healthy, and must not hide "billing".
  - name: Raft alerts with several groups
    interval: 1m
    input_series:
      - series: 'vez_raft_leader{job="vez", instance="a:9464"}'
        values: '1x30'
      - series: 'vez_raft_leader{job="vez", instance="a:9464", group="billing"}'
        values: '0x30'
      - series: 'vez_raft_leader_changes_total{job="vez", instance="a:9464", group="billing"}'
        values: '1+1x30'
      - series: 'vez_raft_diverged{job="vez", instance="a:9464", group="billing"}'
        values: '1x30'
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464"}'
        values: '20000+100x30'
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464", group="mail"}'
        values: '7x30'
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464", group="billing"}'
        values: '500+1x30'
      - series: 'vez_raft_applied_index{job="vez", instance="b:9464", group="billing"}'
        values: '100x30'
      - series: 'vez_snapshot_copy_received_bytes{job="vez", instance="b:9464", group="mail"}'
        values: '0+1000x30'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VezNoLeader", group="billing"}'
            value: 1
          - labels: '{alertname="VezLeaderChanges", group="billing"}'
            value: 1
          - labels: '{alertname="VezReplicationLag", group="billing"}'
            value: 1
          - labels: '{alertname="VezReplicasDiverged", group="billing"}'
            value: 1

  - name: VezDiskFull
    interval: 1m
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '1000x5 500x20'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x25'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VezDiskFull"}'
            value: 1

  - name: VezDiskFillsUp
    interval: 1m
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '4000-20x120'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 115m
        exp_samples:
          - labels: '{alertname="VezDiskFillsUp"}'
            value: 1

  # 50 MB/s fill a disk of 50 GB within 17 minutes.
  - name: VezDiskFillsUp in time
    interval: 1m
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '50000x30 47000-3000x14'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x45'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 41m
        exp_samples:
          - labels: '{alertname="VezDiskFillsUp"}'
            value: 1

  # A new broker writes its first files to a small disk.
  - name: growth after a start
    interval: 15s
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '4000-20x24 3520x100'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x125'
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: VezSlowCommits
    interval: 1m
    input_series:
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="0.5"}'
        values: '0x30'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="1"}'
        values: '0+100x30'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="+Inf"}'
        values: '0+100x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="VezSlowCommits"}'
            value: 1

  - name: VezMemoryLow
    interval: 1m
    input_series:
      - series: 'vez_memory_used_bytes{job="vez", instance="a:9464", area="heap"}'
        values: '950x30'
      - series: 'vez_memory_limit_bytes{job="vez", instance="a:9464", area="heap"}'
        values: '1000x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VezMemoryLow"}'
            value: 1

  - name: VezWorkersLost
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="workers_lost", critical="true"}'
        values: '0+60x20 stale'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="VezWorkersLost"}'
            value: 1

  # VezQueueStuck would only repeat it.
  - name: VezSlotsHeld
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="slots_held", critical="true"}'
        values: '600+60x40'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x40'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '2x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="VezSlotsHeld"}'
            value: 1

  - name: VezJobsDeclined
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="declined", critical="true"}'
        values: '300+60x20 stale'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="VezJobsDeclined"}'
            value: 1

  - name: VezQueueStuck
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x40'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '2x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="VezQueueStuck"}'
            value: 1

  - name: VezJobRunsLong
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_running_age_seconds{job="vez", instance="a:9464", queue="hung"}'
        values: '0+60x80'
      - series: 'vez_queue_oldest_running_age_seconds{job="vez", instance="a:9464", queue="slow"}'
        values: '0+60x50 0+60x29'
    promql_expr_test:
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - labels: '{alertname="VezJobRunsLong", queue="hung"}'
            value: 1

  - name: VezReplicaFailed
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x60'
      - series: 'vez_raft_failed{job="vez", instance="a:9464", group="billing"}'
        values: '0x4 1x10'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x15'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="VezReplicaFailed", group="billing"}'
            value: 1

  - name: VezReplicasDiverged
    interval: 1m
    input_series:
      # Node a finds a divergence after ten minutes. Node b takes over, and the odd node is removed later.
      - series: 'vez_raft_diverged{job="vez", instance="a:9464"}'
        values: '0x9 1x4 0x25'
      - series: 'vez_raft_diverged{job="vez", instance="b:9464"}'
        values: '0x16 1x3 0x19'
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - labels: '{alertname="VezReplicasDiverged", job="vez"}'
            value: 1
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: VezBackupOld
    interval: 1m
    input_series:
      # Tests begin in 1970. The latest backup is two days old after 30 minutes. One follower knows only an older one.
      - series: 'vez_backup_latest_timestamp_seconds{job="vez", instance="a:9464"}'
        values: '-172000x9 -171000x30'
      - series: 'vez_backup_latest_timestamp_seconds{job="vez", instance="b:9464"}'
        values: '-172000x40'
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - labels: '{alertname="VezBackupOld", job="vez"}'
            value: 1

  - name: VezCertificateExpires
    interval: 1m
    input_series:
      # Tests begin in 1970: one certificate expires after 14 days and 30 minutes, the other one after a year.
      - series: 'vez_certificate_expiry_timestamp_seconds{job="vez", instance="a:9464", connections="clients"}'
        values: '1211400x48'
      - series: 'vez_certificate_expiry_timestamp_seconds{job="vez", instance="a:9464", connections="nodes"}'
        values: '31536000x48'
    promql_expr_test:
      - expr: count by (alertname, connections) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, connections) (ALERTS{alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - labels: '{alertname="VezCertificateExpires", connections="clients"}'
            value: 1

  - name: VezQueueWithoutWorker
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x40'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '0x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="VezQueueWithoutWorker"}'
            value: 1

  - name: VezHighFailureRate
    interval: 1m
    input_series:
      # A bad deployment after a busy time, whose retries then become rare.
      - series: 'vez_messages_acked_total{job="vez", instance="a:9464", queue="mail"}'
        values: '0+1000x10 10000x30'
      - series: 'vez_messages_nacked_total{job="vez", instance="a:9464", queue="mail"}'
        values: '0x10 0+200x7 1400x20'
      # Workers crash, and there has never been an ack.
      - series: 'vez_messages_disconnected_total{job="vez", instance="a:9464", queue="video"}'
        values: '0+5x40'
      # Some failures are normal.
      - series: 'vez_messages_acked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+100x40'
      - series: 'vez_messages_nacked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+30x40'
      - series: 'vez_messages_lease_expired_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+30x40'
    promql_expr_test:
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="VezHighFailureRate", queue="mail"}'
            value: 1
          - labels: '{alertname="VezHighFailureRate", queue="video"}'
            value: 1

  - name: VezDeadLetters
    interval: 1m
    input_series:
      - series: 'vez_queue_dead_letters{job="vez", instance="a:9464", queue="orders.dlq"}'
        values: '0x5 2x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VezDeadLetters"}'
            value: 1

  - name: VezScriptErrors
    interval: 1m
    input_series:
      - series: 'vez_lua_errors_total{job="vez", instance="a:9464", queue="orders", hook="on_enqueue"}'
        values: '1+5x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VezScriptErrors"}'
            value: 1

  - name: VezOutboxDown
    interval: 1m
    input_series:
      - series: 'vez_outbox_healthy{job="relay", instance="a:5581"}'
        values: '1x5 stale'
      - series: 'vez_outbox_healthy{job="relay", instance="b:5581"}'
        values: '0x15'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VezOutboxDown"}'
            value: 1

  - name: VezOutboxDelayed
    interval: 1m
    input_series:
      - series: 'vez_outbox_oldest_row_age_seconds{job="relay", instance="a:5581"}'
        values: '0x5 60+60x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VezOutboxDelayed"}'
            value: 1

  - name: VezOutboxRejectedRows
    interval: 1m
    input_series:
      - series: 'vez_outbox_rejected_rows{job="relay", instance="a:5581"}'
        values: '0x5 2x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VezOutboxRejectedRows"}'
            value: 1

  - name: VezAbsent
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x5 stale'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x5 stale'
      - series: 'up{job="vez", instance="another-program"}'
        values: '1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezAbsent"}'
            value: 1

  - name: VezMessagesWaitLong
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '36000+60x60'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '2x60'
      - series: 'vez_messages_delivered_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezMessagesWaitLong"}'
            value: 1

  - name: VezDeadLetters in a queue with any name
    interval: 1m
    input_series:
      - series: 'vez_queue_dead_letters{job="vez", instance="a:9464", queue="orders-dlq"}'
        values: '0+1x60'
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders-dlq"}'
        values: '36000+60x60'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders-dlq"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezDeadLetters"}'
            value: 1

  - name: VezTenantFailing
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="failing"}'
        values: '0+60x60'
      - series: 'vez_messages_acked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+100x60'
      - series: 'vez_messages_nacked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+5x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezTenantFailing"}'
            value: 1

  - name: VezRetriesWaiting
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="retrying"}'
        values: '0x60'
      - series: 'vez_queue_retrying{job="vez", instance="a:9464", queue="orders"}'
        values: '441x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezRetriesWaiting"}'
            value: 1

  - name: VezLaneBlocked
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="blocked"}'
        values: '0+60x57 stale 3540 3600'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezLaneBlocked"}'
            value: 1

  - name: VezBatchStalled
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="batch_stalled"}'
        values: '60+60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezBatchStalled"}'
            value: 1

  - name: VezScheduleSkipping
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="schedule_skipping"}'
        values: '60+60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezScheduleSkipping"}'
            value: 1

  - name: VezScheduleOverdue
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="schedule_overdue"}'
        values: '60+60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezScheduleOverdue"}'
            value: 1

  - name: VezMessagesExpiring
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="expiring"}'
        values: '60+60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezMessagesExpiring"}'
            value: 1

  - name: VezDeadLetterQueueMissing
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="no_dead_letter_queue"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="VezDeadLetterQueueMissing"}'
            value: 1

  # For each alert, a harmless case that resembles it. No alert may fire within an hour.
  - name: VezDown stays silent during a restart
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x9 0 1x50'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x9 stale 1x50'
    promql_expr_test: &silence
      - expr: max_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 60m
        exp_samples: []

  - name: VezAbsent stays silent when a pod is replaced
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x9 stale'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x9 stale'
      - series: 'up{job="vez", instance="b:9464"}'
        values: '_x12 1x50'
      - series: 'vez_node_serving{job="vez", instance="b:9464"}'
        values: '_x12 1x50'
    promql_expr_test: *silence

  - name: VezNotServing stays silent during an election
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x60'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x9 0 1x50'
    promql_expr_test: *silence

  - name: VezNoLeader stays silent after a failover
    interval: 1m
    input_series:
      - series: 'vez_raft_leader{job="vez", instance="a:9464"}'
        values: '1x9 0x51'
      - series: 'vez_raft_leader{job="vez", instance="b:9464"}'
        values: '0x10 1x50'
    promql_expr_test: *silence

  - name: VezLeaderChanges stays silent during a rolling update
    interval: 1m
    input_series:
      - series: 'vez_raft_leader_changes_total{job="vez", instance="a:9464"}'
        values: '1+1x5 6x55'
    promql_expr_test: *silence

  - name: VezReplicationLag stays silent for a minute of lag
    interval: 1m
    input_series:
      - series: 'vez_raft_applied_index{job="vez", instance="a:9464"}'
        values: '100+100x60'
      - series: 'vez_raft_applied_index{job="vez", instance="b:9464"}'
        values: '0+100x60'
    promql_expr_test: *silence

  - name: VezReplicaFailed stays silent for a node that is restarted at once
    interval: 1m
    input_series:
      - series: 'up{job="vez", instance="a:9464"}'
        values: '1x60'
      - series: 'vez_raft_failed{job="vez", instance="a:9464", group="billing"}'
        values: '0x9 1 0x50'
      - series: 'vez_node_serving{job="vez", instance="a:9464"}'
        values: '1x60'
    promql_expr_test: *silence

  - name: VezReplicasDiverged stays silent for equal replicas
    interval: 1m
    input_series:
      - series: 'vez_raft_diverged{job="vez", instance="a:9464"}'
        values: '0x60'
    promql_expr_test: *silence

  - name: VezDiskFull stays silent just above the reserve
    interval: 1m
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '540x60'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x60'
    promql_expr_test: *silence

  - name: VezDiskFillsUp stays silent for slow growth
    interval: 1m
    input_series:
      - series: 'vez_disk_free_bytes{job="vez", instance="a:9464"}'
        values: '9000-20x60'
      - series: 'vez_disk_reserve_bytes{job="vez", instance="a:9464"}'
        values: '536x60'
    promql_expr_test: *silence

  - name: VezSlowCommits stays silent for rare outliers
    interval: 1m
    input_series:
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="0.5"}'
        values: '0+995x60'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="1"}'
        values: '0+1000x60'
      - series: 'vez_commit_latency_seconds_bucket{job="vez", instance="a:9464", le="+Inf"}'
        values: '0+1000x60'
    promql_expr_test: *silence

  - name: VezMemoryLow stays silent between garbage collections
    interval: 1m
    input_series:
      - series: 'vez_memory_used_bytes{job="vez", instance="a:9464"}'
        values: '300 950x7 300 950x7 300'
      - series: 'vez_memory_limit_bytes{job="vez", instance="a:9464"}'
        values: '1000x60'
    promql_expr_test: *silence

  - name: VezBackupOld stays silent for the backup of yesterday
    interval: 1m
    input_series:
      - series: 'vez_backup_latest_timestamp_seconds{job="vez", instance="a:9464"}'
        values: '-100000x60'
    promql_expr_test: *silence

  - name: VezCertificateExpires stays silent with 15 days left
    interval: 1m
    input_series:
      - series: 'vez_certificate_expiry_timestamp_seconds{job="vez", instance="a:9464"}'
        values: '1296000x60'
    promql_expr_test: *silence

  - name: VezWorkersLost stays silent for a crash without a suspect
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="workers_lost", critical="false"}'
        values: '0+60x9 stale'
    promql_expr_test: *silence

  - name: VezSlotsHeld stays silent while only the holder waits
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="slots_held", critical="false"}'
        values: '600+60x50'
    promql_expr_test: *silence

  - name: VezJobsDeclined stays silent while a canary runs the type
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="declined", critical="false"}'
        values: '0+60x60'
    promql_expr_test: *silence

  - name: VezQueueStuck stays silent while messages are delivered
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x60'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '2x60'
      - series: 'vez_messages_delivered_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+1x60'
    promql_expr_test: *silence

  - name: VezQueueWithoutWorker stays silent while workers scale up from zero
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x10 0x50'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '0x10 1x50'
    promql_expr_test: *silence

  - name: VezMessagesWaitLong stays silent for a backlog of three hours
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_pending_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '10800x60'
      - series: 'vez_queue_workers{job="vez", instance="a:9464", queue="orders"}'
        values: '2x60'
      - series: 'vez_messages_delivered_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+1x60'
    promql_expr_test: *silence

  - name: VezJobRunsLong stays silent for a job of 50 minutes
    interval: 1m
    input_series:
      - series: 'vez_queue_oldest_running_age_seconds{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x50 0x10'
    promql_expr_test: *silence

  - name: VezHighFailureRate stays silent while most attempts succeed
    interval: 1m
    input_series:
      - series: 'vez_messages_acked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+100x60'
      - series: 'vez_messages_nacked_total{job="vez", instance="a:9464", queue="orders"}'
        values: '0+60x60'
    promql_expr_test: *silence

  - name: VezTenantFailing stays silent for a short outage
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="failing"}'
        values: '0+60x10 stale'
    promql_expr_test: *silence

  - name: VezRetriesWaiting stays silent for a few retries
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="retrying"}'
        values: '0x60'
      - series: 'vez_queue_retrying{job="vez", instance="a:9464", queue="orders"}'
        values: '3x60'
    promql_expr_test: *silence

  - name: VezLaneBlocked stays silent if a retry soon succeeds
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="blocked"}'
        values: '0+60x12 stale'
    promql_expr_test: *silence

  - name: VezBatchStalled stays silent if the batch moves on
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="batch_stalled"}'
        values: '3600 stale'
    promql_expr_test: *silence

  - name: VezScheduleSkipping stays silent for one slow run
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="schedule_skipping"}'
        values: '0+60x9 stale'
    promql_expr_test: *silence

  - name: VezScheduleOverdue stays silent while schedules catch up after downtime
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="schedule_overdue"}'
        values: '7200 stale'
    promql_expr_test: *silence

  - name: VezMessagesExpiring stays silent for messages that only wait
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="backlog"}'
        values: '60x60'
    promql_expr_test: *silence

  - name: VezDeadLetterQueueMissing stays silent while the queue is recreated
    interval: 1m
    input_series:
      - series: 'vez_queue_problem_age_seconds{job="vez", instance="a:9464", queue="orders", kind="no_dead_letter_queue"}'
        values: '0x5 stale'
    promql_expr_test: *silence

  - name: VezDeadLetters stays silent for an empty dead-letter queue
    interval: 1m
    input_series:
      - series: 'vez_queue_dead_letters{job="vez", instance="a:9464", queue="orders-dlq"}'
        values: '0x60'
      - series: 'vez_queue_depth{job="vez", instance="a:9464", queue="orders"}'
        values: '500x60'
    promql_expr_test: *silence

  - name: VezScriptErrors stays silent for a single error
    interval: 1m
    input_series:
      - series: 'vez_lua_errors_total{job="vez", instance="a:9464", queue="orders"}'
        values: '1x9 2x51'
    promql_expr_test: *silence

  - name: VezOutboxDown stays silent while one relay is healthy
    interval: 1m
    input_series:
      - series: 'vez_outbox_healthy{job="vez", instance="a:9464"}'
        values: '1x5 0x55'
      - series: 'vez_outbox_healthy{job="vez", instance="b:9464"}'
        values: '1x60'
    promql_expr_test: *silence

  - name: VezOutboxDelayed stays silent for a burst
    interval: 1m
    input_series:
      - series: 'vez_outbox_oldest_row_age_seconds{job="vez", instance="a:9464"}'
        values: '0x9 90 0x50'
    promql_expr_test: *silence

  - name: VezOutboxRejectedRows stays silent for a row that is repaired at once
    interval: 1m
    input_series:
      - series: 'vez_outbox_rejected_rows{job="vez", instance="a:9464"}'
        values: '0x9 1 0x50'
    promql_expr_test: *silence
