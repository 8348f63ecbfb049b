# A change that was too small to report began the quiet period, which hid the next one.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: small-change-hides-anomaly}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc]}
  script: |
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1","Service":{"Service":"web"}}
    PUT /v1/anomaly/watch/web {"Interval":"1s"}
    sleep 2m
    # KEYS | ANOMALIES
    define write
      PUT /v1/txn [$(times $(1) | {"KV":{"Verb":"set","Key":"web/$(1)-#"}} | ,)]
      sleep 2s
      GET /v1/anomalies
        len . $(2)
    end
    write 9 | 0
    write 13 | 1
