# An agent's cache stops serving a deleted object.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: cached-deleted-forever}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    POST /v1/query {"Name": "q", "Service": {"Service": "consul"}}
      let id /ID
    GET /v1/query/$(id)?cached
    DELETE /v1/query/$(id)
    within 2m GET /v1/query/$(id)?cached
      < 404
    PUT /v1/kv/a/b
    PUT /v1/kv/a//b
    GET /v1/kv/a//b?cached
    DELETE /v1/kv/a//b
    within 2m GET /v1/kv/a//b?cached
      < 301
