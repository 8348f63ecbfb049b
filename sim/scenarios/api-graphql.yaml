# GraphQL queries and mutations over HTTP, with ACLs, namespaces and a second datacenter (docs/reference/api/graphql.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-graphql, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    # Arguments: the body, the status and a part of the response, the query string.
    define post
      POST /graphql?$(3) $(1)
        > Content-Type: Application/JSON ; charset=utf-8
        < $(2)
    end
    define gives
      post {"query": $(json $(1))} | 200 | $(3)
        == . {"data": $(2)}
    end
    # Arguments: the document, the code, a part of the message, the query string.
    define fails
      post {"query": $(json $(1))} | 200 $(3) | $(4)
        = /errors [{"extensions": {"code": "$(2)"}}]
    end
    define writes
      gives mutation {a: $(1)} | {"a": true}
    end
    var plain {"query": "{__typename}"}

    # Persisted queries are kept by hash, if they are valid. The metrics start with the first request.
    on $(node nodes)
    GET /v1/agent/metrics?format=prometheus
      !~ . konsul_graphql
    define persisted
      post {$(2) "extensions": {"persistedQuery": {"version": 1, "sha256Hash": "$(sha256 $(1))"}}} | $(3)
    end
    persisted {__typename} | "query": "{keyNames}", | 400 is not the hash
    persisted {__typename} | $() | 200 PERSISTED_QUERY_NOT_FOUND
    persisted {__typename} | "query": "{__typename}", | 200 "Query"
    persisted {__typename} | $() | 200 "Query"
    persisted {a} | "query": "{a}", | 200 has no field
    persisted {a} | $() | 200 PersistedQueryNotFound
    fails mutation {putKey(key: "a")} | BAD_USER_INPUT | exactly one of
    GET /v1/agent/metrics?format=prometheus
      ~ . graphql_executions_total{type="query",result="ok"} 2\n.*{type="mutation",result="error"} 1\n
      ~ . graphql_persisted_queries_total{result="hit"} 1\n.*queries_total{result="miss"} 2\n
      ~ . graphql_rejected_total 4\n
    on nodes
    for members "version": 1 | "sha256Hash": "a" | "version": 2, "sha256Hash": "a"
      post {"extensions": {"persistedQuery": {$(members)}}} | 400 needs \"version\": 1
    end

    # Mutations run in order, and also after a failed one.
    PUT /v1/namespace {"Name": "team"}
    token reader key_prefix "app/" { policy = "read" }
    gives mutation {a: putKey(key: "app/a", text: "one", flags: 7, cas: 0) b: putKey(key: "app/a", text: "two", cas: 0)} | {"a": true, "b": false}
    fails mutation {a: putKey(key: "app/a", text: "", value: "") b: putKey(key: "app/b/c", value: "/wA=")} | BAD_USER_INPUT | exactly one of
      == /data {"a": null, "b": true}
    for value /wA | !
      fails mutation {putKey(key: "app/a", value: "$(value)")} | BAD_USER_INPUT | padded base64
    end
    writes putKey(key: "app/? %", text: "", value: null, cas: null)
    writes putKey(key: "app/a", text: "team", namespace: "team")
    within 20s writes putKey(key: "app/a", text: "dc2", datacenter: "dc2")
    var id 11111111-2222-3333-4444-555555555555
    writes register(node: "x", id: "$(id)", address: "192.0.2.1", nodeMeta: {rack: "r"}, taggedAddresses: {wan: "192.0.2.2"},
      ... service: {id: "w1", service: "web", tags: ["a", "b"], port: 80, meta: {m: "1"}, weights: {passing: 3, warning: 2}, connect: {native: true}},
      ... checks: [{name: "c1", status: "warning", serviceID: "w1", output: "slow"}, {name: "c2", status: "passing"}])
    writes register(node: "y", address: "y", service: {service: "web", tags: "a"}, checks: [{name: "c3"}, {name: "c4", status: "warning"}])
    writes register(node: "z", address: "z", service: {service: "web"}, checks: {name: "c5", status: "passing"})
    writes register(node: "x", skipNodeUpdate: true, service: {service: "db"}, namespace: "team", datacenter: "dc1")
    disturb

    # Keys.
    GET /v1/kv/app/a
      let index /0/ModifyIndex
    gives {key(key: "app/a") {flags lockIndex session modifyIndex}} | {"key": {"flags": "7", "lockIndex": "0", "session": null, "modifyIndex": "$(index)"}}
    gives {keys {text value}} | {"keys": [{"text": "", "value": null}, {"text": "one", "value": "b25l"}, {"text": null, "value": "/wA="}]}
    gives {keyNames(prefix: "app/", separator: "/")} | {"keyNames": ["app/? %", "app/a", "app/b/"]}
    gives {a: keyNames(first: 1, offset: 1) b: keyNames(offset: 9) c: keyNames(first: 0)} | {"a": ["app/a"], "b": [], "c": []}
    gives {a: key(key: "no") {key} b: key(key: "app//a") {key} keys(prefix: "no") {key}} | {"a": null, "b": null, "keys": []}
    fails {key(key: "") {key}} | BAD_USER_INPUT | Missing key name
    fails {key(key: "\n") {key}} | BAD_USER_INPUT | unprintable
    fails {key(key: "$(times 16378 | a)") {key}} | LIMIT_EXCEEDED | 16384 bytes when URL-encoded
    gives {key(key: "$(times 16377 | a)") {key}} | {"key": null}

    # The catalog and its relations.
    gives {node(name: "$(id)") {node meta taggedAddresses checks {name} services {port meta weights {passing warning} connect {native}}}}
      ... | {"node": {"node": "x", "meta": {"rack": "r"}, "taggedAddresses": {"wan": "192.0.2.2"}, "checks": [{"name": "c1"}, {"name": "c2"}],
      ... "services": [{"port": 80, "meta": {"m": "1"}, "weights": {"passing": 3, "warning": 2}, "connect": {"native": true}}]}}
    gives {services(offset: 1) {name tags checks {output} instances(passing: false) {status}}} | {"services": [{"name": "web", "tags": ["a", "b"],
      ... "checks": [{"output": "slow"}], "instances": [{"status": "warning"}, {"status": "critical"}, {"status": "passing"}]}]}
    gives {instances(service: "web", passing: true) {node {node} service {tags meta} checks {serviceTags definition exposedPort}}} | {"instances":
      ... [{"node": {"node": "z"}, "service": {"tags": [], "meta": {}}, "checks": [{"serviceTags": [], "definition": {}, "exposedPort": 0}]}]}
    gives {instances(service: "web", tags: ["a", "b"]) {service {id}}} | {"instances": [{"service": {"id": "w1"}}]}
    gives {checks(state: WARNING) {host {address}}} | {"checks": [{"host": {"address": "192.0.2.1"}}, {"host": {"address": "y"}}]}
    gives {nodes(filter: "Meta.rack == r") {services(filter: "Port == 1") {id}} node(name: "no") {id}} | {"nodes": [{"services": []}], "node": null}
    fails {nodes(filter: "Node == y or Node == z", offset: 1) {node c: checks(filter: "==") {name}}} | BAD_USER_INPUT | boolean expression
      == /errors/0/path ["nodes", 0, "c"]
      == /errors/0/locations [{"line": 1, "column": 59}]
      == /data {"nodes": [{"node": "z", "c": null}]}

    # Arguments override the request's namespace and datacenter, and relations inherit them.
    gives {a: key(key: "app/a") {text} b: key(key: "app/a", namespace: "default") {text}} | {"a": {"text": "team"}, "b": {"text": "one"}} | ns=team
    within 20s gives {a: keys {text} b: key(key: "app/a", datacenter: "dc1") {text}} | {"a": [{"text": "dc2"}], "b": {"text": "one"}} | dc=dc2
    within 20s gives {datacenters node(name: "x", namespace: "team") {services {id}}} | {"datacenters": ["dc1", "dc2"], "node": {"services": [{"id": "db"}]}}
    GET /graphql?query={keys{text}}&ns=&variables=
      > X-Consul-Namespace: team
      == /data/keys [{"text": "team"}]
    GET /graphql?query={keyNames}
      > X-Consul-Partition: other
      < 200 Partitions are
    fails {keyNames} | BAD_USER_INPUT | peering | peer=other
    fails {keyNames(namespace: "*")} | BAD_USER_INPUT | use a field for each
    fails {keyNames(datacenter: "dc9")} | INTERNAL_SERVER_ERROR | No path to datacenter

    # Each field has the caller's permissions.
    as $(reader)
    fails {a: key(key: "b") {text} b: key(key: "app/a") {text} nodes {id}} | FORBIDDEN | Permission denied
      == /data {"a": null, "b": {"text": "one"}, "nodes": []}
    fails mutation {deleteKeys(prefix: "app/")} | FORBIDDEN | Permission denied
    fails {keyNames} | FORBIDDEN | ACL not found | token=$(times 4096 | a)
    for secret $(times 4097 | a) | a%0Ab
      post $(plain) | 400 too long or has control characters | token=$(secret)
    end
    as $(root)

    # Transactions are atomic, and only reads return values.
    var set {verb: CAS, key: "app/a", text: "new", index: "$(index)"}
    gives mutation {txn(operations: [$(set), {verb: CHECK_NOT_EXISTS, key: "app/b/c"}]) {committed results {key} errors {opIndex}}}
      ... | {"txn": {"committed": false, "results": [], "errors": [{"opIndex": 1}]}}
    gives mutation {txn(operations: [$(set), {verb: GET, key: "app/a"}]) {committed results {text} errors {what}}}
      ... | {"txn": {"committed": true, "results": [{"text": null}, {"text": "new"}], "errors": []}}
    gives mutation {txn(operations: {verb: DELETE_TREE, key: "app/?"}) {committed results {key}}} | {"txn": {"committed": true, "results": []}}
    for verb SET | CAS
      fails mutation {txn(operations: {verb: $(verb), key: "app/a"}) {committed}} | BAD_USER_INPUT | exactly one of
    end
    fails mutation {txn(operations: [$(times 129 | {verb: DELETE, key: "app/a"})]) {committed}} | LIMIT_EXCEEDED | too many operations
    for count 2 | 3
      post {"query": "mutation($o: KvOperation!) {txn(operations: [$(times $(count) | $o)]) {committed}}",
        ... "variables": {"o": {"verb": "SET", "key": "big", "text": "$(times 200000 | a)"}}} | 200 exceed 524288 bytes as the body
    end

    # Deletions remove only their target.
    gives mutation {deleteKey(key: "app/a", cas: $(index)) deleteKeys(prefix: "app/b")} | {"deleteKey": false, "deleteKeys": true}
    fails mutation {deregisterService(node: "x", serviceID: "")} | BAD_USER_INPUT | must not be empty
    fails mutation {deregisterCheck(node: "x", checkID: "")} | BAD_USER_INPUT | must not be empty
    writes deregisterService(node: "x", serviceID: "w1")
    writes deregisterCheck(node: "y", checkID: "c3")
    writes deregisterNode(node: "z")
    gives {keyNames instances(service: "web") {status} node(name: "x") {id}}
      ... | {"keyNames": ["app/a"], "instances": [{"status": "warning"}], "node": {"id": "$(id)"}}

    # A batch runs in order, and shares its limits.
    post $(hex efbbbf) [{"query": "{keyNames}"}, 1, {"query": "mutation {deleteKey(key: \"app/a\")}"}, {"query": "{keyNames}"}] | 200 BAD_REQUEST
      == /*/data [{"keyNames": ["app/a"]}, null, {"deleteKey": true}, {"keyNames": []}]
    post [$(times 32 | $(plain) | ,)] | 200
      len . 32
    post [$(times 33 | $(plain) | ,)] | 400 LIMIT_EXCEEDED
    post [] | 400
      == . {"errors": [{"message": "A batch must have 1 to 32 requests", "extensions": {"code": "BAD_REQUEST"}}]}
    post [$(times 2 | {"query": "{services(first: 3000) {instances {status}}}"} | ,)] | 400 cost is 666020
    on leader
    post [$(times 25 | {"query": "{$(times 100 | a#: keyNames(prefix: \"#\", consistency: STALE)) same: keyNames(prefix: \"1\", consistency: STALE)}"},)
      ... {"query": "{keyNames b: keyNames}"}] | 200 more than 2500 API requests
      == /24/errors null
      == /25/errors/*/extensions/code ["LIMIT_EXCEEDED", "LIMIT_EXCEEDED"]

    # Long lists and large results are errors, and are never truncated.
    PUT /v1/txn [$(times 101 | {"KV": {"Verb": "set", "Key": "#"}} | ,)]
    fails {keyNames} | LIMIT_EXCEEDED | The list has 101 items
    post {"query": "{a: keyNames(offset: 1) b: keyNames(first: 101)}"} | 200
      len /data/a 100
      len /data/b 101
    PUT /v1/kv/big $(times 50000 | a)
    fails {__typename keys(prefix: "big") {$(times 130 | a#: value,)}} | LIMIT_EXCEEDED | 8388608 bytes for its result
      == /data {"__typename": "Query", "keys": null}
    on nodes

    # Methods, media types and malformed requests.
    GET /graphql?query=query+a{keyNames}query+b($n:Int){keyNames(first:$n)}&operationName=b&variables={"n":1}
      == . {"data": {"keyNames": ["1"]}}
      == @Cache-Control no-store
    post {"query": "query a {keyNames} query b {keyNames}"} | 200 operationName must name
    post {"query": "query a {keyNames}", "operationName": "b"} | 200 operationName must name
    post {"query": "query a {__typename}", "operationName": null, "variables": null} | 200 "Query"
    post {"query": "subscription {keyNames}"} | 200 Subscriptions need a WebSocket
    post {"query": 1, "variables": 1} | 400 \"query\" must be a JSON string
    post {"extensions": {"persistedQuery": {"version": "1"}}} | 400 must be a JSON integer
    post {} | 400 must be a JSON object with
    post { | 400 Invalid JSON in the request body
    GET /graphql?extensions={
      < 400 Invalid JSON in extensions
    GET /graphql?query=mutation{deleteKeys(prefix:"")}
      < 405 Mutations need POST
      == @Allow POST
    PUT /graphql $(plain)
      < 405 Use GET or POST
      == @Allow GET, POST, OPTIONS
      == @Retry-After null
    OPTIONS /graphql
      == @Allow GET, POST, OPTIONS
    POST /graphql $(plain)
      < 415 Content-Type must be
    POST /graphql $(plain)
      > Origin: http://other.example
      < 403 FORBIDDEN
    define accept
      GET /graphql?query={a}
        > Accept: $(1)
        < $(2)
        ~ @Content-Type ^\Q$(3)
    end
    var strict application/graphql-response+json
    for types */* | application/* | application/json, $(strict) | $(strict);q=0.5, application/json;v=0
      accept $(types) | 200 | application/json; charset=utf-8
    end
    accept text/html, */*;q=0.1, $(strict); Q=0.2 | 400 has no field | $(strict); charset=utf-8
    accept text/html, application/json;q=0, $(strict);q=x | 406 Accept | application/json

    # Plans and API responses count towards the reply memory.
    on a1
    stop a1
    set a1 http.reply_bytes 100000
    start a1
    ready
    PUT /v1/kv/big $(times 300000 | a)
    fails {key(key: "big") {key}} | TOO_MANY_REQUESTS
    post [$(times 3 | {"query": "{$(times 1000 | __typename,)}"} | ,)] | 429 TOO_MANY_REQUESTS
      range @Retry-After 1

    # Only stale reads work without a leader.
    gives {key(key: "1", consistency: DEFAULT) {key}} | {"key": {"key": "1"}}
    on n1
    within 2s GET /v1/kv/1?stale
    isolate n1
    fails {a: key(key: "1", consistency: STALE) {key} b: key(key: "1", consistency: CONSISTENT) {key}} | INTERNAL_SERVER_ERROR
      == /data {"a": {"key": "1"}, "b": null}
    heal n1
