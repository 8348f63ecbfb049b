# The oracles of roles, events and the ACL model assumed less skew than the experiment injects.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: skewed-clocks}
spec:
  mode: sim
  seed: 1
  duration: 10s
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 1}
  workload:
    - {name: roles, type: role}
    - {name: events, type: event, eventClients: 1}
    - {name: tokens, type: token}
    - {name: rights, type: acl-model}
  faults:
    - name: behind
      at: 0s
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {raft: leader}}, timeOffset: "-5s", duration: 4s}
    - name: ahead
      at: 5s
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {raft: leader}}, timeOffset: "5s", duration: 4s}
