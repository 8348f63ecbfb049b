# Maintenance can be ended after the service was registered in another case.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-maintenance-case}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/agent/service/register {"Name":"web"}
    PUT /v1/agent/service/maintenance/web?enable=true
    PUT /v1/agent/service/register {"Name":"web","ID":"WEB"}
    PUT /v1/agent/service/maintenance/web?enable=false
    GET /v1/agent/health/service/id/web?format=text
