image:
  repository: konsul-operator
  tag: ""  # the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

# One replica is the leader; all of them serve the webhook.
replicas: 2

# Existing namespaces in which KonsulClusters may run. The release's namespace cannot be one of them.
clusterNamespaces: [konsul]

resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

nodeSelector: {}
tolerations: []
