# The copy of a new server became the voter. The original then had a vote but no log, and never
# received one. Shrunk from seed 81268 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: copy-joins-before-original}
spec:
  mode: sim
  seed: 81268
  duration: 2.6s
  sim: {runs: 1, buggify: false, tunables: {electionTimeout: 60ms}}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, spares: 2}]
    defaults: {disk: {size: 268435456}}
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 2, remove: 2, add: 2, snapshot: 0, readmit: 0, leave: 0, replace: 0}
    turns: [{at: 1.861610997s, number: 2}, {at: 2.756571277s, number: 3}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: clone/0
      at: 2.5s
      type: ProcessChaos
      processChaos: {action: clone, mode: all, selector: {nodes: [n5]}, duration: 8s}
    - name: shut-down/0
      at: 2.5s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n5]}, gracePeriod: 60}
  liveness: {within: 1m0s}
