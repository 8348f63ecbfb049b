# Session fields, locks, invalidation and expiry (docs/reference/api/session.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-sessions, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all session_ttl_min 2s
    # Creates a session on node x, and reads it. Sets $(id).
    define create
      PUT /v1/session/create {"Node":"x",$(1)}
        let id /ID
      GET /v1/session/info/$(id)
    end
    define refused
      PUT /v1/session/create {"Node":"x",$(1)}
        < $(2)
    end
    define write
      PUT /v1/kv/$(1)
        == . $(2)
    end
    define check
      PUT /v1/catalog/register {"Node":"x","Address":"192.0.2.1","Check":{"CheckID":"$(1)","Status":"$(2)"}}
    end
    define sessions
      GET /v1/session/node/X
        <> /*/Name [$(1)]
    end
    for name serfHealth | a | ab | s
      check $(name) | passing
    end
    check down | critical
    PUT /v1/namespace {"Name":"team"}

    # Without a body, a session belongs to the agent's node.
    on a1
    PUT /v1/session/create
      let own /ID
      range elapsed 0 5000
    on nodes
    GET /v1/session/node/a1
      let index @X-Consul-Index
      == . [{"ID":"$(own)","Name":"","Node":"a1","LockDelay":15000000000,"Behavior":"release","TTL":"","Checks":["serfHealth"],
      ... "NodeChecks":["serfHealth"],"ServiceChecks":null,"CreateIndex":$(index),"ModifyIndex":$(index)}]

    # FIELDS SENT | FIELDS RETURNED
    define stored
      create $(1)
        = . [{$(2)}]
      PUT /v1/session/destroy/$(id)
    end
    stored "Behavior":"release","TTL":"24h" | "TTL":"24h","Checks":null,"NodeChecks":["serfHealth"]
    stored "Checks":["a"],"NodeChecks":["ab"],"Behavior":"delete" | "Checks":["a"],"NodeChecks":["ab"],"Behavior":"delete"
    stored "Checks":null,"NodeChecks":["a"] | "NodeChecks":[]
    stored "Checks":["a"],"nodechecks":null | "Checks":[]
    stored "ServiceChecks":[{"ID":"a","Namespace":"Default"},{"ID":"s"}] | "ServiceChecks":[{"ID":"a"},{"ID":"s"}]
    stored "TTL":0,"LockDelay":5 | "TTL":"0s","LockDelay":5000000000
    stored "TTL":60000000000,"LockDelay":999 | "TTL":"1m0s","LockDelay":60000000000
    stored "TTL":3600050000000,"LockDelay":1000 | "TTL":"1h0m0.05s","LockDelay":1000
    stored "TTL":"0","LockDelay":"-9223372036854775808ns" | "LockDelay":0
    stored "LockDelay":"+.001h0.1m9.s2ms1us1\u00b5s1\u03bcs4ns" | "LockDelay":18602003004
    stored "LockDelay":"1.5$(times 50 | 0)s" | "LockDelay":1500000000
    for time "" | "1" | ".s" | "1d" | "-+1s" | "9223372036854775808ns" | "2562047h1h" | "1$(times 130 | 0)s" | 1.5
      refused "LockDelay":$(time) | 400 invalid duration
    end
    refused "TTL":"x" | 500 Session TTL 'x' invalid
    refused "TTL":"1999ms" | 500 Invalid Session TTL '1999000000', must be between [2s=24h0m0s]
    refused "TTL":"24h1ns" | 500 Invalid Session TTL
    refused "Behavior":"keep" | 500 Invalid Behavior setting 'keep'
    refused "Node":"" | 500 Must provide Node
    refused "Node":"y" | 500 Missing node registration
      range elapsed 0 1000
    refused "Checks":["down"] | 500 Check 'down' is in critical state
    refused "NodeChecks":["1",$(times 1024 | "#" | ,)] | 500 Missing check '1' registration
    refused "NodeChecks":[$(times 1025 | "#" | ,)] | 413 (1025 > 1024)
    refused "ServiceChecks":1 | 400 is not a list
    refused "ServiceChecks":[{"ID":"s"},"a"] | 400 "ServiceChecks[1]" is not an object
    refused "ServiceChecks":[{"ID":"s","Namespace":"team"}] | 400 Namespace must be "default"
    for action renew | destroy
      PUT /v1/session/$(action)/
        < 400 Missing session
    end
    GET /v1/session/info/x
      == . []
    GET /v1/session/node/$(times 600 | x)
      == . []
    GET /v1/session/node/
      < 400 Missing node name
    PUT /v1/session/renew/$(id)
      < 404 Session id '$(id)' not found
    sessions

    # One session holds a lock at a time. LockIndex counts the holders, and a plain write keeps the lock.
    create "Name":"a","Checks":["a"],"LockDelay":"2s"
    var a $(id)
    create "Name":"ab","NodeChecks":["ab"],"LockDelay":0,"Behavior":"delete"
    var b $(id)
    create "Name":"s","ServiceChecks":[{"ID":"s"}]
    # QUERY AND BODY | RESPONSE | FIELDS OF THE KEY AFTERWARDS
    define lock
      write l$(1) | $(2)
      GET /v1/kv/l
        = . [{$(3)}]
    end
    write l?release=$(b) | false
    lock ?acquire=$(b) 1 | true | "Session":"$(b)","LockIndex":1
      let index /0/ModifyIndex
    lock ?acquire=$(b) 1 | true | "ModifyIndex":$(index)
    lock ?acquire=$(b) 2 | true | "Value":"Mg==","LockIndex":1,"CreateIndex":$(index)
    lock ?acquire=$(b)&flags=4 2 | true | "Flags":4
    for query acquire=$(a) | release=$(a) | release=x
      lock ?$(query) | false | "Value":"Mg=="
    end
    lock ?release=$(b)&flags=5 1 | true | "Session":null,"Flags":5,"Value":"MQ==","LockIndex":1
    lock ?acquire=$(a) | true | "LockIndex":2
    lock ?flags=6 | true | "Session":"$(a)"
    PUT /v1/kv/l?release=
      < 500 missing session
    PUT /v1/kv/l?acquire=x
      < 500 invalid session "x"

    # Deleting a key or its tree ends the lock.
    PUT /v1/txn [$(times 4 | {"KV":{"Verb":"lock","Key":"d#","Session":"$(b)"}} | ,)]
    DELETE /v1/kv/d1
    DELETE /v1/kv/d2?recurse
    write d1 | true
    write d2 | true
    disturb

    # Sessions need the permission for their node.
    token reader session "x" { policy = "read" }
    as $(reader)
    GET /v1/session/list
      <> /*/Name ["a","ab","s"]
    for path info/$(own) | node/a1
      GET /v1/session/$(path)
        == . []
        ~ @X-Consul-Results-Filtered-By-ACLs true
    end
    for action renew/$(a) | destroy/$(a) | create {"Node":"x"}
      PUT /v1/session/$(action)
        < 403 session:write
    end
    as $(root)

    # A critical or deregistered check ends its sessions. A warning or a renewal wakes no query.
    GET /v1/session/list
      let index @X-Consul-Index
    open info GET /v1/session/info/$(a)?index=$(index)
    open node GET /v1/session/node/x?index=$(index)
    check a | warning
    PUT /v1/session/renew/$(a)
      == /*/Name ["a"]
      == @X-Consul-Index null
    receive info
      < 0 pending
    check a | critical
    receive info
      == . []
      let index @X-Consul-Index
    receive node
      <> /*/Name ["ab","s"]
    sleep 1500ms
    lock ?acquire=$(id) | false | "Session":null,"ModifyIndex":$(index)
    within 1s write l?acquire=$(id) | true
    PUT /v1/catalog/deregister {"Node":"x","CheckID":"ab"}
    GET /v1/kv/?keys
      == . ["d1","d2","l"]
    write d3?acquire=$(id) | true
    check s | critical
    sessions

    # A TTL runs from the last renewal, and also ends after a restart or restore.
    create "Name":"ttl","TTL":"2s"
      let index @X-Consul-Index
    sleep 1s
    PUT /v1/session/renew/$(id)
    GET /v1/session/info/$(id)?index=$(index)
      == . []
      range elapsed 2000 2500
    for fields "Name":"ttl","TTL":"3s" | "Name":"check" | "Name":"node","Checks":[]
      PUT /v1/session/create?ns=team {"Node":"x",$(fields)}
    end
    disturb
    within 5s GET /v1/session/list?ns=team
      <> /*/Name ["check","node"]

    # A node and its checks end sessions in every namespace.
    create "Checks":[]
    check serfHealth | critical
    GET /v1/session/node/x?ns=*
      = . [{"ID":"$(id)"},{"Name":"node","Namespace":"team"}]
    PUT /v1/catalog/deregister {"Node":"x"}
    GET /v1/session/list?ns=*
      !~ . "Node":"x"
