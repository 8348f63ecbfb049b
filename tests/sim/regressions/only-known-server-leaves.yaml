# Members that know only each other join again after their only known server has left.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: only-known-server-leaves}
spec:
  mode: sim
  seed: 200855
  duration: 4.7s
  sim:
    runs: 1
    buggify: false
    tunables: {latency: 15ms, shortRead: "0", shortSegment: "0", faultsFromTheStart: true}
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 0, agents: 2}]
    defaults: {disk: {size: 268435456}}
  workload:
    - {name: tls, type: certificate, certificates: true}
    - {name: members, type: gossip-member, members: 3}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  faults:
    - name: pause/0
      at: 0s
      type: ProcessChaos
      processChaos: {action: pause, mode: all, selector: {nodes: [n2]}, duration: 5s}
    - name: rolling-upgrade/1/0
      at: 3s
      type: PodChaos
      restart: {version: 1000}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n3]}, gracePeriod: 60}
    - name: rolling-upgrade/0/1
      at: 3.8s
      type: PodChaos
      restart: {after: 500ms, version: 1000}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n3]}, gracePeriod: 60}
    - name: rolling-upgrade/2/0
      at: 4.5s
      type: PodChaos
      restart: {version: 1000}
      podChaos: {action: pod-kill, mode: all, selector: {nodes: [n3]}, gracePeriod: 60}
  liveness: {within: 1m0s}
