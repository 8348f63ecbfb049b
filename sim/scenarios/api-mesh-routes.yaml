# API gateways, routes, JWT providers and rate limits (docs/reference/api-gateway.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-mesh-routes, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all acl.enabled true
    define put
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
    end
    define refused
      PUT /v1/config {"Kind": "$(1)", "Name": "x", $(2)}
        < 500 $(3)
    end
    define reasons
      GET /v1/config/$(1)
        == /Status/Conditions/*/Reason [$(2)]
    end
    var edge "Parents": {"Name": "edge"}
    var jwt "JWT": {"Providers": {"Name": "idp", "VerifyClaims": {"Path": "role", "Value": "admin"}}}
    put service-defaults | web | "Protocol": "http", "RateLimits": {"InstanceLevel": {"RequestsPerSecond": 5, "Routes": {"PathExact": "/a", "RequestsPerSecond": 1}}}
    put http-route | site | $(edge), "Rules": {"Services": [{"Name": "web", "Weight": 1}, {"Name": "web", "Weight": 3, "Filters": {"URLRewrite": {"Path": "/b"}}}]}
    reasons http-route/site | "Accepted", "GatewayNotFound"
    GET /v1/config/http-route/site
      let index @X-Consul-Index
    open waiting GET /v1/config/http-route/site?index=$(index)
    put api-gateway | edge | "Listeners": [{"Name": "plain", "Port": 80, "Protocol": "http", "Hostname": "*.example"},
      ... {"Name": "tls", "Port": 443, "Protocol": "http", "TLS": {"Certificates": {"Name": "site"}}}, {"Name": "raw", "Port": 5432, "Protocol": "tcp"}]
    receive waiting 5s
      == /Status/Conditions/*/Status ["True", "True"]
    put http-route | empty | $(edge)
    put http-route | wrong | $(edge), "Rules": {"Services": {"Name": "db"}}
    put http-route | secret | "Parents": {"Name": "edge", "SectionName": "tls"}, "Rules": {"Services": {"Name": "web"}}
    put http-route | admin | $(edge), "Rules": {"Matches": {"Path": {"Value": "/admin"}}, "Services": {"Name": "web"}, "Filters": {$(jwt)}}
    put tcp-route | z-first | $(edge), "Services": {"Name": "db"}
    put tcp-route | a-second | $(edge), "Services": {"Name": "other"}
    on a1
    PUT /v1/agent/service/register {"Kind": "api-gateway", "Name": "edge", "Address": "10.8.0.1"}
    PUT /v1/agent/service/register {"Name": "web", "Port": 80, "Connect": {"SidecarService": {}}}
    disturb

    # A faulty route or listener affects only itself.
    reasons http-route/empty | "NoUpstreamServicesTargeted", "FailedToBind"
    reasons http-route/wrong | "InvalidDiscoveryChain", "FailedToBind"
    reasons http-route/secret | "Accepted", "FailedToBind"
    reasons http-route/admin | "Accepted", "JWTProvidersNotFound"
    reasons tcp-route/z-first | "Accepted", "Bound"
    reasons tcp-route/a-second | "Accepted", "FailedToBind"
    reasons api-gateway/edge | "InvalidCertificates", "ResolvedRefs", "NoConflict", "InvalidCertificateRef", "NoConflict", "ResolvedRefs", "RouteConflict"
    GET /v1/catalog/gateway-services/edge
      == /*/Service/Name ["db", "web"]
    within 30s xds edge listeners
      <> /*/name ["api:10.8.0.1:80", "api:10.8.0.1:5432"]
    xds edge routes 80
      == /80/virtual_hosts/0/routes/*/match/prefix ["/admin", "/", "/"]
      ~ /80/virtual_hosts/0/routes/0 jwt_payload_idp
      == /80/virtual_hosts/0/routes/1/match/runtime_fraction/default_value/numerator 250000
    var key $(new-key)
    var certificate $(json $(sign-ca spiffe://x | 1h | $(key)))
    refused inline-certificate | "Certificate": $(certificate), "PrivateKey": $(json $(new-key)) | does not match
    put inline-certificate | site | "Certificate": $(certificate), "PrivateKey": $(json $(key))
    put jwt-provider | idp | "JSONWebKeySet": {"Remote": {"URI": "https://idp.example/keys"}}, "Locations": {"Cookie": {"Name": "c"}}
    reasons http-route/secret | "Accepted", "Bound"
    within 30s reasons http-route/admin?dc=dc2 | "Accepted", "Bound"
    within 30s xds edge listeners
      len . 3 3

    # Keys are not for those who can only discover services.
    token reader service_prefix "" { policy = "read" }
    put service-intentions | web | $(jwt), "Sources": {"Name": "edge", "Action": "allow"}
    for x config/inline-certificate/site | config-history/inline-certificate/site | config/jwt-provider/idp | mesh/api-gateway/edge
      GET /v1/$(x)?token=$(reader)
        < 403
    end
    for x config/ | mesh/service-config/web | timeline/site
      GET /v1/$(x)?token=$(reader)
        !~ . PrivateKey|JSONWebKeySet
    end

    # The requirement of an entry outlasts its sources, and needs its provider and an HTTP protocol.
    within 30s xds web-sidecar-proxy routes inbound/web
      ~ . jwt_payload_idp.*local_ratelimit|local_ratelimit.*jwt_payload_idp
    within 30s POST /v1/agent/connect/authorize {"Target": "web", "ClientCertURI": "spiffe://x/ns/default/dc/dc1/svc/edge"}
      == /Authorized false
    DELETE /v1/connect/intentions/exact?source=edge&destination=web
    DELETE /v1/config/jwt-provider/idp
      < 500 service-intentions "web" needs the entry jwt-provider "idp"
    refused service-intentions | $(jwt) | incompatible
    refused service-defaults | "MutualTLSMode": "permissive" | AllowEnablingPermissiveMutualTLS
    refused service-defaults | "RateLimits": {"InstanceLevel": {"Routes": {"RequestsPerSecond": 1}}} | Routes[0] needs one of PathExact
    refused jwt-provider | "JSONWebKeySet": {"Local": {"JWKS": "e30="}} | at least one key
    refused jwt-provider | "JSONWebKeySet": {"Remote": {"URI": "https://a:99999/"}} | URI must be
    refused api-gateway | "Listeners": null | Listeners needs 1 to 256
    refused api-gateway | "Listeners": [{"Port": 1, "Protocol": "http"}, {"Port": 1, "Protocol": "http", "Hostname": "*"}] | Listeners[1] can share port 1 only
    refused api-gateway | "Listeners": {"Port": 1, "Protocol": "tcp", "Default": {$(jwt)}} | needs the Protocol http
    refused http-route | "Hostnames": "a.*" | Hostnames[0] must be a DNS name
    refused http-route | "Rules": {"Matches": {"Path": {"Match": "regex", "Value": "["}}} | Path.Value is invalid
    refused http-route | "Rules": {"Services": [$(times 101 | {"Name": "a"} | ,)], "Matches": [$(times 100 | {} | ,)]} | 10000 combinations
    refused tcp-route | "Services": [{"Name": "a"}, {"Name": "b"}] | only one service

    # A built-in proxy's report reaches the servers, and expires unless it is repeated.
    on $(any a1 | n1)
    PUT /v1/agent/service/register {"Name": "plain", "Port": 81, "Connect": {"SidecarService": {}}}
    PUT /v1/agent/connect/proxy-status/plain-sidecar-proxy {}
      < 400 Service
    within 30s GET /v1/catalog/connect/plain
      == /*/ServiceID ["plain-sidecar-proxy"]
    PUT /v1/agent/connect/proxy-status/plain-sidecar-proxy {"Service": "plain"}
    within 20s GET /v1/connect/rejections?all&service=plain
      == /*/Program ["built-in"]
    within 60s GET /v1/connect/rejections?all&service=plain
      == . []
