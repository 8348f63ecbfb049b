# The leader is suspended for two seconds, and must not serve stale reads afterwards.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: leader-pause}
spec:
  mode: both
  duration: 6s
  sim: {runs: 100}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 3}
  workload:
    - {name: reg, type: register, keys: 4, rate: 100/s}
    - {name: kv, type: kv, keys: 50, rate: 100/s, valueSize: 16-1024}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: pause
      at: 1s
      type: ProcessChaos
      processChaos:
        action: pause
        mode: one
        selector: {labelSelectors: {raft: leader}}
        duration: 2s
  invariants:
    - {type: slo, name: failover, measure: leader-gap, stat: max, max: 3s, realFactor: 2}
