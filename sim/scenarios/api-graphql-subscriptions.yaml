# GraphQL over WebSocket: subscriptions, tokens, limits and close codes (docs/reference/api/graphql.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-graphql-subscriptions, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define dial
      open w ws /graphql$(1)
        > Sec-WebSocket-Protocol: other, graphql-transport-ws
        < 200 Sec-WebSocket-Protocol: graphql-transport-ws
    end
    define expect
      receive w 400ms
        == . [$(1)]
    end
    define connect
      dial $(2)
      send w {"type": "connection_init", "payload": $(1)}
      expect {"type": "connection_ack"}
    end
    define subscribe
      send w {"type": "subscribe", "id": "$(1)", "payload": {"query": $(json $(2)), "variables": {$(3)}}}
    end
    define next
      expect {"id": "$(1)", "type": "next", "payload": {"data": $(2)}}$(3)
    end
    define error
      receive w
        < 200 $(3)
        = . [{"id": "$(1)", "type": "error", "payload": [{"extensions": {"code": "$(2)"}}]}]
    end
    define closes
      send w $(1)
      receive w
        < 200 ["close $(2)
    end
    var watch subscription {key(key: "a") {text}}
    token reader key "a" { policy = "read" }
      let accessor /AccessorID
    PUT /v1/namespace {"Name": "team"}
    PUT /v1/kv/a?ns=team team
    PUT /v1/catalog/register {"Node": "x", "Address": "x"}
    disturb

    # A subscription sends its result at once and after each change, until the client completes it.
    connect null
    subscribe s | $(watch)
    next s | {"key": null}
    PUT /v1/kv/a one
    next s | {"key": {"text": "one"}}
    PUT /v1/kv/a?flags=1 one
    send w {"type": "complete", "id": "unknown"}
    send w {"type": "pong"}
    send w {"type": "ping"}
    expect {"type": "pong"}
    send w {"type": "complete", "id": "s"}
    subscribe s | mutation {putKey(key: "a", text: "two")}
    next s | {"putKey": true} | , {"id": "s", "type": "complete"}
    subscribe s | {a}
    error s | GRAPHQL_VALIDATION_FAILED
    subscribe s | subscription {keyNames(datacenter: "dc9")}
    error s | INTERNAL_SERVER_ERROR | No path to datacenter

    # Relations are read again every 5 s.
    subscribe s | subscription {nodes(filter: "Node == x") {checks {name}}}
    next s | {"nodes": [{"checks": []}]}
    PUT /v1/catalog/register {"Node": "x", "Address": "x", "Check": {"Name": "c"}}
    receive w 6s
      < 200 {"nodes":[{"checks":[{"name":"c"}]}]}
    closes {"type": "subscribe", "id": "s", "payload": {}} | 4409 Subscriber already exists

    # The handshake gives the default namespace and token. A revoked token ends its subscriptions.
    connect {} | ?ns=team
    subscribe $(times 128 | i) | $(watch)
    next $(times 128 | i) | {"key": {"text": "team"}}
    closes {"type": "connection_init"} | 4429 Too many initialisation requests
    for member "token": "$(reader)" | "x-consul-token": "$(reader)" | "Authorization": "Bearer $(reader)"
      connect {$(member)}
      subscribe s | subscription {key(key: "b") {text}}
      error s | FORBIDDEN | $(accessor)
    end
    subscribe s | $(watch)
    next s | {"key": {"text": "two"}}
    DELETE /v1/acl/token/$(accessor)
    error s | FORBIDDEN | ACL not found

    # Protocol errors close the connection.
    define refuses
      dial
      closes $(1) | $(2)
    end
    refuses { | 4400 The message is not JSON
    refuses {"type": "ping", "payload": 1} | 4400 The payload must be an object
    refuses {"type": "next", "id": "s", "payload": {}} | 4400 Unknown message type
    refuses {"type": "subscribe", "id": "s"} | 4400 Unknown message type, or missing payload
    refuses {"type": "complete", "id": 1} | 4400 The id must be
    refuses {"type": "complete", "id": "$(times 129 | i)"} | 4400 The id must be
    refuses {"type": "connection_init", "payload": {"token": "a\nb"}} | 4400 The token is
    refuses {"type": "subscribe", "id": "s", "payload": {}} | 4401 Unauthorized
    dial
    receive w 15s
      ~ . ^\[{"type":"pong"}.*"close 4408
      range elapsed 9900 11500
    open w ws /graphql
      < 0 400 Bad Request
    open w ws /graphql
      > Origin: http://other.example
      < 0 403 Forbidden

    # A connection has 128 operations and 4 MiB of plans. Completed operations free their part.
    on $(node nodes)
    connect {}
    repeat 128
      subscribe $(i) | $(watch)
    end
    receive w 1s
      len . 128
      !~ . error
    subscribe s | $(watch)
    error s | TOO_MANY_REQUESTS | Too many operations (128,
    send w {"type": "complete", "id": "1"}
    expect
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_graphql_connections 1\n
      ~ . konsul_graphql_subscriptions 127\n
    connect {}
    var large subscription {node(name: "no") {$(times 100 | a#: checks {...f})}} fragment f on Check {$(times 170 | name,)}
    subscribe a | $(large)
    next a | {"node": null}
    subscribe b | $(large)
    error b | TOO_MANY_REQUESTS | Too many operations (1,
    send w {"type": "complete", "id": "a"}
    subscribe b | $(large)
    next b | {"node": null}

    # An agent has 32 MiB of plans. Beyond that, a caller gets a share of 512 KiB.
    repeat 15
      open w$(i) ws /graphql
        > Sec-WebSocket-Protocol: graphql-transport-ws
      send w$(i) {"type": "connection_init"}
      send w$(i) {"type": "subscribe", "id": "s", "payload": {"query": $(json $(large))}}
      receive w$(i)
        let last .
    end
    echo $(last)
      ~ . bytes of plans .33554432.*AccessorID.*0 of 524288 used.*TOO_MANY_REQUESTS
    repeat 15
      close w$(i)
    end

    # An outage ends a subscription within 5 s. A stale one ends only after 30 s of errors.
    on a1
    connect {}
    subscribe d | $(watch)
    next d | {"key": {"text": "two"}}
    subscribe s | subscription {key(key: "a", consistency: STALE) {text}}
    next s | {"key": {"text": "two"}}
    kill n1
    receive w 5s
      ~ . "id":"d","type":"error".*No server of the cluster
      !~ . "id":"s"
    sleep 7s
    start n1
    ready
    PUT /v1/kv/a three
    receive w 3s
      < 200 {"text":"three"}
      !~ . error|two
    kill n1
    receive w 39s
      !~ . "id"|close
    receive w 15s
      ~ . "type":"error".*No server of the cluster.*INTERNAL_SERVER_ERROR

    # A graceful shutdown lets running mutations finish, and then closes the connection.
    start n1
    ready
    subscribe s | $(watch)
    subscribe m | mutation {$(times 200 | a#: putKey(key: "m", text: "#"))}
    within 1s GET /v1/kv/m
    stop a1
    receive w
      < 200 "a200":true}}},{"id":"m","type":"complete"},"close 1001 the agent is shutting down"]
    start a1
