# The leader allocates 256 MiB more than it needs (real clusters only).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: memory-stress}
spec:
  mode: real
  duration: 6s
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 3}
  workload:
    - {name: reg, type: register, keys: 4, rate: 100/s}
    - {name: kv, type: kv, keys: 50, rate: 100/s, valueSize: 16-1024}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: allocate
      at: 1s
      type: StressChaos
      stressChaos:
        mode: one
        selector: {labelSelectors: {raft: leader}}
        stressors: {memory: {workers: 1, size: 256MiB}}
        duration: 3s
  safety:
    abortWhen:
      - {host: memory_free_percent, below: 5}
