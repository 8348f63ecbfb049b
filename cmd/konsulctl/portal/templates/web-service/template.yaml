apiVersion: konsul.io/v1alpha1
kind: Template
metadata: {name: "web-service"}
spec:
  description: An HTTP service with validated configuration, an ACL policy and one allowed caller
  parameters:
    - {name: name, type: name, description: The service's name}
    - {name: owner, type: string, description: The team that owns it}
    - {name: description, type: string, default: "", description: What it does}
    - {name: system, type: string, default: "", description: The system that it belongs to}
    - {name: lifecycle, type: name, default: experimental, choices: [experimental, production, deprecated]}
    - {name: repository, type: string, default: "", description: The URL of its source code}
    - {name: port, type: integer, default: 8080, minimum: 1, maximum: 65535}
    - {name: protocol, type: name, default: http, choices: [http, http2, grpc]}
    - {name: caller, type: name, default: api-gateway, description: The service that may call it in the mesh}
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}"}
spec:
  Kind: catalog-entry
  Type: service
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
      port: {type: integer, minimum: 1, maximum: 65535}
      log_level: {enum: [debug, info, warn, error]}
---
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata: {name: "${name}"}
spec:
  prefix: ${name}/
  data:
    config: '{"port": ${port}, "log_level": "info"}'
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}-defaults"}
spec:
  Kind: service-defaults
  Name: ${name}
  Protocol: ${protocol}
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}-callers"}
spec:
  Kind: service-intentions
  Name: ${name}
  Sources:
    - {Name: "${caller}", Action: allow}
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
