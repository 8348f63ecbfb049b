# The oracle blamed a copy for a wrong address that another workload had registered.
# Shrunk from seed 51040 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: copy-beside-misregistration}
spec:
  mode: sim
  seed: 51043
  duration: 1.1s
  sim: {runs: 1, buggify: false}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0}]
    defaults: {disk: {size: 268435456}}
  workload: [{name: catalog, type: catalog-model, catalogModel: true}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: clone/0
      at: 1s
      type: ProcessChaos
      processChaos: {action: clone, mode: all, selector: {nodes: [n2]}, duration: 4s}
  liveness: {within: 1m0s}
