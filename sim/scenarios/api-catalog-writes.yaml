# Catalog registrations: stored fields, limits, node identity and permissions (docs/reference/api/catalog.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-catalog-writes, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.restrict_mesh_gateways true
    # MEMBERS | STATUS AND MESSAGE
    define register
      PUT /v1/catalog/register {$(1)}
        < $(2)
    end
    define deregister
      PUT /v1/catalog/deregister {$(1)}
        < $(2)
    end
    define node
      register "Node":"w","Address":"a",$(1) | $(2)
    end
    define service
      node "Service":{"Service":"web",$(1)} | $(2)
    end
    define txn
      PUT /v1/txn [{"$(1)":{"Verb":"$(2)",$(5)"$(1)":{$(3)}}}]
        < $(4)
    end
    var id 00000000-0000-0000-0000-00000000000

    # All fields are stored, and an equal registration changes no index.
    var host "ID":"$(id)1","Address":"a","Datacenter":"dc1","TaggedAddresses":{"wan":"b"}
    var service {"ID":"i","Service":"full","Kind":"connect-proxy","Tags":["t"],"Address":"c","SocketPath":"/s","Meta":{"a-_":"v"},"EnableTagOverride":true,
    ... "TaggedAddresses":{"wan":{"Address":"d","Port":2},"lan":{"Port":1}},"Weights":{"Passing":65535,"Warning":0},"Locality":{"Zone":"z"},
    ... "Proxy":{"DestinationServiceName":"db","Config":{"k":[null,true,false,7,-1.5,"",{}]},"LocalServicePort":0}}
    var check {"CheckID":"c","Name":"n","Status":"unknown","Notes":"o","Output":"p","Type":"own","Interval":"1s","Timeout":"2s","ServiceID":"i",
    ... "Definition":{"HTTP":"u","Header":{"A":["b"]}}}
    register "Node":"Full",$(host),"NodeMeta":{"k":"v"},"Service":$(service),"Check":$(check) | 200 true
    disturb
    GET /v1/health/service/FULL
      = . [{"Node":{"Node":"Full",$(host),"Meta":{"k":"v"}},"Service":$(replace $(service) | ,"LocalServicePort":0 | $()),"Checks":[$(check)]}]
      == /0/Service/Proxy {"DestinationServiceName":"db","Config":{"k":[null,true,false,7,-1.5,"",{}]},"Mode":"","MeshGateway":{},"Expose":{}}
      ~ /0/Service/TaggedAddresses lan.*wan
      let before .
      let index @X-Consul-Index
    GET /v1/catalog/service/full
      = . [{$(host),"Node":"Full","NodeMeta":{"k":"v"},"ServiceKind":"connect-proxy","ServiceID":"i","ServiceName":"full","ServiceTags":["t"],
      ... "ServiceAddress":"c","ServiceTaggedAddresses":{"wan":{"Port":2}},"ServiceWeights":{"Passing":65535},"ServiceMeta":{"a-_":"v"},
      ... "ServiceSocketPath":"/s","ServiceEnableTagOverride":true,"ServiceProxy":{"DestinationServiceName":"db"},"ServiceLocality":{"Zone":"z"}}]
    register "Node":"Full",$(host),"NodeMeta":{"k":"v"},"Service":$(service),"Checks":[$(check)] | 200
    register "Node":"FULL",$(host),"NodeMeta":{"k":"v"} | 200
    register "Node":"Full","SkipNodeUpdate":true | 200
    for part "Node":"none" | "Node":"Full","ServiceID":"none","CheckID":"c" | "Node":"Full","CheckID":"none"
      deregister $(part) | 200 true
    end
    deregister "Node":"Full","ServiceID":1 | 400 ServiceID
    deregister "Node":"Full","Datacenter":"dc2" | 500 No path
    GET /v1/health/service/full
      == . $(before)
      = @X-Consul-Index "$(index)"

    # A refused registration stores nothing.
    for verb register | deregister
      PUT /v1/catalog/$(verb) null
        < 500 Must provide node
    end
    register "Node":"w" | 500 Must provide address
    node "ID":"x" | 500 Bad node ID
    node "ID":1 | 400 ID
    node "PeerName":"p" | 400 peering
    node "Datacenter":"dc2" | 500 No path
    node "SkipNodeUpdate":1 | 400 SkipNodeUpdate
    node "Adress":"a" | 400 Adress
    node "Checks":[{"Name":"c"},{"Name":1}] | 400 Checks[1]
    node "Check":{"Name":1} | 400 Check.Name
    node "Check":{"Node":"v"} | 500 Missing check id
    node "Check":{"Name":"c","Status":"odd"} | 500 invalid check status
    node "Check":{"Name":"c","Node":"v"} | 500 doesn't match
    node "Service":{"Service":"s"},"Check":{"Name":"c","ServiceID":"x"} | 500 Unknown service ID
    for member "TCP":1 | "tls_skip_verify":"x" | "TTL":"x" | "OutputMaxSize":"x" | "ScriptArgs":"x" | "Header":1 | "Header":{"A":"b"}
      node "Check":{"Name":"c","Definition":{$(member)}} | 400 Definition
    end
    node "Service":{"ID":"x"} | 500 Must provide service name
    for address 0.0.0.0 | :: | [::]
      service "Address":"$(address)" | 500 Invalid service address
    end
    service "Meta":{"":""} | 500 blank
    service "Meta":{"a":"","a b":""} | 500 invalid characters
    service "Meta":{"consul-wan-federation":"1"} | 500 reserved
    service "Kind":"mesh-gateway","Meta":{"consul-a":"1"} | 500 reserved
    service "TaggedAddresses":{"a":{"Port":""}} | 400 a.Port
    service "Proxy":{"a":[{"b":1e999}]} | 400 too large
    service "Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":1} | 500 DestinationServiceName
    service "Kind":"connect-proxy","Proxy":{"DestinationServiceName":"x"} | 500 Port or SocketPath
    txn Service | set | "Service":"s" | 409 Missing node | "Node":"w",
    txn Check | set | "Node":"w","CheckID":"c" | 409 Missing node
    txn Check | set | "Node":"Full","CheckID":"c","ServiceID":"x" | 409 Missing service
    txn Node | set | "Node":"w\u0000","Address":"a" | 409 zero byte
    txn Node | cas | "Node":"w","Address":"a","ModifyIndex":1 | 409 failed to set
    txn Node | delete-cas | "Node":"w" | 409 failed to delete
    txn Node | delete-cas | "Node":"Full","ModifyIndex":1 | 409 failed to delete
    txn Node | delete | "Node":"w","ID":"$(id)1" | 200
    txn Node | get | "ID":"$(id)1" | 200 Full
    txn Node | get | "Node":"w" | 409 doesn't exist

    # Limits: ~ is a text of the given length, and then of one byte more.
    define limit
      node $(replace $(1) | ~ | $(times $(2) | x)) | 200
      node $(replace $(1) | ~ | $(times $(2) | x)x) | $(3)
    end
    limit "Service":{"Service":"web","Tags":["abcd","~"]} | 16380 | 413 the tags
    limit "Service":{"Service":"web","Proxy":{"a":"~"},"Connect":{"a":1},"Locality":{"a":1}} | 16362 | 413 Proxy, Connect and Locality
    limit "Service":{"Service":"web","Meta":{"~":""}} | 128 | 500 Key is too long
    limit "Service":{"Service":"web","Meta":{"k":"~"}} | 512 | 500 Value is too long
    limit "Service":{"Service":"web","ID":"~"} | 505 | 500 too long together
    limit "Service":{"Service":"s","ID":"$(times 400 | i)"},"Check":{"ServiceID":"$(times 400 | i)","Name":"~"} | 108 | 500 too long together
    limit "Check":{"Name":"~"} | 200 | 500 check id of 201
    node "Check":{"Name":"c","Notes":"$(times 9000 | x)"} | 413 too large
      let size . (\d+) > 8192
    node "Check":{"Name":"c","Notes":"$(times $(add 17192 | -$(size)) | x)","ModifyIndex":7} | 200
    node "Check":{"Name":"c","Notes":"$(times $(add 17200 | -$(size)) | x)"} | 413 too large
    register "Node":"$(times 255 | x)","SkipNodeUpdate":true | 200
    register "Node":"$(times 256 | x)","SkipNodeUpdate":true | 500 node name of 256
    service "Port":65535,"Meta":{$(times 64 | "#":"" | ,)} | 200
    service "Port":65536 | 500 Invalid port
    service "Meta":{$(times 65 | "#":"" | ,)} | 500 more than 64
    deregister "Node":"w" | 200
    node "Checks":[$(times 1023 | {"Name":"#"} | ,)] | 200
    node "Checks":[{"Name":"a"},{"Name":"b"}] | 500 more than 1024 checks
    node "Checks":[{"Name":"1"},{"Name":"a"},{"Name":"a"}] | 200
    deregister "Node":"w" | 200

    # Defaults and normalization.
    for weights "Warning":3 | "Passing":65536 | "Passing":2,"Warning":65536
      service "Weights":{$(weights)},"Locality":{"Zone":""},"Kind":"mesh-gateway","Meta":{"consul-wan-federation":"1"} | 200
      GET /v1/catalog/node/w
        = . {"Node":{"Datacenter":"dc1"},"Services":{"web":{"Weights":{"Passing":1,"Warning":1}}}}
        !~ . Locality
    end
    node "Check":{"Name":"c","ServiceName":"x","Output":"$(times 4097 | x)","Definition":{"tcp":"a","timeout":5000000000,"TTL":"1s","Own":1}} | 200
    GET /v1/health/node/w
      = . [{"CheckID":"c","Status":"critical","Type":"tcp","ServiceName":"","Output":"$(times 4096 | x)"}]
      == /0/Definition {"TCP":"a","Timeout":"5s","TTL":"1s","Own":1}

    # Checks follow their instance's name and tags.
    define moves
      register "Node":"Full","SkipNodeUpdate":true,"Service":{"ID":"i","Service":"moved","Tags":["$(1)"]} | 200
      GET /v1/health/checks/moved
        = . [{"CheckID":"c","ServiceName":"moved","ServiceTags":["$(1)"]}]
    end
    moves t
    moves u
    GET /v1/catalog/services
      == . {"consul":[],"moved":["u"],"web":[]}

    # A live node reserves its name. Renaming a node keeps its CreateIndex and removes its services.
    GET /v1/catalog/node/$(id)1
      let created /Node/CreateIndex
    node "Check":{"Name":"serfHealth","Status":"warning"} | 200
    node "ID":"$(id)1" | 500 (a): Node name w is reserved
    node "ID":"$(id)2" | 200
    node "ID":"$(id)3" | 500 failed inserting node: Error while renaming Node ID: "$(id)3": Node name w is reserved by node $(id)2
    node "ID":"$(id)2","NodeMeta":{"k":"v"},"Check":{"Name":"serfHealth"} | 200
    node "ID":"$(id)3" | 200
    register "Node":"new","Address":"a","ID":"$(id)1" | 200
    GET /v1/catalog/node/$(id)1
      = /Node {"Node":"new","CreateIndex":$(created)}
      == /Services {}
    node "Service":{"Service":"db"},"Check":{"Name":"db","ServiceID":"db"} | 200
    for gone Full | $(id)2 | $(id)3
      GET /v1/catalog/node/$(gone)
        == . null
    end

    # service:write covers instances and their checks, but not the node or what they replace or proxy.
    token app service "web" { policy = "write" } node "w" { policy = "read" }
    token machine node "w" { policy = "write" } service "db" { policy = "read" }
    as $(app)
    register "Node":"W","Address":"a","Service":{"Service":"web","ID":"2"},"Check":{"Name":"2","ServiceID":"2"} | 200
    register "Node":"w","SkipNodeUpdate":true,"Check":{"Name":"3","ServiceID":"2"} | 200
    register "Node":"v","SkipNodeUpdate":true,"Service":{"Service":"web"} | 403 node:write
    for part "Checks":[] | "Check":{"Name":"x"} | "Check":{"Name":"c","ServiceID":"2"} | "NodeMeta":{"k":"v"},"Service":{"Service":"web"}
      node $(part) | 403 node:write
    end
    node "Service":{"Service":"web"},"Check":{"Name":"x","ServiceID":"db"} | 403 service:write
    service "ID":"db" | 403 service:write
    service "Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"db"} | 403 service:write
    service "Kind":"mesh-gateway" | 403 mesh:write
    deregister "Node":"w" | 403 node:write
    deregister "Node":"w","CheckID":"c" | 403 node:write
    deregister "Node":"w","ServiceID":"db","CheckID":"2" | 403 service:write
    for verb set | cas | delete | delete-cas
      txn Node | $(verb) | "Node":"w","Address":"a" | 409 Permission denied
      txn Check | $(verb) | "Node":"w","CheckID":"db" | 409 Permission denied
      txn Service | $(verb) | "ID":"db","Service":"web" | 409 Permission denied | "Node":"w",
    end
    txn Node | get | "Node":"w" | 200 "Address":"a"
    txn Check | get | "Node":"w","CheckID":"c" | 200 tcp
    txn Check | cas | "Node":"w","CheckID":"4","ServiceID":"web" | 200 "ServiceName":"web"
      let index /Results/0/Check/ModifyIndex
    txn Check | delete-cas | "Node":"w","CheckID":"4","ModifyIndex":$(index) | 200
    deregister "Node":"w","CheckID":"3" | 200
    deregister "Node":"w","ServiceID":"2" | 200

    # node:write removes anything on the node, but cannot add services or take another node's ID.
    as $(machine)
    node "Service":{"Service":"x"} | 403 service:write
    node "ID":"$(id)1" | 403 "new"
    txn Node | set | "Node":"w","Address":"a","ID":"$(id)1" | 409 Permission denied
    node "ID":"$(id)4" | 200
    node "ID":"$(id)4","NodeMeta":{"k":"v"} | 200
    txn Service | get | "ID":"db" | 200 "Service":"db" | "Node":"w",
    txn Service | delete | "Service":"db" | 200 | "Node":"w",
    deregister "Node":"w","CheckID":"c" | 200
    as $(root)
    GET /v1/health/node/w
      = /*/CheckID ["serfHealth"]
