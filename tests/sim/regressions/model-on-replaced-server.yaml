# The agent model expected its services on a server that was replaced between two requests.
# Shrunk from seed 504 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: model-on-replaced-server}
spec:
  mode: sim
  seed: 525
  duration: 2s
  sim:
    runs: 1
    buggify: false
    tunables:
      latencyJitter: 0s
      fsync: 10ms
      electionTimeout: 150ms
      uncommittedMax: 3
      faultsFromTheStart: true
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 2, spares: 1}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 10/s, mix: {get: 2, put: 3, cas: 1, delete: 1, txn: 1}}
    - {name: agent, type: agent-model, agentModel: true}
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 0, remove: 0, add: 0, snapshot: 3, readmit: 0, leave: 0, replace: 4}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {within: 1m0s}
