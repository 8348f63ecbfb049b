# A keyprefix watch accepts the empty prefix.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-watch-empty-prefix}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set a1 watches {"type":"keyprefix","prefix":"","args":["run"]}
    within 5s received RUN
      len . 1
