# Real client programs with default timing, under faults that outlast a session's TTL and lock delay.
# No two may act as the holder, no watcher may be silently outdated, and slow disks keep the leader.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: applications, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 100s
  sim: {runs: 100, tunables: {clientTimeout: 6s}}
  topology:
    datacenters: [{name: dc1, servers: 3, agents: 3, clients: 9, racks: 3}]
  workload:
    - {name: reg, type: register, keys: 3, rate: 4/s, mix: {read: 1, write: 4}}
    - {name: apps, type: application, applications: 6}
  faults:
    - name: cut-zone
      random: {mean: 60s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: both, duration: 45s}
      group: rack
      keepGroup: true
      strength: {duration: 20s-80s}
    - name: cut-leader
      random: {mean: 150s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {raft: leader}}, direction: both, duration: 45s}
    - name: cut-agent
      random: {mean: 150s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {component: agent}}, direction: both, duration: 45s}
    - name: slow-disks
      random: {mean: 90s}
      type: IOChaos
      ioChaos: {action: latency, mode: all, selector: {labelSelectors: {component: server}}, methods: [fsync], delay: 1200ms, duration: 30s}
    - name: stalled-disk
      random: {mean: 150s}
      type: IOChaos
      ioChaos: {action: stall, mode: one, selector: {labelSelectors: {component: server}}, methods: [fsync], duration: 90s}
    - name: power-loss
      random: {mean: 150s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 1s-40s, loseUnsynced: true}
    - name: kill-agent
      random: {mean: 150s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}}
      restart: {after: 1s-40s}
    - name: pause
      random: {mean: 150s}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 35s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, maxConcurrent: 1, onExceed: skip}
  liveness: {within: 60s, progress: 15s, leadersMax: 2}
