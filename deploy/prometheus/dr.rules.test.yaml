# promtool test rules dr.rules.test.yaml
# Each rule has one case in which it fires, next to a healthy cluster `production`.
rule_files: [dr.rules.yaml]
evaluation_interval: 5m

tests:
  - name: dr-service dies after an hour
    interval: 5m
    input_series:
      - { series: 'dr_build_info{version="1.0"}', values: "1x12 stale" }
    alert_rule_test:
      - { eval_time: 1h, alertname: DrServiceSilent }
      - eval_time: 90m
        alertname: DrServiceSilent
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: dr-service is down or unreachable from Prometheus. While it is down, it takes no backups and sends no alerts.
              description: "on a host, run systemctl status dr-service; in Kubernetes, run kubectl get pods"
              runbook: alerts.md#alerts-do-not-arrive

  - name: the service of production dies five hours before its backup is due; another one lives on, and has given up a cluster
    interval: 5m
    input_series:
      - { series: 'dr_build_info{job="dr",instance="one"}', values: "1x228 stale" }
      - { series: 'dr_build_info{job="dr",instance="two"}', values: "1x800" }
      - { series: 'dr_recovery_point_objective_seconds{job="dr",instance="one",cluster="production"}', values: "108000x228 stale" }
      - { series: 'dr_recovery_point_objective_seconds{job="dr",instance="two",cluster="staging"}', values: "108000x800" }
      - { series: 'dr_recovery_point_objective_seconds{job="dr",instance="two",cluster="given-up"}', values: "108000x228 stale" }
      - { series: 'dr_next_due_timestamp_seconds{job="dr",instance="one",cluster="production",kind="backup"}', values: "86400x228 stale" }
    alert_rule_test:
      - { eval_time: 19h, alertname: DrServiceSilent }
      - { eval_time: 32h, alertname: DrWorkMissed }
      - eval_time: 60h
        alertname: DrServiceSilent
        exp_alerts:
          - exp_labels: { severity: critical, cluster: production }
            exp_annotations:
              summary: "production: dr-service is down or unreachable from Prometheus. While it is down, it takes no backups and sends no alerts."
              description: "on a host, run systemctl status dr-service; in Kubernetes, run kubectl get pods"
              runbook: alerts.md#alerts-do-not-arrive

  - name: the newest proven point is too old, or there is none
    interval: 5m
    input_series:
      - { series: 'dr_recovery_point_objective_seconds{cluster="production"}', values: "108000x500" }
      - { series: 'dr_recovery_point_objective_seconds{cluster="late"}', values: "108000x500" }
      - { series: 'dr_recovery_point_objective_seconds{cluster="unproven"}', values: "108000x500" }
      - { series: 'dr_recovery_point_age_seconds{cluster="production"}', values: "3600x500" }
      - { series: 'dr_recovery_point_age_seconds{cluster="late"}', values: "0+300x500" }
    alert_rule_test:
      - { eval_time: 30h, alertname: DrRecoveryPointTooOld }
      - { eval_time: 35h, alertname: DrNothingProven }
      - eval_time: 32h
        alertname: DrRecoveryPointTooOld
        exp_alerts:
          - exp_labels: { severity: critical, cluster: late }
            exp_annotations:
              summary: "late: the newest proven point is 1d 8h 0m 0s old, which exceeds the recovery point objective."
              description: "check the service's page or log to find out why the last backup or its proof failed"
              runbook: alerts.md#an-objective-is-missed
      - eval_time: 37h
        alertname: DrNothingProven
        exp_alerts:
          - exp_labels: { severity: critical, cluster: unproven }
            exp_annotations:
              summary: "unproven: no point is proven, so it is unknown whether a restore would work."
              description: "check the service's page or log to find out whether proofs run and why they fail"
              runbook: alerts.md#an-objective-is-missed

  - name: a backup that is due after 24 hours ends well on one of two machines, another never begins, a third is paused, a fourth was moved to an earlier hour, and a fifth cluster is given up after it
    interval: 5m
    input_series:
      - { series: 'dr_next_due_timestamp_seconds{cluster="production",kind="backup"}', values: "86400x290 172800x290" }
      - { series: 'dr_next_due_timestamp_seconds{cluster="stuck",kind="backup"}', values: "86400x290 172800x290" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="production",kind="backup",instance="1"}', values: "600x580" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="production",kind="backup",instance="2"}', values: "600x290 87000x290" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="stuck",kind="backup",instance="1"}', values: "600x580" }
      - { series: 'dr_next_due_timestamp_seconds{cluster="paused",kind="backup"}', values: "86400x290 172800x290" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="paused",kind="backup",instance="1"}', values: "600x580" }
      - { series: 'dr_paused{cluster="paused",instance="1"}', values: "0x200 1x200 0x180" }
      - { series: 'dr_paused{cluster="stuck",instance="1"}', values: "0x580" }
      - { series: 'dr_next_due_timestamp_seconds{cluster="moved",kind="backup"}', values: "86400x120 50400x47 136800x410" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="moved",kind="backup"}', values: "600x170 51300x408" }
      - { series: 'dr_next_due_timestamp_seconds{cluster="given-up",kind="backup"}', values: "86400x288 172800 stale" }
      - { series: 'dr_run_last_success_timestamp_seconds{cluster="given-up",kind="backup"}', values: "600x288 86700 stale" }
    alert_rule_test:
      - { eval_time: 29h, alertname: DrWorkMissed }
      - eval_time: 32h
        alertname: DrWorkMissed
        exp_alerts:
          - exp_labels: { severity: critical, cluster: stuck, kind: backup }
            exp_annotations:
              summary: "stuck: backup was due at 1970-01-02 00:00:00 +0000 UTC and has not succeeded since."
              description: "check the service's page or log to find out whether the job failed, is stuck or never started"
              runbook: alerts.md#work-failed

  - name: everything else that can be wrong, from the beginning on
    interval: 5m
    input_series:
      - { series: 'dr_store_readable{cluster="production"}', values: "1x30" }
      - { series: 'dr_store_readable{cluster="gone"}', values: "0x30" }
      - { series: 'dr_run_active_seconds{cluster="production",kind="prove"}', values: "60x30" }
      - { series: 'dr_run_active_seconds{cluster="hung",kind="prove"}', values: "25200x30" }
      - { series: 'dr_findings{cluster="production",severity="critical"}', values: "0x30" }
      - { series: 'dr_findings{cluster="production",severity="warning"}', values: "7x30" }
      - { series: 'dr_findings{cluster="hurt",severity="critical"}', values: "2x30" }
      - { series: 'dr_recovery_time_objective_seconds{cluster="production"}', values: "3600x30" }
      - { series: 'dr_recovery_time_objective_seconds{cluster="large"}', values: "3600x30" }
      - { series: 'dr_predicted_recovery_seconds{cluster="production"}', values: "600x30" }
      - { series: 'dr_predicted_recovery_seconds{cluster="large"}', values: "7200x30" }
      - { series: 'dr_drill_age_seconds{cluster="production"}', values: "8639940x30" }
      - { series: 'dr_drill_age_seconds{cluster="untried"}', values: "8640060x30" }
      - { series: 'dr_alert_channel_up{channel="chat"}', values: "1x30" }
      - { series: 'dr_alert_channel_up{channel="pager"}', values: "0x30" }
    alert_rule_test:
      - { eval_time: 25m, alertname: DrStoreUnreadable }
      - eval_time: 2h
        alertname: DrStoreUnreadable
        exp_alerts:
          - exp_labels: { severity: critical, cluster: gone }
            exp_annotations:
              summary: "gone: its recovery points cannot be read."
              description: run dr-restore list to see the cause
              runbook: alerts.md#the-store
      - eval_time: 2h
        alertname: DrWorkHangs
        exp_alerts:
          - exp_labels: { severity: warning, cluster: hung, kind: prove }
            exp_annotations:
              summary: "hung: prove has been running for 7h 0m 0s."
              description: the service's page shows the job's current step
              runbook: alerts.md#work-failed
      - eval_time: 2h
        alertname: DrCriticalFinding
        exp_alerts:
          - exp_labels: { severity: critical, cluster: hurt }
            exp_annotations:
              summary: "hurt: 2 critical findings."
              description: the service's page lists them, each with its next step
              runbook: alerts.md#an-objective-is-missed
      - eval_time: 2h
        alertname: DrRestoreTooSlow
        exp_alerts:
          - exp_labels: { severity: warning, cluster: large }
            exp_annotations:
              summary: "large: a restore would take 2h 0m 0s, which exceeds the recovery time objective."
              description: find the slowest step of the last drill
              runbook: alerts.md#an-objective-is-missed
      - eval_time: 2h
        alertname: DrDrillOverdue
        exp_alerts:
          - exp_labels: { severity: warning, cluster: untried }
            exp_annotations:
              summary: "untried: no drill has been run for 100d 0h 1m 0s."
              description: run a drill
              runbook: drill.md
      - eval_time: 2h
        alertname: DrChannelFails
        exp_alerts:
          - exp_labels: { severity: critical, channel: pager }
            exp_annotations:
              summary: "alerts cannot be delivered through pager."
              description: run dr-service check to see the cause
              runbook: alerts.md#alerts-do-not-arrive

  - interval: 5m
    input_series:
      - { series: 'dr_continuous_lag_seconds{cluster="production",source="etcd"}', values: "5x30" }
      - { series: 'dr_continuous_lag_seconds{cluster="production",source="mysql"}', values: "900x30" }
    alert_rule_test:
      - eval_time: 1h
        alertname: DrChangesNotStored
        exp_alerts:
          - exp_labels: { severity: warning, cluster: production, source: mysql }
            exp_annotations:
              summary: "production: no change of mysql has been stored for 15m 0s."
              description: run dr-service check
              runbook: alerts.md#continuous-protection

  - interval: 5m
    input_series:
      - { series: 'dr_copy_lag_seconds{cluster="production",copy="near"}', values: "5x30" }
      - { series: 'dr_copy_lag_seconds{cluster="production",copy="offsite"}', values: "7200x30" }
    alert_rule_test:
      - eval_time: 1h
        alertname: DrCopyBehind
        exp_alerts:
          - exp_labels: { severity: warning, cluster: production, copy: offsite }
            exp_annotations:
              summary: "production: the copy offsite is 2h 0m 0s behind."
              description: run dr-service copy to see the cause
              runbook: alerts.md#copies

  - name: one application is not protected, and another needs attention
    interval: 5m
    input_series:
      - { series: 'dr_application_state{cluster="production",namespace="shop"}', values: "2x24" }
      - { series: 'dr_application_state{cluster="production",namespace="wiki"}', values: "1x24" }
    alert_rule_test:
      - eval_time: 90m
        alertname: DrApplicationUnprotected
        exp_alerts:
          - exp_labels: { severity: warning, cluster: production, namespace: shop }
            exp_annotations:
              summary: "production: the application in the namespace shop is not protected."
              description: run dr-restore status --cluster production -n shop
              runbook: alerts.md#volumes
