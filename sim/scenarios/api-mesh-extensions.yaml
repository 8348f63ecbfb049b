# Extensions, and the warnings about parts of entries that have no effect (docs/reference/envoy.md#extensions, docs/reference/config-entries.md#warnings).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-mesh-extensions, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    within 30s GET /v1/config/mesh?dc=dc2

    # A warning reaches the writer through an agent or another datacenter, and every reader.
    define warns
      on $(any a1 | n1 | dc2-n1)
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
        ~ @Konsul-Warning ^$(1) "$(2)": $(4)
      on nodes
      GET /v1/config/$(1)/$(2)
        ~ @Konsul-Warning ^$(1) "$(2)": $(4)
    end
    var script "Listener": "inbound", "Script": "x"
    var lua "Name": "builtin/lua", "Arguments": {$(script)}
    var http "Name": "builtin/ext-authz", "Arguments": {"Config": {"HttpService": {"Target": {"Service": {"Name": "judge"}}}}}
    warns service-defaults | web | "EnvoyExtensions": {"Name": "builtin/wasm"} | EnvoyExtensions.0. has no effect: proxies run only
    warns service-defaults | web | "EnvoyExtensions": {$(lua)} | .* until the service has an HTTP protocol
    warns service-defaults | web | "EnvoyExtensions": {$(http)} | .* denies all connections
    warns service-defaults | web | "Protocol": "http", "EnvoyExtensions": {$(lua), "EnvoyVersion": "> 1"} | .* applies whatever
    warns service-defaults | web | "EnvoyExtensions": {"Name": "builtin/lua"} | .* has no effect: .* needs a Listener
    warns service-defaults | judge | "Protocol": "http", "EnvoyExtensions": {$(http)} | .* cannot authorize its own
    warns service-defaults | web | "EnvoyExtensions": {"Name": "builtin/lua", "Arguments": {$(script), "ProxyType": "api-gateway"}} | .* api-gateway "web" does not exist
    PUT /v1/config {"Kind": "api-gateway", "Name": "edge", "Listeners": {"Port": 80, "Protocol": "http"}}
    warns service-defaults | edge | "Protocol": "http", "EnvoyExtensions": {$(http)} | .* needs the ProxyType api-gateway
    warns service-defaults | web | "RateLimits": {"InstanceLevel": {"RequestsPerSecond": 1}} | RateLimits has no effect
    warns service-defaults | web | "UpstreamConfig": {"Defaults": {"Limits": {"PassiveHealthCheck": {}}}} | .* inside Limits
    warns proxy-defaults | global | "Config": {"protocl": "http", "BindAddress": "::"} | Config."protocl". has no effect
    warns proxy-defaults | global | "Config": {"local_request_timeout_ms": "abc"} | .* must be a number
    warns proxy-defaults | global | "Config": {"max_inbound_connections": -1} | .* must be a number
    warns proxy-defaults | global | "Config": {"envoy_dns_discovery_type": "strikt"} | .* must be STRICT_DNS
    warns tcp-route | raw | "Parents": {"Name": "egde"}, "Services": {"Name": "db"} | Parents: api-gateway "egde" does not exist
    warns proxy-defaults | global | "FailoverPolicy": {"Mode": "order-by-locality"} | FailoverPolicy has no effect
    warns service-resolver | web | "PrioritizeByLocality": {"Mode": "failover"} | PrioritizeByLocality has no effect
    warns service-resolver | web | "Failover": {"*": {"Datacenters": "dc2", "Policy": {"Regions": "a"}}} | Failover."\*"..Policy has no effect
    warns mesh | mesh | "Peering": {"PeerThroughMeshGateways": true} | Peering.PeerThroughMeshGateways has no effect
    warns mesh | mesh | "ValidateClusters": true | ValidateClusters has no effect
    PUT /v1/config {"Kind": "proxy-defaults", "Config": {"protocol": "http", "envoy_stats_tags": [], "local_idle_timeout_ms": 0, "bind_port": "21000"}}
      == @Konsul-Warning null
    define header
      warns service-router | web | "Routes": {"Destination": {"ResponseHeaders": {"Add": {"a": "$(1)"}}}} | Routes.0..Destination.ResponseHeaders.Add."a".: $(2)
    end
    header %C3%A9 %client_ip% | %client_ip% is sent as text, because Envoy has no
    header %REQ% | %REQ% is sent as text
    header %CEL(xds.node)% | %CEL% is sent as text, because it could reveal
    warns http-route | web | "Rules": {"Services": {"Name": "web"}} | Rules: service-router "web" does not apply
    PUT /v1/config {"Kind": "service-defaults", "Name": "outside", "Destination": {"Addresses": "a.example", "Port": 1}}
    PUT /v1/config {"Kind": "http-route", "Name": "outside", "Rules": {"Services": {"Name": "outside"}}}
    GET /v1/config/http-route/outside
      = /Status/Conditions/0 {"Type": "Accepted", "Status": "False", "Reason": "UnsupportedValue"}
    PUT /v1/agent/service/register {"Name": "own", "Port": 1, "Connect": {"SidecarService": {"Proxy": {"EnvoyExtensions": {$(lua)}}}}}
      ~ @Konsul-Warning have no effect in a registration

    define refuses
      PUT /v1/config {"Kind": "service-defaults", "Name": "web", "EnvoyExtensions": {"Name": "builtin/$(1)", "Required": true, "Arguments": {$(2)}}}
        < $(3)
    end
    refuses lua | "Script": "x" | 500 needs a Listener and a Script
    refuses lua | $(script), "Scrypt": "x" | 400 EnvoyExtensions[0].Arguments.Scrypt
    refuses lua | $(script), "ProxyType": "mesh-gateway" | 500 must be one of
    refuses ext-authz | $() | 500 needs either GrpcService or HttpService
    refuses ext-authz | "Config": {"GrpcService": {}} | 500 needs either Service or URI
    refuses ext-authz | "Config": {"GrpcService": {"Target": {"Service": {"Name": "*"}}}} | 500 no wildcard
    refuses ext-authz | "Config": {"GrpcService": {"Target": {"URI": "https://a:1"}}} | 500 must be HOST:PORT
    var target "Target": {"URI": "a:1"}
    refuses ext-authz | "Config": {"GrpcService": {$(target), "InitialMetadata": {"Value": "a"}}} | 500 needs a Key
    refuses ext-authz | "Config": {"HttpService": {$(target), "AuthorizationRequest": {"AllowedHeaders": {}}}} | 500 needs one of Exact
    refuses ext-authz | "Config": {"HttpService": {$(target)}, "WithRequestBody": {"PackAsBytes": true}} | 500 needs MaxRequestBytes
    refuses ext-authz | "Config": {"HttpService": {$(target)}}, "InsertOptions": {"Location": "AfterLastMatch"} | 500 needs a FilterName

    # Scripts need mesh:write, and only the service's own proxies receive them.
    token owner service "web" { policy = "write" }
    token reader service "web" { policy = "read" }
    as $(owner)
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "EnvoyExtensions": {$(lua)}}
      < 403 mesh:write
    as $(root)
    PUT /v1/config {"Kind": "proxy-defaults", "Config": {"protocol": "http"}, "EnvoyExtensions": {$(http)}}
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "EnvoyExtensions": {"Name": "builtin/lua", "Arguments": {"listener": "outbound", "script": "x"}}}
    disturb
    as $(owner)
    PUT /v1/config {"Kind": "service-defaults", "Name": "web"}
      < 403 mesh:write
    DELETE /v1/config/service-defaults/web
      < 403 mesh:write
    as $(reader)
    GET /v1/mesh/service-config/web?extensions
      !~ . Extensions
    as $(root)
    GET /v1/mesh/service-config/web?extensions
      = . {"ExtensionsRestrict": true, "EnvoyExtensions": [{$(http)}, {"Arguments": {"Listener": "outbound"}}], "JWT": null}
    GET /v1/mesh/service-config/judge?extensions
      !~ . Extensions

    # An agent that runs no extensions gets a requirement that denies every request.
    GET /v1/mesh/service-config/web
      len /JWT/Providers 1 1

    # The authorizer becomes an upstream without a listener.
    on a1
    PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 2, "Proxy": {"DestinationServiceName": "web"}}
    within 20s xds p listeners
      len . 1 1
      ~ . "envoy.filters.http.rbac".*"envoy.filters.http.ext_authz".*"cluster":"judge.default.dc1.*"envoy.filters.http.router"
      !~ . lua|failure_mode_allow
