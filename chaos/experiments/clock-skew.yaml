# The leader's wall clock jumps back ten minutes while clients hold locks.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: clock-skew}
spec:
  mode: both
  duration: 6s
  sim: {runs: 100}
  topology:
    datacenters:
      - {name: dc1, servers: 3, clients: 3}
  workload:
    - {name: reg, type: register, keys: 4, rate: 100/s, lockers: 6}
  steadyState:
    probes:
      - {name: has-leader, type: http, url: "http://dc1/v1/status/leader", contains: ":"}
  faults:
    - name: skew
      at: 1s
      type: TimeChaos
      timeChaos:
        mode: one
        selector: {labelSelectors: {raft: leader}}
        timeOffset: "-10m"
        duration: 4s
