# Every server is killed and restarted, one after the other.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rolling-restart}
spec:
  mode: both
  duration: 8s
  sim: {runs: 100}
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
    - name: restart
      at: 1s
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: all
        selector: {labelSelectors: {component: server}}
      restart: {after: 500ms}
      rolling: true
