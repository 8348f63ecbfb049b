# A Eureka instance on two agents is UP if one of them says so.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: eureka-instance-twice}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    define twice
      on a1
      POST /eureka/apps/A {"instance":{"hostName":"h","status":"$(1)"}}
        < 204
      on n1
      POST /eureka/apps/A {"instance":{"hostName":"h","status":"$(2)"}}
        < 204
      GET /eureka/$(3)
        !~ . DOWN
    end
    twice UP | DOWN | apps/A
    twice DOWN | UP | apps/A/h
    twice DOWN | UP | instances/h
