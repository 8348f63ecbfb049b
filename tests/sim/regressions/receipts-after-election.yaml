# An election does not delay the expiry of an Idempotency-Key.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: receipts-after-election}
spec:
  mode: sim
  seed: 1
  duration: 1s
  sim: {tunables: {heartbeatInterval: 250ms, electionTimeouts: [2s, 2s, 2s]}}
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/kv/a?cas=0 1
      > Idempotency-Key: a
      == . true
    sleep 200s
    POST /v1/operator/raft/transfer-leader
    sleep 70s
    PUT /v1/kv/a?cas=0 1
      > Idempotency-Key: a
      == . false
