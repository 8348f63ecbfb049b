# HTTP/1.1 framing, targets, limits and timeouts (docs/internals/formats/http.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-http, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    # Arguments: bytes with C escapes, a pattern for all that arrives until the server closes the connection.
    define raw
      open t tcp 8500
      send t $(esc $(1))
      receive t 5s
        ~ . ^HTTP/1.1 $(2)
        == @Closed OK
    end
    define more
      send t $(esc $(1))
      receive t
        ~ . $(2)
        == @Closed null
    end
    define stored
      GET /v1/kv/a?raw
        == . $(1)
    end
    var host HTTP/1.1\r\nHost: h\r\n
    var last $(host)Connection: close\r\n
    var get GET /v1/kv/a?raw
    var put PUT /v1/kv/a $(last)
    var chunked $(put)Transfer-Encoding: Chunked\r\n\r\n

    # Chunk extensions and trailers are dropped. Lines have up to 4 KiB, and trailers 16 KiB.
    var trailers $(times 8 | T:$(times 2046 | t)\r\n)
    raw $(chunked)9\t; a=b\r\nabcdefghi\r\n0A;$(times 4091 | e)\r\n0123456789\r\n0\r\n$(trailers)\r\n | 200 OK.*true
    for body x\r\n | ;a\r\n | \n | 11\n | 1x\r\n | 1 \r\n | 1;\001\r\n | 1;\177\r\n | 1\r\nab | 1\r\na\rb | 10000000000000000\r\n | 1;$(times 4094 | e)
      ... | 0\r\nT\r\n | 0\r\n:t\r\n | 0\r\nT:\001\r\n | 0\r\n$(trailers)T:\r\n
      raw $(chunked)$(body) | 400.*malformed chunk$
    end

    # Ambiguous, malformed and oversized requests are refused and change nothing.
    raw $(chunked)1\r\na\r\n80000\r\n | 413.*body.524289 bytes
    raw $(chunked)1\r\na\r\nffffffffffffffff\r\n | 413.*body.18446744073709551615 bytes
    raw $(put)Expect: 100-continue\r\nContent-Length: 524289\r\n\r\n | 413.*text/plain.*Connection: close.*max size: 524288
    for fields Content-Length: x | Content-Length: 1\r\nContent-Length: 2 | A : b | A: \001 | Transfer-Encoding: chunked\r\nContent-Length: 1
      raw $(put)$(fields)\r\n\r\n | 400 Bad Request
    end
    for coding gzip | gzip, chunked | gzip\r\nTransfer-Encoding: chunked
      raw $(put)Transfer-Encoding: $(coding)\r\n\r\n | 501
    end
    raw $(put)Transfer-Encoding: gzip\r\nContent-Length: 1\r\n\r\n | 400.*both Content-Length and
    raw $(replace $(chunked) | 1.1 | 1.0) | 400.*Transfer-Encoding in HTTP/1.0
    raw $(put) a\r\n\r\n | 400.*folded
    raw $(put)\ta\r\n\r\n | 400.*folded
    raw $(put)A: b\n | 400.*CR LF
    raw $(put)Host: h\r\n\r\n | 400.*more than one Host
    raw PUT /v1/kv/a HTTP/1.1\r\n\r\n | 400.*missing Host
    raw $(put)Expect: other\r\n\r\n | 417
    raw GET / HTTP/2.0\r\n\r\n | 505
    raw GET / HTTP/2.00\r\n\r\n | 400
    raw GET / and more text\r\n\r\n | 400
    raw GET / $(host)\r\nPRI * HTTP/2.0\r\n\r\n | .*HTTP/1.1 505
    raw \x16 | 400.*TLS handshake
    raw { | 400.*not HTTP
    raw ~ /v1/kv/a $(last)\r\n | 405.*method ~ not allowed
    raw $(times 5 | \r\n) | 400.*empty lines
    raw $(times 4 | \r\n)$(get) $(host)\r\n\r\n$(get) $(last)\r\n | 200.*200 OK
    var self GET /v1/agent/checks $(last)
    raw $(self)$(times 254 | A: b\r\n)\r\n | 200
    raw $(self)$(times 255 | A: b\r\n)\r\n | 431.*at most 256
    var room $(add 32762 | -$(size $(esc $(self))))
    raw $(self)A:$(times $(room) | a)\r\n\r\n | 200
    raw $(self)A:$(times $(room) | a)a\r\n\r\n | 431.*32768 bytes
    disturb
    stored abcdefghi0123456789
    raw $(chunked)80000\r\n$(times 524288 | a)\r\n0\r\n\r\n | 200
    PUT /v1/kv/big $(times 524288 | a)
    PUT /v1/kv/big $(times 1000000 | a)
      < 413

    # A request may arrive in any parts. "100 Continue" is sent only to a client that waits for it.
    open t tcp 8500
    more \r | ^$
    more \nPUT /v1/kv/a $(host)Transfer-Encoding: chunked\r\nExpect: 100-Continue\r\n\r\n | ^HTTP/1.1 100 Continue\r\n\r\n$
    for part 2 | \r\no | k | \r | \n0\r\n$(trailers)
      more $(part) | ^$
    end
    more \r\n$(get) $(host)Expect: 100-continue\r\n\r\n | ^HTTP/1.1 200.*true\s*HTTP/1.1 200.*Content-Length: 2\r\n\r\nok$
      !~ . Connection
      ~ . Date: \w{3}, $(slice 8 | 2 | $(time 0s)) \w{3} $(slice 0 | 4 | $(time 0s)) \d\d:\d\d:\d\d GMT
    more PUT /v1/kv/a $(host)Transfer-Encoding: chunked\r\n\r\n0\r\nT:\r\n\r\n | ^HTTP/1.1 200
    more PUT /v1/kv/a HTTP/1.0\r\nConnection: keep-alive\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n | ^$
    more v1 | ^HTTP/1.1 200.*Connection: keep-alive
    raw $(get) HTTP/1.0\r\n\r\n | 200.*Connection: close.*v1$

    # Pipelined responses keep their order, and do not wait for a later blocking query.
    GET /v1/kv/a
      let index @X-Consul-Index
    open t tcp 8500
    more $(get) $(host)\r\n$(get)&index=$(index) $(host)\r\n | v1$
    more GET /v1/kv/no $(host)\r\n | ^$
    PUT /v1/kv/a v2
    receive t
      ~ . ^HTTP/1.1 200.*v2HTTP/1.1 404
    more $(times 70 | GET /v1/agent/checks $(host)X-Request-Id: r#\r\n\r\n) | $(times 70 | r#\r.*)
    var blocked $(get)&index=999999999 $(host)
    more $(blocked)\r\n | ^$
    send t
    receive t
      len . 0
      == @Closed OK

    # Streams are chunked, except for HTTP/1.0. Uploads may be chunked, and an unread one closes the connection.
    on n1
    raw GET /v1/snapshot $(last)\r\n | 200.*Transfer-Encoding: chunked\r\n\r\n[0-9a-f]+\r\n\x1f.*\r\n0\r\n\r\n$
    on nodes
    raw GET /v1/snapshot HTTP/1.0\r\n\r\n | 200.*\r\n\r\n\x1f
    open t tcp 8500
    more GET /v1/stream?prefix=a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n | Connection: close\r\n\r\nretry: 1000\n
    raw PUT /v1/snapshot $(host)Transfer-Encoding: chunked\r\n\r\nx\r\n | [45]00.*Connection: close.*malformed chunk
    raw PUT /v1/snapshot $(host)Origin: http://other\r\nContent-Length: 999999\r\n\r\n | 403.*Connection: close
    open t tcp 8500
    send t $(esc PUT /v1/snapshot $(host)Content-Length: 9\r\n\r\n)
    send t
    receive t 2s
      < 200 the client went away inside the body

    # Targets are decoded once. Paths must be printable, but need not be UTF-8.
    PUT /v1/kv/p+%20%2541%2f%2F%4a%4A%39%30
    GET /v1/kv/p?&%6beys&separator=+&separator=J
      == . ["p+ "]
    GET /v1/kv/p?keys
      == . ["p+ %41//JJ90"]
    for target /% | /%4 | /%g0 | /%0G | /%:0 | /%/0 | /?%=a | /?a=%
      raw GET $(target) $(last)\r\n | 400.*invalid URL escape
    end
    for line GET * | OPTIONS a | GET ftp://h/
      raw $(line) $(last)\r\n | 400.*not a path
    end
    raw OPTIONS * $(last)\r\n | 404
    raw GET HTTP://h:1/v1/agent/checks?a=/ $(last)\r\n | 200.*{}
    on n1
    raw HEAD /v1/agent/self $(last)\r\n | 405.*Content-Length: 23\r\n\r\n$
    for target https://h | http://h?a=/b
      raw GET $(target) $(last)\r\n | (200|301)
    end
    on nodes
    for bytes %00 | %1f | %7f | %c2%a0 | %c2%ad | %e2%80%8b | %ef%bb%bf | %f3%a0%80%80 | %f4%8f%bf%bf | %c3%0a | %e0%80%8a%0a | %c3%a9%0a
      GET /v1/kv/$(bytes)
        < 400 unprintable
    end
    for bytes %c2%a1 | %80 | %c0%8a | %c2 | %c2%20 | %e0%80%8a | %e0%a0%80 | %f0%80%80%8a | %f0%9f%98%80 | %ed%a0%80 | %f4%90%80%80 | %fb%b0%80%80
      GET /v1/kv/$(bytes)
        < 404
    end

    # Headers have 10 s, a body 30 s and an idle connection 2 minutes. Further bytes do not extend these times.
    open idle tcp 8500
    open upload tcp 8500
    send upload $(esc PUT /v1/snapshot $(host)Content-Length: 9\r\n\r\n)
    open body tcp 8500
    send body $(esc $(put)Content-Length: 9\r\n\r\n)
    open t tcp 8500
    send t G
    sleep 5s
    send t E
    send body a
    receive t 1m
      ~ . ^HTTP/1.1 408.*the headers did not
      range elapsed 4500 5500
    receive body 1m
      ~ . ^HTTP/1.1 408.*the body did not
      range elapsed 19500 20500
    receive upload 2s
      < 200 the rest of the body did not arrive
    receive idle 2m
      len . 0
      range elapsed 89000 91000
    stored v2

    # A graceful shutdown answers blocking queries, ends streams and closes idle connections.
    var node $(node nodes)
    on $(node)
    open idle tcp 8500
    open stream GET /v1/stream?prefix=a
    open t tcp 8500
    more $(blocked)\r\n | ^$
    stop $(node)
      range elapsed 0 4000
    receive t
      ~ . ^HTTP/1.1 200.*Connection: close.*v2$
    receive stream
      == @Closed OK

    # Connections per client and request memory are limited, and are free again afterwards.
    set $(node) http.max_conns_per_client 4
    set $(node) http.request_bytes 200000
    start $(node)
    ready
    PUT /v1/kv/a $(times 400000 | a)
      < 503 Too many large requests
      range @Retry-After 1
    repeat 5
      PUT /v1/kv/b $(times 50000 | a)
      sleep 100ms
    end
    repeat 4
      open c$(i) $(get)&index=999999999
      receive c$(i)
        < 0 pending
    end
    raw $(self)\r\n | 429.*Retry-After: 1.*too many concurrent connections
    repeat 4
      close c$(i)
    end
    within 1s stored v2

    # While half of the request memory is used, a query with large headers does not block.
    open t tcp 8500
    send t $(esc $(put)Content-Length: 110000\r\n\r\n)$(times 100000 | a)
    sleep 100ms
    GET /v1/kv/a?index=999999999&wait=1s
      range elapsed 990 1300
    GET /v1/kv/a?index=999999999
      > A: $(times 5000 | a)
    close t

    # Health checks accept responses that the strict parser refuses.
    define check
      mock GET /health $(1)
        > $(2)
      PUT /v1/agent/check/register {"Name": "c", "HTTP": "http://$(mock)/health", "Interval": "1s", "Timeout": "500ms"}
      within 3s GET /v1/agent/checks
        == /c/Status $(3)
        ~ /c/Output $(4)
      PUT /v1/agent/check/deregister/c
    end
    check 200 $(esc 2\r\nok\r\n0\r\n\r\n) | Transfer-Encoding: chunked | passing | Output: ok$
    check 200 plain | Transfer-Encoding: identity | passing | Output: plain$
    check 200 first | Content-Length: 3 | passing | Output: fir$
    check 200 empty | Content-Length: | passing | Output: empty$
    check 200 name | A(b): c | passing | Output: name$
    check 200 list | Connection: a b | passing | Output: list$
    check 204 | Content-Length: 9 | passing | 204
    check 200 | Content-Length: x | critical | Content-Length
    check 304 | Content-Length: 9 | critical | 304
