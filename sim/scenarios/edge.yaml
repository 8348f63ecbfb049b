# The leader is cut off, paused or killed while edge nodes, which have their own faults, sync.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: edge, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 15s
  sim: {runs: 200, swarm: true}
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}]}
  workload: [{name: edge, type: edge}]
  faults:
    - name: cut
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {}}
        duration: 3s
    - name: pause
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {raft: leader}}, duration: 3s}
    - name: kill
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 0s-5s, loseUnsynced: true}
  liveness: {within: 60s}
