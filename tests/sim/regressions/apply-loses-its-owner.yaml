# apply removed the ownership record of a policy whose creation had failed with an unknown outcome.
# The policy was created nevertheless. First found by seed 1081 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: apply-loses-its-owner}
spec:
  mode: sim
  seed: 159
  duration: 1s
  sim: {runs: 1, buggify: false, tunables: {fsync: 20ms}}
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}]}
  workload: [{name: gitops, type: apply-model, applyModel: true}]
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: reset/2
      at: 450ms
      type: NetworkChaos
      targetGroup: ""
      networkChaos:
        action: reset
        mode: all
        selector: {nodes: [n1]}
        direction: both
        target: {mode: all, selector: {nodes: [n3]}}
  liveness: {within: 1m0s}
