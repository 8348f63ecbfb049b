# The leader holds its lease through one follower, while the other campaigns. Then the leader is
# isolated and a follower restarts at once: it must still keep its promise.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: promises, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 8s
  sim:
    runs: 300
    leases: true
    tunables: {latency: 100us, fsync: 200us, electionTimeout: 1s, heartbeatInterval: 100ms, leasePromise: 1s, faultsFromTheStart: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 6}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - name: reg
      type: register
      keys: 1
      # No earlier write, or the candidate's log would be outdated.
      steps:
        - {at: 5.6s, client: c1, do: write, key: 0, server: n1}
        - {at: 5.6s, client: c2, do: write, key: 0, server: n2}
        - {at: 5.6s, client: c3, do: write, key: 0, server: n3}
        - {at: 5.7s, client: c4, do: read, key: 0, server: n1}
        - {at: 5.7s, client: c5, do: read, key: 0, server: n2}
        - {at: 5.7s, client: c6, do: read, key: 0, server: n3}
  faults:
    - name: cut-one-follower
      at: 3s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: one, selector: {labelSelectors: {raft: follower}}}
        duration: 5s
    - name: cut-leader
      at: 5s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 2s
    - name: restart-a-follower
      at: 5010ms
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: follower}}}
      restart: {after: 0s-20ms}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
