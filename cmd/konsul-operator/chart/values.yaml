image:
  repository: konsul-operator
  tag: ""  # the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

# One replica is the leader; all of them serve the webhook.
replicas: 2

# Namespaces in which KonsulClusters may run. The operator can read Secrets and change workloads only
# there. Default: the release's namespace.
clusterNamespaces: []

resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

nodeSelector: {}
tolerations: []
