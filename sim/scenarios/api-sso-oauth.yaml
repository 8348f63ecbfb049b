# Logins and refreshes with OpenID Connect and GitHub (docs/reference/api/sso.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-sso-oauth, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # Throughout, a later JSON member replaces an earlier one of the same name.
    # A new version of the method drops the cached discovery document.
    var version 0
    define method
      var version $(add $(version) | 1)
      PUT /v1/acl/auth-method {"Name":"$(m)","Type":"$(m)","Description":"$(version)",
        ... "Config":{"AllowedRedirectURIs":["https://ui/a","https://ui/b"],$(config)$(2)}}
        < $(1)
    end
    define begin
      POST /v1/acl/oidc/auth-url {"AuthMethod":"$(m)","RedirectURI":"https://ui/b"}
        let state /AuthURL state=([^&]+)
    end
    define finish
      POST /v1/acl/oidc/callback {"AuthMethod":"$(m)","State":"$(state)","Code":"c$(2)"}
        < $(1)
    end
    # A part of the sync's result, and the groups of each user afterwards.
    define sync
      PUT /v1/acl/sync/$(m)
        < 200 $(1)
      GET /v1/acl/users?authmethod=$(m)
        = /*/Groups $(2)
    end
    var good "Error":""

    # OpenID Connect: secrets travel only over HTTPS or loopback.
    var m oidc
    var config "OIDCDiscoveryURL":"https://idp","OIDCClientID":"app","OIDCClientSecret":"s&t","JWTSupportedAlgs":["ES256"]
    for u idp | localhost | http://idp | http://localhost:1@idp | http://127.idp | http://$(mock)
      method 500 must be an HTTPS URL | ,"OIDCDiscoveryURL":"$(u)"
    end
    for u localhost:1/a@b | [::1]:1 | 127.0.0.1
      method 200 | ,"OIDCDiscoveryURL":"http://$(u)"
    end
    method 500 OIDCClientID is required | ,"OIDCClientID":""
    method 500 AllowedRedirectURIs is required | ,"AllowedRedirectURIs":[]
    method 500 auto, empty or keep | ,"MissingGroupsClaim":"x"
    method 500 cannot set "state" | ,"OIDCAuthParameters":{"state":"x"}
    for key JWKSURL | VerboseOIDCLogging | OIDCDiscoveryCACert | SyncInterval
      method 500 $(key) | ,"$(key)":[1]
    end

    # Each kind of provider gets the parameters that it needs to issue a refresh token.
    mock GET /keys 200 {"keys":[$(jwk k)]}
    define provider
      mock GET /.well-known/openid-configuration 200 {"issuer":"https://idp","jwks_uri":"https://idp/keys",
        ... "authorization_endpoint":"https://idp/auth","token_endpoint":"https://idp/token"$(2)}
      method 200 | $(1)
    end
    define asks
      provider ,"OIDCScopes":["offline_access","openid"]$(2) | $(3)
      begin
        ~ /AuthURL ^https://idp/auth\?$(1)&response_type=code&client_id=app&redirect_uri=https%3A%2F%2Fui%2Fb&.*&code_challenge_method=S256$
    end
    var offline scope=openid(\+|%20)offline_access&nonce=\w+
    asks $(offline)&prompt=consent
    asks $(offline)&prompt=consent | $() | ,"prompt_values_supported":["consent"]
    asks p=1&$(offline) | ,"SyncInterval":"0s" | ,"authorization_endpoint":"https://idp/auth?p=1"
    asks $(offline)&acr_values=mfa&a=b | ,"OIDCAuthParameters":{"prompt":"","a":"b"},"OIDCACRValues":["mfa"]
    for each "cloud_instance_name":"x" | "microsoft_multi_refresh_token":true | "prompt_values_supported":["login"]
      asks $(offline) | $() | ,$(each)
    end
    var google "https://accounts.google.com"
    asks scope=openid&nonce=\w+&access_type=offline&prompt=consent | ,"OIDCDiscoveryURL":$(google) | ,"issuer":$(google)
    asks scope=openid&nonce=\w+ | ,"OIDCDiscoveryURL":$(google),"SyncInterval":"0s" | ,"issuer":$(google)
    provider $() | ,"authorization_endpoint":"http://$(mock)/auth"
    POST /v1/acl/oidc/auth-url {"AuthMethod":"oidc","RedirectURI":"https://ui/a"}
      < 500 authorization_endpoint is not an HTTPS URL

    # The ID token must be for this client and this login.
    define issues
      mock POST /token$(3) 200 {"access_token":"at","refresh_token":"r1","id_token":"$(jwt {"alg":"ES256"} | {"iss":"https://idp","aud":"app",
        ... "sub":"ada","iat":$(unix 0s),"exp":$(unix 1h),"nonce":"$(nonce)"$(1)})"$(2)}
    end
    define login
      begin
        let nonce /AuthURL nonce=(\w+)
        let challenge /AuthURL code_challenge=([^&]+)
      issues $(2) | $(3)
      finish $(1)
    end
    provider
    login 403 grants anything to user "ada"
    received POST /token
      = /*/Headers [{"authorization":"Basic $(base64 app:s%26t)","content-type":"application/x-www-form-urlencoded","accept":"application/json"}]
      let verifier /0/Body ^grant_type=authorization_code&code=c&redirect_uri=https%3A%2F%2Fui%2Fb&code_verifier=([\w-]{43})$
    echo $(base64url $(hex $(sha256 $(verifier))))
      == . $(challenge)
    PUT /v1/acl/role {"Name":"staff"}
    PUT /v1/acl/assignment {"Role":{"Name":"staff"},"AuthMethod":"oidc","User":"ada"}
    login 403 nonce is not that | ,"nonce":"x"
    login 403 (iss) | ,"iss":"https://other"
    login 403 (aud) | ,"aud":"other"
    login 403 lacks sub or exp | ,"sub":""
    login 403 lacks sub or exp | ,"exp":null
    login 403 (azp) | ,"aud":["app","other"]
    login 403 (azp) | ,"azp":"other"
    login 403 not a list of strings | ,"groups":[1]
    login 403 a reference in place | ,"_claim_names":{"groups":"s"}
    login 500 no access token | $() | ,"access_token":""
    login 500 no access token | $() | ,"access_token":"a b"
    finish 500 no access token | $(times 16383 | c)
    finish 400 Code exceeds | $(times 16384 | c)
    define fails
      mock POST /token $(2) {"error":$(3),"access_token":"at"}
        > Location: /keys
      finish $(1)
    end
    fails 403 refused the code (invalid_grant) | 400 | "invalid_grant"
    fails 403 (invalid_request) | 400 | "invalid_request","error_description":"Refresh token is invalid"
    fails 500 status 400, invalid_request | 400 | "invalid_request"
    fails 500 status 401, invalid_client | 401 | "invalid_client","error_description":"refresh token"
    fails 500 status 307 | 307 | "moved"
    for status 429 | 500
      fails 500 status $(status) | $(status) | "invalid_grant"
    end
    provider $() | ,"token_endpoint":"http://$(mock)/token"
    login 500 not an HTTPS URL
    provider $() | ,"token_endpoint":"https://idp.invalid"
    login 500 cannot use https://idp.invalid
    provider ,"BoundAudiences":["x","api"],"OIDCACRValues":["mfa"],"OIDCScopes":["offline_access"] | ,"token_endpoint_auth_methods_supported":["x"]
    login 403 BoundAudiences
    login 403 OIDCACRValues | ,"aud":["app","api"],"azp":"app"
    login 403 no refresh token | ,"aud":["app","api"],"azp":"app","acr":"mfa" | ,"refresh_token":""
    received client_id=app&client_secret=s%26t$
      == /*/Headers/authorization [null,null,null]
    provider ,"OIDCClientSecret":""
    login 200 "User":"ada" | ,"groups":"a","email_verified":false,"_claim_names":{"groups":"s"} | ,"refresh_token":""
    received client_id=app$
      len . 1
    sync issued no refresh token | [["a"]]

    # UserInfo adds claims, but replaces none. A user name stays with its account.
    var info ,"userinfo_endpoint":"https://idp/info","token_endpoint_auth_methods_supported":["client_secret_basic"]
    define userinfo
      mock GET /info $(1)
        > Location: /keys
      login $(2) | $(3)
    end
    for claim email | /email
      provider ,"UserClaim":"$(claim)","GroupsClaim":"/realm/roles","ClaimMappings":{"team":"team"} | $(info)
      userinfo 200 {"sub":"ada","email":"ada"} | 403 not verified | ,"email_verified":false
      login 403 not verified | ,"email_verified":"false"
    end
    userinfo 200 {"sub":"ada"} | 403 "/email" is missing
    userinfo 200 {"sub":"eve","email":"ada"} | 403 for another user
    login 403 belongs to another account | ,"sub":"eve"
    userinfo 200 1 | 500 not JSON
    userinfo 401 {} | 500 status 401
    userinfo 302 {} | 500 status 302
    PUT /v1/acl/binding-rule {"AuthMethod":"oidc","Selector":"dev in list.groups","BindType":"service","BindName":"${value.team}-${value.username}"}
    userinfo 200 {"sub":"ada","email":"ada","team":"x","realm":{"roles":["dev"]}} | 200 "ServiceName":"web-ada" | ,"team":"Web"
    received GET /info|client_id
      == /*/Headers/authorization [$(times 11 | "Bearer at" | ,)]

    # A refresh uses the latest refresh token, even one from a refresh that failed later.
    mock GET /info 500
    provider ,"OIDCDisableUserInfo":true | $(info)
    login 200 | ,"groups":["b","","a","b"] | ,"refresh_token":""
    issues ,"sub":"eve" | ,"refresh_token":"r2"
    sync ID token is for another user | [["a","b"]]
    issues ,"groups":[$(times 4097 | "#" | ,)] | ,"refresh_token":"r3"
    sync reports 4097 groups | [["a","b"]]
    issues ,"groups":["c"] | ,"refresh_token":""
    sync "Changed":1 | [["c"]]
    mock POST /token 503
    sync status 503 | [["c"]]
    received grant_type=refresh_token
      ~ /*/Body ^\["[^"]*=r1","[^"]*=r2","[^"]*=r3","[^"]*=r3"\]$
    provider $() | $(info)
    issues
    sync status 500 | [["c"]]
    disturb

    # MissingGroupsClaim decides what a refresh without groups means.
    define missing
      provider ,"MissingGroupsClaim":"$(1)"
      issues ,"groups":["$(1)"]
      sync $(good) | [["$(1)"]]
      issues $() | $(4)
      sync $(2) | [$(3)]
    end
    missing keep | $(good) | ["keep"]
    missing empty | $(good) | [] | ,"id_token":""
    missing auto | see MissingGroupsClaim | ["auto"] | ,"id_token":""
    missing auto | $(good) | []
    issues $() | ,"id_token":""
    sync $(good) | [[]]
    mock POST /token 400 {"error":"$(any invalid_grant | interaction_required | consent_required | login_required)"}
    sync "Removed":1 | []

    # A login takes precedence over a sync that began earlier.
    login 200
    received
    mock POST /token.*grant_type=refresh hold
    open earlier PUT /v1/acl/sync/oidc
    within 3s received POST
      len . 1
    begin
      let nonce /AuthURL nonce=(\w+)
    issues ,"groups":["new"] | $() | .*code=
    finish 200
    mock POST /token 400 {"error":"invalid_grant"}
    receive earlier 5s
    GET /v1/acl/users
      == /*/Groups [["new"]]
    sync "Removed":1 | []

    # After two timeouts of 10 s, the other users are refreshed together.
    PUT /v1/acl/assignment {"Role":{"Name":"staff"},"AuthMethod":"oidc","Group":"g"}
    repeat 4
      login 200 | ,"sub":"u$(i)","groups":"g"
    end
    received
    mock POST /token hold
    open slow PUT /v1/acl/sync/oidc
    for count 1 | 1 | 2
      sleep 8s
      received POST /token
        len . $(count)
    end
    mock POST /token 400 {"error":"invalid_grant"}
    receive slow 5s
      = . {"Users":4,"Failed":2,"Removed":2}

    # GitHub: the groups are the allowed organizations, their teams and the ancestors of those.
    var m github
    var config "ClientID":"app","ClientSecret":"s","AllowedOrganizations":["ACME"],"URL":"https://git/"
    for each "ClientID":"" | "ClientSecret":"" | "AllowedOrganizations":[] | "AllowedOrganizations":["a",""] | "AllowedRedirectURIs":[]
      method 500 required | ,$(each)
    end
    method 500 must be HTTPS | ,"URL":"http://git","APIURL":"https://git"
    method 500 must be HTTPS | ,"APIURL":"http://git"
    method 500 Scopes | ,"Scopes":1
    method 500 CACert | ,"CACert":[1]
    method 200 | ,"APIURL":"https://api.git/"
    mock POST /login/oauth/access_token 200 {"access_token":"a1","refresh_token":"r1"}
    begin
      ~ /AuthURL ^https://git/login/oauth/authorize\?scope=read%3Aorg&
    finish 500 https://api.git/user: status 404
    method 200
    PUT /v1/acl/binding-rule {"AuthMethod":"github","BindType":"service","BindName":"${value.login}-${value.username}"}
    begin
    define api
      mock GET /api/v3/$(1)
      finish $(2)
    end
    var user user\s 200 {"id":7,"login":"Ada"}
    var acme "organization":{"login":"Acme"}
    api user\s 401 | 403 GitHub refuses the token
    api user\s 403 {"message":"Your account was suspended"} | 403 GitHub refuses the token
    api user\s 500 {"message":"Your account was suspended"} | 500 status 500
    api user\s 403 {"message":"rate limit"} | 500 status 403
    api user\s 200 {} | 500 has no id
    api $(user) | 500 /user/orgs?per_page=100&page=1
    api user/orgs 200 {} | 500 not a list
    api user/orgs 200 [$(times 100 | {} | ,)] | 500 5000 entries or more
    received page=50
      len . 1
    mock GET /api/v3/user/teams 200 [{"organization":{"login":"other"},"slug":"x"}]
    api user/orgs.*page=2 200 [] | 403 none of the AllowedOrganizations
    mock GET /api/v3/user/orgs.*page=2 200 [{"login":"Acme"}]
    mock GET /api/v3/orgs/acme/teams/p 200 {}
    api user/teams.*&page=1 200 [$(times 257 | {$(acme),"slug":"t","parent":{"slug":"p#"}} | ,)] | 500 more than 256 parent teams
    api user/teams 200 [{$(acme),"slug":"web","parent":{"slug":"eng"}}] | 500 teams/eng: status 404
    api orgs/acme/teams/ 200 {"parent":{"slug":"all"}} | 200 "ServiceName":"ada-7"
    var groups [["acme","acme/all","acme/eng","acme/web"]]
    received
    sync $(good) | $(groups)
    mock GET /api/v3/user\s 502
    sync status 502 | $(groups)

    # A refused access token is renewed, and the user is removed once that is refused too.
    mock GET /api/v3/user\s 401
    mock POST /login 503
    sync status 503 | $(groups)
    mock POST /login hold
    received POST
      == /*/Body ["grant_type=refresh_token&refresh_token=r1&client_id=app&client_secret=s"]
    open renewal PUT /v1/acl/sync/github
    within 3s received POST
      len . 1
    mock GET /api/v3/$(user)
    mock POST /login 200 {"access_token":"a2"}
    receive renewal 5s
      < 200 $(good)
    mock GET /api/v3/user\s 401
    sync "Removed":1 | []
    received /user\s|POST
      == /*/Headers/authorization [$(times 4 | "Bearer a1" | ,),"Bearer a2","Bearer a2"]
