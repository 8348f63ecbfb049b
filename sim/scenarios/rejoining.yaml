# Followers return from partitions and pauses. None of them may depose the leader. Without
# leases, whose promises would protect it.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rejoining, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 20s
  sim:
    runs: 200
    leases: false
    tunables: {electionTimeout: 300ms, heartbeatInterval: 50ms}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 6}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: reg, type: register, keys: 3, rate: 1/s, mix: {read: 1, write: 5, cas: 0}}
  faults:
    - name: isolate
      at: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: follower}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 2s
      strength: {duration: 400ms-4s}
    - name: one-link
      at: 7s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: follower}}
        direction: both
        target: {mode: one, selector: {labelSelectors: {raft: leader}}}
        duration: 2s
      strength: {duration: 400ms-4s}
    - name: pause
      at: 13s
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: follower}}, duration: 2s}
      strength: {duration: 400ms-4s}
  safety:
    blastRadius: {perDatacenter: minority, maxConcurrent: 1, onExceed: skip}
  liveness: {heal: all, within: 60s, progress: 20s, leadersMax: 0, require: [leader-per-dc, acked-write, logs-equal]}
