# The cursor of a token list names no token of another namespace.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: browse-token-cursor}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    PUT /v1/namespace {"Name":"a"}
    var id 00000000-0000-0000-0000-100000000000
    PUT /v1/acl/token?ns=a {"AccessorID":"$(id)"}
    token reader acl = "read"
    as $(reader)
    GET /v1/acl/token/$(id)?ns=a
      < 403
    GET /v1/browse/tokens?limit=1
      !~ /Next $(base64url $(id))
