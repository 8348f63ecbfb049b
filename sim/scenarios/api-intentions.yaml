# Writing, reading and applying intentions, with ACLs (docs/reference/api/intentions.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-intentions, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    var all /v1/connect/intentions
    var exact $(all)/exact?source=web&destination=db
    var client spiffe://x.consul/ns/default/dc/dc1/svc
    var l7 "Permissions":[{"Action":"allow","HTTP":{"PathPrefix":"/"}}]
    define put
      PUT $(all)/exact?source=$(1)&destination=$(2) {"Action":"$(3)"}
        == . true
    end
    define get
      GET $(all)$(1)
        < $(2)
    end
    define authorize
      POST /v1/agent/connect/authorize {"Target":"$(2)","ClientCertURI":"$(1)"$(4)}
        < $(3)
    end
    define decides
      GET $(all)/check?source=$(1)&destination=$(2)&source-type=consul
        == . {"Allowed":$(3)}
      within 3s authorize $(client)/$(1) | $(2) | 200
        ~ /Reason \Q$(4)
        == /Authorized $(3)
    end

    # The most specific intention decides, ignoring case. An L7 intention denies a connection.
    decides web | db | false | Default behavior configured by ACLs
    put * | * | allow
    decides web | db | true | Matched L4 intention: ALLOW default/* => default/* (Precedence: 5)
    put web | */* | deny
    decides web | db | false | DENY default/web => default/* (Precedence: 6)
    put * | default/db | allow
    decides web | db | true | (Precedence: 8)
    PUT $(exact)&cas=0 {"Action":"deny","Description":"d","SourceNS":"*","DestinationPartition":"default"}
    PUT /v1/config {"Kind":"proxy-defaults","Name":"global","Config":{"protocol":"http"}}
    PUT $(all)/exact?source=api&destination=shop {$(l7)}
    POST $(all) {"SourceName":"old","DestinationName":"db","Action":"deny","Meta":{"k":"v"}}
      let id /ID
      ~ @Link intentions/exact
    disturb
    decides W%45%42 | DB | false | (Precedence: 9)
    decides api | shop | false | Matched L7 intention: default/api => default/shop (Precedence: 9, Permissions: 1)
    decides old | db | false | (ID: $(id), Precedence: 9)
    GET $(exact)
      = . {"Description":"d","SourceNS":"default","SourceName":"web","DestinationNS":"default","DestinationName":"db","SourceType":"consul","Action":"deny"}
      len . 11
      let hash /Hash
    GET $(all)
      == /*/SourceName ["api","old","web","*","web","*"]
      == @X-Konsul-Default-Intention-Policy deny
      !~ . \n +"
      == @Link null
      let list .
    GET $(all)?pretty&filter=$(url Meta.k == v or Precedence == 6 or DestinationName == shop)
      == /*/SourceName ["api","old","web"]
      ~ . \n +"
    GET $(all)/match?by=source&name=WEB&name=//a/b
      == /*/*/Precedence [[8,5],[9,8,6,5]]
    GET $(all)/match?by=destination&name=db&name=*&name=db
      == /*/*/Precedence [[6,5],[9,9,8,6,5]]

    # Invalid requests change nothing.
    PUT /v1/namespace {"Name":"team"}
    var none 00000000-0000-0000-0000-000000000000
    get ?filter=Nope==1 | 500 Failed to create boolean expression
    get /match?name=a | 500 'by' not set
    get /match?by=x&name=a | 500 must be one of
    get /match?by=source | 500 'name' not set
    get /match?by=source$(times 64 | &name=s#) | 200
    get /match?by=source$(times 65 | &name=s#) | 400 at most 64 names
    get /match?by=source&name=default/ | 400 must not be empty
    for name a_b/a | */a | other/team/a
      get /exact?source=$(name)&destination=b | 400 is invalid
    end
    get /check?source=&destination=b | 500 'source' not set
    get /check?source=a&destination=b&destination=c | 500 'destination' not set
    get /check?source=a&destination=b&source-type=x | 500 unsupported SourceType
    get /exact?source=a&destination=db | 404 Intention not found
    get /$(none) | 404 Intention not found
    get /short | 400 UUID must be 36 characters
    for path $() | /match | /check | /exact | /explain | /$(id)
      get $(path)?ns=missing | 400 does not exist
    end
    for path exact | $(id)
      PUT $(all)/$(path)?ns=missing {}
        < 400 does not exist
      DELETE $(all)/$(path)?ns=missing
        < 400 does not exist
    end
    define refused
      POST $(all) {"SourceName":"a","DestinationName":"db","Action":"allow",$(1)}
        < $(2)
    end
    refused "ID":"$(none)" | 500 ID must be empty
    refused "SourceName":"" | 500 SourceName must be set
    refused "DestinationName":"" | 500 DestinationName must be set
    refused "SourceName":"WEB" | 500 duplicate intention found: DENY default/web
    refused "SourceName":"a*" | 500 wildcard
    refused "Action":"maybe" | 500 Action
    refused "Action":1 | 400 Action
    refused "SourceType":"x" | 500 Type
    refused $(l7) | 500 Permissions must not be set
    refused "JWT":{"Providers":[]} | 400 config entry
    for field "SourcePartition":"x" | "SourceSamenessGroup":"*"
      refused $(field) | 400 not supported
    end
    PUT $(all)/$(id) {"SourceName":"web","DestinationName":"db","Action":"allow"}
      < 500 duplicate intention
    PUT $(all)/$(id) {"SourceName":"old","DestinationName":"shop","Action":"allow"}
      < 500 Cannot modify Destination
    PUT $(all)/$(none) {}
      < 500 Cannot modify non-existent
    DELETE $(all)/$(none)
      < 500 Cannot delete non-existent
    for source web | old | new
      PUT $(all)/exact?source=$(source)&destination=db {"Action":"allow","Meta":{"k":"other"}}
        < 500 Meta must not be specified
      PUT $(all)/exact?source=$(source)&destination=db&cas=1 {"Action":"allow"}
        == . false
    end
    DELETE $(exact)&cas=0
      == . false
    DELETE $(all)/exact?source=a&destination=b
      == . true
    GET $(all)
      == . $(list)

    # Authorize needs the SPIFFE ID of a service in the default namespace.
    for uri x/ns/default/dc/d/svc/a | $(client)/ | $(client)/a/b | $(client)/a?b | $(client)/%4 | $(client)/%4x | $(client)/%x4
      authorize $(uri) | db | 400 not a valid Service identifier
    end
    var long spiffe://x/ap/default/ns/default/dc/d/svc/a
    for part ap | ns | dc | svc
      authorize $(replace $(long) | /$(part)/ | /x/) | db | 400 not a valid
    end
    authorize $(long)/b | db | 400 not a valid
    for part ap | ns
      authorize $(replace $(long) | $(part)/default | $(part)/team) | db | 200
        == /Authorized false
    end
    authorize $(long) | db | 200 ALLOW | ,"Namespace":"default"
    authorize $(long) | db | 200 Default | ,"Namespace":"team"
    authorize $(long) | $() | 400 Target service must be specified

    # Either side may read an intention. Only the destination may write it.
    token api service "api" { policy = "write" intentions = "write" }
    token db service "db" { policy = "read" }
    token most service_prefix "" { policy = "write" intentions = "write" } service "db" { policy = "write" intentions = "deny" }
    as
    GET $(all)
      == . []
    get /match?by=source&name=* | 403
    as $(api)
    GET $(all)
      == /*/Precedence [9,8,6,5]
      == @X-Consul-Results-Filtered-By-ACLs "true"
    get /exact?source=api&destination=shop | 200
    get /match?by=source&name=*&name=api | 200
    for path /$(id) | /exact?source=web&destination=db | /match?by=source&name=api&name=db
      get $(path) | 403 intention:read
    end
    get /check?source=api&destination=db | 403 service:read
    as $(db)
    GET $(exact)
    GET $(all)/$(id)
      let created /CreatedAt
      ~ @Link intentions/exact
    authorize $(long) | db | 403 service:write
    as $(most)
    authorize $(long) | db | 403 intention:read
    for name db | DB | *
      refused "DestinationName":"$(name)" | 403 intention:write
      PUT $(all)/exact?source=web&destination=$(name) {"Action":"allow"}
        < 403
      DELETE $(all)/exact?source=web&destination=$(name)
        < 403
    end
    DELETE $(all)/$(id)
      < 403 intention:write
    put a | b | allow
    as $(root)

    # Both APIs keep an intention's ID and creation time, until it gets permissions.
    PUT $(all)/$(id) {"SourceName":"old","DestinationName":"DB","Action":"deny","Meta":{"k":"w"}}
      == . {"ID":"$(id)"}
    PUT $(all)/exact?source=old&destination=db {"Action":"deny","Meta":{"k":"w"}}
    put old | db | allow
    GET $(all)/$(id)
      = . {"ID":"$(id)","DestinationName":"db","Action":"allow","Meta":{"k":"w"},"CreatedAt":"$(created)"}
      ~ /UpdatedAt ^2.*Z$
      !~ /UpdatedAt $(created)
    PUT $(all)/exact?source=old&destination=db {$(l7)}
    get /$(id) | 404
    PUT $(exact)&cas=$(hash) {"Action":"allow"}
      == . true
    DELETE $(exact)&cas=$(hash)
      == . false
    DELETE $(exact)
    get /exact?source=web&destination=db | 404

    # Deleting the last source deletes the entry, and wakes blocked queries.
    for query ? | /match?by=source&name=a | /match?by=destination&name=c | /check?source=a&destination=c
      POST $(all) {"SourceName":"a","DestinationName":"c","Action":"deny"}
        let id /ID
      GET $(all)$(query)
        let index @X-Consul-Index
      open watch GET $(all)$(query)&index=$(index)
      receive watch 100ms
        < 0 pending
      DELETE $(all)/$(id)
        == . true
      receive watch 2s
        !~ . $(id)|false
    end
    GET /v1/config/service-intentions/c
      < 404

    # Concurrent writes to one destination all take effect, and do not wake the match of another.
    GET $(all)/match?by=destination&name=db
      let index @X-Consul-Index
    open watch GET $(all)/match?by=destination&name=db&index=$(index)
    repeat 4
      open w$(i) PUT $(all)/exact?source=s$(i)&destination=c {"Action":"deny"}
    end
    repeat 4
      receive w$(i) 5s
      get /exact?source=s$(i)&destination=c | 200
    end
    receive watch
      < 0 pending
    DELETE $(all)/exact?source=*&destination=*
    receive watch 2s
      == /db/*/Precedence [9,8,6]

    # A restore that removes an intention reaches the agent's cache.
    on a1
    GET /v1/snapshot
      let saved .
    put a | later | allow
    decides a | later | true | ALLOW
    PUT /v1/snapshot $(saved)
    decides a | later | false | Default behavior

    # An agent's own default cannot allow more than the servers do. It decides from its cache while they are unreachable.
    stop a1
    set a1 default_intention_policy allow
    start a1
    ready
    on a1
    authorize $(long) | c | 200 false
    authorize $(long) | db | 200 true
    isolate a1
    authorize $(long) | db | 200 true
    heal a1
    GET /v1/agent/metrics?format=prometheus
      ~ . authorizations_total.result="allow". 2\n
      ~ . authorizations_total.result="deny". 1\n

    # A node with the mesh disabled refuses its endpoints.
    stop n1
    set n1 connect.enabled false
    start n1
    ready
    on n1
    for path $(all) | /v1/connect/ca/roots | /v1/agent/connect/ca/roots
      GET $(path)
        < 500 Connect must be enabled
    end
