# LDAP logins, their users and the user sync (docs/reference/api/sso.md, docs/reference/api/roles.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-sso-ldap, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set servers feature_level_max 8
    # Throughout, a later JSON member replaces an earlier one of the same name.
    define method
      PUT /v1/acl/auth-method {"Name":"Dir","Type":"ldap","Config":{"URLs":["ldaps://a:636/","ldap://b"],"UserBaseDN":"o=x"$(2)}}
        < $(1)
    end
    define try
      POST /v1/acl/login$(3) {"AuthMethod":"dir","Username":" ada ","Password":"p"$(2)}
        < $(1)
    end
    define login
      mock RUN .*ldap-login 0 {"Name":"$(2)","Groups":[$(3)],"Attributes":{"ou":["Web","x"],"tag":["t"]}}
      try $(1) | $() | $(4)
    end
    define self
      GET /v1/acl/effective?token=$(1)
        < $(2)
    end
    define sync
      mock RUN .*ldap-refresh $(1)
      PUT /v1/acl/sync/dir
        < 200 $(2)
    end

    # An error names the invalid setting.
    for each "URLs":[] | "URLs":["a"] | "URLs":["ldap://"] | "URLs":["ldap://:1"] | "URLs":["ldap://a b"] | "URLs":[$(times 9 | "ldap://a" | ,)]
      ... | "UserBaseDN":"" | "BindDN":"x" | "BindPassword":"x" | "CACert":"x" | "Preset":"x" | "GroupSearch":"x"
      ... | "UserFilter":"a" | "UserFilter":"(a)(b)" | "GroupFilter":"((a)" | "GroupFilter":"(\u0000)" | "MaxGroupDepth":33
      ... | "PageSize":10001 | "Timeout":"99ms" | "Timeout":"61s" | "SyncInterval":"999ms" | "SyncGracePeriod":"999ms"
      ... | "SyncGracePeriod":"1h","SyncInterval":"0s" | "Other":1 | "ClaimMappings":1
      echo $(each)
        let key . (\w+)
      method 500 $(key) | ,$(each)
    end
    for each "UserAttributes":["a="] | "GroupNameAttribute":"*" | "ListClaimMappings":{"a=":"b"}
      method 500 name of an LDAP attribute | ,$(each)
    end
    method 500 cannot be mapped | ,"ClaimMappings":{"a":"username"}
    method 500 cannot be mapped | ,"ListClaimMappings":{"a":"groups"}

    # konsul-identity gets the settings with their defaults. A wrong password is not retried.
    mock RUN .*ldap-login 0 {"Code":7,"Error":"no such user"}
    define sends
      method 200 | ,$(1)
      try 403 invalid user name or password
      received RUN
        = /*/Body [{"URL":"ldaps://a:636/","Username":"ada","Password":"p","UserBaseDN":"o=x",$(2)}]
    end
    sends "Timeout":"1m" | "UserFilter":"(objectClass=person)","UserAttributes":["uid"],"GroupFilter":"(objectClass=groupOfNames)",
      ... "GroupSearch":"member","GroupMemberAttribute":"member","MaxGroupDepth":10,"PageSize":500,"IgnoreReferrals":false,"InsecureNoTLS":false
    sends "Preset":"active-directory" | "ActiveDirectory":true,"IgnoreReferrals":true,"GroupSearch":"domain","GroupFilter":"(objectClass=group)",
      ... "UserAttributes":["sAMAccountName","userPrincipalName"]
    sends "GroupSearch":"memberUid","URLs":[$(times 8 | "ldaps://a:636/" | ,)] | "GroupFilter":"(objectClass=posixGroup)"
    for each "GroupSearch":"memberOf","MaxGroupDepth":1,"PageSize":1,"InsecureNoTLS":true,"IgnoreReferrals":true,"UserAttributes":["a;b"]
      ... | "GroupSearch":"in-chain","MaxGroupDepth":32,"PageSize":10000,"BindDN":"d","BindPassword":"s","CACert":"-----BEGIN CERTIFICATE-----"
      sends $(each) | $(each)
    end
    token reader acl = "read"
    GET /v1/acl/auth-method/dir?token=$(reader)
      = /Config {"BindDN":"d","BindPassword":"<hidden>"}
    GET /v1/acl/auth-method/dir
      == /Config/BindPassword s
    for each null | "a*" | "a\tb" | "$(times 257 | a)"
      try 400 Username must | ,"Username":$(each)
    end
    for each null | "a\u0000" | "$(times 1025 | a)"
      try 400 Password must | ,"Password":$(each)
    end
    try 403 | ,"Username":"$(times 256 | a)","Password":"$(times 1024 | a)"

    # Unusable directories are tried in order.
    method 200 | ,"Timeout":"100ms","ClaimMappings":{"ou":"unit","absent":"other"},"ListClaimMappings":{"tag":"tags"}
    mock RUN .*ldaps://a hold
    for code 11 | 14
      mock RUN .*ldap://b 0 {"Code":$(code),"Error":"down"}
      try 500 ldaps://a:636/: no response within 100ms; ldap://b: down
    end
    received "Attributes":\["absent","ou","tag"\]
      len . 4
    for each { | {"Name":"a"} | {"Attributes":{}} | {"Name":"a","Groups":1,"Attributes":{}}
      mock RUN .*ldap://b 0 $(each)
      try 500 konsul-identity did not return
    end

    # A login records its user if a binding rule or an assignment grants something.
    login 403 grants anything | $(times 1024 | a) | $(times 4096 | "#" | ,)
    login 500 Name of 1 to 1024 | $(times 1025 | a)
    login 403 grants anything | ada | "$(times 262144 | g)"
    login 500 in 262145 bytes | ada | "$(times 262145 | g)"
    GET /v1/acl/users
      == . []
      let index @X-Consul-Index
    open users GET /v1/acl/users?index=$(index)
    PUT /v1/acl/role {"Name":"ops","TemplatedPolicies":[{"TemplateName":"builtin/nomad-server"}]}
    PUT /v1/acl/assignment {"Role":{"Name":"ops"},"AuthMethod":"dir","Group":"ops"}
    PUT /v1/acl/binding-rule {"AuthMethod":"dir","Selector":"dev in list.groups and t in list.tags","BindType":"service","BindName":"${value.unit}"}
    login 200 "ExpirationTime" | ada | "ops"
      let plain /SecretID
    receive users 2s
      = . [{"AuthMethod":"Dir","Name":"ada","Groups":["ops"]}]
      let ada /0/ID
      ~ /0/LastLogin ^\d{4}-
    login 200 "ServiceName":"web" | ada | "ops","dev"
      let bound /SecretID
      let id /AccessorID
    PUT /v1/acl/token/$(id) {"Local":true,"Roles":[{"Name":"ops"}],"User":"eve"}
      = . {"User":"ada","AuthMethod":"Dir"}
    login 200 | bob | "ops"
      let bob /SecretID
    PUT /v1/acl/assignment?token=$(bob) {"Role":{"Name":"ops"},"AuthMethod":"dir","User":"cy"}
      == /CreatedBy bob
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/acl/auth-method?ns=team {"Name":"dir","Type":"ldap","Config":{"URLs":["ldap://c"],"UserBaseDN":"o=y"}}
    login 403 grants anything | ada | "ops" | ?ns=team
    PUT /v1/acl/binding-rule?ns=team {"AuthMethod":"dir","BindType":"service","BindName":"${value.username}"}
    login 500 invalid name | a.b | "qa" | ?ns=team
    login 200 "Namespace":"team" | ada | "qa" | ?ns=team
    define lists
      GET /v1/acl/$(1)
        <> /*/Name [$(2)]
    end
    lists users?authmethod=DIR | "ada","bob"
    lists users?group=dev | "ada"
    lists users?user=bob | "bob"
    lists users?ns=team | "ada"
    lists users?authmethod=x
    lists groups?authmethod=x
    GET /v1/acl/groups?authmethod=dir
      == . [{"AuthMethod":"Dir","Name":"dev","Users":1},{"AuthMethod":"Dir","Name":"ops","Users":2}]
    GET /v1/acl/groups?ns=team
      == . [{"AuthMethod":"dir","Name":"qa","Users":1,"Namespace":"team"}]
    GET /v1/acl/effective?authmethod=dir&user=ada&group=dev&group=x&token=$(reader)
      = . {"Groups":["dev","ops","x"],"Roles":[{"Path":["group \"ops\"","role \"ops\""]}]}
    GET /v1/acl/effective?accessor=$(id)&token=$(reader)
      == /Groups ["dev","ops"]

    # A lost group ends its assignments, and revokes the tokens with links.
    var in 0 [{"Name":"x","Attributes":{},"Groups":
    received
    sync $(in)["dev","ops"]}]
      = . {"AuthMethod":"Dir","Interval":"5m0s","Error":"","Users":2,"Changed":1,"Removed":0,"Failed":0,"Latest":true}
      let success /LastAttempt
      == /LastSuccess $(success)
    received ldap-refresh
      <> /0/Body/Users ["ada","bob"]
      len /1/Body/Users 1
      == /0/Body/Budget 100000000
    for each [] | {} | [null,null,null]
      sync 0 $(each) | returned no users
        = . {"Failed":2,"Removed":0,"LastSuccess":"$(success)"}
    end
    sync hold | no response within 200ms
    sync 0 [{"Code":9,"Error":"first"},{"Code":9,"Error":"second"}] | first
    self $(bound) | 200
    GET /v1/acl/roles?token=$(plain)
      let index @X-Consul-Index
    open roles GET /v1/acl/roles?token=$(plain)&index=$(index)
    sync $(in)["dev"],"Unconfirmed":"hidden"}] | hidden
      = . {"Changed":2,"Failed":2}
    receive roles 2s
      < 403 acl:read
    self $(bound) | 403 ACL not found
    self $(plain) | 200 "Roles":[],"Policies":[],"Groups":["dev"]

    # Even a refused login updates the groups. Deleting a user revokes their tokens.
    login 403 grants anything | ada | "left"
    GET /v1/acl/user/$(ada)
      == /Groups ["left"]
      let index @X-Consul-Index
    open user GET /v1/acl/user/$(ada)?index=$(index)
    DELETE /v1/acl/user/$(ada)?ns=team
      < 400 is in namespace "default"
    repeat 2
      DELETE /v1/acl/user/$(ada)
    end
    receive user 2s
      < 404 No such user
    self $(plain) | 403 ACL not found

    # A new leader syncs all methods at once. Followers show the last change.
    mock RUN .*ldap-refresh $(in)["ops"]}]
    var old $(node leader)
    stop $(old)
    start $(old)
    ready
    on followers
    within 5s GET /v1/acl/sync?ns=*&stale
      = . [{"Changed":1,"Error":"","Latest":false},{"Changed":1,"Namespace":"team"}]
    DELETE /v1/namespace/team

    # Syncs repeat at the interval, and write nothing unless something changes.
    method 200 | ,"SyncInterval":"2s","SyncGracePeriod":"1s"
    received
    sleep 7s
    received ldap-refresh
      len . 2 4
    GET /v1/acl/sync?stale
      = . [{"Changed":1}]
    on leader
    GET /v1/acl/sync
      = . [{"Changed":0,"Users":1,"Latest":true}]
    GET /v1/agent/metrics?format=prometheus
      ~ . acl_users 1\n.*acl_assignments 2\n.*sync_failing\{method="dir"\} 0\n.*sync_last_success_seconds\{method="dir"\} [1-9]
    method 200 | ,"SyncInterval":"0s"
    received
    sleep 3s
    received
      == . []

    # Below feature level 9, an unconfirmed user has no grace period that could end.
    on nodes
    method 200
    sync 1 down | "Error":"down"
    stop servers
    set servers feature_level_max 9
    start servers
    ready
    within 20s sync 1 down | revoked after
      let error /Error
    sync $(in)["ops"]}]

    # The grace period starts at the first failure after a success, and survives restarts.
    method 200 | ,"SyncInterval":"1s"
    sync 1 down
      !~ /Error $(error)
      let error /Error ^cannot confirm user "bob", whose tokens are (revoked after .*down)
    disturb
    sync 1 down | $(error)
    self $(bob) | 200
    method 200 | ,"SyncInterval":"1s","SyncGracePeriod":"3s"
    within 6s self $(bob) | 403 ACL not found

    # An imported method that is invalid confirms nobody, and is not listed.
    login 200 | bob | "ops"
    PUT /v1/acl/import/auth-method {"Name":"dir","Type":"ldap"}
    GET /v1/acl/sync
      == . []
    var old $(node leader)
    stop $(old)
    start $(old)
    ready
    on leader
    within 5s GET /v1/agent/metrics?format=prometheus
      ~ . sync_failing\{method="dir"\} 1
    on nodes

    # A sync covers more users than one batch.
    method 200
    repeat 64
      login 200 | u$(i) | "ops"
    end
    received
    sync 0 [null] | "Users":65,"Changed":0,"Removed":65
    received ldap-refresh
      len /0/Body/Users 64
    sync 1 down | "Error":"","Users":0

    # An auth method takes its users, assignments, rules, tokens and sync state with it.
    login 200 | cy
    DELETE /v1/acl/auth-method/dir
    for list users | assignments | binding-rules | tokens?authmethod=dir
      lists $(list)
    end
    PUT /v1/acl/sync/dir
      < 404 No such auth method
    method 200
    within 2s GET /v1/acl/sync
      == /*/LastAttempt [""]
