# Alerts for Ibid servers. Name this file under rule_files in prometheus.yml, and call the scrape job "ibid".
# docs/operations/monitoring.md says what to do about each alert.
groups:
  - name: ibid
    rules:
      - alert: IbidDown
        expr: up{job="ibid"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: '{{ $labels.instance }} does not respond.'}
      - alert: IbidReadOnly
        expr: ibid_server_read_only > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: 'The storage of {{ $labels.database }} rejects writes.'}
      - alert: IbidDatabaseUnavailable
        expr: ibid_server_unavailable_databases > 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: '{{ $labels.instance }} could not open a database.'}
      - alert: IbidDiskLow
        expr: ibid_server_disk_free_bytes < 5e9
        for: 10m
        labels: {severity: warning}
        annotations: {summary: 'The disk of {{ $labels.database }} has less than 5 GB left.'}
      - alert: IbidArchiveBehind
        expr: ibid_server_archive_lag_seconds > 60
        for: 5m
        labels: {severity: critical}
        annotations: {summary: 'The archive lacks recent writes.'}
      - alert: IbidArchiveDamaged
        expr: ibid_server_archive_damaged_objects > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: 'The archive has damaged objects.'}
      - alert: IbidBackupOld
        expr: ibid_server_backup_age_seconds > 25 * 3600
        for: 1h
        labels: {severity: warning}
        annotations: {summary: 'The nightly backup is missing.'}
      - alert: IbidKeyExpires
        expr: ibid_server_key_expiry_seconds < 30 * 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: 'An API key of {{ $labels.database }} expires within a month.'}
      - alert: IbidRequestsFail
        expr: sum by (instance, database) (rate(ibid_server_http_requests_total{status=~"5.."}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: 'Requests to {{ $labels.database }} fail.'}
      - alert: IbidLoginsFail
        expr: rate(ibid_server_logins_total{outcome="failed"}[5m]) > 0
        for: 10m
        labels: {severity: critical}
        annotations: {summary: 'The server or the login provider of {{ $labels.database }} fails.'}
      - alert: IbidConnectorStopped
        expr: ibid_server_connector_halted > 0 or ibid_server_connector_failing > 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: 'The connector {{ $labels.connector }} has stopped.'}
      - alert: IbidFeedFailing
        expr: ibid_server_feed_failing > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: 'The feed {{ $labels.feed }} is stuck.'}
      - alert: IbidWorkStranded
        expr: ibid_server_undelivered_age_seconds{reason!="waiting"} > 3600
        for: 15m
        labels: {severity: warning}
        annotations: {summary: 'Device {{ $labels.device }} cannot deliver work ({{ $labels.reason }}).'}
      - alert: IbidWorkWaiting
        expr: ibid_server_undelivered_age_seconds{reason="waiting"} > 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: 'Work has waited on device {{ $labels.device }} for a day.'}
      - alert: IbidWorkRefused
        expr: ibid_server_refused_changes > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: 'Refused work in {{ $labels.database }} awaits a review, and expires after 30 days.'}
