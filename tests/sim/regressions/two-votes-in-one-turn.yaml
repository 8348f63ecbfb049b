# The quorums oracle once reported a violation in this correct run.
# Candidates of the same term, and servers that stand still for a moment: what came meanwhile is
# handled all at once.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: two-votes-in-one-turn}
spec:
  mode: sim
  seed: 283
  duration: 40s
  sim:
    leases: false
    tunables: {latency: 5ms, fsync: 1ms, electionTimeout: 60ms, heartbeatInterval: 20ms}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: reg, type: register, keys: 2, rate: 20/s, mix: {read: 2, write: 6, cas: 1}}
  faults:
    - name: pause-leader
      every: 400ms
      jitter: 300ms
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: leader}}, duration: 200ms}
    - name: blink
      random: {mean: 40ms}
      type: ProcessChaos
      processChaos: {action: pause, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}, duration: 90ms}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
