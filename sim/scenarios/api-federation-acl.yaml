# ACLs and namespaces replicate from a primary datacenter, which can move (docs/guides/federation.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-federation-acl, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    define put
      PUT $(1)
        < $(2)
    end
    define get
      GET $(1)
        < $(2)
    end
    var r /v1/operator/replication
    GET /v1/acl/replication
      = . {"Enabled":false,"Running":false,"ReplicationType":"","LastSuccess":"0001-01-01T00:00:00Z"}
    get $(r)/roots | 200 []

    # New tokens work in a secondary at once. It forwards changes, except those of local tokens.
    on dc2-n1
    token reader operator = "read"
      let reader-id /AccessorID
    as $(reader)
    GET $(r)
      = /Primary {"Primary":"dc1","Epoch":1}
    as $(root)
    define forwarded
      PUT /v1/$(1) {$(2)}
      get /v1/$(3)?dc=dc1 | 200 "made"
      within 5s get /v1/$(3) | 200 "made"
    end
    forwarded acl/policy | "Name":"made" | acl/policies
    forwarded acl/role | "Name":"made" | acl/roles
    forwarded acl/token | "Description":"made" | acl/tokens
    forwarded namespace | "Name":"made" | namespaces
    forwarded config | "Kind":"service-defaults","Name":"made" | config/service-defaults
    PUT /v1/acl/token {"Description":"here","Local":true,"Policies":[{"Name":"reader"}]}
      let local /SecretID
      let id /AccessorID
    PUT /v1/acl/token/$(id)/clone {}
    GET /v1/acl/tokens?dc=dc1
      !~ . "here"
    as $(local)
    get $(r)?dc=dc1 | 403 anonymous
    as $(root)
    disturb
    within 20s PUT $(r)/verify
    within 10s GET /v1/acl/replication
      = . {"Enabled":true,"Running":true,"SourceDatacenter":"dc1","ReplicationType":"tokens","LastError":"0001-01-01T00:00:00Z"}
      ~ . (Index":[1-9].*){3}"LastSuccess":"2
      == /LastErrorMessage null

    # Suspending or deleting a namespace reaches the secondary, with its data and local tokens.
    PUT /v1/kv/k?ns=made
    PUT /v1/acl/token?ns=made {"Local":true}
      let member /SecretID
    PUT /v1/namespace/made {"Suspended":true}
    within 5s put /v1/kv/k?ns=made | 403 suspended
    DELETE /v1/namespace/made
    PUT /v1/namespace {"Name":"made"}
    within 5s get /v1/kv/k?ns=made | 404
    GET /v1/acl/token/self
      > X-Consul-Token: $(member)
      < 403 ACL not found

    # A global token that collides with a local one is skipped, and prevents a planned promotion.
    PUT /v1/acl/token?dc=dc1 {"AccessorID":"$(id)"}
    within 5s GET $(r)
      ~ /Streams/0/Skipped token $(id)
    put $(r)/verify | 200 "Equal":false
    put $(r)/promote | 409 it would lose token
    DELETE /v1/acl/token/$(id)
    PUT $(r)/verify
      = . [{"Equal":false,"Repairs":1}]
    repeat 2
      PUT $(r)/promote
        = . {"Primary":{"Primary":"dc2","Previous":"dc1","Epoch":2,"Pending":false,"Forced":false},"Streams":[]}
    end
    on nodes
    within 10s PUT $(r)/verify
      = . [{"Source":"dc2","Equal":true}]

    # A forced promotion undoes unreplicated changes, which the old primary lists.
    isolate dc2-n1
    on dc2-n1
    DELETE /v1/acl/token/$(reader-id)
    on nodes
    within 20s GET /v1/acl/replication
      ~ . "LastError":"2.*"LastErrorMessage":"\w
    put /v1/acl/policy {"Name":"x"} | 500
    put $(r)/promote | 409 cannot be fenced
    PUT $(r)/promote?force
      = /Primary {"Primary":"dc1","Epoch":3,"Pending":false,"Forced":true}
    heal dc2-n1
    on dc2-n1
    within 30s GET $(r)/conflicts
      = . [{"Kind":"lost","Type":"token","Key":"$(reader-id)","Deleted":true,"Value":null,"Winner":"dc1"}]
    as $(reader)
    within 10s get $(r)/conflicts | 200 []
