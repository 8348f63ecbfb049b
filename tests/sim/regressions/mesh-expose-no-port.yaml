# An exposed path without a ListenerPort gets no listener.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh-expose-no-port}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "Expose": {"Paths": {"Path": "/x", "LocalPathPort": 80}}}
    PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web"}}
    xds p listeners
      = /*/name ["public_listener:0.0.0.0:1"]
