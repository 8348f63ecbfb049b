# Deletions in steps, which a fault interrupts (docs/operations/features.md#large-writes).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: large-removals}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    # The seed may choose pages that are too small for so many rows.
    set all replication.page_rows 1024
    set all replication.page_bytes 1048576
    # A repeated deletion of an auth method revokes its remaining tokens, and no others.
    var jwt $(jwt {"alg":"ES256"} | {"iat":$(unix 0s)})
    for name large | other
      PUT /v1/acl/auth-method {"Name":"$(name)","Type":"jwt","Config":{"JWTSupportedAlgs":["ES256"],"JWTValidationPubKeys":[$(json $(jwt-pem))]}}
      PUT /v1/acl/binding-rule {"AuthMethod":"$(name)","BindType":"service","BindName":"web"}
    end
    on leader
    POST /v1/acl/login {"AuthMethod":"other","BearerToken":"$(jwt)"}
    repeat 2049
      POST /v1/acl/login {"AuthMethod":"large","BearerToken":"$(jwt)"}
    end
    open method DELETE /v1/acl/auth-method/large
    sleep 20ms
    GET /v1/acl/tokens?authmethod=large
      len . 1 2048
    disturb
    DELETE /v1/acl/auth-method/large
    GET /v1/acl/tokens?authmethod=large
      == . []
    GET /v1/acl/tokens?authmethod=other
      len . 1

    # No application reads a part of a namespace's keys, and the next leader finishes the deletion.
    PUT /v1/operator/dr {"Standby":"dc2"}
    for name large | other
      PUT /v1/namespace {"Name":"$(name)"}
      PUT /v1/kv/k?ns=$(name) v
    end
    repeat 136
      PUT /v1/txn?ns=large [$(times 128 | {"KV":{"Verb":"set","Key":"$(i)/#"}} | ,)]
    end
    within 30s PUT /v1/operator/replication/verify?dc=dc2
    token app namespace "large" { key_prefix "" { policy = "read" } }
    GET /v1/namespace/large
      let index @X-Consul-Index
    open namespace DELETE /v1/namespace/large
    GET /v1/namespace/large?index=$(index)&wait=10s
      = . {"Suspended":true}
    as $(app)
    GET /v1/kv/k?ns=large
      < 403 suspended
    as $(root)
    disturb
    for dc dc1 | dc2
      within 2m GET /v1/namespaces?dc=$(dc)
        == /*/Name ["default","other"]
      GET /v1/kv/?recurse&ns=*&dc=$(dc)
        = . [{"Key":"k","Namespace":"other"}]
    end
