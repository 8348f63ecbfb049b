# Which xDS streams are accepted, proxyless clients, and access to their status (docs/reference/xds.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-streams, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    on a1
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    var CDS "type_url": "type.googleapis.com/envoy.config.cluster.v3.Cluster"
    var LDS "type_url": "type.googleapis.com/envoy.config.listener.v3.Listener"
    var read service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }
    token reader $(read)
    token node node "a1" { policy = "write" } agent "a1" { policy = "read" }
    token app service "web" { policy = "write" }
    token proxy $(read) service "web" { policy = "write" } service "p" { policy = "write" } service_prefix "hidden" { policy = "deny" }
      let accessor /AccessorID
    PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web", "Upstreams": [$(times 4
      ... | {"DestinationName": "hidden#", "LocalBindPort": 1#} | ,)]}}
    PUT /v1/agent/service/register {"Name": "web", "Port": 80}
    PUT /v1/agent/service/register {"Name": "native", "Port": 81, "Connect": {"Native": true}}
    PUT /v1/config {"Kind": "service-resolver", "Name": "web", "RequestTimeout": "4s", "LoadBalancer": {"Policy": "maglev"}}
    disturb
    within 20s GET /v1/catalog/node/a1
      len /Services 3
    open silent ads
    open idle tcp 8502
    send idle $(esc PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n)$(hex 000000040000000000)

    # The port serves only well-formed gRPC calls of the discovery service.
    var ads /envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources
    define call
      h2 8502 POST $(1) $(hex $(2))
        > content-type: application/grpc
        range @grpc-status $(3)
        ~ @grpc-message $(4)
        = @content-type application/grpc
    end
    call /a~%20 | 00 | 12 | ^unknown method /a~%2520:
    call $(ads) | 0100000000 | 12 | compressed
    call $(ads) | 0000400001 | 8 | 4194305 bytes exceeds
    call $(ads) | 0000400000 | 3 | truncated
    call $(ads) | 00000000010a | 3 | malformed discovery request
    call $(ads) | 00000000027801 | 3 | node.id
    call $(ads) | $() | 0 | null
    h2 8502 POST $(ads)
      < 415
    h2 8502 POST $(ads)
      > padding: $(times 17000 | x)
      = @grpc-message the metadata is too large
    h2 8502 GET $(ads)
      > content-type: application/grpc
      < 415

    # The first request must name a proxy that the token may act as, and stay within the limits.
    define ends
      within 3s receive s 100ms
        ~ @Closed $(1)
      close s
    end
    define refused
      open s $(any ads | delta)
      send s {"node": {$(1)}, $(CDS)}
      ends $(2)
    end
    refused "id": "$(times 1025 | x)" | INVALID_ARGUMENT: node.id
    refused "id": "a\n" | INVALID_ARGUMENT.*control character
    refused "id": "\u00e9%" | NOT_FOUND: service "\xc3\xa9%" is not registered
    refused "id": "web" | FAILED_PRECONDITION.*not a proxy
    refused "id": "$(times 1024 | x)", "metadata": {"x-consul-token": "$(times 1024 | x)"} | NOT_FOUND
    refused "id": "p", "user_agent_name": "gRPC" | FAILED_PRECONDITION.*must not name a proxy
    refused "id": "p", "metadata": {"partition": "x"} | INVALID_ARGUMENT.*only the default
    refused "id": "p", "metadata": {"namespace": "*"} | INVALID_ARGUMENT.*amespace
    define names
      open s delta
      send s {"node": {"user_agent_name": "gRPC"}, $(1), "resource_names_subscribe": [$(2)]}
    end
    names $(CDS) | "$(times 1025 | x)"
    ends RESOURCE_EXHAUSTED.*up to 1024 bytes
    names $(CDS) | $(times 10001 | "#" | ,)
    ends RESOURCE_EXHAUSTED.*may name 10000
    names $(CDS) | $(times 10000 | "#" | ,)
    receive s
      = @Closed null
    send s {$(CDS), "resource_names_subscribe": ["$(times 1024 | x)"]}
    ends RESOURCE_EXHAUSTED.*at most 10000 CDS
    names $(LDS) | $(times 1025 | "#" | ,)
    ends RESOURCE_EXHAUSTED.*1024 upstreams
    as
    refused "id": "p", "metadata": {"x-consul-token": "$(times 1025 | x)"} | INVALID_ARGUMENT.*too long
    refused "id": "p", "metadata": {"x-consul-token": "unknown"} | PERMISSION_DENIED.*ACL not found
    as $(reader)
    refused "id": "p", "metadata": {"x-consul-token": "$(root)"} | PERMISSION_DENIED.*service:write

    # A proxyless client reaches plain instances, or the mesh if it is registered as native.
    define proxyless
      open g ads
      send g {"node": {"id": "$(1)", "user_agent_name": "gRPC Go"}, $(LDS), "resource_names": ["$(2)"$(4)]}
      as $(root)
      within 3s GET /v1/agent/connect/xds/$(1)
        = /Listeners [{"name": "$(2)", "api_listener": {"api_listener": {"rds": {"route_config_name": "$(2)"}, "http_filters": [{}]}}}]
        == /Routes/0/virtual_hosts/0/routes/0/route {"cluster": "web.$(dc1)", "max_stream_duration": {"max_stream_duration": "4s"}}
        = . {"Secrets": [], "Clusters": [{"type": "EDS", "lb_policy": "RING_HASH"}], "Endpoints": [{"endpoints": [{"locality": {"region": "default"},
          ... "load_balancing_weight": 1}]}]}
        ~ /Endpoints "port_value":$(3)\b
        !~ . outlier_detection
    end
    as $(root)
    proxyless native | web?dc=dc1 | 1
      = /Clusters/0/transport_socket/typed_config/common_tls_context {"tls_certificate_provider_instance": {"instance_name": "konsul"},
        ... "validation_context": {"match_subject_alt_names": [{"exact": "spiffe://$(domain)/ns/default/dc/dc1/svc/web"}]}}
    close g
    as $(reader)
    proxyless guest | web | 80 | , "a?b", "?dc=dc1", "a\n", "$(times 513 | x)"
      !~ . transport_socket

    # The first response waits 10 s for names that do not exist. A client without service:write writes no report.
    receive g 8s
      == . []
    receive g 3s
      = /0/resources/*/name ["web"]
      let nonce /0/nonce
    send g {$(LDS), "resource_names": ["web"], "response_nonce": "$(nonce)", "error_detail": {}}

    # Upstreams that the token may not read are left out, and listed as problems.
    as
    open s delta
    send s {"node": {"id": "p", "metadata": {"namespace": "default", "x-consul-token": "$(proxy)"}}, $(CDS)}
    within 3s receive s
      = /0/resources/*/name ["local_app"]
      let nonce /0/nonce
    send s {$(CDS), "response_nonce": "$(nonce)", "error_detail": {"message": "no"}}
    as $(reader)
    GET /v1/agent/connect/proxies
      = /*/ProxyID ["p"]
      ~ /0/Problems/0 ^(GET /v1/discovery-chain/hidden\d\?ns=default: 403 [^;]*; ){3}and 1 more$
    within 3s GET /v1/connect/rejections
      = /*/ProxyID ["p"]
    GET /v1/connect/rejections?service=other
      == . []
    GET /v1/agent/connect/xds/p
      < 403 service:write
    GET /v1/agent/connect/xds/other
      < 404 No proxy "other"
    as $(node)
    GET /v1/agent/connect/proxies
      = . [{"ProxyID": "guest", "Kind": "proxyless", "Protocol": "sotw", "Status": "rejected", "Problems": []}]
    GET /v1/agent/connect/xds/guest
      < 403 agent:write
    for x $(node) | $(app)
      as $(x)
      GET /v1/connect/rejections
        == . []
    end

    # A report needs service:write on the proxy and its destination; node:write can clear it. The agent writes it again.
    define report
      as $(1)
      PUT /v1/internal/connect/rejections {"Node": "a1", "ProxyID": "$(2)", "Service": "web", "Rejections": [$(3)]}
        < $(4)
      as $(root)
      GET /v1/connect/rejections
    end
    report $(node) | p | {} | 403 "web"
    report $(app) | p | $() | 403 "p"
    report $(proxy) | other | {} | 404 not in the catalog
    report $(proxy) | other | $() | 200
    for x $(times 9 | {} | ,) | {"Message": "$(times 4097 | x)"} | {"Type": 1}
      report $(proxy) | p | $(x) | 400
    end
    report $(proxy) | p | $(times 8 | {"Message": "$(times 4096 | x)"} | ,) | 200
      len /0/Rejections 8
    report $(node) | p | $() | 200
      == . []
      let index @X-Consul-Index
    open reports GET /v1/connect/rejections?index=$(index)
    receive reports 70s
      = /0/Rejections [{"Type": "CDS", "Message": "no"}]
      range elapsed 50000 70000

    # Unused streams and connections have been closed by now.
    send silent {}
      < 0 DEADLINE_EXCEEDED: no discovery request
    receive idle
      len @Closed 1 200

    # Revoking the token or deregistering the proxy ends the stream and removes the report.
    DELETE /v1/acl/token/$(accessor)
    receive s 60s
      ~ @Closed PERMISSION_DENIED
    close s
    within 3s GET /v1/connect/rejections
      == . []

    # Without servers, a new stream waits.
    token late service_prefix "" { policy = "write" }
    as $(late)
    GET /v1/agent/service/p
    kill n1
    open s ads
    send s {"node": {"id": "p"}, $(CDS)}
    receive s 1s
      == . []
    as $(root)
    GET /v1/agent/connect/proxies
      = /1 {"Status": "waiting", "Types": [{"Status": "waiting"}]}
      len /1/Problems 1
    start n1
    within 30s receive s
      len /0/resources 5
    report $(root) | p | {} | 200
    PUT /v1/agent/service/deregister/p
    ends NOT_FOUND
    within 3s GET /v1/connect/rejections
      == . []
