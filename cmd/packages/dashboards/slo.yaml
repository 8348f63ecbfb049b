# Service level objectives for Prometheus: name this file under `rule_files` (docs/guides/prometheus.md).
groups:
  - name: konsul-slo
    rules:
      - record: konsul:slo_requests:rate5m
        expr: sum by (job) (rate(konsul_http_responses_total[5m]))
        labels: {slo: availability}
      - record: konsul:slo_good:rate5m
        expr: sum by (job) (rate(konsul_http_responses_total{code!~"5.."}[5m]))
        labels: {slo: availability}
      - record: konsul:slo_requests:rate5m
        expr: sum by (job) (rate(konsul_http_request_duration_seconds_count{kind="read"}[5m]))
        labels: {slo: read-latency}
      - record: konsul:slo_good:rate5m
        expr: sum by (job) (rate(konsul_http_request_duration_seconds_bucket{kind="read",le="0.1"}[5m]))
        labels: {slo: read-latency}
      - record: konsul:slo_requests:rate5m
        expr: sum by (job) (rate(konsul_http_request_duration_seconds_count{kind="write"}[5m]))
        labels: {slo: write-latency}
      - record: konsul:slo_good:rate5m
        expr: sum by (job) (rate(konsul_http_request_duration_seconds_bucket{kind="write",le="0.25"}[5m]))
        labels: {slo: write-latency}
      # The objectives.
      - record: konsul:slo_allowed:rate5m
        expr: >-
          konsul:slo_requests:rate5m{slo="availability"} * (1 - 0.999)
          or konsul:slo_requests:rate5m{slo=~".*-latency"} * (1 - 0.99)
      - record: konsul:slo_bad:rate5m
        expr: konsul:slo_requests:rate5m - konsul:slo_good:rate5m
      - record: konsul:slo_burn_rate:5m
        expr: konsul:slo_bad:rate5m / (konsul:slo_allowed:rate5m > 0)
      - record: konsul:slo_burn_rate:30m
        expr: sum_over_time(konsul:slo_bad:rate5m[30m]) / (sum_over_time(konsul:slo_allowed:rate5m[30m]) > 0)
      - record: konsul:slo_burn_rate:1h
        expr: sum_over_time(konsul:slo_bad:rate5m[1h]) / (sum_over_time(konsul:slo_allowed:rate5m[1h]) > 0)
      - record: konsul:slo_burn_rate:6h
        expr: sum_over_time(konsul:slo_bad:rate5m[6h]) / (sum_over_time(konsul:slo_allowed:rate5m[6h]) > 0)
      - record: konsul:slo_budget_remaining:30d
        expr: 1 - sum_over_time(konsul:slo_bad:rate5m[30d]) / (sum_over_time(konsul:slo_allowed:rate5m[30d]) > 0)
      - alert: KonsulBudgetBurnFast
        expr: konsul:slo_burn_rate:1h > 14.4 and konsul:slo_burn_rate:5m > 14.4
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            At this rate, {{ $labels.job }} uses its monthly {{ $labels.slo }} budget within about two days.
            Check the leader, the disk sync time and the failed requests in the servers' logs.
      - alert: KonsulBudgetBurnSlow
        expr: konsul:slo_burn_rate:6h > 6 and konsul:slo_burn_rate:30m > 6
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            At this rate, {{ $labels.job }} uses its monthly {{ $labels.slo }} budget within about five days.
            Check the leader, the disk sync time and the failed requests in the servers' logs.
