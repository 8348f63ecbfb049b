# Connected proxies follow each change of their configuration, including conflicting names and unreachable targets (docs/reference/envoy.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-changes, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    define put
      PUT /v1/config {"Kind": "$(1)", "Name": "$(2)", $(3)}
    end
    define register
      PUT /v1/agent/service/register {"Name": "$(1)", "Port": 80, $(2)}
    end
    define connect
      register $(1) | $(2)
      var id $(1)
      open $(1) delta
      send $(1) {"node": {"id": "$(1)"}}
    end
    define has
      within 5s GET /v1/agent/connect/xds/$(id)
        = $(1) $(2)
    end
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    var hosts /Endpoints/*/endpoints/0/lb_endpoints/*/endpoint/address/socket_address/address
    var tls transport_socket/typed_config/common_tls_context
    register db | "Address": "10.9.0.1", "Connect": {"Native": true}, "Tags": ["v1"]
    register ext | "Address": "10.9.0.2"
    put proxy-defaults | global | "Config": {"protocol": "http", "envoy_listener_tracing_json": $(json {"@type": "x", "verbose": true})}
    disturb
    within 20s GET /v1/catalog/node/a1
      len /Services 2

    # A sidecar follows central defaults, the mesh entry and intentions. Its service may have a slash in its name.
    connect p | "Kind": "connect-proxy", "Proxy": {"DestinationServiceName": "a/b", "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1}]}
    has /Listeners/0/filter_chains/0/filters/0/typed_config/tracing | {"verbose": true}
    put service-defaults | a/b | "LocalConnectTimeoutMs": 1000
    has /Clusters/*/connect_timeout | ["5s", "1s"]
    put service-defaults | a/b | "UpstreamConfig": {"Defaults": {"Limits": {"MaxConnections": 4}}}
    has /Clusters/0/circuit_breakers/thresholds/0/max_connections | 4
    for x TLSv1_1 | TLSv1_2
      put mesh | mesh | "TLS": {"Outgoing": {"TLSMaxVersion": "$(x)"}}
      has /Clusters/0/$(tls)/tls_params/tls_maximum_protocol_version | $(x)
    end
    var deny {"Action": "deny", "HTTP": {"PathPrefix": "/d"}}
    put service-intentions | a/b | "Sources": {"Name": "*", "Permissions": [{"Action": "allow", "HTTP": {"PathRegex": "/a"}}, $(deny), $(deny)]}
    has /Routes/1/virtual_hosts/0/typed_per_filter_config/envoy.filters.http.rbac/rbac/rules/policies/*/permissions/0/or_rules/rules
      ... | [[{"url_path": {"path": {"safe_regex": {"regex": "/a"}}}}, {"and_rules": {"rules": [{}, {"not_rule": {"url_path": {"path": {"prefix": "/d"}}}}]}}]]
    GET /v1/agent/connect/proxies
      = /0/Problems []

    # A route is replaced only once its new target has responded, and keeps its updates until then. A failover target need not respond.
    put service-resolver | db | "Redirect": {"Datacenter": "dc9"}
    within 3s GET /v1/agent/connect/proxies
      ~ /0/Problems dc=dc9&ns=default: 500
    register db | "Address": "10.9.0.3", "Connect": {"Native": true}, "Tags": ["v1"]
    has $(hosts) | [["10.9.0.3"]]
    put service-resolver | db | "Failover": {"*": {"Datacenters": "dc9"}}, "RequestTimeout": "-1s"
    has $(hosts) | [["10.9.0.3"], []]

    # A split without a timeout disables that of the route, in any position.
    put service-resolver | alt | "RequestTimeout": "1s"
    for x {"Weight": 50}, {"Weight": 50, "Service": "alt"} | {"Weight": 50, "Service": "alt"}, {"Weight": 50}
      put service-splitter | db | "Splits": [$(x)]
      has /Routes/0/virtual_hosts/0/routes/0/route | {"timeout": "0s", "weighted_clusters": {"clusters": [{}, {}]}}
      DELETE /v1/config/service-splitter/db
      has /Routes/0/virtual_hosts/0/routes/0/route/cluster | db.$(dc1)
    end

    # A prepared query is polled, and has no endpoints while it is missing or its datacenter is unreachable.
    var query "DestinationType": "prepared_query", "DestinationName": "q"
    register p | "Kind": "connect-proxy", "Proxy": {"DestinationServiceName": "web", "Upstreams": [{$(query), "Datacenter": "dc1", "LocalBindPort": 1},
      ... {$(query), "Datacenter": "dc9", "LocalBindPort": 2}]}
    has $(hosts) | [[]]
      = /Secrets/*/name ["leaf:web", "roots"]
    POST /v1/query {"Name": "q", "Service": {"Service": "db"}}
    within 15s has $(hosts) | [["10.9.0.3"]]
      ~ /Clusters /svc/db

    # Exposed checks accept only local connections.
    register web | "Check": {"HTTP": "http://$(mock):80/health", "Interval": "1h"}
    register p | "Kind": "connect-proxy", "Proxy": {"DestinationServiceName": "web", "DestinationServiceID": "web", "Expose": {"Checks": true}}
    has /Listeners/*/filter_chains/0/filter_chain_match/source_type | ["SAME_IP_OR_LOOPBACK", null]

    # A terminating gateway follows its links, subsets and intentions. A service hides the subset with the same server name.
    connect out | "Kind": "terminating-gateway", "Proxy": {"Config": {"envoy_dns_discovery_type": "STRICT_DNS"}}
    has /Listeners/0/filter_chains | [{"filters": null}]
    put terminating-gateway | out | "Services": [{"Name": "ext", "DisableAutoHostRewrite": true, "CAFile": "ca"}, {"Name": "a*"}]
    within 5s has /Routes/*/virtual_hosts/0/routes/0/route | [{"cluster": "ext.$(dc1)", "auto_host_rewrite": null}]
      = /Clusters/1/$(tls) {"tls_certificates": null, "validation_context": {"match_typed_subject_alt_names": null}}
      !~ . keepalive
    within 2s GET /v1/agent/connect/proxies
      ~ /1/Problems is ambiguous
    put service-resolver | ext | "Subsets": {"v1": {}}
    put terminating-gateway | out | "Services": [{"Name": "v1.ext"}, {"Name": "ext"}]
    has $(hosts) | [["10.9.0.2"], []]
    has /Listeners/0/filter_chains/*/$(tls)/tls_certificate_sds_secret_configs/0/name | ["leaf:ext", "leaf:v1.ext"]
    put service-intentions | ext | "Sources": {"Name": "*", "Action": "deny"}
    has /Routes/*/virtual_hosts/0/typed_per_filter_config/envoy.filters.http.rbac/rbac/rules/policies/*/permissions | [null, [[{"any": true}]]]
    register ext | "Address": "ext.example"
    has /Clusters/*/type | ["STRICT_DNS", "EDS"]
    register ext | "Address": "10.9.0.2"
    has /Clusters/*/type | ["EDS", "EDS"]
    put service-resolver | ext | "Subsets": {"v2": {"Filter": "v2 in Service.Tags"}}, "DefaultSubset": "v2"
    has $(hosts) | [[], [], []]

    # An ingress gateway gets a new certificate for new hosts, and ignores the links of a terminating gateway with its name.
    connect in | "Kind": "ingress-gateway", "Proxy": {"Config": {"envoy_gateway_no_default_bind": true,
      ... "envoy_gateway_bind_addresses": [{"a": {"address": "10.8.0.1"}}, {"b": {"address": "10.8.0.2"}}]}}
    put terminating-gateway | in | "Services": {"Name": "ext"}
    has /Clusters | []
    DELETE /v1/config/terminating-gateway/in
    for x a.example | b.example
      put ingress-gateway | in | "TLS": {"Enabled": true}, "Listeners": {"Port": 1, "Protocol": "http", "Services": {"Name": "web", "Hosts": "$(x)"}}
      GET /v1/agent/connect/ca/leaf/in?dns-name=*.ingress.consul&dns-name=*.ingress.dc1.consul&dns-name=$(x)
        let leaf /CertPEM
      has /Secrets/0/tls_certificate/certificate_chain/inline_string | $(leaf)
    end
    has /Listeners/*/name | ["ingress:10.8.0.1:1", "ingress:10.8.0.2:1"]

    # Proxies keep their configuration during an outage, and catch up after it.
    var id out
    isolate a1
    on leader
    DELETE /v1/config/service-resolver/ext
    sleep 100s
    on a1
    has $(hosts) | [[], [], []]
    heal a1
    within 120s has $(hosts) | [["10.9.0.2"], []]
