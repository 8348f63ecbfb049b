# Eureka registrations, leases, overrides, lists and deltas, in JSON and XML (docs/reference/api/eureka.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-eureka, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define register
      POST /eureka/apps/$(1) {"instance":{$(2)}}
        < 204
    end
    define read
      GET /eureka/$(1)
        > Accept: application/json
    end
    define xml
      POST /eureka/v2/apps/XML/ <instance>$(1)</instance>
        > Content-Type: application/xml
        < $(2)
    end
    define refused
      POST /eureka/apps/BAD $(1)
        < $(2)
    end

    # An invalid registration changes nothing.
    refused [] | 400 no JSON object
    refused {"instance":1} | 400 "instance" is missing
    refused {"instance":{"instanceId":null,"hostName":[1]}} | 400 "hostName" are missing
    for port "port":65536 | "port":{} | "port":"x" | "securePort":{"$":-1}
      refused {"instance":{"hostName":"h",$(port)}} | 400 is no port
    end
    refused {"instance":{"hostName":"0.0.0.0"}} | 400 Invalid service address
    refused {"instance":{"hostName":"h","homePageUrl":"$(times 4096 | x)"}} | 413 too large
    xml <a> | 400 no XML
    xml $(times 16 | <a>)$(times 16 | </a>) | 400 nested more than 16
    for path apps/BAD | apps/CONSUL/x | instances/x | instances/
      GET /eureka/$(path)
        < 404
    end

    # An instance is a service with two checks, and is returned as it was registered.
    on a1
    var amazon {"@class":"com.netflix.appinfo.AmazonInfo","name":"Amazon","metadata":{"instance-id":"i-1"}}
    var shop "instanceId":"s1","hostName":"h","ipAddr":"192.0.2.1","port":{"$":65535,"@enabled":"true"},"securePort":{"$":8443,"@enabled":"true"},
    ... "vipAddress":"a,b","secureVipAddress":"s","countryId":2,"homePageUrl":"u","lastDirtyTimestamp":"5","dataCenterInfo":$(amazon)
    register SHOP | $(shop),"status":"up","leaseInfo":{"durationInSecs":"900","x":"y"},"metadata":{"@class":"map","a.b_c-d":1,"big":"$(times 513 | x)"}
    PUT /v1/catalog/register {"Node":"x","Address":"192.0.2.9","Service":{"Service":"Plain","ID":"p:1","Port":80,"Meta":{"k":"v"}},
    ... "Check":{"Name":"c","Status":"warning"}}
    disturb
    on nodes
    GET /v1/health/service/shop?passing
      = /*/Service [{"ID":"shop:s1","Service":"shop","Address":"192.0.2.1","Port":65535}]
      == /0/Service/Meta {"a-b_c-d":"1"}
      len /0/Checks 3
      let index /0/Service/ModifyIndex
    for path apps/shop/s1 | v2/instances/s1
      read $(path)
        = /instance {$(shop),"app":"SHOP","status":"UP","overriddenStatus":"UNKNOWN","actionType":"ADDED","lastUpdatedTimestamp":"$(index)"}
        == /instance/leaseInfo {"renewalIntervalInSecs":30,"durationInSecs":900}
        == /instance/metadata {"a.b_c-d":"1","big":"$(times 513 | x)"}
    end
    GET /eureka/apps/PLAIN/s1
      < 404

    # Other services are applications too.
    var defaults "countryId":1,"dataCenterInfo":{"name":"MyOwn"},"leaseInfo":{"durationInSecs":90},"securePort":{"$":443,"@enabled":"false"}
    read instances/x:p:1
      = /instance {"app":"PLAIN","status":"UP","hostName":"192.0.2.9","port":{"$":80},"metadata":{"k":"v"},"vipAddress":"Plain",$(defaults)}
    read apps/plain
      = . {"application":{"name":"PLAIN","instance":[{"instanceId":"x:p:1"}]}}
    define list
      read $(1)
        == /applications/application/*/name $(2)
        == /applications/apps__hashcode "$(3)"
        range /applications/versions__delta 1 1e18
    end
    list apps/ | ["CONSUL","PLAIN","SHOP"] | UP_3_
    list vips/b | ["SHOP"] | UP_1_
    list svips/s | ["SHOP"] | UP_1_
    list vips/s | []

    # The ID, address and port have fallbacks. Values that a client could not parse get defaults.
    on a1
    define mapped
      register MAP | "hostName":"h",$(1)
      GET /v1/catalog/service/map
        = . [{"ServiceID":"map:$(2)","ServiceAddress":"h","ServicePort":$(3)}]
      read apps/MAP/$(2)
        = /instance {$(4)}
      DELETE /eureka/apps/MAP/$(2)
    end
    mapped "dataCenterInfo":$(amazon),"port":{"$":1,"@enabled":false},"securePort":2 | i-1 | 2 | "port":{"$":1,"@enabled":"false"}
    mapped "port":{"@enabled":"false"},"securePort":{"$":2,"@enabled":"false"},"status":"odd" | h | 0 | "status":"UNKNOWN"
    mapped "port":"1","securePort":"x","countryId":"x","leaseInfo":1,"metadata":1,"dataCenterInfo":1,"ipAddr":null,"vipAddress":[] | h | 1 |
    ... $(defaults),"ipAddr":"h","vipAddress":"map"
    mapped "dataCenterInfo":{"name":"MyOwn","metadata":{"instance-id":"x"}},"overriddenStatus":"UP" | h | 0 | $(defaults),"overriddenStatus":"UP"
    mapped "dataCenterInfo":{"@class":"com.netflix.appinfo.AmazonInfo"},"metadata":{$(times 10 | "k#":"$(times 500 | v)" | ,)} | h | 0 | $(defaults)

    # XML has the same content. Names and characters that XML does not allow are replaced or dropped.
    xml text<hostName>h</hostName><port enabled="false">1</port><securePort>2</securePort><metadata class="empty"/>
    ... $(times 3 | <vipAddress>v</vipAddress>)$(times 15 | <a>)$(times 15 | </a>) | 204
    read apps/XML/h
      = /instance {"port":{"$":1,"@enabled":"false"},"securePort":{"$":2},"vipAddress":"xml"}
      == /instance/metadata {}
    register XML | "hostName":"h","port":1,"@a b":"1","@a-b":"2","metadata":{"1 a.b":"<\u0000\u001f \t\uffff\u00e9","$":"d","_u":"u","":"e"}
    for path apps | apps/XML | instances/h
      GET /eureka/$(path)
        == @Content-Type application/xml
        ~ . <instance a-b="2">.*<port enabled="true">1</port>
        ~ . <metadata>\s*<_1-a.b>&lt; \t\xc3\xa9</_1-a.b>\s*<_->d</_->\s*<_u>u</_u>\s*<_>e</_>\s*</metadata>
    end
    DELETE /eureka/apps/XML/h

    # An override survives a registration, and hides the instance's own status until it ends.
    var shop $(shop),"leaseInfo":{"durationInSecs":900},"metadata":{"old":"1"}
    define status
      read apps/SHOP/s1
        = /instance {"status":"$(1)","overriddenStatus":"$(2)"}
    end
    for value DOWN | OUT_OF_SERVICE | STARTING | UNKNOWN
      PUT /eureka/apps/SHOP/s1/status?value=$(value)
      status $(value) | $(value)
      register SHOP | $(shop),"status":"STARTING"
      status $(value) | $(value)
    end
    GET /v1/health/checks/shop
      <> /*/Name ["Eureka lease","Eureka status","Eureka status override"]
    define end-override
      PUT /eureka/apps/SHOP/s1/status?value=DOWN
      DELETE /eureka/apps/SHOP/s1/status$(1)
      status $(2) | UNKNOWN
    end
    end-override $() | STARTING
    end-override ?value=UNKNOWN | STARTING
    end-override ?value=OUT_OF_SERVICE | OUT_OF_SERVICE
    PUT /eureka/apps/SHOP/s1/status
      < 400 ?value= is
    DELETE /eureka/apps/SHOP/s1/status?value=x
      < 400 ?value= is

    # Metadata is added without the token and the namespace, and the status stays.
    PUT /eureka/apps/SHOP/s1/metadata?a.b=2&token=$(root)&ns=default
    PUT /eureka/apps/SHOP/s1/metadata?c=3
    PUT /eureka/apps/SHOP/none/metadata?c=4
      < 404
    status OUT_OF_SERVICE | UNKNOWN
      == /instance/metadata {"old":"1","a.b":"2","c":"3"}
    PUT /eureka/apps/SHOP/s1/status?value=UP
    status UP | UNKNOWN

    # A renewal gets an empty 404 if the client must register again.
    PUT /v1/agent/service/register {"Name":"other","ID":"shop:other"}
    PUT /eureka/apps/SHOP/s1?lastDirtyTimestamp=5
    for path s1?lastDirtyTimestamp=6 | none | other
      PUT /eureka/apps/SHOP/$(path)
        < 404
        len . 0
    end
    PUT /v1/agent/service/deregister/shop:other

    # The token is the password. It selects the namespace, and limits writes, lists and deletions in deltas.
    PUT /v1/namespace {"Name":"team","Quota":{"Instances":1}}
    PUT /v1/acl/token?ns=team {"ServiceIdentities":[{"ServiceName":"shop"}]}
      let member /SecretID
    token reader service "shop" { policy = "read" } node_prefix "" { policy = "read" }
    token no-nodes service_prefix "" { policy = "read" }
    as
    POST /eureka/apps/SHOP {"instance":{"hostName":"t"}}
      > Authorization: Basic $(base64 app:$(member))
      < 204
    as $(member)
    POST /eureka/apps/SHOP {"instance":{"hostName":"u"}}
      < 429 Quota exceeded
    list apps/delta | ["SHOP"] | UP_1_
    read instances/t
    DELETE /eureka/apps/SHOP/t
    list apps/delta | ["SHOP"]
    as $(reader)
    refused {"instance":{"hostName":"h"}} | 403 Permission denied
    DELETE /eureka/apps/SHOP/s1
      < 403 Permission denied
    list apps/delta | ["SHOP"] | UP_1_
    GET /eureka/instances/x:p:1
      < 404
    as $(no-nodes)
    list apps/delta | []
    as $(root)

    # An instance on two agents counts once, as UP if either is.
    define twice
      on a1
      register TWICE | "hostName":"h","status":"$(1)"
      on n1
      register TWICE | "hostName":"h","status":"$(2)"
      list vips/twice | ["TWICE"] | UP_1_
    end
    twice UP | DOWN
    twice DOWN | UP
    for me n1 | a1
      on $(me)
      DELETE /eureka/apps/TWICE/h
    end

    # An instance is DOWN when its lease expires, and deregistered a minute later.
    var brief "hostName":"h","leaseInfo":{"durationInSecs":2}
    register BRIEF | $(brief)
    register ZERO | "hostName":"h","leaseInfo":{"durationInSecs":0}
    sleep 1500ms
    PUT /eureka/apps/BRIEF/h?lastDirtyTimestamp=1
    sleep 1500ms
    list vips/brief | ["BRIEF"] | UP_1_
    sleep 1s
    list apps | ["BRIEF","CONSUL","PLAIN","SHOP","ZERO"] | DOWN_1_UP_4_
    DELETE /eureka/apps/ZERO/h
    register BRIEF | $(brief)
    list vips/brief | ["BRIEF"] | UP_1_
    sleep 61s
    read apps/BRIEF
    sleep 2s
    list vips/brief | []

    # A delta has the applications that changed within 3 minutes. A deleted instance keeps its host and port, unless a successor has them.
    sleep 2m
    for id old | back
      register SHOP | "instanceId":"$(id)","ipAddr":"192.0.2.2","port":$(size $(id))
      DELETE /eureka/apps/SHOP/$(id)
    end
    register SHOP | "instanceId":"new","ipAddr":"192.0.2.2","port":3
    register SHOP | "instanceId":"back","ipAddr":"192.0.2.3","port":4
    register SHOP | "instanceId":"gone","hostName":"g","ipAddr":"192.0.2.2","port":4
    DELETE /eureka/apps/SHOP/gone
    PUT /v1/catalog/deregister {"Node":"x"}
    list apps/delta | ["SHOP","BRIEF","PLAIN"] | UP_4_
      <> /applications/application/0/instance [{"instanceId":"s1","actionType":"MODIFIED"},{"instanceId":"new","actionType":"ADDED"},
      ... {"instanceId":"back","actionType":"ADDED"},{"instanceId":"old","actionType":"DELETED","hostName":"old","port":{"$":0}},
      ... {"instanceId":"gone","actionType":"DELETED","status":"DOWN","hostName":"g","ipAddr":"192.0.2.2","port":{"$":4}}]
      = /applications/application/2/instance [{"instanceId":"x:p:1","actionType":"DELETED","ipAddr":"192.0.2.9","port":{"$":80}}]

    # A list of several chunks is converted to XML as a whole.
    repeat 6
      register BIG | "hostName":"h$(i)","metadata":{$(times 60 | "k#":"$(times 500 | v)" | ,)}
    end
    GET /eureka/apps/BIG
      ~ . ^<application>(.*</instance>){6}\s*</application>
