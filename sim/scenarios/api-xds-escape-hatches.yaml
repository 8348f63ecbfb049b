# Resources that users write are encoded as proto3 JSON, secured, and reported if invalid (docs/reference/envoy.md, docs/reference/xds.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-escape-hatches, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    define proxy
      PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web", "Config": {$(1)},
        ... "Upstreams": [{"DestinationName": "db", "LocalBindPort": 2, "Config": {$(2)}}]}}
    end
    define problem
      within 2s GET /v1/agent/connect/proxies
        < 200 $(1)
        = /0/Status rejected
    end
    define dump
      GET /v1/agent/connect/xds/p
    end
    var type "@type": "type.googleapis.com
    proxy
    disturb
    open s delta
    send s {"node": {"id": "p"}}
    within 20s dump
      = /Secrets/0/tls_certificate/private_key [redacted]
      !~ . PRIVATE KEY

    # A custom cluster also gets the generated name, and mutual TLS if it is an upstream.
    proxy "envoy_local_cluster_json": $(json {$(type)/envoy.config.cluster.v3.Cluster", "name": "mine", "connectTimeout": "9s"})
      ... | "envoy_cluster_json": $(json {"name": "other", "edsClusterConfig": {}, "transportSocket": {"name": "raw"}})
    within 2s dump
      = /Clusters [{"name": "db.$(dc1)", "type": null, "transport_socket": {"name": "envoy.transport_sockets.tls"}}, {"name": "local_app",
        ... "connect_timeout": "9s"}, {"name": "mine"}]
    GET /v1/agent/connect/proxies
      = /0/Problems []
    PUT /v1/config {"Kind": "service-resolver", "Name": "db", "ConnectTimeout": "1s"}
    problem envoy_cluster_json of db is ignored
    proxy "envoy_local_cluster_json": "[]"
    problem envoy_local_cluster_json of the proxy is not a JSON object
    proxy "envoy_public_listener_json": $(json {"@type": "x"})
    problem is a x, not a envoy.config.listener.v3.Listener
    proxy "envoy_listener_tracing_json": "x"
    problem envoy_listener_tracing_json is not a JSON object
    for x $() | public_listener:0.0.0.0:1
      proxy $() | "envoy_listener_json": $(json {"name": "$(x)"})
      problem \"$(x)\" is empty or used twice
    end

    # Every filter chain of a custom public listener gets mutual TLS and the intentions.
    var manager {"typedConfig": {$(type)/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "httpFilters": [{"name": "own"}]}}
    var public "envoy_public_listener_json": $(json {"filterChains": [{"filters": [$(manager)]}, {"filters": [{"name": "own"}]}, {"filters": []}],
      ... "defaultFilterChain": {}})
    var rbac "envoy.filters.network.rbac"
    proxy "protocol": "http", $(public) | "protocol": "http", "envoy_listener_json": $(json {"statPrefix": "own"})
    within 2s dump
      == /Listeners/0 {"name": "db", "stat_prefix": "own"}
      = /Routes/*/name ["db"]
      = /Listeners/1 {"name": "public_listener", "default_filter_chain": {"filters": [{"name": $(rbac)}]}}
      = /Listeners/1/filter_chains/*/filters/*/name [[null], [$(rbac), "own"], [$(rbac)]]
      = /Listeners/1/filter_chains/*/transport_socket/typed_config/require_client_certificate [true, true, true]
      = /Listeners/1/filter_chains/0/filters/0/typed_config {"normalize_path": true, "http_filters": [{"name": "envoy.filters.http.rbac"}, {"name": "own"}]}
    proxy $(public) | "envoy_listener_json": "{}"
    within 2s dump
      = /Listeners/1/filter_chains/0/filters/*/name [$(rbac), null]

    # An invalid resource keeps its last version, unless it contains intentions.
    proxy "envoy_public_listener_json": $(json {"filter_chains": [{}, {"x": 1}]}) | "envoy_listener_json": $(json {"x": 1})
    problem LDS resource \"public_listener\": filter_chains[1]: envoy.config.listener.v3.FilterChain has no field \"x\"
    dump
      == /Listeners [{"name": "db"}]

    # The arguments are the members of a message of the type $(message), and their canonical form or the error.
    define embed
      proxy "envoy_local_cluster_json": $(json {"typed_extension_protocol_options": {"k": {$(1)}}})
    end
    define encodes
      embed $(type)/$(message)", $(1)
      within 2s dump
        == /Clusters/1/typed_extension_protocol_options/k {$(type)/$(message)", $(2)}
    end
    define fails
      embed $(type)/$(message)", $(1)
      problem $(2)
    end
    var message google.api.expr.v1alpha1.Constant
    for x "null_value": null | "bool_value": false | "string_value": "" | "double_value": 1.5 | "double_value": "NaN" | "double_value": "-Infinity"
      ... | "double_value": "Infinity" | "duration_value": "-0.000000001s" | "duration_value": "315576000000.999999999s" | "duration_value": "-315576000000s"
      encodes $(x) | $(x)
    end
    encodes "int64Value": -1e3, "boolValue": null | "int64_value": "-1000"
    encodes "uint64Value": 18446744073709551615 | "uint64_value": "18446744073709551615"
    for x -_8 | +/8=
      fails "bytes_value": "!" | options[\"k\"].bytes_value: expected base64
      encodes "bytes_value": "$(x)" | "bytes_value": "+/8="
    end
    for x 1 | "1" | "+1s" | "1.s" | "1.+1s" | "0.0000000001s" | "315576000001s" | "99999999999999999999s"
      fails "duration_value": $(x) | expected a duration
      fails "bool_value": $(x) | expected true or false
    end
    fails "int64_value": 1.5 | expected a 64-bit
    fails "uint64_value": -1 | expected an unsigned 64-bit
    fails "double_value": "x" | expected a number
    fails "string_value": 1 | expected a string
    fails "timestamp_value": 1 | expected an object (google.protobuf.Timestamp)
    fails "timestamp_value": {"nanos": 2147483648} | expected a 32-bit
    fails "bool_value": true, "int64_value": 1 | only one of bool_value and int64_value
    var message envoy.config.accesslog.v3.GrpcStatusFilter
    encodes "statuses": ["ok", "canceled", 2, 99], "exclude": false | "statuses": ["OK", "CANCELED", "UNKNOWN", 99]
    encodes "statuses": [], "exclude": true | "exclude": true
    fails "statuses": 1 | expected an array
    fails "statuses": ["x"] | statuses[0]: expected a value of
    var message envoy.config.core.v3.SocketAddress
    encodes "address": "", "portValue": "4294967295" | "port_value": 4294967295
    fails "port_value": 4294967296 | expected an unsigned 32-bit
    fails "resolver_name": "a", "resolverName": "b" | only one of resolver_name
    var message google.protobuf.Struct
    var struct {"a": [1.5, "s", true, null, {}, []]}
    encodes "value": $(struct) | "value": $(struct)
    fails "value": 1 | value: expected an object
    fails "other": 1 | expected a member \"value\"
    fails "value": {"a": $(times 32 | [)$(times 32 | ])} | nested deeper than 64
    for x "a": 1 | "@type": 1
      embed $(x)
      problem expected a member \"@type\"
      embed "@type": "x/unknown", "a": "b"
      within 2s dump
        == /Clusters/1/typed_extension_protocol_options/k {$(type)/xds.type.v3.TypedStruct", "type_url": "x/unknown", "value": {"a": "b"}}
    end
