# A DR pair with a witness: planned, forced and automatic promotions while datacenters are cut off,
# fail or have wrong clocks. There must never be two writable primaries.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: witness, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 60s
  sim: {runs: 500, swarm: true, tunables: {electionTimeout: 800ms, heartbeatInterval: 250ms}}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 1}
      - {name: dc2, servers: 3, clients: 1}
      - {name: dc3, servers: 1, clients: 0}
    wan: {latency: 20ms-150ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: dr, type: federation, standby: true, globalTokens: true, keys: 6, rate: 6/s, mix: {put: 4, delete: 1}}
  faults:
    - name: isolate
      random: {mean: 25s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: both, duration: 30s}
      group: dc
      keepGroup: true
      strength: {duration: 5s-45s}
    - name: cut-pair-one-way
      random: {mean: 30s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: to, target: {mode: one, selector: {}}, duration: 20s}
      group: dc
      targetGroup: dc
    - name: bad-wan
      random: {mean: 40s}
      type: NetworkChaos
      networkChaos: {action: netem, mode: one, selector: {}, direction: both, delay: {latency: 200ms}, loss: {loss: "10"}, duration: 10s}
      group: dc
      keepGroup: true
    - name: outage
      random: {mean: 90s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      group: dc
      restart: {after: 1s-25s, loseUnsynced: true}
    - name: kill-leader
      random: {mean: 25s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 0s-10s}
    - name: pause-leader
      random: {mean: 50s}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: leader}}, duration: 20s}
    - name: drift
      random: {mean: 30s}
      type: TimeChaos
      timeChaos: {mode: one, selector: {}, timeOffset: 4m, duration: 30s}
      group: dc
      driftPpm: 50000
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 90s, require: [leader-per-dc, logs-equal]}
