# All servers of one datacenter die; the other keeps serving, and both converge afterwards.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: datacenter-loss}
spec:
  mode: both
  duration: 8s
  sim: {runs: 50}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
      - {name: dc2, servers: 3, clients: 2}
    wan: {latency: 20ms}
  workload:
    - {name: reg, type: register, keys: 4, rate: 100/s}
    - {name: replicated, type: federation, keys: 4, rate: 50/s}
  steadyState:
    probes:
      - {name: dc1-has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
      - {name: dc2-has-leader, type: http, url: "http://dc2/v1/status/leader", contains: ":"}
  faults:
    - name: lose-dc2
      at: 1s
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: all
        selector: {labelSelectors: {dc: dc2, component: server}}
      restart: {after: 4s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true}
  invariants:
    - {type: slo, name: failover, measure: leader-gap, stat: max, max: 500ms, realFactor: 2}
