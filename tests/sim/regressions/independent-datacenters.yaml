# The mesh and keyring oracles took two independent datacenters for one federation.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: independent-datacenters}
spec:
  mode: sim
  seed: 1
  duration: 4s
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1}
      - {name: dc2, servers: 1}
  workload:
    - {name: mesh, type: mesh}
    - {name: gossip, type: gossip-key}
