# The servers dropped their counts of lookups while the leader refused writes, and so an anomaly.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: overload-drops-lookups}
spec:
  mode: sim
  seed: 1
  duration: 1s
  sim: {runs: 1, buggify: false, tunables: {uncommittedMax: 1, latency: 5ms}}
  topology: {datacenters: [{name: dc1, servers: 5, clients: 0}]}
  workload: [{name: anomalies, type: anomaly}]
  liveness: {within: 60s}
