# The leader is killed twice; writes must resume within a second.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: leader-kill}
spec:
  mode: both
  duration: 8s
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
    - name: kill-leader
      every: 3s
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: one
        selector: {labelSelectors: {raft: leader}}
      restart: {after: 1s}
  safety:
    abortWhen:
      - {probe: has-leader, failsFor: 10s}
  invariants:
    - {type: slo, name: failover, measure: leader-gap, stat: max, max: 1s, realFactor: 2}
