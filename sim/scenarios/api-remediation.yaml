# Remediation policies and runs (docs/reference/api/remediation.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-remediation, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set all acl.tokens.agent $(root)
    set a1 restart_commands team/app restart-app
    var r /v1/remediation
    # NODE | SERVICE | STATUS | QUERY
    define instance
      PUT /v1/catalog/register?$(4) {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)"},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)"}}
    end
    var n -1
    # The next run ends with STATUS | MESSAGE.
    define ends
      var n $(add $(n) | 1)
      within 40s GET $(r)/runs
        == /$(n)/Status $(1)
        ~ /$(n)/Events "Status":"$(1)","Message":"[^"]*$(2)[^}]*}]$
        let run /$(n)/ID
    end
    define idle
      sleep 4s
      GET $(r)/runs
        len . $(add $(n) | 1)
    end
    define value
      within 20s GET /v1/kv/web/mode?raw
        == . $(1)
    end
    define break
      instance h1 | web | passing
      sleep 3s
      PUT /v1/kv/web/mode $(1)
      instance h1 | web | critical
    end
    define refused
      PUT $(r)/policy/x {"Service":"web"$(1)}
        < 400 $(2)
    end
    var steps "Steps":[{"Action":"rollback"},{"Action":"verify","For":"10s"}]
    refused ,"Steps":null | Steps: use 1
    refused ,"Steps":[$(times 17 | {"Action":"verify"} | ,)] | Steps: use 1
    refused ,"Steps":[{"Action":"verify"},{"Action":"x"}] | Steps[1].Action
    refused ,"Steps":[{"Action":"rollback","For":"1m"}] | Steps[0].For
    refused ,"Steps":[{"Action":"weight"}] | Steps[0].Weight
    refused ,"Steps":[{"Action":"restart","Command":"x"}] | Command
    refused ,"Steps":[{"Action":"call","Destination":"x"}] | Destination:
    refused ,$(steps),"Rule":"remediation" | Rule:
    refused ,$(steps),"Metric":"latency" | Metric:
    refused ,$(steps),"Rule":"anomaly" | Metric:
    refused ,$(steps),"MaxInstances":33 | MaxInstances:
    refused ,$(steps),"DryRun":false | Token:
    GET $(r)/actions
      len . 7

    # Nobody borrows another's token.
    token healer service "web" { policy = "write" } key_prefix "web/" { policy = "write" }
      let accessor /AccessorID
    token dev service "web" { policy = "write" }
      let weak /AccessorID
    var live "Service":"web","DryRun":false,"Cooldown":"0s","MaxFailures":1
    as $(dev)
    for request policy/p {$(live),$(steps),"Token":"$(accessor)"} | policy/p {"Service":"*",$(steps)} | stop
      PUT $(r)/$(request)
        < 403
    end

    # A dry run, a token that lacks a permission, and a rollback with its notification.
    PUT $(r)/policy/p {"Service":"web",$(steps)}
    as $(root)
    mock POST / 200
    PUT /v1/alert/destination/chat {"Type":"slack","URL":"http://$(mock)/slack","GroupWait":"0s"}
    PUT /v1/alert/rule/service-down {"For":"0s"}
    PUT /v1/history/rules?prefix=web/ {}
    PUT /v1/kv/web/mode good
    instance h1 | db | passing
    break bad
    ends dry-run
    PUT $(r)/policy/p {$(live),$(steps),"Token":"$(weak)"}
    ends skipped | key:write
    value bad
    PUT $(r)/policy/p {$(live),$(steps),"Token":"$(accessor)"}
    value good
    instance h1 | web | passing
    ends succeeded
    within 20s received POST /slack
      ~ . policy p: succeeded. Reason: web has 0 of 1.*Likely cause: key web/mode was updated
    GET /v1/timeline/web
      ~ . step 1 \(rollback\) done
      ~ . by token $(accessor)
    as $(dev)
    for path $(r)/run/$(run) | $(r)/runs | $(r)/policy/p | /v1/alerts | /v1/timeline/web
      GET $(path)
        !~ . web/mode
    end
    as $(root)

    # A failed verification undoes the rollback. The circuit breaker and the stop are durable.
    break innocent
    ends failed | the rollback was undone
    value innocent
    within 20s GET /v1/alerts
      ~ . circuit breaker of policy p
    PUT $(r)/stop?reason=drill
    disturb
    GET $(r)/status
      ~ /Reason by token .*: drill
    PUT $(r)/resume
    GET $(r)/policies
      ~ /0/Blocked circuit breaker
    PUT $(r)/stop
    PUT $(r)/reset/p
    break worse
    idle
    PUT /v1/alert/silence/s {"Duration":"1h"}
    sleep 3s
    PUT $(r)/resume
    idle
    instance h1 | db | critical
    DELETE /v1/alert/silence/s
    idle
    GET $(r)/policies
      == /0/Blocked most services are failing
    DELETE $(r)/policy/p
    instance h1 | db | passing

    # A preview binds its run, once. A write during an approval is not overwritten.
    # BODY | QUERY
    define begin
      PUT $(r)/preview?$(2) {$(1)}
        let trigger /Trigger
      PUT $(r)/start?$(2) {$(1),"Trigger":"$(trigger)"}
        let run /ID
    end
    instance h2 | api | passing
    PUT /v1/history/rules?prefix=api/ {}
    PUT /v1/txn [$(times 65 | {"KV":{"Verb":"set","Key":"api/#"}} | ,)]
    var body "Service":"api","Steps":[{"Action":"approval"},{"Action":"rollback"}]
    PUT $(r)/preview {$(body)}
      < 409 over 64 keys
    PUT /v1/txn [{"KV":{"Verb":"delete","Key":"api/1"}},{"KV":{"Verb":"set","Key":"api/new"}}]
    begin $(body)
    PUT $(r)/start {$(body),"Trigger":"$(trigger)"}
      < 409 already started
    PUT $(r)/start {"Service":"api",$(steps),"Trigger":"$(trigger)"}
      < 409 has changed
    token reader service "api" { policy = "read" }
    for verb approve | cancel
      as $(reader)
      PUT $(r)/$(verb)/$(run)
        < 403
      as $(dev)
      PUT $(r)/$(verb)/$(run)
        < 404
    end
    as $(root)
    PUT /v1/kv/api/new other
    within 5s PUT $(r)/approve/$(run)
      < 403 somebody else
    token approver service "api" { policy = "write" }
    as $(approver)
    PUT $(r)/approve/$(run)
    as $(root)
    ends failed | api/new has changed again
    GET /v1/kv/api/1
      < 404

    # Config entries, but not from a secondary. A webhook, and a gRPC method.
    PUT /v1/alert/destination/hook {"Type":"action","URL":"http://$(mock)/hook","Secret":"$(times 32 | A)"}
    PUT /v1/alert/destination/rpc {"Type":"grpc","URL":"http://$(mock)/ops.Healer/Heal"}
    mock POST /ops.Healer 200
      > grpc-status: 0
    for protocol http | grpc
      PUT /v1/config {"Kind":"service-defaults","Name":"cart","Protocol":"$(protocol)"}
    end
    instance h2 | cart | passing
    instance h2 | cart | passing | dc=dc2
    within 30s PUT $(r)/preview?dc=dc2 {"Service":"cart",$(steps)}
      < 409 another datacenter
    begin "Service":"cart","Steps":[{"Action":"rollback"},{"Action":"call","Destination":"hook"},{"Action":"call","Destination":"rpc"}]
    ends succeeded
    GET /v1/config/service-defaults/cart
      == /Protocol http
    received POST /hook
      = . [{"Body":{"Type":"remediation","Step":2,"Run":{"Entry":"service-defaults"}}}]
    received POST /ops.Healer/Heal
      len . 1

    # Maintenance includes the sidecar.
    instance h4 | cart | passing
    PUT /v1/catalog/register {"Node":"h4","Address":"192.0.2.1","Service":{"Service":"cart-sidecar-proxy","Kind":"connect-proxy","Port":1,
    ... "Proxy":{"DestinationServiceName":"cart"}}}
    begin "Service":"cart","Instances":[{"Node":"h4","ID":"cart"}],"Steps":[{"Action":"maintenance","For":"5s"}]
    for count 0 | 1
      within 10s GET /v1/health/connect/cart?passing
        len . $(count)
    end

    # An agent's instance in a namespace. Anti-entropy keeps its maintenance and weight until a restore stops the run.
    PUT /v1/namespace {"Name":"team"}
    on a1
    PUT /v1/agent/service/register?ns=team {"Name":"app","ID":"App1","Weights":{"Passing":10,"Warning":1}}
    on nodes
    var app "Service":"app","Instances":[{"Node":"a1","ID":"App1"}]
    var hold $(app),"Steps":[{"Action":"weight","Weight":2,"For":"0s"},{"Action":"maintenance","For":"1h"}]
    within 30s PUT $(r)/preview?ns=team {$(hold)}
      < 409 last healthy
    instance h3 | app | passing | ns=team
    define finishes
      within 30s GET $(r)/run/$(run)?ns=team
        == /Status $(1)
        ~ /Events $(2)
      GET /v1/health/service/app?ns=team
        == /0/Service/Weights/Passing 10
        !~ . remediation
    end
    begin $(hold) | ns=team
    sleep 80s
    GET /v1/health/service/app?ns=team
      == /0/Service/Weights/Passing 2
      ~ /0/Checks _service_maintenance
    GET /v1/snapshot
      let snapshot hex
    PUT /v1/snapshot $(hex $(snapshot))
    finishes stopped | snapshot was restored
    begin $(hold) | ns=team
    sleep 3s
    instance h3 | app | critical | ns=team
    finishes stopped | last healthy
    instance h3 | app | passing | ns=team
    begin $(hold) | ns=team
    sleep 3s
    PUT $(r)/cancel/$(run)?ns=team
    finishes stopped | cancelled by token
    mock RUN /bin/sh 0
    begin $(app),"Steps":[{"Action":"restart"},{"Action":"verify"}] | ns=team
    finishes succeeded | claimed
    mock RUN /bin/sh 3
    begin $(app),"Steps":[{"Action":"restart"}] | ns=team
    finishes failed | exit code 3
    received RUN
      len . 2
      ~ . restart-app
    begin "Service":"app","Instances":[{"Node":"h3","ID":"app"}],"Steps":[{"Action":"restart","For":"5s"}] | ns=team
    finishes failed | no agent took it
    GET $(r)/restart/app?ns=team&node=h3
      == . []
    PUT $(r)/restart/app?ns=team&run=$(run)&step=1&status=claimed
      == . false
    begin $(hold) | ns=team
    for suspended true | false
      PUT /v1/namespace/team {"Name":"team","Suspended":$(suspended)}
      sleep 3s
    end
    finishes stopped | suspended
    begin $(hold) | ns=team
    DELETE /v1/namespace/team

    PUT $(r)/policy/p {$(live),$(steps),"Token":"$(accessor)"}
    DELETE /v1/acl/token/$(accessor)
    GET $(r)/policies
      == /0/Blocked its token does not exist

    # Network segments hide runs and instances.
    PUT /v1/segment/dmz {"CIDRs":["192.0.2.0/24"]}
    as $(dev)
    GET $(r)/runs
      == . []
    PUT $(r)/preview {"Service":"web","Steps":[{"Action":"restart"}]}
      < 400 registered service
