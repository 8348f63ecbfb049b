# The link between two datacenters is cut while both write keys and tokens.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: wan-partition}
spec:
  mode: both
  duration: 8s
  sim: {runs: 50}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 2}
      - {name: dc2, servers: 3, clients: 2}
    wan: {latency: 20ms}
  workload:
    - {name: replicated, type: federation, keys: 4, rate: 50/s, globalTokens: true}
  steadyState:
    probes:
      - {name: dc1-has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
      - {name: dc2-has-leader, type: http, url: "http://dc2/v1/status/leader", contains: ":"}
  faults:
    - name: cut-wan
      at: 1s
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: all
        selector: {labelSelectors: {dc: dc1}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {dc: dc2}}}
        duration: 4s
