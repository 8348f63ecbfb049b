# Alert rules at their limit, with many services. The oracle `costs` judges each time slice.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: rule-limits, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc]}
  script: |
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1"}
    repeat 4
      PUT /v1/txn?ns=team [$(times 128 | {"Service":{"Verb":"set","Node":"h","Service":{"Service":"s$(i)-#"}}} | ,)]
    end
    repeat 256
      PUT /v1/alert/rule/r$(i)?ns=team {"Type":"healthy-instances","Threshold":2,"For":"1h"}
    end
    within 15s GET /v1/agent/metrics?format=prometheus
      ~ . konsul_alerts_omitted 130072\n
