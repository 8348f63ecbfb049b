# Firing, filtering, paging, streaming and retention of user events (docs/reference/api/event.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-events, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set n1 event_retention 30s
    set n2 event_retention 30s
    set n3 event_retention 30s
    token reader event "all" { policy = "read" }
    PUT /v1/namespace {"Name":"team"}
    on a1
    PUT /v1/agent/service/register {"ID":"w1","Name":"web","Tags":["old","blue"]}
    on n1
    PUT /v1/agent/service/register {"Name":"web"}
    on nodes
    within 10s GET /v1/catalog/service/web
      len . 2
    define refused
      PUT /v1/event/fire/$(1)
        < $(2)
    end
    refused $() | 400 Missing name
    refused e?tag=a | 500 tag filter without service filter
    refused e?node=%5B | 500 Invalid node filter: error parsing regexp: missing closing ]
    refused e?service=* | 500 Invalid service filter
    refused e?service=a&tag=* | 500 Invalid tag filter

    # A node lists the events whose filters it matched when they were fired.
    PUT /v1/event/fire/tag?node=1&service=we&tag=blu hi
      let id /ID
    for event all | node?node=n1 | name?service=web | id?service=w1 | none?service=w1&node=n | team?ns=team&node=a1 | none?ns=team&service=web
      PUT /v1/event/fire/$(event)
    end
    disturb
    on n1
    GET /v1/event/list
      == /*/Name ["all","node","name"]
    on a1
    PUT /v1/agent/service/deregister/w1
    GET /v1/event/list?ns=team
      == /*/Name ["team"]
    GET /v1/event/list
      == /*/Name ["tag","all","name","id"]
      == /0 {"ID":"$(id)","Name":"tag","Payload":"aGk=","NodeFilter":"1","ServiceFilter":"we","TagFilter":"blu","Version":1,"LTime":1}
      let event /0
    on nodes

    # Browsing ignores the filters.
    GET /v1/browse/events?limit=5
      == /Items/*/LTime [6,5,4,3,2]
      let next /Next
      let newest @X-Consul-Index
    for query cursor=$(next) | name=tag&limit=1
      GET /v1/browse/events?$(query)
        = . {"Items":[$(event)],"Next":""}
        ~ /Items/0/Time ^20\d\d-\d\d-\d\dT\d\d:\d\d:\d\dZ$
    end
    GET /v1/browse/events?cursor=$(slice 0 | 4 | $(next))
      < 400 Invalid cursor

    # A token sees only its events.
    as $(reader)
    refused all | 403 event:write
    GET /v1/browse/events
      == /Items/*/Name ["all"]
    GET /v1/event/list
      == /*/Name ["all"]
    open readable h2 8500 GET /v1/stream/events
    as $(root)

    # Queries and streams wake only for their names and node.
    GET /v1/event/list?name=all
      let index @X-Consul-Index
    open list GET /v1/event/list?name=all&index=$(index)
    open browse GET /v1/browse/events?index=$(newest)
    open named h2 8500 GET /v1/stream/events?name=x&name=y
    receive named
      let start . event: progress\nid: (\d+)
    PUT /v1/event/fire/all?node=nobody
    PUT /v1/event/fire/y
    receive browse
    receive list
      < 0 pending
    PUT /v1/event/fire/all
    receive list
      == /*/LTime [2,9]
    receive named
      == lines/*/Events/*/LTime [[8]]
    receive readable
      == lines/*/Events/*/LTime [null,[9]]
    close named
    close readable
    GET /v1/stream/events?name=
      < 400 Missing name

    # The list has the newest 256 events, while browsing and streams reach all retained ones.
    on leader
    repeat 255
      PUT /v1/event/fire/many
    end
    on nodes
    GET /v1/event/list
      len . 256
      == /0/LTime 9
      let index @X-Consul-Index
    GET /v1/event/list?name=y
      == . []
      range @X-Consul-Index $(start) $(add $(index) | -255)
    open resumed h2 8500 GET /v1/stream/events?name=y&index=$(start)
    receive resumed
      ~ . "LTime":8,
    close resumed

    # Expiry moves the index of browsing, but not that of the list.
    sleep 25s
    GET /v1/browse/events?limit=1
      == /Items/*/LTime [264]
    within 10s GET /v1/browse/events
      == /Items []
      range @X-Consul-Index $(add $(index) | 1) 1e18
    GET /v1/event/list?name=many
      == . []
      range @X-Consul-Index $(index)
    GET /v1/event/list?ns=team
      == . []
    GET /v1/stream/events?index=$(add $(index) | -1)
      < 410
    PUT /v1/event/fire/last
    open resumed h2 8500 GET /v1/stream/events?index=$(index)
    receive resumed
      ~ . "Name":"last".*"LTime":265,
    close resumed

    # An event fired through a server without retention deletes all but the newest 256.
    stop n1
    set n1 event_retention 0s
    start n1
    ready
    on n1
    repeat 256
      PUT /v1/event/fire/many
    end
    GET /v1/browse/events?limit=1000
      len /Items 256

    # A page ends after 2 MiB.
    PUT /v1/event/fire/b
    repeat 4
      PUT /v1/event/fire/b $(times 524287 | p)
    end
    GET /v1/browse/events
      len /Items 4
