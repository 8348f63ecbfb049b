# Subscriptions, errors and RFC 6455 framing on /v1/ws (docs/reference/api/websocket.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-websocket, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set all http.allowed_hosts ui.example
    set all http.block_endpoints /v1/coordinate
    define expect
      receive w 400ms
        = . [$(1)]
    end
    # Arguments: the ID, further members, the expected messages.
    define subscribe
      send w {"Op": "subscribe", "ID": "$(1)", $(2)}
      expect $(3)
    end
    define refused
      send w {"Op": "subscribe", "ID": "e", $(1)}
      within 1s receive w 50ms
        < 200 $(3)
        = . [{"ID": "e", "Event": "error", "Status": $(2)}]
    end
    var key "Topic": "query", "Path": "/v1/kv/a"
    token reader key "a" { policy = "read" }
      let accessor /AccessorID
    PUT /v1/namespace {"Name": "team"}
    PUT /v1/kv/a?ns=team&flags=2
    within 20s PUT /v1/kv/a?dc=dc2&flags=3
    PUT /v1/kv/a?flags=1
    disturb

    # A stream sends the state and then changes, and resumes after an index.
    open w ws /v1/ws
      ~ . Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK\+xOo=\r\n
      !~ . Content-Length
    subscribe k | "Topic": "kv", "Params": {"prefix": ["a", "b"]} | {"ID": "k", "Event": "state", "Data": {"Pairs": [{"Key": "a"}]}}
      let index /0/Index
      len /0 4
    PUT /v1/kv/c
    PUT /v1/kv/b
    expect {"ID": "k", "Event": "change", "Data": {"Changes": [{"Op": "put", "Pair": {"Key": "b"}}]}}
    send w {"Op": "unsubscribe", "ID": "k"}
    subscribe r | "Topic": "kv", "Params": {"prefix": "c"}, "Index": $(index) | {"Event": "change", "Data": {"Changes": [{"Pair": {"Key": "c"}}]}}
    subscribe r | "Topic": "kv" | {"ID": "r", "Event": "error", "Status": 409}
    DELETE /v1/kv/b
    DELETE /v1/kv/c
    subscribe s | "Topic": "services", "Params": {"service": "web"} | {"ID": "s", "Event": "state"}
    subscribe h | "Topic": "health", "Params": {"node": "x"} | {"ID": "h", "Event": "progress"}
    subscribe u | "Topic": "events" | {"ID": "u", "Event": "progress"}
    PUT /v1/catalog/register {"Node": "x", "Address": "x", "Service": {"Service": "web", "Port": 80}}
    PUT /v1/event/fire/deploy
    receive w 2s
      <> . [{"ID": "s", "Data": {"Instances": {"web/x/web": {"Service": {"Port": 80}}}}}, {"ID": "h", "Data": {"Changes": [{"Status": "registered"}]}},
        ... {"ID": "u", "Data": {"Events": [{"Name": "deploy"}]}}]

    # A query sends each different result, except the one with the given index.
    open w ws /v1/ws
    subscribe q | "Topic": "query", "Path": "/v1/kv/b?keys" | {"ID": "q", "Event": "result", "Status": 404, "Data": null}
    PUT /v1/kv/b1
    expect {"ID": "q", "Event": "result", "Status": 200, "Data": ["b1"]}
      let index /0/Index
    subscribe r | "Topic": "query", "Path": "/v1/kv/b1", "Index": $(index)
    PUT /v1/kv/b1 $(times 70000 | a)
    expect {"ID": "r", "Data": [{"Value": "$(base64 $(times 70000 | a))"}]}
    subscribe c | "Topic": "query", "Path": "/v1/config/service-defaults/no" | {"Event": "result", "Status": 404, "Data": null}

    # Only the last part of a split event has an index.
    open w ws /v1/ws
    PUT /v1/kv/b2 $(times 70000 | a)
    send w {"Op": "subscribe", "ID": "k", "Topic": "kv", "Params": {"prefix": "b"}}
    receive w 1s
      ~ . ^\[{"ID":"k","Event":"state","Data":.*"More":true.*{"ID":"k","Event":"state","Index":
    subscribe q | "Topic": "query", "Path": "/v1/kv/b?recurse" | {"Data": [{"Key": "b1"}, {"Key": "b2"}]}

    # The handshake sets the default datacenter, namespace and token.
    within 20s GET /v1/kv/a?dc=dc2
    open w ws /v1/ws?dc=dc2
    subscribe a | $(key) | {"Data": [{"Flags": 3}]}
    subscribe b | $(key), "Params": {"dc": "dc1"} | {"Data": [{"Flags": 1}]}
    open w ws /v1/ws
      > X-Consul-Namespace: team
    subscribe a | $(key), "Params": {"ns": ""} | {"Data": [{"Flags": 2}]}
    subscribe b | $(key), "Params": {"ns": "default"} | {"Data": [{"Flags": 1}]}
    open w ws /v1/ws?ns=team
    subscribe a | "Topic": "kv" | {"Data": {"Pairs": [{"Flags": 2}]}}
    DELETE /v1/namespace/team
    expect {"ID": "a", "Event": "namespace-deleted"}
    open w ws /v1/ws
    PUT /v1/kv/a2
    subscribe e | "Topic": "kv", "Params": {"prefix": "a"}, "Token": " $(reader)\n" | {"Data": {"Pairs": [{"Key": "a"}]}}
    subscribe q | $(key), "Token": "$(reader)" | {"Status": 200}
    DELETE /v1/acl/token/$(accessor)
    receive w
      <> . [{"ID": "e", "Event": "access-changed"}, {"ID": "q", "Event": "error", "Status": 403, "Error": "ACL not found"}]

    # An error frees the ID and leaves the connection open.
    refused "Topic": "other" | 400 | Unknown Topic
    refused "Topic": "kv", "Prefix": "a" | 400 | Prefix
    refused "Topic": "kv", "Index": -1 | 400 | Index
    refused "Topic": "kv", "Index": 999999999 | 410 | ahead of this cluster
    refused "Topic": "kv", "Path": "/a" | 400 | Path is only for
    refused "Topic": "query" | 400 | needs a Path
    refused "Topic": "query", "Path": "/%" | 400 | invalid URL escape
    refused "Topic": "query", "Path": "/v1/snapshot" | 400 | supports blocking queries
    refused "Topic": "query", "Path": "/v1/coordinate/nodes" | 403 | blocked by agent configuration
    for name index | wait | raw
      refused $(key), "Params": {"$(name)": "1"} | 400 | not allowed
    end
    refused $(key), "Params": {"a": ["", 1]} | 400 | lists of strings
    refused $(key), "Params": {"$(times 4096 | a)": [$(times 66 | "" | ,)]} | 400 | too many values
    refused $(key), "Params": {"a": [$(times 257 | "" | ,)]} | 400 | 256 parameter values
    refused $(key), "Params": {"a": "$(times 16374 | a)"} | 400 | 16384 bytes
    refused $(key), "Token": "$(times 4097 | a)" | 400 | Invalid Token
    refused $(key), "Token": "a\nb" | 400 | Invalid Token
    refused $(key), "Token": "$(times 4096 | a)" | 403 | ACL not found
    subscribe a | $(key), "Params": {"a": [$(times 256 | "" | ,)]} | {"Status": 200}
    subscribe $(times 128 | i) | $(key), "Params": {"a": "$(times 16373 | a)"} | {"Status": 200}
    for message { | {"Op": "unsubscribe"} | {"ID": 1} | {"ID": "$(times 129 | i)"}
      send w $(message)
      expect {"ID": "", "Status": 400}
    end
    repeat 126
      send w {"Op": "subscribe", "ID": "$(i)", $(key)}
    end
    receive w 1s
      == /*/Status [$(times 126 | 200 | ,)]
    refused $(key) | 429 | Too many subscriptions (128)

    # A message of up to 64 KiB may arrive in fragments, with control frames between them. These frames have the mask 0.
    open w ws /v1/ws
    for part $(hex 01) | $(hex fe ff) | $(hex ff 00000000){"ID": "f" | $(times 65525 | $(hex 20))$(hex 89 fd 00000000)$(times 125 | p)$(hex 8a 80 00000000)
      send w raw $(part)
      sleep 20ms
    end
    send w raw $(hex 80 ff 0000000000000001 00000000)}$(hex 89 80 00000000)
    expect "pong $(times 125 | p)", {"ID": "f", "Error": "Unknown Op: use subscribe or unsubscribe"}, "pong "

    # Invalid frames close the connection. A valid close code is echoed.
    define closes
      open w ws /v1/ws
      send w raw $(hex $(1))
      receive w
        < 200 ["close $(2)
        len . 1
        let closed @Closed
    end
    closes c1 80 | 1002 reserved bits
    closes 81 00 | 1002 client frames must be masked
    closes 83 80 | 1002 unknown opcode
    closes 8b 80 | 1002 unknown opcode
    closes 08 80 | 1002 control frames must not be fragmented
    closes 89 fe | 1002 control frames are limited
    closes 80 80 | 1002 continuation frame without
    closes 01 80 00000000 81 80 | 1002 a message began inside another
    closes 82 80 | 1003
    closes 81 82 00000000 61ff | 1007 the text
    closes 88 83 00000000 03e8 ff | 1007 the close reason
    closes 81 ff 0000000000010001 00000000 | 1009
    closes 01 82 00000000 6161 80 fe ffff 00000000 | 1009
    closes 88 80 00000000 | 0 "
    closes 88 81 00000000 03 | 1002 invalid close code
    for code 03e7 | 03ec | 03ee | 03f7 | 0bb7 | 1388
      closes 88 82 00000000 $(code) | 1002 invalid close code
    end
    for code 03e8=1000 | 03eb=1003 | 03ef=1007 | 03f6=1014 | 0bb8=3000 | 1387=4999
      closes 88 83 00000000 $(slice 0 | 4 | $(code)) 61 | $(slice 5 | 4 | $(code)) "
    end

    # Handshakes. Arguments: a part of a valid one, its replacement, a pattern for the response.
    var valid GET /v1/ws HTTP/1.1\r\nHost: localhost\r\nUpgrade: WebSocket\r\nConnection: keep-alive, Upgrade\r\nSec-WebSocket-Version:
      ... 13\r\nSec-WebSocket-Key: $(base64 0123456789abcdef)\r\n\r\n
    define handshake
      open t tcp 8500
      send t $(esc $(replace $(valid) | $(1) | $(2)))
      within 1s receive t 100ms
        ~ . ^HTTP/1.1 $(3)
    end
    handshake 13 | 12 | 426.*Sec-WebSocket-Version: 13
    handshake Key: MDEy | Key: | 400.*16 bytes
    handshake HTTP/1.1 | HTTP/1.0 | 400.*need HTTP/1.1
    handshake Upgrade: | Other: | 426
    handshake , Upgrade | $() | 426
    handshake GET | PUT | 405
    handshake /v1/ws | /v1/status/leader | 200
    for origin null | localhost | http://localhost:81 | http://other.example
      handshake localhost | localhost\r\nOrigin: $(origin) | 403.*cross-origin
    end
    handshake localhost | other.example\r\nOrigin: http://other.example | 403.*browsers may not call
    handshake localhost | localhost\r\nOrigin: http://localhost | 101
    handshake localhost | localhost\r\nOrigin: https://ui.example:81 | 101
    handshake \r\n\r\n | \r\n\r\n\x89\x81\0\0\0\0p | 101.*\x8a\x01p$

    # A silent client gets heartbeats, a ping after 30 s, and code 1008 after another 60 s.
    receive t 28s
      ~ . ^(\x81\x15{"Event":"heartbeat"}){5}$
    receive t 70s
      ~ . \x89\x00.*\x88.\x03\xf0no response to a ping$
      range elapsed 61000 63000

    # A query result has at most 8 MiB.
    repeat 13
      PUT /v1/kv/big/$(i) $(times 490000 | a)
    end
    open w ws /v1/ws
    send w {"Op": "subscribe", "ID": "q", "Topic": "query", "Path": "/v1/kv/big?recurse"}
    within 10s receive w
      < 200 "Status":413,"Error":"The result exceeds 8388608 bytes

    # The loss of the server ends a stream, and a graceful shutdown ends the connection.
    on a1
    open w ws /v1/ws
    subscribe a | "Topic": "kv", "Params": {"prefix": "a"} | {"Event": "state"}
    kill n1
    expect {"ID": "a", "Event": "error", "Status": 503}
    start n1
    ready
    stop a1
    receive w
      < 200 "close 1001 the agent is shutting down"
    start a1
