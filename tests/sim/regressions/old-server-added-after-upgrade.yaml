# An old server that is added after a rolling upgrade joins once it is upgraded too.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: old-server-added-after-upgrade}
spec:
  mode: sim
  seed: 1
  duration: 8s
  sim: {runs: 1, buggify: false}
  topology: {datacenters: [{name: dc1, servers: 1, spares: 1, clients: 0}]}
  workload: [{name: levels, type: upgrade, upgradeClients: 1}]
  operator: {rate: 1/s, votersMin: 1, mix: {add: 1}, turns: [{at: 6s, number: 1}]}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: upgrade
      at: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}}
      restart: {after: 100ms, version: 1000}
