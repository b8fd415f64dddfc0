# Alerting rules for the metrics of dr-service (docs/reference/metrics.md). `runbook` is a page below runbooks/.
groups:
  - name: dr
    rules:
      # The one alert that dr-service cannot send itself. Fires for each cluster of a service that has disappeared, even if others still run.
      # If a running service stops reporting a cluster, it was removed from dr.yaml. The last line fires if no service is scraped at all.
      - alert: DrServiceSilent
        expr: |
          group by (cluster) (
            max_over_time(dr_recovery_point_objective_seconds[3d:15m]) unless on (job, instance) dr_build_info
          )
            unless on (cluster)
          dr_recovery_point_objective_seconds
            or on ()
          absent(dr_build_info)
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}dr-service is down or unreachable from Prometheus. While it is down, it takes no backups and sends no alerts."
          description: "on a host, run systemctl status dr-service; in Kubernetes, run kubectl get pods"
          runbook: alerts.md#alerts-do-not-arrive

      - alert: DrRecoveryPointTooOld
        expr: dr_recovery_point_age_seconds > dr_recovery_point_objective_seconds
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the newest proven point is {{ $value | humanizeDuration }} old, which exceeds the recovery point objective."
          description: "check the service's page or log to find out why the last backup or its proof failed"
          runbook: alerts.md#an-objective-is-missed

      - alert: DrApplicationUnprotected
        expr: dr_application_state == 2
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the application in the namespace {{ $labels.namespace }} is not protected."
          description: "run dr-restore status --cluster {{ $labels.cluster }} -n {{ $labels.namespace }}"
          runbook: alerts.md#volumes

      # After 36 hours, a new installation has had its first nightly run.
      - alert: DrNothingProven
        expr: dr_recovery_point_objective_seconds unless on (cluster) dr_recovery_point_age_seconds
        for: 36h
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: no point is proven, so it is unknown whether a restore would work."
          description: "check the service's page or log to find out whether proofs run and why they fail"
          runbook: alerts.md#an-objective-is-missed

      - alert: DrStoreUnreadable
        expr: dr_store_readable == 0
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: its recovery points cannot be read."
          description: run dr-restore list to see the cause
          runbook: alerts.md#the-store

      # Fires for a job that was due at least six hours ago, as reported in the hour before, and has not succeeded since on any instance.
      # A job that was rescheduled before its time was never due, and paused clusters are excluded. A service that was down in that hour
      # reported nothing; DrServiceSilent covers that.
      - alert: DrWorkMissed
        expr: |
          max by (cluster, kind) (max_over_time((dr_next_due_timestamp_seconds < time() + 3600)[24h:5m] offset 7h))
            unless
          max by (cluster, kind) (max_over_time(dr_run_last_success_timestamp_seconds[31h]))
            >= max by (cluster, kind) (max_over_time((dr_next_due_timestamp_seconds < time() + 3600)[24h:5m] offset 7h))
            unless on (cluster)
          max_over_time(dr_paused[36h]) == 1
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.kind }} was due at {{ $value | humanizeTimestamp }} and has not succeeded since."
          description: "check the service's page or log to find out whether the job failed, is stuck or never started"
          runbook: alerts.md#work-failed

      - alert: DrWorkHangs
        expr: dr_run_active_seconds > 6 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.kind }} has been running for {{ $value | humanizeDuration }}."
          description: the service's page shows the job's current step
          runbook: alerts.md#work-failed

      - alert: DrCriticalFinding
        expr: dr_findings{severity="critical"} > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $value }} critical findings."
          description: the service's page lists them, each with its next step
          runbook: alerts.md#an-objective-is-missed

      - alert: DrRestoreTooSlow
        expr: dr_predicted_recovery_seconds > dr_recovery_time_objective_seconds
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: a restore would take {{ $value | humanizeDuration }}, which exceeds the recovery time objective."
          description: find the slowest step of the last drill
          runbook: alerts.md#an-objective-is-missed

      - alert: DrChangesNotStored
        expr: min by (cluster, source) (dr_continuous_lag_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: no change of {{ $labels.source }} has been stored for {{ $value | humanizeDuration }}."
          description: run dr-service check
          runbook: alerts.md#continuous-protection

      - alert: DrCopyBehind
        expr: min by (cluster, copy) (dr_copy_lag_seconds) > 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the copy {{ $labels.copy }} is {{ $value | humanizeDuration }} behind."
          description: run dr-service copy to see the cause
          runbook: alerts.md#copies

      - alert: DrDrillOverdue
        expr: dr_drill_age_seconds > 100 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: no drill has been run for {{ $value | humanizeDuration }}."
          description: run a drill
          runbook: drill.md

      - alert: DrChannelFails
        expr: dr_alert_channel_up == 0
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: "alerts cannot be delivered through {{ $labels.channel }}."
          description: run dr-service check to see the cause
          runbook: alerts.md#alerts-do-not-arrive
