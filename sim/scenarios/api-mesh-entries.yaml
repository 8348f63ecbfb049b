# Config entries are decoded, validated, stored and authorized (docs/reference/config-entries.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-mesh-entries, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set servers config_entries.bootstrap {"Kind": "service-resolver", "Name": "a", "Redirect": {"Service": "b", "ServiceSubset": "v1"}}
    set servers config_entries.bootstrap {"Kind": "service-resolver", "Name": "c", "Redirect": {"Service": "b", "ServiceSubset": "missing"}}
    set servers config_entries.bootstrap {"Kind": "unknown"}
    set servers config_entries.bootstrap {"Kind": "service-resolver", "Name": "b", "Subsets": {"v1": {}}}
    set servers config_entries.bootstrap {"Kind": "proxy-defaults", "Config": {"protocol": "http"}}
    define entry
      var head "Kind": "$(1)", "Name": "$(2)"
      var path /v1/config/$(1)/$(2)
    end

    # The arguments are the members, and their stored form or the error.
    define stored
      PUT /v1/config {$(head), $(1)}
        == . true
      GET $(path)
        = . {$(head), $(2)}
    end
    define good
      stored $(1) | $(1)
    end
    define bad
      PUT /v1/config {$(head), $(1)}
        < 500 $(2)
    end
    define malformed
      PUT /v1/config {$(head), $(1)}
        < 400 $(2)
        ~ . ^Request decoding failed: config entry
    end

    # Bootstrap entries are created in any order, and invalid ones are skipped.
    within 5s GET /v1/config/
      == /*/Name ["global", "a", "b"]

    # Keys ignore case and underscores, values are converted, and zero values are omitted.
    entry service-defaults | web
    stored "protocol": "HTTP", "max_inbound_connections": "7", "external_sni": "", "Namespace": "default", "Hash": 1, "Connect": {"a": [], "b": "",
      ... "c": false, "d": 0, "e": null}, "Expose": [{"checks": "true"},null,{"paths": {"listener_port": 65535}}], "Meta": {"A_b": 1.5, "c": true, "d": null,
      ... "e": 18446744073709551615} | "Protocol": "http", "MaxInboundConnections": 7, "Expose": {"Checks": true, "Paths": [{"ListenerPort": 65535}]},
      ... "Meta": {"A_b": "1.5", "c": "true", "e": "18446744073709551615"}
      == /MeshGateway {}
      len . 10
    malformed "Expose": {"Paths": [{"Port": 1}]} | "web": invalid config key "Expose.Paths[0].Port"
    malformed "Mode": "", "mode": "" | mode is given twice
    malformed "Meta": [{"a": 1}, {"a": 2}] | has the key "a" twice
    malformed "Expose": 1 | must be an object
    malformed "Mode": [] | must be a single value
    malformed "Expose": {"Checks": 2} | true or false
    malformed "MaxInboundConnections": 1.5 | whole number
    for x "x" | "nan"
      malformed "MaxInboundConnections": $(x) | must be a number
    end
    for x [1] | "x" | true | 1
      malformed "Connect": {"a": $(x)} | use UpstreamConfig
    end
    malformed "Partition": "p" | only the default partition
    malformed "RateLimits": {"Instance": 1} | RateLimits.Instance
    define body
      PUT /v1/config $(1)
        < $(2)
    end
    body [] | 400 must be a JSON object
    body {"Name": "x"} | 400 does not contain a kind
    body {"Kind": "x"} | 400 kind: x. Konsul supports only mesh, proxy-defaults
    body {"Kind": "service-router"} | 500 Name is required
    body {"Kind": "mesh", "Name": "x"} | 500 must be "mesh"
    body {"Kind": "proxy-defaults", "Name": "x"} | 500 must be "global"
    body {"Kind": "service-defaults", "Name": "*"} | 500 not a wildcard
    body {"Kind": "service-intentions", "Name": "a*"} | 500 partial values
    body {"Kind": "mesh", "Name": null, "Namespace": ""} | 200 true

    # The rules of service-defaults and proxy-defaults.
    bad "Protocol": "udp" | one of tcp, http, http2, grpc, not "udp"
    bad "ExternalSNI": "a\n" | control character
    for x -1 | 65536
      bad "Destination": {"Port": $(x)} | from 0 to 65535
    end
    bad "Destination": {"Port": 1} | needs Addresses and a Port
    bad "Destination": {"Port": 1, "Addresses": "a/b"} | host name or IP
    bad "Destination": {"Port": 1, "Addresses": ["a", "A"]} | more than once
    bad "Destination": {"Addresses": [""]} | Addresses[0] is empty
    bad "Meta": {$(times 65 | "#": "v" | ,)} | element count 64
    for x "$(times 129 | k)": "v" | "k": "$(times 513 | v)"
      bad "Meta": {$(x)} | maximum length
    end
    bad "EnvoyExtensions": {"Name": "builtin/wasm", "Required": true} | cannot be Required
    var passive "PassiveHealthCheck": {"MaxEjectionPercent": 101}
    bad "UpstreamConfig": {"Defaults": {"Name": "a"}} | must be empty
    bad "UpstreamConfig": {"Defaults": {$(passive)}} | percentage
    bad "UpstreamConfig": {"Overrides": {"Name": "a", $(passive)}} | percentage
    bad "UpstreamConfig": {"Overrides": {}} | Overrides[0].Name is required
    bad "UpstreamConfig": {"Overrides": {"Name": "*"}} | cannot be a wildcard
    bad "UpstreamConfig": {"Overrides": {"Name": "$(times 257 | a)"}} | longer than 256
    good "Meta": {$(times 63 | "#": "\n" | ,), "$(times 128 | k)": "$(times 512 | v)"}, "Destination": {"Port": 1, "Addresses": ["a.b"]},
      ... "UpstreamConfig": {"Overrides": [{"Name": "$(times 256 | a)", "Limits": {"MaxConnections": 0}, "PassiveHealthCheck": {"MaxEjectionPercent": 100}}]}
    entry proxy-defaults | global
    bad "Config": {"protocol": "udp"} | must be one of
    for x "Type": "file" | "Path": "/log"
      bad "AccessLogs": {$(x)} | and only then
    end
    bad "AccessLogs": {"JSONFormat": "{}", "TextFormat": "x"} | cannot have both
    bad "AccessLogs": {"JSONFormat": "[]"} | JSON object
    malformed "Config": $(times 21 | {"a":)1$(times 21 | }) | more than 20 levels
    good "Config": $(times 20 | {"a":)1$(times 20 | })
    for x tcp | HTTP2 | grpc | http
      stored "Config": [{"protocol": "$(x)"}, {"a": [{"b": [1]}], "c": [{},2]}] | "Config": {"protocol": "$(x)", "a": {"b": [1]}, "c": [{},2]}
    end

    # The rules of resolvers.
    entry service-resolver | web
    malformed "ConnectTimeout": "soon" | must be a duration
    bad "ConnectTimeout": "-1s" | must be >= 0
    stored "ConnectTimeout": 1500000000, "RequestTimeout": "-1s" | "ConnectTimeout": "1.5s", "RequestTimeout": "-1s"
    stored "ConnectTimeout": 0, "RequestTimeout": "" | "ConnectTimeout": null
    for x $() | a.b | A | -a | a- | $(times 64 | a)
      bad "Subsets": {"$(x)": {}} | up to 63 lower case
    end
    bad "Subsets": {$(times 101 | "#": {} | ,)} | element count 100
    good "Subsets": {$(times 99 | "a-#": {} | ,), "$(times 63 | a)": {"OnlyPassing": true}}
    bad "Subsets": {"a": {"Filter": "Unknown == 1"}} | not a valid expression
    var v1 {"Service": "WEB", "ServiceSubset": "v1"}
    for x "DefaultSubset": "v1" | "Redirect": $(v1) | "Failover": {"v1": {}} | "Failover": {"*": {"ServiceSubset": "v1"}}
      ... | "Failover": {"*": {"Targets": $(v1)}}
      bad $(x) | is not a valid subset
    end
    bad "Redirect": {} | Redirect is empty
    bad "Redirect": {"ServiceSubset": "v1"} | without Redirect.Service
    bad "Redirect": {}, "Failover": {"*": {}} | cannot both be set
    for x {} | {"Service": "b", "Targets": {}}
      bad "Failover": {"*": $(x)} | needs either Targets
    end
    define balancer
      bad "LoadBalancer": {"Policy": "$(1)", $(2)} | $(3)
    end
    for x RingHashConfig | LeastRequestConfig | HashPolicies
      balancer random | "$(x)": {} | needs the Policy
    end
    balancer least_request | "LeastRequestConfig": {"ChoiceCount": 1} | at least 2
    for x 1023 | 8388609
      balancer ring_hash | "RingHashConfig": {"MaximumRingSize": $(x)} | <= 8388608
    end
    good "LoadBalancer": {"Policy": "ring_hash", "RingHashConfig": {"MinimumRingSize": 8388608}}
    balancer maglev | "HashPolicies": {"Field": "header"} | needs either Field
    balancer maglev | "HashPolicies": {"SourceIP": true, "CookieConfig": {}} | needs the Field cookie
    balancer maglev | "HashPolicies": {"Field": "cookie", "FieldValue": "c", "CookieConfig": {"Session": true, "TTL": 1}} | Session and a TTL

    # The rules of splitters, routers and intentions.
    entry service-splitter | web
    var host "RequestHeaders": {"Set": {"Host": "x"}}
    bad "Splits": [] | no splits
    bad "Splits": {"Weight": 99.99} | must be 100, not 99.99
    bad "Splits": {"Weight": 101} | from 0 to 100
    bad "Splits": [{}, {"Service": "WEB"}] | more than once
    bad "Splits": {$(host)} | not a header
    stored "Splits": [{"Weight": 33.333}, {"Weight": 66.667, "RequestHeaders": {"Remove": "a"}}] | "Splits": [{"Weight": 33.33}, {"Weight": 66.67}]
    entry service-router | web
    define match
      bad "Routes": {"Match": {"HTTP": {$(1)}}} | $(2)
    end
    match "PathExact": "a" | doesn't start with '/'
    match "PathRegex": "[" | PathRegex is invalid
    match "PathExact": "/", "PathPrefix": "/" | at most one
    match "Header": {} | missing required Name
    match "Header": [$(times 60 | {"Regex": "a{1000}"} | ,)] | limit of 50000 steps
    match "QueryParam": {"Name": "a"} | exactly one match
    match "Methods": ["get", "GET"] | "GET" more than once
    bad "Routes": {"Destination": {"PrefixRewrite": "/"}} | cannot make use of PrefixRewrite
    for x $(host) | "ResponseHeaders": {"Remove": ":status"}
      bad "Routes": {"Destination": {$(x)}} | not a header
    end
    bad "Routes": {"Destination": {"RetryOnStatusCodes": [$(times 10000 | 1 | ,)]}} | [9999] exceeds the limit of 10000 items
    entry service-intentions | web
    define source
      bad "Sources": {"Name": "a", $(1)} | $(2)
    end
    bad "Sources": [] | At least one source
    bad "Sources": {"Name": "a*"} | partial values
    bad "Sources": [{"Name": "a", "Action": "deny"}, {"Name": "A"}] | more than once
    source "Description": "$(times 513 | d)" | maximum length 512
    source "Description": "$(times 512 | d)" | Sources[0].Action must be set
    source "LegacyMeta": {"a": "b"} | must be omitted
    source "Action": "deny", "Permissions": {} | omitted if Permissions
    source "Permissions": {} | Permissions[0].Action must be set
    source "Permissions": {"Action": "deny"} | should not be empty
    for x Present | Regex
      source "Permissions": {"Action": "deny", "HTTP": {"Header": {"Name": "h", "$(x)": true, "IgnoreCase": true}}} | when using IgnoreCase
    end
    var sources "Sources": [{"Name": "*", "Action": "deny"}, {"Name": "a", "Action": "allow", "LegacyID": "x"}]
    stored $(sources) | "Sources": [{"Name": "a", "Precedence": 9, "Type": "consul", "LegacyID": null}, {"Precedence": 8}]
    entry service-intentions | *
    source "Permissions": {} | wildcarded destinations
    stored $(sources) | "Sources": [{"Precedence": 6}, {"Precedence": 5}]

    # The rules of TLS settings and gateways.
    entry mesh | mesh
    var tls {"TLSMinVersion": "TLSv1_3", "TLSMaxVersion": "TLSv1_2"}
    bad "TLS": {"Incoming": $(tls)} | less than
    bad "TLS": {"Outgoing": {"TLSMinVersion": "TLSv1_3", "CipherSuites": "TLS_RSA_WITH_AES_128_CBC_SHA"}} | only applies to TLS 1.2
    entry ingress-gateway | in
    define listener
      bad "TLS": {"Enabled": true}, "Listeners": {"Port": 1, "Protocol": "$(1)", "Services": [$(2)]} | $(3)
    end
    bad "TLS": $(tls) | less than
    bad "Listeners": {"Port": 1, "TLS": $(tls)} | less than
    bad "Defaults": {$(passive)} | percentage
    bad "Listeners": {} | Port is required
    bad "Listeners": [{"Port": 1, "Services": {"Name": "a"}}, {"Port": 1}] | on two listeners
    var sds "TLS": {"SDS": {"CertResource": "c"}}
    bad $(sds), "Listeners": {"Port": 1} | ClusterName is required
    listener tcp | $() | Services is required
    listener $() | {}, {} | several services
    for x "*" | "a", "Hosts": "h" | "a", $(host)
      listener tcp | {"Name": $(x)} | wildcard, hosts or headers
    end
    listener http | {"Name": "*", "Hosts": "h"} | wildcard and Hosts
    listener http | {"Name": "a", $(sds)} | needs Hosts
    listener http | {"Name": "a", "Hosts": "h", $(sds)} | ClusterName is required
    listener http | {"Name": "a", $(host)} | not a header
    listener http | {"Name": "a", $(passive)} | percentage
    listener http | {"Name": "a"}, {"Name": "A"} | more than once
    listener http | {"Name": "a", "Hosts": ["h", "H"]} | more than once
    listener http | {"Name": "a", "Hosts": "*"} | when TLS is enabled
    listener http | {"Name": "a", "Hosts": "h.*"} | leftmost label
    entry terminating-gateway | out
    bad "Services": [{"Name": "a"}, {"Name": "A"}] | more than once
    bad "Services": {"Name": "a", "CertFile": "c", "KeyFile": "k"} | must have a CertFile, CAFile
    disturb
    GET $(path)
      < 404 not found for "terminating-gateway" / "out"

    # Filters use the types of the fields.
    define filter
      GET /v1/config/$(1)?filter=$(url $(2))
        == /*/Name [$(3)]
    end
    filter $() | Kind == mesh | "mesh"
    filter service-resolver | v1 in Subsets | "b"
    filter service-defaults | Destination.Port == 1 and "a.b" in Destination.Addresses and Expose.Checks == false | "web"
    filter service-splitter | Splits.Weight == 33.330 | "web"
    filter proxy-defaults | Config.protocol == http | "global"
    GET /v1/config/mesh?filter=Partition==a
      < 500 Failed to create boolean expression
    for x ns | partition | peer | sameness-group
      GET /v1/config/mesh?$(x)=x
        < 400
      GET /v1/config/mesh?$(x)=
    end
    GET /v1/config/x/y
      < 500 invalid config entry kind
    DELETE /v1/config/x/y
      < 400 invalid config entry kind
    DELETE /v1/config/mesh
      < 404 both a kind and name
    DELETE /v1/config/mesh/a%00
      < 400

    # Only a change moves the index and wakes queries; cas compares that index.
    entry service-defaults | db
    define cas
      PUT /v1/config?cas=$(1) {$(head), "Protocol": "$(2)"}
        == . $(3)
    end
    DELETE $(path)?cas=0
      == . false
    cas 0 | tcp | true
    GET /v1/config/service-defaults/DB?ns=default&partition=default
      let index /ModifyIndex
      range /CreateIndex $(index)
    open one GET $(path)?index=$(index)
    open list GET /v1/config/service-defaults?index=$(index)
    cas 0 | grpc | false
    cas $(index) | tcp | true
    DELETE $(path)?cas=1
      == . false
    receive one
      < 0 pending
    DELETE $(path)?cas=$(index)
      == . true
    receive one 2s
      < 404
    receive list 2s
      == /*/Name ["web"]
    DELETE $(path)
      == . {}

    # Each kind has its own permission, and routing needs service:read on its targets.
    token web service "web" { policy = "write" } service "b" { policy = "read" }
    token mesh mesh = "write" service "web" { policy = "deny" intentions = "write" }
    as
    GET /v1/config/
      == /*/Name ["mesh", "global"]
    for x service-defaults/web | service-intentions/web | service-intentions/*
      GET /v1/config/$(x)
        < 403
    end
    GET /v1/config/mesh/mesh
    GET /v1/config/proxy-defaults/global
    as $(web)
    GET /v1/config/
      == /*/Name ["mesh", "global", "web", "*", "web", "b", "web", "web"]
    GET /v1/config/service-intentions/*
    body {"Kind": "service-resolver", "Name": "web", "Redirect": {"Service": "b"}} | 200
    for x "Redirect": {"Service": "a"} | "Failover": {"*": {"Targets": {"Service": "a"}}}
      body {"Kind": "service-resolver", "Name": "web", $(x)} | 403 service:read
    end
    for x mesh/mesh | service-resolver/b | service-intentions/web
      DELETE /v1/config/$(x)
        < 403
    end
    as $(mesh)
    DELETE /v1/config/mesh/mesh
    DELETE /v1/config/service-intentions/web
    DELETE /v1/config/service-intentions/*
      < 403

    # Of concurrent writes that together would form a cycle, only one succeeds.
    as $(root)
    on leader
    repeat 4
      open first PUT /v1/config {"Kind": "service-resolver", "Name": "x$(i)", "Redirect": {"Service": "y$(i)"}}
      open second PUT /v1/config {"Kind": "service-resolver", "Name": "y$(i)", "Redirect": {"Service": "x$(i)"}}
      sleep 300ms
      GET /v1/config/service-resolver?filter=$(url Name matches "^[xy]")
        len . $(i)
    end
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_config_entries 11\n
