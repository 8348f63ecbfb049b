# Transactions, and retries with an Idempotency-Key (docs/reference/api/txn.md, idempotency.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-txn, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # VERB | KEY | FURTHER FIELDS
    define kv
      PUT /v1/txn [{"KV":{"Verb":"$(1)","Key":"$(2)"$(3)}}]
        == /Errors null
    end
    # The operation fails, and the one before it is rolled back.
    define fails
      PUT /v1/txn [{"KV":{"Verb":"delete","Key":"kept"}},$(1)]
        < 409
        == /Results null
        == /Errors/*/OpIndex [1]
        ~ /Errors/0/What $(2)
    end
    define kv-fails
      fails {"KV":{"Verb":"$(1)","Key":"$(2)"$(4)}} | $(3)
    end
    define refused
      PUT /v1/txn $(1)
        < $(2)
    end
    kv set | kept
    PUT /v1/session/create {"NodeChecks":[]}
      let first /ID
    PUT /v1/session/create {"NodeChecks":[]}
      let second /ID
    disturb

    # KV verbs. Only reads return the value.
    kv cas | a | ,"value":"MT\r\nI=","FLAGS":3
      let index /Results/0/KV/ModifyIndex
      == /Results [{"KV":{"Key":"a","Value":null,"Flags":3,"LockIndex":0,"CreateIndex":$(index),"ModifyIndex":$(index)}}]
    for verb get | get-or-empty | get-tree
      kv $(verb) | a
        == /Results/*/KV/Value ["MTI="]
        ~ @X-Consul-KnownLeader true
    end
    kv get-or-empty | none
      = /Results [{"KV":{"Key":"none","Value":null,"ModifyIndex":0}}]
    kv check-not-exists | none
      == /Results []
    kv check-index | a | ,"Index":$(index)
      == /Results/*/KV/Value [null]
    kv-fails get | kept | ^key "kept" doesn't exist
    kv-fails check-not-exists | a | key "a" exists
    kv-fails check-index | a | current modify index $(index) != 0
    kv-fails check-index | none | check index, key "none" doesn't
    kv-fails check-session | none | check session, key "none" doesn't
    kv-fails cas | a | set key "a", index is stale
    kv-fails delete-cas | a | delete key "a", index is stale
    kv delete-cas | a | ,"Index":$(index)
      == /Results []
    for verb lock | check-session
      kv $(verb) | a | ,"Session":"$(first)"
        = /Results [{"KV":{"Session":"$(first)","LockIndex":1}}]
    end
    var other ,"Session":"$(second)"
    kv-fails lock | a | already held | $(other)
    kv-fails unlock | a | isn't held | $(other)
    kv-fails check-session | a | current session "$(first)" != "$(second)" | $(other)
    kv-fails lock | a | missing session
    kv-fails unlock | a | missing session
    for verb set | delete | lock | unlock
      kv-fails $(verb) | $(times 512 | k) | too long | $(other)
    end
    PUT /v1/txn [{"Session":{"Verb":"delete","Session":{"ID":"$(first)","Name":"x"}}}]
    kv-fails lock | a | due to lock delay | $(other)

    # Catalog verbs. A check-and-set compares ModifyIndex.
    var id 11111111-2222-3333-4444-555555555555
    var node "Node":{"Node":"x","Address":"192.0.2.1","ID":"$(id)"
    var service "Node":"x","Service":{"Service":"web","Tags":["t"]
    var check "Check":{"Node":"x","CheckID":"c","ServiceID":"web"
    token web node "x" { policy = "write" } service "web" { policy = "write" }
    as $(web)
    PUT /v1/txn [{"Node":{"Verb":"set",$(node)}}},{"Service":{"Verb":"set",$(service)}}},{"Check":{"Verb":"set",$(check)}}}]
      = /Results [{"Node":{"Datacenter":"dc1"}},{"Service":{"ID":"web"}},{"Check":{"ServiceName":"web","ServiceTags":["t"],"Status":"critical"}}]
      let index /Results/0/Node/ModifyIndex
    var reads {"Node":{"Verb":"get","Node":{"ID":"$(id)"}}},{"Node":{"Verb":"get","Node":{"Node":"x","ID":"no"}}},
    ... {"Service":{"Verb":"get","Node":"x","Service":{"ID":"web"}}},{"Check":{"Verb":"get",$(check)}}},{"KV":{"Verb":"get-tree","Key":"kept"}}
    PUT /v1/txn?consistent [$(reads)]
      = /Results [{"Node":{"Node":"x"}},{"Node":{"Node":"x"}},{"Service":{"Service":"web"}},{"Check":{"CheckID":"c"}}]
      ~ @X-Consul-Results-Filtered-By-ACLs true
    open stream h2 8500 GET /v1/stream/services?service=web
    receive stream
    PUT /v1/txn [{"Check":{"Verb":"cas","Check":{"Node":"x","CheckID":"disk"}}}]
      == @X-Consul-Results-Filtered-By-ACLs null
    receive stream
      ~ . event: change.*"CheckID":"disk"
    close stream

    # Denied writes fail, and denied reads are omitted whether or not the key exists.
    as $(root)
    token keys key "kept" { policy = "write" }
    as $(keys)
    PUT /v1/txn [$(reads),{"KV":{"Verb":"get","Key":"a"}},{"KV":{"Verb":"get","Key":"none"}}]
      = /Results [{"KV":{"Key":"kept"}}]
      ~ @X-Consul-Results-Filtered-By-ACLs true
    kv-fails get | kept | doesn't exist
    for verb set | check-index | check-not-exists | delete-tree
      kv-fails $(verb) | a | Permission denied
    end
    fails {"Session":{"Verb":"delete","Session":{"ID":"$(second)"}}} | session:write
    as $(root)
    for row "Check":{"Verb":"delete-cas",$(check) | "Service":{"Verb":"delete-cas",$(service) | "Node":{"Verb":"delete-cas",$(node)
      fails {$(row),"ModifyIndex":1}}} | index is stale
      PUT /v1/txn [{$(row),"ModifyIndex":$(index)}}}]
    end
    refused [{"KV":{"Verb":"delete","Key":"kept"}},$(reads)] | 409 doesn't exist
      == /Errors/*/OpIndex [1,2,3,4]

    # Invalid operations.
    kv-fails put | a | unknown KV verb "put"
    kv-fails get-tree | $() | Must provide key
    for kind Node | Service | Check | Session
      fails {"$(kind)":{"Verb":"x","$(kind)":{}}} | unknown $(kind) verb "x"
      refused [{"$(kind)":{"Verb":"delete"}}] | 400 an operation on no
      refused [{"$(kind)":{"More":1}}] | 400 unknown field "More"
      refused [{"$(kind)":1}] | 400 Failed to parse body: "[0].$(kind)" is not an object
    end
    for kind Node | Service | Check
      fails {"$(kind)":{"Verb":"set","$(kind)":{}}} | Must provide node
    end
    fails {"Node":{"Verb":"set","Node":{"Node":"x","ID":"no"}}} | Bad node ID
    fails {"Service":{"Verb":"set","Node":"x","Service":{}}} | Must provide service name
    fails {"Check":{"Verb":"set","Check":{"Node":"x"}}} | Must provide check
    refused null | 200 "Results":[]
    refused [ | 400 no JSON
    refused {} | 400 not a list
    refused [1] | 400 "[0]" is not an object
    refused [{"KV":null}] | 400 no operation specified
    refused [{"More":{}}] | 400 unknown field "More"
    for value MQ | MQ.. | M!== | MQ$(times 4 | $(hex 20))==
      refused [{"KV":{"Value":"$(value)"}}] | 400 "[0].KV.Value" is not base64
    end
    define mistyped
      refused [{"Service":{"Service":{"$(1)":$(2)}}}] | 400 "[0].Service.Service.$(1)" is not $(3)
    end
    mistyped ID | 1 | a string
    mistyped Port | "1" | a whole number but a string
    mistyped Port | "x" | a whole number from 0
    mistyped Port | 1.5 | a whole number from 0
    mistyped EnableTagOverride | 1 | true or false
    mistyped Tags | "a" | a list
    mistyped Tags | [null,1] | a list of strings
    mistyped Meta | [] | an object
    mistyped Meta | {"a":1} | an object of strings

    # Limits.
    var tree {"KV":{"Verb":"delete-tree","Key":"t/a"}}
    var overlaps $(times 4 | {"KV":{"Verb":"get-tree","Key":"t"}},{"KV":{"Verb":"delete-tree","Key":"t/a#"}},)
    PUT /v1/txn [$(tree),$(overlaps){"KV":{"Verb":"get-tree","Key":"t/b"}}$(times 118 | ,{"KV":{"Verb":"delete","Key":"t"}})]
    refused [$(tree),$(overlaps)$(tree)] | 413 trees that it has deleted (9 > 8)
    refused [$(times 129 | $(tree) | ,)] | 413 too many operations (129 > 128)
    PUT /v1/kv/big $(times 66000 | v)
    for verb get | get-or-empty | get-tree
      var many $(times 100 | {"KV":{"Verb":"$(verb)","Key":"big"}} | ,)
      refused [{"KV":{"Verb":"delete","Key":"kept"}},$(many)] | 413 Results of the transaction are too large
    end
    refused [$(many)] | 413 too large
    refused [$(tree),$(many)] | 200 The transaction was done. Results
      == /Results []
      range /Errors/0/OpIndex 90 96
    kv get | kept

    # A transaction stays in one namespace.
    PUT /v1/namespace {"Name":"team"}
    kv set | own | ,"Namespace":"team"
    GET /v1/kv/?keys&ns=team
      == . ["own"]
    refused [{"KV":{"Verb":"set","Key":"a","Namespace":"team"}},{"KV":{"Verb":"set","Key":"a","Namespace":"default"}}] | 400
    PUT /v1/txn?ns=team [{"KV":{"Verb":"delete-tree"}}]
    GET /v1/kv/?keys&ns=*
      == . ["a","big","kept"]

    # A retry gets the first result, on any node and after a restart or restore. Arguments: KEY | TARGET AND BODY | RESPONSE
    define once
      PUT /v1/$(2)
        > Idempotency-Key: $(1)
        < $(3)
    end
    var set txn?ns=team [{"KV":{"Verb":"cas","Key":"t"}}]
    var get txn [{"KV":{"Verb":"set","Key":"t"}},{"KV":{"Verb":"get","Key":"big"}}]
    var stale txn [{"KV":{"Verb":"cas","Key":"t"}}]
    once k | kv/job?cas=0&flags=1 v | 200 true
    once s | session/create {"NodeChecks":[]} | 200
      let session .
    once e | event/fire/e | 200
      let event /ID
    once set | $(set) | 200
      let results .
    once get | $(get) | 200 "Errors":null
    once stale | $(stale) | 409 index is stale
    disturb
    once k | kv/job?flags=1&cas=0&dc=dc1&ns=default&pretty&token=$(root) v | 200 true
    once s | session/create {"NodeChecks":[]} | 200 $(session)
    once e | event/fire/e | 200 $(event)
    once set | $(set) | 200 $(results)
    once get | $(get) | 200 too large to keep
      == /Results []
    once stale | $(stale) | 409 failed when the transaction was first sent
    GET /v1/event/list
      == /*/ID ["$(event)"]
    for other job?cas=0&flags=1 w | job?cas=1&flags=0 v | jobs?cas=0&flags=1 v | job?cas=0&flags=1&ns=team v
      once k | kv/$(other) | 400 used for another request
    end

    # A refusal leaves no receipt, and each token has its own keys.
    once $(times 128 | k) | kv/job?acquire=$(id) | 500 invalid session
    once $(times 128 | k) | kv/job | 200 true
    for key $() | a b | $(times 129 | k)
      once $(key) | kv/job | 400 1 to 128 visible ASCII
    end
    DELETE /v1/kv/job
      > Idempotency-Key: a
      > Idempotency-Key: b
      < 400 Send one
    as $(keys)
    once k | kv/kept | 200 true

    # Receipts are kept for two to about four minutes.
    stop agents
    sleep 115s
    once k | kv/kept 2 | 400 another request
    within 140s once k | kv/kept 2 | 200 true
