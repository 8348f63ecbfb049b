# Sessions expire although their namespace's expirer started in the middle of a log batch.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: session-ttl-never-expires}
spec:
  mode: sim
  seed: 2
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    repeat 40
      PUT /v1/namespace {"Name":"t$(i)"}
      PUT /v1/session/create?ns=t$(i) {"TTL":"10s","Checks":[]}
      PUT /v1/txn?ns=t$(i) [$(times $(i) | {"KV":{"Verb":"set","Key":"#"}} | ,)]
    end
    power-off servers
    start servers
    ready
    within 40s GET /v1/session/list?ns=*
      == /*/Namespace []
