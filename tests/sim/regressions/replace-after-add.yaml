# The operator destroyed two of four voters at once, because another action had promoted the second spare.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: replace-after-add}
spec:
  mode: sim
  seed: 7
  duration: 6s
  topology:
    datacenters:
      - {name: dc1, servers: 3, spares: 2, clients: 1}
  workload:
    - {name: kv, type: kv, keys: 3, rate: 10/s}
  operator: {rate: 5/s, mix: {add: 2, remove: 1, replace: 2}}
