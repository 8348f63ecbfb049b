# The limits of anomalies and remediation (docs/reference/limits.md#anomalies-and-remediation).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: anomaly-limits}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc]}
  script: |
    # HUNDREDS | NAMESPACE
    define services
      PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1"}
      repeat $(1)
        PUT /v1/txn?ns=$(2) [$(times 100 | {"Service":{"Verb":"set","Node":"h","Service":{"Service":"s$(i)-#"}}} | ,)]
      end
    end
    PUT /v1/namespace {"Name":"team"}
    services 11 | team
    repeat 256
      PUT /v1/anomaly/watch/w$(i)?ns=team {"Service":"s$(i)-*","Interval":"1s"}
      PUT /v1/remediation/policy/p$(i) {"Service":"none","Steps":[{"Action":"verify"}]}
    end
    for request anomaly/watch/x?ns=team {} | remediation/policy/x {"Service":"x","Steps":[{"Action":"verify"}]}
      PUT /v1/$(request)
        < 409 the limit is 256
    end

    define begin
      var body "Service":"$(1)","Steps":[{"Action":"approval"}]
      PUT /v1/remediation/preview?ns=team {$(body)}
        let trigger /Trigger
      sleep $(4)0s
      PUT /v1/remediation/start?ns=team {$(body),"Trigger":"$(trigger)"}
        < $(2) $(3)
    end
    repeat 260
      begin s1-1 | 200
        let run /ID
      PUT /v1/remediation/cancel/$(run)?ns=team
    end
    repeat 16
      begin s1-$(i) | 200
    end
    begin s2-1 | 409 | 16 runs are active
    GET /v1/remediation/runs?ns=team
      len . 256
    PUT /v1/remediation/stop

    # All 1,100 services fail.
    sleep 120s
    GET /v1/anomaly/series?ns=team
      len . 2000
    GET /v1/anomaly/watches?ns=team
      ~ . limit on series
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1","Check":{"Name":"down"}}
    sleep 5s
    GET /v1/anomalies?ns=team
      len . 1000

    services 30 | default
    PUT /v1/anomaly/watch/all {"Interval":"1s","PerInstance":1}
    sleep 100s
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_anomaly_series 10000\n
      ~ . leader.\n.*\n(konsul_recommended_replicas.*\n){256}(#|$)
    GET /v1/anomaly/series
      len . 8000
    # While other namespaces use up the series, one more still gets 32.
    PUT /v1/namespace {"Name":"late"}
    services 1 | late
    PUT /v1/anomaly/watch/all?ns=late {"Interval":"1s"}
    sleep 100s
    GET /v1/anomaly/series?ns=late
      len . 32 32
    DELETE /v1/namespace/late
    DELETE /v1/namespace/team
    DELETE /v1/anomaly/watch/all
    sleep 10s
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_anomaly_series 0\n

    PUT /v1/namespace {"Name":"team"}
    services 1 | team
    begin s1-1 | 409 | automation is stopped
    begin s1-1 | 409 | has expired | 11m

    # A report has the first 2,500 services by name: not those of s5 to s9.
    PUT /v1/catalog/deregister {"Node":"h","CheckID":"down"}
    PUT /v1/anomaly/watch/all {"Interval":"5s"}
    sleep 20s
    repeat 30
      var group $(i)
      repeat 100
        GET /v1/health/service/s$(group)-$(i)
      end
    end
    sleep 4m
    GET /v1/anomaly/history/s1-1?metric=lookups
      ~ /Recent/Values [1-9]
    GET /v1/anomaly/history/s9-99?metric=lookups
      !~ /Recent/Values [1-9]
    DELETE /v1/anomaly/watch/all
    PUT /v1/catalog/deregister {"Node":"h"}
    repeat 256
      DELETE /v1/remediation/policy/p$(i)
    end

    # An agent reports the latency of its first 1,000 instances.
    mock GET / 200
    define checked
      PUT /v1/agent/service/register {"Name":"$(1)","ID":"$(1)$(2)","Check":{"HTTP":"http://$(mock)/","Interval":"1m"}}
    end
    repeat 999
      checked a | $(i)
    end
    checked z1
    checked z2
    PUT /v1/anomaly/watch/z {"Service":"z*"}
    within 6m GET /v1/anomaly/history/z1?metric=latency
    sleep 3m
    GET /v1/anomaly/history/z2?metric=latency
      < 404

    # A series is deleted after a week without a sample.
    repeat 999
      PUT /v1/agent/service/deregister/a$(i)
    end
    PUT /v1/agent/service/deregister/z1
    sleep 4h
    for status 200 | 200 | 200 | 200 | 200 | 200 | 404
      skip-day n1
      sleep 2m
      GET /v1/anomaly/history/z1?metric=healthy
        < $(status)
    end
    GET /v1/anomaly/history/z2?metric=healthy
