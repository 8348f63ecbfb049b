# The leader's disk is full while clients write large values.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: disk-full}
spec:
  mode: both
  duration: 6s
  sim: {runs: 20}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 3}
  workload:
    - {name: kv, type: kv, keys: 200, rate: 200/s, valueSize: 8192-32768, mix: {get: 1, put: 4}}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: fill
      at: 1s
      type: IOChaos
      ioChaos:
        action: fill
        mode: one
        selector: {labelSelectors: {raft: leader}}
        duration: 4s
