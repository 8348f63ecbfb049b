# After some faults, replication rules, the ACL role and a DR pair are set up, moved and removed.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rules, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 5s
  sim:
    runs: 200
    buggify: true
    tunables: {snapshotEntries: 60, trailingEntries: 5}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 1}
      - {name: dc2, servers: 3, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: federation, type: federation, keys: 3, rate: 10/s, globalTokens: true, replicationModel: true}
  faults:
    - name: kill
      random: {mean: 6s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s}
    - name: power-loss
      random: {mean: 6s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s, loseUnsynced: true}
  safety:
    blastRadius: {perDatacenter: minority, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
