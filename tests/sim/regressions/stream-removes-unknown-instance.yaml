# A transaction that registered and removed an instance made service streams report its removal.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: stream-removes-unknown-instance}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/namespace {"Name": "team"}
    PUT /v1/catalog/register {"Node": "x", "Address": "192.0.2.1"}
    for ns default | team
      open s GET /v1/stream/services?service=web&ns=$(ns)
      receive s
        == lines/*/Instances [{}]
      PUT /v1/txn?ns=$(ns) [{"Service": {"Verb": "set", "Node": "x", "Service": {"ID": "web", "Service": "web"}}},
        ... {"Check": {"Verb": "set", "Check": {"Node": "x", "CheckID": "c", "Name": "c", "ServiceID": "web"}}},
        ... {"Service": {"Verb": "delete", "Node": "x", "Service": {"ID": "web", "Service": "web"}}}]
      receive s
        == lines []
    end
