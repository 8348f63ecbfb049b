# Disk latency multiplied the time of a sync, so one from the tail took minutes instead of `delay`.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: slow-sync-outlasts-fault}
spec:
  mode: sim
  seed: 1
  duration: 3s
  sim: {runs: 1, buggify: false, tunables: {fsync: 25us, fsyncJitter: 20ms}}
  topology: {datacenters: [{name: dc1, servers: 1, clients: 1}]}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 40/s}
  faults:
    - name: slow-disk
      at: 1s
      type: IOChaos
      ioChaos: {action: latency, mode: all, selector: {nodes: [n1]}, delay: 250ms, duration: 1s}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {within: 2s}
