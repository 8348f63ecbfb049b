# An agent forwards a request whose target is an absolute URL.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: forward-absolute-target}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    open t tcp 8500
    send t $(esc PUT http://h/v1/kv/a?flags=1 HTTP/1.0\r\n\r\n)
    receive t 5s
      ~ . ^HTTP/1.1 200
