# Five servers are split into two halves that only one server connects.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: bridge-partition}
spec:
  mode: both
  duration: 6s
  sim: {runs: 100}
  topology:
    datacenters:
      - {name: dc1, servers: 5, clients: 3}
  workload:
    - {name: reg, type: register, keys: 4, rate: 100/s}
    - {name: kv, type: kv, keys: 50, rate: 100/s, valueSize: 16-1024}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: bridge
      at: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: all
        selector: {labelSelectors: {component: server}}
        direction: both
        duration: 3s
      shape: bridge
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true}
