# Two independent clusters export services to each other while their link and their servers fail.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: peering, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 25s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 1}
      - {name: dc2, servers: 3, agents: 1, clients: 1}
    wan: {latency: 20ms-150ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: peering, type: peering}
  faults:
    - name: cut-wan-one-way
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: to, duration: 20s}
      group: dc
      keepGroup: true
    - name: reset-wan
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: reset, mode: one, selector: {}, direction: both}
      group: dc
      keepGroup: true
    - name: outage
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      group: dc
      restart: {after: 1s-8s, loseUnsynced: true}
    - name: kill-server
      swarm: {weight: 3}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-3s}
    - name: cut-leader
      swarm: {weight: 4}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {raft: leader}}, direction: both, duration: 3s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, maxConcurrent: 3, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, logs-equal]}
