# A recursive delete of large values yields to other requests.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: delete-large-values-cost}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    repeat 7
      PUT /v1/kv/big/$(i) $(times 460000 | a)
    end
    DELETE /v1/kv/big?recurse
