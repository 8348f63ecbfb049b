# An agent that shut down gracefully forwarded a pending write without a body a second time.
# Shrunk from seed 39 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: write-repeated-at-shutdown}
spec:
  mode: sim
  seed: 41
  duration: 2.3s
  sim:
    runs: 1
    buggify: false
    tunables:
      latency: 15ms
      latencyJitter: 30ms
      latencyTail: 200ms
      fsync: 2.5ms
      electionTimeout: 200ms
      heartbeatInterval: 66.666666ms
      leasePromise: 100ms
      shortRead: "0"
      shortSegment: "0"
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: history, type: history, historyClients: 2}
    - {name: objects, type: object-model, objectModel: true}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: cut-leader/0
      at: 2s
      type: NetworkChaos
      targetGroup: ""
      networkChaos:
        action: partition
        mode: all
        selector: {nodes: [n1]}
        direction: both
        target: {mode: all, selector: {nodes: [n2]}}
        duration: 1s
    - name: shut-down/0
      at: 2.2s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [a1]}, gracePeriod: 60}
  liveness: {within: 1m0s}
