# Catalog and health lists: filters, permissions, ordering and blocking (docs/reference/api/health.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-catalog-reads, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define host
      PUT /v1/catalog/register {"Node":"h$(1)","Address":"192.0.2.$(1)","NodeMeta":{"rack":"$(2)","a-b":"c"},"TaggedAddresses":{"wan":"w"}}
    end
    define put
      PUT /v1/catalog/register {"Node":"h$(1)","SkipNodeUpdate":true,$(2)}
    end
    define instance
      put $(1) | "Service":{"Service":"$(2)","Port":80,$(4)},"Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)"}
    end
    define lists
      GET /v1/$(1)
        == $(2) $(3)
    end
    host 1 | a
    host 2 | a
    host 3 | b
    instance 1 | web | passing | "Tags":["x","y"],"Meta":{"v":"1"},"Address":"2001:db8::1"
    instance 2 | web | warning | "Tags":["x"],"Connect":{"Native":true}
    instance 3 | web | passing | "Tags":["z"]
    instance 1 | db | critical | "Kind":"connect-proxy","Proxy":{"DestinationServiceName":"WEB"}
    put 3 | "Check":{"Name":"disk"}
    token narrow service "web" { policy = "read" } node "h1" { policy = "read" }
    token wide service "web" { policy = "read" } node_prefix "" { policy = "read" }
    disturb

    # Instance lists share their filters.
    define instances
      lists catalog/service/web?$(1) | /*/Node | [$(2)]
      lists health/service/WEB?$(1) | /*/Node/Node | [$(2)]
      lists discovery/prometheus?service=web&$(1) | /*/labels/__meta_consul_node | [$(2)]
    end
    instances tag=X | "h1","h2"
    instances tag=x&tag=y | "h1"
    instances node-meta=rack:b&node-meta=a-b:c | "h3"
    instances node-meta=none:
    for value $() | 1 | t | TRUE
      lists health/service/web?passing=$(value) | /*/Node/Node | ["h1"]
    end
    for value 0 | f | false
      lists health/service/web?passing=$(value) | /*/Checks/*/CheckID | [["web"],["web"],["disk","web"]]
    end
    lists catalog/service/web?filter=ServiceMeta.v==1 | /*/ServicePort | [80]
    lists health/service/web?filter=Checks.Status==warning | /*/Node/Node | ["h2"]
    lists catalog/connect/web | /*/ServiceID | ["db","web"]
    lists health/checks/web?node-meta=rack:a&filter=Status==passing | /*/Node | ["h1"]
    lists health/node/H1?filter=Status==critical | /*/CheckID | ["db"]
    lists health/state/critical?node-meta=a-b:c | /*/CheckID | ["db","disk"]
    lists health/state/any?node-meta=rack:b | /*/CheckID | ["disk","web"]
    lists catalog/nodes?node-meta=rack:a&filter=Node!=h1 | /*/Node | ["h2"]
    lists catalog/node-services/h1?filter=ID==db | /Services/*/ID | ["db"]
    lists catalog/node-services/none | . | {"Node":null,"Services":null}
    lists catalog/services | . | {"consul":[],"db":[],"web":["x","y","z"]}
    lists catalog/services?node-meta=rack:b | . | {"web":["z"]}
    lists catalog/services?filter=Node==h2 | . | {"web":["x"]}
    lists catalog/datacenters | . | ["dc1"]
    lists health/service/$(times 600 | x) | . | []
    var at filter=$(url ServiceAddress=="2001:db8::1")
    lists catalog/services?$(at) | . | {"web":["x","y"]}
    lists catalog/services?$(at)&node-meta=rack:b | . | {}
    for path catalog/service | catalog/node | health/service | health/checks | health/node | health/state | health/explain
      GET /v1/$(path)/
        < 400 Missing
      GET /v1/$(path)/x?filter=Odd==1
        < 500 Selector "Odd"
    end
    GET /v1/health/service/web?passing=no
      < 400 Invalid value

    # Prometheus targets and usage counts.
    lists discovery/prometheus?filter=Service.Meta.v==1 | . | [{"targets":["[2001:db8::1]:80"],"labels":$(replace {"~address":"192.0.2.1","~dc":"dc1",
    ... "~health":"passing","~metadata_rack":"a","~metadata_a_b":"c","~node":"h1","~service":"web","~service_address":"2001:db8::1","~service_id":"web",
    ... "~service_metadata_v":"1","~service_port":"80","~tagged_address_wan":"w","~tags":",x,y,"} | ~ | __meta_consul_)}]
    put 1 | "Check":{"Name":"_service_maintenance:db","ServiceID":"db"}
    put 3 | "Check":{"Name":"load","Status":"warning"}
    lists discovery/prometheus?node-meta=a-b:c | /*/labels/__meta_consul_health | ["maintenance","passing","warning","critical"]
      = /3/targets ["192.0.2.3:80"]
    within 5s GET /v1/operator/usage
      = . {"KnownLeader":true,"Usage":{"dc1":{"Nodes":7,"Services":3,"ServiceInstances":7,"BillableServiceInstances":3,
      ... "ConnectServiceInstances":{"connect-native":1,"connect-proxy":1,"mesh-gateway":0}}}}

    # Results are filtered by node:read and service:read, and a filter reveals nothing about hidden nodes.
    as $(narrow)
    instances tag=x | "h1"
      = @X-Consul-Results-Filtered-By-ACLs "true"
    lists health/state/any | /*/CheckID | ["web"]
    lists catalog/nodes | /*/Node | ["h1"]
    lists catalog/node/h1 | /Services/*/ID | ["web"]
    lists catalog/node/h2 | . | null
    lists catalog/connect/web | . | []
    lists catalog/services?node-meta=rack:b | . | {}
    for host 2 | 9
      lists catalog/nodes?filter=$(url Address=="192.0.2.$(host)") | . | []
        = @X-Consul-Results-Filtered-By-ACLs "true"
    end
    as $(wide)
    instances tag=x | "h1","h2"
      == @X-Consul-Results-Filtered-By-ACLs null
    lists health/state/critical?node-meta=a-b:c | /*/CheckID | ["disk"]
    for query node-meta=rack:b | $(at)
      lists catalog/services?$(query) | @X-Consul-Results-Filtered-By-ACLs | "true"
    end
    as $(root)

    # near sorts by round-trip time, and puts nodes without a coordinate last.
    for n 2 | 3
      PUT /v1/coordinate/update {"Node":"h$(n)","Coord":{"Vec":[0.0$(n),0,0,0,0,0,0,0],"Error":1}}
    end
    for path catalog/nodes?node-meta=a-b:c | catalog/service/web?pretty | health/state/any?filter=CheckID==web
      lists $(path)&near=h3 | /*/Node | ["h3","h2","h1"]
      lists $(path)&near=none | /*/Node | ["h1","h2","h3"]
    end

    # A blocking query wakes with the new result.
    define watch
      GET /v1/$(2)
        let index @X-Consul-Index
      open $(1) GET /v1/$(2)&index=$(index)
      receive $(1) 50ms
        < 0 pending
    end
    define woke
      receive $(1) 2s
        == $(2) $(3)
    end
    watch catalog | catalog/service/web?node-meta=rack:b
    watch health | health/service/web?passing&tag=x
    watch state | health/state/warning?pretty
    watch targets | discovery/prometheus?passing&tag=x
    instance 2 | web | passing | "Tags":["x"],"Connect":{"Native":true}
    woke health | /*/Node/Node | ["h1","h2"]
    woke state | /*/CheckID | ["load"]
    woke targets | /*/labels/__meta_consul_node | ["h1","h2"]
    receive catalog
      < 0 pending
    watch names | catalog/services?node-meta=rack:b
    watch state | health/state/passing?node-meta=rack:b
    watch nodes | catalog/nodes?node-meta=rack:b
    watch node | catalog/node/h2?pretty
    host 2 | b
    for name catalog | state | nodes
      woke $(name) | /*/Node | ["h2","h3"]
    end
    woke names | . | {"web":["x","z"]}
    woke node | /Node/Meta/rack | b
    watch checks | health/checks/web?pretty
    put 1 | "Check":{"Name":"web","ServiceID":"db"}
    woke checks | /*/Node | ["h2","h3"]
    watch health | health/service/web?tag=z
    PUT /v1/catalog/deregister {"Node":"h3","CheckID":"disk"}
    woke health | /0/Checks/*/CheckID | ["load","web"]
    watch last | health/service/db?pretty
    watch names | catalog/services?pretty
    watch address | catalog/services?$(at)
    watch catalog | catalog/service/web?tag=x
    PUT /v1/catalog/deregister {"Node":"h1"}
    woke last | . | []
    woke names | . | {"consul":[],"web":["x","z"]}
    woke address | . | {}
    woke catalog | /*/Node | ["h2"]

    # Indexed lookups find later registrations, and a node can be watched by its ID.
    var id 00000000-0000-0000-0000-000000000004
    watch node | catalog/node/$(id)?pretty
    watch nodes | catalog/nodes?filter=$(url Address=="192.0.2.4")
    watch address | catalog/services?$(at)
    watch connect | catalog/connect/app?pretty
    PUT /v1/catalog/register {"ID":"$(id)","Node":"h4","Address":"192.0.2.4","Service":{"Service":"app","Address":"2001:db8::1","Connect":{"Native":true}}}
    woke node | /Services/*/ID | ["app"]
    woke nodes | /*/Node | ["h4"]
    woke address | . | {"app":[]}
    woke connect | /*/Node | ["h4"]
    token most service_prefix "" { policy = "read" } service "db" { policy = "deny" } node_prefix "" { policy = "read" }
    as $(most)
    lists catalog/services?node-meta=rack:b | . | {"web":["x","z"]}
      ~ . ^[^:]*:[^:]*$
    as $(root)

    # The leader restores the entries of servers and agents.
    for name n2 | a1
      PUT /v1/catalog/deregister {"Node":"$(name)"}
      within 70s GET /v1/health/node/$(name)
        = . [{"CheckID":"serfHealth","Status":"passing","Output":"Agent alive and reachable"}]
    end
    PUT /v1/catalog/register {"Node":"n2","Address":"192.0.2.9"}
    within 1s GET /v1/catalog/node/n2
      = /Node {"Address":"$(ip n2)","TaggedAddresses":{"lan":"$(ip n2)","wan":"$(ip n2)","lan_ipv4":"$(ip n2)","wan_ipv4":"$(ip n2)"}}
      = /Services/*/ID ["consul"]

    # A failed agent turns critical, and is removed once it is forced to leave.
    kill a1
    within 60s lists health/node/a1 | /*/Status | ["critical"]
    PUT /v1/agent/force-leave/a1
    within 30s lists catalog/node/a1 | . | null
    start a1
