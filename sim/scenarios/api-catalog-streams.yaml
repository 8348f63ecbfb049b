# Service and health streams, and subscriptions (docs/reference/api/stream.md, docs/internals/subscriptions.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-catalog-streams, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all streams.piece_bytes 2000
    set all streams.changes_kept 50
    define put
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1",$(2)}
    end
    define instance
      put $(1) | "Service":{"Service":"$(2)","Port":$(3)}
    end
    define gets
      receive $(1)
        == lines/*/Instances/*/Service/Port $(2)
    end
    instance h | web | 1
    instance x | web | 2
    instance h | D/b% | 3
    token narrow service "web" { policy = "read" } node "h" { policy = "read" }
    token late node "h" { policy = "read" }
      let policy /Policies/0/ID
    disturb
    instance h | other | 4
    for query services?service= | services?passing=x | services?index=x | health?service= | health?node= | health?state=odd
      GET /v1/stream/$(query)
        < 400
    end

    # Streams send the state and then the changes that match their filters and permissions.
    open two h2 8500 GET /v1/stream/services?service=WEB&service=d%2Fb%25&passing
    open checks h2 8500 GET /v1/stream/health?service=WEB&node=H&state=warning&state=deregistered
    gets two | [[3,1,2]]
      ~ . event: state\nid: \d+\n.*"d%2Fb%25/h/d%2Fb%25"
      let start lines/0/Index
    receive checks
      ~ . event: progress
    as $(narrow)
    open own h2 8500 GET /v1/stream/services
    open own-checks h2 8500 GET /v1/stream/health
    gets own | [[1]]
    receive own-checks
    as $(root)
    put h | "Check":{"Name":"o","ServiceID":"other","Status":"warning"}
    put x | "Check":{"Name":"c","ServiceID":"web","Status":"warning"}
    receive two
      ~ . event: change
      == lines/*/Instances [{"web/x/web":null}]
    gets own | []
    put h | "Checks":[{"Name":"c","ServiceID":"web","Status":"warning","Output":"slow"},{"Name":"d","ServiceID":"web"},{"Name":"n","Status":"passing"}]
    gets two | [[3,null]]
    gets own | [[1]]
      let index lines/0/Index
    receive checks
      == lines/*/Changes [[{"Index":$(index),"Node":"h","ServiceID":"web","ServiceName":"web","CheckID":"c","Status":"warning","Output":"slow"}]]
    receive own-checks
      = lines/*/Changes/*/CheckID [["c","d","n"]]

    # Any node resumes a stream. An index from the future or from before a policy change gives a new state.
    open again h2 8500 GET /v1/stream/health?node=x&index=$(start)
    receive again
      ~ . "Node":"x".*"warning"
    define resumes
      open again h2 8500 GET /v1/stream/services?service=web&index=$(1)
      gets again | $(3)
        ~ . event: $(2)
    end
    instance x | web | 5
    resumes $(index) | change | [[5]]
    resumes 99999999 | state | [[1,5]]
    PUT /v1/acl/policy/$(policy) {"Name":"late","Rules":"service_prefix \"\" { policy = \"read\" } node_prefix \"\" { policy = \"read\" }"}
    as $(late)
    # A follower that applies the policy a moment later ends the stream with access-changed.
    within 2s resumes $(index) | state | [[1,5]]
    as $(root)

    # A quiet stream reports its position.
    receive own 10s
      ~ . ^event: progress\nid: \d+\n
      range lines/0/Index $(add $(index) | 1) 1e9

    # A subscription gets only changed instances, and reports whether any is hidden.
    on leader
    var cursor
    define delta
      as $(narrow)
      GET /v1/health/service/web?delta=$(cursor)$(3)
        = . $(1)
        == @X-Consul-Results-Filtered-By-ACLs $(2)
        let cursor @Konsul-Cursor
      as $(root)
    end
    var key "6800776562"
    delta [{"Service":{"Port":1}},$(key)] | "true"
    delta [] | "true"
    instance h | web | 6
    delta [{"Service":{"Port":6}},$(key)] | "true"
    instance y | web | 7
    delta [] | "true"
    PUT /v1/catalog/deregister {"Node":"x"}
    delta [] | "true"
    PUT /v1/catalog/deregister {"Node":"y"}
    delta [] | null
    instance y | web | 7
    PUT /v1/catalog/deregister {"Node":"h","ServiceID":"web"}
    delta [null,$(key)] | "true"

    # Another filter voids the cursor.
    instance h | web | 8,"Tags":["t"]
    for filter passing | tag=t | filter=Service.Port==8
      delta [{"Service":{"Port":8}},$(key)] | "true"
      delta [{"Service":{"Port":8}},$(key)] | "true" | &$(filter)
    end
    on nodes

    # Large events are split, and only the last part has an id. A client behind the retained changes gets a new state.
    repeat 2
      PUT /v1/txn [$(times 60 | {"Service":{"Verb":"set","Node":"h","Service":{"Service":"many","ID":"m#","Port":$(i)}}} | ,)]
    end
    open many h2 8500 GET /v1/stream/services?service=many
    receive many
      ~ . ^retry: 1000\n\n(event: state\ndata: [^\n]*"More":true}\n\n)+event: state\nid: \d+\n[^\n]*}}\n\n$
      ~ lines/*/Instances/*/Service/Port ^(\D+2){60}\D+$
    resumes $(index) | state | [[8,7]]

    # Namespaces have their own streams.
    PUT /v1/namespace {"Name":"team"}
    for kind services | health
      open $(kind) h2 8500 GET /v1/stream/$(kind)?ns=team&service=web
      receive $(kind)
        !~ . web
    end
    instance h | web | 9,"Namespace":"team"
    gets services | [[9]]
    GET /v1/discovery/prometheus?ns=team
      = /*/labels/__meta_consul_namespace ["team"]
    receive health
      = lines/0/Changes [{"Namespace":"team","ServiceID":"web","CheckID":"","Status":"registered"}]

    # A client learns nothing about other network segments, except that an instance has left its own.
    PUT /v1/segment/far {}
    var far "Meta":{"consul-network-segment":"far"}
    as $(late)
    resumes 0 | state | [[8,7]]
    as $(root)
    instance y | web | 7,$(far)
    gets again | [[null]]
      let index lines/0/Index
    as $(late)
    open health h2 8500 GET /v1/stream/health?service=web
    receive health
    as $(root)
    instance y | web | 10,$(far)
    instance z | web | 11,$(far)
    PUT /v1/catalog/deregister {"Node":"z"}
    gets again | []
    receive health
      == lines []
    instance h | app | 1,"Meta":{"depends-on":"web,hidden"}
    instance h | hidden | 1,$(far)
    as $(late)
    resumes $(index) | state | [[8]]
    GET /v1/health/service/web?delta=
      = . [{"Service":{"Port":8}},$(key)]
    GET /v1/catalog/dependencies
      = /*/Registered [true,false,true]
    GET /v1/catalog/services
      == . {"app":[],"consul":[],"D/b%":[],"many":[],"other":[],"web":["t"]}
