# Requests with ?ns=* count towards the rate limit of the token's namespace.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: all-namespaces-evades-rate}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define team
      PUT /v1/acl/policy?ns=$(1) {"Name":"$(2)","Rules":$(json $(3))}
      PUT /v1/acl/token?ns=$(1) {"Description":"$(2)","Policies":[{"Name":"$(2)"}]}
        let $(2) /SecretID
        let $(2)-id /AccessorID
    end
    PUT /v1/namespace {"Name":"a"}
    team a | app | key_prefix "" { policy = "read" } key "secret" { policy = "deny" }
    PUT /v1/kv/k?ns=a v
    PUT /v1/namespace/a {"Quota":{"RequestsPerSecond":1}}
    as $(app)
    GET /v1/kv/secret?ns=*
      < 403
    GET /v1/kv/k?ns=*
    GET /v1/kv/k?ns=*
      < 429 RequestsPerSecond
