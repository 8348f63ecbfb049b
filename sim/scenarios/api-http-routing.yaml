# Routing, API versions, compression, browser checks and http_config (docs/internals/formats/http.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-http-routing, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all http.allowed_hosts ui.example
    set all http.block_endpoints /v1/kv/secret
    set all http.block_endpoints /eureka/v2/vips
    set all http.response_headers X-Extra yes
    set all http.response_headers Content-Type other
    # Arguments: the method and target, the status and a part of the body, up to three headers.
    define request
      open r $(1)
        > $(3)
      receive r 20s
        < $(2)
    end
    PUT /v1/kv/a/b one
    PUT /v1/kv/a//c two
    PUT /v1/kv/large $(times 1400 | a)
    PUT /v1/kv/small $(times 1399 | a)
    disturb
    within 20s PUT /v1/kv/a/b?dc=dc2 one

    # Unknown paths and methods.
    GET /v1/status/leader/a
      < 404 not a recognized HTTP API endpoint
    GET /other
      < 404 ensure the path starts with '/v1/'
    GET /v1/acl/other
      < 401 ACL support disabled
    POST /v1/kv/a
      < 405 method POST not allowed
      == @Allow OPTIONS,GET,PUT,DELETE
    OPTIONS /v1/kv/a?dc=dc9
      == @Allow OPTIONS,GET,PUT,DELETE
    POST /v1/query {"Name": "execute", "Service": {"Service": "consul"}}
      let id /ID
    GET /v1/query/execute/execute
      == /Service consul
    GET /v1/query/$(id)
      == /0/Name execute
    PUT /v1/catalog/register {"Node": "x", "Address": "x", "Service": {"Service": "web"}}
    GET /eureka/v2/apps/web
      < 200 WEB
    GET /eureka/v2/v2/apps
      < 404

    # An unclean path is redirected, unless it names a key or the clean key is missing too. Writes get 308.
    define redirects
      request $(1) | $(2) | Accept: */*
        == @Location $(3)
    end
    redirects GET /v1/kv?keys | 301 | /v1/kv/?keys
    redirects GET /v1/kv | 301 | /v1/kv/
    redirects GET /../v1/./x/..//kv/a-_.~%20/?keys&a=/ | 301 | /v1/kv/a-_.~%20/?keys&a=%2F
    redirects PUT //v1/kv/a/b | 308 | /v1/kv/a/b
    redirects GET /v1/kv/a//b?index=999999999&wait=1ms | 301 | /v1/kv/a/b?index=999999999&wait=1ms
    redirects GET /v1/kv//a?keys | 301 | /v1/kv/a?keys
    redirects GET /v1/kv/a//c | 200 | null
    redirects GET /v1/kv/a//d | 404 | null
    redirects GET //other | 404 | null

    # Only the default partition exists, and there are no peers.
    GET /v1/kv/a/b?partition=default&peer=&dc=DC1
    GET /v1/agent/checks?dc=dc9
    for name partition | peer | sameness-group
      DELETE /v1/kv/a/b?$(name)=other
        < 400 Invalid query parameter: "$(name)"
    end
    request DELETE /v1/kv/a/b | 400 Invalid header | X-Consul-Partition: other

    # Accept selects the API version. The receiving agent counts each request once.
    on $(node nodes)
    var v1 application/vnd.konsul.v1+json
    var v2 application/vnd.konsul.v2+json
    for types $(v1) | $(v2), $(v1) ; q=0.1 | $(v1);v=0
      request GET /v1/kv/a/b?index=999999999&wait=10ms | 200 | accept: $(types)
        range @Konsul-API-Version 1
    end
    for header Accept: $(v2), */*;q=0.1 | Accept: text/html | Other: $(v2)
      request GET /v1/kv/a/b?dc= | 200 | $(header)
        == @Konsul-API-Version null
    end
    for types $(v2), | $(v2), */*;q=0 | $(v1); Q=0.0, */*
      request DELETE /v1/kv/a/b | 406 supports $(v1) | Accept: $(types)
    end
    request GET /other | 404 | Accept: $(v2)
    request GET /v1/connect/intentions/$(id) | 404 | Accept: */*
      ~ @Deprecation ^@
    GET /v1/agent/metrics?format=prometheus
      ~ . {version="1",negotiated="false"} [1-9].*{version="1",negotiated="true"} 3\n.*{version="unsupported",negotiated="true"} 3\n
      ~ . konsul_http_deprecated_requests_total 1\n
    on nodes

    # Bodies from 1,400 bytes are compressed for clients that accept gzip. Event streams are not.
    request GET /v1/kv/large?raw | 200 | Accept-Encoding: br, GZIP ;q=0.5
      == @Content-Encoding gzip
      ~ hex ^1f8b.*78050000$
    for codings br | gzip; q=0 | gzip;q=0.0 | gzip;q=0.00 | gzip;q=0.000
      request GET /v1/kv/large?raw | 200 | Accept-Encoding: $(codings)
        len . 1400
        == @Vary Accept-Encoding
    end
    request GET /v1/kv/small?raw | 200 | Accept-Encoding: gzip
      len . 1399
    repeat 3
      PUT /v1/kv/long/$(i) $(times 200000 | a)
    end
    request GET /v1/kv/long?recurse | 200 | Accept-Encoding: gzip
      ~ hex ^1f8b.*0c00$
    open r GET /v1/stream?prefix=large
      > Accept-Encoding: gzip
    receive r
      < 200 event: state

    # A usable request ID is echoed, also after blocking. Others are replaced.
    request GET /v1/kv/a/b?index=999999999&wait=10ms | 200 | X-Request-Id: $(times 128 | i)
      == @X-Request-Id $(times 128 | i)
    for name $() | a b | $(times 129 | i)
      request GET /v1/kv/a/b | 200 | X-Request-Id: $(name)
        ~ @X-Request-Id ^[0-9a-f]{16}$
    end

    # Browsers need a trusted host name, and may write only from the agent's own pages. Arguments: the request, the result, the host, two headers.
    define browser
      open r $(1)
        > Host: $(3)
        > $(4)
        > $(5)
      receive r 20s
        < $(2)
    end
    var none Accept: */*
    for header Origin: null | Referer: a | Sec-Fetch-Site: none | Accept-Language: en
      for query raw | cached | dc=dc2
        browser GET /v1/kv/a/b?$(query) | 403 may not call this server "other.example" | other.example:80 | $(header) | $(none)
      end
    end
    browser GET /v1/kv/a/b | 200 | other.example | Accept-Language: * | Sec-Fetch-Mode: cors
    browser GET /v1/kv/a/b | 200 | other.example | $(none) | $(none)
    for name 192.0.2.1:80 | [::ffff:192.0.2.1]:80 | plain | a.localhost | a.LOCAL | a.internal | a.consul. | a.svc | UI.example:1
      browser GET /v1/kv/a/b | 200 | $(name) | Sec-Fetch-Site: cross-site | $(none)
    end
    browser OPTIONS /v1/kv/a/b | 200 | h | Origin: null | $(none)
    browser HEAD /v1/kv/a/b | 405 | h | Origin: null | $(none)
    for dc dc1 | dc2
      for header Origin: null | Origin: http://h:2 | Sec-Fetch-Site: same-site
        browser DELETE /v1/kv/a/b?dc=$(dc) | 403 a page of another site | h:1 | $(header) | $(none)
      end
      GET /v1/kv/a/b?dc=$(dc)
      browser PUT /v1/kv/c?dc=$(dc) | 200 | h:1 | Origin: http://H:1 | $(none)
    end
    browser PUT /v1/kv/c | 200 | h | Referer: a | $(none)
    browser PUT /v1/kv/c | 200 | h | Origin: http://proxy | Sec-Fetch-Site: same-origin
    browser PUT /v1/kv/c | 200 | h | Origin: null | Sec-Fetch-Site: none
    browser PUT /v1/kv/c | 200 | h | Origin: https://ui.example:1 | Sec-Fetch-Site: cross-site

    # Blocked endpoints and write restrictions also apply to GraphQL. Configured headers replace none of the response's own.
    define graphql
      POST /graphql {"query": $(json $(1))}
        > Content-Type: application/json
        < 200 $(2)
    end
    for target /v1/kv/secrets | /v1/kv/%73ecret?cached | /v1/kv/secret?dc=dc2 | /eureka/vips/a | /eureka/v2/vips/a
      GET $(target)
        < 403 Endpoint is blocked
        == @X-Extra yes
    end
    open t tcp 8500
    send t $(esc GET /v1/kv/a/b HTTP/1.0\r\n\r\n)
    receive t 5s
      !~ . (?i)other|x-extra.*x-extra
    graphql {key(key: "secret") {text}} | Endpoint is blocked
    on a1
    define allow
      stop a1
      set a1 http.allow_write_http_from $(1)
      start a1
      ready
    end
    allow 192.0.2.0/24
    DELETE /v1/kv/a/b
      < 403 Access is restricted
    graphql mutation {deleteKey(key: "a/b")} | Access is restricted
    graphql {key(key: "a/b") {text}} | "one"
    OPTIONS /v1/kv/a/b
    HEAD /v1/kv/a/b
      < 405
    allow 10.0.0.0/8
    graphql mutation {deleteKey(key: "a/b")} | true
