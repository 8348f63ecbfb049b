# A Eureka application with a numeric name keeps its vipAddress.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: eureka-numeric-name}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    POST /eureka/apps/123 {"instance":{"hostName":"h","vipAddress":"v"}}
      < 204
    GET /eureka/apps/123/h
      > Accept: application/json
      == /instance/vipAddress v
