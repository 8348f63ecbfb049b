# Local services with ACLs, namespaces, restarts and anti-entropy (docs/reference/api/agent.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-agent-sync, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all node_meta rack r1
    define service
      PUT /v1/agent/service/register {$(1)}
    end
    define refused
      PUT /v1/agent/$(1)
        < $(2)
    end
    token web service "web" { policy = "write" }
    token reader service "db" { policy = "read" }
    token host node_prefix "" { policy = "write" }
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/namespace {"Name":"small","Quota":{"Instances":1}}
    PUT /v1/acl/token?ns=team {"ServiceIdentities":[{"ServiceName":"web"}]}
      let member /SecretID

    # A server and a client agent reach the catalog in different ways, so each part runs on both.
    for me n1 | a1
      on $(me)
      as $(root)
      service "Name":"db","Tags":["own"],"EnableTagOverride":true,"Check":{"CheckID":"db","TTL":"1h"}
      as $(host)
      PUT /v1/agent/check/register {"Name":"disk","TTL":"1h","Status":"passing"}
      GET /v1/agent/checks
        == /*/CheckID ["disk"]

      # A write needs permission for the service or node, and for the owner of each ID that it takes over.
      as $(web)
      service "Name":"web","Tags":["own"],"Check":{"CheckID":"web","TTL":"1h"}
      for write service/register {"Name":"new"} | service/register {"Name":"web","ID":"DB"} | maintenance?enable=1 | check/pass/disk |
      ... service/register {"Name":"web","Check":{"CheckID":"db","TTL":"1h"}} | check/register {"Name":"disk","ServiceID":"web","TTL":"1h"} |
      ... check/register {"Name":"new","TTL":"1h"}
        refused $(write) | 403 Permission denied
      end
      for read service/db | health/service/id/db?format=text | health/service/name/db | check/results/db
        GET /v1/agent/$(read)
          < 403 Permission denied
      end
      as $(reader)
      for write service/deregister/db | service/maintenance/db?enable=1 | check/pass/db | check/deregister/db
        refused $(write) | 403 Permission denied
      end
      GET /v1/agent/check/results/db
        == . []
      GET /v1/agent/services?ns=*
        == /*/ID ["db"]
        == @X-Consul-Results-Filtered-By-ACLs "true"
      GET /v1/agent/checks
        == /*/CheckID ["db"]

      # Equal IDs in two namespaces are different services and checks. The node's checks count in all.
      as $(member)
      service "Name":"web","Port":2,"Check":{"CheckID":"web","TTL":"1h"}
      PUT /v1/agent/check/warn/web?note=team
      refused check/fail/disk | 403 Permission denied
      refused check/register {"Name":"new","TTL":"1h"} | 403 Permission denied
      refused check/pass/db | 404 Unknown check ID
      refused check/register {"Name":"disk","ServiceID":"web","TTL":"1h"} | 400 belongs to the node
      refused service/register {"Name":"web","Check":{"CheckID":"_node_maintenance","TTL":"1h"}} | 400 belongs to the node
      GET /v1/agent/services?ns=*
        == /*/Port [2]
      as $(root)
      PUT /v1/agent/check/pass/disk?ns=team&note=roomy
      GET /v1/agent/health/service/id/web?ns=team
        < 429
        == /Checks/*/Output ["team","roomy"]
      GET /v1/agent/checks?pretty
        > X-Consul-Namespace: *
        = . {"default/web":{"Status":"critical"},"team/web":{"Status":"warning","Namespace":"team"}}
        len . 4
      GET /v1/agent/services?ns=*&filter=Nope==1
        < 500 Selector "Nope"

      # Of changes to the output alone, only the first is synced at once.
      PUT /v1/agent/check/pass/disk?note=second
      GET /v1/health/node/$(me)?filter=CheckID==disk
        == /*/Output ["roomy"]

      # An alias reads another namespace with its own token.
      PUT /v1/agent/check/register?ns=team {"Name":"mirror","AliasService":"web","AliasNamespace":"TEAM"}
      as $(web)
      PUT /v1/agent/check/register {"Name":"denied","ServiceID":"web","AliasService":"web","AliasNamespace":"team"}
      as $(root)
      within 2s GET /v1/agent/checks
        ~ /mirror/Output failing: team
        ~ /denied/Output Permission denied
      PUT /v1/agent/check/deregister/mirror?ns=team
      PUT /v1/agent/check/deregister/denied

      # A registration that its namespace refuses is undone.
      refused service/register?ns=none {"Name":"x"} | 400 amespace
      service "Name":"one","Namespace":"small"
      refused service/register?ns=small {"Name":"two"} | 429 Quota exceeded
      GET /v1/agent/services?ns=*
        == /*/ID ["db","web","one","web"]
      PUT /v1/agent/service/deregister/one?ns=small
      service "Name":"two","Namespace":"small"
      PUT /v1/agent/service/deregister/two?ns=small
    end

    # A graceful shutdown saves TTL checks, and downtime counts against them. A check that moved and was deregistered does not return.
    service "Name":"ttl","Checks":[{"CheckID":"short","TTL":"2s"},{"CheckID":"long","TTL":"8s"},{"CheckID":"moved","TTL":"1h"}]
    PUT /v1/agent/check/register {"Name":"moved","TTL":"1h"}
    PUT /v1/agent/check/deregister/moved
    PUT /v1/agent/check/pass/short?note=last
    PUT /v1/agent/check/pass/long
    PUT /v1/agent/check/warn/web?ns=team&note=saved
    stop a1
    sleep 2s
    start a1
    within 2s GET /v1/agent/checks?ns=*
      = . {"default/short":{"Status":"critical","Output":"TTL expired (last output before timeout follows): last"},"default/long":{"Status":"passing"},
      ... "team/web":{"Status":"warning","Output":"saved"}}
      len . 6
    sleep 6s
    GET /v1/agent/checks
      = /long {"Status":"critical","Output":"TTL expired"}
    PUT /v1/agent/service/deregister/ttl

    # After a crash, checks keep their status in the catalog.
    PUT /v1/agent/check/pass/web?note=before
    power-off a1
    start a1
    within 15s GET /v1/agent/checks
      = /web {"Status":"passing","Output":"before"}

    # The agent's token removes a service whose own token is gone, and a query with that token ends.
    token brief service "brief" { policy = "write" }
      let accessor /AccessorID
    on n1
    as $(brief)
    service "Name":"brief"
    GET /v1/agent/service/brief
      let hash /ContentHash
    open query GET /v1/agent/service/brief?hash=$(hash)
    as $(root)
    DELETE /v1/acl/token/$(accessor)
    receive query
      < 403 ACL not found
    PUT /v1/agent/service/deregister/brief
    GET /v1/catalog/service/brief
      == . []

    # A full sync repairs the catalog in all namespaces, and adopts overridden tags. A critical service is deregistered after at least a minute.
    disturb
    for me n1 | a1
      on $(me)
      service "Name":"dying","Check":{"TTL":"1h","DeregisterCriticalServiceAfter":"1s"}
      var at "Node":"$(me)","Address":"$(ip $(me))","SkipNodeUpdate":true
      PUT /v1/catalog/register {$(at),"Service":{"Service":"db","Tags":["theirs"],"EnableTagOverride":true},"Check":{"Name":"stray"}}
      PUT /v1/catalog/register {$(at),"Service":{"Service":"web","Tags":["theirs"]}}
      PUT /v1/catalog/register {$(at),"Service":{"Service":"stray"}}
      PUT /v1/namespace {"Name":"$(me)"}
      PUT /v1/catalog/register?ns=$(me) {$(at),"Service":{"Service":"stray"}}
      PUT /v1/catalog/deregister {"Node":"$(me)","CheckID":"db"}
      PUT /v1/catalog/deregister?ns=team {"Node":"$(me)","ServiceID":"web"}
      PUT /v1/agent/check/pass/disk?note=later
    end
    sleep 58s
    GET /v1/agent/service/dying
    sleep 18s
    for me n1 | a1
      on $(me)
      GET /v1/agent/services
        == /*/Tags [["theirs"],["own"]]
      GET /v1/catalog/node/$(me)?filter=Service!=consul
        == /Services/*/Tags [["theirs"],["own"]]
        == /Node/Meta/rack r1
      GET /v1/health/node/$(me)
        <> . [{"CheckID":"db"},{"CheckID":"disk","Output":"later"},{"CheckID":"serfHealth"},{"CheckID":"web"}]
      GET /v1/catalog/services?ns=$(me)
        == . {}
      GET /v1/catalog/node/$(me)?ns=team
        == /Services/*/Port [2]
    end

    # Without servers a registration is accepted, and synced later. So is one that a restore has removed.
    GET /v1/snapshot
      let saved hex
    kill n1
    service "Name":"late","Checks":[$(times 65 | {"TTL":"1h"} | ,)]
      range elapsed 0 2200
    start n1
    within 17s GET /v1/health/checks/late
      len . 65
    PUT /v1/snapshot $(hex $(saved))
    within 15s GET /v1/health/checks/late
      len . 65

    # Local services outlive their namespace and return with it. A refused change keeps the earlier definition.
    service "Name":"one","Namespace":"small","Port":1
    DELETE /v1/namespace/small
    refused service/register?ns=small {"Name":"one","Port":2} | 400 amespace
    within 2s GET /v1/agent/metrics?format=prometheus
      ~ . \nkonsul_agent_refused_namespaces 1\n
    within 10s PUT /v1/namespace {"Name":"small"}
    within 15s GET /v1/catalog/service/one?ns=small
      == /*/ServicePort [1]

    # Checks start critical after the node was marked failed.
    kill a1
    on n1
    within 1m GET /v1/health/node/a1?filter=CheckID==serfHealth
      == /0/Status critical
    start a1
    within 20s GET /v1/health/checks/web?filter=Node==a1
      = . [{"Status":"critical","Output":"not looked at since the node was lost"}]

    # Without a valid token of its own, the agent still syncs each registration with that registration's token.
    stop a1
    PUT /v1/catalog/deregister {"Node":"a1","ServiceID":"web"}
    PUT /v1/catalog/deregister {"Node":"a1","CheckID":"disk"}
    set a1 acl.tokens.agent unknown
    start a1
    within 15s GET /v1/health/node/a1?filter=ServiceID!=late
      <> /*/CheckID ["db","disk","serfHealth","web"]
