# Service and check definitions, and the endpoints that read and update them (docs/reference/api/agent.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-agent-definitions, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    var me $(node nodes)
    on $(me)
    define service
      PUT /v1/agent/service/register$(2) {$(1)}
    end
    define checks
      GET /v1/agent/checks?filter=$(url ServiceID == "$(1)")
        == /*/CheckID $(2)
      GET /v1/health/node/$(me)?filter=$(url ServiceID == "$(1)" and CheckID != serfHealth)
        <> /*/CheckID $(2)
    end
    define refused
      PUT /v1/agent/$(1)
        < $(2)
    end

    # An invalid check is refused, alone and within a service.
    define bad-check
      refused check/register {"Name":"c",$(1)} | 400 $(2)
      refused service/register {"Name":"web","Checks":[{$(1)}]} | 400 $(2)
    end
    bad-check "TTL":"0s" | TTL must be > 0
    bad-check "TTL":"1s","UDP":"$(mock):1" | TTL and UDP cannot both
    bad-check "Args":["a"],"AliasNode":"a","Interval":"1s" | Args and AliasService cannot both
    bad-check "TTL":"1s","Interval":1 | Interval and TTL cannot both
    bad-check "Args":["a"] | Interval must be > 0
    for target "TCP":"a" | "UDP":"a" | "GRPC":"a/b:1" | "H2PING":"a"
      bad-check $(target),"Interval":"1s" | port is missing
    end
    for url ftp://a/ | a/b | http:// | http://a:x/ | http://a:65536/ | http://a/\r | http://a%20b/ | http://a!b/ | http://a:1%20/ | http://[::1/
      bad-check "HTTP":"$(url)","Interval":"1s" | Invalid check: "
    end
    bad-check "HTTP":"http://$(ip $(me)):8500/v1/agent/%68ealth/x?%","Interval":"1s" | asks this agent
    bad-check "AliasService":"WEB","ServiceID":"web" | is the service that this check belongs to
    bad-check "AliasService":"db","AliasNamespace":"a b" | amespace
    bad-check "TTL":"1s","FailuresBeforeWarning":3,"FailuresBeforeCritical":2 | can't be higher
    bad-check "TTL":"1s","Timeout":"-1ns" | must not be negative
    bad-check "TTL":"1s","Method":"GET /" | Method must be a word
    bad-check "TTL":"1s","Status":"up" | tatus
    bad-check "TTL":"1s","CheckID":"SerfHealth" | that of the node itself
    bad-check "TTL":"1s","CheckID":"a\nb" | unprintable
    bad-check "TTL":"1s","CheckID":"$(times 201 | i)" | 200
    for member "Script":"a" | "script":["a"] | "os_service":true | "Script":{"a":"","b":1}
      bad-check "TTL":"1s",$(member) | is not supported
    end
    for member "Header":{"a":1} | "Header":1 | "H2PingUseTLS":1 | "Body":1 | "Tll":1 | "Name":1
      bad-check "TTL":"1s",$(member) | decode failed
    end
    refused check/register {"ID":"c","TTL":"1s"} | 400 Missing check name
    refused check/register {"Name":"c","TTL":"1s","ServiceID":"x"} | 404 ServiceID "x" does not exist
    refused check/register {"Name":"c","TTL":"1s","Notes":"$(times 4096 | n)"} | 413 too large

    # So is an invalid service, and nothing is registered.
    define bad-service
      refused service/register {"Name":"web",$(1)} | 400 $(2)
    end
    for member "Service":"a" | "Prt":1 | "Port":"a" | "Name":1 | "Meta":[{"a":"1"},2] | "tagged_addresses":1 | "Checks":1 | "Checks":[1]
      bad-service $(member) | decode failed
    end
    bad-service "Name":null | Missing service name
    bad-service "Port":65536 | Invalid port
    bad-service "Address":"0.0.0.0" | Invalid service address
    bad-service "Weights":{"Warning":2} | greater than 0
    bad-service "Weights":{"Passing":65536} | between 0 and 65535
    bad-service "Weights":{"Passing":1,"Warning":65536} | between 0 and 65535
    bad-service "Checks":[{}] | TTL must be > 0
    bad-service "ID":"Consul" | servers themselves
    bad-service "ID":"a\nb" | unprintable
    refused service/register {"Name":"web","Tags":["$(times 16385 | t)"]} | 413 too long
    refused service/register {"Name":"web","Checks":[$(times 1025 | {"TTL":"1h"} | ,)]} | 500 more than 1024 checks
    for list services | checks
      GET /v1/agent/$(list)
        == . {}
    end

    # Keys may be in snake case, and blocks may be lists. A numeric address is the default of its family's tagged addresses.
    service "name":"web","id":"web-1","port":80,"address":"192.0.2.1","tags":["a","b"],"meta":[{"a_a":"1"},{"b":"2"}],"enable_tag_override":true,
    ... "weights":[{"passing":65535}],"tagged_addresses":[{"wan_ipv4":[{"address":"own","port":81}]}],"locality":{"Region":"r"},"connect":{"native":true},
    ... "check":{"ttl":"1h","interval":"","notes":"n","status":"warning","script":{"a":""},"os_service":0}
    service "Name":"v6","Address":"2001:db8::1","Tags":[],"Weights":{"Passing":1},"Check":[{},null,{"TTL":"","Args":[],"TLSSkipVerify":false}]
    service "Name":"named","Address":"1.test"
    service "Name":"socket","SocketPath":"/s"
    disturb
    GET /v1/agent/services
      == /web-1 {"ID":"web-1","Service":"web","Tags":["a","b"],"Meta":{"a_a":"1","b":"2"},"Port":80,"Address":"192.0.2.1","EnableTagOverride":true,
      ... "TaggedAddresses":{"lan_ipv4":{"Address":"192.0.2.1","Port":80},"wan_ipv4":{"Address":"own","Port":81}},"Weights":{"Passing":65535,"Warning":0},
      ... "Connect":{"Native":true},"Locality":{"Region":"r"},"Datacenter":"dc1"}
      == /v6/TaggedAddresses {"lan_ipv6":{"Address":"2001:db8::1","Port":0},"wan_ipv6":{"Address":"2001:db8::1","Port":0}}
      == /named/TaggedAddresses null
      == /socket/TaggedAddresses null
      = /socket {"SocketPath":"/s","Weights":{"Passing":1,"Warning":1}}
    GET /v1/agent/checks
      = /* [{"Node":"$(me)","CheckID":"service:web-1","Name":"Service 'web' check","Status":"warning","Notes":"n","ServiceID":"web-1","ServiceName":"web",
      ... "ServiceTags":["a","b"],"Type":"ttl","Interval":"","Timeout":""}]

    # Several checks are numbered, and the last of an ID counts. Earlier checks stay unless they are replaced; maintenance always stays.
    service "Name":"db","Check":{"TTL":"1h"},"Checks":[{"check_id":"c","TTL":"1h"},{"TTL":"1h"},{"CheckID":"c","Name":"last","TTL":"1h"}]
    service "Name":"db" | ?replace-existing-checks=false
    checks db | ["c","service:db:1","service:db:3"]
      = /0 {"Name":"last","Status":"critical"}
    PUT /v1/agent/check/pass/c?note=kept
    PUT /v1/agent/service/maintenance/DB?enable=1&reason=upgrade
    for flag replace-existing-checks | replace-existing-checks=true
      PUT /v1/agent/check/register {"Name":"extra","ServiceID":"db","TTL":"1h"}
      service "Name":"db","Check":{"CheckID":"c","TTL":"2h"} | ?$(flag)
      checks db | ["_service_maintenance:db","c"]
        = . [{"Name":"Service Maintenance Mode","Type":"maintenance","Notes":"upgrade","Status":"critical"},{"Status":"passing","Output":"kept"}]
    end
    PUT /v1/agent/service/maintenance/db?enable=0
    checks db | ["c"]

    # A check moves to the service that names its ID.
    service "Name":"web","ID":"web-2","Check":{"CheckID":"c","TTL":"1h"}
    checks db | []
    checks web-2 | ["c"]

    # Of several kinds the first one counts, and the interval is at least a second.
    PUT /v1/agent/check/register {"Name":"h","HTTP":"http://$(mock)","TCP":"ignored","Method":"M-S_1","Interval":"1ms","Timeout":"3s","DockerContainerID":"c",
    ... "FailuresBeforeWarning":2,"FailuresBeforeCritical":2}
    checks $() | ["h"]
      = . [{"Type":"http","Interval":"1s","Timeout":"3s"}]
    refused check/pass/h | 500 CheckID "h" does not have associated TTL
    PUT /v1/agent/check/deregister/h
    checks $() | []

    # Health is that of the worst instance, with the node's checks.
    define health
      GET /v1/agent/health/service/$(1)?format=text
        < $(2) $(3)
        == . $(3)
      GET /v1/agent/health/service/$(1)
        > Accept: text/plain
        < $(2)
        == . $(3)
      GET /v1/agent/health/service/$(1)
        < $(2)
    end
    health id/web-2 | 200 | passing
      = . {"AggregatedStatus":"passing","Service":{"ID":"web-2","Datacenter":"dc1"},"Checks":[{"CheckID":"c"}]}
    health name/db | 200 | passing
    health name/WEB | 429 | warning
      == /*/AggregatedStatus ["warning","passing"]
    PUT /v1/agent/check/fail/c
    health name/web | 503 | critical
    PUT /v1/agent/service/maintenance/web-1?enable=true
    health name/web | 503 | maintenance
    define maintain
      PUT /v1/agent/maintenance?enable=$(1)
      health id/db | 503 | maintenance
        = /Checks [{"CheckID":"_node_maintenance","Name":"Node Maintenance Mode"}]
        len /Checks/0/Notes 1 100
      PUT /v1/agent/maintenance?enable=$(2)
      checks $() | []
    end
    maintain T | f
    maintain true | False
    health id/x | 404 | ServiceId x not found
      == . {"AggregatedStatus":"critical","Service":null,"Checks":null}
    health name/x | 404 | ServiceName x Not Found
      == . []
    health id/ | 400 | Missing serviceID
    health name/ | 400 | Missing service Name
    refused maintenance | 400 Missing value for enable
    refused service/maintenance/db?enable=x | 400 Invalid value for enable: "x"
    refused service/maintenance/?enable=1 | 400 Missing service ID
    refused service/maintenance/x?enable=1 | 404 Unknown service ID "x"
    refused service/deregister/web | 404 Unknown service ID "web"
    refused check/deregister/x | 404 Unknown check ID "x"
    refused check/warn/x | 404 Unknown check ID "x"
    refused check/update/c {"Status":"x"} | 400 Invalid check status: 'x'
    refused check/update/c {"Status":"passing","Output":1} | 400 decode failed

    # The last ten results are kept. Output is truncated at OutputMaxSize, and at 4 KiB.
    repeat 11
      PUT /v1/agent/check/warn/c?note=n$(i)
    end
    GET /v1/agent/check/results/c
      len . 10
      = /0 {"Status":"warning","Output":"n11"}
      == /9/Output n2
    define output
      PUT /v1/agent/check/register {"Name":"o","TTL":"1h","OutputMaxSize":$(1)}
      PUT /v1/agent/check/update/o {"Status":"passing","Output":"$(times 4097 | x)"}
      checks $() | ["o"]
        len /0/Output $(2)
      PUT /v1/agent/check/deregister/o
    end
    output 3 | 3
    output 0 | 4096
    output 5000 | 4096

    # A query with the current hash blocks until the wait ends or the service changes.
    GET /v1/agent/service/db?hash=old
      let hash /ContentHash
      ~ @X-Consul-ContentHash ^$(hash)$
    GET /v1/agent/service/db?hash=$(hash)&wait=1s
      range elapsed 1000 1200
    open query GET /v1/agent/service/db?hash=$(hash)
    service "Name":"db","Check":{"TTL":"1h"}
    receive query
      < 0 pending
    service "Name":"db","Port":1
    receive query
      == /Port 1
      let hash /ContentHash
    open query GET /v1/agent/service/db?hash=$(hash)
    sleep 100ms
    PUT /v1/agent/service/deregister/db
    checks db | []
    receive query
      < 404 unknown service ID: db

    # The wait is 5 minutes by default and at most 10. A shutdown ends it.
    GET /v1/agent/service/v6
      let hash /ContentHash
    open query GET /v1/agent/service/v6?hash=$(hash)
    open longer GET /v1/agent/service/v6?hash=$(hash)&wait=1h
    receive query 6m
      range elapsed 299000 301000
    receive longer 6m
      range elapsed 299000 301000
    open query GET /v1/agent/service/v6?hash=$(hash)
    sleep 100ms
    stop $(me)
    receive query
      == /ID v6
    start $(me)
    ready

    # A list longer than one 64 KiB chunk is complete.
    repeat 5
      service "Name":"big$(i)","Tags":["$(times 1638 | 0123456789)"]
    end
    GET /v1/agent/services
      len . 10
    GET /v1/agent/services?filter=Port==80
      == /*/ID ["web-1"]
