# The drawn page size lets replication keep up with the token workload.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: tokens-outpace-replication}
spec:
  mode: sim
  seed: 23
  duration: 10s
  sim: {swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
      - {name: dc2, servers: 3, clients: 1}
    wan: {latency: 20ms-80ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: tokens, type: token, tokenUsers: 2}
    - {name: namespaces, type: namespace}
    - {name: global, type: federation, keys: 3, rate: 10/s, globalTokens: true}
