apiVersion: konsul.io/v1alpha1
kind: Template
metadata: {name: "database"}
spec:
  description: A database with a secret prefix for its credentials, and one allowed caller
  parameters:
    - {name: name, type: name, description: The service's name}
    - {name: owner, type: string, description: The team that owns it}
    - {name: description, type: string, default: "", description: What it does}
    - {name: system, type: string, default: "", description: The system that it belongs to}
    - {name: lifecycle, type: name, default: experimental, choices: [experimental, production, deprecated]}
    - {name: repository, type: string, default: "", description: The URL of its source code}
    - {name: engine, type: name, default: postgres, choices: [postgres, mysql, redis, mongodb]}
    - {name: caller, type: name, description: The service that may connect to it in the mesh}
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}"}
spec:
  Kind: catalog-entry
  Type: database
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
      engine: {type: string}
      log_level: {enum: [debug, info, warn, error]}
---
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata: {name: "${name}"}
spec:
  prefix: ${name}/
  data:
    config: '{"engine": ${engine|json}, "log_level": "info"}'
---
# Retained, so that removing the template's objects reveals no credential.
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata: {name: "${name}-secrets"}
spec:
  deletionPolicy: Retain
  prefix: konsul/secret-prefixes/
  data:
    ${name}/secrets/: ""
---
apiVersion: konsul.io/v1alpha1
kind: ConfigEntry
metadata: {name: "${name}-defaults"}
spec:
  Kind: service-defaults
  Name: ${name}
  Protocol: tcp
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
