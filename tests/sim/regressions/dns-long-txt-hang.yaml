# Node metadata over 64 KiB does not make the DNS server loop forever.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: dns-long-txt-hang}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1","NodeMeta":{"k":"$(times 70000 | x)"},"Service":{"Service":"web"}}
    dig web.service.consul SRV
      = /Extra ["h.node.dc1.consul. 0 A 192.0.2.1"]
