# Two datacenters replicate mirrored keys, shared keys and global tokens over a link that is cut,
# slow, lossy or narrow, while servers fail, clocks are minutes apart and the primary is restored.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: federation, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 25s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1, clients: 2}
      - {name: dc2, servers: 3, agents: 1, clients: 2}
    wan: {latency: 20ms-150ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - name: federation
      type: federation
      keys: 3
      rate: 30/s
      valueSize: 8-300
      mix: {get: 5, put: 4, delete: 2}
      globalTokens: true
      primaryRestores: true
  faults:
    - name: cut-wan
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: both, duration: 12s}
      group: dc
      keepGroup: true
    - name: cut-wan-one-way
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, direction: to, duration: 12s}
      group: dc
      keepGroup: true
    - name: bad-wan
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: netem, mode: one, selector: {}, direction: both, delay: {latency: 100ms}, loss: {loss: "10"}, duration: 8s}
      group: dc
      keepGroup: true
      strength: {latency: 10ms-400ms, loss: 1-30}
    - name: narrow-wan
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos: {action: bandwidth, mode: one, selector: {}, direction: both, bandwidth: {rate: 4kbps}, duration: 8s}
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
    - name: pause-leader
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: leader}}, duration: 3s}
    - name: clocks-ahead
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {}, timeOffset: 5m, duration: 15s}
      group: dc
    - name: clock-behind
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: server}}, timeOffset: "-3m", duration: 10s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, maxConcurrent: 3, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, logs-equal]}
