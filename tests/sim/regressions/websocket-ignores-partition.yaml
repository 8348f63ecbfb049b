# WebSocket subscriptions refuse partitions and peers.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: websocket-ignores-partition}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    open w ws /v1/ws?partition=other
    send w {"Op": "subscribe", "ID": "a", "Topic": "kv"}
    receive w
      = . [{"Event": "error", "Status": 400}]
