# Five datacenters with a few long faults: the others must keep replicating, and local requests must
# stay faster than one round trip between datacenters.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: continents, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 45s
  sim:
    runs: 500
    tunables: {latencyTail: 1ms, fsyncTail: 2ms, electionTimeout: 1s, heartbeatInterval: 250ms}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 1}
      - {name: dc2, servers: 1, clients: 1}
      - {name: dc3, servers: 3, agents: 1, clients: 1}
      - {name: dc4, servers: 1, clients: 1}
      - {name: dc5, servers: 1, clients: 1}
    wan:
      latency: 20ms-150ms
      links: [{between: [dc1, dc5], latency: 150ms, jitter: 10ms, loss: "2", bandwidth: 32kbps}]
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: federation, type: federation, keys: 3, rate: 10/s, mix: {get: 5, put: 4, delete: 2}, globalTokens: true, localLatencyMillis: 35}
    - {name: local, type: register, keys: 2, rate: 2/s}
  faults:
    - name: outage
      random: {mean: 40s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      group: dc
      restart: {after: 5s-40s, loseUnsynced: true}
    - name: isolate
      random: {mean: 60s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: both, duration: 30s}
      group: dc
      keepGroup: true
      strength: {duration: 2s-40s}
    - name: cut-pair-one-way
      random: {mean: 20s}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: to, target: {mode: one, selector: {}}, duration: 30s}
      group: dc
      targetGroup: dc
      strength: {duration: 2s-40s}
    - name: kill-leader
      random: {mean: 30s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 1s-40s, loseUnsynced: true}
    - name: pause-leader
      random: {mean: 20s}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: leader}}, duration: 3s}
    - name: clocks-behind
      random: {mean: 30s}
      type: TimeChaos
      timeChaos: {mode: one, selector: {}, timeOffset: "-7m", duration: 30s}
      group: dc
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
