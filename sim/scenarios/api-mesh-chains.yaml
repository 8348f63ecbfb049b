# Discovery chains, the checks on writes, and the merge of central configuration (docs/reference/api/discovery-chain.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-mesh-chains, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    define put
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
    end
    define conflict
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
        < 500 $(4)
    end
    define needed
      DELETE /v1/config/$(1)
        < 500 $(2)
        ~ . ^cannot delete config entry
    end
    var id default.default.dc1
    var tenancy "Namespace": "default", "Partition": "default", "Datacenter": "dc1"

    # A service without entries has a default chain. Overrides that change nothing leave it so.
    GET /v1/discovery-chain/web
      let plain .
      let index @X-Consul-Index
      let sni . "(web\.default\.dc1\.internal\.[0-9a-f-]{36}\.consul)"
      == /Chain {"ServiceName": "web", $(tenancy), "Default": true, "Protocol": "tcp", "StartNode": "resolver:web.$(id)",
        ... "Nodes": {"resolver:web.$(id)": {"Type": "resolver", "Name": "web.$(id)", "Resolver": {"ConnectTimeout": "5s", "Default": true,
        ... "Target": "web.$(id)"}}}, "Targets": {"web.$(id)": {"ID": "web.$(id)", "Service": "web", $(tenancy), "MeshGateway": {}, "Subset": {},
        ... "ConnectTimeout": "5s", "SNI": "$(sni)", "Name": "$(sni)"}}}
    GET /v1/discovery-chain/web?override-protocol=tcp&override-connect-timeout=5s
      == . $(plain)
    var hash none
    for x protocol=$(times 64 | p) | protocol=grpc | connect-timeout=1s | connect-timeout=2s | mesh-gateway=none | mesh-gateway=local
      GET /v1/discovery-chain/web?override-$(x)
        !~ /Chain/CustomizationHash $(hash)
        let hash /Chain/CustomizationHash ^([0-9a-f]{8})$
    end
    for x Protocol": 1 | Protocol": "$(times 65 | p)" | ConnectTimeout": "x" | MeshGateway": 1 | MeshGateway": {"Mode": "x"}
      POST /v1/discovery-chain/web {"Override$(x)}
        < 400 Override
    end
    for x discovery-chain | mesh/service-config | catalog/gateway-services | health/ingress
      GET /v1/$(x)/
        < 400 Missing
      GET /v1/$(x)/web?sameness-group=g
        < 400 not supported
    end

    # A blocked POST keeps its overrides, and ignores unrelated entries.
    open chain POST /v1/discovery-chain/web?index=$(index)&compile-dc=dc9 {"override_protocol": "grpc", "OverrideConnectTimeout": 2000000000,
      ... "OverrideMeshGateway": {"mode": "remote"}}
    put service-defaults | ext | "ExternalSNI": "ext.example", "Protocol": "tcp", "Meta": {"a": "b"}
    receive chain
      < 0 pending
    conflict service-splitter | web | "Splits": {"Weight": 100} | does not permit advanced routing or splitting behavior; service "web" has "tcp"
    put proxy-defaults | global | "Config": {"protocol": "HTTP"}, "MeshGateway": {"Mode": "local"}
    receive chain 2s
      = /Chain {"Protocol": "grpc", "Datacenter": "dc9", "Targets": {"web.default.default.dc9": {"ConnectTimeout": "2s", "MeshGateway": {"Mode": "remote"}}}}
    GET /v1/discovery-chain/ext?override-mesh-gateway=remote
      = /Chain {"ServiceMeta": {"a": "b"}, "CustomizationHash": null, "Targets": {"ext.$(id)": {"External": true, "SNI": "ext.example", "MeshGateway": null}}}

    # Intentions with permissions and ingress listeners depend on the protocol.
    var l7 "Sources": {"Name": "a", "Permissions": {"Action": "allow", "HTTP": {"PathExact": "/"}}}
    conflict service-intentions | ext | $(l7) | incompatible with L7
    put service-intentions | web | $(l7)
    needed proxy-defaults/global | incompatible with L7
    conflict service-defaults | WEB | "Protocol": "tcp" | incompatible with L7
    DELETE /v1/config/service-intentions/web
    conflict ingress-gateway | in | "Listeners": {"Port": 1, "Services": {"Name": "web"}} | listener protocol "tcp" (in ingress-gateway "in")
    put ingress-gateway | in | "Listeners": [{"Port": 1, "Services": {"Name": "ext"}}, {"Port": 2, "Protocol": "http", "Services": {"Name": "web"}},
      ... {"Port": 3, "Protocol": "grpc", "Services": {"Name": "*"}}]
    conflict terminating-gateway | in | "Services": [] | already exists
    needed proxy-defaults/global | listener protocol "http"
    conflict service-defaults | web | "Protocol": "grpc" | listener protocol "http"
    put service-defaults | ext | "ExternalSNI": "ext.example", "Protocol": "grpc"
    conflict service-splitter | ext | "Splits": {"Weight": 100} | listener protocol "tcp"
    conflict service-resolver | ext | "Subsets": {"a": {}} | cannot define subsets for external
    DELETE /v1/config/ingress-gateway/in

    # Every kind of reference protects its target.
    var to {"Service": "db", "ServiceSubset": "v1"}
    put service-resolver | db | "Subsets": {"v1": {}}
    define refers
      put $(1) | user | $(2)
      needed service-resolver/db | subset named "v1" (used by $(1) "user")
      conflict service-defaults | db | "Protocol": "grpc" | inconsistent protocols
      DELETE /v1/config/$(1)/user
    end
    refers service-resolver | "Redirect": $(to)
    refers service-resolver | "Failover": {"*": $(to)}
    refers service-resolver | "Failover": {"*": {"Targets": $(to)}}
    refers service-router | "Routes": {"Destination": $(to)}
    refers service-splitter | "Splits": [{"Weight": 100}, $(to)]
    conflict service-splitter | db | "Splits": [{"Weight": 100, "Service": "v1.db"}, $(to)] | two targets with the ID
    conflict service-router | ext | "Routes": {"Destination": $(to)} | "db" has "http" which is not "grpc", the protocol of service "ext"

    # Nested splitters are flattened, and redirects, default subsets and failovers are applied.
    put service-defaults | db | "MeshGateway": {"Mode": "remote"}
    put service-resolver | db | "DefaultSubset": "v1", "Subsets": {"v1": {"OnlyPassing": true}, "v2": {}}, "ConnectTimeout": "3s", "RequestTimeout": "4s",
      ... "LoadBalancer": {"Policy": "maglev"}, "Failover": {"v1": {"Datacenters": ["dc1", "dc2"]}, "*": {"Targets": [{"Service": "old"},
      ... {"Datacenter": "dc3"}]}}
    put service-resolver | old | "Redirect": {"Service": "new", "Datacenter": "dc4"}
    put service-resolver | web | "LoadBalancer": {"Policy": "random"}
    put service-splitter | db | "Splits": [{"Weight": 25, "RequestHeaders": {"Set": {"a": "inner"}, "Remove": ["x", "y"]}}, {"Weight": 75,
      ... "ServiceSubset": "v2"}, {"Service": "old"}]
    put service-splitter | web | "Splits": [{"Weight": 89.9}, {"Weight": 10.1, "Service": "db", "RequestHeaders": {"Set": {"a": "outer", "b": "outer"},
      ... "Remove": "x"}}]
    put service-router | web | "Routes": {"Destination": $(to)}
    conflict service-splitter | db | "Splits": {"Weight": 100, "Service": "web"} | [splitter:db.default.default -> splitter:web.default.default -> splitter:db.
    conflict service-resolver | new | "Redirect": {"Service": "old"} | circular resolver redirect
    needed proxy-defaults/global | does not permit advanced routing
    disturb
    GET /v1/discovery-chain/web
      = /Chain {"Default": null, "Protocol": "http", "StartNode": "router:web.default.default"}
      len /Chain/Nodes 6
      len /Chain/Targets 6
      = /Chain/Nodes/router:web.default.default/Routes [{"Definition": {"Destination": $(to)}, "NextNode": "resolver:v1.db.$(id)"},
        ... {"Definition": {"Match": {"HTTP": {"PathPrefix": "/"}}}, "NextNode": "splitter:web.default.default"}]
      = /Chain/Nodes/splitter:web.default.default {"LoadBalancer": null, "Splits": [{"Weight": 89.9}, {"Weight": 2.53, "NextNode": "resolver:v1.db.$(id)",
        ... "Definition": {"RequestHeaders": {"Set": {"a": "inner", "b": "outer"}, "Remove": ["x", "y"]}}}, {"Weight": 7.58}, {"Weight": null}]}
      == /Chain/Nodes/resolver:v1.db.$(id)/Resolver {"ConnectTimeout": "3s", "RequestTimeout": "4s", "Target": "v1.db.$(id)",
        ... "Failover": {"Targets": ["v1.db.default.default.dc2"]}}
      == /Chain/Nodes/resolver:v2.db.$(id)/Resolver/Failover/Targets ["new.default.default.dc4", "v2.db.default.default.dc3"]
      = /Chain/Targets/v1.db.$(id) {"ServiceSubset": "v1", "Subset": {"OnlyPassing": true}, "MeshGateway": {"Mode": "remote"}}
    GET /v1/discovery-chain/db?override-protocol=http2
      = /Chain/Nodes/splitter:db.default.default/LoadBalancer/Policy maglev
    GET /v1/discovery-chain/web?override-protocol=tcp
      = /Chain/Nodes/*/Type ["resolver"]
    GET /v1/discovery-chain/old?override-mesh-gateway=local
      = /Chain {"Default": null, "CustomizationHash": null}

    # The limits also apply to chains that a write affects indirectly.
    repeat 32
      put service-resolver | r$(i) | "Redirect": {"Service": "r$(add $(i) | 1)"}
      put service-splitter | s$(i) | "Splits": {"Weight": 100, "Service": "s$(add $(i) | 1)"}
    end
    conflict service-resolver | r33 | "Redirect": {"Service": "end"} | "r1" has more than 32 consecutive redirects
    conflict service-splitter | s33 | "Splits": {"Weight": 100} | "s1" nests more than 32 splitters
    conflict service-resolver | wide | "Failover": {"*": {"Datacenters": [$(times 1024 | "d#" | ,)]}} | more than 1024 targets

    # The registration ranks above service-defaults, which rank above proxy-defaults.
    put proxy-defaults | global | "Config": {"protocol": "http", "a": 1, "b": 1}, "MeshGateway": {"Mode": "local"}, "Mode": "direct", "Expose": {"Checks": true}
    put service-defaults | app | "Protocol": "http2", "MutualTLSMode": "strict", "MaxInboundConnections": 3, "MeshGateway": {"Mode": "remote"},
      ... "UpstreamConfig": {"Defaults": {"ConnectTimeoutMs": 5, "Limits": {"MaxConnections": 6}}, "Overrides": {"Name": "DB", "Protocol": "tcp",
      ... "MeshGateway": {"Mode": "local"}, "PassiveHealthCheck": {"Interval": "2s"}}}
    GET /v1/mesh/service-config/app?inferred=perhaps
      < 400 true or false
    GET /v1/mesh/service-config/app?upstream=ext
      == /ProxyConfig {"protocol": "http2", "a": 1, "b": 1, "max_inbound_connections": 3}
      = /UpstreamConfigs {"*": {"protocol": "http", "connect_timeout_ms": 5, "mesh_gateway": {"Mode": "remote"}}, "ext": {"protocol": "grpc"}}
    define merged
      PUT /v1/catalog/register {"Node": "host", "Address": "10.9.0.1", "Service": {"Kind": "connect-proxy", "Service": "proxy", "Port": 1,
        ... "Proxy": {"DestinationServiceName": "app", "Config": {"b": 2}, "MeshGateway": {"Mode": "$(1)"}, "Upstreams": [{"DestinationName": "db",
        ... "LocalBindPort": 2}, {"DestinationName": "ext", "LocalBindPort": 3, "Config": {"connect_timeout_ms": 9}}, {"DestinationName": "q",
        ... "DestinationType": "prepared_query", "LocalBindPort": 4}]}}}
      GET /v1/catalog/connect/app?merge-central-config
        = /0/ServiceProxy {"Config": {"a": 1, "b": 2}, "Mode": "direct", "MutualTLSMode": "strict", "Expose": {"Checks": true}, "MeshGateway": {"Mode": "$(2)"}}
        = /0/ServiceProxy/Upstreams/*/MeshGateway/Mode ["local", "$(2)", null]
    end
    merged none | none
    merged $() | remote
      == /0/ServiceProxy/Upstreams/*/Config [{"protocol": "tcp", "connect_timeout_ms": 5, "limits": {"max_connections": 6},
        ... "passive_health_check": {"interval": "2s"}}, {"protocol": "grpc", "connect_timeout_ms": 9, "limits": {"max_connections": 6}}, null]
      let index @X-Consul-Index
    GET /v1/catalog/connect/app
      == /0/ServiceProxy/Config {"b": 2}
    open list GET /v1/catalog/connect/app?merge-central-config&index=$(index)
    receive list
      < 0 pending
    DELETE /v1/config/service-defaults/app
    receive list 2s
      = /0/ServiceProxy/Config/protocol http
    put service-defaults | app | "UpstreamConfig": {"Defaults": {"EnvoyClusterJSON": "$(times 1000 | $(times 100 | x))"}}
    GET /v1/mesh/service-config/app?$(times 200 | upstream=u# | &)
      < 413 shorten UpstreamConfig.Defaults
