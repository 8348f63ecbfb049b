# A write that an agent holds after its client's timeout does not overwrite the watched changes.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-holds-abandoned-write}
spec:
  mode: sim
  seed: 1
  duration: 4s
  sim: {runs: 1, buggify: false, tunables: {clientTimeout: 100ms}}
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0, agents: 2}]}
  workload: [{name: trees, type: tree, treeClients: 2}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: kill
      at: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}}
      restart: {after: 3s}
