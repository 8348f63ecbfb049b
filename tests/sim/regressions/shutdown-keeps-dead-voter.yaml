# A server that gave up its vote at shutdown left a destroyed server among four voters, so the next
# replacement lost quorum. First found by seed 3129 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: shutdown-keeps-dead-voter}
spec:
  mode: sim
  seed: 5
  duration: 5s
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
      restart: {after: 0s-1s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
