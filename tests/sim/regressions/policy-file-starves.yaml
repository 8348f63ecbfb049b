# With a full write queue, the ACL maintenance always ran just behind another periodic writer, and
# never loaded a policy file. Shrunk from seed 42389 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: policy-file-starves}
spec:
  mode: sim
  seed: 42389
  duration: 1s
  sim: {runs: 1, buggify: false, tunables: {latencyJitter: 30ms, uncommittedMax: 1}}
  topology:
    datacenters: [{name: dc1, servers: 1, clients: 0}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: rights, type: acl-model, aclModel: true}
    - {name: anomalies, type: anomaly, anomalies: true}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {within: 1m0s}
