# The whole state is saved and restored, while leaders are cut off, servers killed, and followers left
# behind the beginning of the log in the middle of it.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: restores, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 10s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 64MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 30/s, restores: true, streamers: 4, watchers: 4, mix: {get: 1, put: 4, delete: 2}}
    - {name: addresses, type: virtual-address}
  operator: {rate: 2/s, mix: {snapshot: 6, transfer: 1}}
  faults:
    - name: leave-one-behind
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3s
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
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
