apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: base}
spec:
  mode: both
  topology: {datacenters: [{name: dc1, servers: 5, clients: 2, racks: 2}]}
  workload:
    - {name: kv, type: kv}
    - {name: locks, type: lock, sessions: 3}
    - {name: watch, type: watch, of: [kv]}
---
apiVersion: v1
kind: List
items:
  - apiVersion: chaos-mesh.org/v1alpha1
    kind: NetworkChaos
    metadata: {name: slow}
    spec:
      action: netem
      mode: all
      selector: {namespaces: [shop], labelSelectors: {app: cart}}
      direction: both
      target: {mode: one, selector: {labelSelectors: {rack: r1, component: server}}}
      delay: {latency: 10ms, jitter: 1ms, reorder: {reorder: "5", gap: 1}}
      loss: {loss: "10"}
      rate: {rate: 8mbit}
      duration: 5s
      scheduler: {cron: "*/10 * * * * *"}
