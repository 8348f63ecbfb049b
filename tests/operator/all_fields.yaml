# The fields that the operator's examples omit, for comparing the operator with konsulctl apply.
apiVersion: konsul.io/v1alpha1
kind: ServiceEntry
metadata: {name: all-fields, namespace: konsul}
spec:
  cluster: main
  namespace: team
  datacenter: dc1
  deletionPolicy: Delete
  name: Mail
  tags: [b, a]
  meta: {x: "1", z: "2"}
  endpoints:
    - {address: "2001:db8::1", port: 25, tags: [a, c], meta: {x: "3"}}
    - {address: 192.0.2.9, id: Second/MX, node: Mail-Host}
    - {address: 192.0.2.1, node: Mail-Host}
---
apiVersion: konsul.io/v1alpha1
kind: ACLPolicy
metadata: {name: all-fields, namespace: konsul}
spec:
  name: Team_Read
  namespace: team
  rules: '{"key_prefix": {"": {"policy": "read"}}}'
  datacenters: [dc2, dc1]
---
apiVersion: konsul.io/v1alpha1
kind: KVConfig
metadata: {name: all-fields, namespace: konsul}
spec:
  namespace: team
  prefix: no-slash
  data: {"": "", "/é ?#%2F": "two\nlines\n"}
---
apiVersion: konsul.io/v1alpha1
kind: ServiceIntentions
metadata: {name: all-fields, namespace: konsul}
spec:
  destination: {name: api}
  sources:
    - {name: "*", action: deny}
    - name: Web
      permissions:
        - action: deny
          http: {pathExact: /admin, methods: [post, GET]}
        - action: allow
          http:
            pathPrefix: /v1
            header:
              - {name: X-A, present: true, invert: false}
              - {name: X-B, exact: b, invert: true}
              - {name: X-C, prefix: c}
              - {name: X-D, suffix: d}
              - {name: X-E, regex: "e+"}
        - action: allow
          http: {pathRegex: "/v[2-9]/.*"}
