# A task that opens several views of the tables in one turn stays within the row budget.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: several-reads-in-one-turn}
spec:
  mode: sim
  seed: 302867
  duration: 5.8s
  sim: {runs: 1, buggify: false}
  topology:
    datacenters: [{name: dc1, servers: 1, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: metering, type: metering, meteredClients: 2}
    - {name: remediation, type: remediation, remediation: true}
    - {name: levels, type: upgrade, upgradeClients: 1}
    - {name: names, type: dns-model, dnsModel: true}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {within: 1m0s}
