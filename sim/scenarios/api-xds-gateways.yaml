# The services and Envoy resources of terminating, ingress and mesh gateways (docs/reference/api/discovery-chain.md, docs/reference/envoy.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-gateways, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all acl.enabled true
    define put
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
    end
    define instance
      PUT /v1/catalog/register {"Node": "host$(1)", "Address": "10.9.0.$(1)", "Service": {"Port": 80, $(2)}$(3)}
    end
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    define gateway
      on a1
      PUT /v1/agent/service/register {"Kind": "$(1)-gateway", "Name": "$(2)", "Address": "10.8.0.1", "Port": 443, $(3)}
      on nodes
    end
    define lists
      GET /v1/health/$(1)
        <> /*/Service/Service [$(2)]
    end
    var native "Connect": {"Native": true}
    var tls transport_socket/typed_config/common_tls_context
    var keepalive "envoy_gateway_remote_tcp_enable_keepalive": true, "envoy_gateway_remote_tcp_keepalive_time": 9, "connect_timeout_ms": 2000
    gateway terminating | out | "Proxy": {"Config": {$(keepalive)}}
    gateway ingress | in | "Proxy": {}
    gateway mesh | mesh | "TaggedAddresses": {"wan": {"Address": "10.8.0.2", "Port": 444}}, "Proxy": {"Config": {$(keepalive),
      ... "envoy_mesh_gateway_bind_tagged_addresses": true, "envoy_gateway_bind_addresses": {"extra": {"address": "host.example", "port": 445}}}}
    instance 1 | "Service": "web"
    instance 1 | "Service": "web-proxy", "Kind": "connect-proxy", "Proxy": {"DestinationServiceName": "web"}
    instance 2 | "Service": "db", $(native)
    instance 3 | "Service": "ext", "Tags": ["v1"]
    instance 4 | "Service": "ext"
    instance 5 | "Service": "legacy", "Address": "legacy.example"
    for x web | api | ext
      put service-defaults | $(x) | "Protocol": "http2"
    end
    put service-resolver | ext | "Subsets": {"v1": {"Filter": "v1 in Service.Tags"}}, "ConnectTimeout": "3s", "RequestTimeout": "4s",
      ... "LoadBalancer": {"Policy": "maglev", "HashPolicies": {"SourceIP": true}}
    var files "CAFile": "ca", "CertFile": "cert", "KeyFile": "key", "SNI": "ext.example"
    put terminating-gateway | out | "Services": [{"Name": "*"}, {"Name": "ext", $(files)}]
    put ingress-gateway | in | "TLS": {"TLSMinVersion": "TLSv1_2", "SDS": {"ClusterName": "sds"}}, "Defaults": {"MaxConnections": 5, "MaxPendingRequests": 6},
      ... "Listeners": [{"Port": 1, "Services": {"Name": "legacy"}}, {"Port": 2, "Protocol": "http2", "TLS": {"Enabled": true}, "Services": [{"Name": "*",
      ... "ResponseHeaders": {"Remove": "r"}}, {"Name": "api", "Hosts": ["*.a.example", "b.example:8"], "TLS": {"SDS": {"CertResource": "own"}},
      ... "MaxConnections": 7, "PassiveHealthCheck": {"MaxFailures": 8}}]}]
    disturb
    within 20s lists kind/mesh-gateway | "mesh"
    within 20s lists connect/ext | "out"
    within 20s lists ingress/api | "in"

    # A terminating wildcard covers services outside the mesh; an ingress wildcard covers those inside that have its protocol.
    GET /v1/catalog/gateway-services/out
      = . [{"Gateway": {"Name": "out"}, "GatewayKind": "terminating-gateway", "Service": {"Name": "ext"}, $(files), "FromWildcard": null},
        ... {"Service": {"Name": "legacy"}, "FromWildcard": true}]
      range /0/ModifyIndex 1 1000
    GET /v1/catalog/gateway-services/in
      = /*/Service/Name ["api", "legacy", "web"]
      = . [{"Port": 2, "Hosts": ["*.a.example", "b.example:8"]}, {"Port": 1, "Protocol": "tcp"}, {"FromWildcard": true}]
    GET /v1/mesh/services
      == . ["db", "ext", "legacy", "web"]
    lists connect/legacy | "out"
    lists connect/web | "web-proxy"
    lists ingress/web | "in"
    lists kind/connect-proxy | "web-proxy"
    lists kind/ingress-gateway | "in"
    lists kind/terminating-gateway | "out"
    for x connect/consul | connect/unknown | connect/* | ingress/* | ingress/db | ingress/ext
      lists $(x)
    end
    GET /v1/health/kind/other
      < 400 kind must be

    # A link is visible only with service:read on both sides, also to a blocking query.
    token some service_prefix "" { policy = "read" } service "ext" { policy = "deny" } node_prefix "" { policy = "read" }
    token nodeless service_prefix "" { policy = "read" }
    as $(some)
    lists connect/ext?index=1
      = @X-Consul-Results-Filtered-By-ACLs "true"
    lists connect/legacy?index=1 | "out"
    GET /v1/catalog/gateway-services/out
      = /*/Service/Name ["legacy"]
    GET /v1/mesh/services
      == . ["db", "legacy", "web"]
    as $(nodeless)
    lists connect/legacy?index=1
    as $(root)

    # Blocked queries follow the coverage of a wildcard, and ignore other services.
    define block
      GET /v1/$(2)
        let index @X-Consul-Index
      open $(1) GET /v1/$(2)?index=$(index)
      receive $(1)
        < 0 pending
    end
    block health | health/connect/new
    instance 2 | "Service": "db", "Tags": ["changed"], $(native)
    receive health
      < 0 pending
    block links | catalog/gateway-services/out
    instance 6 | "Service": "new"
    receive health 2s
      = /*/Service/Service ["out"]
    receive links 2s
      len . 3
    block again | health/connect/new
    instance 6 | "Service": "new-proxy", "Kind": "connect-proxy", "Proxy": {"DestinationServiceName": "new"}
    receive again 2s
      = /*/Service/Service ["new-proxy"]
    block check | health/connect/new
    PUT /v1/catalog/register {"Node": "host6", "Address": "10.9.0.6", "Check": {"Name": "c", "ServiceID": "new-proxy"}}
    receive check 2s
      len /0/Checks 1
    PUT /v1/catalog/deregister {"Node": "host6"}

    # A terminating gateway has a filter chain and a cluster for each service and subset.
    on a1
    var chains /default:10.8.0.1:443/filter_chains
    xds out listeners
      = /*/listener_filters/0/name ["envoy.filters.listener.tls_inspector"]
      = $(chains)/*/filter_chain_match/server_names/0 ["ext.$(dc1)", "v1.ext.$(dc1)", "legacy.$(dc1)"]
      = $(chains)/*/$(tls)/tls_certificate_sds_secret_configs/0/name ["leaf:ext", "leaf:ext", "leaf:legacy"]
      = $(chains)/2/filters/*/typed_config [{"rules": null}, {"cluster": "legacy.$(dc1)"}]
    xds out routes inbound/ext.$(dc1)
      = /*/virtual_hosts/0/routes/0/route [{"cluster": "ext.$(dc1)", "timeout": "4s", "auto_host_rewrite": true, "hash_policy": [{}]}]
    xds out clusters
      = /legacy.$(dc1) {"type": "LOGICAL_DNS", "connect_timeout": "2s", "transport_socket": null, "typed_extension_protocol_options": null,
        ... "upstream_connection_options": {"tcp_keepalive": {"keepalive_time": 9}}}
      = /v1.ext.$(dc1) {"connect_timeout": "3s", "lb_policy": "MAGLEV", "transport_socket": {"typed_config": {"sni": "ext.example"}}}
      == /ext.$(dc1)/outlier_detection {}
      ~ /ext.$(dc1) http2_protocol_options
      = /ext.$(dc1)/$(tls) {"tls_certificates": [{"certificate_chain": {"filename": "cert"}, "private_key": {"filename": "key"}}],
        ... "validation_context": {"trusted_ca": {"filename": "ca"}, "match_typed_subject_alt_names": [{"san_type": "DNS",
        ... "matcher": {"exact": "ext.example"}}, {}, {}]}}
    var hosts endpoints/0/lb_endpoints/*/endpoint/address/socket_address
    xds out endpoints
      = /*/$(hosts)/address [["10.9.0.3", "10.9.0.4"], [], ["10.9.0.3"]]
    token partial service_prefix "" { policy = "write" } service "ext" { policy = "read" } node_prefix "" { policy = "read" }
    as $(partial)
    xds out secrets
      = /*/name ["leaf:legacy", "roots"]
    as $(root)

    # Healthy host names are part of the cluster, which changes with them.
    open s delta
    send s {"node": {"id": "out"}, "type_url": "type.googleapis.com/envoy.config.cluster.v3.Cluster"}
    within 2s receive s
      len /0/resources 3
    instance 6 | "Service": "legacy", "Address": "down.example" | , "Check": {"Name": "c", "Status": "critical"}
    instance 7 | "Service": "legacy"
    within 3s receive s
      = /0/resources/*/resource/type ["STRICT_DNS"]
      = /0/resources/0/resource/load_assignment/$(hosts)/address ["10.9.0.7", "legacy.example"]

    # An ingress gateway inherits TLS settings and limits, and selects a service's own certificate by server name.
    var chains /ingress:10.8.0.1:2/filter_chains
    xds in listeners
      = /*/listener_filters [null, [{}]]
      = /ingress:10.8.0.1:1/filter_chains [{"transport_socket": null, "filters": [{"typed_config": {"cluster": "legacy.$(dc1)"}}]}]
      = $(chains)/*/filter_chain_match/server_names [["*.a.example"], null]
      = $(chains)/*/filters/0/typed_config/rds/route_config_name ["2", "2"]
      = $(chains)/*/$(tls)/tls_certificate_sds_secret_configs/0 [{"name": "own",
        ... "sds_config": {"api_config_source": {"grpc_services": [{"envoy_grpc": {"cluster_name": "sds"}}]}}}, {"name": "leaf:in"}]
      = $(chains)/1/$(tls) {"alpn_protocols": ["h2", "http/1.1"], "tls_params": {"tls_minimum_protocol_version": "TLSv1_2"}}
    xds in routes
      = /*/virtual_hosts [[{"domains": ["*.a.example", "*.a.example:2", "b.example:8"]}, {"domains": ["web.ingress.*"], "response_headers_to_remove": ["r"]}]]
    xds in clusters
      = /*/circuit_breakers/thresholds/0 [{"max_connections": 7, "max_pending_requests": 6}, {"max_connections": 5}, {"max_connections": 5}]
      = /api.$(dc1)/outlier_detection/consecutive_5xx 8
    GET /v1/agent/connect/ca/leaf/in?dns-name=*.a.example&dns-name=*.ingress.consul&dns-name=*.ingress.dc1.consul&dns-name=b.example
      let leaf /CertPEM
    xds in secrets
      == /leaf:in/tls_certificate/certificate_chain/inline_string $(leaf)

    # A secondary datacenter forwards writes of entries, and replicates them.
    on dc2-leader
    within 30s put ingress-gateway | in | "Listeners": [{"Port": 3, "Protocol": "http2", "Services": {"Name": "api", "Hosts": "*"}}, {"Port": 4,
      ... "Protocol": "http2", "Services": {"Name": "web", "Hosts": "h", "TLS": {"SDS": {"ClusterName": "sds", "CertResource": "own"}}}}]
    within 30s GET /v1/config/ingress-gateway/in
      = /Listeners/*/Port [3, 4]
    instance 8 | "Service": "mesh", "Kind": "mesh-gateway", "TaggedAddresses": {"wan": {"Address": "10.7.0.8", "Port": 8}}
    instance 9 | "Service": "db", $(native) | , "TaggedAddresses": {"wan": "10.7.0.9"}
    on a1
    within 2s xds in routes
      = /*/virtual_hosts/0/domains [["*"], ["h", "h:4"]]
    xds in listeners
      = /*/filter_chains/*/transport_socket/name [[null], ["envoy.transport_sockets.tls"]]

    # A mesh gateway forwards by server name, to local services or to the WAN address of other gateways.
    var chains /default:10.8.0.1:443/filter_chains
    within 15s xds mesh listeners
      = /*/name ["default:10.8.0.1:443", "extra:0.0.0.0:445", "wan:10.8.0.2:444"]
      = $(chains)/*/filter_chain_match/server_names/0 ["*.dc1.internal.$(domain)", "*.dc2.internal.$(domain)"]
      = $(chains)/*/filters/*/typed_config/stat_prefix [[null, "mesh_gateway_local"], ["mesh_gateway_remote.dc2"]]
    xds mesh endpoints
      = /*/$(hosts)/address [["10.9.0.2"], ["10.7.0.8"], ["10.8.0.1"], ["10.8.0.1"], ["10.8.0.1"], ["10.9.0.1"]]
    xds mesh clusters
      = /*/connect_timeout ["2s", "2s", "3s", "2s", "3s", "2s"]
      = /*/upstream_connection_options/tcp_keepalive/keepalive_time [null, 9, null, null, null, null]
    xds mesh secrets
      == . {}

    # The mode selects the next hop to another datacenter. A gateway is unhealthy for a service without healthy instances.
    define hop
      PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "app",
        ... "Upstreams": [{"DestinationName": "$(1)", "Datacenter": "$(2)", "LocalBindPort": 2, "MeshGateway": {"Mode": "$(3)"}}]}}
      within 3s xds p endpoints
        = /*/$(hosts) [[{"address": "$(4)", "port_value": $(5)}]]
        ~ . "$(6)HEALTHY
    end
    hop db | dc2 | none | 10.7.0.9 | 80
    hop db | dc2 | local | 10.8.0.1 | 443
    hop db | dc2 | remote | 10.7.0.8 | 8
    hop db | dc1 | local | 10.9.0.2 | 80
    hop web | dc2 | remote | 10.7.0.8 | 8 | UN

    # An unreachable failover target has no endpoints, and does not hold back the others.
    put service-resolver | web | "Failover": {"*": {"Datacenters": "dc9"}}
    within 5s xds p endpoints
      = /*/$(hosts)/address [["10.7.0.8"], []]
