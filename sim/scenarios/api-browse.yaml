# The browse endpoints filter, sort and page what the token may read (docs/reference/api/browse.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-browse, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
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
    var b /v1/browse
    define list
      GET $(b)/$(1)
        == /Items/*/$(field) [$(2)]
        == /Next ""
    end
    define pages
      GET $(b)/$(1)
        == /Items/*/$(field) [$(2)]
        let next /Next
      list $(1)&cursor=$(next) | $(3)
    end
    define register
      PUT /v1/catalog/register {"Node":"$(1)","SkipNodeUpdate":true,$(2)}
    end
    for query limit=0 | limit=1001 | limit=x | cursor=! | cursor=eA | sort=x | status=x | q=%ff | q=$(times 257 | q) | $(times 17 | tag=# | &)
      get $(b)/services?$(query) | 400 Invalid $(slice 0 | 1 | $(query))
    end
    GET $(b)/services?limit=1000&q=$(times 256 | q)&$(times 16 | tag=# | &)
    get $(b)/instances | 400 Missing service or node
    get $(b)/locks?session=x | 400 Invalid session
    get $(b)/dependencies?depth=x | 400 Invalid depth
    token some service_prefix "" { policy = "read" } service "db" { policy = "deny" } node "x1" { policy = "read" } node "x3" { policy = "read" }
      ... key_prefix "" { policy = "read" } key_prefix "a/h" { policy = "deny" } key "a/g" { policy = "deny" } session "x1" { policy = "read" }
    repeat 3
      PUT /v1/catalog/register {"Node":"x$(i)","Address":"10.9.0.$(i)","NodeMeta":{"rack":"r$(i)"},"Service":{"ID":"w$(i)","Service":"Web","Tags":["t$(i)",
        ... "all"],"Meta":{"depends-on":"api"}}}
    end
    register x1 | "Service":{"Service":"api","Address":"api.example","Tags":[$(times 17 | "g#" | ,)],"Meta":{"depends-on":"db,ext"}}
    register x1 | "Service":{"Service":"db","Meta":{"depends-on":"api"}},"Check":{"Name":"c","ServiceID":"db","Status":"warning"}
    register x2 | "Check":{"Name":"disk","Status":"warning"}
    register x3 | "Check":{"Name":"_node_maintenance"}
    disturb

    # The summary counts the total, passing, warning and critical services, instances and nodes.
    define summary
      GET $(b)/summary$(2)
        == /*/* [$(1)]
    end
    summary [4,2,1,1],[8,5,2,1],[7,5,1,1]

    # Lists put the worst status first, unless they are sorted by name.
    var field Name
    pages services?limit=3&name=&tag=&status=&sort=health | "Web","db","api" | "consul"
    pages services?limit=2&sort=name | "api","consul" | "db","Web"
    pages services?limit=1&status=warning&status=critical | "Web" | "db"
    list services?name=db&name=API&name=none | "db","api"
      len /Items/1/Tags 16
      !~ . g9
    list services?q=G9 | "api"
    list services?q=.
    list services?tag=t1&tag=g1
    list services?q=wE&tag=T1&tag=t3 | "Web"
      = /Items/0 {"Tags":["all","t1","t2","t3"],"Status":"critical","Instances":3,"Passing":1,"Warning":1,"Critical":1,"Maintenance":1}
    var field Service/ID
    pages instances?service=web&limit=2 | "w3","w2" | "w1"
    pages instances?service=web&limit=2&sort=name | "w1","w2" | "w3"
    pages instances?node=X1&limit=2 | "db","api" | "w1"
    for query node=x3 | id=W3 | q=w3 | q=x3 | q=0.3 | q=t3 | tag=t3 | status=critical | filter=Node.Node==x3
      list instances?service=web&sort=name&limit=1&$(query) | "w3"
        = /Items/0 {"Status":"critical","Maintenance":true,"Checks":[{"Node":"x3"}]}
    end
    list instances?node=x1&q=example | "api"
    list instances?node=x1&service=web&q=web | "w1"
    list instances?service=none
    var field Node
    pages nodes?limit=4&name= | "x3","x2","a1","n1" | "n2","n3","x1"
      == /Items/*/Agent [true,true,false]
      == /Items/*/Services [1,1,3]
    for query name=X3&name=none | q=x3 | q=9.0.3 | q=R3 | node-meta=rack:r3
      list nodes?sort=name&limit=1&$(query) | "x3"
        = /Items/0 {"Address":"10.9.0.3","Meta":{"rack":"r3"},"Status":"critical","Maintenance":true,"Agent":false,"Checks":[{}]}
    end

    # Unreadable rows affect no item or count.
    on n2
    as $(some)
    summary [2,1,0,1],[3,2,0,1],[2,1,0,1]
    list nodes | "x3","x1"
      == /Items/*/Services [1,2]
    list nodes?name=x1&name=x2 | "x1"
    var field Status
    list services?name=web | "critical"
      = /Items/0 {"Tags":["all","t1","t3"],"Instances":2,"Maintenance":1}
    list instances?service=web | "critical","passing"
    list instances?service=db
    as $(root)

    # A restore replaces the cached health.
    GET /v1/snapshot
      let saved .
    register x2 | "Check":{"Name":"disk"}
    summary [4,2,1,1],[8,5,1,2],[7,5,0,2]
    register x2 | "Check":{"Name":"_node_maintenance"}
    list services?name=web | "critical"
      == /Items/0/Maintenance 2
    PUT /v1/snapshot $(saved)
    summary [4,2,1,1],[8,5,2,1],[7,5,1,1]

    # Changes wake blocking queries and update the server's cache.
    define change
      watch $(b)/$(1)
      PUT /v1/catalog/$(2) {"Node":$(3)}
      receive watch
        == /Items/*/Status [$(4)]
    end
    change services?name=web | deregister | "x3","CheckID":"_node_maintenance" | "warning"
      == /Items/0/Maintenance 0
    change instances?node=x1 | register | "x1","SkipNodeUpdate":true,"Check":{"Name":"c","ServiceID":"api"} | "critical","passing","passing"
    change nodes?name=x2 | register | "x2","SkipNodeUpdate":true,"Check":{"Name":"disk"} | "critical"
    change instances?service=web | deregister | "x2" | "passing","passing"
    change services?tag=t3 | deregister | "x3","ServiceID":"w3"
    list nodes?status=critical
    summary [4,3,0,1],[6,5,0,1],[6,6,0,0]
    PUT /v1/namespace {"Name":"a"}
    change services?ns=a | register?ns=a | "x3","Address":"10.9.0.3","Service":{"Service":"team"} | "passing"
    change services?ns=a | register | "x3","Address":"10.9.0.3","Check":{"Name":"disk"} | "critical"
    change services?ns=a | deregister | "x3"
    summary [0,0,0,0],[0,0,0,0],[5,5,0,0] | ?ns=a
    on nodes

    # The graph lists failing or nearest services first. An edge is From, To, Cycle and Intention.
    define graph
      GET $(b)/dependencies?$(1)
        == /Services/*/Name [$(2)]
        = . {"Impacted":$(3),"Truncated":$(4)}
    end
    graph limit=4 | "api","db","Web","ext" | 3 | false
      == /Services/*/Status ["critical","passing","passing",""]
      == /Services/*/Impacted [true,true,true,false]
      <> /Edges/*/* [["api","db",true],["api","ext",false],["db","api",true],["Web","api",false]]
    graph limit=1 | "api" | 3 | true
      = /Edges []
    register x1 | "Check":{"Name":"c","ServiceID":"w1"}
    graph limit=1 | "Web" | 0 | true
    graph service=db&depth=1 | "db","api" | 2 | true
    graph service=WEB&depth=2 | "Web","api","db","ext" | 0 | false
    graph service=consul | "consul" | 0 | false
    register x1 | "Service":{"Service":"p","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"ui","Upstreams":[
      ... {"DestinationName":"db","LocalBindPort":1},{"DestinationName":"near","Datacenter":"dc1","LocalBindPort":2},
      ... {"DestinationName":"far","Datacenter":"dc2","LocalBindPort":3},{"DestinationName":"q","DestinationType":"prepared_query","LocalBindPort":4}]}}
    get $(b)/services?name=p | 200 connect-proxy
    watch $(b)/dependencies?service=ui&depth=1
    PUT /v1/config {"Kind":"service-intentions","Name":"db","Sources":[{"Name":"ui","Action":"allow"}]}
    receive watch
      == /Edges/*/* [["ui","db",false,"allow"],["ui","near",false,"deny"]]
    PUT /v1/config {"Kind":"service-defaults","Name":"near","Protocol":"http"}
    PUT /v1/config {"Kind":"service-intentions","Name":"near","Sources":[{"Name":"ui","Permissions":[{"Action":"allow","HTTP":{"PathExact":"/"}}]}]}
    as $(some)
    graph service=ui&depth=1 | "ui","db","near" | 0 | false
      == /Edges/*/Intention ["unknown","l7"]
    as $(root)

    # Keys are listed by level. Only changes below the prefix wake a query.
    for key a/ | a/f/1 | a/f/2 | a/g | a/g2 | a/h/1 | a/i
      PUT /v1/kv/$(key) abc
    end
    PUT /v1/session/create {"Node":"n1"}
      let other /ID
    PUT /v1/session/create {"Node":"x1","Name":"job","NodeChecks":[]}
      let s /ID
    on n3
    watch $(b)/kv?prefix=a/
    PUT /v1/kv/a
    PUT /v1/kv/b?acquire=$(other)
    GET $(b)/kv?prefix=a/&index=$(index)&wait=50ms
      range @X-Consul-Index $(index)
    PUT /v1/kv/a/g?acquire=$(s)&flags=7 v
    receive watch
      = /Items/2 {"Key":"a/g","Size":1,"Flags":7,"Session":"$(s)"}
      range /Items/2/ModifyIndex $(add $(index) | 2) 1e18
    watch $(b)/locks?session=$(s)
    PUT /v1/kv/a/i?acquire=$(s)
    receive watch
      <> /Items [{"Key":"a/g","Session":"$(s)","LockIndex":1},{"Key":"a/i"}]
    on nodes
    var field Key
    pages kv?prefix=a/&limit=4 | "a/","a/f/","a/g","a/g2" | "a/h/","a/i"
      == /Items/*/Folder [true,false]
    GET $(b)/kv-usage?prefix=a/
      == . {"Keys":7,"Bytes":16,"Locked":2}
    as $(some)
    pages kv?prefix=a/&limit=2 | "a/","a/f/" | "a/g2","a/i"
    GET $(b)/kv-usage?prefix=a/
      == . {"Keys":5,"Bytes":12,"Locked":1}
    list locks?session=$(s) | "a/i"
      == @X-Consul-Results-Filtered-By-ACLs "true"
    var field Locks
    list sessions?limit=1 | 1
    as $(root)
    for query node=X1 | q=x1 | q=job | q=$(s)
      list sessions?$(query) | 2
    end
    for route sessions | locks | tokens
      GET $(b)/$(route)?limit=1
        len /Items 1
        ~ /Next .
    end
    on n3
    watch $(b)/sessions?
    PUT /v1/session/create
    receive watch
      len /Items 3

    # ACL objects are searched by their names and links, never by secret.
    PUT /v1/acl/policy {"Name":"zp","Description":"about"}
      let policy /ID
    PUT /v1/acl/role {"Name":"zr","Description":"about","Policies":[{"Name":"zp"}]}
      let role /ID
    PUT /v1/acl/token {"Description":"about","Policies":[{"Name":"zp"}],"Roles":[{"Name":"zr"}],"ServiceIdentities":[{"ServiceName":"zs"}],
      ... "NodeIdentities":[{"NodeName":"zn","Datacenter":"dc1"}]}
      let secret /SecretID
    PUT /v1/acl/token?ns=a {"Description":"about a"}
    var field Description
    for query tokens?q=ABOUT | tokens?q=zp | tokens?q=zr | tokens?q=zs | tokens?q=zn | tokens?policy=$(policy) | tokens?role=$(role)
        ... | roles?q=zp | roles?policy=$(policy) | policies?q=zp | policies?q=$(policy)
      list $(query) | "about"
        !~ . $(secret)
    end
    list tokens?q=$(secret)
    list tokens?ns=a | "about a"
      = /Items/0 {"Namespace":"a","SecretID":"<hidden>"}
    for object policy/$(policy) | role/$(role)
      watch $(b)/tokens?
      PUT /v1/acl/$(object) {"Name":"renamed"}
      receive watch
        ~ . renamed
    end
    PUT /v1/acl/role {"Name":"second"}
    var field Name
    pages roles?limit=1 | "renamed" | "second"
