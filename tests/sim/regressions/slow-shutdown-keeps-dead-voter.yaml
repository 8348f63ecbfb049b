# As shutdown-keeps-dead-voter, with an election timeout that did not fit the 5 s of a shutdown.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: slow-shutdown-keeps-dead-voter}
spec:
  mode: sim
  seed: 5
  duration: 120s
  sim: {tunables: {electionTimeout: 3s, heartbeatInterval: 500ms}}
  liveness: {within: 120s}
  topology:
    datacenters: [{name: dc1, servers: 3, spares: 4, clients: 1}]
  workload:
    - {name: reg, type: register, keys: 1, rate: 2/s}
  operator: {rate: 3/s, mix: {replace: 1}}
  faults:
    - name: shut-down
      after: {event: membership-changes, delay: 0s-300ms, percent: "30"}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}, gracePeriod: 60}
      restart: {after: 0s-10s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
