# The leader can send to the other servers, but receives nothing from them.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: one-way-partition}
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
    - name: deaf-leader
      at: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: from
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3s
