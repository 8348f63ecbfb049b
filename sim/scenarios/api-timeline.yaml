# The timeline and the history of config entries (docs/reference/api/timeline.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-timeline, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # NODE | SERVICE | STATUS | MEMBERS | QUERY
    define instance
      PUT /v1/catalog/register?$(5) {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)"$(4)},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)","Output":"<!here> ```\n@all"}}
    end

    var t /v1/timeline
    for query since=0s | since=721h | since=x | limit=0 | limit=1001 | at=0 | at=x | kind=x
      GET $(t)/web?$(query)
        < 400 Invalid
    end
    GET $(t)/
      < 400 Missing
    for name web | $(times 5000 | x)
      GET $(t)/$(name)
        = . {"Instances":0,"Failure":{"Index":0},"Causes":[],"Changes":[],"Truncated":false}
    end

    # A check that starts critical is no failure. Dependencies may form a cycle.
    var web ,"Meta":{"version":"1","depends-on":"DB, web","kv-prefixes":"/app/, app/x/,plain/"}
    instance h1 | web | critical | $(web)
    instance h1 | web | passing | $(web)
    instance h2 | db | passing | ,"Meta":{"depends-on":"web"}
    instance h1 | web-sidecar-proxy | passing | ,"Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"web",
    ... "Upstreams":[{"DestinationName":"cache","LocalBindPort":2},{"DestinationName":"far","Datacenter":"dc9","LocalBindPort":3}]}
    GET $(t)/WEB?limit=2
      = . {"Service":"web","Healthy":1,"Dependencies":["db","cache"],"Failure":{"Index":0},"Truncated":true}
      == /Changes/*/Kind ["registration","health"]

    # A transaction is one cause, and its command is safe to paste.
    PUT /v1/history/rules?prefix=app/ {}
    PUT /v1/kv/plain/a 1
    PUT /v1/event/fire/reload?service=web
    PUT /v1/event/fire/other?service=db
    sleep 3s
    PUT /v1/txn [{"KV":{"Verb":"set","Key":"app/it's"}},{"KV":{"Verb":"set","Key":"app/y'\n"}},{"KV":{"Verb":"set","Key":"other"}}]
      let at /Results/0/KV/ModifyIndex
    instance h1 | web | critical | $(web)
    PUT /v1/kv/app/later 1
    GET $(t)/web
      = /Failure {"Summary":"web on h1: check web is critical","Ongoing":true}
      = /Causes/0 {"Index":$(at),"Kind":"kv"}
      ~ /Causes/0/Summary one of 2 keys
      ~ /Causes/0/Undo -at=$(add $(at) | -1) -yes \$'app/y\\047\\n' && konsulctl kv rollback .* 'app/it'\\''s'$
      ~ /Changes history-rule write plain/
      ~ /Changes event reload
      !~ /Changes other
      !~ /Causes later
    GET $(t)/web?at=now
      ~ /Causes/0/Summary app/later
    GET $(t)/web?at=$(add $(at) | -1)
      !~ /Causes app/
    GET $(t)/web?since=2s&kind=event
      == /Changes []
    instance h1 | web | passing | $(web)
    GET $(t)/web
      = /Failure {"Ongoing":false}
      == /Causes/0/Index $(at)

    # Config entries, also after their deletion.
    var h /v1/config-history/service-intentions/db
    for action allow | allow | deny
      PUT /v1/config {"Kind":"service-intentions","Name":"db","Sources":[{"Name":"web","Action":"$(action)"}]}
    end
    DELETE /v1/config/service-intentions/db
    GET $(h)
      = . [{"Summary":"service-intentions/db was deleted"},{"Detail":"Sources[web].Action: \"allow\" -> \"deny\""},{"Before":null}]
      let denied /1/Index
    GET $(h)?at=$(denied)&limit=1
      = . [{"Before":{"Sources":[{"Action":"allow"}]}}]
    GET $(t)/web?kind=intention
      == /Changes/1/Undo konsulctl config rollback -kind=service-intentions -name=db -before=$(denied) -yes
    for path x/y | service-defaults | service-defaults/a?ns=team
      GET /v1/config-history/$(path)
        < 400
    end

    # ACLs hide keys, nodes, events, dependencies and their entries.
    token narrow service "web" { policy = "read" } key_prefix "app/later" { policy = "read" } node "h1" { policy = "read" }
    token nodeless service_prefix "" { policy = "read" }
    as $(narrow)
    GET $(t)/web
      == /Dependencies []
      == @X-Consul-Results-Filtered-By-ACLs true
      ~ . app/later
      !~ . app/it|plain/a|h2|\bdb\b|reload|cache
    for path $(t)/db | $(h)
      GET $(path)
        < 403
    end
    as $(nodeless)
    GET $(t)/web
      !~ . h1|app/

    # The timeline of a whole namespace has no causes, and is filtered in the same way.
    GET $(t)/*
      == @X-Consul-Results-Filtered-By-ACLs true
      ~ . service-intentions/db
      !~ . h1|h2|app/|other|reload
    as $(narrow)
    GET $(t)/*
      < 403
    as $(root)
    GET $(t)/*?limit=1000
      = . {"Service":"","Causes":[],"Truncated":false}
      ~ . db on h2.*event other.*key other.*service-intentions/db
    GET $(t)/*?at=now
      < 400 Invalid at

    # Only the first instance with a version is a deployment.
    for node h3 | h1
      instance $(node) | web | passing | ,"Meta":{"version":"2"}
    end
    GET $(t)/web?kind=deployment
      = /Changes [{"Hint":""},{"Summary":"version 2 of web was deployed, first on h3","Hint":"Deploy version 1 again"}]

    # Maintenance, and the loss of the last instance. Its former node no longer matters.
    PUT /v1/catalog/register {"Node":"h2","Address":"192.0.2.1","Check":{"Name":"_service_maintenance:db","ServiceID":"db","Notes":"patching"}}
    GET $(t)/db
      = /Causes/0 {"Detail":"patching","Undo":"konsulctl maint -disable -service=db","Hint":"Run this on node h2"}
    PUT /v1/catalog/deregister {"Node":"h2","CheckID":"_service_maintenance:db"}
    PUT /v1/catalog/deregister {"Node":"h2","ServiceID":"db"}
    PUT /v1/catalog/register {"Node":"h2","Address":"192.0.2.1","Check":{"Name":"disk"}}
    GET $(t)/db
      = /Failure {"Summary":"db on h2 was deregistered","Ongoing":true}
      !~ . disk

    # A check that is registered after its instance, a gap without instances, and a node that returns.
    var h5 /v1/catalog/register {"Node":"h5","Address":"192.0.2.1"
    PUT $(h5),"Service":{"Service":"job"}}
    PUT $(h5),"Check":{"Name":"job","ServiceID":"job"}}
    instance h5 | job | critical
    GET $(t)/job
      ~ /Failure/Detail @all
    instance h5 | job | passing
    GET $(t)/job
      == /Failure/Index 0
    PUT /v1/catalog/deregister {"Node":"h5","ServiceID":"job"}
    instance h5 | job | passing
    GET $(t)/job
      = /Failure {"Summary":"job on h5 was deregistered","Ongoing":false}
    PUT $(h5),"Check":{"Name":"alive"}}
    sleep 3s
    PUT $(h5),"Check":{"Name":"alive","Status":"passing"}}
    instance h5 | job | critical
    GET $(t)/job
      == /Failure/Ongoing true
      == /Causes/0/Summary node h5: check alive is critical

    # A namespace has its own timeline, with at most 2 MiB of revisions.
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/history/rules?prefix=db/&ns=team {}
    repeat 40
      instance h4 | db | passing | ,"Port":$(i),"Meta":{$(times 60 | "k#":"$(times 500 | v)" | ,)} | ns=team
    end
    PUT /v1/kv/db/a?ns=team 1
    GET $(t)/db?ns=team
      ~ . kv rollback -namespace=team
      !~ . h2|intentions
    GET $(t)/db?ns=team&kind=update
      len /Changes 30 34
      ~ . Port: 39 -.{1,6} 40
    PUT /v1/config?ns=team {"Kind":"service-defaults","Name":"mine"}
    GET $(t)/*?ns=team
      ~ . db/a.*service-defaults/mine
      !~ . h2|intentions|app/
    GET $(t)/*?limit=1000
      !~ . mine|h4

    # A team's administrators manage its history, within half of its quota.
    PUT /v1/namespace {"Name":"small","Quota":{"Bytes":40000}}
    token admin namespace "small" { acl = "write" key_prefix "a" { policy = "write" } }
    token member namespace "small" { key_prefix "" { policy = "write" } }
    as $(admin)
    PUT /v1/history/rules?prefix=a/&ns=small {}
    GET /v1/history/rules?ns=small
      == /0/MaxBytes 10000
    PUT /v1/history/rules?prefix=aa/&ns=small {"MaxBytes":10001}
      < 400 leaves 10000 bytes
    for query prefix=b/&ns=small | prefix=a/ | prefix=a/&ns=team
      PUT /v1/history/rules?$(query) {}
        < 403
    end
    POST /v1/internal/acl/authorize?ns=small [{"Resource":"key","Access":"write-any"},{"Resource":"service","Access":"write-any"},{"Resource":"intention","Access":"write-any"}]
      == /*/Allow [true,false,false]
    as $(member)
    DELETE /v1/history/rules?prefix=a/&ns=small
      < 403
    as $(admin)
    DELETE /v1/history/rules?prefix=a/&ns=small
    as $(root)

    # The limits on services and prefixes.
    instance h6 | wide | passing | ,"Meta":{"depends-on":"$(times 64 | d# | ,)"}
    GET $(t)/wide
      len /Dependencies 63
      == /Truncated true
    for node a | b | c
      instance $(node) | keyed | passing | ,"Meta":{"kv-prefixes":"$(times 90 | $(node)# | ,)"}
    end
    GET $(t)/keyed
      len /Prefixes 256
      == /Truncated true

    # Elections and restores. A restore keeps the revisions.
    var old $(node leader)
    stop $(old)
    start $(old)
    ready
    within 10s GET $(t)/db?ns=team&kind=leader
      ~ . n. was elected leader
    sleep 2s
    GET /v1/snapshot
      let snapshot hex
    PUT /v1/snapshot $(hex $(snapshot))
    within 10s GET $(t)/web?kind=restore
      len /Changes 1
    GET $(h)
      len . 3

    # Network segments hide instances.
    PUT /v1/segment/dmz {"CIDRs":["192.0.2.0/24"]}
    as $(narrow)
    GET $(t)/web
      == /Instances 0
      !~ . h1
    as $(nodeless)
    GET $(t)/*
      < 400 Network segments
