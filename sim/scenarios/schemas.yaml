# KV schemas change while clients write through any server, with partitions, kills, power loss and snapshot transfers.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: schemas, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 8s
  sim: {runs: 300, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 6, rate: 10/s, schemaClients: 3, mix: {get: 1, put: 3, delete: 2}}
  operator: {rate: 1/s, mix: {snapshot: 8, transfer: 1}}
  faults:
    - name: isolate-one
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {component: server}}, direction: both, duration: 3s}
    - name: kill
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s}
    - name: power-loss
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s, loseUnsynced: true}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
