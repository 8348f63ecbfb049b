# Two bridged brokers lose power, disk space, their link and the time. The workload has its own faults.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mqtt, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 15s
  sim: {runs: 200, swarm: true}
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  workload: [{name: mqtt, type: mqtt}]
  liveness: {within: 60s}
