# A misspelt member of a deregistration does not remove the whole node.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: catalog-deregister-unknown-field}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1","Service":{"Service":"web"}}
    for member Service | service_id | PeerName
      PUT /v1/catalog/deregister {"Node":"h","$(member)":"web"}
        < 400 $(member)
    end
    GET /v1/catalog/service/web
      len . 1
