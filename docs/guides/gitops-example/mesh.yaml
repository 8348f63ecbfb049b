apiVersion: konsul.io/v1alpha1
kind: ServiceIntentions
metadata:
  name: api
spec:
  destination:
    name: api
  sources:
    - name: "*"
      action: deny
    - name: web
      permissions:
        - action: allow
          http: {pathPrefix: /v1/, methods: [GET]}
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata:
  name: api
spec:
  Kind: service-defaults
  Protocol: http
