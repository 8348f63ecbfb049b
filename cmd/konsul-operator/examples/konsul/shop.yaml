# Both the operator and `konsulctl apply` accept these resources.
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata:
  name: shop
  namespace: konsul
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  prefix: shop/
  data:
    currency: EUR
    limits/basket: "100"
  binaryData:
    salt: AAEC/w==
---
apiVersion: konsul.io/v1alpha1
kind: ServiceEntry
metadata:
  name: orders-db
  namespace: konsul
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  port: 5432
  tags: [postgres]
  meta:
    version: "17"
  endpoints:
    - address: primary.db.example.com
      tags: [primary]
    - address: 192.0.2.11
      port: 5433
      tags: [replica]
---
apiVersion: konsul.io/v1alpha1
kind: ACLPolicy
metadata:
  name: shop-read
  namespace: konsul
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  description: Reads the shop's configuration
  rules: |
    key_prefix "shop/" { policy = "read" }
    service "orders-db" { policy = "read" }
---
apiVersion: konsul.io/v1alpha1
kind: ServiceIntentions
metadata:
  name: orders-db
  namespace: konsul
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  destination:
    name: orders-db
  sources:
    - name: "*"
      action: deny
    - name: shop
      action: allow
      description: Places orders
