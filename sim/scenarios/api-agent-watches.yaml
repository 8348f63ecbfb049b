# Watches in an agent's configuration, of each type and with each handler (docs/guides/watching.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-agent-watches, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    token viewer key_prefix "app/" { policy = "read" } service_prefix "" { policy = "write" } node_prefix "" { policy = "read" }
    ... event_prefix "" { policy = "read" }
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/kv/app/a?ns=team team
    within 10s PUT /v1/kv/app/a?dc=dc2 far
    define instance
      PUT /v1/catalog/register {"Node":"x","Address":"$(mock)","Service":{"Service":"web","ID":"$(1)","Tags":$(2)},
      ... "Check":{"Name":"$(1)","ServiceID":"$(1)","Status":"$(3)"}}
    end
    instance w1 | ["a","b"] | passing
    instance w2 | ["a"] | warning
    instance w3 | ["b"] | passing
    var me $(node nodes)
    on $(me)
    PUT /v1/agent/service/register {"Name":"local","Port":1}
    define watch
      set $(me) watches {"args":["run","$(1)"],"type":$(2)}
    end
    stop $(me)
    set $(me) acl.tokens.default $(viewer)
    watch key | "key","key":"/app/a","handler_type":"script"
    watch prefix | "keyprefix","prefix":"/"
    watch denied | "key","key":"secret"
    watch team | "key","key":"app/a","namespace":"team","token":"$(root)"
    watch far | "key","key":"app/a","datacenter":"dc2","stale":true
    watch services | "services"
    watch tag | "service","service":"web","tag":"a"
    watch tags | "service","service":"web","tag":["a","b"]
    watch passing | "service","service":"web","passingonly":true
    watch nodes | "nodes","filter":"Node == x"
    watch checks | "checks","filter":"Node == x"
    watch state | "checks","state":"warning"
    watch of-service | "checks","service":"web"
    watch event | "event","name":"deploy"
    watch roots | "connect_roots"
    watch leaf | "connect_leaf","service":"web"
    watch local | "agent_service","service_id":"local"
    set $(me) watches {"type":"key","key":"app/b","handler":"run shell"}
    var http "type":"key","key":"app/b","handler_type":"http","http_handler_config"
    set $(me) watches {$(http):{"Path":"http://$(mock)/hook","method":""}}
    set $(me) watches {$(http):[{"path":"http://$(mock)/slow","method":"PUT","timeout":"1s","header":{"x-a":["b"]}}]}
    mock RUN . 0
    mock RUN run.key 1 failed
    mock POST /hook 200
    mock PUT /slow hold
    start $(me)
    ready
    # The handler $(1) has run once, and its input has the value $(3) at $(2).
    define ran
      within 10s received run $(1)\s
        len . 1
        = /0/Body$(2) $(3)
    end

    # Each handler runs at startup, unless its request is denied.
    ran key | $() | null
      == /0/Body null
    ran prefix | $() | []
      == /0/Body []
    ran team | /Value | $(base64 team)
    ran far | /Value | $(base64 far)
    ran services | /web | ["a","b"]
    ran tag | /*/Service/ID | ["w1","w2"]
    ran tags | /*/Service/ID | ["w1"]
    ran passing | /*/Service/ID | ["w1","w3"]
    ran nodes | /*/Node | ["x"]
    ran checks | /*/Name | ["w1","w2","w3"]
    ran state | /*/Name | ["w2"]
      !~ . Session
    ran of-service | /*/Name | ["w1","w2","w3"]
    ran event | $() | []
    ran roots | /Roots/*/Active | [true]
    ran leaf | /Service | web
    ran local | /Port | 1
    sleep 2s
    received
      <> . [{"Target":"/bin/sh -c run shell"},{"Method":"POST","Target":"/hook"},{"Method":"PUT","Target":"/slow","Headers":{"x-a":"b"}}]

    # A change runs the handler with the result and its index, also after a failure or a timeout.
    PUT /v1/kv/app/a one
    GET /v1/kv/app/a
      let index @X-Consul-Index
    ran key | /Value | $(base64 one)
      == /0/Body/Session ""
      == /0/Headers {"consul_index":"$(index)","konsul_index":"$(index)"}
    ran prefix | /*/Key | ["app/a"]
    PUT /v1/kv/app/b two
    ran prefix | /*/Key | ["app/a","app/b"]
    ran shell | /Key | app/b
      let index /0/Body/ModifyIndex
    for target /hook | /slow
      within 1s received $(target)
        = . [{"Headers":{"content-type":"application/json","x-consul-index":"$(index)"},"Body":{"Value":"$(base64 two)"}}]
    end
    mock PUT /slow 200
    DELETE /v1/kv/app/a
    ran key | $() | null
    ran prefix | /*/Key | ["app/b"]
    PUT /v1/agent/service/register {"Name":"local","Port":2}
    ran local | /Port | 2

    # An event handler gets only new events.
    for payload one | two
      PUT /v1/event/fire/deploy $(payload)
      ran event | /*/Payload | ["$(base64 $(payload))"]
    end

    # Nothing runs for a result that is unchanged, or for a reload.
    PUT /v1/kv/secret hidden
    PUT /v1/event/fire/other
    PUT /v1/agent/reload
    sleep 1s
    received
      == . []

    # Watches continue after a fault of the servers.
    disturb
    PUT /v1/kv/app/a again
    within 15s received run key .*$(base64 again)
      len . 1
