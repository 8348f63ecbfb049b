# Leaders are killed while clients hold locks and run transactions.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: lock-failover}
spec:
  mode: both
  duration: 6s
  sim: {runs: 100}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 3}
  workload:
    - {name: locks, type: lock, keys: 4, rate: 100/s, sessions: 6, ttl: 2s, hold: 300ms}
    - {name: kv, type: kv, keys: 10, rate: 30/s, mix: {get: 2, txn: 1}}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: kill-leader
      every: 2500ms
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: one
        selector: {labelSelectors: {raft: leader}}
      restart: {after: 1s}
