# An external check outlives the agent that runs it, and deregisters a service that stays critical.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-external-checks, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 2, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set agents external_checks true
    set agents node_meta konsul-external-checks true
    on servers
    mock GET /health 200 ready
    PUT /v1/catalog/register {"Node": "db", "Address": "$(mock)", "NodeMeta": {"external-node": "true"},
    ... "Service": {"Service": "db"}, "Check": {"CheckID": "c", "ServiceID": "db", "Definition": {
    ... "HTTP": "http://$(mock)/health", "Interval": "1s", "ExpectBody": "^ready", "PassingTags": ["up"],
    ... "DeregisterCriticalServiceAfter": "1m"}}}
    within 20s GET /v1/health/service/db?passing&tag=up
      len . 1 1
      let owner /0/Checks/0/Output checked by (a\d)
    kill $(owner)
    mock GET /health 200 loading
    within 30s GET /v1/health/checks/db
      = . [{"Status": "critical", "ServiceTags": []}]
      ~ /0/Output does not match
      !~ /0/Output checked by $(owner)
    sleep 50s
    GET /v1/health/checks/db
      len . 1 1
    within 20s GET /v1/health/checks/db
      len . 0 0
    start $(owner)
