# Prepared queries: definitions, filters, templates, permissions, ordering and failover (docs/reference/api/query.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-queries, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}, {name: dc3, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all acl.enabled true
    set all acl.tokens.default $(root)
    define create
      POST /v1/query {$(1)}
        let id /ID
    end
    define refuse
      POST /v1/query {$(1)}
        < $(2)
      PUT /v1/query/$(q) {$(1)}
        < $(2)
    end
    define instance
      PUT /v1/catalog/register {"Node":"h$(1)","Address":"192.0.2.$(1)","NodeMeta":{"n":"$(1)"},"Check":{"Name":"c","Status":"$(2)"},
      ... "Service":{"Service":"web","Meta":{"s":"$(1)"}$(3)}}
    end
    var web "Service":{"Service":"web"}
    var prefix "Template":{"Type":"name_prefix_match"}
    var unknown 00000000-0000-0000-0000-000000000001
    instance 1 | passing | ,"Tags":["a","b"]
    instance 2 | warning | ,"Tags":["A"],"Connect":{"Native":true}
    instance 3 | critical
    instance 4 | passing
    PUT /v1/session/create {"Node":"h1","NodeChecks":["c"]}
      let session /ID
    create "Session":"$(session)",$(web)
    var unnamed $(id)
    create "Name":"q",$(web)
    var q $(id)
    var fields {"Service":"~","SamenessGroup":"~","Peer":"~","Near":"~","OnlyPassing":true,"Connect":true,"IgnoreCheckIDs":["~"],"Tags":["","~"],
    ... "NodeMeta":{"k":"~"},"ServiceMeta":{"k":"~"},"Failover":{"NearestN":2,"Datacenters":["~"],"Targets":[{"Peer":"~","Datacenter":"~"}]}}
    var full "Name":"geo-",$(prefix),"DNS":{"TTL":"0s"},"Service":$(replace $(fields) | ~ | ${name.suffix})
    create $(full)
    var geo $(id)
    disturb

    # Invalid definitions change nothing.
    GET /v1/query
      len . 3
      let before .
    refuse $(web) | 500 Must be bound to a session
    refuse "Name":"x" | 500 Must provide a Service name
    refuse "Name":"$(times 256 | x)",$(web) | 500 longer than 255
    refuse "Name":"GEO-",$(web) | 500 aliases an existing query name
    refuse "Name":"$(geo)",$(web) | 500 aliases an existing query ID
    refuse "Session":"$(any x | $(unknown))",$(web) | 500 invalid session
    refuse "Name":"x","Token":"<hidden>",$(web) | 500 redacted token
    refuse "Name":"x","DNS":{"TTL":"x"},$(web) | 500 Bad DNS TTL
    refuse "Name":"x","DNS":{"TTL":"-1ns"},$(web) | 500 must be >=0
    refuse "Name":"x","Service":{"Service":"x","NodeMeta":{"":""}} | 500 blank
    refuse "Nome":"x" | 400 Nome
    refuse "Service":{"Failover":{"Targets":[{"Odd":1}]}} | 400 Odd
    refuse "Service":{"Failover":{"Targets":1}} | 400 Targets
    refuse "Name":"$(times 65525 | x)" | 500 longer than 255
    refuse "Name":"$(times 65526 | x)" | 413 65537 > 65536
    refuse "Template":{"Type":"x"},$(web) | 500 Bad Template.Type
    refuse "Template":{"Type":"name_prefix_match","Regexp":"["},$(web) | 500 Bad Regexp
    refuse $(prefix),"Service":{"Service":"${name.full"} | 500 } is missing
    refuse $(prefix),"Service":{"Service":"x","Tags":["","${match(1}"]} | 500 Service.Tags[1]: unknown variable
    refuse $(prefix),"Service":{"Service":"x","ServiceMeta":{"k":"${match(x)}"}} | 500 ServiceMeta[k]: match() takes a number
    POST /v1/query {"ID":"$(unknown)","Name":"x",$(web)}
      < 500 ID must be empty
    for id x | $(unknown)
      PUT /v1/query/$(id) {"Name":"x",$(web)}
        < 500
        ~ . must be 36|non-existent prepared query: '$(unknown)
      DELETE /v1/query/$(id)
        < 500
        ~ . must be 36|non-existent prepared query: '$(unknown)
    end
    GET /v1/query/q
      < 500 must be 36
    for path $(unknown) | qq/execute | geo/explain | geo-$(times 252 | x)/explain
      GET /v1/query/$(path)
        < 404 Query not found
    end
    GET /v1/query
      == . $(before)

    # Templates render every string. An exact name wins, then the longest prefix.
    GET /v1/query/$(geo)
      = . [{"ID":"$(geo)",$(full)}]
    GET /v1/query/GEO-db/explain
      == /Query/Service $(replace $(fields) | ~ | db)
    GET /v1/query/$(geo)/execute
      < 500 only be resolved up by name
    create "Name":"geo-x","Template":{"Type":"name_prefix_match","Regexp":"x-(.)(.)","RemoveEmptyTags":true},"Service":{"Service":"<${ name.full }>$",
    ... "Tags":["${name.prefix}","${match(0)}","${match(2)}${match(1)}","${match(3)}","${agent.segment}","$${a}"]}
    create "Name":"geo-x-a",$(web)
    GET /v1/query/geo-x-ab/explain
      = /Query/Service {"Service":"<geo-x-ab>$","Tags":["geo-x","x-ab","ba","${a}"]}
    GET /v1/query/geo-x-a/explain
      = . {"Query":{"ID":"$(id)"},"KnownLeader":true}
    PUT /v1/query/$(id) {"Name":"$(times 255 | x)",$(web)}
    refuse "Name":"$(times 255 | X)",$(web) | 500 aliases
    GET /v1/query/$(times 255 | x)/execute
    GET /v1/query/geo-x-a/explain
      = /Query/Service/Tags ["geo-x","${a}"]
    create $(prefix),"Service":{"Service":"${name.full}"},"DNS":{"TTL":"1m"}
    refuse $(prefix),$(web) | 500 empty name already exists
    create "Session":"$(session)",$(web)
    within 2s dig _web._tcp.query.consul A
      ~ /Answer ^\[("\S+ 60 A 192.0.2.[124]",?){3}\]$

    # Filters: SERVICE FIELDS | NODES | PARAMETERS
    define selects
      PUT /v1/query/$(q) {"Name":"q","DNS":{"TTL":"3s"},"Service":{"Service":"web",$(1)}}
      GET /v1/query/$(any Q | $(q))/execute$(3)
        <> /Nodes/*/Node/Node [$(2)]
    end
    selects "OnlyPassing":true | "h1","h4" | ?limit=0
    selects "Tags":["a"] | "h1","h2" | ?limit=3
    selects "Tags":["a","!B"] | "h2"
    selects "NodeMeta":{"n":"4"} | "h4"
    selects "ServiceMeta":{"s":"2"} | "h2"
    selects "Connect":true | "h2"
    selects "Connect":true,"OnlyPassing":true
    selects "Tags":null | "h2" | ?connect=true
    for none "ServiceMeta":{"x":""} | "Peer":"p" | "SamenessGroup":"g"
      selects $(none)
      on leader
      dig q.query.consul A
        = /Code 3
      on nodes
    end
    selects "Tags":["none"]
      = . {"Service":"web","Nodes":[],"DNS":{"TTL":"3s"},"Datacenter":"dc1","PeerName":"","Failovers":0,"Index":0,"KnownLeader":true,
      ... "ConsistencyLevel":"leader","NotModified":false,"Backend":0,"ResultsFilteredByACLs":false}
    selects "IgnoreCheckIDs":["c"] | "h1","h2","h3","h4"
    within 2s dig +tcp q.query.consul A
      len /Answer 4
    repeat 3
      GET /v1/query/q/execute?limit=$(i)
        len /Nodes $(i)
    end
    GET /v1/query/q/execute?limit=x
      < 400

    # Many queries for one service keep their own results.
    on leader
    create "Name":"not-",$(prefix),"Service":{"Service":"web","Tags":["b","!${name.suffix}"]}
    repeat 70
      GET /v1/query/not-$(i)/execute
        = /Nodes/*/Node/Node ["h1"]
    end
    GET /v1/query/not-a/execute
      == /Nodes []
    DELETE /v1/query/$(id)
    on nodes

    # Near sorts by round-trip time. The node itself is first, and nodes without a coordinate are last.
    repeat 3
      PUT /v1/coordinate/update {"Node":"h$(i)","Coord":{"Vec":[0.0$(i),0,0,0,0,0,0,0],"Error":1}}
    end
    selects "IgnoreCheckIDs":["c"],"Near":"h3" | "h3","h2" | ?limit=2
    selects "Near":"h1" | "h4" | ?near=h4&limit=1
    selects "IgnoreCheckIDs":["c"],"Near":"_ip" | "h1","h2","h3","h4"
    GET /v1/query/q/execute
      > X-Forwarded-For: 192.0.2.3 , 192.0.2.1
      = /Nodes/*/Node/Node ["h3","h2","h1","h4"]
    on leader
    for host 1 | 2 | 3 | 1 | 2 | 3
      dig q.query.consul A 512 0008000800012000c000020$(host)
        = . {"Answer":[$(times 3 | "q.query.consul. 3 A 192.0.2.#" | ,)],"Extra":[". 0 OPT 1232 0008000800012020c000020$(host)"]}
    end
    for edns $() | 512 | 512 0008000400010000
      dig q.query.consul A $(edns)
        len /Answer 3
    end
    on nodes

    # Definitions need query permissions, unless they are unnamed. A stored token is hidden and replaces the caller's.
    token owner query "q" { policy = "write" } query "geo-" { policy = "read" }
    token narrow service "web" { policy = "read" } node "h2" { policy = "read" }
    as $(owner)
    selects "Tags":[]
      = @X-Consul-Results-Filtered-By-ACLs "true"
    PUT /v1/query/$(q) {"Name":"q","Token":"$(narrow)",$(web)}
    for connect false | true
      GET /v1/query/q/execute?limit=1&connect=$(connect)
        = /Nodes/*/Node/Node ["h2"]
    end
    GET /v1/query
      <> . [{"Name":"q","Token":"<hidden>"},{"Name":"geo-","Token":""}]
    for path $(q) | q/explain
      GET /v1/query/$(path)
        ~ . hidden
    end
    GET /v1/query/$(unnamed)
    refuse "Name":"other",$(web) | 403 query:write
    refuse $(prefix),$(web) | 403 query:write
    PUT /v1/query/$(geo) {"Name":"q",$(web)}
      < 403
    DELETE /v1/query/$(geo)
      < 403
    as $(narrow)
    for path $(q) | q/explain
      GET /v1/query/$(path)
        < 403 query:read
    end
    as $(root)
    GET /v1/query/$(q)
      = /0/Token $(narrow)

    # Queries end with their session, which wakes blocking queries.
    GET /v1/query
      let index @X-Consul-Index
    open list GET /v1/query?index=$(index)
    open one GET /v1/query/$(unnamed)?index=$(index)
    receive one
      < 0 pending
    PUT /v1/session/destroy/$(session)
    receive one
      < 404
    receive list
      len . 5
    DELETE /v1/query/$(geo)
    GET /v1/query/geo-db/explain
      == /Query/Name ""

    # A query belongs to one namespace, whose administrator cannot read its token.
    PUT /v1/namespace {"Name":"team"}
    POST /v1/query?ns=default {"Name":"q","Service":{"Service":"web","Namespace":"team"}}
      < 400 its own namespace
    create "Name":"q","Token":"$(root)","Service":{"Service":"web","Namespace":"team","Failover":{"Datacenters":["dc2"]}}
    within 10s PUT /v1/catalog/register?dc=dc2&ns=team {"Node":"t","Address":"192.0.2.8","Service":{"Service":"web"}}
    GET /v1/query?ns=team
      = /*/Token ["$(root)"]
    PUT /v1/acl/token?ns=team {"Policies":[{"Name":"namespace-management"}]}
      let admin /SecretID
    as $(admin)
    GET /v1/query
      = /*/Token ["<hidden>"]
    GET /v1/query/q/execute
      = . {"Namespace":"team","Datacenter":"dc2","Nodes":[{"Node":{"Node":"t"}}]}
    as $(root)

    # Failover tries each known datacenter once, and only without local results.
    within 10s PUT /v1/catalog/register?dc=dc3 {"Node":"r","Address":"192.0.2.9","Service":{"Service":"web","Tags":["far","b"]}}
    selects "Tags":["b"],"Failover":{"NearestN":2} | "h1"
      = . {"Datacenter":"dc1","Failovers":0}
    selects "Tags":["none"],"Failover":{"NearestN":1}
      = /Failovers 1
    selects "Tags":["far"],"Failover":{"NearestN":9} | "r" | ?dc=dc1&near=h1&ns=default&failovers=7
      range /Failovers 1 2
    selects "Tags":["far"],"Failover":{"Datacenters":["dc9","dc1","DC2","dc2"],"Targets":[{"Peer":"p"},{"Datacenter":"dc3"}]} | "r"
      = . {"Datacenter":"dc3","Failovers":3}
    on a1
    repeat 2
      within 2s dig q.query.consul SRV
        = /Extra ["r.node.dc3.consul. 3 A 192.0.2.9"]
    end
    instance 4 | passing | ,"Tags":["far"]
    within 2s dig q.query.consul A
      = /Answer ["q.query.consul. 3 A 192.0.2.4"]
    instance 4 | critical
    isolate dc2-n1
    GET /v1/query/q/execute
      = . {"Datacenter":"dc3","Failovers":3}
      range elapsed 0 3000
    selects "Tags":["none"],"Failover":{"Datacenters":["dc3","dc2"]} | $() | $(any ?pretty | $())
      = /Failovers 2
    heal dc2-n1
