# Set url to a repository that holds the chart and your resources.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: konsul
  namespace: flux-system
spec:
  interval: 1m
  url: https://git.example.com/konsul.git
  ref:
    branch: main
---
# The chart's default clusterNamespaces.
apiVersion: v1
kind: Namespace
metadata:
  name: konsul
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: konsul-operator
  namespace: flux-system
spec:
  interval: 10m
  releaseName: konsul-operator
  targetNamespace: konsul-system
  chart:
    spec:
      chart: cmd/konsul-operator/chart
      sourceRef: {kind: GitRepository, name: konsul}
  install:
    createNamespace: true
  upgrade:
    crds: CreateReplace  # Helm does not upgrade CRDs by default.
  values:
    image:
      repository: registry.example.com/konsul-operator
