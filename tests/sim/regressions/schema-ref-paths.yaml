# References with a host or with dot segments resolve as in RFC 3986, section 5.2.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: schema-ref-paths}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/schema?prefix=k {"$id":"http://h/a/r","$defs":{"t":{"$id":"http://h/t"}},"$ref":"//h/t"}
    PUT /v1/schema?prefix=k {"$id":"http://h/a/r","$defs":{"t":{"$id":"http://h/t"}},"$ref":"/a/../t"}
