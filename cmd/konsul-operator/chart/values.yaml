image:
  repository: konsul-operator
  tag: ""  # the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

# One replica is the leader; all of them serve the webhook.
replicas: 2

# Existing namespaces in which KonsulClusters may run. The release's namespace cannot be one of them.
clusterNamespaces: [konsul]
# Names of the KonsulClusters. If empty, any name works, and the operator can read every Secret in clusterNamespaces.
clusterNames: []
# Existing namespaces, besides clusterNamespaces, whose pods may be injected. If empty, all except
# kube-system, and the operator can list every pod.
injectionNamespaces: []

# Whether injected proxies are transparent, unless a pod or its namespace says otherwise.
transparentProxy: false
# Define and reconcile the custom resources of consul-k8s, which must not be installed, and inject the
# pods that are annotated for it.
consulResources: false
# The Secrets in clusterNamespaces that a PeeringAcceptor may write and a PeeringDialer may read.
peeringSecrets: [peering-token]
# Existing namespaces in which Gateways may run. The operator can read their Secrets. This needs the CRDs
# of the Gateway API.
gatewayNamespaces: []

# Warn only reports writes that the operator should not make. Its ServiceAccount then equals cluster-admin.
admissionPolicy: Deny

# The API server must reach this port of the operator's pods. Private GKE clusters allow 10250.
webhookPort: 9443

resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

nodeSelector: {}  # in addition to kubernetes.io/os: linux
tolerations: []
