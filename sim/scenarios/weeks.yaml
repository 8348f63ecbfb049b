# Fifteen days of certificates in two datacenters: a minute of simulated time is four hours on every
# calendar. Partitions last up to 12 such hours, and clocks are up to 40 minutes apart.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: weeks, labels: {suite: long}}
spec:
  mode: sim
  seed: random
  duration: 90m
  sim: {runs: 100, tunables: {electionTimeout: 2s, heartbeatInterval: 500ms}}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 1}
      - {name: dc2, servers: 1, agents: 1, clients: 1}
    wan: {latency: 20ms-150ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: federation, type: federation, keys: 3, rate: 2/m, globalTokens: true, meshProxies: 2, calendarSpeed: 240}
  faults:
    - name: cut-wan
      random: {mean: 25m}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: both, duration: 3m}
      group: dc
      keepGroup: true
    - name: cut-agent
      random: {mean: 15m}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: agent}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3m
    - name: kill-leader
      random: {mean: 30m}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 1s-1m, loseUnsynced: true}
    - name: clock-ahead
      random: {mean: 45m}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {raft: leader}}, timeOffset: 20m, duration: 3m}
    - name: clock-behind
      random: {mean: 45m}
      type: TimeChaos
      timeChaos: {mode: one, selector: {}, timeOffset: "-20m", duration: 3m}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 120s, require: [leader-per-dc, logs-equal]}
