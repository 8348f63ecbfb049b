# A restore put back the join token that a rotation had replaced while the snapshot was being sent.
# First found by seed 769 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: restore-undoes-rotation}
spec:
  mode: sim
  seed: 5
  duration: 4s
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 1}]
    defaults: {latency: 5ms}
  workload:
    - {name: restores, type: restore}
    - {name: secure, type: rotation}
