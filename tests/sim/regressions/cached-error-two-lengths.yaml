# An error from an agent's cache has one Content-Length.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: cached-error-two-lengths}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    open t tcp 8500
    send t $(esc GET /v1/kv/a?cached&ns=missing HTTP/1.0\r\n\r\n)
    receive t 5s
      ~ . ^HTTP/1.1 400
      !~ . (?i)content-length.*content-length
