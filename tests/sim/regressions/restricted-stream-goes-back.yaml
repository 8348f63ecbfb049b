# A client that segments restrict resumed a stale service stream at a lagging server, and got an
# older state than it had. Shrunk from seed 987 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: restricted-stream-goes-back}
spec:
  mode: sim
  seed: 990
  duration: 1s
  sim:
    runs: 1
    buggify: false
    tunables:
      fsync: 10ms
      fsyncJitter: 20ms
      fsyncTail: 300ms
      electionTimeouts: [600ms, 600ms, 600ms, 300ms, 150ms]
      appendBytesMax: 1
      inflightMax: 1
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: segments, type: segment, segmentReaders: 1}
    - name: sockets
      type: register
      keys: 3
      rate: 10/s
      mix: {read: 5, write: 3, cas: 2}
      serviceStreamers: 1
      steps: []
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {within: 1m0s}
