# Segment policies change while clients read the catalog and leaders change.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: segments, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 10s
  sim:
    runs: 200
    tunables: {latency: 300us, fsync: 500us, electionTimeout: 200ms, heartbeatInterval: 20ms, snapshotEntries: 60, trailingEntries: 5, chunkBytes: 256}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 4}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 20, rate: 50/s, segmentReaders: 4}
  operator: {rate: 1/s, mix: {transfer: 3, snapshot: 1}}
  faults:
    - name: cut-one
      every: 2s
      jitter: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 1500ms
    - name: power-loss
      every: 3s
      jitter: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-1s, loseUnsynced: true}
    - name: pause
      every: 3s
      jitter: 1s
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 1s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
