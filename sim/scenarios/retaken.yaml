# Leaders are isolated briefly and often, so that their proposals to end lock delays arrive after
# the lock has been taken and lost again.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: retaken, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 15s
  sim:
    runs: 300
    tunables: {electionTimeout: 100ms, heartbeatInterval: 20ms, clientTimeout: 150ms}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 1, rate: 1/s, lockers: 3, retakers: 3}
  faults:
    - name: cut-leader
      every: 1500ms
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 1400ms
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
