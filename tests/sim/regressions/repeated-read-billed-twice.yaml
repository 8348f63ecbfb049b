# A read that an agent repeats on another server is billed once. Clients cannot claim a repetition.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: repeated-read-billed-twice}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/usage/settings {"FlushInterval":"100ms"}
    PUT /v1/namespace {"Name":"a"}
    PUT /v1/kv/k?ns=a v
    open watch GET /v1/kv/k?ns=a&index=999999&wait=5s
    sleep 1s
    kill n1
    start n1
    ready
    receive watch 10s
    for node a1 | n1
      on $(node)
      GET /v1/kv/k?ns=a
        > Konsul-Repeated: true
    end
    sleep 1s
    GET /v1/usage?ns=a&from=1970-01-01
      == /Total/Reads 3
