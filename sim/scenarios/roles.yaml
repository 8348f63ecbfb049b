# Temporary role assignments expire and role inheritance changes while clocks jump, leaders change
# and agents are cut off. The oracle assumes that the servers' clocks differ by at most 3 s.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: roles, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 25s
  sim: {runs: 200}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 1}
    defaults: {latency: 300us, jitter: 100us, disk: {size: 256MiB, fsync: 1ms}}
  workload:
    - {name: kv, type: kv, keys: 3, rate: 5/s, roleUsers: 6, mix: {get: 1, put: 1}}
  faults:
    - name: kill-leader
      random: {mean: 8s}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 0s-2s}
    - name: cut-agent
      random: {mean: 10s}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: agent}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 10s
    - name: cut-leader
      random: {mean: 20s}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 5s
    - name: leader-clock-ahead
      every: 4s
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {raft: leader}}, timeOffset: "1300ms", duration: 2s}
    - name: server-clock-behind
      every: 3s
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: server}}, timeOffset: "-1300ms", duration: 2s}
    - name: agent-clock-far-behind
      every: 7s
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: agent}}, timeOffset: "-60s", duration: 5s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
