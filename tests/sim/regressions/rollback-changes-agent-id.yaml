# An agent was rolled back to before its first start, and its services were expected in the catalog
# before it could replace its former node. Shrunk from seed 80941 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rollback-changes-agent-id}
spec:
  mode: sim
  seed: 80943
  duration: 1.1s
  sim: {runs: 1, buggify: false, tunables: {faultsFromTheStart: true}}
  topology:
    datacenters: [{name: dc1, servers: 1, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload: [{name: agent, type: agent-model, agentModel: true}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: roll-back/1
      at: 1s
      type: PodChaos
      restart: {after: 1s, rollback: 5.263560013s}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [a1]}}
  liveness: {within: 1m0s}
