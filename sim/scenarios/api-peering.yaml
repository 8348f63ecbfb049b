# Cluster peering: tokens, exports, imported reads, ACLs, DNS and prepared queries (docs/reference/api/peering.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-peering, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}, {name: dc3, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    # dc1 is independent. dc2 and dc3 claim the same trust domain.
    set all acl.enabled true
    set all acl.tokens.dns $(root)
    set all primary_datacenter dc1
    set dc2-n1 primary_datacenter dc2
    set dc3-n1 primary_datacenter dc3
    set dc2-n1 connect.ca_config {"ClusterID":"11111111-2222-3333-4444-555555555555"}
    set dc3-n1 connect.ca_config {"ClusterID":"11111111-2222-3333-4444-555555555555"}
    define generate
      on $(1)
      POST /v1/peering/token {"PeerName":"$(2)"$(3)}
        let t /PeeringToken
    end
    define establish
      on $(1)
      POST /v1/peering/establish {"PeerName":"$(2)","PeeringToken":"$(t)"}
        < $(3)
    end
    define state
      on $(1)
      within 70s GET /v1/peering/$(2)
        == /State $(3)
    end
    define service
      PUT /v1/catalog/register$(3) {"Node":"h","Address":"192.0.2.1","Service":{"Service":"$(1)","Port":80$(2)}}
    end
    define export
      PUT /v1/config {"Kind":"exported-services","Name":"default","Services":[$(1)]}
    end
    define imports
      on $(1)
      within 15s GET /v1/catalog/services?peer=$(2)
        == . $(3)
    end

    for path peerings | mesh/peers | exported-services | health/service/consul?peer=b
      GET /v1/$(path)
        == . []
    end
    GET /v1/peering/b
      < 404
    for body $() | "PeerName":"B" | "PeerName":"token" | "PeerName":"b","Partition":"p" | "PeerName":"b","Other":1 | "PeerName":"b","ServerExternalAddresses":["h"]
      POST /v1/peering/token {$(body)}
        < 400
    end
    for path catalog/nodes | kv/a | health/kind/connect-proxy
      GET /v1/$(path)?peer=b
        < 400 peer
    end

    # A malformed handshake ends its connection.
    on servers
    for rest 2S$(times 36 | a) | 1S$(times 36 | a)$(hex $(times 32 | 00)) | 1T$(times 200 | a) | 1S$(times 68 | a)$(hex $(times 40 | 00))
      open c tcp 8300
      send c $(hex c7)$(rest)
      receive c 2s
        ~ @Closed .
    end

    # Only the latest token counts, once, and in another cluster.
    var t e30=
    establish nodes | b | 400 not a token
    generate nodes | b | ,"ServerExternalAddresses":["$(ip n1):1"]
    establish dc2-n1 | a | 500 cannot reach
    generate nodes | b
    POST /v1/peering/token {"PeerName":"b"}
    establish dc2-n1 | a | 400 refuses the peering token
    generate nodes | b | ,"Meta":{"k":"v"}
    state nodes | b | PENDING
    echo $(unbase64 $(t))
      let secret /EstablishmentSecret
    GET /v1/peerings
      = . [{"Name":"b","Meta":{"k":"v"}}]
      !~ . $(secret)
    establish nodes | self | 400 itself
    establish dc2-n1 | a | 200
    establish dc2-n1 | a | 400 already used
    establish dc2-n1 | again | 400 already established
    establish dc3-n1 | a | 400 already used
    state nodes | b | ACTIVE
    state dc2-n1 | a | ACTIVE
    POST /v1/peering/token {"PeerName":"a"}
      < 400 delete it

    # Wildcards leave out proxies, gateways and servers. Checks and sidecars reveal nothing.
    PUT /v1/namespace {"Name":"team"}
    service db | $() | ?ns=team
    service hidden | $() | ?ns=team
    service web | ,"Tags":["v1"]
    service gw | ,"Kind":"mesh-gateway"
    service side | ,"Kind":"connect-proxy","Proxy":{"DestinationServiceName":"web","Config":{"a":"hidden"},"Upstreams":[{"DestinationName":"hidden","LocalBindPort":1}]}
    define check
      on dc2-n1
      PUT /v1/catalog/register {"Node":"h","SkipNodeUpdate":true,"Check":{"Name":"hidden","Output":"hidden","Status":"$(1)"}}
      on nodes
    end
    PUT /v1/config {"Kind":"service-defaults","Name":"web","Protocol":"http"}
    var a "Consumers":[{"Peer":"a"}]
    export {"Name":"*",$(a)},{"Name":"db","Namespace":"team",$(a)}
    GET /v1/exported-services
      == . [{"Service":"web","Consumers":{"Peers":["a"]}},{"Service":"db","Namespace":"team","Consumers":{"Peers":["a"]}}]
    check passing
    imports nodes | b | {"web":["v1"]}
    imports nodes | b&ns=team | {"db":[]}
    for path health/service/WEB | health/connect/web | catalog/service/web | catalog/connect/web | health/kind/mesh-gateway
      GET /v1/$(path)?peer=b
        len . 1
        ~ . "PeerName":"b"
        !~ . hidden
      GET /v1/$(path)
        == . []
    end
    for query tag=v2 | node-meta=a:b | filter=Service.Port==1 | ns=team
      GET /v1/health/service/web?peer=b&$(query)
        == . []
    end
    GET /v1/catalog/node-services/h?peer=b&ns=team
      = . {"Node":{"Node":"h"},"Services":[{"Service":"db","Namespace":"team"}]}
    GET /v1/peering/b
      = . {"Remote":{"Datacenter":"dc2"},"StreamStatus":{"ImportedServices":["web","team/db"]}}
    for name web.service.b.peer | v1.web.service.B.peer | db.service.team.ns.b.peer | web.connect.b.peer | h.node.b.peer
      dig $(name).consul A
        ~ /Answer 192.0.2.1
    end
    for name web.virtual.b | web.virtual.default.ns.b.peer
      within 5s dig $(name).consul ANY
        ~ /Answer A 2[45].*AAAA fd6b:
    end
    for name web.virtual | db.virtual.b | web.service | db.service.b.peer | web.service.c.peer | web.service.b.peer.dc1.dc | x.node.b.peer
      dig $(name).consul A
        == /Code 3
    end

    POST /v1/query {"Name":"direct","Service":{"Service":"web","Peer":"b"}}
    POST /v1/query {"Name":"over","Service":{"Service":"web","Failover":{"Targets":[{"Peer":"c"},{"Peer":"b"}]}}}
    GET /v1/query/over/execute
      = . {"PeerName":"b","Failovers":2,"Nodes":[{"Service":{"Service":"web"}}]}
    for name web.service.b.peer | over.query | direct.query
      within 2s dig $(name).consul SRV
        ~ /Answer 80 h.node.b.peer.consul
    end

    # A change of health wakes the service's queries, and not those for trust bundles.
    GET /v1/mesh/peers
      = . [{"Name":"b","Datacenter":"dc2","Imported":[{"Name":"web","Protocol":"http","InMesh":true},{"Name":"db","Namespace":"team","InMesh":false}]}]
      let peers @X-Consul-Index
    GET /v1/health/service/web?peer=b
      let index @X-Consul-Index
    open w GET /v1/health/service/web?peer=b&passing&index=$(index)$(any &cached | $())
    receive w 20s
      < 0 pending
    check critical
    receive w 2s
      == . []
    within 2s dig web.service.b.peer.consul A
      == /Code 3
    GET /v1/mesh/peers
      == @X-Consul-Index $(peers)
    check passing

    # A rule for a local name grants no access to a peer's service of that name.
    PUT /v1/namespace {"Name":"own"}
    PUT /v1/acl/token?ns=own {"ServiceIdentities":[{"ServiceName":"x"}]}
      let tenant /SecretID
    token writer service "x" { policy = "write" }
    token reader service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }
    token named service "web" { policy = "read" } node_prefix "" { policy = "read" } peering = "read"
    define sees
      as $(1)
      GET /v1/health/service/web?peer=b&ns=default
        len . $(2) $(2)
      GET /v1/mesh/peers
        len /0/Imported $(3) $(3)
    end
    for each $(tenant) | $(writer) | $(reader)
      sees $(each) | 1 | 2
      GET /v1/peerings
        < 403
    end
    sees $(named) | 0 | 0
    GET /v1/catalog/node-services/h?peer=b
      !~ . 192
    GET /v1/query/direct/execute
      == /Nodes []
    GET /v1/peerings
    DELETE /v1/peering/b
      < 403
    as $(root)

    # Imports are not exported again. A trust domain belongs to its first owner.
    service api
    export {"Name":"*","Consumers":[{"Peer":"b"},{"Peer":"c"}]}
    generate dc3-n1 | a
    establish nodes | b | 400 delete it
    establish nodes | c | 200
    imports dc3-n1 | a | {"api":[]}
    on nodes
    within 5s GET /v1/peering/c
      ~ /Error belongs to the peer b
    GET /v1/mesh/peers
      == /*/Name ["b"]
    generate dc3-n1 | twin
    establish dc2-n1 | twin | 200
    within 5s GET /v1/peering/twin
      ~ /Error belongs to this cluster
    GET /v1/mesh/peers
      == /*/Name ["a"]

    # Rotated roots and secrets, restarts and restores.
    PUT /v1/connect/ca/configuration {"Provider":"consul","Config":{"PrivateKeyType":"ec","PrivateKeyBits":384}}
    on nodes
    within 15s GET /v1/mesh/peers
      len /0/RootPEMs 2 2
    generate nodes | b
    establish dc2-n1 | a | 200
    on nodes
    disturb
    sleep 30s
    service later
    within 5s dig web.service.b.peer.consul A
      ~ /Answer 192.0.2.1
    imports dc2-n1 | a | {"api":[],"later":[]}
    imports dc3-n1 | a | {"api":[],"later":[]}
    on nodes
    GET /v1/mesh/peers
      == /*/Name ["b"]

    # An item beyond the limits is reported, and blocks no other.
    on dc2-n1
    PUT /v1/catalog/register {"Node":"large","Address":"192.0.2.2","NodeMeta":{"a":"$(times 140000 | x)"},"Service":{"Service":"large"}}
    service small
    imports nodes | b | {"small":[],"web":["v1"]}
    GET /v1/peering/b
      ~ /Error skipped.*large

    # A node whose name changes case keeps one instance.
    on dc2-n1
    PUT /v1/catalog/register {"Node":"H","Address":"192.0.2.3"}
    on nodes
    within 5s GET /v1/catalog/service/small?peer=b
      == /*/Address ["192.0.2.3"]
    within 2s dig h.node.b.peer.consul A
      ~ /Answer 192.0.2.3

    # Imports outlast a partition. What was unexported meanwhile goes afterwards.
    isolate dc2-n1
    state nodes | b | FAILING
    state dc2-n1 | a | FAILING
    export {"Name":"small",$(a)}
    imports nodes | b | {"small":[],"web":["v1"]}
    heal dc2-n1
    imports nodes | b | {"small":[]}
    GET /v1/health/kind/mesh-gateway?peer=b
      == . []

    # Either side can end it, local namesakes stay, and a terminated peering can be established again.
    service small
    GET /v1/health/service/small?peer=b
      let index @X-Consul-Index
    open d GET /v1/health/service/small?peer=b&index=$(index)
    DELETE /v1/peering/b
    receive d 1s
      == . []
    DELETE /v1/peering/c
    service web
    GET /v1/query/over/execute
      = . {"PeerName":"","Failovers":0}
    PUT /v1/catalog/deregister {"Node":"h","ServiceID":"web"}
    GET /v1/peerings
      == . []
    for other dc2-n1 | dc3-n1
      imports $(other) | a | {}
      state $(other) | a | TERMINATED
    end
    generate nodes | b
    establish dc2-n1 | a | 200
    imports dc2-n1 | a | {"api":[],"later":[],"small":[]}

    on nodes
    repeat 63
      POST /v1/peering/token {"PeerName":"p$(i)"}
    end
    POST /v1/peering/token {"PeerName":"more"}
      < 500 limit of 64
