# SPDX-License-Identifier: BSD-3-Clause
#
# Example Prometheus alert rules for the metrics of `quorate metrics`.
# Every node reports Pacemaker's state, so the rules for it aggregate over "instance". They keep all other
# target labels: give the nodes of each cluster a common label, such as "cluster".
# They ignore a node whose file is out of date, because its old values would hide what the others report.
groups:
  - name: quorate
    rules:
      - alert: QuorateMetricsStale
        expr: time() - quorate_metrics_timestamp_seconds > 120
        labels: {severity: critical}
        annotations:
          summary: "The metrics of {{ $labels.instance }} are out of date; check quorate-metrics.service"
      - alert: QuorateMetricsMissing
        expr: max_over_time(quorate_metrics_timestamp_seconds[1d]) unless quorate_metrics_timestamp_seconds
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} no longer reports Quorate's metrics"
      - alert: QuorateSourceDown
        expr: quorate_source_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Cannot query {{ $labels.source }} {{ $labels.resource }} on {{ $labels.instance }}"
      - alert: QuorateNoQuorum
        expr: quorate_cluster_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
      - alert: QuorateNodeDown
        expr: >
          max without (instance) (quorate_node_status{status=~"offline|unclean|pending"}
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is {{ $labels.status }}"
      - alert: QuorateFencingFailed
        expr: >
          max without (instance) (quorate_fencing_failed
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120) == 1
        labels: {severity: critical}
        annotations:
          summary: "Fencing of {{ $labels.node }} has failed, so its resources are not recovered; run quorate why"
      - alert: QuorateFenceDeviceError
        expr: >
          max without (instance) (quorate_fencing_error
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.device }} cannot fence {{ $labels.node }}: {{ $labels.error }}"
      - alert: QuorateResourceDown
        expr: >
          max without (instance) (quorate_resource_serving
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
          < max without (instance) (quorate_resource_enabled
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} is stopped, withheld or not promoted; run quorate why"
      - alert: QuorateResourceDegraded
        expr: >
          max without (instance) (quorate_resource_degraded
            unless on (instance, resource, node) quorate_problem{code="conflicts"}
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.resource }} is degraded on {{ $labels.node }}; run quorate status"
      - alert: QuorateResourceUnmanaged
        expr: >
          min without (instance, node) (quorate_resource_managed
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.resource }} is unmanaged or in maintenance, so it would not fail over; run quorate check"
      - alert: QuorateFailoverImpossible
        expr: >
          min without (instance) (quorate_failover_possible
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
          < max without (instance) (quorate_failover_intended
            unless on (instance) time() - quorate_metrics_timestamp_seconds > 120)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No node could take {{ $labels.resource }} over; run quorate status"
      - alert: QuorateCertificateExpiring
        expr: quorate_certificate_renewal_overdue == 1
        labels: {severity: warning}
        annotations:
          summary: "The site's certificate on {{ $labels.instance }} has not been renewed; run quorate check"
      - alert: QuorateCertificateExpired
        expr: quorate_certificate_expiry_timestamp_seconds < time()
        labels: {severity: critical}
        annotations:
          summary: "The site's certificate on {{ $labels.instance }} has expired; run quorate check"
      - alert: QuorateBackupFailed
        expr: max without (instance) (quorate_backup_failed) == 1
        labels: {severity: warning}
        annotations:
          summary: "The last backup of the site has failed; run quorate status"
      - alert: QuorateBackupOverdue
        expr: max without (instance) (quorate_backup_overdue) == 1
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup of the site has not completed in time; run quorate status"

      - alert: QuorateMysqlPrimaryStalled
        expr: quorate_mysql_waiting_commits > 0 and changes(quorate_mysql_transactions_total[1m]) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Commits of {{ $labels.resource }} on {{ $labels.instance }} are not being acknowledged"
      - alert: QuorateMysqlServerDown
        expr: quorate_mysql_server_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The database server of {{ $labels.resource }} on {{ $labels.instance }} does not respond"
      - alert: QuorateMysqlReplicaBroken
        expr: quorate_mysql_replicating == 0 or quorate_mysql_errant_transactions > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The replica of {{ $labels.resource }} on {{ $labels.instance }} is stopped or has errant transactions"
      - alert: QuorateMysqlNoReplica
        expr: quorate_mysql_in_sync_replicas == 0 and quorate_mysql_primary == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} has no working in-sync replica"
      - alert: QuorateMysqlLag
        expr: quorate_mysql_replication_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The replica of {{ $labels.resource }} on {{ $labels.instance }} is {{ $value }} s behind"

      - alert: QuorateRsyncConflicts
        expr: quorate_rsync_conflict_files > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} files of {{ $labels.resource }} on {{ $labels.instance }} were saved as conflicts"
      - alert: QuorateRsyncOutOfSync
        expr: quorate_rsync_in_sync == 0 or quorate_rsync_replication_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The copy of {{ $labels.resource }} on {{ $labels.instance }} is out of sync"

      - alert: QuorateIpvsServerDown
        expr: quorate_ipvs_server_up == 0 unless quorate_ipvs_server_drained == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Real server {{ $labels.server }} of {{ $labels.service }} fails its health check on {{ $labels.instance }}"
      - alert: QuorateIpvsNoServer
        expr: quorate_ipvs_available_servers == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} has no available real server on {{ $labels.instance }}"
