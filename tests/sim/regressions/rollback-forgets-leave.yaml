# A server left, and its disk then went back to an image from before that. The operator waited for it
# to return, instead of wiping it as its log says. Shrunk from seed 43268 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rollback-forgets-leave}
spec:
  mode: sim
  seed: 43268
  duration: 3.8s
  sim: {runs: 1, buggify: false}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, spares: 1, agents: 2}]
    defaults: {disk: {size: 268435456}}
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 0, remove: 0, add: 2, snapshot: 3, readmit: 0, leave: 1, replace: 0}
    turns: [{at: 1.851567593s, number: 1}, {at: 3.807952923s, number: 2}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: roll-back/6
      at: 3.6s
      type: PodChaos
      restart: {after: 1s, rollback: 555.351057ms}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n2]}}
  liveness: {within: 1m0s}
