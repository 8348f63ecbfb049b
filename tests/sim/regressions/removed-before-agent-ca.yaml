# Certificates of agents are checked against a deployed server, not one that never learned their CA.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: removed-before-agent-ca}
spec:
  mode: sim
  seed: 101910
  duration: 1s
  sim: {runs: 1, buggify: false}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload: [{name: tls, type: certificate, certificates: true}]
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 0, remove: 0, add: 0, snapshot: 0, readmit: 0, leave: 0, replace: 4}
    turns: [{at: 924.460699ms, number: 1}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: shut-down/0
      at: 0s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}, gracePeriod: 60}
  liveness: {within: 1m0s}
