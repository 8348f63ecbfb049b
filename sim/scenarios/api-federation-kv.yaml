# Mirrored and shared prefixes, their conflicts and their status (docs/reference/api/replication.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-federation-kv, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}, {name: dc3, servers: 1, clients: 0}]}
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
    define rule
      put $(r)/kv$(5) {"Prefix":"$(1)","Mode":"$(2)","Datacenters":[$(3)]$(6)} | $(4)
    end
    define rules
      GET $(r)/kv?dc=$(1)
        == /*/Prefix [$(2)]
    end
    token op operator = "write" key "s/a" { policy = "read" }

    # An invalid, refused or dry-run request changes no datacenter.
    for prefix $() | /a | a\n | $(times 201 | p)
      rule $(prefix) | shared | "dc1","dc2" | 400 Prefix must
    end
    for name $() | a.b | $(times 129 | n)
      rule p | mirrored | "$(name)" | 400 not the name
    end
    rule p | other | "dc2" | 400 Mode must
    rule p | shared | "dc1","dc2" | 400 no Writer | $() | ,"Writer":"dc1"
    rule p | mirrored | "DC1" | 400 2 to 32
    rule p | mirrored | $(times 32 | "#" | ,) | 400 2 to 32
    rule $(times 200 | p) | mirrored | $(times 30 | "-_#" | ,),"$(times 128 | n)" | 200 | ?local&dry-run
    rule p | mirrored | "dc2","dc9" | 409 dc9: No path to datacenter; nothing was changed
    rule p | mirrored | "dc2" | 200 | ?dry-run
    PUT /v1/session/create?dc=dc3
      let s /ID
    PUT /v1/kv/m/own?dc=dc3&acquire=$(s)
    rule m/ | mirrored | "dc2","dc3" | 409 dc3: key "m/own" is locked
    rule m/ | mirrored | "dc2" | 200 | ?dry-run | ,"Writer":"DC3"
    PUT /v1/session/destroy/$(s)?dc=dc3
    as $(op)
    rule p | mirrored | "dc2" | 403 key:write
    as $(root)
    rules dc1
    rules dc2
    DELETE $(r)/kv
      < 400 Missing ?prefix
    DELETE $(r)/kv?prefix=p
      < 404 not a replicated prefix
    DELETE $(r)/kv?prefix=p&local

    # A key belongs to one rule or pair.
    rule s/ | shared | "dc1","dc2" | 200
    rule m/ | mirrored | "dc3","DC2","dc2" | 200
    rule m/ | mirrored | "dc1" | 409 already mirrored from dc1 | ?dc=dc2
    rule s/ | mirrored | "dc2" | 409 already shared:
    for prefix m | m/x
      rule $(prefix) | mirrored | "dc2" | 409 overlaps the replicated prefix "m/"
    end
    put /v1/operator/dr {"Standby":"dc2"} | 409 overlaps the replicated prefix
    PUT /v1/kv/m/k?flags=7&cas=0 v
    disturb
    on dc2-n1
    rules dc2 | "m/","s/"
      == /0 {"Prefix":"m/","Mode":"mirrored","Writer":"dc1","Datacenters":["dc1","dc2","dc3"]}

    # A mirror is read-only, and shared keys refuse check-and-set. Other namespaces are unaffected.
    within 20s GET /v1/kv/m/k
      = . [{"Value":"$(base64 v)","Flags":7}]
      range @X-Konsul-Replication-Lag 0 2000
    put /v1/kv/m/k | 500 mirrored from datacenter dc1
    DELETE /v1/kv/?recurse
      > Idempotency-Key: delete-all-of-the-keys
      < 500 mirrored
    put /v1/kv/s/k?cas=0 | 500 check-and-set cannot hold
    PUT /v1/kv/m?cas=0
    GET /v1/kv/m
      == @X-Konsul-Replication-Lag null
    GET /v1/kv/m?recurse
      range @X-Konsul-Replication-Lag 0 5000
    PUT /v1/namespace {"Name":"a"}
    within 5s PUT /v1/kv/m/k?ns=a
    within 10s PUT $(r)/verify?stream=kv:m/&source=DC1
      == . [{"Stream":"kv:m/","Source":"dc1","Equal":true,"Repairs":0}]
    put $(r)/verify?source=dc3 | 409 no such stream
    within 10s GET $(r)
      = . {"Datacenter":"dc2","DR":null,"Conflicts":0}
      == /SplitBrain []
      == /Streams/*/State [$(times 3 | "replicating" | ,)]
      ~ /Streams/1 "kv:m/","Source":"dc1".*Index":[1-9].*Millis":\d+,"LastSuccess":"2.*"LastError":"","Verified":"2.*"Repairs":0,"Skipped":\[\]

    # A replica with its own data is held until an operator accepts. Leaving a rule keeps the keys.
    on dc3-n1
    within 10s GET $(r)
      = /Streams/1 {"State":"held","ReplicatedIndex":0,"LagMillis":-1}
      ~ /Streams/1/LastError data of its own
    put $(r)/verify?stream=kv:m/ | 409 not verified yet
    put $(r)/accept | 400 Missing ?stream
    put $(r)/accept?stream=acl | 409 not held
    GET /v1/kv/m/own
    PUT $(r)/accept?stream=kv:m/
    within 10s GET /v1/kv/m/?keys
      == . ["m/k"]
    rule m/ | mirrored | "dc2" | 200 | ?dc=dc1
    rules dc3
    GET /v1/kv/m/k
    PUT /v1/kv/m/k

    # In a partition, the later write wins. The other datacenter lists its own, unless they are equal.
    on n1
    PUT /v1/kv/s/b old
    within 5s GET /v1/kv/s/b?dc=dc2
    isolate dc2-n1
    PUT /v1/kv/s/a?flags=3 one
    DELETE /v1/kv/s/b
    PUT /v1/kv/s/c two
    within 20s GET $(r)
      == /Streams/*/State ["failing"]
    DELETE $(r)/kv?prefix=m/
      < 409 nothing was changed; -local
    on dc2-n1
    for key a | b | c
      PUT /v1/kv/s/$(key) two
    end
    heal dc2-n1
    on nodes
    within 30s GET /v1/kv/s/?recurse
      == /*/Value [$(times 3 | "$(base64 two)" | ,)]
    GET $(r)/conflicts
      == /*/ID [1,2]
      <> . [{"Kind":"conflict","Type":"key","Key":"s/a","Value":"$(base64 one)","Flags":3,"Deleted":false,"Datacenter":"dc1","Winner":"dc2"},
      ... {"Key":"s/b","Deleted":true}]
      ~ /0/Time ^2
      range /0/Index 1 1e18
      == @X-Konsul-Conflicts-Dropped "0"
    get $(r)/conflicts?dc=dc2 | 200 []
    get /v1/operator/dr | 200 "LostWrites":0
    GET /v1/browse/conflicts?limit=1
      == /Items/*/ID [1]
      let next /Next
    GET /v1/browse/conflicts?cursor=$(next)
      = . {"Items":[{"ID":2}],"Next":""}
    as $(op)
    for path $(r) | /v1/browse
      get $(path)/conflicts | 200 s/a
        !~ . s/b
    end
    DELETE $(r)/conflicts?until=1
    get $(r) | 200 "Conflicts":1
    DELETE $(r)/conflicts
    get $(r) | 200 "Conflicts":0
    as $(root)
    DELETE $(r)/kv?prefix=m/
    rules dc2 | "s/"
    DELETE $(r)/kv?prefix=s/&local
    rules dc2 | "s/"
    within 20s get $(r)?dc=dc2 | 200 is not set up to replicate
