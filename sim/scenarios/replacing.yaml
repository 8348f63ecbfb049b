# An autoscaling group replaces the servers one by one, without pauses and without removing them.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: replacing, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 10s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2, spares: 4}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: reg, type: register, keys: 3, rate: 30/s, mix: {read: 4, write: 5, cas: 2}}
  operator: {rate: 20/s, votersMin: 3, mix: {replace: 20, transfer: 1}}
  faults:
    - name: kill-leader-in-the-middle
      after: {event: membership-changes, delay: 0s-60ms, percent: "10"}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 0s-1s, loseUnsynced: true}
    - name: isolate-one
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 2s
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
