# Blocking queries go through client agents while an agent and the leader fail.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: watch-failover}
spec:
  mode: both
  duration: 6s
  sim: {runs: 100}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 2}
  workload:
    - {name: kv, type: kv, keys: 6, rate: 100/s, watchers: 6, serviceWatchers: 3}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: kill-agent
      at: 1s
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: one
        selector: {labelSelectors: {component: agent}}
      restart: {after: 1s}
    - name: cut-leader
      at: 3s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        duration: 2s
