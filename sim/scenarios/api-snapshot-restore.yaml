# Previews and the guarantees of a restore, in the default namespace and in others (docs/reference/api/snapshot.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-snapshot-restore, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all session_ttl_min 1s
    define service
      PUT /v1/catalog/register?ns=$(ns) {"Node":"ext","Address":"$(mock)","Service":{"Service":"$(1)","Port":$(2)},
        ... "Check":{"CheckID":"$(1)","Name":"c","ServiceID":"$(1)","Status":"passing"}}
    end
    define session
      PUT /v1/session/create?ns=$(ns) {"Node":"ext","NodeChecks":[],$(2)}
        let $(1) /ID
    end
    define put
      PUT /v1/kv/$(1)?ns=$(ns)&$(2) $(3)
        == . true
    end
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/catalog/register {"Node":"ext","Address":"$(mock)"}

    # Both directions need a management token.
    token operator operator = "write" acl = "read" key_prefix "" { policy = "write" }
    as $(operator)
    GET /v1/snapshot
      < 403
    PUT /v1/snapshot?dry-run x
      < 403
    as $(root)

    # NAMESPACE | ITS PREFIX IN A PREVIEW
    define round-trip
      var ns $(1)
      service same | 1
      service edited | 1
      service lost | 1
      session holder | "LockDelay":"0s","ServiceChecks":[{"ID":"lost"}]
      session stays | "Name":"stays"
      for key same | value | flags | deleted
        put $(key) | $() | old
      end
      put lock | acquire=$(holder)
      put held | acquire=$(stays)
      GET /v1/snapshot
        let saved .
      put value | $() | new
      put flags | flags=1 | old
      DELETE /v1/kv/deleted?ns=$(ns)
      PUT /v1/catalog/deregister?ns=$(ns) {"Node":"ext","ServiceID":"lost"}
      service edited | 2
      service extra | 1
      session rival | "LockDelay":"60s"
      put lock | acquire=$(rival)
      put new | acquire=$(rival)
      put held | $() | new

      # A preview counts and names the changes.
      PUT /v1/snapshot?dry-run $(saved)
        = . {"Keys":{"Added":1,"Changed":4,"Removed":1,"Unchanged":1},"Sessions":{"Added":1,"Changed":0,"Removed":1,"Unchanged":1},"LocksLost":2}
        = /Services {"Added":1,"Changed":1,"Removed":1}
        < 200 {"Change":"added","Kind":"key","Key":"$(2)deleted"},{"Change":"changed","Kind":"key","Key":"$(2)flags"}
        < 200 {"Change":"removed","Kind":"check","Key":"$(2)ext/extra"}
        !~ . "Events"|"":|same
      GET /v1/kv/?recurse&ns=$(ns)
        let same /4
        let created /5/CreateIndex
        let index @X-Consul-Index
      GET /v1/catalog/node/ext?ns=$(ns)
        let service /Services/same
        let registered /Services/edited/CreateIndex
      GET /v1/session/info/$(stays)?ns=$(ns)
        let info .
      open key GET /v1/kv/new?ns=$(ns)&index=$(index)
      open service GET /v1/health/service/extra?ns=$(ns)&index=$(index)
      receive key
        < 0 pending

      # Unchanged entries keep their indexes; the others get that of the restore. A new holder raises LockIndex.
      PUT /v1/snapshot $(saved)
      receive key 3s
        < 404
        range @X-Consul-Index $(add $(index) | 1) $(add $(index) | 100)
        let at @X-Consul-Index
      receive service 3s
        == . []
      disturb
      GET /v1/kv/?recurse&ns=$(ns)
        = . [{"Key":"deleted","CreateIndex":$(at)},{"Flags":0,"ModifyIndex":$(at)},{"Session":"$(stays)","LockIndex":1},
        ... {"Session":"$(holder)","LockIndex":3},$(same),{"Value":"$(base64 old)","CreateIndex":$(created),"ModifyIndex":$(at)}]
      GET /v1/catalog/node/ext?ns=$(ns)
        = /Services {"same":$(service),"edited":{"Port":1,"CreateIndex":$(registered),"ModifyIndex":$(at)},"lost":{"CreateIndex":$(at)},"extra":null}
      GET /v1/health/service/lost?ns=$(ns)
        == /*/Checks/*/CheckID [["lost"]]
        range @X-Consul-Index $(at) 1e15
      GET /v1/session/info/$(stays)?ns=$(ns)
        == . $(info)
      GET /v1/session/node/ext?ns=$(ns)
        <> . [{"ID":"$(stays)"},{"ID":"$(holder)","CreateIndex":$(at),"ModifyIndex":$(at)}]
        range @X-Consul-Index $(at) 1e15

      # The displaced session's lock delay applies. Restored sessions still depend on their checks and node.
      PUT /v1/kv/new?ns=$(ns)&acquire=$(stays)
        == . false
      PUT /v1/catalog/deregister?ns=$(ns) {"Node":"ext","CheckID":"lost"}
      GET /v1/kv/lock?ns=$(ns)
        == /0/Session null
      PUT /v1/catalog/deregister {"Node":"ext"}
      GET /v1/kv/?recurse&ns=$(ns)
        !~ . Session
      DELETE /v1/kv/?recurse&ns=$(ns)
      PUT /v1/catalog/register {"Node":"ext","Address":"$(mock)"}
    end
    round-trip default
    round-trip team | [team] $()

    # Namespaces, tokens, history and lock delays return, and TTLs restart. Events stay.
    PUT /v1/history/rules?prefix=h {"MaxVersions":5}
    repeat 2
      PUT /v1/kv/h $(i)
    end
    put kept | $() | old
    session brief | "TTL":"2s"
    GET /v1/snapshot
      let saved .
    DELETE /v1/history/rules?prefix=h
    DELETE /v1/namespace/team
    within 10s GET /v1/namespace/team
      < 404
    for ns team | later
      PUT /v1/namespace {"Name":"$(ns)"}
      put other
    end
    token late key_prefix "" { policy = "read" }
    PUT /v1/event/fire/deploy
    PUT /v1/snapshot?dry-run $(saved)
      = . {"Keys":{"Added":1,"Removed":2},"Namespaces":{"Changed":1,"Removed":1},"Tokens":{"Added":0,"Removed":1},"HistoryRules":{"Added":1}}
    PUT /v1/snapshot $(saved)
    GET /v1/kv/?keys&ns=team
      == . ["kept"]
    PUT /v1/kv/held?ns=team&acquire=$(brief)
      == . false
    GET /v1/namespace/later
      < 404
    GET /v1/kv/h
      > X-Consul-Token: $(late)
      < 403 ACL not found
    GET /v1/event/list
      == /*/Name ["deploy"]
    PUT /v1/kv/h 3
    GET /v1/history/changes?key=h
      == /Items/*/Op ["update","update","create"]
    within 6s GET /v1/session/list?ns=team
      == . []

    # A preview names at most 1,000 changes. A large state is restored whole.
    repeat 16
      PUT /v1/txn [$(times 64 | {"KV":{"Verb":"set","Key":"many/$(i)/#"}} | ,)]
    end
    PUT /v1/snapshot?dry-run $(saved)
      == /Keys/Removed 1024
      len /Changes 1000
    GET /v1/snapshot
      > User-Agent: test
      let saved .
    DELETE /v1/kv/many/9/?recurse
    PUT /v1/snapshot $(saved)
    GET /v1/kv/many/?keys
      len . 1024

    # Of two concurrent restores, at least one succeeds. Its state is complete, also if it needs several commands.
    repeat 3
      PUT /v1/kv/big/$(i) $(times 400000 | x)
    end
    GET /v1/snapshot
      let saved .
    DELETE /v1/kv/?recurse
    repeat 2
      open r$(i) PUT /v1/snapshot $(saved)
    end
    within 10s GET /v1/kv/?keys
      len . 1028
    # The other request may still be running.
    sleep 1s

    # A restore through a follower outlasts the loss of the leader.
    DELETE /v1/kv/many/?recurse
    var old $(node leader)
    on $(node followers)
    kill $(old)
    PUT /v1/snapshot $(saved)
    start $(old)
    ready
    GET /v1/kv/?keys
      len . 1028

    # A server runs four transfers at a time.
    on n1
    repeat 4
      open c$(i) tcp 8500
      send c$(i) $(esc PUT /v1/snapshot HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: $(root)\r\nContent-Length: 9000000\r\n\r\n\x1f)
    end
    receive c4
      len . 0
    GET /v1/snapshot
      < 429 Too many snapshots (4)
    send c4 x
    receive c4 2s
      ~ . does not begin as gzip

    # With ?stale, a server saves without a leader.
    isolate n1
    GET /v1/snapshot?stale
    heal n1
