# A service is not registered if its sidecar has too many checks.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-sidecar-partial}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/agent/service/register {"Name":"y","Connect":{"SidecarService":{"Checks":[$(times 1025 | {"TTL":"1h"} | ,)]}}}
      < 500 more than 1024 checks
    GET /v1/agent/service/y
      < 404
