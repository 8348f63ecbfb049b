# A paused server applied a registration after its agent had restarted without it, and had compared
# itself with the catalog. Shrunk from seed 51121 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: registration-outlives-agent}
spec:
  mode: sim
  seed: 51126
  duration: 6.9s
  sim: {runs: 1, buggify: false, tunables: {fsync: 10ms}}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload: [{name: local, type: agent-service, agentPrograms: 3}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: pause/0
      at: 6s
      type: ProcessChaos
      processChaos: {action: pause, mode: all, selector: {nodes: [n3]}, duration: 2s}
    - name: roll-back/1
      at: 6.6s
      type: PodChaos
      restart: {after: 1s, rollback: 569.419659ms}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [a1]}}
  liveness: {within: 1m0s}
