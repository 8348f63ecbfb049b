# The listeners, routes, clusters and endpoints of a sidecar follow its registration, config entries and intentions (docs/reference/envoy.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-sidecar, labels: {suite: search}}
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
    define instance
      PUT /v1/catalog/register {"Node": "host$(1)", "Address": "10.9.0.$(1)", "Service": {"Port": 80, $(2)}$(3)}
    end
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    define proxy
      PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 21000, "Proxy": {"DestinationServiceName": "web", $(1)}}
    end
    define get
      xds p $(1)
        let part $(2)
      echo $(part)
    end
    var ads {"ads": {}, "resource_api_version": "V3"}
    var tls transport_socket/typed_config/common_tls_context
    var peers $(tls)/combined_validation_context/default_validation_context/match_typed_subject_alt_names

    # A TCP sidecar with an upstream on a port, the same on a socket, and a prepared query.
    var db "Service": "db", "Connect": {"Native": true}
    instance 1 | $(db), "Weights": {"Passing": 7, "Warning": 2}, "Tags": ["v1"]
    instance 2 | $(db), "Weights": {"Passing": 7, "Warning": 2}, "Tags": ["v1"] | , "Check": {"Name": "c", "Status": "warning"}
    instance 3 | $(db), "Address": "fd00::3" | , "Check": {"Name": "c", "Status": "critical"}
    instance 4 | $(db), "Weights": {"Passing": 7, "Warning": 0} | , "Check": {"Name": "c", "Status": "warning"}
    POST /v1/query {"Name": "q", "Service": {"Service": "db", "OnlyPassing": true}}
    proxy "LocalServicePort": 8080, "Config": {"local_idle_timeout_ms": 1500}, "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1,
      ... "Config": {"balance_outbound_connections": "exact_balance", "limits": {"max_connections": 1, "max_pending_requests": 2,
      ... "max_concurrent_requests": 3}, "passive_health_check": {"interval": "1ms", "max_failures": 4, "enforcing_consecutive_5xx": 0}}},
      ... {"DestinationName": "db", "Datacenter": "dc1", "LocalBindSocketPath": "sock", "LocalBindSocketMode": "0640"}, {"DestinationType": "prepared_query",
      ... "DestinationName": "q", "LocalBindPort": 2, "Config": {"connect_timeout_ms": 250, "protocol": "http2"}}]
    disturb
    var in /public_listener:0.0.0.0:21000/filter_chains/0
    within 20s xds p listeners
      = /*/name ["db:127.0.0.1:1", "db?dc=dc1:sock", "prepared_query:q:127.0.0.1:2", "public_listener:0.0.0.0:21000"]
      = /*/traffic_direction ["OUTBOUND", "OUTBOUND", "OUTBOUND", "INBOUND"]
      == /*/connection_balance_config [{"exact_balance": {}}, null, null, null]
      == /db?dc=dc1:sock/address/pipe {"path": "sock", "mode": 416}
      == /db:127.0.0.1:1/address/socket_address {"address": "127.0.0.1", "port_value": 1}
      = /db:127.0.0.1:1/filter_chains/0/filters/*/typed_config [{"stat_prefix": "upstream.db.default.default.dc1", "cluster": "db.$(dc1)"}]
      = $(in)/filters/*/typed_config [{"stat_prefix": "connect_authz"}, {"cluster": "local_app", "idle_timeout": "1.500s"}]
      = $(in)/transport_socket/typed_config/require_client_certificate true
      == $(in)/$(tls) {"tls_params": {"tls_maximum_protocol_version": "TLSv1_3"}, "tls_certificate_sds_secret_configs": [{"name": "leaf:web",
        ... "sds_config": $(ads)}], "combined_validation_context": {"default_validation_context": {}, "validation_context_sds_secret_config": {"name": "roots",
        ... "sds_config": $(ads)}}}
      !~ . access_log|grpc_stats|max_request_headers
    xds p clusters
      = /*/connect_timeout ["5s", "5s", "0.250s"]
      == /*/typed_extension_protocol_options/*/explicit_http_config [null, null, [{"http2_protocol_options": {}}]]
      = /local_app {"name": "local_app", "type": "STATIC", "connect_timeout": "5s", "load_assignment": {"cluster_name": "local_app",
        ... "endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "127.0.0.1", "port_value": 8080}}}}]}]}}
      = /db.$(dc1) {"type": "EDS", "eds_cluster_config": {"eds_config": $(ads)}, "transport_socket": {"typed_config": {"sni": "db.$(dc1)"}}}
      == /db.$(dc1)/common_lb_config {"healthy_panic_threshold": {}}
      == /*/circuit_breakers [{"thresholds": [{"max_connections": 1, "max_pending_requests": 2, "max_requests": 3}]}, null, null]
      == /db.$(dc1)/outlier_detection {"interval": "0.001s", "consecutive_5xx": 4, "enforcing_consecutive_5xx": 0}
      == /q.default.dc1.query.$(domain)/$(peers) [{"san_type": "URI", "matcher": {"exact": "spiffe://$(domain)/ns/default/dc/dc1/svc/db", "ignore_case": true}}]
    get endpoints | /*/endpoints/0/lb_endpoints
      == /*/*/endpoint/address/socket_address/address [["10.9.0.1", "10.9.0.2", "10.9.0.4", "fd00::3"], ["10.9.0.1"]]
      == /0/*/health_status ["HEALTHY", "HEALTHY", "UNHEALTHY", "UNHEALTHY"]
      == /0/*/load_balancing_weight [7, 2, 1, 1]
    xds p secrets
      ~ /roots/validation_context/trusted_ca/inline_string CERTIFICATE-----\n$
      ~ /leaf:web/tls_certificate/private_key/inline_string KEY-----\n$

    # TCP intentions apply in the handshake and in a filter; the most specific one counts.
    define principal
      var matcher {"safe_regex": {"regex": "^spiffe://$(replace $(replace $(domain) | - | \\-) | . | \\.)/ns/$(3)/dc/[^/]+/svc/$(2)$"}}
      var $(1)-id $(matcher)
      var $(1) {"authenticated": {"principal_name": $(matcher)}}
    end
    principal a | (?i:a) | default
    principal b | (?i:b) | default
    principal all | [^/]+ | default
    principal anywhere | [^/]+ | [^/]+
    principal any-name | $(replace (?i:(?:[^/][^/]*!)) | ! | $(hex 7c)) | default
    principal not-a | $(replace (?i:(?:[^/a][^/]*!a(?:[^/][^/]*)!)) | ! | $(hex 7c)) | default
    define admits
      put service-intentions | $(1) | "Sources": [$(2)]
      within 2s get listeners | $(in)
        = /$(peers)/*/matcher [$(3)]
        = /filters/0/typed_config/rules/policies/*/principals [$(4)]
    end
    admits web | {"Name": "*", "Action": "deny"} | {"exact": "nobody"}
    admits web | {"Name": "$(times 86 | %)", "Action": "deny"} | $(any-name-id), {} | [{}]
    admits web | $(times 9 | {"Name": "a#$(times 254 | x)", "Action": "deny"} | ,), $(times 7 | {"Name": "b#$(times 254 | x)", "Action": "deny"} | ,)
      ... | {}, {} | [{}]
      ~ /$(peers)/0/matcher \[\^/ab\]
    admits web | {"Name": "A", "Action": "deny"} | $(not-a-id), {} | [{"and_ids": {"ids": [$(anywhere),
      ... {"not_id": $(a)}]}}]
    admits * | {"Name": "a", "Action": "allow"}, {"Name": "b", "Action": "allow"}, {"Name": "*", "Action": "deny"} | $(b-id) | [$(b)]
    admits web | {"Name": "*", "Action": "allow"} | $() | [$(all), {"and_ids": {"ids": [$(anywhere), {"not_id": $(all)}]}}]
    DELETE /v1/config/service-intentions/*

    # HTTP intentions are part of the route; the first matching permission counts, and then the default.
    put proxy-defaults | global | "Config": {"protocol": "grpc"}, "AccessLogs": {"Enabled": true, "Type": "file", "Path": "/log", "TextFormat": "text"}
    put service-defaults | web | "MaxInboundConnections": 9, "LocalConnectTimeoutMs": 2000, "LocalRequestTimeoutMs": 3000, "MaxRequestHeadersKB": 96,
      ... "BalanceInboundConnections": "exact_balance"
    put service-intentions | web | "Sources": {"Name": "a", "Permissions": [{"Action": "allow", "HTTP": {"PathExact": "/a"}}, {"Action": "deny",
      ... "HTTP": {"Methods": ["PUT", "POST"], "Header": {"Name": "Host", "Contains": "x", "IgnoreCase": true}}}]}
    proxy "LocalServiceAddress": "app.example", "LocalServicePort": 8080, "Config": {"bind_address": "::", "bind_port": 9},
      ... "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1}], "Expose": {"Paths": [{"ListenerPort": 5, "Path": "/m", "LocalPathPort": 6,
      ... "Protocol": "http2"}]}
    var in /public_listener::::9
    within 2s get routes | /inbound~1web/virtual_hosts/0
      = . {"domains": ["*"], "routes": [{"match": {"prefix": "/"}, "route": {"cluster": "local_app", "timeout": "3s", "idle_timeout": null}}]}
      = /typed_per_filter_config/envoy.filters.http.rbac/rbac/rules/policies/* [{"permissions": [{"any": true}]}, {"principals": [$(a)],
        ... "permissions": [{"or_rules": {"rules": [{"url_path": {"path": {"exact": "/a"}}}, {"and_rules": {"rules": [{"any": true},
        ... {"not_rule": {"and_rules": {"rules": [{"header": {"name": ":authority", "string_match": {"contains": "x", "ignore_case": true}}},
        ... {"header": {"name": ":method", "string_match": {"safe_regex": {"regex": "PUT|POST"}}}}]}}}]}}]}}]}]
    within 2s get listeners | $(in)
      = . {"address": {"socket_address": {"ipv4_compat": true}}, "connection_balance_config": {"exact_balance": {}},
        ... "access_log": [{"filter": {"response_flag_filter": {"flags": ["NR"]}}, "typed_config": {"path": "/log",
        ... "log_format": {"text_format_source": {"inline_string": "text\n"}}}}]}
      = /filter_chains/0/filters/*/typed_config [{"max_connections": "9"}, {"rds": {"route_config_name": "inbound/web"}, "normalize_path": true,
        ... "merge_slashes": null, "max_request_headers_kb": 96, "forward_client_cert_details": "APPEND_FORWARD",
        ... "set_current_client_cert_details": {"uri": true}, "access_log": [{"filter": null}], "upgrade_configs": [{"upgrade_type": "websocket"}],
        ... "http2_protocol_options": {"allow_connect": true}, "tracing": {"random_sampling": {}}}]
      ~ /filter_chains/0/filters/1/typed_config/http_filters/*/name rbac.*grpc_stats.*grpc_http1_bridge.*router
      == /filter_chains/0/$(tls)/alpn_protocols ["h2", "http/1.1"]
      == /filter_chains/0/$(peers) null
    get listeners | /exposed_path::::5/filter_chains
      = . [{"filter_chain_match": null, "transport_socket": null, "filters": [{"typed_config": {"rds": {"route_config_name": "inbound/exposed_path_5"}}}]}]
    get routes | /inbound~1exposed_path_5/virtual_hosts/0/routes
      == . [{"match": {"path": "/m"}, "route": {"cluster": "exposed_cluster_6_h2"}}]
    xds p clusters
      = /local_app {"type": "STRICT_DNS", "dns_lookup_family": "V4_PREFERRED", "connect_timeout": "2s"}
      ~ /exposed_cluster_6_h2 http2_protocol_options

    # The mesh entry sets TLS parameters and request normalization.
    put proxy-defaults | global | "Config": {"protocol": "http"}, "AccessLogs": {"Enabled": true, "DisableListenerLogs": true, "Type": "stderr",
      ... "JSONFormat": "{\"a\": 1}"}
    put mesh | mesh | "TLS": {"Incoming": {"TLSMinVersion": "TLSv1_2", "TLSMaxVersion": "TLSv1_2", "CipherSuites": "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA"},
      ... "Outgoing": {"TLSMinVersion": "TLSv1_3"}}, "HTTP": {"SanitizeXForwardedClientCert": true, "Incoming": {"RequestNormalization": {"MergeSlashes": true,
      ... "InsecureDisablePathNormalization": true}}}
    within 2s get listeners | $(in)
      = /access_log null
      = /filter_chains/0/$(tls) {"alpn_protocols": ["http/1.1"], "tls_params": {"tls_maximum_protocol_version": "TLSv1_2",
        ... "cipher_suites": ["ECDHE-RSA-AES128-SHA"]}}
      = /filter_chains/0/filters/1/typed_config {"normalize_path": false, "merge_slashes": true, "forward_client_cert_details": null,
        ... "http2_protocol_options": null}
      ~ . StderrAccessLog.*"json_format":."a"

    # A chain becomes routes, weighted clusters and failover clusters.
    put service-resolver | db | "Subsets": {"v1": {"Filter": "v1 in Service.Tags", "OnlyPassing": true}}, "RequestTimeout": "4s", "ConnectTimeout": "3s",
      ... "Failover": {"v1": {"Service": "alt"}}, "LoadBalancer": {"Policy": "ring_hash", "RingHashConfig": {"MinimumRingSize": 2, "MaximumRingSize": 8},
      ... "HashPolicies": [{"Field": "header", "FieldValue": "h", "Terminal": true}, {"Field": "query_parameter", "FieldValue": "q"}, {"SourceIP": true},
      ... {"Field": "cookie", "FieldValue": "c", "CookieConfig": {"Session": true}}, {"Field": "cookie", "FieldValue": "d", "CookieConfig": {"TTL": "1m",
      ... "Path": "/"}}]}
    put service-resolver | alt | "RequestTimeout": "6s", "LoadBalancer": {"Policy": "least_request", "LeastRequestConfig": {"ChoiceCount": 2}}
    put service-splitter | db | "Splits": [{"Weight": 0.5, "Service": "alt", "ResponseHeaders": {"Remove": "r"}}, {"Weight": 99.5, "ServiceSubset": "v1"},
      ... {"Weight": 0}]
    put service-router | db | "Routes": [{"Match": {"HTTP": {"PathExact": "/a", "Methods": "GET", "Header": {"Name": "h", "Present": true, "Invert": true},
      ... "QueryParam": [{"Name": "q", "Regex": "x+"}, {"Name": "r", "Present": true}]}}, "Destination": {"Service": "alt", "PrefixRewrite": "/b",
      ... "RequestTimeout": "-1s", "IdleTimeout": "7s", "NumRetries": 2, "RetryOn": "reset", "RetryOnConnectFailure": true, "RetryOnStatusCodes": 503,
      ... "RequestHeaders": {"Add": {"a": "5% %HOSTNAME%"}, "Set": {"s": "t"}}}}, {"Match": {"HTTP": {"PathRegex": "/r", "CaseInsensitive": true}},
      ... "Destination": {"Service": "alt"}}]
    within 2s get routes | /db/virtual_hosts/0/routes
      == /*/match [{"path": "/a", "headers": [{"name": "h", "present_match": true, "invert_match": true}, {"name": ":method",
        ... "string_match": {"safe_regex": {"regex": "GET"}}}], "query_parameters": [{"name": "q", "string_match": {"safe_regex": {"regex": "x+"}}},
        ... {"name": "r", "present_match": true}]}, {"safe_regex": {"regex": "(?i)/r"}, "case_sensitive": false}, {"prefix": "/"}]
      == /0/route {"cluster": "alt.$(dc1)", "prefix_rewrite": "/b", "timeout": "0s", "idle_timeout": "7s", "retry_policy": {"num_retries": 2,
        ... "retriable_status_codes": [503], "retry_on": "reset,connect-failure,retriable-status-codes"}}
      == /0/request_headers_to_add [{"header": {"key": "a", "value": "5%% %HOSTNAME%"}}, {"header": {"key": "s", "value": "t"},
        ... "append_action": "OVERWRITE_IF_EXISTS_OR_ADD"}]
      == /1/route {"cluster": "alt.$(dc1)", "timeout": "6s"}
      == /2/route {"timeout": "6s", "weighted_clusters": {"clusters": [{"name": "alt.$(dc1)", "weight": 50, "response_headers_to_remove": ["r"]},
        ... {"name": "v1.db.$(dc1)", "weight": 9950}]}, "hash_policy": [{"header": {"header_name": "h"}, "terminal": true}, {"query_parameter": {"name": "q"}},
        ... {"connection_properties": {"source_ip": true}}, {"cookie": {"name": "c", "ttl": "0s"}}, {"cookie": {"name": "d", "ttl": "60s", "path": "/"}}]}
    xds p clusters
      = /alt.$(dc1) {"lb_policy": "LEAST_REQUEST", "least_request_lb_config": {"choice_count": 2}}
      = /db.$(dc1) {"connect_timeout": "3s", "lb_policy": "RING_HASH", "ring_hash_lb_config": {"minimum_ring_size": "2", "maximum_ring_size": "8"}}
      = /db.$(dc1)/$(tls)/tls_params/tls_minimum_protocol_version TLSv1_3
      = /v1.db.$(dc1) {"lb_policy": "CLUSTER_PROVIDED", "cluster_type": {"typed_config": {"clusters": ["failover-target~0~v1.db.$(dc1)",
        ... "failover-target~1~v1.db.$(dc1)"]}}}
      == /v1.db.$(dc1)/common_lb_config {"healthy_panic_threshold": {}}
    xds p endpoints failover-target~0~v1.db.$(dc1)
      = /* [{"policy": {"overprovisioning_factor": 100000}, "endpoints": [{"locality": null, "lb_endpoints": [{"health_status": "HEALTHY"},
        ... {"health_status": "UNHEALTHY"}]}]}]

    # An upstream's own protocol and timeout customize its chain.
    for x 1 | "1"
      proxy "LocalServiceSocketPath": "/app", "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1, "Config": {"protocol": "TCP",
        ... "connect_timeout_ms": $(x)}}]
      within 2s get listeners | /db:127.0.0.1:1/filter_chains/0/filters/0/typed_config
        == /hash_policy [{"source_ip": {}}]
        len /access_log 1
        let hash /cluster ^(\w{8})~db
      xds p clusters
        = /$(hash)~0db.$(dc1)/connect_timeout 0.001s
        ~ /local_app "pipe":\{"path":"/app"
    end
