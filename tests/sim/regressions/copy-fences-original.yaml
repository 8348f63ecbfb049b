# A fenced copy at the server's listed address claimed the ID, and so fenced its original, too.
# Shrunk from seed 40969 of "everything".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: copy-fences-original}
spec:
  mode: sim
  seed: 40971
  duration: 8.9s
  sim: {runs: 1, buggify: false}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0}]
    defaults: {disk: {size: 268435456}}
  workload:
    - name: kv
      type: kv
      keys: 5
      rate: 10/s
      mix: {get: 2, put: 3, cas: 1, delete: 1, txn: 1}
      steps: []
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: clone/0
      at: 80ms
      type: ProcessChaos
      processChaos: {action: clone, mode: all, selector: {nodes: [n1]}, duration: 8s}
    - name: shut-down/0
      at: 80ms
      type: PodChaos
      restart: {after: 2s}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}, gracePeriod: 60}
    - name: shut-down/11
      at: 4.6s
      type: PodChaos
      restart: {after: 1.2s}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n1]}, gracePeriod: 60}
    - name: clone/21
      at: 8.2s
      type: ProcessChaos
      processChaos: {action: clone, mode: all, selector: {nodes: [n1]}, duration: 8s}
  liveness: {within: 1m0s}
