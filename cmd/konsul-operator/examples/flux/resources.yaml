apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: konsul
  namespace: flux-system
spec:
  interval: 10m
  retryInterval: 30s  # until the operator's CRDs are installed
  timeout: 10m
  sourceRef: {kind: GitRepository, name: konsul}
  path: ./cmd/konsul-operator/examples/konsul
  prune: true
  # Flux reads the conditions with kstatus. `wait: true` would check every resource instead.
  healthChecks:
    - {apiVersion: konsul.io/v1alpha1, kind: KonsulCluster, namespace: konsul, name: main}
    - {apiVersion: konsul.io/v1alpha1, kind: KVConfig, namespace: konsul, name: shop}
    - {apiVersion: konsul.io/v1alpha1, kind: ServiceEntry, namespace: konsul, name: orders-db}
    - {apiVersion: konsul.io/v1alpha1, kind: ACLPolicy, namespace: konsul, name: shop-read}
    - {apiVersion: konsul.io/v1alpha1, kind: ServiceIntentions, namespace: konsul, name: orders-db}
