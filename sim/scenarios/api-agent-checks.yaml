# The requests, status and output of each kind of check (docs/reference/api/agent.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-agent-checks, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all docker_host tcp://$(mock):80
    var me $(node nodes)
    on $(me)
    # Runs the check $(1) once, and expects the status $(2) and output that matches $(3). The result lists the mock's requests.
    define probe
      PUT /v1/agent/check/register {"Name":"c","Interval":"1h",$(1)}
      within 3s GET /v1/agent/check/results/c
        len . 1
      GET /v1/agent/checks
        == /c/Status $(2)
        ~ /c/Output $(3)
      PUT /v1/agent/check/deregister/c
      received
    end

    # HTTP: 2xx passes and 429 warns. Only redirect codes follow a Location.
    define code
      mock GET /code $(1) text
        > Location: /ignored
      probe "HTTP":"http://$(mock)/code" | $(2) | ^HTTP GET http://$(mock)/code: $(1) .* Output: text$
        == /*/Headers [{"host":"$(mock)","user-agent":"Consul Health Check","accept":"text/plain, text/*, */*","connection":"close"}]
    end
    mock .* / 200 ok
    code 200 | passing
    code 299 | passing
    code 300 | critical
    code 309 | critical
    code 429 | warning
    probe "HTTP":"http://u:p@$(mock)","Method":"PUT","Body":"body","Header":{"host":["shop"],"User-Agent":["mine"],"Accept":[""],"Authorization":["own"],
    ... "Content-Length":["9"],"Transfer-Encoding":["chunked"]} | passing | ^HTTP PUT http://$(mock)/: 200 OK Output: ok$
      = . [{"Method":"PUT","Target":"/","Body":"body","Headers":{"host":"shop","user-agent":"mine","accept":"text/plain, text/*, */*","authorization":"own"}}]
    probe "HTTP":"http://[::ffff:$(mock)]:81","Timeout":"100ms" | critical | \[::ffff:$(mock)\]:81
    probe "HTTP":"http://$(mock):81" | critical | refused
    probe "HTTP":"http://$(ip $(me)):8500/v1/status/leader" | passing | :8300
    probe "HTTP":"http://$(ip $(me)):81/v1/agent/health/x" | critical | refused
    probe "HTTP":"http://$(mock):8500/v1/agent/health/x" | critical | refused
    mock .* /slow hold
    probe "HTTP":"http://$(mock)/slow","Timeout":"100ms" | critical | deadline exceeded
    mock .* /slow 200

    # As in Go, the path is escaped, the query is sent as it is written, and the fragment is dropped.
    define sent
      probe "HTTP":"$(1)" | passing | 200 OK
        = . [{"Target":"$(3)","Headers":{"host":"$(2)","authorization":"$(4)"}}]
    end
    sent HTTPS://u%20v:p@w@1.2.3.4.test:/a@b/b c/%2F/%zz/\u00e9/[x]:/%4#a?b | 1.2.3.4.test | /a@b/b%20c/%2F/%25zz/%C3%A9/%5Bx%5D:/%254 | Basic $(base64 u v:p@w)
    sent https://1.2.3.4.test:80?x={1} 5&u=//1@2#f | 1.2.3.4.test:80 | /?x={1}%205&u=//1@2
    sent https://u@h_1/1/%41 | h_1 | /1/%41 | Basic $(base64 u:)
    sent https://:443 | localhost:443 | /

    # 301 to 303 turn the request into a GET. Credentials stay within the host and its subdomains, and a path keeps a custom Host.
    define redirect
      mock .* /a/from $(1)
        > Location: $(2)
      probe "HTTP":"$(from)/a/from","Method":"$(method)","Body":"b","Header":{"Host":["shop"],"Cookie":["c"],"X-Consul-Token":["t"]} | passing | 200 OK
        = . [{"Target":"/a/from"},{$(3)}]
    end
    var kept "cookie":"c","x-consul-token":"t","authorization":"Basic $(base64 u:p)"
    var dropped "cookie":"","x-consul-token":"","authorization":""
    var from https://u:p@web.test
    var method POST
    redirect 301 | 1%2F//2?a b | "Method":"GET","Body":"","Target":"/a/1%2F//2?a%20b","Headers":{"host":"shop",$(kept)}
    redirect 303 | ../../../b | "Method":"GET","Target":"/b"
    redirect 307 | https://web.test/b | "Method":"POST","Body":"b","Headers":{"host":"web.test",$(kept)}
    redirect 308 | //1.2.3.4.web.test | "Method":"POST","Target":"/","Headers":{"host":"1.2.3.4.web.test",$(kept)}
    redirect 302 | //cobweb.test | "Headers":{$(dropped)}
    redirect 302 | //web.test:80 | "Headers":{$(dropped)}
    redirect 302 | //v:q@other.test | "Headers":{"authorization":"Basic $(base64 v:q)"}
    var from https://u:p@$(mock)
    redirect 302 | http://$(mock):443 | "Headers":{$(dropped)}
    var from http://u:p@$(mock)
    var method HEAD
    redirect 302 | https://$(mock) | "Method":"HEAD","Headers":{$(kept)}
    define dead-end
      mock GET /end 302
        > Location: $(1)
      probe "HTTP":"http://$(mock)/end"$(4) | critical | $(2)
        len . $(3)
    end
    dead-end /end | 302 Found | 11
    dead-end $() | 302 Found | 1
    dead-end / | 302 Found | 1 | ,"DisableRedirects":true
    for location ftp://a/ | //a:x/ | 1:
      dead-end $(location) | redirected to another place | 1
    end

    # TCP, UDP and HTTP/2 pings. A UDP check passes on silence.
    probe "TCP":"$(mock):http" | passing | ^TCP connect $(mock):http: Success$
    probe "TCP":"web.test:443","TCPUseTLS":true | passing | Success
    probe "TCP":"$(mock):81" | critical | refused
    probe "UDP":"web.test:domain","Timeout":"100ms" | passing | ^UDP connect web.test:domain: Success$
      len . 1
    probe "UDP":"a.invalid:53" | critical | no such host
    probe "H2PING":"$(mock):80","H2PingUseTLS":false | passing | ^HTTP2 ping $(mock):80: success$
    probe "H2PING":"web.test:443" | passing | success
    probe "H2PING":"$(mock):53" | critical | no answer by HTTP/2

    # gRPC passes only for SERVING.
    define grpc
      mock POST /grpc $(1)
        > grpc-status: $(2)
        > grpc-message: why
      probe "GRPC":"$(mock):80/a/b" | $(3) | $(4)
        = . [{"Target":"/grpc.health.v1.Health/Check","Body":"00000000050a03612f62","Headers":{"content-type":"application/grpc","te":"trailers"}}]
        ~ /0/Headers/grpc-timeout ^9\d\d\dm$
    end
    grpc 200 $(hex 0000000000) | 0 | critical | a/b serving status: UNKNOWN
    grpc 200 $(hex 00000000020802) | 0 | critical | NOT_SERVING
    grpc 200 $(hex 00000000020804) | 0 | critical | neither
    for body 00 | 01000000020801 | 00000000021001 | 0000000003080100
      grpc 200 $(hex $(body)) | 0 | critical | the answer is none
    end
    grpc 200 $(times 9999 | 0123456789) | 0 | critical | too long
    grpc 200 | 5 | critical | status 5 NOT_FOUND why
    grpc 200 | $() | critical | no gRPC server
    grpc 503 | 0 | critical | HTTP status 503
    grpc 200 $(hex 00000000020801) | 0 | passing | ^gRPC check $(mock):80/a/b: success$
    probe "GRPC":"$(mock):80","TLSServerName":"named" | passing | success
      = . [{"Body":"0000000000","Headers":{"host":"$(mock):80"}}]
    probe "GRPC":"web.test:443","GRPCUseTLS":true | passing | success
      == /0/Headers/host web.test:443
    probe "GRPC":"web.test:443/$(times 128 | a)","GRPCUseTLS":true,"TLSServerName":"named" | passing | success
      = . [{"Body":"00000000830a8001$(times 128 | 61)","Headers":{"host":"named"}}]

    # The exit code of a script decides, also in a container.
    probe "Args":["sleep","0","exit","0"] | passing | ^exit 0$
    probe "script_args":["sleep","0","exit","1"] | warning | ^exit 1$
    probe "Args":["sleep","0","exit","2"] | critical | ^exit 2$
    probe "Args":["sleep","1","exit","0"],"Timeout":"10ms" | critical | Timed out: sleep
    probe "Args":["missing"] | critical | cannot run missing
    var docker "Args":["test","-v"],"DockerContainerID":"c/1"
    mock POST /containers/c%2F1/exec 201 {"Id":"e"}
    mock POST /exec/e/start 200 $(hex 0100000000000101)$(times 257 | o)$(hex 0200000000000003)err$(hex 01)
    mock GET /exec/e/json 200 {"ExitCode":1}
    probe $(docker) | warning | ^o{257}err$
      == /*/Body [{"AttachStdout":true,"AttachStderr":true,"Cmd":["test","-v"]},{"Detach":false},""]
      == /0/Headers/content-type application/json
    mock GET /exec/e/json 200 {"ExitCode":null}
    probe $(docker) | critical | err$
    mock POST /containers 404 gone
    probe $(docker) | critical | c/1 failed with status 404: gone

    # An alias mirrors the worst check of a service and its node, other than aliases.
    PUT /v1/agent/service/register {"Name":"db","Checks":[{"TTL":"1h","Status":"passing"},{"AliasService":"x"}]}
    PUT /v1/catalog/register {"Node":"far","Address":"$(mock)","Service":{"Service":"db"},"Checks":[{"Name":"a","ServiceID":"db","Status":"critical",
    ... "Output":"down"},{"Name":"b","Status":"warning"}]}
    PUT /v1/catalog/register {"Node":"far","Address":"$(mock)","Service":{"Service":"other"}}
    disturb
    probe "AliasService":"DB" | passing | ^All checks passing.$
    PUT /v1/agent/check/warn/service:db:1?note=slow
    probe "AliasService":"db" | warning | ^Aliased check "Service 'db' check" failing: slow$
    probe "AliasNode":"$(me)" | passing | All checks
    PUT /v1/agent/maintenance?enable=true
    probe "AliasService":"db" | critical | Node Maintenance
    probe "AliasService":"x" | critical | Service x on node $(me) is not there
    probe "AliasNode":"far","AliasService":"DB","ServiceID":"db" | critical | "a" failing: down
    probe "AliasNode":"far" | warning | "b" failing
    probe "AliasNode":"far","AliasService":"x" | critical | Service x on node far is not there
    probe "AliasNode":"none" | critical | ^Node .*none is not there
    probe "AliasService":"db","AliasNamespace":"none" | critical | amespace

    # The timeout is 10 s by default and at most 30 s. For scripts the default is 30 s. A replaced check's result is discarded.
    define slow
      PUT /v1/agent/check/register {"Name":"slow$(1)","Status":"warning","Interval":"1h",$(2)}
    end
    define after
      sleep $(1)
      GET /v1/agent/checks?filter=$(url Name matches slow)
        == /*/Status $(2)
    end
    mock .* /slow hold
    slow 1 | "HTTP":"http://$(mock)/slow"
    slow 2 | "HTTP":"http://$(mock)/slow","Timeout":"1m"
    slow 3 | "Args":["sleep","31","exit","0"]
    slow 4 | "Args":["sleep","31","exit","0"],"Timeout":"1m"
    slow 5 | "HTTP":"http://$(mock)/slow"
    after 9s | [$(times 5 | "warning" | ,)]
    slow 5 | "TCP":"$(mock):80"
    after 3s | ["critical","warning","warning","warning","passing"]
    after 21s | ["critical","critical","critical","passing","passing"]
    mock .* /slow 200

    # After the first result, the status changes only with enough results in a row.
    define next
      mock GET /flap $(1) $(2)
      within 2s GET /v1/agent/checks
        ~ /flap/Output $(2)$
      GET /v1/agent/checks
        == /flap/Status $(3)
    end
    mock GET /flap 200
    PUT /v1/agent/check/register {"Name":"flap","HTTP":"http://$(mock)/flap","Interval":"1s","SuccessBeforePassing":2,"FailuresBeforeWarning":2,
    ... "FailuresBeforeCritical":3}
    next 200 | first | passing
    next 500 | second | passing
    next 500 | third | warning
    next 500 | fourth | critical
    next 200 | fifth | critical
    next 200 | sixth | passing
