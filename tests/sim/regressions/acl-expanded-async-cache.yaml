# An expanded token names the down policy async-cache.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: acl-expanded-async-cache}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.down_policy async-cache
    GET /v1/acl/token/self?expanded
      == /AgentACLDownPolicy async-cache
