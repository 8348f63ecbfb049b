# HTTP/2 for API clients: requests, frames, limits and shares (docs/internals/formats/http2.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-http2, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.default_deny false

    # Bodies may exceed the stream window, up to the limit of HTTP/1.1. Snapshots may be larger.
    h2 8500 PUT /v1/kv/big $(times 524287 | a)z
    h2 8500 PUT /v1/kv/big $(times 524289 | b)
      < 413 max size: 524288
      == @Retry-After null
    h2 8500 PUT /v1/kv/a one
    h2 8500 GET /v1/snapshot
      let saved .
    h2 8500 DELETE /v1/kv/a
    h2 8500 PUT /v1/snapshot $(saved)
    disturb
    h2 8500 GET /v1/kv/big?raw
      == . $(times 524287 | a)z
    h2 8500 GET /v1/kv/a?raw
      > TE: gzip
      > Keep-Alive: 1
      == . one
      range @Content-Length 3
      let index @X-Consul-Index
    h2 8500 HEAD /v1/agent/self
      < 405
      len . 0
    h2 8500 GET /%zz
      < 400 invalid URL escape
    h2 8500 GET /v1/agent/checks
      > A: $(times 32768 | a)
      < 431
    on n1
    h2 8500 PUT /v1/kv/b
      > Origin: http://$(ip n1):8500
    on nodes

    # Blocking queries and streams wake on a write.
    open q h2 8500 GET /v1/kv/a?raw&index=$(index)
    open s h2 8500 GET /v1/stream?prefix=a
    receive q
      < 0 pending
    PUT /v1/kv/a two
    receive q
      == . two
    receive s
      ~ . event: state.*event: change
      == @Content-Length null
    close s

    # Frames are written in hexadecimal as length, type, flags, stream and payload.
    define frames
      send t $(hex $(1))
      receive t
        ~ hex $(replace $(2) | $(hex 20) | $())
    end
    # The server announces a stream window of 256 KiB, 32 KiB of headers, 1,024 streams and a connection window of 1 MiB.
    define connect
      open t tcp 8500
      send t $(esc PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n)
      frames 000000 04 00 00000000 | ^000012 04 00 00000000 0004 00040000 0006 00008000 0003 00000400 .* 08 00 00000000 000f0001
    end
    # Sets a variable to the header block of a request. Arguments: its name, the encoded method, the path's length, the path.
    define block
      echo $(hex $(2) 86 010168 04 $(3))$(4)
        let $(1) hex
    end
    token admin acl = "write"
    block put | 0203505554 | 08 | /v1/kv/a
    block upload | 0203505554 | 37 | /v1/snapshot?token=$(admin)
    block checks | 82 | 10 | /v1/agent/checks
    block big | 82 | 0e | /v1/kv/big?raw
    block wait | 82 | 18 | /v1/kv/a?index=999999999
    var ping 000008 06 00 00000000 0102030405060708

    # A blocked stream delays no other. Trailers end a body, and a reset discards one.
    connect
    frames 00001f 01 05 00000001 $(wait) 000013 01 04 00000003 $(put) 000001 00 00 00000003 6f 000001 00 00 00000003 6b | ^$
    frames 000005 01 05 00000003 0001610162 | 01 04 00000003 88 .* 00 01 00000003 74727565
    frames 000013 01 04 00000005 $(put) 000001 00 00 00000005 78 000004 03 00 00000005 00000008 $(ping) | ^000008 06 01 00000000 0102030405060708$
    GET /v1/kv/a?raw
      == . ok

    # A request has up to 256 fields, and a connection four uploads. A refused upload is reset without an error.
    frames 000113 01 05 00000007 $(checks) $(times 252 | 90) | 01 04 00000007 88
    frames 000114 01 05 00000009 $(checks) $(times 253 | 90) | 00 01 00000009
      < 200 Header Fields Too Large
    frames $(times 5 | 000042 01 04 000000#1 $(upload)) | 03 00 00000051 00000000$
      < 200 Too many uploads
      !~ hex 030000000041
    frames $(times 4 | 000004 03 00 000000#1 00000008) | .*
    frames 000042 01 05 00000061 $(upload) | 01 04 00000061
      !~ . Too many uploads

    # Stalled bodies are reset after 30 s, in both directions. Silence closes only a connection without requests.
    open idle tcp 8500
    send idle $(esc PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n)$(hex 000000 04 00 00000000)
    frames 000013 01 04 00000071 $(put) 000015 01 05 00000073 $(big) | 01 04 00000073 88
    receive t 29s
      !~ hex 0000040300
    receive t 17s
      ~ hex ^(00000403000000007[13]00000008){2}$
    receive idle 2m
      range elapsed 70000 91000
    sleep 20s
    frames $(ping) | ^000008 06 01

    # A protocol error and a burst of over 2,048 frames without content end the connection with GOAWAY.
    frames 000001 00 00 00000000 00 | 07 00 00000000 00000073 00000001
      == @Closed OK
    for frame 000000 00 00 00000001 | 000005 02 00 00000001 0000000000 | 000004 03 00 00000001 00000008
      connect
      frames 000013 01 04 00000001 $(put) $(times 2000 | $(frame)) | ^$
      frames $(times 1000 | $(frame)) | 07 00 00000000 00000001 0000000b
    end
    connect
    frames 000013 01 04 00000001 $(put) $(times 3000 | 000001 00 00 00000001 61) 000000 00 01 00000001 | 74727565

    # A graceful shutdown sends GOAWAY and answers blocking queries.
    on n1
    connect
    frames 00001f 01 05 00000001 $(wait) | ^$
    stop n1
    receive t
      ~ hex 0700000000000000000100000000
      < 200 "Key":"a"

    # Blocking queries have half of the request memory. Then each token has one share of the reserve, and each address four.
    set n1 http.request_bytes 400000
    start n1
    ready
    h2 8500 PUT /v1/kv/big $(times 500000 | a)
      < 503 Too many large requests
      range @Retry-After 1
    var wait h2 8500 GET /v1/kv/b?index=999999999
    define waits
      open $(1) $(wait)
        > A: $(2)
      receive $(1)
        < 0 pending
    end
    define returns
      h2 8500 GET /v1/kv/b?index=999999999
        ~ @X-Konsul-Limit reserve for $(1)
    end
    repeat 5
      token t$(i) key "b" { policy = "read" }
        let accessor$(i) /AccessorID
    end
    repeat 7
      waits large$(i) | $(times 26300 | a)
    end
    as
    waits anonymous | $(times 800 | a)
    returns callers without a valid token
    for secret $(t3) | $(t2) | $(t1)
      as $(secret)
      waits $(secret) | $(times 800 | a)
    end
    returns the token with AccessorID '$(accessor1)' at \d.* of 3125 used
    as $(t4)
    returns all callers at .* of 12500 used
    as $(t1)
    repeat 9
      close $(t1)
      sleep 100ms
      waits $(t1)
    end
    close large1
    sleep 100ms
    waits another
