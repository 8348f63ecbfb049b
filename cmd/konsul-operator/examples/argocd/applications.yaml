# Set repoURL to repositories that hold the chart and your resources.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: konsul-operator
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/konsul.git
    targetRevision: main
    path: cmd/konsul-operator/chart
    helm:
      valuesObject:
        image:
          repository: registry.example.com/konsul-operator
  destination:
    server: https://kubernetes.default.svc
    namespace: konsul-system
  syncPolicy:
    automated:
      selfHeal: true
    syncOptions: [CreateNamespace=true]
    retry:  # until the Application below has created the namespace konsul
      limit: 10
      backoff: {duration: 10s, factor: 2, maxDuration: 3m}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: konsul
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/konsul.git
    targetRevision: main
    path: cmd/konsul-operator/examples/konsul
  destination:
    server: https://kubernetes.default.svc
    namespace: konsul
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions: [CreateNamespace=true, SkipDryRunOnMissingResource=true]
    retry:  # until the operator's CRDs are installed
      limit: 10
      backoff: {duration: 10s, factor: 2, maxDuration: 3m}
