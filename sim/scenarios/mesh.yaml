# Sidecars follow xDS while intentions, instances and the root change, and servers and agents are
# killed, paused or cut off.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 60s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 3, rate: 2/s, meshProxies: 5, mix: {get: 1, put: 1}}
  faults:
    - name: kill-server
      swarm: {weight: 3}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-3s, loseUnsynced: true}
    - name: kill-agent
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}}
      restart: {after: 0s-3s}
    - name: cut-agents
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: agent}}
        direction: both
        target: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
        duration: 12s
    - name: cut-server
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 12s
    - name: reset
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos: {action: reset, mode: one, selector: {labelSelectors: {component: agent}}, direction: to}
    - name: half-open
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: half-open
        mode: one
        selector: {labelSelectors: {component: server}}
        direction: to
        target: {mode: all, selector: {labelSelectors: {component: agent}}}
    - name: pause
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 3s}
    - name: clock-ahead
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: server}}, timeOffset: 1m, duration: 10s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
