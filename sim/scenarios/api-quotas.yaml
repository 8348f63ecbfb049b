# Rate limits, watch limits and suspension of tokens and namespaces (docs/reference/api/quotas.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-quotas, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all session_ttl_min 1s
    define put
      PUT $(1)
        < $(2)
    end
    define get
      GET $(1)
        < $(2)
    end
    define team
      PUT /v1/acl/policy?ns=$(1) {"Name":"$(2)","Rules":$(json $(3))}
      PUT /v1/acl/token?ns=$(1) {"Description":"$(2)","Policies":[{"Name":"$(2)"}]}
        let $(2) /SecretID
        let $(2)-id /AccessorID
    end
    PUT /v1/namespace {"Name":"a"}
    PUT /v1/namespace {"Name":"b"}
    team a | admin | acl = "write"
    team a | app | key_prefix "" { policy = "write" } session_prefix "" { policy = "write" }
    team default | op | operator = "write"
    team default | guest | service "web" { policy = "read" } namespace_prefix "" { key_prefix "" { policy = "read" } }
    PUT /v1/kv/k?ns=a v
    var q /v1/quota/token/$(app-id)
    var blocked /v1/kv/k?index=99999999

    # The stricter of the operator's and the team's limits applies. Omitted members stay.
    PUT $(q) {"Watches":5,"RequestsPerSecond":100}
      == /Limits {"Watches":5,"RequestsPerSecond":100,"Burst":100}
    PUT /v1/quota/token/$(guest-id) {"Burst":7}
      == /Limits/Burst 0
    put $(q) {"Keys":1} | 400 Keys
    get /v1/quota/token/none | 404 No token
    get /v1/quota?ns=none | 400 does not exist
    get /v1/quota?ns=* | 400 Invalid namespace
    as $(admin)
    PUT $(q) {"Watches":9,"Burst":50}
    PUT $(q) {"RequestsPerSecond":80}
    put /v1/quota/token/$(admin-id) {"Suspended":true} | 400 cannot suspend itself
    for path /token/none | /token/$(guest-id) | ?ns=b | ?ns=default
      get /v1/quota$(path) | 403 operator:read
    end
    disturb
    GET /v1/quota/tokens
      = . [{"AccessorID":"$(app-id)","Namespace":"a","Description":"app","Suspended":false,"Operator":{"Watches":5},"Team":{"Watches":9}}]
      == /0/Limits {"Watches":5,"RequestsPerSecond":80,"Burst":50}
    DELETE $(q)
    as $(app)
    GET $(q)
      = . {"Operator":{"Watches":5},"Team":{"Watches":0}}
    put $(q) {} | 403 operator:write
    get /v1/quota/tokens | 200 []
    as $(op)
    GET /v1/quota/tokens
      len . 2
    GET /v1/quota/tokens?ns=a
      == /*/Description ["app"]
    GET /v1/quota/tokens
      > X-Consul-Namespace: default
      == /*/Description ["guest"]

    # Only an operator lifts an operator's suspension. An operator can lift the team's, and its own.
    define suspend
      as $(1)
      PUT $(q) {$(2)}
        == /Suspended $(3)
    end
    suspend $(admin) | "Suspended":true | true
    suspend $(op) | $() | true
    suspend $(op) | "Suspended":false | false
    suspend $(op) | "Suspended":true | true
    suspend $(admin) | "Suspended":false | true
    as $(app)
    get /v1/quota | 403 '$(app-id)' is suspended
    GET /v1/status/leader
    as $(root)
    PUT /v1/quota/token/$(op-id) {"Suspended":true}
    as $(op)
    get /v1/segments | 403 is suspended
    for path usage | namespaces | acl/token/self
      GET /v1/$(path)
    end
    DELETE /v1/quota/token/$(op-id)
    DELETE $(q)
    GET /v1/quota/tokens
      len . 1

    # Blocking queries, streams and ns=* take one watch each, until they end.
    define watches
      as $(op)
      PUT $(1)
      as $(app)
      open query GET $(blocked)
      open stream GET /v1/stream
      open all GET $(blocked)&ns=*
      within 1s GET $(2)
        == /Use/Watches 3
      for path $(blocked) | /v1/stream | $(blocked)&ns=*
        get $(path) | 429 $(3) uses 3 of 3 Watches
      end
      as $(op)
      PUT $(4)
      receive query
        < 403 $(3) is suspended
      receive stream
        ~ . access-changed
      receive all 2s
        < 403
      within 1s GET $(2)
        = . {"Suspended":true,"Limits":{"Watches":3},"Use":{"Watches":0},"Refused":{"Watches":3,"Rate":0}}
        range /Refused/Suspended 2 9
    end
    watches $(q) {"Watches":3} | $(q) | '$(app-id)' | $(q) {"Suspended":true}
    DELETE $(q)
    watches /v1/namespace/a {"Quota":{"Watches":3}} | /v1/quota?ns=a | "a" | /v1/namespace/a {"Suspended":true}

    # A query that waits for a hash is a watch too.
    PUT /v1/quota/token/$(guest-id) {"Watches":1}
    as $(root)
    on n1
    PUT /v1/agent/service/register {"Name":"web"}
    as $(guest)
    GET /v1/agent/service/web
      let hash /ContentHash
    open query GET /v1/agent/service/web?hash=$(hash)
    receive query 50ms
      < 0 pending
    get /v1/agent/service/web?hash=$(hash) | 429 1 of 1 Watches
    close query
    on nodes
    as $(op)

    # In a suspended namespace, operators can read and manage ACLs, and its tokens can read their quotas.
    PUT /v1/namespace/a {}
    disturb
    as $(root)
    GET /v1/kv/k?ns=a
    PUT /v1/acl/token?ns=a {}
    put /v1/kv/k?ns=a | 403 is suspended
    get $(blocked)&ns=a | 403 is suspended
    as $(guest)
    get /v1/kv/k?ns=a | 403 is suspended
    as $(admin)
    GET /v1/quota
      = . {"Namespace":"a","Server":"n1","Suspended":true}
    put $(q) {} | 403 is suspended
    get /v1/acl/tokens | 403 is suspended
    as $(root)
    PUT /v1/namespace/a {"Suspended":false}

    # Over the rate, only requests that keep locks alive succeed. Repeated refusals are delayed.
    on n1
    define rate
      as $(root)
      PUT /v1/session/create?ns=a {"TTL":"1m"}
        let s /ID
      PUT $(1)
      as $(app)
      GET /v1/kv/k
      GET /v1/kv/k?keys&ns=*
      put /v1/kv/k lost | 429 of 1 RequestsPerSecond (Burst 2)
        ~ . $(2)
        == @Retry-After "1"
        range elapsed 0 99
      for path session/renew/ | kv/free?release= | session/destroy/
        PUT /v1/$(path)$(s)
      end
      get $(blocked)&ns=* | 429
      repeat 8
        get /v1/kv/k | 429
          range elapsed 0 99
      end
      GET /v1/kv/k?raw&index=1
        == . v
        range elapsed 990 1200
      GET $(3)
        = . {"Limits":{"RequestsPerSecond":1,"Burst":2},"Refused":{"Rate":10}}
        range /Use/RequestsPerSecond 1 20
      as $(root)
    end
    rate $(q) {"RequestsPerSecond":1,"Burst":2} | $(app-id) | $(q)
    DELETE $(q)
    rate /v1/namespace/a {"Quota":{"RequestsPerSecond":1,"Burst":2}} | namespace "a" | /v1/quota

    # Denials do not use a namespace's rate, and a change of its limits does not refill it.
    PUT /v1/namespace/b {"Quota":{"RequestsPerSecond":1,"Keys":4,"Bytes":500,"Instances":6,"Sessions":7}}
    as $(guest)
    repeat 3
      put /v1/kv/k?ns=b | 403
    end
    as $(root)
    PUT /v1/kv/k?ns=b
    GET /v1/acl/tokens?ns=b
    PUT /v1/namespace/b {"Quota":{"Burst":50,"Watches":8}}
    get /v1/kv/k?ns=b | 429
    PUT /v1/namespace/b {"Suspended":true}
    define flood
      repeat 11
        put /v1/kv/k?ns=b | 403
      end
    end
    within 5s flood
      range elapsed 100 250

    # Metrics report limits, use and refusals.
    define metric
      get /v1/agent/metrics?format=prometheus | 200 konsul_$(1)
    end
    for each rate"} 1 | keys"} 4 | bytes"} 500 | instances"} 6 | sessions"} 7 | watches"} 8
      metric namespace_limit{namespace="b",quota="$(each)
    end
    metric namespace_use{namespace="b",quota="keys"} 1
      ~ . konsul_namespaces 3
      ~ . suspended{namespace="a"} 0.*suspended{namespace="b"} 1
      ~ . "b",reason="rate"} 1.*"b",reason="watches"} 0.*"b",reason="suspended"} \d\d
      ~ . requests_total{namespace="b"} [2-5]
      ~ . token_refused_total [1-2]\d
      !~ . limit{namespace="default"|"default",quota="keys"

    # Limits survive an update of their token, but not its deletion or that of their namespace.
    PUT /v1/acl/token/$(guest-id) {}
    get /v1/quota/tokens | 200 $(guest-id)
    DELETE /v1/acl/token/$(guest-id)
    PUT /v1/acl/token {"AccessorID":"$(guest-id)"}
    PUT $(q) {"Suspended":true}
    DELETE /v1/namespace/a
    PUT /v1/namespace {"Name":"a"}
    PUT /v1/acl/token?ns=a {"AccessorID":"$(app-id)"}
    get /v1/quota/tokens | 200 []
    GET /v1/quota?ns=a
      = . {"Limits":{"Burst":0},"Refused":{"Rate":0}}

    # Sessions still expire in a suspended namespace.
    PUT /v1/session/create?ns=a {"TTL":"1s"}
    PUT /v1/namespace/a {"Suspended":true}
    within 5s GET /v1/session/list?ns=a
      == . []
    PUT /v1/namespace/a {"Suspended":false}

    # A restore brings back the snapshot's limits.
    GET /v1/snapshot
      let saved .
    PUT /v1/namespace/a {"Suspended":true}
    PUT /v1/snapshot $(saved)
    PUT /v1/kv/k?ns=a
