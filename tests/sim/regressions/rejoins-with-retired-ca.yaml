# Two false alarms in one run. The mesh oracle did not allow for an agent of the second datacenter that missed a CA
# rotation, and the operator did not wipe a server that rejoined just as its CA was retired.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rejoins-with-retired-ca}
spec:
  mode: sim
  seed: 27
  duration: 10s
  sim: {runs: 1, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2, spares: 2}
      - {name: dc2, servers: 3, clients: 1, agents: 1}
    wan: {latency: 20ms-80ms, jitter: 5ms}
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 10/s, mix: {get: 2, put: 3, cas: 1, delete: 1, txn: 1}}
    - {name: secrets, type: secret-model, secretModel: true}
    - {name: trees, type: tree, treeClients: 2}
    - {name: gitops, type: apply-model, applyModel: true}
    - {name: mesh, type: mesh, meshProxies: 2}
    - name: routed
      type: federation
      keys: 3
      rate: 10/s
      mix: {get: 5, put: 3, cas: 0, delete: 1}
      certificates: true
      wanGateways: true
    - {name: secure, type: rotation, rotations: true}
  operator:
    rate: 1/s
    votersMin: 3
    mix: {transfer: 0, remove: 0, add: 2, snapshot: 3, readmit: 1, leave: 1, replace: 0}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: kill/0
      at: 6.320404052s
      type: PodChaos
      restart: {after: 223.479079ms}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n3]}}
    - name: cut/0
      at: 9.237930297s
      type: NetworkChaos
      targetGroup: ""
      networkChaos:
        action: partition
        mode: all
        selector: {nodes: [n4]}
        direction: both
        target:
          mode: all
          selector: {nodes: [c1, c2, dc2-a1, dc2-c1, dc2-n1, dc2-n2, dc2-n3, n1, n2, n3, n5]}
        duration: 360ms
  liveness: {within: 1m0s}
