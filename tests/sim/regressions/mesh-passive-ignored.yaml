# All fields of PassiveHealthCheck reach Envoy.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh-passive-ignored}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "UpstreamConfig": {"Defaults": {"PassiveHealthCheck": {"Consecutive5xx": 3,
      ... "ConsecutiveGatewayFailure": 4, "EnforcingConsecutiveGatewayFailure": 100}}}}
    PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web",
      ... "Upstreams": [{"DestinationName": "db", "LocalBindPort": 2}]}}
    xds p clusters
      = /*/outlier_detection [{"consecutive_5xx": 3, "consecutive_gateway_failure": 4, "enforcing_consecutive_gateway_failure": 100}, null]
