# A service name that is not UTF-8 is refused, because it would be stored as another name.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: intention-invalid-utf8}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/connect/intentions/exact?source=%ff&destination=db {"Action":"deny"}
      < 500 not valid UTF-8
    PUT /v1/connect/intentions/exact?source=%ff&destination=db {"Action":"deny"}
      < 500 not valid UTF-8
    PUT /v1/connect/intentions/exact?source=web&destination=db {"Action":"deny"}
