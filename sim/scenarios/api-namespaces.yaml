# Namespaces isolate their data, share the nodes, and enforce storage quotas (docs/reference/api/namespaces.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-namespaces, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define put
      PUT $(1)
        < $(2)
    end
    define get
      GET $(1)
        < $(2)
    end
    define watch
      GET $(1)
        let index @X-Consul-Index
      open watch GET $(1)&index=$(index)
      receive watch 50ms
        < 0 pending
    end
    var n /v1/namespace
    token keys namespace_prefix "" { key_prefix "k" { policy = "read" } }
    token op operator = "write"
    token own key_prefix "k" { policy = "read" }
    PUT /v1/acl/role {"Name":"r"}
      let role /ID

    # Fields are accepted up to their limits.
    define limit
      put $(n)/default $(2) | 400 $(3)
      PUT $(n)/default $(1)
    end
    limit {"Description":"$(times 4096 | x)"} | {"Description":"$(times 4097 | x)"} | Description bytes
    limit {"Meta":{$(times 64 | "#":"" | ,)}} | {"Meta":{$(times 65 | "#":"" | ,)}} | Meta entries
    limit {"Meta":{"$(times 128 | k)":""}} | {"Meta":{"$(times 129 | k)":""}} | Meta key
    limit {"Meta":{"k":"$(times 512 | v)"}} | {"Meta":{"k":"$(times 513 | v)"}} | Meta value
    limit {"Quota":{"Watches":99}} | {"Quota":{"$(any Keys | Bytes | Instances | Sessions)":1}} | has no limit
    for name -a | a- | a_b | $(times 64 | a)
      put $(n) {"Name":"$(name)"} | 400 Invalid namespace
      for request GET $(n)/ | PUT $(n)/ | DELETE $(n)/ | GET /v1/kv/k?ns=
        open bad $(request)$(name)
        receive bad 5s
          < 400 Invalid namespace
      end
    end
    put $(n) {} | 400 Invalid namespace
    put $(n)/a-1$(times 60 | a) {} | 404 does not exist
    put $(n)/default {"Suspended":true} | 400 cannot be suspended
    put $(n)/default {"Name":"x"} | 400 renamed
    put $(n) {"Name":"default"} | 409 already exists
    put $(n) {"Name":"x","Other":1} | 400 Other
    put $(n) {"Name":"x","ACLs":{"RoleDefaults":[{"Name":"keys"}]}} | 400 no role "keys"
    put $(n) {"Name":"x","ACLs":{"PolicyDefaults":[{"ID":"$(role)"}]}} | 400 no policy "$(role)"
    put $(n) {"Name":"x","ACLs":{"PolicyDefaults":1}} | 400 PolicyDefaults
    DELETE $(n)/default
      < 400 cannot be deleted

    # A write returns what a read does. Changing the default links needs acl:write.
    watch $(n)s?
    var a {"Name":"A","Description":"d","Meta":{"k":"v"},"ACLs":{"PolicyDefaults":[{"Name":"own"}],"RoleDefaults":[{"ID":"$(role)"},{"Name":"r"}]}}
    PUT $(n) $(a)
      = . {"Name":"a","Description":"d","Meta":{"k":"v"},"ACLs":{"PolicyDefaults":[{"Name":"own"}],"RoleDefaults":[{"ID":"$(role)","Name":"r"}]}}
      let created .
    receive watch
      == /*/Name ["default","a"]
      == /1 $(created)
    as $(op)
    PUT $(n)/A $(a)
      == . $(created)
    put $(n) {"Name":"a"} | 409 already exists
    put $(n)/a {} | 403 acl:write
    get $(n)/b | 404 does not exist
      range @X-Consul-Index 1 1e18
    PUT $(n) {"Name":"b","Description":"old","Quota":{"Keys":2,"Sessions":1}}
    PUT $(n)/b {"Quota":{"Instances":1}}
      = . {"Description":"","Quota":{"Keys":2,"Sessions":1,"Instances":1}}
      let updated .
    GET $(n)/B
      == . $(updated)
    as $(root)
    DELETE /v1/acl/role/$(role)
    GET $(n)/a
      = /ACLs/RoleDefaults []
    PUT /v1/acl/token?ns=a {}
      let member /SecretID

    # The body precedes ns, the header and the token. User data names no namespace.
    PUT /v1/kv/k {"Namespace":"a"}
      == @X-Consul-Namespace null
    PUT /v1/event/fire/e {"Namespace":"none"}
    PUT /v1/kv/k?ns=A a
      > X-Consul-Namespace: b
    PUT /v1/kv/secret?ns= a
      > X-Consul-Namespace: a
    PUT /v1/txn?ns=a [{"KV":{"Verb":"set","Key":"k","N\u0061mespace":"B"}},{"KV":{"Verb":"get","Key":"k","Namespace":""}}]
      == @X-Consul-Namespace b
    put /v1/txn [{"KV":{"Namespace":"a"}},{"KV":{"namespace":"b"}}] | 400 namespaces "a" and "b"
    put /v1/session/create {"Namespace":"*"} | 400 Invalid namespace
    put /v1/kv/$(times 503 | k)?ns=a | 400 too long for a namespace
    get /v1/kv/k?ns=none | 400 "none" does not exist
    GET /v1/operator/raft/configuration?ns=none
    disturb
    as $(member)
    GET /v1/kv/k
      = . [{"Value":"$(base64 a)","Namespace":"a"}]
    get /v1/kv/k?ns=none | 403 no permissions in namespace
    get $(n)/default/usage | 403 operator:read
    get $(n)/b/usage | 404
    GET $(n)s
      == /*/Name ["default","a"]
    GET /v1/kv/k?ns=*
      == /*/Namespace ["a"]

    # ns=* concatenates the readable lists, and can block.
    get /v1/kv/k2?ns=* | 404
    get /v1/kv/secret?ns=* | 403
    as $(keys)
    GET /v1/kv/?recurse&pretty&ns=*
      == /*/Namespace ["default","a","b"]
      == @X-Consul-Results-Filtered-By-ACLs "true"
      == @X-Consul-Namespace null
    as $(root)
    get /v1/catalog/services?ns=* | 400 JSON array
    get /v1/stream?ns=* | 400 JSON array
    put /v1/kv/k?ns=* | 400 JSON array
    get /v1/catalog/nodes?ns=*&filter=x | 500 boolean expression
    watch /v1/kv/?keys&ns=*
    GET /v1/kv/?keys&ns=*&index=$(index)&wait=200ms
      range elapsed 190 600
    PUT /v1/kv/l?ns=b
    receive watch 2s
      == . ["k","k","secret","k","l"]

    # Nodes and their checks are shared. Service checks are not.
    var reg /v1/catalog/register?ns=b {"Node":"x","Address":"10.9.0.1"
    PUT $(reg),"Service":{"Service":"web"},"Checks":[{"Name":"disk","Status":"passing"},{"Name":"own","ServiceID":"web","Status":"warning"}]}
    GET /v1/health/node/x
      == /*/CheckID ["disk"]
    define change
      watch /v1/health/service/web?ns=b
      PUT /v1/catalog/$(1) {"Node":"x",$(2)}
      receive watch
        <> /0/Checks/*/Status $(3)
    end
    change register | "Address":"10.9.0.2","Service":{"Service":"db"},"Check":{"Name":"db","ServiceID":"db"} | ["passing","warning"]
      == /0/Node/Address 10.9.0.2
    change register | "SkipNodeUpdate":true,"Checks":[{"Name":"cpu"},{"Name":"own"}] | ["passing","warning","critical"]
    change deregister | "CheckID":"cpu" | ["passing","warning"]
    put $(reg),"Check":{"Name":"disk","ServiceID":"web"}} | 500 belongs to the node
    put $(reg),"Check":{"Name":"db"}} | 500 belongs to the node
    put /v1/catalog/deregister?ns=b {"Node":"x","CheckID":"disk"} | 500 belongs to the node
    define check
      put /v1/txn?ns=b [{"Check":{"Verb":"$(1)","Check":{"Node":"x","CheckID":"$(2)","Name":"c","ServiceID":"$(3)"}}}] | $(4)
    end
    check set | new | $() | 500 belongs to the node
    check cas | new | $() | 500 belongs to the node
    check delete | disk | $() | 500 belongs to the node
    check get | disk | $() | 200 passing
    put /v1/txn?ns=b [{"Service":{"Verb":"get","Node":"none","Service":{"ID":"web"}}}] | 409
    check set | db | web | 200
    check delete | db | $() | 200
    change deregister?ns=b | "CheckID":"own" | ["passing"]
    put /v1/txn?ns=b [{"Node":{"Verb":"delete","Node":{"Node":"x"}}}] | 500 cannot change nodes
    PUT /v1/txn?ns=a [{"Node":{"Verb":"get","Node":{"Node":"x"}}},{"Service":{"Verb":"set","Node":"x","Service":{"ID":"api","Service":"api"}}}]
    GET /v1/health/node/x?ns=a
      == /*/CheckID ["disk","own"]

    # A write over a storage quota has no effect. Writes that do not grow succeed.
    var session /v1/session/create?ns=b {"Node":"x","NodeChecks":["disk"],"Behavior":"delete"}
    PUT $(session)
      let s /ID
    put $(session) | 429 1 of 1 Sessions
    put $(reg),"Service":{"Service":"more"}} | 429 1 of 1 Instances
    put /v1/txn?ns=b [{"KV":{"Verb":"delete","Key":"k"}},$(times 3 | {"KV":{"Verb":"set","Key":"#"}} | ,)] | 429 2 of 2 Keys, and the request needs 2 more
    get /v1/catalog/node/x | 200 10.9.0.2
    put /v1/kv/k?ns=b&acquire=$(s) | 200 true
    put /v1/kv/l?ns=b&acquire=$(s) $(times 1000 | v) | 200 true
    PUT $(n)/b {"Quota":{"Keys":1,"Bytes":10}}
    GET $(n)/b/usage
      = . {"Keys":2,"Instances":1,"Sessions":1,"Quota":{"Bytes":10}}
      range /Bytes 1000 1400
    GET $(n)/default/usage
      = . {"Bytes":null,"Instances":4,"Sessions":0}
    put /v1/kv/l?ns=b $(times 1010 | v) | 429 of 10 Bytes
    put /v1/kv/l?ns=b&release=$(s) $(times 2000 | v) | 429 of 10 Bytes
    put /v1/kv/l?ns=b&release=$(s) $(times 1040 | v) | 200 true
    PUT /v1/kv/l?ns=b v

    # Removing a node removes its instances, checks and sessions everywhere.
    disturb
    PUT /v1/catalog/deregister?ns=a {"Node":"x","ServiceID":"api"}
    GET /v1/catalog/services?ns=a
      == . {}
    GET /v1/catalog/service/web?ns=*
      len . 1
    PUT /v1/session/create?ns=a {"Node":"x","NodeChecks":[]}
    PUT /v1/catalog/deregister?ns=a {"Node":"x"}
    GET $(n)/b/usage
      = . {"Keys":1,"Instances":0,"Sessions":0}
    for list health/node/x | session/list
      GET /v1/$(list)?ns=*
        == . []
    end
    PUT /v1/catalog/register {"Node":"x","Address":"10.9.0.1","Check":{"Name":"disk","Status":"passing"}}
    PUT $(session)

    # A deletion ends queries and tokens. The next namespace of that name is empty, with higher indexes.
    watch /v1/kv/k?ns=a
    DELETE $(n)/A
      == . true
    receive watch
      < 400 does not exist
    DELETE $(n)/a
    watch /v1/kv/?keys&ns=*
    DELETE $(n)/b
    receive watch 2s
      == . ["k"]
    PUT $(n) {"Name":"a"}
      let created /CreateIndex
    get /v1/kv/k?ns=a | 404
      range @X-Consul-Index $(created) 1e18
    GET /v1/session/list?ns=a
      range @X-Consul-Index $(created) 1e18
    as $(member)
    get /v1/kv/k | 403 ACL not found
