# A request that is too long to forward does not close the shared connection.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: forward-long-head-drops-link}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    on n1
    within 20s PUT /v1/kv/a?dc=dc2
    # Each slash becomes %2F when the target is rebuilt without dc.
    open long GET /v1/kv/a?dc=dc2&x=$(times 25000 | /)
    sleep 3s
    repeat 5
      GET /v1/kv/a?dc=dc2
        range elapsed 0 300
    end
    receive long 20s
      < 413 too large to forward
