# A registration can disable a central timeout with 0.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh-zero-override}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "Protocol": "http", "LocalRequestTimeoutMs": 3000}
    PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web",
      ... "Config": {"local_request_timeout_ms": 0}}}
    xds p routes
      = /*/virtual_hosts/0/routes/0/route/timeout ["0s"]
