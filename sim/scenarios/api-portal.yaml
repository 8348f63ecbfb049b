# Owners, scorecards, alerts by owner and expiring namespaces (docs/reference/api/portal.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-portal, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # NODE | SERVICE | MEMBERS | CHECK TYPE | STATUS
    define instance
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)"$(3)},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Type":"$(4)","Status":"$(5)"}}
    end
    define fails
      GET /v1/portal/service/$(1)
        = /Failed/*/Rule [$(2)]
    end
    define lists
      GET /v1/portal/services?$(1)
        = /Items/*/Name [$(2)]
    end
    define refused
      PUT /v1/config {"Kind":"$(1)","Name":"x",$(2)}
        < 500 $(3)
    end
    lists |
    GET /v1/portal/service/web
      < 404 No such service
    refused catalog-entry | "Runbook":"javascript:alert(1)" | Runbook must be an http
    refused catalog-entry | "Owner":"$(times 513 | x)" | Owner has more than 512
    refused scorecard | "Rules":[] | Rules must have
    refused scorecard | "Rules":[{"Name":"a","Expression":"Nodes == 1"}] | Rules[0].Fix is required
    refused scorecard | "Rules":[{"Name":"a","Fix":"f","Expression":"Ownr == a"}] | Rules[0].Expression
    GET /v1/portal/services?scorecard=typo
      < 400 No such scorecard

    # Each fix clears its rule.
    instance m1 | web | ,"Connect":{"Native":true},"Meta":{"runbook":"javascript:x","system":"shop"} | ttl | passing
    PUT /v1/kv/web/a 1
    fails web | "owner","health-check","two-nodes","intentions","kv-schema"
      == /Runbook ""
    instance m2 | web | ,"Meta":{"owner":"old"} | http | passing
    instance m1 | web | ,"Connect":{"Native":true},"Meta":{"owner":"new","system":"shop"} | tcp | passing
    fails web | "intentions","kv-schema"
      == /Owner "new"
    PUT /v1/config {"Kind":"service-intentions","Name":"web","Sources":[{"Name":"a","Action":"allow"}]}
    PUT /v1/schema?prefix=web/ {}
    fails WEB |
      == /Rules 6

    # Entries need no instance, and stay in their namespace.
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/config {"Kind":"catalog-entry","Name":"Api","Owner":"Pay","Page":"# a"}
    PUT /v1/config?ns=team {"Kind":"catalog-entry","Name":"job"}
    PUT /v1/config {"Kind":"scorecard","Name":"docs","Rules":[{"Name":"page","Fix":"f","Expression":"Page != ``"}]}
    disturb
    lists q= | "Api","web"
      == @Konsul-Complete true
      == /Items/0/Page ""
    lists ns=team&owner= | "job"
    lists owner=pay | "Api"
    lists q=SHO | "web"
    lists scorecard=docs&filter=Failed+is+empty | "Api"
    fails job?ns=team&scorecard=docs | "page"
    lists limit=1 | "Api"
      let next /Next
    lists cursor=$(next) | "web"
    lists cursor=$(base64url $(times 900 | z)) |
    GET /v1/portal/service/$(times 900 | z)?ns=team
      < 404

    token web service "web" { policy = "write" } node "m2" { policy = "read" }
    as $(web)
    lists q= | "web"
      == @Konsul-Complete false
      = /Items/0 {"Owner":"old","Instances":1,"HasKeys":false}
    PUT /v1/config {"Kind":"catalog-entry","Name":"web","Owner":"front"}
    DELETE /v1/config/catalog-entry/api
      < 403
    DELETE /v1/config/scorecard/docs
      < 403
    GET /v1/timeline/web
      !~ . catalog-entry
    as
    lists |
      == @Konsul-Complete false
    as $(root)

    mock POST / 200
    for team front | pay
      PUT /v1/alert/destination/$(team) {"Type":"alertmanager","URL":"http://$(mock)/$(team)","Owners":["$(team)"]}
    end
    PUT /v1/alert/rule/gone {"Type":"healthy-instances","Service":"api","For":"0s"}
    within 30s received POST /pay
      ~ /0/Body "owner":"Pay"
    received POST /front
      len . 0

    # Only a lookup is use.
    PUT /v1/usage/settings {"FlushInterval":"1s"}
    sleep 6m
    repeat 31
      skip-day all
    end
    within 30s fails web | "recent-use"
    sleep 3s
    fails web | "recent-use"
    GET /v1/health/service/web
    within 30s fails web |

    PUT /v1/namespace/team {"Meta":{"konsul.io/expires":"soon"}}
      < 400 konsul.io/expires
    PUT /v1/namespace/default {"Meta":{"konsul.io/expires":"$(time 1h)"}}
      < 400 konsul.io/expires
    PUT /v1/namespace/team {"Meta":{"konsul.io/expires":"$(time 745h)"}}
    PUT /v1/namespace {"Name":"late","Meta":{"konsul.io/expires":"9999-01-01T00:00:00Z"}}
    sleep 20s
    lists ns=team | "job"
    skip-day all
    within 20s GET /v1/namespace/team
      < 404
    GET /v1/namespace/late
