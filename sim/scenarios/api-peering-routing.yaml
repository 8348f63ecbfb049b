# Cluster peering: the exporter's routing, lost peers, and the lifetime of tokens (docs/guides/peering.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-peering-routing, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set dc2-n1 primary_datacenter dc2
    define generate
      on nodes
      POST /v1/peering/token {"PeerName":"far"$(1)}
        ~ @Konsul-Warning does not verify its clients
        let t /PeeringToken
    end
    define establish
      on dc2-n1
      POST /v1/peering/establish {"PeerName":"near","PeeringToken":"$(t)"}
        < $(1)
    end

    # A token expires, and does not outlast a restore, which would undo its use.
    for ttl -1s | 8761h | soon
      POST /v1/peering/token {"PeerName":"far","TTL":"$(ttl)"}
        < 400 TTL
    end
    generate ,"TTL":"3s"
    GET /v1/peering/far
      ~ /TokenExpirationTime ^\d{4}-
    sleep 3s
    GET /v1/peering/far
      = . {"State":"PENDING","TokenExpirationTime":null}
      ~ /Error has expired
    establish 400 has expired
    generate
    GET /v1/snapshot
      let saved .
    establish 200
    DELETE /v1/peering/near
    on leader
    PUT /v1/snapshot $(saved)
    establish 400 older than a restore
    generate
    establish 200

    # dc2 exports a name that only its router defines. Its targets are reached, but not listed.
    define entry
      PUT /v1/config {"Kind":"$(1)","Name":"$(2)",$(3)}
    end
    entry proxy-defaults | global | "Config":{"protocol":"http"}
    PUT /v1/namespace {"Name":"team"}
    for name blue | green | hidden
      PUT /v1/catalog/register?ns=team {"Node":"h","Address":"192.0.2.1","Service":{"Service":"$(name)","Port":80,"Connect":{"Native":true}}}
    end
    entry service-resolver | blue | "Namespace":"team","Subsets":{"v1":{"OnlyPassing":true}},"Meta":{"a":"hidden"}
    entry service-splitter | blue | "Namespace":"team","Splits":{"Weight":100,"Service":"hidden"}
    entry service-splitter | api | "Splits":{"Weight":100,"Service":"green","Namespace":"team"}
    entry service-router | api | "Routes":{"Match":{"HTTP":{"PathPrefix":"/b"}},"Destination":{"Service":"blue","Namespace":"team","ServiceSubset":"v1"}}
    entry service-resolver | typo | "Failover":{"*":{"Targets":[{"Peer":"near"},{"Peer":"naer"}]}}
      ~ @Konsul-Warning Peer "naer" has no effect in dc2
    entry exported-services | default | "Services":{"Name":"api","Consumers":[{"Peer":"near"},{"Peer":"naer"}]}
      ~ @Konsul-Warning Peer "naer" has no effect in dc2
    DELETE /v1/config/service-resolver/typo
    entry exported-services | default | "Services":{"Name":"$(any api | *)","Consumers":{"Peer":"near"}}
      == @Konsul-Warning null
    define exported
      on dc2-n1
      GET /v1/mesh/service-config/$(1)?ns=team
        = /ExportedTo [$(2)]
      on nodes
      within 20s GET /v1/health/connect/$(1)?ns=team&peer=far
        len . $(3) $(3)
    end
    exported blue | "near" | 1
    exported green | "near" | 1
    exported hidden | $() | 0
    disturb
    within 60s GET /v1/mesh/peers
      = /0/Imported [{"Name":"api","InMesh":true,"Routed":true}]
    GET /v1/health/service/blue?ns=team&peer=far
      == . []
    GET /v1/discovery-chain/api?peer=far&override-protocol=http
      = /Chain {"Protocol":"http","StartNode":"router:api.default.default.external.far"}
      <> /Chain/Targets/*/ID ["v1.blue.team.default.external.far","green.team.default.external.far"]
      !~ . hidden

    # A local redirect enters at the peer's router, if its protocol and the caller's token allow that.
    entry service-resolver | alias | "Redirect":{"Service":"api","Peer":"far"}
    GET /v1/discovery-chain/alias
      == /Chain/Targets/*/ID ["api.default.default.external.far"]
    entry service-defaults | alias | "Protocol":"http"
    token reader service "alias" { policy = "read" }
    as $(reader)
    for path alias | api?peer=far&override-protocol=http
      GET /v1/discovery-chain/$(path)
        !~ . blue|green
    end
    as $(root)
    GET /v1/discovery-chain/alias
      ~ /Chain/StartNode ^router:api
      let index @X-Consul-Index
    open w GET /v1/discovery-chain/alias?index=$(index)
    on dc2-n1
    GET /v1/mesh/service-config/blue?ns=team
      let index @X-Consul-Index
    open own GET /v1/mesh/service-config/blue?ns=team&index=$(index)
    DELETE /v1/config/service-router/api
    receive own 2s
      !~ . ExportedTo
    receive w 15s
      ~ /Chain/StartNode ^splitter:api
    exported blue | $() | 0

    # A peer's entries cannot lead anywhere but to that peer.
    on dc2-n1
    DELETE /v1/config/service-splitter/api
    entry service-resolver | api | "Redirect":{"Service":"alias","Peer":"near"}
    on nodes
    within 15s GET /v1/discovery-chain/alias
      == /Chain/Targets/*/ID ["alias.default.default.external.far"]

    # Queries use the instances of a lost peer only if they find no others.
    on dc2-n1
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1","Service":{"Service":"db"}}
    entry exported-services | default | "Services":{"Name":"db","Consumers":{"Peer":"near"}}
    on nodes
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.2","Service":{"Service":"spare"}}
    POST /v1/query {"Name":"first","Service":{"Service":"db","Peer":"far","Failover":{"Targets":[{"Service":"spare"}]}}}
    POST /v1/query {"Name":"second","Service":{"Service":"db","Failover":{"Targets":[{"Peer":"far"},{"Service":"spare"}]}}}
    define finds
      for query first | second
        within 90s GET /v1/query/$(query)/execute
          == /Nodes/*/Service/Service ["$(1)"]
      end
    end
    finds db
    isolate dc2-n1
    finds spare
    GET /v1/mesh/peers
      == /0/Disconnected true
    PUT /v1/catalog/deregister {"Node":"h"}
    finds db
    heal dc2-n1
