# After a restore, a server read all its tombstones without giving way to other fibers.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: tombstones-in-one-turn}
spec:
  mode: sim
  seed: 15
  duration: 3s
  topology:
    datacenters: [{name: dc1, servers: 1, clients: 1}]
  workload:
    - {name: restores, type: restore}
    - {name: greedy, type: greedy}
