# Setup, switchover, failover and lost writes of a DR pair (docs/operations/disaster-recovery.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-federation-dr, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}, {name: dc3, servers: 1, clients: 0}]}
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
    var dr /v1/operator/dr
    var r /v1/operator/replication
    define role
      within 30s GET $(dr)?dc=$(1)
        = . {"Datacenter":"$(1)","Role":"$(2)","Writable":$(3),"SplitBrain":[]$(4)}
    end
    var synced ,"Replication":{"Stream":"dr","State":"replicating"}
    token auditor operator = "read" acl = "read" key_prefix "" { policy = "read" }

    # An invalid or refused setup changes nothing.
    define pair
      put $(dr)$(3) {"Standby":"dc2",$(1)} | $(2)
    end
    put $(dr) {} | 400 Standby must
    pair "Other":1 | 400 Other
    pair "Primary":"DC2" | 400 must be different
    pair "Witness":"a.b" | 400 not the name
    pair "Automatic":true | 400 needs a Witness
    pair "FailoverAfter":"4999ms" | 400 at least 5s
    pair "ID":"$(times 65 | i)" | 400 at most 64
    pair "ID":"$(times 64 | i)" | 200 | ?dry-run
    PUT /v1/session/create?dc=dc2 {"Behavior":"delete"}
      let s /ID
    PUT /v1/kv/lock?dc=dc2&acquire=$(s)
    pair "Primary":"dc1" | 409 is locked
    PUT /v1/session/destroy/$(s)?dc=dc2
    for action promote | demote
      put $(dr)/$(action) | 409 not part of a DR pair
    end
    role dc1 | none | true | ,"State":null,"Replication":null

    # A standby with its own data cannot be promoted before it has accepted the primary's.
    PUT /v1/kv/own?dc=dc2
    pair "Primary":"dc1" | 200
    role dc2 | standby | false | ,"Replication":{"State":"held"},"State":{"Epoch":1,"Automatic":false,"FailoverAfter":"15s"}
    put $(dr)/demote | 409 the standby dc2: dc2 is not in sync
    put $(dr)/promote?force&dc=dc2 | 409 never was
    PUT $(r)/accept?stream=dr&dc=dc2
    for body "Standby":"dc3" | "Standby":"dc2","Witness":"dc3" | "Standby":"dc2","Primary":"dc3"
      put $(dr) {$(body)} | 409 already belongs
    end
    put $(r)/kv {"Prefix":"p","Mode":"mirrored","Datacenters":["dc3"]} | 409 overlaps the DR pair

    # The standby has the keys and queries of all namespaces, read-only.
    PUT /v1/namespace {"Name":"a"}
    for ns default | a
      PUT /v1/session/create?ns=$(ns)
        let s /ID
      PUT /v1/kv/k?ns=$(ns)&acquire=$(s) v
      POST /v1/query?ns=$(ns) {"Name":"q","Service":{"Service":"web"}}
      POST /v1/query?ns=$(ns) {"Name":"local","Session":"$(s)","Service":{"Service":"web"}}
    end
    disturb
    on dc2-n1
    within 20s PUT $(r)/verify
    role dc2 | standby | false | $(synced)
    GET /v1/query?ns=*
      == /*/Name ["q","q"]
    for ns default | a
      put /v1/kv/k?ns=$(ns) | 500 write in the DR primary, with ?dc=dc1
    end
    put $(dr)/demote | 200 "Role":"standby"

    # A switchover loses nothing, releases the locks, and moves the ACL role too.
    PUT /v1/kv/last?dc=dc1
    PUT $(dr)/demote?dc=dc1
      = . {"Role":"standby","LostWrites":0,"State":{"Primary":"dc2","Standby":"dc1","Previous":"dc1","Epoch":2,"Forced":false}}
    for dc dc1 | dc2
      GET /v1/kv/?recurse&ns=*&dc=$(dc)
        == /*/Key ["k","last","k"]
        !~ . Session
    end
    get $(r) | 200 "Primary":{"Primary":"dc2"
    put $(dr)/promote?force | 200 "Epoch":2
    within 10s PUT $(r)/verify?dc=dc1

    # After a forced failover, the old primary lists its lost writes. Queries and namespaced rows need acl:write.
    isolate dc2-n1
    PUT /v1/kv/k lost
    PUT /v1/kv/k?ns=a lost
    POST /v1/query {"Name":"lost","Service":{"Service":"web"}}
    on n1
    PUT $(dr)/promote?force=false
      < 409
    PUT $(dr)/promote?force
      = . {"Role":"primary","Writable":true,"State":{"Epoch":3,"Forced":true}}
    get $(r) | 200 "Primary":{"Primary":"dc1"
    heal dc2-n1
    role dc2 | standby | false | $(synced),"LostWrites":3
    GET $(r)/conflicts?dc=dc2
      <> . [{"Key":"k","Namespace":"a"},{"Kind":"lost","Key":"k","Value":"$(base64 lost)","Datacenter":"dc2","Winner":"dc1"},{"Type":"prepared query"}]
    GET /v1/kv/k?ns=*&dc=dc2
      == /*/Value ["$(base64 v)","$(base64 v)"]
    for path $(r) | /v1/browse
      as $(auditor)
      get $(path)/conflicts?dc=dc2 | 200 lost
        !~ . Namespace|query
      as $(root)
      get $(path)/conflicts?dc=dc2 | 200 query
    end
    DELETE $(dr)
    role dc2 | none | true

    # Conflicting local setups are a split brain, which a forced promotion ends.
    PUT $(dr)?local {"Standby":"dc2"}
    PUT $(dr)?local&dc=dc2 {"Standby":"dc1"}
    within 10s get $(dr) | 200 two DR primaries at epoch 1: dc1 follows dc1 and dc2 follows dc2
    put $(dr)/promote | 200 "Epoch":1
    put $(dr)/promote?force | 200 "Epoch":2
    role dc2 | standby | false
    DELETE $(dr)

    # With a witness, an isolated primary stops writing before the standby takes over.
    PUT /v1/kv/own?dc=dc2
    pair "Witness":"dc3" | 200
    pair "Witness":"dc3","Automatic":true,"FailoverAfter":"5s" | 200
    within 10s PUT $(r)/accept?stream=dr&dc=dc2
    role dc3 | witness | true | ,"State":{"Witness":"dc3","Automatic":true,"FailoverAfter":"5s"}
    role dc2 | standby | false | $(synced)
    PUT /v1/kv/k
    GET /v1/snapshot
      let saved .
    isolate n1
    on dc2-n1
    within 20s get $(dr) | 200 "Role":"promoting","Writable":false
    put /v1/kv/k | 500 DR primary is moving
    role dc2 | primary | true | ,"State":{"Epoch":2,"Forced":true}
    PUT /v1/kv/k new
    on n1
    get $(dr) | 200 "Role":"primary","Writable":false
    put /v1/kv/k | 500 has no lease
    put /v1/snapshot $(saved) | 500 a restore could be lost
    PUT /v1/session/create
    heal n1
    role dc1 | standby | false | $(synced)
    get /v1/kv/k?raw | 200 new

    # The last of the three sites has to dissolve the pair.
    kill dc2-n1
    kill dc3-n1
    put $(dr)/promote?force | 409 the witness dc3 has to agree
    DELETE $(dr)?local
    PUT /v1/kv/k
    start dc2-n1
    start dc3-n1
