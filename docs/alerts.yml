# Alert rules for Prometheus, written by ovid export alerts. List this file under rule_files.
# Scrape every box, with one job for each grid, and begin the name of the job with "ovid".
groups:
  - name: ovid
    rules:
      - alert: OvidHandlerThrows
        expr: |-
          sum by (job, namespace, agent, type) (
          increase(ovid_requests_total{outcome="error"}[5m]) > ovid_requests_total{outcome="error"}
          or ovid_requests_total{outcome="error"} and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_requests_total{outcome="error"}[5m]) unless ovid_requests_total{outcome="error"} offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_requests_total{outcome="error"}[5m])) >= 5
          and sum by (job, namespace, agent, type) (
          increase(ovid_requests_total{outcome="error"}[5m]) > ovid_requests_total{outcome="error"}
          or ovid_requests_total{outcome="error"} and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_requests_total{outcome="error"}[5m]) unless ovid_requests_total{outcome="error"} offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_requests_total{outcome="error"}[5m])) > sum by (job, namespace, agent, type) (
          increase(ovid_requests_total{outcome="ok"}[5m]) > ovid_requests_total{outcome="ok"}
          or ovid_requests_total{outcome="ok"} and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_requests_total{outcome="ok"}[5m]) unless ovid_requests_total{outcome="ok"} offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_requests_total{outcome="ok"}[5m]))
          or sum by (job, namespace, agent, type) (
          increase(ovid_requests_total{outcome="error"}[1h]) > ovid_requests_total{outcome="error"}
          or ovid_requests_total{outcome="error"} and on (job, namespace, instance, box) ovid_uptime_seconds < 3600
          or (max_over_time(ovid_requests_total{outcome="error"}[1h]) unless ovid_requests_total{outcome="error"} offset 1h)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 1h or max_over_time(ovid_uptime_seconds[1h]) < 3600)
          or increase(ovid_requests_total{outcome="error"}[1h])) >= 3
          and sum by (job, namespace, agent, type) (
          increase(ovid_requests_total{outcome="ok"}[1h]) > ovid_requests_total{outcome="ok"}
          or ovid_requests_total{outcome="ok"} and on (job, namespace, instance, box) ovid_uptime_seconds < 3600
          or (max_over_time(ovid_requests_total{outcome="ok"}[1h]) unless ovid_requests_total{outcome="ok"} offset 1h)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 1h or max_over_time(ovid_uptime_seconds[1h]) < 3600)
          or increase(ovid_requests_total{outcome="ok"}[1h])) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Most {{ $labels.type }} requests to {{ $labels.agent }} throw"
          description: 'Read the error in the log, and fix the handler or go back to the previous code. See changes/schemas_and_code.md#go-back in Ovid''s manual.'
      - alert: OvidHandlerErrors
        expr: |-
          sum by (job, namespace, agent) (
          increase(ovid_handler_errors_total[5m]) > ovid_handler_errors_total
          or ovid_handler_errors_total and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_handler_errors_total[5m]) unless ovid_handler_errors_total offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_handler_errors_total[5m])) > 0
          unless on (job, namespace, agent) ALERTS{alertname="OvidHandlerThrows"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Handlers of {{ $labels.agent }} throw again and again"
          description: 'Read the errors in the log, and fix the handlers. See operations/monitor.md#logs in Ovid''s manual.'
      - alert: OvidOverloaded
        expr: |-
          max by (job, namespace, agent) (max_over_time(ovid_agent_overloaded[2m])) > 0
          or sum by (job, namespace, agent) (
          increase(ovid_requests_total{outcome="overloaded"}[2m]) > ovid_requests_total{outcome="overloaded"}
          or ovid_requests_total{outcome="overloaded"} and on (job, namespace, instance, box) ovid_uptime_seconds < 120
          or (max_over_time(ovid_requests_total{outcome="overloaded"}[2m]) unless ovid_requests_total{outcome="overloaded"} offset 2m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 2m or max_over_time(ovid_uptime_seconds[2m]) < 120)
          or increase(ovid_requests_total{outcome="overloaded"}[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.agent }} gets more calls than it can answer"
          description: 'Move computation to activities, or add shards. See reference/overload.md#what-to-do in Ovid''s manual.'
      - alert: OvidRequestsRefused
        expr: |-
          sum by (job, namespace, agent) (
          increase(ovid_requests_total{outcome="unavailable"}[5m]) > ovid_requests_total{outcome="unavailable"}
          or ovid_requests_total{outcome="unavailable"} and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_requests_total{outcome="unavailable"}[5m]) unless ovid_requests_total{outcome="unavailable"} offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_requests_total{outcome="unavailable"}[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.agent }} refuses valid requests"
          description: 'Look up the error code that its callers get. See services/debugging.md#a-call-fails in Ovid''s manual.'
      - alert: OvidGatewayErrors
        expr: |-
          sum by (job, namespace, agent) (
          increase(ovid_http_responses_total{code=~"5.."}[5m]) > ovid_http_responses_total{code=~"5.."}
          or ovid_http_responses_total{code=~"5.."} and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_http_responses_total{code=~"5.."}[5m]) unless ovid_http_responses_total{code=~"5.."} offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_http_responses_total{code=~"5.."}[5m]))
          / sum by (job, namespace, agent) (
          increase(ovid_http_responses_total[5m]) > ovid_http_responses_total
          or ovid_http_responses_total and on (job, namespace, instance, box) ovid_uptime_seconds < 300
          or (max_over_time(ovid_http_responses_total[5m]) unless ovid_http_responses_total offset 5m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 5m or max_over_time(ovid_uptime_seconds[5m]) < 300)
          or increase(ovid_http_responses_total[5m])) > 0.05
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Over 5% of the answers of {{ $labels.agent }} are server errors"
          description: 'Find the failing agent with `ovid status`. See operations/monitor.md#status in Ovid''s manual.'
      - alert: OvidAgentFailed
        expr: ovid_agent_failed == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.agent }} was stopped on {{ $labels.box }}"
          description: 'Fix the error in the log, and restart the box. See operations/monitor.md#logs in Ovid''s manual.'
      - alert: OvidRunStuck
        expr: "sum by (job, namespace, agent) (ovid_runs_stuck) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Runs of {{ $labels.agent }} are stuck"
          description: 'Find the line with `ovid entity`, and deploy a fix. See services/workflows.md#change-the-code in Ovid''s manual.'
      - alert: OvidRunFailed
        expr: |-
          sum by (job, namespace, agent) (
          increase(ovid_runs_failed_total[15m]) > ovid_runs_failed_total
          or ovid_runs_failed_total and on (job, namespace, instance, box) ovid_uptime_seconds < 900
          or (max_over_time(ovid_runs_failed_total[15m]) unless ovid_runs_failed_total offset 15m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 15m or max_over_time(ovid_uptime_seconds[15m]) < 900)
          or increase(ovid_runs_failed_total[15m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Runs of {{ $labels.agent }} have failed"
          description: 'List them with `ovid entities --where status=failed`. See operations/monitor.md#failed-runs in Ovid''s manual.'
      - alert: OvidWorkFailing
        expr: "sum by (job, namespace, agent) (ovid_work_failing - ovid_runs_stuck) > 0"
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Pending work of {{ $labels.agent }} keeps failing"
          description: 'Read its errors in `ovid status`, and retry, resolve or cancel it. See operations/monitor.md#repair-its-work in Ovid''s manual.'
      - alert: OvidNoLeader
        expr: "max by (job, namespace, agent, group) (ovid_group_has_leader) == 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} has no leader"
          description: 'Bring back a majority of its boxes. See reference/recovery.md#a-lost-majority in Ovid''s manual.'
      - alert: OvidReplicaLost
        expr: |-
          min by (job, namespace, agent, group) (ovid_group_replicas - ovid_group_replicas_up) > 0
          unless on (job, namespace, agent, group)
          (ovid_group_has_leader and on (job, namespace, box) ovid_uptime_seconds < 120)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} lacks a replica"
          description: 'Find its box with `ovid status`, and start or replace it. See reference/recovery.md in Ovid''s manual.'
      - alert: OvidReplicaBehind
        expr: "max by (job, namespace, agent, group) (ovid_group_lag_operations) > 10000"
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "A replica of {{ $labels.group }} is over 10,000 operations behind"
          description: 'Check its disk and network with `ovid status --watch`. See operations/monitor.md#status in Ovid''s manual.'
      - alert: OvidFrequentElections
        expr: |-
          sum by (job, namespace, agent, group) (
          increase(ovid_elections_total[30m]) > ovid_elections_total
          or ovid_elections_total and on (job, namespace, instance, box) ovid_uptime_seconds < 1800
          or (max_over_time(ovid_elections_total[30m]) unless ovid_elections_total offset 30m)
          and on (job, namespace, instance, box) (ovid_uptime_seconds offset 30m or max_over_time(ovid_uptime_seconds[30m]) < 1800)
          or increase(ovid_elections_total[30m])) > 20
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} had over 20 elections in half an hour"
          description: 'Look for slow handlers, disks and links. See reference/overload.md#how-a-box-shares-its-time in Ovid''s manual.'
      - alert: OvidReplicasDiffer
        expr: "max by (job, namespace, agent, group) (ovid_replica_differs) == 1"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The replicas of {{ $labels.group }} have different states"
          description: 'Stop any deploy, and read `replicas.differ` in the log. See reference/recovery.md#replicas-that-differ in Ovid''s manual.'
      - alert: OvidBoxDown
        expr: |-
          up{job=~"ovid.*"} == 0
          or up == 0 and on (job, namespace, instance) last_over_time(ovid_ready[24h])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The box at {{ $labels.instance }} does not answer Prometheus"
          description: 'Read the end of its log, and start it with `--metrics`. See operations/production.md#start-and-stop in Ovid''s manual.'
      - alert: OvidBoxCrashLoop
        expr: |-
          avg_over_time(up[30m]) < 0.5 and resets(up[30m]) >= 3
          and on (job, namespace, instance) (up{job=~"ovid.*"} or last_over_time(ovid_ready[24h]))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The box at {{ $labels.instance }} keeps ending, and is down most of the time"
          description: 'Read the log of its last run, and check its limit of memory. See operations/production.md#sizing in Ovid''s manual.'
      - alert: OvidGridMissing
        expr: |-
          count by (job, namespace) (last_over_time(ovid_ready[24h]) or last_over_time(up{job=~"ovid.*"}[24h]))
          unless on (job, namespace) (ovid_ready or up{job=~"ovid.*"} == 1 or ALERTS{alertname="OvidBoxDown",alertstate="firing"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus no longer finds any box of {{ $labels.job }}"
          description: 'Check that its pods or containers exist. See operations/production.md#start-and-stop in Ovid''s manual.'
      - alert: OvidBoxUnreachable
        expr: "count by (job, namespace, peer) (ovid_link_up == 0)"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Other boxes have no link to {{ $labels.peer }}"
          description: 'Check that box, its certificate and the network. See operations/monitor.md#status in Ovid''s manual.'
      - alert: OvidBoxRestarts
        expr: |-
          resets(ovid_uptime_seconds[2h]) >= 5
          and resets(ovid_uptime_seconds[30m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.box }} restarted five times in two hours"
          description: 'Read its log, and check its limit of memory. See operations/production.md#sizing in Ovid''s manual.'
      - alert: OvidBoxNotReady
        expr: ovid_ready == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.box }} is not ready"
          description: 'See what it waits for in `ovid status`. See operations/monitor.md#status in Ovid''s manual.'
      - alert: OvidBoxTrouble
        expr: ovid_troubles > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.box }} needs an operator, as for lost data, its store, clock or activities"
          description: Do what `ovid status` says. See reference/errors.md in Ovid's manual.
      - alert: OvidCertificateExpiring
        expr: ovid_certificate_expiry_seconds - time() < 2592000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.box }} expires within 30 days"
          description: 'Replace the certificates, and give each box its new files. See operations/secure.md#replace-certificates in Ovid''s manual.'
      - alert: OvidDiskStalled
        expr: 'ovid_disk_trouble{trouble="stalled"} == 1'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.box }} hangs"
          description: 'Check or replace the disk. See reference/overload.md#a-slow-disk in Ovid''s manual.'
      - alert: OvidDiskSlow
        expr: 'ovid_disk_trouble{trouble="slow"} == 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.box }} is slow"
          description: 'Check or replace the disk. See reference/overload.md#a-slow-disk in Ovid''s manual.'
      - alert: OvidDiskFilling
        expr: "predict_linear(ovid_disk_free_bytes[1h], 21600) < 0"
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.box }} will be full within six hours"
          description: 'Enlarge the disk, or delete data. See reference/overload.md#a-full-disk in Ovid''s manual.'
      - alert: OvidDiskLow
        expr: 'ovid_disk_trouble{trouble="low"} == 1'
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.box }} is nearly full"
          description: 'Enlarge the disk, or delete data. See reference/overload.md#a-full-disk in Ovid''s manual.'
      - alert: OvidDiskFull
        expr: 'ovid_disk_trouble{trouble="full"} == 1'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.box }} is full, and new data are refused"
          description: 'Enlarge the disk, or delete data. See reference/overload.md#a-full-disk in Ovid''s manual.'
      - alert: OvidBackupOld
        expr: |-
          min by (job, namespace) (ovid_backup_age_seconds) > 2 * max by (job, namespace) (ovid_backup_interval_seconds) + 600
          or min by (job, namespace) (ovid_backup_age_seconds) > 93600 unless max by (job, namespace) (ovid_backup_interval_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.job }} is old"
          description: 'Read the output of `ovid backup`, and start it again. See operations/backup.md in Ovid''s manual.'
