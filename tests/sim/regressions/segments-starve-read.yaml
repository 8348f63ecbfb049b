# A slow follower repeated a read eight times, as the segments changed during each wait for the
# leader, and then failed it. From seed 43426 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: segments-starve-read}
spec:
  mode: sim
  seed: 43426
  duration: 10s
  sim: {runs: 1, swarm: true}
  topology:
    datacenters:
    - {name: dc1, servers: 3, clients: 2, spares: 2, agents: 2}
    defaults:
      disk: {size: 268435456}
  workload:
  - {name: namespaces, type: namespace, namespaceClients: 2}
  - {name: incidents, type: incident, incidents: 1}
  - {name: metering, type: metering, meteredClients: 2}
  - {name: segments, type: segment, segmentReaders: 1}
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 0, remove: 0, add: 2, snapshot: 0, readmit: 0, leave: 0, replace: 0}
    turns:
    - {at: 3.154247897s, number: 1}
    - {at: 3.496939856s, number: 2}
    - {at: 3.9978161s, number: 3}
    - {at: 7.680352046s, number: 4}
    - {at: 9.391617436s, number: 5}
    - {at: 10.072360451s, number: 6}
    - {at: 12.102459079s, number: 7}
    - {at: 14.249338258s, number: 8}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true}
  liveness: {within: 1m0s}
