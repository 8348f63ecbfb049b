# Argo CD applies the resources of wave 1 once the cluster is healthy, and deletes them before it.
apiVersion: konsul.io/v1alpha1
kind: KonsulCluster
metadata:
  name: main
  namespace: konsul
  annotations:
    argocd.argoproj.io/sync-wave: "0"
spec:
  image: registry.example.com/konsul:1.0.0
  servers:
    replicas: 3
  serviceSync:
    namespaces: [shop]
