# Nodes that run external checks are cut off, paused or killed for long enough that others take over.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: external-checks, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 40s
  sim: {runs: 200, swarm: true}
  topology: {datacenters: [{name: dc1, servers: 3, agents: 2, clients: 0}]}
  workload: [{name: external, type: external-check}, {name: syncs, type: sync-model}]
  faults:
    - name: cut
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {}
        direction: both
        target: {mode: all, selector: {}}
        duration: 12s
    - name: pause
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {}, duration: 12s}
    - name: kill
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      restart: {after: 0s-15s}
  liveness: {within: 60s}
