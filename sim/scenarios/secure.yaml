# Tokens are granted and revoked, snapshots restored and certificates rotated, while servers and agents are killed, paused or cut off and
# their clocks are wrong. The oracles assume that wall clocks differ by at most 8 s.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: secure, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 30s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 3, rate: 10/s, tokenUsers: 6, certificates: true, mix: {get: 1, put: 1}}
  faults:
    - name: kill-server
      swarm: {weight: 4}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-3s}
    - name: kill-agent
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}}
      restart: {after: 0s-3s}
    - name: power-loss
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-3s, loseUnsynced: true}
    - name: cut-agents
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: random-max-percent
        value: "100"
        selector: {labelSelectors: {component: agent}}
        direction: both
        target: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
        duration: 6s
    - name: cut-leader
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 6s
    - name: reset
      swarm: {weight: 4}
      type: NetworkChaos
      networkChaos:
        action: reset
        mode: one
        selector: {labelSelectors: {component: agent}}
        direction: to
        target: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
    - name: half-open
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: half-open, mode: one, selector: {labelSelectors: {component: agent}}, direction: to}
    - name: pause-server
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 2s}
    - name: pause-agent
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: agent}}, duration: 2s}
    - name: drift
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}, duration: 5s}
      driftPpm: 50000
    - name: server-clock-ahead
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: server}}, timeOffset: "1500ms", duration: 3s}
    - name: agent-clock-behind
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: agent}}, timeOffset: "-1500ms", duration: 3s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
