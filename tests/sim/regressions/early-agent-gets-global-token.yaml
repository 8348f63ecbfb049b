# An agent that enrolled before a secure cluster had stored its credentials got a global token,
# which collided with that of its namesake in the other datacenter.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: early-agent-gets-global-token}
spec:
  mode: sim
  seed: 11
  duration: 1s
  sim: {buggify: true}
  topology:
    datacenters: [{name: dc1, servers: 3, agents: 4, clients: 1}, {name: dc2, servers: 3, agents: 4, clients: 1}]
  workload:
    - {name: federation, type: federation, keys: 3, rate: 1/s, globalTokens: true, replicationModel: true}
    - {name: secure, type: rotation}
