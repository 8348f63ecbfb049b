apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata:
  name: web
spec:
  data:
    debug: null
    log-level: warn
---
apiVersion: konsul.io/v1alpha1
kind: ServiceEntry
metadata:
  name: db
spec:
  endpoints:
    - address: 192.0.2.20
    - address: 192.0.2.21
