# Agents leave a server that knows the leader, but needs minutes to catch up. Links to other datacenters do the same.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: agent-stays-on-lagging-server}
spec:
  mode: sim
  seed: 1
  duration: 1s
  sim:
    tunables: {latency: 100ms, electionTimeout: 2s, heartbeatInterval: 500ms, appendEntriesMax: 1, inflightMax: 1, snapshotEntries: 10000}
  topology: {datacenters: [{name: dc1, servers: 3, agents: 6, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    kill agents
    kill n3
    ready
    on leader
    repeat 600
      PUT /v1/kv/k v
    end
    start n3
    sleep 5s
    start agents
    sleep 1s
    repeat 6
      on a$(i)
      within 30s GET /v1/kv/k
    end
    sleep 3m
