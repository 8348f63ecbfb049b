apiVersion: konsul.io/v1alpha1
kind: Template
metadata: {name: "worker"}
spec:
  description: A background worker that takes locks and accepts no calls
  parameters:
    - {name: name, type: name, description: The service's name}
    - {name: owner, type: string, description: The team that owns it}
    - {name: description, type: string, default: "", description: What it does}
    - {name: system, type: string, default: "", description: The system that it belongs to}
    - {name: lifecycle, type: name, default: experimental, choices: [experimental, production, deprecated]}
    - {name: repository, type: string, default: "", description: The URL of its source code}
    - {name: concurrency, type: integer, default: 4, minimum: 1, description: Jobs at once in each instance}
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}"}
spec:
  Kind: catalog-entry
  Type: worker
  Owner: ${owner}
  Description: ${description}
  System: ${system}
  Lifecycle: ${lifecycle}
  Repository: ${repository}
---
apiVersion: konsul.io/v1alpha1
kind: KVSchema
metadata: {name: "${name}"}
spec:
  prefix: ${name}/config
  schema:
    type: object
    properties:
      concurrency: {type: integer, minimum: 1}
      log_level: {enum: [debug, info, warn, error]}
---
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata: {name: "${name}"}
spec:
  prefix: ${name}/
  data:
    config: '{"concurrency": ${concurrency}, "log_level": "info"}'
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}-callers"}
spec:
  Kind: service-intentions
  Name: ${name}
  Sources:
    - {Name: "*", Namespace: "*", Action: deny}
---
apiVersion: konsul.io/v1alpha1
kind: ACLPolicy
metadata: {name: "${name}"}
spec:
  description: For the instances of ${name}
  rules: |
    service "${name}" { policy = "write" }
    service "${name}-sidecar-proxy" { policy = "write" }
    service_prefix "" { policy = "read" }
    node_prefix "" { policy = "read" }
    key_prefix "${name}/" { policy = "read" }
    key_prefix "${name}/locks/" { policy = "write" }
    session_prefix "" { policy = "write" }
