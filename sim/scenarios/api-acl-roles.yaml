# Role inheritance, assignments and effective permissions, across namespaces and datacenters (docs/reference/api/roles.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-acl-roles, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    define put
      PUT /v1/acl/$(1) {$(3)}
        < $(2)
    end
    define get
      GET /v1/acl/$(1)
        < $(2)
    end
    define holds
      GET /v1/acl/effective?$(1)
        <> /Roles/*/Name [$(2)]
    end
    # Throughout, a later JSON member replaces an earlier one of the same name.
    define assign
      put assignment$(3) | $(1) | "Role":{"Name":"r1"},$(2)
    end

    # A chain has at most five roles and no cycle.
    put policy | 200 | "Name":"p","Rules":"acl = \"read\"","Datacenters":["x","DC1"]
    put role | 200 | "Name":"r1","Policies":[{"Name":"p"}]
      let r1 /ID
    for i 2 | 3 | 4 | 5
      put role | 200 | "Name":"r$(i)","Inherits":[{"Name":"r$(add $(i) | -1)"}]
        let r$(i) /ID
    end
    put role | 200 | "Name":"r0"
    put role | 500 5 levels: r6 -> r5 -> r4 -> r3 -> r2 -> r1 | "Name":"r6","Inherits":[{"Name":"r5"}]
    put role/$(r1) | 500 5 levels: r5 -> r4 -> r3 -> r2 -> r1 -> r0 | "Name":"r1","Inherits":[{"Name":"r0"}]
    put role/$(r1) | 500 cycle: r1 -> r3 -> r2 -> r1 | "Name":"r1","Inherits":[{"Name":"r3"}]
    put role/$(r1) | 500 cycle: r1 -> r1 | "Name":"r1","Inherits":[{"Name":"r1"}]
    put role/$(r5) | 200 "Name":"r4" | "Name":"r5"
    holds role=r5 | "r1","r2","r3","r4","r5"
    DELETE /v1/acl/role/$(r3)
    holds role=$(r5) | "r4","r5"
    put role/$(r5) | 200 | "Name":"r5","Inherits":[]
    holds role=r5 | "r5"

    # An assignment has one role, one subject, and at most one expiration.
    var ldap "Type":"ldap","Config":{"URLs":["ldap://d"],"UserBaseDN":"o=x","SyncInterval":"0s"}
    put auth-method/Dir | 200 | $(ldap),"TokenLocality":"global"
    put token | 200
      let id /AccessorID
      let secret /SecretID
    var token "AccessorID":"$(id)"
    var ada "AuthMethod":"dir","User":"ada"
    var ops "AuthMethod":"dir","Group":"ops"
    assign 400 exactly one | "AuthMethod":"dir"
    assign 400 exactly one | $(ada),"Group":"g"
    assign 400 need an AuthMethod | "User":"ada"
    assign 400 takes none | $(token),"AuthMethod":"dir"
    assign 400 not a valid UUID | "AccessorID":"x"
    assign 400 no token in namespace | "AccessorID":"$(r1)"
    assign 400 cannot find auth method | $(ada),"AuthMethodNamespace":"x"
    assign 400 more than 1024 | $(ada),"User":"$(times 1025 | u)"
    assign 400 more than 4096 | $(ada),"Description":"$(times 4097 | d)"
    assign 400 no Role | "Role":null
    assign 400 Name | "Role":{"Name":[]}
    assign 400 no role has the ID "x" | "Role":{"ID":"x"}
    assign 400 Expires | $(ada),"Expires":"1h"
    assign 400 both | "ExpirationTTL":"1h","ExpirationTime":"x"
    assign 400 not a time | "ExpirationTime":"x"
    for each TTL":"0s | TTL":"876001h | Time":"$(time -1m)
      assign 400 must be in the future | "Expiration$(each)"
    end

    # An expired assignment is gone even before the leader deletes it.
    on leader
    assign 200 | $(ada),"User":"$(times 1024 | u)","ExpirationTTL":"1us","AuthMethodNamespace":"default"
      let short /ID
    get assignment/$(short) | 404
    put assignment/$(short)/extend | 404 | "ExpirationTTL":"1h"
    get assignments | 200 []

    # Repeating an assignment keeps its origin. A temporary one is separate, and can only be extended.
    on nodes
    assign 200 | $(ada),"Description":"$(times 4096 | d)"
      let permanent /ID
      let origin . ("CreateTime":"[^"]+","CreatedBy":"[\w-]{36}","CreateIndex":[1-9]\d*)
    assign 200 $(origin) | $(ada),"Description":"user"
      let index /ModifyIndex
    assign 200 "ModifyIndex":$(index) | $(ada),"Description":"user"
    var hour $(time 1h)
    assign 200 "ExpirationTime":"$(hour)" | $(ada),"ExpirationTime":"$(hour)","Description":"hour"
      let temporary /ID
    assign 200 | $(ops),"Role":{"ID":"$(r2)"},"ExpirationTTL":"876000h","Description":"group"
      let group /ID
      let century /ExpirationTime
    put assignment/$(permanent)/extend | 400 is permanent | "ExpirationTTL":"1h"
    var extend assignment/$(temporary)/extend
    put $(extend) | 400 set ExpirationTTL
    put $(extend) | 400 User | "User":"x"
    put $(extend) | 400 lasts longer | "ExpirationTTL":"1m"
    put $(extend) | 200 | "ExpirationTime":"$(hour)"
    put $(extend) | 200 "Name":"r1" | "ExpirationTTL":"2h"
    disturb
    get assignment/$(permanent) | 200 $(origin),"ModifyIndex":$(index)
      = . {"Role":{"ID":"$(r1)","Name":"r1"},"AuthMethod":"Dir","User":"ada","AuthMethodNamespace":null}
    define lists
      GET /v1/acl/assignments?$(1)
        <> /*/Description [$(2)]
    end
    lists authmethod=dir&user=ada | "user","hour"
    lists expires-within=3h | "hour"
    for filter role=R2 | role=$(r2) | group=ops&expires-within=876000h
      lists $(filter) | "group"
    end
    for filter user=Ada | authmethod=x | accessor=$(id) | expires-within=90m | expires-within=0s
      lists $(filter)
    end
    for each x | -1s | 876001h
      get assignments?expires-within=$(each) | 400 Invalid expires-within
    end

    # Each role appears once, by the path that lasts longest.
    get effective?authmethod=dir&user=ada&group=ops | 200
      == /Roles/0 {"ID":"$(r1)","Name":"r1","Path":["user \"ada\"","role \"r1\""],"Assignment":"$(permanent)"}
    DELETE /v1/acl/assignment/$(permanent)
    get effective?authmethod=dir&user=ada&group=ops | 200
      = /Roles [{"Name":"r2"},{"Path":["group \"ops\"","role \"r2\"","role \"r1\""],"Assignment":"$(group)","ExpirationTime":"$(century)"}]
      == /Policies [{"Source":"policy \"p\" of role \"r1\", inherited by role \"r2\", assigned to group \"ops\"","Rules":"acl = \"read\"",
        ... "ExpirationTime":"$(century)"}]
    for each user=a | group=a | authmethod=dir
      get effective?$(each) | 400 together with
    end
    get effective?role=r1&accessor=a | 400 only one
    get effective?role=x | 404 No role
    get effective?accessor=x | 404 No token
    get effective?role=r1&token=$(secret) | 403 acl:read

    # An assignment applies at once. Its expiry or deletion ends the token's blocking queries.
    define blocks
      get policies?token=$(1) | 200
        let index @X-Consul-Index
      open query GET /v1/acl/policies?token=$(1)&index=$(index)
      receive query
        < 0 pending
    end
    define ends
      receive query 3s
        < 403 acl:read
    end
    assign 200 | $(token),"ExpirationTTL":"2s"
      let short /ID
      let index /ModifyIndex
    open list GET /v1/acl/assignments?index=$(index)
    blocks $(secret)
    ends
    receive list 3s
      len . 2
    get assignment/$(short) | 404
    put assignment/$(short)/extend | 404 | "ExpirationTTL":"1h"
    assign 200 | $(token)
      let short /ID
    blocks $(secret)
    DELETE /v1/acl/assignment/$(short)
    ends

    # A company login receives a team's roles. The team sees only what it grants.
    mock RUN konsul-identity 0 {"Name":"ada","Groups":["ops"],"Attributes":{}}
    define login
      POST /v1/acl/login$(1) {"AuthMethod":"dir","Username":"ada","Password":"p"}
        let person /SecretID
    end
    login
    PUT /v1/namespace {"Name":"team","ACLs":{"RoleDefaults":[{"Name":"r0"}],"PolicyDefaults":[{"Name":"p"}]}}
    put role?ns=team | 200 | "Name":"own","Policies":[{"Name":"namespace-management"}]
    put token?ns=team | 200 | "Roles":[{"Name":"own"}]
      let team /SecretID
      let member /AccessorID
    var own "Role":{"Name":"own"}
    get roles?ns=team&token=$(person) | 403 no permissions
    assign 400 no token in namespace | "AccessorID":"$(member)"
    assign 200 | $(token),$(own),"Description":"token" | ?ns=team
    holds accessor=$(id)&ns=team | "own"
    as $(team)
    assign 400 no token in namespace | $(token),$(own)
    assign 200 "AuthMethodNamespace":"default" | $(ops),$(own),"Description":"team"
    assign 200 | "AccessorID":"$(member)",$(own),"Description":"member"
    DELETE /v1/acl/assignment/$(group)
    get effective?accessor=$(id) | 404
    holds authmethod=dir&user=ada | "own"
      == /Groups []
    holds accessor=$(member) | "own"
    holds $() | "own","r0"
      == /Policies/0 {"Source":"policy \"p\" of the namespace's defaults","Namespace":"team"}
      ~ /Policies/1/Rules session_prefix
      = /Roles [{"Namespace":"team","Path":["role \"own\""]},{"Path":["the namespace's defaults","role \"r0\""]}]
    POST /v1/acl/explain {$(token),"Resource":"acl","Access":"read"}
      < 404
    as $(person)
    lists ns=team | "token","team","member"
    holds $() | "r1","r2","own"
      len /Policies 2
    holds authmethod=dir&group=ops | "r1","r2"
      len /Policies 1
    as $(secret)
    holds $() | "own"
      == /Policies/*/Rules [null]
    as $(root)
    holds authmethod=dir&group=ops&ns=team | "r1","r2","own"
      = . {"Groups":["ops"],"Policies":[{},{"Rules":"acl = \"read\""}]}
    DELETE /v1/acl/token/$(id)
    lists ns=team | "team","member"

    # Groups stay in the datacenter of the login, and a policy applies only in its datacenters.
    var global $(person)
    on dc2-n1
    within 20s lists ns=team | "team","member"
    put auth-method/dir | 200 | $(ldap)
    login
    assign 200 | $(ada),"Role":{"Name":"r5"},"Description":"forwarded"
    holds token=$(person) | "r1","r2","r5","own"
    holds token=$(global) | "r1","r5"
      == /Policies []
    DELETE /v1/acl/auth-method/dir
    get token/self?token=$(person) | 403 ACL not found
    holds token=$(global) | "r1","r5"
    repeat 2
      within 4s put token | 200 | "Local":true,"SecretID":"$(r1)","ExpirationTTL":"1s"
    end

    # Assignments are deleted with their role.
    on nodes
    blocks $(global)
    DELETE /v1/acl/role/$(r1)
    ends
    lists $() | "group","forwarded"
