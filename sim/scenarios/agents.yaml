# Programs that register services with the servers' agents and leave again, while leaders are cut off and servers killed, also with the
# loss of what was not synced.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agents, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 19s  # beyond the comparison 15 s after an agent's start, which repairs lost changes
  sim:
    runs: 300
    swarm: true
    tunables: {snapshotEntries: 60, trailingEntries: 5}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 5/s, agentPrograms: 6, mix: {get: 1, put: 2}}
  faults:
    - name: cut-leader
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 2s
    - name: reset
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos:
        action: reset
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: to
        target: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
    - name: kill
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s}
    - name: power-loss
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s, loseUnsynced: true}
    - name: pause
      swarm: {weight: 1}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 2s}
    - name: drift
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}, duration: 5s}
      driftPpm: 50000
    - name: calendar
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}, timeOffset: "1h", duration: 3s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
