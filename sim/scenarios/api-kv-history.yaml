# History rules, earlier values, rollbacks and eviction (docs/reference/api/history.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-kv-history, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    var h /v1/history
    # Sets the variable to the index of the last KV change.
    define mark
      GET /v1/kv/?keys
        let $(1) @X-Consul-Index
    end
    define get
      GET $(h)/$(1)
        < $(2)
    end
    define put
      PUT $(h)/$(1)
        < $(2)
    end
    # QUERY | FIELD | ITS VALUE IN EACH ITEM
    define items
      GET $(h)/$(1)
        == /Items/*/$(2) [$(3)]
    end
    token reader key_prefix "app/" { policy = "write" } key "app/b" { policy = "deny" }
    token operator operator = "read"
    PUT /v1/acl/token {"Description":"$(times 257 | d)","Policies":[{"Name":"reader"}]}
      let author /SecretID
      let accessor /AccessorID
    PUT /v1/kv/app/a?flags=7 1
    PUT /v1/kv/app/b 1
    PUT /v1/kv/app/c 1
    mark early
    disturb

    # Rules have bounded limits and may not overlap. An omitted field keeps its value.
    GET $(h)/changes?key=app/a
      let index @X-Consul-Index
    open enabled GET $(h)/changes?key=app/a&index=$(index)
    items changes?key=app/a | Key
    get kv?key=app/a&at=1 | 404 No history rule covers "app/a"
    GET $(h)/rules
      == . []
      let index @X-Consul-Index
    open rules GET $(h)/rules?index=$(index)
    receive rules
      < 0 pending
    PUT $(h)/rules?prefix=app/
    receive rules
      = . [{"Prefix":"app/","MaxVersions":100,"MaxAge":"720h0m0s","MaxBytes":67108864,"Changes":0}]
      let start /0/OldestIndex
      let started /0/OldestTime
      let rule /0
    receive enabled
      range @X-Consul-Index $(start)
    for limits $(rule) | {"MaxVersions":1000} | {"MaxAge":"87600h"} | {"MaxBytes":1073741824} | {}
      PUT $(h)/rules?prefix=app/ $(limits)
    end
    for limit "MaxVersions":0 | "MaxVersions":1001 | "MaxAge":"999ms" | "MaxAge":"87601h" | "MaxBytes":1023 | "MaxBytes":1073741825
      put rules?prefix=app/ {$(limit)} | 400 Invalid $(slice 1 | 6 | $(limit))
    end
    put rules?prefix=app/ {"Max":1} | 400 unknown field "Max"
    put rules | 400 Missing prefix
    put rules?prefix=x%00 | 400 Invalid prefix
    put rules?prefix=$(times 511 | x) | 400 Invalid prefix
    put rules?prefix= | 409 overlaps the history rule for "app/"
    put rules?prefix=app/x | 409 overlaps
    ready

    # A transaction is one change for each key; a write that changes nothing is none.
    as $(author)
    PUT /v1/kv/app/a 22
    as $(root)
    mark one
    PUT /v1/kv/app/a 22
    open key GET $(h)/changes?key=app/b&index=$(one)
    open prefix GET $(h)/changes?prefix=app/d&index=$(one)
    receive key
      < 0 pending
    PUT /v1/txn [{"KV":{"Verb":"set","Key":"app/b","Value":"Mg=="}},{"KV":{"Verb":"delete","Key":"app/b"}},{"KV":{"Verb":"set","Key":"app/d"}}]
    mark two
    receive key
      = /Items [{"Key":"app/b","Op":"delete","Index":$(two),"Size":0}]
      let then /Items/0/Time
    receive prefix
      = /Items [{"Key":"app/d","Op":"create","Time":"$(then)"}]
    PUT /v1/kv/app/a?flags=1 22
    mark three
    items changes?prefix=app/&limit=2 | Key | "app/a","app/b"
      let next /Next
    items changes?prefix=app/&cursor=$(next) | Key | "app/d","app/a"
    items changes?key=app/a&limit=1 | Index | $(three)
      let next /Next
    items changes?key=app/a&cursor=$(next) | Index | $(one)
      = . {"Items":[{"Op":"update","Size":2,"Author":{"AccessorID":"$(accessor)","Description":"$(times 256 | d)"}}],"Next":""}
      ~ /Items/0/Author/Address ^[\d.]+$
    GET $(h)/rules
      = . [{"MaxVersions":1000,"MaxAge":"87600h0m0s","MaxBytes":1073741824,"Changes":4,"OldestIndex":$(start)}]
      range /0/Bytes 1000 2000
      range @X-Consul-Index $(three)

    # A change at exactly the point is included.
    items kv?prefix=app/&time=$(started) | Value | "MQ==","MQ==","MQ=="
    items kv?prefix=app/&time=$(then) | Key | "app/a","app/c","app/d"
    items kv?prefix=app/&at=$(one)&limit=1 | ModifyIndex | $(one)
      let next /Next
    items kv?prefix=app/&at=$(one)&cursor=$(next) | Key | "app/b","app/c"
    items kv?key=app/&at=$(three) | Key
    items diff?prefix=app/&from=$(one)&to=$(then) | Key | "app/b","app/d"
      == /Items/*/Before/Value ["MQ==",null]
      == /Items/*/After/Key [null,"app/d"]
    items diff?prefix=app/&from=$(two) | After/Flags | 1
    get kv?key=app/c&at=$(early) | 410 the oldest usable index is $(start) ($(started))
    get kv?key=app/a&time=1960-01-01T00:00:00Z | 410 oldest
    get diff?key=app/a&from=$(one)&to=99999999 | 400 in the future
    get kv?key=a&prefix=a&at=1 | 400 either ?key=
    get kv?key=&at=1 | 400 Missing key name
    get changes?prefix=$(times 512 | x) | 400 too long
    get kv?key=a | 400 either ?at=
    for point at=%2B1 | at= | time=infinite-past | time=1
      get kv?key=a&$(point) | 400 Invalid $(slice 0 | 2 | $(point))
    end
    get diff?key=a | 400 Invalid from
    PUT /v1/kv/konsul/secret-prefixes/app/a
    items diff?prefix=app/&from=$(start) | Hidden | "secret",null,null
      = /Items/0 {"Before":{"Value":null,"Flags":7},"After":{"Value":null}}
    items diff?key=app/a&from=$(start)&reveal | After/Value | "MjI="

    # Tokens see only their keys, their own description, and the usage of prefixes that they can read entirely.
    as $(author)
    items changes?prefix=app/ | Author/Description | "","","$(times 256 | d)"
    items kv?prefix=app/&at=$(start) | Key | "app/a","app/c"
    get changes?key=app/b | 403 key:read
    put rollback?prefix=app/&at=$(start)&dry-run | 403 key:write
    put rules?prefix=app/ | 403 operator:write
    for secret $(author) | $(operator)
      as $(secret)
      GET $(h)/rules
        = . [{"Prefix":"app/","Changes":0,"Bytes":0,"OldestIndex":0,"OldestTime":""}]
    end
    as
    GET $(h)/rules
      == . []
    as $(root)

    # A rollback is refused by a later change, a lock or a schema.
    var back rollback?prefix=app/&at=$(start)
    put $(back)&cas=$(two) | 409 changed at index $(three), after index $(two)
    put rollback?key=app/b&at=$(start)&cas=$(one) | 409 changed at index $(two)
    put rollback?key=app/b&at=$(early) | 410 oldest usable
    put rollback?key=app/b&at=99999999 | 400 in the future
    PUT /v1/session/create {"NodeChecks":[]}
      let session /ID
    PUT /v1/kv/app/d?acquire=$(session)
    items diff?prefix=app/&from=$(three) | After/Session | "$(session)"
    put $(back) | 409 Key "app/d" is locked
    PUT /v1/session/destroy/$(session)
    within 1s items changes?key=app/d&limit=1 | Author/AccessorID | ""
      let then /Items/0/Time (.+Z)
    items kv?key=app/d&time=$(then) | Session | null
    PUT /v1/schema?prefix=app/b false
    put $(back) | 400 Schema violation
    put $(back)&dry-run | 400 Schema violation
    PUT /v1/schema?prefix=app/b true
    mark last
    put rollback?prefix=app/&at=$(two)&dry-run | 200 "Created":0,"Updated":1,"Deleted":0
    put rollback?key=app/b&at=$(one)&dry-run | 200 "Created":1,"Updated":0,"Deleted":0
    put $(back)&cas=$(last) | 200 "Created":1,"Updated":1,"Deleted":1
      let index @X-Consul-Index
    GET /v1/kv/app/?recurse
      = . [{"Value":"MQ==","Flags":7,"ModifyIndex":$(index)},{"Key":"app/b"},{"Key":"app/c"}]
    items diff?prefix=app/&from=$(start) | Key
    put $(back) | 200 "Created":0,"Updated":0,"Deleted":0

    # After a restore, the points between the snapshot and the restore cannot be read.
    GET /v1/snapshot
      let snapshot .
    PUT /v1/kv/app/a 3
    items changes?key=app/a&limit=1 | Size | 1
      let lost /Items/0/Index
      let then /Items/0/Time
    PUT /v1/snapshot $(snapshot)
    get kv?key=app/a&time=$(then) | 410 restore replaced
    within 1s get kv?key=app/a&at=$(lost) | 410 a snapshot restore replaced the history after index $(index)
      let restored . next usable index is (\d+) \(
    for point $(start) | $(index) | $(restored)
      items kv?key=app/a&at=$(point) | Value | "MQ=="
    end
    items changes?key=app/a | Index | $(index),$(three),$(one)

    # A lower MaxVersions applies at the key's next change.
    PUT $(h)/rules?prefix=app/ {"MaxVersions":2}
    PUT /v1/kv/app/a?flags=7 4
    items changes?key=app/a | Size | 1,1
    items diff?key=app/a&from=$(restored) | Key | "app/a"
    put rollback?key=app/a&at=$(restored)&dry-run | 200 "Updated":1
    items kv?key=app/a&at=$(three) | Flags | 1
    for query kv?at=$(two) | diff?from=$(two)&to=$(three) | diff?from=$(three)&to=$(two)
      get $(query)&prefix=app/ | 410 the oldest usable index is $(three)
    end
    GET $(h)/rules
      == /0/Changes 8

    # Deleting a rule discards its history.
    GET $(h)/rules
      let index @X-Consul-Index
    open rules GET $(h)/rules?index=$(index)
    DELETE $(h)/rules?prefix=app/
    DELETE $(h)/rules?prefix=app/
      < 404 No history rule has the prefix "app/"
    receive rules
      == . []
    PUT $(h)/rules?prefix=app/ {"MaxBytes":8000}
    items changes?key=app/a | Key

    # MaxBytes evicts the oldest changes, and all of them if one command exceeds it.
    repeat 6
      PUT /v1/kv/app/a?flags=$(i) $(times 2000 | v)
      mark v$(i)
    end
    items changes?prefix=app/ | Index | $(v6),$(v5),$(v4)
    items kv?key=app/a&at=$(v3) | Flags | 3
    get kv?key=app/c&at=$(v2) | 410 the oldest usable index is $(v3)
    PUT $(h)/rules?prefix=app/ {"MaxBytes":3000}
    within 1s items changes?key=app/a | Index | $(v6)
    PUT /v1/kv/app/c $(times 2000 | v)
    DELETE /v1/kv/app/?recurse
    mark last
    within 1s GET $(h)/rules
      == /0/OldestIndex $(last)
      range /0/Bytes 0 3000

    # MaxAge evicts changes without further writes. Long keys that differ only at the end have separate histories.
    var long $(times 510 | z)
    PUT $(h)/rules?prefix=$(long) {"MaxAge":"1s","MaxBytes":1024}
    PUT $(h)/rules?prefix=$(long) {"MaxBytes":9000}
    PUT /v1/txn [$(times 2 | {"KV":{"Verb":"set","Key":"$(long)#"}} | ,)]
    sleep 500ms
    items changes?prefix=$(long) | Key | "$(long)1","$(long)2"
    within 2s GET $(h)/rules
      = /1 {"Changes":0,"Bytes":0}
    items changes?prefix=$(long) | Key

    # A namespace has its own rules and history.
    PUT /v1/namespace {"Name":"team"}
    PUT $(h)/rules?prefix=&ns=team
    PUT /v1/acl/token {"Description":"admin","Policies":[{"Name":"global-management"}]}
      let admin /SecretID
    ready
    as $(admin)
    PUT /v1/kv/$(times 502 | k)?ns=team 1
    items changes?prefix=&ns=team | Author/Description | "admin"
      let index /Items/0/Index
    put rollback?prefix=&ns=team&at=$(add $(index) | -1) | 200 "Deleted":1
    items kv?prefix=&ns=team&at=$(index) | Namespace | "team"

    # There are up to 128 rules.
    on leader
    repeat 126
      PUT $(h)/rules?prefix=r$(i)/
    end
    put rules?prefix=more | 409 already 128 history rules
    get kv?key=r12&at=1 | 404 No history rule
    PUT /v1/kv/r12/a
    items changes?prefix=r12/ | Key | "r12/a"
