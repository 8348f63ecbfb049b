# disable_features and the leader's tasks (docs/operations/features.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-features, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set all acl.tokens.agent $(root)
    set a1 disable_features portal
    on a1
    GET /v1/portal/services
      < 501 The feature "portal" is disabled on node a1
    on servers
    GET /v1/portal/services

    # An unused feature has no rounds.
    on leader
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_task_rounds_total\{task="remediation"\} 0\n
      ~ . konsul_task_rounds_total\{task="edge"\} 0\n
    on servers

    # A run holds an instance in maintenance, and usage is observed.
    PUT /v1/usage/settings {"FlushInterval":"1s"}
    PUT /v1/namespace {"Name":"team","Quota":{"Keys":1}}
    # NODE | STATUS
    define instance
      PUT /v1/catalog/register?ns=team {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"web"},
      ... "Check":{"Name":"web","ServiceID":"web","Status":"$(2)"}}
    end
    instance h1 | warning
    instance h2 | passing
    instance h3 | passing
    var body "Service":"web","Steps":[{"Action":"maintenance","For":"1h"}]
    PUT /v1/remediation/preview?ns=team {$(body)}
      let trigger /Trigger
    PUT /v1/remediation/start?ns=team {$(body),"Trigger":"$(trigger)"}
    within 10s GET /v1/health/checks/web?ns=team
      ~ . _remediation
    within 10s GET /v1/usage/idle?for=1s
      == /Observed true

    # Uses through a server that does not meter would be listed as idle.
    var blind $(node followers)
    stop $(blind)
    set $(blind) disable_features metering
    start $(blind)
    ready
    on leader
    sleep 10s
    GET /v1/usage/idle?for=5s
      == /Observed false
    on servers

    # A server follows its leader, which would not attend to the feature.
    var first $(node leader)
    stop $(first)
    set $(first) disable_features alerts
    start $(first)
    ready
    on $(first)
    GET /v1/alerts
      < 501 is disabled on node $(first)
    PUT /v1/remediation/policy/p {"Service":"web","Steps":[{"Action":"verify"}]}
      < 501 "alerts"
    on leader
    PUT /v1/alert/rule/applied {"Type":"flapping"}
    GET /v1/operator/raft/configuration?filter=$(url Node == "$(first)")
      let id . "ID":"([^"]+)","Node":"$(first)"
    within 20s POST /v1/operator/raft/transfer-leader?id=$(id)
    ready
    on followers
    within 5s GET /v1/alerts
      < 501 is disabled on the leader

    stop servers
    for name alerts | anomalies | edge | eureka | graphql | metering | portal | remediation | timeline
      set n1 disable_features $(name)
      set n2 disable_features $(name)
      set n3 disable_features $(name)
    end
    start servers
    ready
    on nodes
    for path v1/alerts | v1/anomalies | v1/capacity/web | v1/edge/nodes | eureka/apps | v1/usage | v1/usage/idle
    ... | v1/portal/services | v1/remediation/runs?ns=team | v1/timeline/web | v1/config-history/mesh/mesh
      GET /$(path)
        < 501 disable_features
    end
    within 30s POST /graphql {"query":"{__typename}"}
      < 501 disable_features
    on dc2-n1
    GET /v1/alerts
    within 30s GET /v1/alerts?dc=dc1
      < 501 disable_features
    on a1
    within 30s GET /v1/agent/ui
      len /DisabledFeatures 9

    # The run has ended, quotas still hold, and expired namespaces still go.
    on servers
    within 10s GET /v1/health/checks/web?ns=team
      !~ . _remediation
    PUT /v1/kv/a?ns=team
    PUT /v1/kv/b?ns=team
      < 429 Quota exceeded
    PUT /v1/namespace {"Name":"preview","Meta":{"konsul.io/expires":"$(time 1s)"}}
    within 20s GET /v1/namespace/preview
      < 404

    # KV and discovery cause no other log entries: 20 requests write, and the last one marks the end.
    sleep 2m
    PUT /v1/kv/mark
    GET /v1/kv/mark
      let before /0/ModifyIndex
    repeat 10
      PUT /v1/kv/traffic $(i)
      instance h2 | $(any passing | critical)
      GET /v1/kv/traffic
      GET /v1/health/service/web?ns=team
      dig web.service.team.ns.dc1.dc.consul A
      sleep 40s
    end
    PUT /v1/kv/mark again
    GET /v1/kv/mark
      == /0/ModifyIndex $(add $(before) | 21)
    on leader
    GET /v1/agent/metrics?format=prometheus
      !~ . task="(alerts|anomalies|milestones)"|konsul_alerts_firing
