# Each decision and cause that the explain endpoint reports (docs/reference/api/intentions.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-intentions-explain, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all default_intention_policy allow
    var explain /v1/connect/intentions/explain
    var exact /v1/connect/intentions/exact
    # SOURCE | DESTINATION | REACHABLE | KINDS | TEXT
    define causes
      GET $(explain)?source=$(1)&destination=$(2)
        == /Causes/*/Kind [$(4)]
        == /Reachable $(3)
        < 200 $(5)
    end
    define register
      PUT /v1/catalog/register {"Node":"ext","Address":"$(mock)","Service":{"Port":80,$(1)}$(2)}
    end
    # ID | SERVICE | PROGRAM
    define runs
      PUT /v1/internal/connect/rejections {"Node":"ext","ProxyID":"$(1)","Service":"$(2)","Program":"$(3)"}
    end
    # ID | SERVICE | STATUS | UPSTREAMS
    define proxy
      register "ID":"$(1)","Service":"$(2)-proxy","Kind":"connect-proxy","Proxy":{"DestinationServiceName":"$(2)","Upstreams":[$(4)]} |
        ... ,"Check":{"CheckID":"$(1)","Name":"alive","ServiceID":"$(1)","Status":"$(3)"}
      runs $(1) | $(2) | envoy
    end
    define resolver
      PUT /v1/config {"Kind":"service-resolver","Name":"$(1)",$(2)}
    end
    PUT /v1/config {"Kind":"proxy-defaults","Name":"global","Config":{"protocol":"http"}}

    # Each step of setting up two services removes a cause.
    PUT $(exact)?source=*&destination=db {"Action":"deny"}
    causes it's | db | false | "not-registered","not-registered","denied" | No service named db is registered in dc1
      = . {"Source":"it's","Destination":"db","Allowed":false,"DefaultPolicy":"allow","Intention":{"Precedence":8}}
      = /Causes/2 {"Message":"The intention * => db denies the connection","Fix":"konsulctl intention create -replace -allow 'it'\\''s' db"}
      == /Causes/*/Blocking [true,true,true]
      == /Permission null
      == @X-Consul-Index null
    DELETE $(exact)?source=*&destination=db
    register "Service":"web"
    register "Service":"db"
    causes web | db | false | "no-sidecar","not-in-mesh" | db has no sidecar proxy and no mesh-native instance"
      == /Reason No intention matches, and the default policy is allow (default_intention_policy)
      == /Causes/*/Blocking [true,true]
    proxy w1 | web | passing | {"DestinationName":"db","DestinationType":"prepared_query","LocalBindPort":1},{"DestinationName":"x","LocalBindPort":2}
    proxy d1 | db | critical
    causes web | db | false | "no-upstream","unhealthy" | (1 registered); check \"alive\" on ext is critical
      == /Causes/*/Blocking [true,true]
      == /Causes/1/Fix konsulctl explain service db-proxy
    proxy w2 | web | passing | {"DestinationName":"DB","LocalBindPort":1}
    proxy d2 | db | warning
    causes web | db | true | "no-upstream" | 1 of 2 instances of web declare no upstream for db
    proxy w1 | web | passing | {"DestinationName":"db","Datacenter":"dc9","LocalBindPort":1}
    causes web | db | true | "routed" | konsulctl intention explain -datacenter=dc9 web db
    proxy w1 | web | passing | {"DestinationName":"db","Datacenter":"dc1","LocalBindPort":1}
    register "Service":"app","Connect":{"Native":true}
    register "Service":"edge","Kind":"ingress-gateway"
    runs edge | edge | envoy
    PUT /v1/config {"Kind":"ingress-gateway","Name":"edge","Listeners":[{"Port":80,"Protocol":"http","Services":[{"Name":"db"}]}]}
    disturb
    # A restore drops the reports, and these proxies have no agent that repeats them.
    for n 1 | 2
      runs w$(n) | web | envoy
      runs d$(n) | db | envoy
    end
    runs edge | edge | envoy
    for source web | app | edge
      causes $(source) | db | true
    end
    causes edge | web | false | "no-upstream" | No listener of edge exposes web

    # A routed name needs no instances, but each target needs a healthy one or a failover.
    resolver alias | "Redirect":{"Service":"db"}
    causes app | alias | true | "routed","not-in-mesh" | may go to db in dc1
    proxy a1 | alias | critical
    resolver alias | "Redirect":{"Service":"gone"}
    causes app | alias | true | "routed","unhealthy","empty-target" | to gone in dc1 fails: it has no failover and no healthy instance in the mesh"
    resolver alias | "Redirect":{"Datacenter":"dc9"}
    causes app | alias | true | "routed","unhealthy","unchecked" | Cannot read /v1/health/connect/alias
    resolver db | "DefaultSubset":"v","Subsets":{"v":{"Filter":"Service.ID == d1"}}
    causes app | db | true | "empty-target" | that matches Service.ID == d1
    resolver db | "DefaultSubset":"v","Subsets":{"v":{"OnlyPassing":true}}
    causes app | db | true | "empty-target" | subset v of db in dc1
    resolver db | "DefaultSubset":"v","Subsets":{"v":{"OnlyPassing":true}},"Failover":{"*":{"Service":"web"}}
    causes app | db | true | "routed"
    DELETE /v1/config/service-resolver/db
    PUT /v1/config {"Kind":"service-router","Name":"zoo","Routes":[$(times 32 | {"Match":{"HTTP":{"PathExact":"/#"}},"Destination":{"Service":"s#"}} | ,)]}
    causes app | zoo | true | $(times 32 | "routed",)"not-in-mesh",$(times 32 | "empty-target",)"unchecked" | Only 32 targets

    # The first matching permission decides; without one, the default policy does. MATCH | MATCHING REQUEST | OTHER REQUEST
    define permission
      PUT $(exact)?source=web&destination=db {"Permissions":[{"Action":"allow","HTTP":{"PathExact":"/open"}},{"Action":"deny","HTTP":{$(1)}}]}
      causes web | db&$(2) | false | "denied" | config read -kind service-intentions -name db
        == /Permission 1
      causes web | db&$(3) | true | $() | No permission of the intention
    end
    define header
      permission "Header":[{"Name":"X-a",$(1)}] | header=x-A:$(2) | header=$(3)
    end
    header "Exact":"a,b" | %20a&header=x-a:b | x-a:A,b
    header "Exact":"aB","IgnoreCase":true | Ab | x-a:abc
    header "Prefix":"a" | ab | x-a:ba
    header "Suffix":"a" | ba | x-a:ab
    header "Contains":"a" | bab | x-a:b
    header "Regex":"a|b" | b | x-a:ab
    header "Present":true | $() | :authority:a
    header "Exact":"a","Invert":true | b | other:a
    permission "Header":[{"Name":"a","Present":true,"Invert":true}] | $() | header=a:1
    permission "PathExact":"/a" | path=/a%3Fq | path=/ab
    permission "PathPrefix":"/a" | path=/ab | path=/b/a
    permission "PathRegex":"/a+" | path=/aa | path=/aab
    permission "Methods":["PUT","POST"] | method=post | $()
      ~ /Reason matches GET /, and the default policy is allow
    causes web | db&method=PUT&path=/open | true
      == /Reason Permission 1 of the intention web => db allows PUT /open

    # Built-in proxies deny what needs Envoy. A silent proxy blocks only if it also fails its check.
    runs d2 | db | built-in
    causes web | db&path=/open | false | "needs-envoy" | 1 of 1 proxies of db are built-in proxies, which deny the connection: HTTP permissions
    causes app | db | true
    runs d2 | db | $()
    causes app | db | true | "no-proxy" | may not be running
    runs d2 | db | envoy
    runs a1 | alias | $()
    causes alias | db | false | "no-upstream","no-proxy" | connect envoy -proxy-id a1
      == /Causes/*/Blocking [true,true]

    # A transparent proxy declares no upstreams.
    runs a1 | alias | built-in
    PUT /v1/config {"Kind":"service-defaults","Name":"alias","Mode":"transparent"}
    causes alias | db | true

    # A token sees no more than it could read itself.
    token blind service "db" { policy = "read" intentions = "deny" } node_prefix "" { policy = "read" }
    token nodeless service_prefix "" { policy = "read" }
    as $(blind)
    causes web | db&path=/open | false | "denied","unchecked","not-in-mesh" | Checking web needs service:read
      = /Causes [{"Message":"Connections are denied or restricted; the details need intention:read","Fix":""},{},{"Blocking":false}]
      !~ . "Intention"|"Permission"
    GET $(explain)?source=app&destination=db
      ~ /Reason ^Connections are allowed;
    GET $(explain)?source=db&destination=web
      < 403 service:read
    as $(nodeless)
    causes app | db | true | "not-registered","not-registered" | (among the instances that the token can read)
    as $(root)

    # Limits of the request.
    define invalid
      GET $(explain)?source=$(1)&destination=$(2)
        < 400 $(3)
    end
    invalid * | db | not *
    invalid web | * | not *
    invalid web | db&path=a | must start with /
    invalid web | db&header=a | NAME:VALUE
    invalid web | db&path=/&header=a:$(times 4094 | x) | must not exceed 4096 bytes
    causes web | db&path=/&header=a:$(times 4093 | x) | true

    # At most ten rejected updates are listed for a service.
    repeat 2
      PUT /v1/internal/connect/rejections {"Node":"ext","ProxyID":"d$(i)","Service":"db","Rejections":[$(times 6 | {"Type":"LDS","Message":"m#"} | ,)]}
    end
    causes app | db | true | $(times 10 | "rejected" | ,) | Proxy d1 on ext rejected an LDS update and uses an outdated configuration: m1
    POST /v1/agent/connect/authorize {"Target":"app","ClientCertURI":"spiffe://x/ns/default/dc/dc1/svc/web"}
      == . {"Authorized":true,"Reason":"Default intention policy"}

    # With ?stale, a server explains without a leader.
    on n1
    causes app | web | true
    isolate n1
    causes app | web&stale | true
    heal n1

    # A blocking match watches all its names, although reading a large entry suspends it.
    ready
    PUT /v1/config {"Kind":"service-intentions","Name":"a-large","Sources":[$(times 2000 | {"Name":"s#","Action":"deny"} | ,)]}
    GET /v1/connect/intentions/match?by=destination&name=a-large&name=later
      let index @X-Consul-Index
    open match GET /v1/connect/intentions/match?by=destination&name=a-large&name=later&index=$(index)
    receive match
      < 0 pending
    PUT $(exact)?source=web&destination=later {"Action":"deny"}
    receive match 5s
      ~ /later "DestinationName":"later"
