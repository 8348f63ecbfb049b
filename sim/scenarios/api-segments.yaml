# Network segments restrict discovery and generate firewall rules (docs/guides/segments.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-segments, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.default_deny false
    set a1 node_meta consul-network-segment web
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
    var s /v1/segment

    # Invalid definitions are refused, and nothing is restricted without one.
    for cidr 10.0.0.0 | x/8 | 10.0.0.0/33 | 10.0.0.0/08 | ::/129 | fe80::%1/64 | ::ffff:10.0.0.0/8 | 10.0.0.0\u0000/8
      put $(s)/x {"CIDRs":["$(cidr)"]} | 400 use a network such as
    end
    put $(s)/x {"CIDRs":["10.1.255.1/17"]} | 400 the network is 10.1.128.0/17
    for body "Description":"$(times 1025 | d)" | "CIDRs":[$(times 65 | "::#/128" | ,)] | "Discover":[$(times 257 | "#" | ,)]
      put $(s)/x {$(body)} | 400 too large
    end
    put $(s)/x {"Discover":[""]} | 400 Invalid segment name
    put $(s)/x {"Name":"X"} | 400 renamed
    put $(s)/x {"Other":1} | 400 Other
    for path /a.b | /$(times 65 | x) | s/check?from=*&to=a | s/check?from=a&to=*
      get $(s)$(path) | 400 Invalid segment name
    end
    for query from=a | to=a
      get $(s)s/check?$(query) | 400 Missing
    end
    define check
      GET $(s)s/check?from=$(1)&to=$(2)
        = . {"From":"$(1)","To":"$(2)","Allowed":$(3)}
        ~ /Reason $(4)
    end
    check a | b | true | no segments
    define register
      PUT /v1/catalog/register {"Node":"$(1)","Address":"$(2)","NodeMeta":{"consul-network-segment":"$(3)"},"Checks":[{"Name":"node-$(1)",
        ... "Status":"passing"},{"Name":"$(4)","ServiceID":"$(4)","Status":"passing"}],"Service":{"ID":"$(4)","Service":"app","Port":$(5),
        ... "Meta":{"consul-network-segment":"$(6)"}$(7)}}
    end
    register d | 10.8.0.1 | ops | db | 5432
    register hidden | 10.8.1.1 | web | hidden | 22
    register m | 10.7.0.1 | lab | hidden-too | 81
    register m | 10.7.0.1 | lab | web | 80 | web | ,"Address":"fd01::1"
    PUT /v1/namespace {"Name":"a"}
    PUT /v1/namespace/default {"Description":"stored"}
    register m | 10.7.0.1 | lab | hidden-team | 82 | $() | ,"Namespace":"a"
    GET $(s)s/nftables?node=m
      ~ . \ndelete table inet konsul_segments\ntable inet konsul_segments {\n}\n$
    as
    on a1
    GET $(s)s/self
      == . {"Segment":"default","Source":"unassigned","Restricted":false,"Discover":["*"]}

    # The first definition wakes queries and ends streams.
    watch /v1/catalog/service/app?
    open stream h2 8500 GET /v1/stream/services
    receive stream
      ~ . hidden
    var long a-_$(times 61 | x)
    PUT $(s)/$(long) {"Description":"$(times 1024 | d)","CIDRs":[$(times 64 | "::#/128" | ,)],"Discover":[$(times 256 | "#" | ,)]}
    receive watch
      == /*/ServiceID ["hidden","web"]
    receive stream
      ~ . access-changed
    DELETE $(s)/$(long)
    get $(s)/$(long) | 404 not defined
    PUT $(s)/db {"CIDRs":["10.8.0.0/16"]}
    watch $(s)/db?
    var db {"Name":"db","Description":"d","CIDRs":["10.8.0.0/16","fd00:102::/32"]}
    PUT $(s)/db $(db)
    receive watch
      = . $(db)
    put $(s)/ops {"CIDRs":["fd00:0102:0::/32"]} | 409 belongs to segment "db"
    PUT $(s)/ops {"CIDRs":["10.8.1.0/24"],"Discover":["*"]}
    PUT $(s)/web {"Discover":["db"]}
    PUT $(s)/default {}
    disturb
    GET $(s)s
      == /*/Name ["db","default","ops","web"]
    GET /v1/operator/segment
      == . ["","db","ops","web"]
    check web | db | true | web contains db
    check db | web | false | does not contain web
    check ops | lab | true | contains \*
    check lab | lab | true | always
    check lab | db | false | not defined

    # The longest CIDR precedes a node's metadata, and a service's metadata precedes its node.
    GET $(s)s/members
      == /*/* [["db",true,1,1],["default",true,3,3],["lab",false,1,2],["ops",true,1,1],["web",true,1,1]]
    GET $(s)s/self
      == . {"Segment":"web","Source":"node","Restricted":true,"Discover":["db","web"]}
    POST /v1/query {"Name":"q","Service":{"Service":"app"}}
    for path catalog/nodes | catalog/node/m | catalog/service/app?ns=* | health/service/app | health/checks/app | health/state/any | health/node/m
        ... | browse/nodes | browse/instances?service=app | query/q/execute | catalog/node-services/m
      as $(root)
      get /v1/$(path) | 200 hidden
      as
      get /v1/$(path) | 200 "m"
        !~ . hidden
    end
    get /v1/health/node/m | 200 node-m
    put /v1/txn [{"Node":{"Verb":"get","Node":{"Node":"hidden"}}}] | 409
    dig app.service.consul SRV
      len /Answer 2
    token plain key "k" { policy = "read" }
    as $(plain)
    get /v1/catalog/node/hidden | 200 null
    as $(root)
    GET $(s)s/self
      = . {"Restricted":false,"Discover":["*"]}
    as

    # Firewall rules match the longest prefix first, and cover the ports of all namespaces.
    GET $(s)s/nftables?node=M
      ~ . from_0 {  # web\s+type ipv6_addr[^}]+{ fd01:0:0:0:0:0:0:1/128 }
      ~ . # lab\s+type ipv4_addr[^}]+{ 10.7.0.1/32 }.*{ fd00:102:0:0:0:0:0:0/32 }.*{ 10.8.1.0/24 }.*{ 10.8.0.0/16 }
      ~ . to_0 {\s+ip6 saddr @from_0 drop  # web\s+ip saddr @from_2 accept  # lab\s+ip saddr @from_1 drop  # default
      ~ . @from_5 accept  # ops\s+ip saddr @from_6 drop  # db\s+drop  # unassigned
      ~ . "lo" accept.*{ 81, 82 } jump to_0.*{ 80 } jump to_1\s+}\s+}
      !~ . 10.8.0.1|5432
    GET $(s)s/nftables?segment=db
      ~ . accept  # web.*drop  # lab.*{ 5432 } jump to_0\s+}
    GET $(s)s/nftables?segment=default
      !~ . chain
    get $(s)s/nftables?node=m&segment=db | 400 either
    get $(s)s/nftables?node=x | 404 No node "x"
    get $(s)s/nftables?segment=x | 404 No segment "x"

    # A move to another segment wakes the queries whose results it changes.
    watch /v1/catalog/nodes?
    register m | 10.7.0.1 | lab | web | 80 | lab
    receive watch
      == /*/Node ["a1","d"]
    watch /v1/health/state/any?
    register m | 10.7.0.1 | web | web | 80 | lab
    receive watch
      ~ . hidden-too

    # A health stream reports only the removals of visible instances.
    register e | 10.8.0.2 | $() | of-node | 1
    register e | 10.8.0.2 | $() | hidden-own | 1 | ops
    register hidden | 10.8.1.1 | $() | hidden-2 | 1
    register f | 10.8.1.2 | $() | own | 1 | db
    open stream h2 8500 GET /v1/stream/health
    receive stream
    for each "hidden","ServiceID":"hidden-2" | "d","ServiceID":"db" | "hidden" | "e" | "f"
      PUT /v1/catalog/deregister {"Node":$(each)}
    end
    receive stream
      ~ . "db".*"of-node".*"own"
      !~ . hidden|access-changed

    # A client's CIDR precedes its node. Deleting all segments lifts the restrictions.
    PUT $(s)/lab {"CIDRs":["$(ip a1)/32"]}
    receive stream
      ~ . access-changed
    GET $(s)s/self
      = . {"Segment":"lab","Source":"cidr"}
    on n1
    get /v1/catalog/service/app | 200 []
    PUT $(s)/lab {"CIDRs":["0.0.0.0/0"]}
    within 2s dig app.service.consul SRV
      len /Answer 2
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_segments 5.*restricted_reads_total [1-9].*unidentified_reads_total 0
    for name db | default | lab | ops | web | web
      DELETE $(s)/$(name)
    end
    GET /v1/catalog/nodes
      len . 6
