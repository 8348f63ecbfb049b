# An idle single server still leads, so that time counts towards the TTL of a session.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: single-server-expires-session}
spec:
  mode: sim
  seed: 1
  duration: 4s
  sim: {runs: 1, buggify: false, tunables: {clientTimeout: 500ms}}
  topology: {datacenters: [{name: dc1, servers: 1, clients: 1, agents: 2}]}
  workload: [{name: locks, type: lock}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: kill
      at: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}}
      restart: {after: 3s}
