# The bootstrap, and the validation, listing and import of policies, roles and tokens (docs/reference/api/acl.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-acl-objects, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.tokens.initial_management
    var uuid aaaaaaaa-0000-4000-8000-00000000000
    var upper AAAAAAAA-0000-4000-8000-00000000000
    var builtin 00000000-0000-0000-0000-00000000000
    define put
      PUT /v1/acl/$(1) {$(3)}
        < $(2)
    end
    define get
      GET /v1/acl/$(1)
        < $(2)
    end
    define delete
      DELETE /v1/acl/$(1)
        < $(2)
    end

    # A cluster is bootstrapped once.
    get tokens | 403 must be bootstrapped
    as
    put bootstrap | 500 not a valid UUID | "BootstrapSecret":"x"
    put bootstrap | 400 BootstrapSecret | "BootstrapSecret":[]
    put bootstrap | 200 | "BootstrapSecret":"$(uuid)0"
      = . {"ID":"$(uuid)0","SecretID":"$(uuid)0","Policies":[{"Name":"global-management"}]}
      let own /AccessorID
      let index /CreateIndex
    put bootstrap | 403 (reset index: $(index))
    get token/self | 403 ACL not found
    get token/self?token=anonymous | 200 Anonymous Token
      len /Hash 44
    put import/token?token=$(uuid)0 | 200 | "AccessorID":"$(uuid)9","SecretID":"$(root)","Type":"management"
    as $(root)

    # Invalid objects are refused, and none is stored.
    for kind policy | role
      put $(kind) | 500 no Name
      put $(kind) | 500 invalid Name | "Name":"a b"
      put $(kind) | 500 Description has more | "Name":"a","Description":"$(times 4097 | d)"
      put $(kind) | 400 Cannot specify the ID | "ID":"$(uuid)1"
      put $(kind)/$(uuid)1 | 400 do not match | "ID":"$(uuid)2"
      put $(kind)/$(uuid)1 | 500 Cannot find
      for each "Partition":"x" | "Legacy":true | "Other":false | "Other":"" | "ExpirationTTL":"1h" | "MaxTokenTTL":"1h"
        put $(kind) | 400 $(slice 1 | 5 | $(each)) | $(each)
      end
    end
    put policy | 500 Up to 128 | "Name":"$(times 129 | a)"
    put policy | 500 cannot be prefixed | "Name":"builtin/a"
    put policy | 500 Failed to parse | "Name":"a","Rules":"x"
    put policy | 500 no Name | "Hash":"$(times 524277 | a)"
    put policy | 413 too large | "Hash":"$(times 524278 | a)"
    for list Policies | Roles | ServiceIdentities | NodeIdentities | TemplatedPolicies
      put token | 400 Other | "$(list)":[{"Other":1}]
    end
    for name $() | -a | a_ | a.b | aBc | $(times 257 | a)
      put token | 500 invalid name | "ServiceIdentities":[{"ServiceName":"$(name)"}]
    end
    put token | 500 more than 256 | "ServiceIdentities":[$(times 257 | {"ServiceName":"s"} | ,)]
    put token | 500 on a local token | "Local":true,"ServiceIdentities":[{"ServiceName":"a","Datacenters":["dc1"]}]
    put token | 500 missing its Datacenter | "NodeIdentities":[{"NodeName":"a"}]
    put token | 500 no such templated | "TemplatedPolicies":[{"TemplateName":"x"}]
    put token | 500 policy with name "x" | "Policies":[{"Name":"x"}]
    put token | 500 role with ID "x" | "Roles":[{"ID":"x"}]
    put token | 500 outside of Login | "AuthMethod":"x"
    put token | 500 Rules cannot | "Rules":"x"
    put token | 500 SecretID is not a valid | "SecretID":"x"
    put token | 500 are reserved | "AccessorID":"$(builtin)9"
    put token | 500 is public | "AccessorID":"$(uuid)1","SecretID":"$(uuid)1"
    for field AccessorID | SecretID
      put token | 500 already in use | "$(field)":"$(uuid)0"
      put token | 500 already in use | "$(field)":"$(own)"
    end
    put token | 400 ExpirationTTL | "ExpirationTTL":"x"
    put token | 500 should be > 0 | "ExpirationTTL":-1
    put token | 500 100 years | "ExpirationTTL":"876001h"
    put token | 500 both | "ExpirationTTL":"1h","ExpirationTime":"$(time 1h)"
    put token | 500 before CreateTime | "ExpirationTime":"$(time -1m)"
    put token | 500 is not a time | "ExpirationTime":"x"
    get tokens | 200
      len . 3

    # Built-in objects and the request's token are protected.
    get policy/$(builtin)2 | 200 intentions = \"read\"
      let rules /Rules
    put policy/$(builtin)2 | 500 not permitted | "Name":"a"
    put policy/$(builtin)2 | 500 not permitted | "Name":"a","Rules":$(json $(rules)),"Datacenters":["x"]
    put policy/$(builtin)2 | 200 | "Name":"builtin/read","Rules":$(json $(rules))
    delete policy/$(builtin)1 | 500 builtin
    delete token/$(builtin)2 | 500 builtin
    delete token/$(upper)9 | 500 authorization token
    delete token/$(root) | 400 is a token's secret
    delete role/ | 400 Missing role ID
    get role/ | 400 Missing role ID

    # An update wakes readers and frees the old name. One that changes nothing keeps the index.
    for kind policy | role
      put $(kind) | 200 | "Name":"$(times 128 | a)","Description":"$(times 4096 | d)","Partition":"default","Legacy":false,"Other":null
        let $(kind) /ID
        let id /ID
        let hash /Hash
        let index /CreateIndex
      open one GET /v1/acl/$(kind)/$(id)?index=$(index)
      open named GET /v1/acl/$(kind)/name/app?index=$(index)
      open all GET /v1/acl/$(replace $(kind) | y | ie)s?index=$(index)
      receive one
        < 0 pending
      put $(kind)/$(id)?if-hash=$(url $(hash)) | 200 "CreateIndex":$(index), | "Name":"App","Partition":""
        let index /ModifyIndex
      for reader one | named | all
        receive $(reader) 2s
          < 200 "App"
          range @X-Consul-Index $(index)
      end
      put $(kind)/$(id)?if-hash=$(url $(hash)) | 409 | "Name":"b"
      put $(kind)/$(id) | 200 "ModifyIndex":$(index) | "Name":"App","ID":"$(id)","CreateIndex":1
      put $(kind) | 500 with Name "APP" already exists | "Name":"APP"
      get $(kind)/name/$(times 128 | a) | 404
    end
    for hash $() | ! | AA+AA
      put role/$(role)?if-hash=$(hash) | 400 Invalid if-hash | "Name":"b"
    end

    # Links are stored once. A token keeps its secret, times, locality and the spelling of its accessor.
    put policy/$(policy) | 200 | "Name":"App","Rules":"acl = \"read\""
    put role/$(role) | 200 | "Name":"App","Policies":[{"Name":"app"},{"Name":"builtin/read"},{"ID":"$(policy)"}],
      ... "NodeIdentities":[$(times 2 | {"NodeName":"N.1_a","Datacenter":"dc1"} | ,)],"TemplatedPolicies":[$(times 2 | {"TemplateName":"builtin/dns"} | ,)]
      == /Policies/*/Name ["App","builtin/read"]
    put token | 200 | "AccessorID":"$(upper)1","SecretID":"$(uuid)2","ExpirationTTL":"876000h","User":"x"
      let expires /ExpirationTime
      let created /CreateTime
    var t token/$(uuid)1
    put $(t) | 500 SecretID is not permitted | "SecretID":"$(uuid)3"
    put $(t) | 500 cannot toggle | "Local":true
    put $(t) | 500 Cannot change AuthMethod | "AuthMethod":"x"
    put $(t) | 500 Cannot change expiration | "ExpirationTTL":"1h"
    put $(t) | 500 Cannot change expiration | "ExpirationTime":"$(time 1h)"
    put $(t) | 200 | "SecretID":"$(uuid)2","ExpirationTime":"$(expires)","ExpirationTTL":""
    var long $(times 256 | s)
    put $(t) | 200 | "Description":"d","ExpirationTime":"0001-01-01T00:00:00Z","Policies":[{"Name":"app"}],"Roles":[{"Name":"app"}],
      ... "ServiceIdentities":[$(times 256 | {"ServiceName":"$(long)"} | ,)]
    disturb
    as $(uuid)2
    for filter policy=$(policy) | role=$(role) | servicename=$(long)
      get tokens?$(filter) | 200
        = . [{"AccessorID":"$(upper)1","SecretID":"<hidden>","ExpirationTime":"$(expires)","CreateTime":"$(created)","User":null}]
    end
    get tokens?policy=a&role=b | 500 only filter by one
    get roles?policy=a&role=b | 200 []
    for path $(t) | token/self
      get $(path)?expanded | 200
        = . {"Roles":[{"Name":"App"}],"AgentACLDefaultPolicy":"deny","AgentACLDownPolicy":"extend-cache"}
        = /ExpandedRoles/*/Policies/0/Name ["App"]
        = /ExpandedPolicies [{"Name":"App"},{"Name":"builtin/read"},{},{},{"Datacenters":["dc1"]}]
        ~ /ResolvedByAgent ^n\d
      get $(path) | 200
        !~ . Expanded
    end
    as $(root)
    put $(t)/clone | 200 "Description":"d"
      !~ . (?i)$(uuid)|$(created)
    delete policy/$(policy) | 200
    get policy/$(policy) | 403 ACL not found
    put $(t)/clone | 200 | "Description":"e"
      = . {"Description":"e","Policies":[],"Roles":[{"Name":"App"}],"ExpirationTime":"$(expires)"}
    delete role/$(role) | 200
    get role/$(role) | 404
    get token/self?expanded&token=$(uuid)2 | 403 acl:read
    get token/self?expanded=0&token=$(uuid)2 | 200
    delete $(t) | 200
    put $(t)/clone | 403 ACL not found

    # The leader deletes an expired token, which frees its secret.
    repeat 2
      within 4s put token | 200 | "SecretID":"$(uuid)2","ExpirationTTL":"1s"
    end

    # An expired token is gone even before that.
    on leader
    put token | 200 | "AccessorID":"$(uuid)6","ExpirationTTL":"1us"
    get token/$(uuid)6 | 403 ACL not found
    put token/$(uuid)6/clone | 403 ACL not found
    get effective?accessor=$(uuid)6 | 404
    POST /v1/acl/explain {"AccessorID":"$(uuid)6"}
      < 404
    get tokens | 200
      !~ . $(uuid)6
    on nodes

    # Templates.
    get templated-policies | 200
      len . 6
      = /builtin~1dns {"TemplateName":"builtin/dns","Schema":""}
    get templated-policy/name/builtin/node | 200
      ~ . "Schema":".*required.*"Template":"node .*"Description":"Registers
    get templated-policy/name/x | 400 Invalid templated policy
    POST /v1/acl/templated-policy/preview/builtin/api-gateway {"Name":"gw"}
      ~ . "synthetic-policy-\w{32}".*policy: builtin/api-gateway.*service \\"gw\\"
    POST /v1/acl/templated-policy/preview/builtin/node
      < 400 invalid name

    # An import keeps IDs and secrets, and ignores built-in policies and expired tokens.
    put import/x | 404 The kinds are
    put import/policy | 200 true | "ID":"$(builtin)1"
    put import/role | 500 not a valid UUID | "Name":"a"
    put import/role | 500 an ID in Inherits | "ID":"$(uuid)3","Name":"a","Inherits":[{"ID":"x"}]
    put import/binding-rule | 500 cannot find auth method | "ID":"$(uuid)3","AuthMethod":"x","BindType":"role","BindName":"a"
    put import/token | 500 no SecretID | "AccessorID":"$(uuid)3"
    put import/token | 400 hidden secret | "SecretID":"<hidden>"
    put import/token | 200 true | "AccessorID":"$(uuid)3","SecretID":"old","ExpirationTime":"$(time -1h)"
    put import/token | 200 | "AccessorID":"$(uuid)4","SecretID":"old","Type":"management"
    get token/$(uuid)4?token=old | 200 "SecretID":"old"

    # A team manages only its own namespace, and 2% of the auth methods.
    PUT /v1/namespace {"Name":"team"}
    put import/token?ns=team | 500 in use in another namespace | "AccessorID":"$(uuid)4","SecretID":"old"
    delete token/$(uuid)4?ns=team | 400 is in namespace "default"
    var remote "Type":"jwt","Config":{"JWKSURL":"https://idp"}
    var static "Type":"jwt","Config":{"JWTValidationPubKeys":[$(json $(jwt-pem))]}
    put auth-method/other | 200 | $(remote)
    repeat 19
      put auth-method/m$(i)?ns=team | 200 | $(remote)
    end
    get auth-method/m1?ns=team | 200 JWKSURL
    put token?ns=team | 200 | "Policies":[{"Name":"namespace-management"}]
      let team /SecretID
      let id /Policies/0/ID
    as $(team)
    get token/self?expanded | 200 session_prefix
    get policies | 200
      = . [{"Name":"namespace-management","Namespace":"team","Rules":null}]
    delete policy/$(id) | 500 builtin
    put auth-method | 403 other than jwt | "Name":"own",$(remote)
    put auth-method | 403 other than jwt | "Name":"m1",$(static)
    put auth-method/own | 500 only in the default | $(static),"NamespaceRules":[{"BindNamespace":"a"}]
    repeat 2
      put auth-method/own | 200 | $(static)
    end
    put auth-method/more | 500 limit of 20 objects | $(static)
    get auth-method/own | 200 PUBLIC KEY
    get auth-method/m1 | 200
      !~ . Config
    put binding-rule | 500 only in the default | "AuthMethod":"own","BindType":"node","BindName":"a"
    put binding-rule | 500 only in the default | "AuthMethod":"own","BindType":"templated-policy","BindName":"builtin/node"
    put token | 500 only in the default | "NodeIdentities":[{"NodeName":"a","Datacenter":"dc1"}]
    put token | 403 Choosing | "AccessorID":"$(uuid)5"
    put token | 403 Choosing | "SecretID":"$(uuid)5"
    put token | 200 "Namespace":"team"
      let id /AccessorID
    put token/$(id) | 200 | "AccessorID":"$(id)","ServiceIdentities":[$(times 256 | {"ServiceName":"s#","Datacenters":["x"]} | ,)]
    POST /v1/acl/explain {"AccessorID":"$(id)","Resource":"service","Segment":"s1","Access":"read"}
      == /Allow false
    put policy | 500 whole cluster | "Name":"a","Rules":"operator = \"read\""
    put role | 200 | "Name":"a"
    put import/token | 403 Importing
    get token/$(uuid)4 | 403 ACL not found
    delete token/$(uuid)4 | 200
    as old
    DELETE /v1/namespace/team
    within 5s PUT /v1/namespace {"Name":"team"}
    for list tokens | roles | auth-methods
      GET /v1/acl/$(list)?ns=team
        == . []
    end
