apiVersion: konsul.io/v1alpha1
kind: Namespace
metadata:
  name: payments
spec:
  description: The payments team
  policyDefaults: [read-nodes]
  quota:
    keys: 10000
---
apiVersion: konsul.io/v1alpha1
kind: ACLPolicy
metadata:
  name: read-nodes
spec:
  rules: |
    node_prefix "" { policy = "read" }
---
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata:
  name: payments
spec:
  namespace: payments
  data:
    currency: EUR
