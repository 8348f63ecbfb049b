# Measures the ranking of causes (docs/reference/api/timeline.md#ranking).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: incidents}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}]}
  workload: [{name: incidents, type: incident, incidents: 200}]
  liveness: {within: 60s}
