# Alert rules, silences and destinations (docs/reference/api/alerts.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-alerts, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # NODE | SERVICE | STATUS | MEMBERS | QUERY
    define instance
      PUT /v1/catalog/register?$(5) {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)"$(4)},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)","Output":"<!here> ```\n@all"}}
    end

    var a /v1/alert
    define refused
      PUT $(a)/$(1) {$(2)}
        < 400 $(3)
    end
    define firing
      within 30s GET /v1/alerts?$(2)
        <> /*/Summary [$(1)]
    end
    var low "Type":"healthy-instances"
    var slack "Type":"slack","URL":"http://$(mock)/slack/s3cret"
    PUT /v1/namespace {"Name":"team","Quota":{"Keys":1}}
    refused rule/X | $(low) | Name: use
    refused rule/x | $(low),"Name":"y" | Name: must match
    refused rule/x | | Type: use one of
    refused rule/x | "Type":"quota" | Type: the default
    refused rule/x?ns=team | "Type":"destination" | Type: destination works only
    refused rule/x | $(low),"Threshold":0 | Threshold: use 1
    refused rule/x | $(low),"For":"25h" | For:
    refused rule/x | $(low),"Service":"*a" | Service:
    refused rule/x | "Type":"destination","Service":"a" | Service: remove
    refused rule/x | "Type":"stale-results","Service":"a" | Service: remove
    refused rule/x | $(low),"Severity":"" | Severity:
    refused rule/x | $(low),"Other":1 | Other
    refused silence/x | | Duration:
    refused silence/x | "Duration":"1h","Rule":"typo" | Rule:
    refused destination/x | "Type":"slack","URL":"ftp://x" | URL:
    refused destination/x | "Type":"webhook","URL":"http://x","Secret":"c2hvcnQ=" | Secret:
    refused destination/x | $(slack),"Secret":"a\r\nb" | Secret:
    refused destination/x | $(slack),"CACert":"x" | CACert:
    refused destination/x | $(slack),"Services":[""] | Services:
    DELETE $(a)/rule/service-down
      < 400 built-in
    GET $(a)/rule/x
      < 404

    # Teams manage the rules of their services; only operators define destinations.
    token dev service_prefix "web" { policy = "write" }
    as $(dev)
    PUT $(a)/rule/web {$(low),"Service":"web*","Disabled":true}
    PUT $(a)/rule/web?cas=0 {$(low),"Service":"web"}
      == . false
    for request rule/x {$(low)} | rule/x {$(low),"Service":"w*"} | rule/service-down {"Service":"web"} | silence/x {"Duration":"1h"} | destination/x {$(slack)}
      PUT $(a)/$(request)
        < 403
    end
    GET $(a)/destinations
      < 403
    as $(root)

    # One message for a rule's alerts, with causes, in which text stays text.
    mock POST / 200
    PUT $(a)/destination/chat {$(slack),"MinSeverity":"critical","Namespaces":["default"]}
    PUT $(a)/rule/service-down {"For":"2s"}
    GET $(a)/rule/service-down
      = . {$(low),"Threshold":1,"For":"2s"}
    PUT /v1/history/rules?prefix=web/ {}
    instance h1 | web | passing
    PUT /v1/kv/web/mode bad
    instance h1 | web | critical
    instance h1 | <b> | critical
    var down has 0 of 1 instances healthy, and needs 1
    firing "web $(down)","<b> $(down)"
    within 20s received POST /slack
      len . 1
      ~ /0/Body/text FIRING: &lt;b&gt; has
      ~ /0/Body/text Likely cause: key web/mode was created .* Undo: konsulctl kv rollback
      !~ /0/Body/text (?s)<|```.*```.*```|\n@
    within 10s GET $(a)/destinations
      = . [{"Name":"chat","Host":"$(mock)","Pending":0,"Error":""}]
      !~ . s3cret
    as $(dev)
    firing "web $(down)"
      !~ . web/mode|here
    GET $(a)/rules
      !~ . service-down
    as $(root)

    # Neither an election nor a restore repeats a notification.
    disturb
    sleep 10s
    received POST /slack
      == . []

    # A failing destination is shown, and gets the recovery later.
    mock POST /slack 503
    PUT $(a)/destination/am {"Type":"alertmanager","URL":"http://$(mock)","Secret":"t","Heartbeat":"1h","GroupWait":"0s"}
    PUT $(a)/retire/web
      < 409 still has instances
    PUT /v1/catalog/deregister {"Node":"h1"}

    # The outage outlasts the instances, an election and a restore, until somebody retires the service.
    var gone has no registered instances. If that is intended: konsulctl alert retire
    firing "web $(gone) web","<b> $(gone) <b>"
    disturb
    sleep 15s
    firing "web $(gone) web","<b> $(gone) <b>"
    PUT $(a)/retire/wep
      < 404 has vanished
    as $(dev)
    PUT $(a)/retire/%3Cb%3E
      < 403
    PUT $(a)/retire/WEB
    as $(root)
    PUT $(a)/retire/%3Cb%3E
    firing "Notifications to chat fail: HTTP status 503"
    GET $(a)/destinations
      = /1 {"Pending":2,"Error":"Notifications to chat fail: HTTP status 503"}
    received POST /slack
      len . 3 4
    mock POST /slack 200
    firing
    received POST /slack
      ~ . RESOLVED: web was retired
    received POST /api/v2/alerts
      ~ . KonsulHeartbeat
      ~ . destination-failing
      == /0/Headers/authorization Bearer t
    PUT $(a)/destination/am {"Type":"slack","URL":"http://$(mock):1/s3cret ü?s3cret=$(times 2000 | x)","Heartbeat":"1s"}
    within 30s GET /v1/alerts
      ~ . Notifications to am fail
      !~ . s3cret
    DELETE $(a)/destination/am

    # A silence delays notifications. Maintenance raises no alert, and hides no other failure.
    PUT $(a)/silence/work {"Service":"db","Duration":"20s"}
    instance h2 | db | passing
    PUT /v1/catalog/register {"Node":"h2","Address":"192.0.2.1","Check":{"Name":"_node_maintenance"}}
    sleep 5s
    GET /v1/alerts
      == . []
    instance h3 | db | critical
    sleep 11s
    GET /v1/alerts
      = . [{"Service":"db","Silenced":true}]
    received POST /slack
      == . []
    within 20s received POST /slack
      ~ . FIRING: db has 0 of 2
    GET $(a)/silences
      == . []
    DELETE $(a)/silence/work
    PUT /v1/catalog/register {"Node":"h3","Address":"192.0.2.1","Check":{"Name":"_node_maintenance"}}
    within 20s received POST /slack
      ~ . db has not recovered, but is in maintenance
    PUT $(a)/rule/service-down {"Disabled":true}

    # A healthy service that vanishes raises a warning, unless it was short-lived or retired in time.
    PUT $(a)/rule/service-vanished {"For":"15s","Threshold":20}
    for name old | old-sidecar-proxy | planned
      instance h7 | $(name) | passing
    end
    sleep 21s
    instance h7 | job | passing
    PUT /v1/catalog/deregister {"Node":"h7"}
    PUT $(a)/retire/planned
    sleep 30s
    firing "old $(gone) old"
    instance h7 | old | passing
    firing
    PUT $(a)/rule/service-vanished {"Disabled":true}

    # NODE | SERVICE | STATUS | TAGS
    define database
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)","Tags":[$(4)]},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)","Type":"redis"}}
    end
    # Neither a cluster with several primaries nor a service with only replicas raises an alert.
    for rule no-primary | multiple-primaries
      PUT $(a)/rule/$(rule) {"For":"0s"}
    end
    database h8 | shards | passing | "primary","multi-primary"
    database h9 | shards | passing | "primary","multi-primary"
    database h8 | readers | passing | "replica"
    database h9 | readers | critical
    database h8 | orders | passing | "replica"
    database h9 | orders | critical | "failed-primary"
    sleep 3s
    firing "orders has no primary that accepts writes"
    database h8 | orders | critical
    sleep 3s
    firing "orders has no primary that accepts writes"
    database h8 | orders | passing | "primary"
    firing

    # The other types. A named service may be missing.
    for rule multiple-primaries | replica-lag | service-flapping | quota-nearly-used?ns=team
      PUT $(a)/rule/$(rule) {"For":"0s"}
    end
    PUT $(a)/rule/gone {"Type":"healthy-percent","Service":"Gone","For":"0s"}
    for node h4 | h5
      PUT /v1/catalog/register {"Node":"$(node)","Address":"192.0.2.1","Service":{"Service":"pg","Tags":["primary"]},
      ... "Check":{"Name":"pg","ServiceID":"pg","Status":"passing","Type":"redis"}}
    end
    instance h6 | pg | critical | ,"Tags":["replica"]
    repeat 5
      instance h6 | api | critical
      instance h6 | api | passing
    end
    PUT /v1/kv/a?ns=team 1
    firing "gone has 0 of 0 instances healthy, and needs 1","pg has 2 primaries",
    ... "pg has lagging or stopped replicas: 1 of 3 instances","A check of api failed at least 5 times in 10 minutes"
    instance h6 | gone | passing
    PUT /v1/catalog/deregister {"Node":"h6","ServiceID":"gone"}
    PUT $(a)/retire/gone
      < 409 rule gone requires
    firing "At least 90% of the quota of 1 keys is used" | ns=team
    # The alert of gone resolves for a moment if an evaluation sees its healthy instance.
    within 3s GET /v1/alerts?ns=*
      len . 5

    # A new destination gets what is firing, and deleting a namespace resolves its alerts.
    PUT $(a)/destination/team {"Type":"webhook","URL":"http://$(mock)/team","Secret":"$(times 32 | A)","Namespaces":["team"],"GroupWait":"0s"}
    within 10s received POST /team
      = /0/Body/Alerts [{"Subject":"keys","Status":"firing"}]
    DELETE /v1/namespace/team
    within 10s received POST /team
      = /0/Body/Alerts [{"Subject":"keys","Status":"resolved"}]

    # The loss of the leader itself is reported.
    PUT $(a)/rule/server-down {"For":"0s"}
    var old $(node leader)
    kill $(old)
    within 30s received POST /slack
      ~ . consul has 2 of 3
    start $(old)
    ready

    repeat 62
      PUT $(a)/destination/d$(i) {$(slack),"Services":["none"]}
    end
    PUT $(a)/destination/more {$(slack)}
      < 409 the limit is 64

    # Network segments hide the alerts of their services.
    token reader service_prefix "" { policy = "read" }
    PUT /v1/segment/dmz {"CIDRs":["192.0.2.0/24"]}
    as $(reader)
    GET /v1/alerts
      !~ . pg
