apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata:
  name: web
spec:
  prefix: web/
  data:
    debug: "true"
    log-level: debug
    limits/api: '{"requests": 100}'
---
apiVersion: konsul.io/v1alpha1
kind: KVSchema
metadata:
  name: web-limits
spec:
  prefix: web/limits/
  schema:
    type: object
    required: [requests]
    properties:
      requests: {type: integer, minimum: 1}
---
apiVersion: konsul.io/v1alpha1
kind: ServiceEntry
metadata:
  name: db
spec:
  port: 5432
  tags: [postgres]
  endpoints:
    - address: 192.0.2.10
