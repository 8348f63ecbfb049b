# An upper-case AccessorID cannot equal a secret, and works with token/self and explain.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: acl-accessor-case}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    var id AAAAAAAA-0000-4000-8000-00000000000
    PUT /v1/acl/token {"AccessorID":"$(id)1","SecretID":"$(id)1"}
      < 500 is public
    PUT /v1/acl/token {"AccessorID":"$(id)2","SecretID":"$(id)3"}
    PUT /v1/acl/token {"AccessorID":"$(id)3"}
      < 500 already in use
    as $(id)3
    GET /v1/acl/token/self
      == /AccessorID $(id)2
    POST /v1/acl/explain {"AccessorID":"$(id)2","Resource":"acl","Access":"read"}
