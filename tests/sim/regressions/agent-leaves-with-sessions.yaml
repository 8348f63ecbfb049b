# An agent that shuts down is deregistered, which ends its sessions; the oracle expected them to live.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-leaves-with-sessions}
spec:
  mode: sim
  seed: 1
  duration: 20s
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2}
  workload:
    - {name: locks, type: lock, sessions: 6, keys: 1, rate: 1/s}
  faults:
    - name: shut-down
      every: 3s
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}, gracePeriod: 60}
      restart: {after: 1s}
