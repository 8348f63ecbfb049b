# An IPv6 host does not remove the DNS names from an ingress gateway's certificate.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: mesh-ingress-host-leaf}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "Protocol": "http"}
    PUT /v1/agent/service/register {"Kind": "ingress-gateway", "Name": "in", "Port": 3}
    PUT /v1/config {"Kind": "ingress-gateway", "Name": "in", "TLS": {"Enabled": true}, "Listeners": {"Port": 4, "Protocol": "http", "Services": {"Name": "web",
      ... "Hosts": ["a.example", "[fd00::1]:4"]}}}
    GET /v1/agent/connect/ca/leaf/in
      let nameless /CertPEM
    within 10s xds in secrets
      !~ /leaf:in/tls_certificate/certificate_chain/inline_string \Q$(nameless)\E
