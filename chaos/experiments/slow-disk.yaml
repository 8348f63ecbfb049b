# Each sync of the leader takes 50 ms longer.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: slow-disk}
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
    - name: slow-fsync
      at: 1s
      type: IOChaos
      ioChaos:
        action: latency
        mode: one
        selector: {labelSelectors: {raft: leader}}
        delay: 50ms
        duration: 4s
