# A follower lost its connection to the leader and heard from it again. Nothing woke the write that
# had begun to wait in between, so it was applied 5 s late.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: leader-returns-unnoticed}
spec:
  mode: sim
  seed: 6369
  duration: 7.7s
  sim:
    runs: 1
    buggify: false
    tunables:
      latency: 15ms
      latencyJitter: 0s
      fsyncJitter: 0s
      electionTimeout: 400ms
      heartbeatInterval: 133.333333ms
      leasePromise: 400ms
      clientTimeout: 500ms
  topology: {datacenters: [{name: dc1, servers: 3, clients: 1}], defaults: {disk: {size: 67108864}}}
  workload:
    - name: kv
      type: kv
      keys: 5
      rate: 40/s
      mix: {get: 1, put: 4, cas: 0, delete: 2}
      watchers: 12
      steps:
        - {at: 8.5s, client: c1, do: write, key: 1, server: n2}
        - {at: 8.7s, client: c1, do: write, key: 2, server: n2}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: reset/3
      at: 7.6s
      type: NetworkChaos
      targetGroup: ""
      networkChaos:
        action: reset
        mode: all
        selector: {nodes: [n3]}
        target: {mode: all, selector: {nodes: [n2]}}
  liveness: {within: 1m0s}
