# The leader is cut off from the other servers, while clients still reach it.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: leader-partition}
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
    - name: cut-leader
      at: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3s
  safety:
    abortWhen:
      - {probe: has-leader, failsFor: 10s}
  invariants:
    - {type: slo, name: failover, measure: leader-gap, stat: max, max: 3s, realFactor: 2}
