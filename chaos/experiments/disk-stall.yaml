# The leader's disk hangs; the other servers must take over.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: disk-stall}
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
    - name: stall
      at: 1s
      type: IOChaos
      ioChaos:
        action: stall
        mode: one
        selector: {labelSelectors: {raft: leader}}
        duration: 4s
