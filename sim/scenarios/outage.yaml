# One of three datacenters is down for a day while the others keep writing; then it must catch up
# without bringing deleted keys or tokens back.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: outage, labels: {suite: long}}
spec:
  mode: sim
  seed: random
  duration: 25h
  sim: {runs: 10, tunables: {electionTimeout: 5s, heartbeatInterval: 2s}}
  topology:
    datacenters:
      - {name: dc1, servers: 1, clients: 1}
      - {name: dc2, servers: 1, clients: 1}
      - {name: dc3, servers: 1, clients: 1}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: federation, type: federation, keys: 20, rate: 1/m, mix: {get: 5, put: 4, delete: 2}, globalTokens: true}
  faults:
    - name: outage
      at: 45m
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      group: dc
      restart: {after: 24h, loseUnsynced: true}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, logs-equal]}
