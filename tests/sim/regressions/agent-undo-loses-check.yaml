# A refused registration returns the checks that it took from other services.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-undo-loses-check}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/namespace {"Name":"s","Quota":{"Instances":1}}
    PUT /v1/agent/service/register?ns=s {"Name":"a","Check":{"CheckID":"c","TTL":"1h"}}
    PUT /v1/agent/service/register?ns=s {"Name":"b","Check":{"CheckID":"c","TTL":"1h"}}
      < 429
    GET /v1/agent/health/service/id/a?ns=s&format=text
      < 503 critical
