# Alert rules for Prometheus. Load this file with rule_files in prometheus.yml.
# The Helm chart installs it as a PrometheusRule (metrics.alerts).
# runbook_url names a page of the documentation in this package. Put the address before it at which you publish these pages.
groups:
  - name: vez
    rules:
      - alert: VezDown
        expr: up == 0 and on (job, instance) last_over_time(vez_node_serving[1d])
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Vez on {{ $labels.instance }} is down
          description: Prometheus cannot scrape this node. In a cluster, the other nodes serve its queues.
          runbook_url: docs/operations/alerts.md#vezdown

      - alert: VezAbsent
        # A pod that service discovery has dropped has no "up" series, so VezDown misses it.
        expr: |-
          count by (job) (last_over_time(vez_node_serving[7d]))
            unless count by (job) (up and on (job, instance) last_over_time(vez_node_serving[1d]))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: All nodes of {{ $labels.job }} have disappeared
          description: Prometheus no longer finds any node, so no other alert can fire.
          runbook_url: docs/operations/alerts.md#vezabsent

      - alert: VezNotServing
        expr: vez_node_serving == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Vez on {{ $labels.instance }} is not accepting calls
          description: The node has failed, or the cluster has no leader.
          runbook_url: docs/operations/alerts.md#veznotserving

      - alert: VezNoLeader
        expr: max by (job, group) (vez_raft_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has no leader{{ with $labels.group }} in group {{ . }}{{ end }}
          description: The {{ if $labels.group }}group{{ else }}cluster{{ end }} cannot accept or deliver messages.
          runbook_url: docs/operations/alerts.md#veznoleader

      - alert: VezLeaderChanges
        expr: max by (job, group) (increase(vez_raft_leader_changes_total[15m])) > 10
        labels:
          severity: warning
        annotations:
          summary: The cluster {{ $labels.job }} is changing leaders too often{{ with $labels.group }} in group {{ . }}{{ end }}
          description: '{{ $value | printf "%.0f" }} leader changes in the last 15 minutes.'
          runbook_url: docs/operations/alerts.md#vezleaderchanges

      - alert: VezReplicationLag
        # Not a number of entries: Prometheus scrapes the nodes at different times.
        # A node that copies a snapshot is catching up, unless the copy stalls or keeps starting over.
        expr: |-
          (vez_raft_applied_index
            < on (job, group) group_left () max by (job, group) (vez_raft_applied_index offset 5m))
          unless on (job, instance, group) (
            changes(vez_snapshot_copy_received_bytes[5m]) > 0 and resets(vez_snapshot_copy_received_bytes[1h]) < 3)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The replica on {{ $labels.instance }} is lagging{{ with $labels.group }} in group {{ . }}{{ end }}
          description: The replica is missing log entries from more than five minutes ago. The cluster may lose its majority if another node fails.
          runbook_url: docs/operations/alerts.md#vezreplicationlag

      - alert: VezReplicaFailed
        # VezNotServing covers a node that serves no group at all.
        expr: vez_raft_failed == 1 and on (job, instance) vez_node_serving == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The replica on {{ $labels.instance }} has failed{{ with $labels.group }} in group {{ . }}{{ end }}
          description: The node serves its other groups. This group may lose its majority if another node stops.
          runbook_url: docs/operations/alerts.md#vezreplicafailed

      - alert: VezReplicasDiverged
        # The range bridges leader changes, and checks at which the diverged node did not answer.
        expr: max by (job, group) (max_over_time(vez_raft_diverged[5m])) == 1
        labels:
          severity: critical
        annotations:
          summary: The replicas of the cluster {{ $labels.job }} have diverged{{ with $labels.group }} in group {{ . }}{{ end }}
          description: Nodes have different data at the same log index. A leader change can lose or duplicate messages.
          runbook_url: docs/operations/alerts.md#vezreplicasdiverged

      - alert: VezDiskFull
        expr: vez_disk_free_bytes < vez_disk_reserve_bytes
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Vez on {{ $labels.instance }} is rejecting messages because its disk is full
          description: '{{ $value | humanize1024 }}B free, less than storage.disk_reserve_bytes.'
          runbook_url: docs/operations/alerts.md#vezdiskfull

      - alert: VezDiskFillsUp
        # A flood can fill a large disk within minutes. Slow growth counts only if little is left.
        expr: |-
          (predict_linear(vez_disk_free_bytes[10m], 1800) < vez_disk_reserve_bytes
            or predict_linear(vez_disk_free_bytes[1h], 4 * 3600) < vez_disk_reserve_bytes
              and vez_disk_free_bytes < 4 * vez_disk_reserve_bytes)
            and vez_disk_free_bytes >= vez_disk_reserve_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The disk of Vez on {{ $labels.instance }} will soon be full
          description: Vez rejects new messages when its disk is full.
          runbook_url: docs/operations/alerts.md#vezdiskfillsup

      - alert: VezSlowCommits
        expr: |-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(vez_commit_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Commits on {{ $labels.instance }} are slow
          description: 'The 99th percentile of commit latency is {{ $value | humanizeDuration }}.'
          runbook_url: docs/operations/alerts.md#vezslowcommits

      - alert: VezMemoryLow
        # The heap fills up between two garbage collections, so only the lowest value counts.
        expr: min_over_time(vez_memory_used_bytes[10m]) / vez_memory_limit_bytes > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Vez on {{ $labels.instance }} is low on {{ $labels.area }} memory
          description: '{{ $value | humanizePercentage }} in use. The process exits if the heap fills up.'
          runbook_url: docs/operations/alerts.md#vezmemorylow

      - alert: VezBackupOld
        # Silent until there is a first backup.
        expr: time() - max by (job) (vez_backup_latest_timestamp_seconds) > 2 * 86400
        labels:
          severity: warning
        annotations:
          summary: The latest backup of {{ $labels.job }} is stale
          description: The backup was created {{ $value | humanizeDuration }} ago.
          runbook_url: docs/operations/alerts.md#vezbackupold

      - alert: VezCertificateExpires
        expr: vez_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: A TLS certificate of Vez on {{ $labels.instance }} expires soon or has expired
          description: The certificate for {{ $labels.connections }} expires in {{ $value | humanizeDuration }} (negative if it has expired). After expiry, new connections fail.
          runbook_url: docs/operations/alerts.md#vezcertificateexpires

      - alert: VezWorkersLost
        # The range bridges leader changes: the new leader learns of a suspect at its next loss.
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="workers_lost", critical="true"}[10m]))
        labels:
          severity: critical
        annotations:
          summary: A job in queue {{ $labels.queue }} may be killing its workers
          description: Its worker was lost at least three times while it was running. Each loss interrupts other jobs too.
          runbook_url: docs/operations/alerts.md#vezworkerslost

      - alert: VezSlotsHeld
        expr: max by (job, queue) (vez_queue_problem_age_seconds{kind="slots_held", critical="true"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Long-running jobs hold all slots of queue {{ $labels.queue }}
          description: Other tenants are waiting, and no slot has become free for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezslotsheld

      - alert: VezJobsDeclined
        # Only a warning: the jobs are safe, and any producer can publish an unknown type.
        # The range bridges leader changes, after which the broker waits five minutes again.
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="declined", critical="true"}[6m]))
        labels:
          severity: warning
        annotations:
          summary: No worker of queue {{ $labels.queue }} runs the jobs of one type
          description: Workers have been declining them for {{ $value | humanizeDuration }}. Vez does not route by type, so specialised workers need their own queues.
          runbook_url: docs/operations/alerts.md#vezjobsdeclined

      - alert: VezQueueStuck
        # Messages wait, workers are connected, and nothing was delivered.
        expr: |-
          vez_queue_oldest_pending_age_seconds > 900
            and vez_queue_workers > 0
            unless on (job, queue) sum by (job, queue) (rate(vez_messages_delivered_total[10m])) > 0
            unless on (job, queue) vez_queue_problem_age_seconds{kind="slots_held", critical="true"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Queue {{ $labels.queue }} has workers, but is not delivering messages
          description: The oldest message has been waiting for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezqueuestuck

      - alert: VezQueueWithoutWorker
        expr: vez_queue_oldest_pending_age_seconds > 900 and vez_queue_workers == 0 unless vez_queue_dead_letters
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Queue {{ $labels.queue }} has pending messages, but no workers
          description: The oldest message has been waiting for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezqueuewithoutworker

      - alert: VezMessagesWaitLong
        expr: |-
          max by (job, queue) (
            vez_queue_oldest_pending_age_seconds > 4 * 3600 and vez_queue_workers > 0 unless vez_queue_dead_letters)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Messages in queue {{ $labels.queue }} have been waiting for hours
          description: The oldest message has been waiting for {{ $value | humanizeDuration }}, for a worker or a limit.
          runbook_url: docs/operations/alerts.md#vezmessageswaitlong

      - alert: VezJobRunsLong
        # Workers extend the lease of a hung handler forever, unless the queue has a timeout_ms.
        expr: vez_queue_oldest_running_age_seconds > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A job of queue {{ $labels.queue }} has been running for more than an hour
          description: The job started {{ $value | humanizeDuration }} ago, and is holding a worker and one of its tenant's slots.
          runbook_url: docs/operations/alerts.md#vezjobrunslong

      - alert: VezHighFailureRate
        # Retries are far apart, so failures count for 30 minutes. The alert ends once acks outnumber failures again.
        expr: |-
          sum by (job, queue) (
            increase(vez_messages_nacked_total[30m])
            or label_replace(increase(vez_messages_lease_expired_total[30m]), "kind", "expired", "", "")
            or label_replace(increase(vez_messages_disconnected_total[30m]), "kind", "disconnected", "", "")
          ) > 10
            unless on (job, queue) sum by (job, queue) (
              increase(vez_messages_acked_total[5m])
              or label_replace(-increase(vez_messages_nacked_total[5m]), "kind", "nacked", "", "")
              or label_replace(-increase(vez_messages_lease_expired_total[5m]), "kind", "expired", "", "")
              or label_replace(-increase(vez_messages_disconnected_total[5m]), "kind", "disconnected", "", "")
            ) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Most attempts in queue {{ $labels.queue }} are failing
          description: '{{ $value | printf "%.0f" }} attempts failed in the last 30 minutes, and failures outnumber successes.'
          runbook_url: docs/operations/alerts.md#vezhighfailurerate

      - alert: VezTenantFailing
        expr: |-
          max by (job, queue) (vez_queue_problem_age_seconds{kind="failing"})
            unless on (job, queue) ALERTS{alertname="VezHighFailureRate"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Most attempts of a tenant in queue {{ $labels.queue }} are failing
          description: They have been failing for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#veztenantfailing

      - alert: VezRetriesWaiting
        expr: |-
          max by (job, queue) (vez_queue_retrying) >= 100
            and max by (job, queue) (vez_queue_problem_age_seconds{kind="retrying"})
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Many jobs in queue {{ $labels.queue }} are waiting for their next attempt
          description: '{{ $value }} jobs are in their retry delay, although few attempts fail now.'
          runbook_url: docs/operations/alerts.md#vezretrieswaiting

      - alert: VezLaneBlocked
        # The range bridges the attempts of the message, and leader changes.
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="blocked"}[3m])) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A failing message blocks a lane or tenant in queue {{ $labels.queue }}
          description: The message has been waiting for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezlaneblocked

      - alert: VezBatchStalled
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="batch_stalled"}[3m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A batch in queue {{ $labels.queue }} has stalled
          description: The batch has made no progress for {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezbatchstalled

      - alert: VezScheduleSkipping
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="schedule_skipping"}[3m])) > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A schedule in queue {{ $labels.queue }} keeps skipping its runs
          description: Its last run has not ended after {{ $value | humanizeDuration }}.
          runbook_url: docs/operations/alerts.md#vezscheduleskipping

      - alert: VezScheduleOverdue
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="schedule_overdue"}[3m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A schedule in queue {{ $labels.queue }} cannot start its run
          description: The run was due {{ $value | humanizeDuration }} ago.
          runbook_url: docs/operations/alerts.md#vezscheduleoverdue

      - alert: VezMessagesExpiring
        expr: max by (job, queue) (vez_queue_problem_age_seconds{kind="expiring"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Messages in queue {{ $labels.queue }} are expiring
          description: They reached the end of their time to live, and will never run.
          runbook_url: docs/operations/alerts.md#vezmessagesexpiring

      - alert: VezDeadLetterQueueMissing
        expr: max by (job, queue) (max_over_time(vez_queue_problem_age_seconds{kind="no_dead_letter_queue"}[3m]))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Queue {{ $labels.queue }} has no dead-letter queue
          description: Messages that have used up their attempts are retried forever.
          runbook_url: docs/operations/alerts.md#vezdeadletterqueuemissing

      - alert: VezDeadLetters
        expr: sum by (job, queue) (vez_queue_dead_letters) > 0
        labels:
          severity: warning
        annotations:
          summary: Queue {{ $labels.queue }} contains dead letters
          description: '{{ $value }} messages have been dead-lettered.'
          runbook_url: docs/operations/alerts.md#vezdeadletters

      - alert: VezScriptErrors
        expr: sum by (job, queue, hook) (rate(vez_lua_errors_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.hook }} script of queue {{ $labels.queue }} is failing
          description: If an on_enqueue script fails, the message is rejected.
          runbook_url: docs/operations/alerts.md#vezscripterrors

      - alert: VezOutboxDown
        expr: count by (job) (last_over_time(vez_outbox_healthy[1d])) unless count by (job) (vez_outbox_healthy == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No outbox relay is healthy
          description: The relays are down, or cannot reach PostgreSQL or the broker. Committed jobs are waiting.
          runbook_url: docs/operations/alerts.md#vezoutboxdown

      - alert: VezOutboxDelayed
        expr: max by (job) (vez_outbox_oldest_row_age_seconds) > 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Rows are waiting in the outbox
          description: The oldest row was inserted {{ $value | humanizeDuration }} ago.
          runbook_url: docs/operations/alerts.md#vezoutboxdelayed

      - alert: VezOutboxRejectedRows
        expr: max by (job) (vez_outbox_rejected_rows) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The outbox contains rejected rows
          description: '{{ $value }} rows are not published until you repair them.'
          runbook_url: docs/operations/alerts.md#vezoutboxrejectedrows
