# Servers are upgraded from feature level 0 in any order, during elections and snapshot transfers.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: levels, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 12s
  sim:
    runs: 500
    tunables: {electionTimeout: 200ms, heartbeatInterval: 20ms, snapshotEntries: 60, trailingEntries: 5}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 20, rate: 50/s, upgradeClients: 2, mix: {get: 1, put: 3}}
  faults:
    - name: upgrade
      every: 1s
      jitter: 500ms
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-500ms, version: 1, loseUnsynced: true}
    - name: cut-one
      every: 4s
      jitter: 2s
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {component: server}}, direction: both, duration: 1500ms}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
