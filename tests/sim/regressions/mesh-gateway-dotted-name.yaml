# A mesh gateway does not take the service "a.b" for a subset of "b".
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh-gateway-dotted-name}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/agent/service/register {"Kind": "mesh-gateway", "Name": "m", "Port": 3}
    PUT /v1/agent/service/register {"Name": "a.b", "Port": 3, "Connect": {"Native": true}}
    PUT /v1/agent/service/register {"Name": "b", "Port": 3, "Connect": {"Native": true}}
    PUT /v1/config {"Kind": "service-resolver", "Name": "b", "ConnectTimeout": "1s"}
    within 5s xds m clusters
      = /*/connect_timeout ["5s", "1s"]
