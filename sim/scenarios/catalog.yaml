# The catalog, transactions, sessions and prepared queries against a reference model, while
# nodes are isolated, killed or lose power.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: catalog, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 10s
  sim:
    runs: 200
    buggify: true
    tunables: {snapshotEntries: 60, trailingEntries: 5}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 2, rate: 2/s, catalogModel: true, secretModel: true, portalModel: true, hoardModel: true}
  faults:
    - name: isolate-one
      random: {mean: 6s}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 2s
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
    - name: agent-power-loss
      random: {mean: 5s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}}
      restart: {after: 0s-1s, loseUnsynced: true}
  safety:
    blastRadius: {perDatacenter: minority, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
