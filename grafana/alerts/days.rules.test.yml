# promtool test rules days.rules.test.yml
# Tests that span days. At the interval of the other file, each day would take over ten seconds.
rule_files: [highwater.rules.yml]
evaluation_interval: 5m
tests:

  - name: daily backups take 11 hours, stop, or never begin; one broker cannot read the store, and one cluster has none
    interval: 5m
    input_series:
      - {series: 'highwater_backup_age_seconds{job="slow",instance="b1"}', values: '39600+300x287 39600+300x287'}
      - {series: 'highwater_backup_age_seconds{job="slow",instance="b2"}', values: '+Inf+0x575'}
      - {series: 'highwater_backup_age_seconds{job="first-is-late",instance="b3"}', values: '+Inf+0x420 39600+300x154'}
      - {series: 'highwater_backup_age_seconds{job="stopped",instance="b4"}', values: '86400+300x575'}
      - {series: 'highwater_backup_age_seconds{job="never",instance="b5"}', values: '+Inf+0x575'}
      - {series: 'up{job="no-store",instance="b6"}', values: '1x575'}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupTooOld",alertstate="firing"}
        eval_time: 12h
        exp_samples: []
      - expr: ALERTS{alertname="BackupTooOld",alertstate="firing"}
        eval_time: 23h55m
        exp_samples:
          - {labels: 'ALERTS{alertname="BackupTooOld",alertstate="firing",job="stopped",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="BackupTooOld",alertstate="firing"}
        eval_time: 35h
        exp_samples:
          - {labels: 'ALERTS{alertname="BackupTooOld",alertstate="firing",job="stopped",severity="warning"}', value: 1}
    alert_rule_test:
      - eval_time: 37h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {job: stopped, severity: warning}
            exp_annotations:
              summary: "stopped has no backup newer than 2d 13h 0m 0s"
              description: &backup-description "No backup has completed for 36 hours. Change the limit if your backups are not daily."
              runbook: &backup-runbook "Does the schedule run? The output of highwater backup has the reason of a failure; with the chart, it is in the log of the CronJob's last pod. Check that each broker reaches the store, its credentials and the store's space. If a backup takes too long, raise highwater.backup.bytes.per.second."
          - exp_labels: {job: never, severity: warning}
            exp_annotations: {summary: "never has no complete backup", description: *backup-description, runbook: *backup-runbook}

  - name: one scrub is late in two directories, one is late by half an hour, and a new broker has finished no round
    interval: 5m
    input_series:
      - {series: 'highwater_scrub_overdue_seconds{job="hw",instance="large",directory="/a"}', values: '0+300x24'}
      - {series: 'highwater_scrub_overdue_seconds{job="hw",instance="large",directory="/b"}', values: '0x5 0+300x18'}
      - {series: 'highwater_scrub_overdue_seconds{job="hw",instance="nearly",directory="/a"}', values: '0x18 300+300x5'}
      - {series: 'highwater_scrub_overdue_seconds{job="hw",instance="new",directory="/a"}', values: '0x24'}
      - {series: 'highwater_scrub_finished_timestamp_seconds{job="hw",instance="new",directory="/a"}', values: '0x24'}
    promql_expr_test:
      - expr: ALERTS{alertname="ScrubOverdue"}
        eval_time: 1h
        exp_samples: []
    alert_rule_test:
      - eval_time: 2h
        alertname: ScrubOverdue
        exp_alerts:
          - exp_labels: {job: hw, instance: large, severity: warning}
            exp_annotations:
              summary: "large: the scrub is 2h 0m 0s late"
              description: "The broker does not check all its logs within highwater.scrub.interval.ms, so corruption can stay unnoticed for longer."
              runbook: "Raise highwater.scrub.bytes.per.second with kafka-configs: each 10 TB of logs need 16 MiB/s to be checked in a week. If highwater_scrub_bytes_total grows more slowly than that setting, the disk is too slow or the segments are tiny; then raise the interval."

  - name: one node refuses a renewal for 20 minutes, and another for one scrape
    interval: 1m
    input_series:
      - {series: 'highwater_certificate_refused_renewals{instance="long"}', values: '0 1x19 0x10'}
      - {series: 'highwater_certificate_refused_renewals{instance="short"}', values: '0x14 1 0x15'}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateRenewalRefused",alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="CertificateRenewalRefused",alertstate="firing",instance="long",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="CertificateRenewalRefused",alertstate="firing"}
        eval_time: 30m
        exp_samples: []

  - name: one certificate expires after an hour, one is renewed before that, and one has 15 days left
    interval: 5m
    input_series:
      - {series: 'highwater_certificate_expiry_timestamp_seconds{listener="FORGOTTEN"}', values: '3600x13'}
      - {series: 'highwater_certificate_expiry_timestamp_seconds{listener="RENEWED"}', values: '3600x6 7776000x6'}
      - {series: 'highwater_certificate_expiry_timestamp_seconds{listener="LATER"}', values: '1296000x13'}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="CertificateExpiresSoon",alertstate="firing",listener="FORGOTTEN",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="CertificateExpiresSoon",alertstate="firing",listener="RENEWED",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="CertificateExpired",alertstate="firing"}
        eval_time: 55m
        exp_samples: []
      - expr: ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}
        eval_time: 65m
        exp_samples: []
      - expr: ALERTS{alertname="CertificateExpired",alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - {labels: 'ALERTS{alertname="CertificateExpired",alertstate="firing",listener="FORGOTTEN",severity="page"}', value: 1}
