# Alarms for Prometheus: name this file under `rule_files`. What to do is in each summary; sections are those of
# docs/operations/cluster.md. The metrics: docs/reference/metrics.md.
groups:
  - name: konsul
    rules:
      - alert: KonsulNoLeader
        # With all servers down there are no current series, so jobs are remembered for a day.
        expr: >-
          group by (job) (last_over_time(konsul_raft_state{state="leader"}[1d]))
          unless sum by (job) (konsul_raft_state{state="leader"}) >= 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }} has no leader, so nothing can be written. Start servers until most of them run and reach
            each other; if they cannot come back, see "Outage recovery".
      - alert: KonsulNoServerToSpare
        expr: >-
          max by (job) (konsul_cluster_failure_tolerance) < 1
          and on (job) max by (job) (konsul_raft_members{voter="true"}) > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            One more failure stops {{ $labels.job }}. Bring the missing server back; if it is gone for good, see
            "Replace a server".
      - alert: KonsulLeaderChanges
        expr: max by (job) (increase(konsul_raft_leader_changes_total[10m])) > 2
        labels: {severity: warning}
        annotations:
          summary: >-
            Leaders of {{ $labels.job }} come and go. Look at processors, network and the time that disks take to sync;
            on slow machines raise `performance.raft_multiplier`.
      - alert: KonsulFollowerBehind
        expr: min_over_time(konsul_raft_replication_lag_entries[2m]) > 250
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.node }} is {{ $value }} entries behind. See whether it runs, then at its disk and its network.
      - alert: KonsulSlowDisk
        expr: rate(konsul_raft_sync_time_seconds_sum[5m]) / rate(konsul_raft_sync_time_seconds_count[5m]) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync, and every write waits for
            that. Move what else uses it, or move the data directory to a quicker one.
      - alert: KonsulWritesRefused
        expr: rate(konsul_raft_rejected_proposals_total[1m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} refuses writes with 429: more is asked than the disks can take, or they are nearly
            full. Find who writes so much in the log of requests; see "Low disk space".
      - alert: KonsulDiskFilling
        expr: konsul_disk_free_bytes < 1e9
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left. Make room before writes are refused;
            see "Low disk space".
      - alert: KonsulConnectionsRefused
        expr: rate(konsul_http_refused_connections_total[1m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Clients have too many connections to {{ $labels.instance }}. The log says from which address; have it use
            fewer, or raise `limits.http_max_conns_per_client`.
      - alert: KonsulDiskWentBack
        expr: increase(konsul_raft_followers_gone_back_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A server of {{ $labels.job }} has lost writes that it had confirmed. See "Stale data directories"
            in docs/operations/backup.md before another one fails.
      - alert: KonsulStateDiverged
        expr: max by (job) (max_over_time(konsul_state_digest_mismatches[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            Replicas of {{ $labels.job }} differed within the last hour. See "State digests" in
            docs/operations/upgrade.md.
      - alert: KonsulCertificateExpiring
        # auto_encrypt renews with at least 18 h left. Its certificates are recognized by never having more than 72 h.
        expr: >-
          konsul_tls_certificate_expiry_seconds < 12 * 3600
          or (konsul_tls_certificate_expiry_seconds < 14 * 86400
          and max_over_time(konsul_tls_certificate_expiry_seconds[14d]) > 73 * 3600)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Replace it and reload, or
            check the log for auto_encrypt errors; see "Rotation" in docs/operations/tls.md.
      - alert: KonsulAuditEntriesLost
        expr: increase(konsul_audit_lost_entries_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} dropped audit entries within the last hour. Check the free space and speed of the disk
            that holds `audit.path`.
      - alert: KonsulDatacenterUnreachable
        expr: max by (job, datacenter) (konsul_wan_datacenter_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            No server of {{ $labels.job }} reaches datacenter {{ $labels.datacenter }}. Check its servers and the link; see
            "Troubleshooting" in docs/guides/federation.md.
      - alert: KonsulReplicationLag
        # Each server reports an upper bound, so the lowest is the closest.
        expr: min by (job, stream, source) (konsul_replication_lag_seconds) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            Stream {{ $labels.stream }} from {{ $labels.source }} is up to {{ $value | humanizeDuration }} behind in
            {{ $labels.job }}. `konsulctl replication status` shows the cause.
      - alert: KonsulReplicationRowsSkipped
        expr: max by (job, stream, source) (konsul_replication_skipped_rows) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.job }} cannot store some rows of stream {{ $labels.stream }}. `konsulctl replication status` lists
            them.
      - alert: KonsulSplitBrain
        expr: max by (job) (konsul_replication_split_brain) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }} and another datacenter follow different primaries, and their data is diverging. See "Split
            brain" in docs/operations/disaster-recovery.md.
      - alert: KonsulDrNotWritable
        # A standby is read-only by design, and is recognized by its incoming stream.
        expr: >-
          max by (job) (konsul_dr_writable) == 0
          unless on (job) konsul_replication_lag_seconds{stream="dr"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }} refuses writes: it is a DR primary without a lease, or its handover is stuck. Run
            `konsulctl dr status`, and see docs/operations/disaster-recovery.md.
