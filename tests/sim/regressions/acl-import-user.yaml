# An import that replaces a person's token keeps its user.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: acl-import-user}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    PUT /v1/acl/auth-method {"Name":"d","Type":"ldap","Config":{"URLs":["ldap://d"],"UserBaseDN":"o=x"}}
    PUT /v1/acl/binding-rule {"AuthMethod":"d","BindType":"service","BindName":"web"}
    mock RUN konsul-identity 0 {"Name":"ada","Attributes":{}}
    POST /v1/acl/login {"AuthMethod":"d","Username":"ada","Password":"p"}
      let token .
      let secret /SecretID
    PUT /v1/acl/import/token $(token)
    mock RUN konsul-identity 0 [null]
    PUT /v1/acl/sync/d
    GET /v1/acl/token/self?token=$(secret)
      < 403
