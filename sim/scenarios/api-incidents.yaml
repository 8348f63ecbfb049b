# Incidents in which the obvious change is not the cause, and results whose source has stopped
# (docs/reference/api/timeline.md#ranking, docs/guides/external-checks.md#stale-results).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-incidents, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # NODE | SERVICE | STATUS | DEPENDENCIES | QUERY
    define instance
      PUT /v1/catalog/register?$(5) {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(2)","Meta":{"depends-on":"$(4)"}},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)"}}
    end
    # NODE | STATUS | TAG
    define database
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"db","Tags":["$(3)"]},
      ... "Check":{"Name":"db","ServiceID":"db","Status":"$(2)","Type":"redis"}}
    end
    # SERVICE | STEPS | DEPENDENCIES
    define healthy
      PUT /v1/kv/$(1)/mode good
      instance h1 | $(1) | passing | $(3)
      PUT /v1/remediation/policy/$(1) {"Service":"$(1)","Steps":[$(2)],"DryRun":false,"Token":"$(accessor)"}
      sleep 3s
    end
    # SERVICE | STATUS | MESSAGE
    define run
      within 90s GET /v1/remediation/runs?service=$(1)
        == /0/Status $(2)
        ~ /0/Events "Message":"[^"]*$(3)[^}]*}]$
        let id /0/ID
    end
    token healer service_prefix "" { policy = "write" } key_prefix "" { policy = "write" } node_prefix "" { policy = "read" }
      let accessor /AccessorID
    PUT /v1/namespace {"Name":"pay"}
    PUT /v1/history/rules?prefix= {}
    PUT /v1/alert/rule/service-down {"For":"8s"}
    repeat 12
      instance h0 | other$(i) | passing
    end
    var steps {"Action":"rollback"},{"Action":"verify","For":"20s"}

    # Nothing has changed since the service first passed.
    healthy idle | $(steps)
    instance h1 | idle | critical
    run idle | skipped | no recent change
    GET /v1/timeline/idle
      == /Causes []

    # A database loses its primary, and its check notices that after its caller's.
    database h2 | passing | primary
    database h3 | passing | replica
    database h4 | passing | replica
    healthy shop | $(steps) | db
    PUT /v1/kv/shop/mode harmless
    instance h1 | shop | critical | db
    sleep 3s
    database h2 | critical | failed-primary
    run shop | skipped | a dependency is failing
    GET /v1/timeline/shop
      = /Causes/0 {"Service":"db","Kind":"health","Hint":""}
      ~ /Causes/0/Why later
    database h3 | passing | primary
    sleep 31s

    # A dependency in another namespace, which only some tokens may see.
    instance h2 | billing | passing | none | ns=pay
    healthy checkout | $(steps) | billing.pay
    PUT /v1/kv/billing/mode?ns=pay bad
    instance h2 | billing | critical | none | ns=pay
    PUT /v1/kv/checkout/mode harmless
    instance h1 | checkout | critical | billing.pay
    run checkout | skipped | a dependency is failing
    GET /v1/timeline/checkout
      == /Dependencies/0 pay/billing
      == /Causes/0/Summary key billing/mode was created in namespace pay
    as $(healer)
    GET /v1/timeline/checkout
      == @X-Consul-Results-Filtered-By-ACLs true
      == /Instances 1
      !~ . billing
    as $(root)

    # A secret waits for somebody else's approval. Its dependency has failed over, and so works.
    PUT /v1/kv/konsul/secret-prefixes/vault/ 1
    healthy vault | $(steps) | db
    PUT /v1/kv/vault/mode rotated
    instance h1 | vault | critical | db
    run vault | waiting | .*
    as $(healer)
    PUT /v1/remediation/approve/$(id)
      < 403 somebody else
    as $(root)
    GET /v1/kv/vault/mode?raw
      == . rotated
    PUT /v1/remediation/approve/$(id)
    within 10s GET /v1/kv/vault/mode?raw
      == . good

    # The recovery may be due to the dependency, and the rollback is no cause of the next failure.
    database h2 | passing | replica
    instance h1 | vault | passing | db
    run vault | succeeded | another cause: a dependency recovered. Undo the rollback with: konsulctl kv rollback
    PUT /v1/remediation/policy/vault {"Service":"vault","Steps":[$(steps)]}
    instance h1 | vault | critical | db
    GET /v1/timeline/vault?kind=kv
      let written /Changes/2/Index
      !~ /Causes "Index":$(written),

    # A run without a verification does not succeed while an instance is still failing.
    healthy half | {"Action":"rollback"}
    instance h2 | half | passing
    PUT /v1/kv/half/mode bad
    instance h1 | half | critical
    instance h2 | half | critical
    within 30s GET /v1/kv/half/mode?raw
      == . good
    instance h1 | half | passing
    run half | failed | has not recovered

    # A credential is recognised by its name or its value.
    # SERVICE | KEY | OLD VALUE
    define rotated
      PUT /v1/kv/$(1)/$(2) $(3)
      healthy $(1) | $(steps)
      PUT /v1/kv/$(1)/$(2) fresh
      instance h1 | $(1) | critical
      run $(1) | waiting | .*
      instance h1 | $(1) | passing
    end
    rotated named | api_key | leaked
    rotated linked | url | redis://:leaked@db

    # A dependency's check notices its failure only after the rollback, which is then undone.
    instance h2 | cache | passing
    healthy hasty | $(steps) | cache
    PUT /v1/kv/hasty/mode harmless
    instance h1 | hasty | critical | cache
    within 30s GET /v1/kv/hasty/mode?raw
      == . good
    instance h2 | cache | critical
    within 8s GET /v1/kv/hasty/mode?raw
      == . harmless
    instance h2 | cache | passing
    instance h1 | hasty | passing | cache

    # The old version's check fails before the new version registers.
    healthy restarted | $(steps)
    PUT /v1/kv/restarted/mode harmless
    sleep 5s
    instance h1 | restarted | critical
    sleep 3s
    PUT /v1/catalog/register {"Node":"h1","Address":"192.0.2.1","Service":{"Service":"restarted","Meta":{"version":"2"}}}
    run restarted | skipped | another version was deployed
    GET /v1/timeline/restarted
      ~ /Causes "Kind":"deployment"
    instance h1 | restarted | passing

    # The primary is deregistered while its replicas pass. Its owner is told.
    healthy cart | $(steps) | db
    PUT /v1/kv/cart/mode harmless
    PUT /v1/catalog/register {"Node":"h3","Address":"192.0.2.1","Service":{"Service":"db","Tags":["primary"],"Meta":{"owner":"dba"}}}
    PUT /v1/catalog/deregister {"Node":"h3"}
    instance h1 | cart | critical | db
    run cart | skipped | a dependency is failing
    GET /v1/timeline/cart
      == /Causes/0/Summary db on h3 was deregistered
    instance h1 | cart | passing | db
    PUT /v1/alert/rule/no-primary {"For":"0s"}
    within 20s GET /v1/alerts
      ~ . primary of db was deregistered[^}]*"Owner":"dba"
    PUT /v1/alert/retire/db
    within 20s GET /v1/alerts
      !~ . no-primary

    # A server that responds, but neither follows the primary nor accepts writes.
    PUT /v1/alert/rule/replica-lag {"For":"0s"}
    database h3 | passing | primary
    database h4 | warning | failed-primary
    within 20s GET /v1/alerts
      ~ . db has lagging or stopped replicas

    # A sync's nodes are stale while nobody holds its lock, also after an election or a restore.
    PUT /v1/alert/rule/stale-results {"For":"0s"}
    for strict true | false
      PUT /v1/catalog/register {"Node":"$(strict)","Address":"192.0.2.1","Service":{"Service":"synced"},
      ... "NodeMeta":{"external-node":"true","konsul-sync-lock":"default/lock","konsul-critical-when-stale":"$(strict)"}}
    end
    define stale
      within 60s GET /v1/catalog/nodes?filter=$(url "konsul-stale-since" in Meta)
        len . $(1)
      GET /v1/health/service/synced?passing&consistent
        <> /*/Node/Node [$(2)]
    end
    stale 2 | "false"
    disturb
    sleep 15s
    stale 2 | "false"
    GET /v1/alerts
      ~ . The results of 2 nodes are stale
    GET /v1/health/explain/synced
      ~ . its results are stale
    healthy blind | $(steps) | synced
    PUT /v1/catalog/register {"Node":"h0","Address":"192.0.2.1","Service":{"Service":"synced"}}
    PUT /v1/kv/blind/mode harmless
    instance h1 | blind | critical | synced
    run blind | skipped | results are stale
    GET /v1/timeline/blind
      ~ /Changes the results of synced on [a-z]+ have been stale
    PUT /v1/catalog/deregister {"Node":"h0","ServiceID":"synced"}
    PUT /v1/session/create {"Node":"h0","NodeChecks":[]}
      let session /ID
    PUT /v1/kv/lock?acquire=$(session)
    stale 0 | "false","true"
    within 20s GET /v1/alerts
      !~ . stale
    PUT /v1/kv/lock?acquire=$(session) failing
    stale 2 | "false"
    # A registration that replaces the metadata leaves no check behind.
    PUT /v1/catalog/register {"Node":"true","Address":"192.0.2.1"}
    within 20s GET /v1/health/service/synced?passing
      len . 2
