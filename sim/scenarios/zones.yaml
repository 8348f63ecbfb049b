# Six servers in three redundancy zones and a read replica are killed and cut off; then zones are lost.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: zones, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 20s
  sim: {runs: 200, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 6, clients: 1, spares: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 3, rate: 10/s, redundancyZones: 3, mix: {get: 1, put: 2}}
  faults:
    - name: kill
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "50", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-6s, loseUnsynced: true}
    - name: split
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: random-max-percent
        value: "50"
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 6s
      keepGroup: true
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: core, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
