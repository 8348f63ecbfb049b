# Logins with JWTs and Kubernetes, key downloads, binding rules and namespace rules (docs/reference/api/acl.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-acl-logins, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 0, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # Throughout, a later JSON member replaces an earlier one of the same name.
    define method
      PUT /v1/acl/auth-method {"Name":"m","Type":"jwt","Config":{"JWTSupportedAlgs":["ES256","EdDSA","RS256"],$(2)}$(3)}
        < $(1)
    end
    define bearer
      POST /v1/acl/login {"AuthMethod":"M","BearerToken":" $(2)\n"$(3)}
        < $(1)
    end
    define login
      bearer $(1) | $(jwt {"alg":"ES256"$(3)} | {"iat":$(unix 0s)$(2)})
    end
    define rule
      PUT /v1/acl/binding-rule {"AuthMethod":"m","BindType":"$(2)","BindName":"$(3)"$(4)}
        < $(1)
    end
    var key "JWTValidationPubKeys":[$(json $(jwt-pem))]
    var jwks "JWKSURL":"https://idp/keys"

    # Invalid methods and malformed tokens are refused.
    method 500 exactly one | $(key),$(jwks)
    method 500 JWTValidationPubKeys[0]: not an RSA | "JWTValidationPubKeys":[$(times 64 | "BEGIN CERTIFICATE" | ,)]
    method 500 more than 64 | "JWTValidationPubKeys":[$(times 65 | "" | ,)]
    for each "JWTSupportedAlgs":["HS256"] | "JWKSCACert":[1] | "BoundSubject":"x"
      method 500 $(slice 1 | 10 | $(each)) | $(jwks),$(each)
    end
    for each "Type":"x" | "TokenLocality":"x" | "MaxTokenTTL":"999ms" | "Name":"a/b"
      method 500 $(slice 1 | 4 | $(each)) | $(key) | ,$(each)
    end
    login 403 ACL not found
    method 200 | $(key),"JWTSupportedAlgs":[] | ,"MaxTokenTTL":"1s","TokenLocality":"local"
    login 403 signing algorithm
    bearer 403 no known key | $(base64url {"alg":"RS256"}).e30.AAAA
    method 500 immutable | $(key) | ,"Type":"oidc"
    method 200 "Type":"jwt" | $(key) | ,"Type":"","MaxTokenTTL":""
    login 403 no binding rule
    rule 200 | service | web
      let rule /ID
    for each e30.e30 | e30.e30. | e30.e30.A | e30.e30.AA+A | e30.e30.AA.AA | $(times 65536 | a)
      bearer 403 not a signed JWT | $(each)
    end
    bearer 403 more than 65536 | $(times 65537 | a)
    bearer 403 not a JWT | $(base64url []).e30.A-_A
    bearer 403 not a JWT | e30.$(base64url {).AA
    bearer 403 no known key | $(base64url {"alg":"ES256"}).e30.$(times 86 | A)
    bearer 400 does not accept passwords | x | ,"Password":"x"
    bearer 400 Meta | x | ,"Meta":1
    login 403 critical header | $() | ,"crit":[]
    login 403 (aud) | ,"aud":"a"
    login 403 exp is not a number | ,"exp":"1"
    login 403 none of iat | ,"iat":null

    # A claim, a time just inside its leeways, one just outside, and the error.
    define edge
      login 200 | ,"iat":null$(5),"$(1)":$(unix $(2)s)
      login 403 $(4) | ,"iat":null$(5),"$(1)":$(unix $(3)s)
    end
    edge exp | -57 | -63 | has expired
    edge exp | 207 | 213 | lacks nbf and iat
    edge iat | -207 | -213 | has expired
    edge iat | 57 | 63 | (nbf or iat) | ,"nbf":1
    edge nbf | 57 | 63 | (nbf or iat) | ,"exp":$(unix 1h)
    method 200 | $(key),"ClockSkewLeeway":"-9s","ExpirationLeeway":"20s","NotBeforeLeeway":"40s"
    edge nbf | -17 | -23 | has expired
    edge exp | 37 | 43 | not valid yet
    method 200 | $(key),"BoundIssuer":"i","BoundAudiences":["a","b"] | ,"TokenLocality":"global","MaxTokenTTL":3000000000
    login 403 (iss) | ,"aud":"a"
    login 403 (aud) | ,"iss":"i"
    login 200 "Local":false | ,"iss":"i","aud":["x","b"]
      let secret /SecretID
    GET /v1/acl/token/self?token=$(secret)
    sleep 3s
    GET /v1/acl/token/self?token=$(secret)
      < 403 ACL not found

    # An Ed25519 signature of empty claims passes, so that only the times are missing.
    method 200 | "JWTValidationPubKeys":["-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VwAyEApO7RpIGXyEceGSaRwzkqNAIQXSP23YZALHNNpSSGvXw=\n-----END PUBLIC KEY-----\n"]
    var signature MDngw2yI29X3aPamuZyzyh4AxARtywLqJrE961yVMRIPZbUen9WZ0UQHtKmrGa0UvFPgWwfiQx__ikANbXEgCg
    bearer 403 none of iat | $(base64url {"alg":"EdDSA"}).e30.$(signature)
    bearer 403 no known key | $(base64url {"alg":"EdDSA"}).$(base64url { }).$(signature)

    # The same with a certificate, and with RSA.
    var cert -----BEGIN CERTIFICATE-----\nMIG+MHICAQEwBQYDK2VwMAwxCjAIBgNVBAMMAWEwHhcNMjYxMjMwMDAwNTI3WhcN\nMjcwMTI5MDAwNTI3WjAMMQowCAYDVQQDDAFhMCowBQY
    var cert $(cert)DK2VwAyEApO7RpIGXyEce\nGSaRwzkqNAIQXSP23YZALHNNpSSGvXwwBQYDK2VwA0EA5ejnFWl1awhsRaniB9WR\nRoEwkpTEtvdrL3FjRBAqmx+yOpr2+NgF8gkAPt5ofxcvdgPwT
    var cert $(cert)6VaQYEqSF9N3ASy\nCQ==\n-----END CERTIFICATE-----
    var rsa -----BEGIN PUBLIC KEY-----\nMIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDIMC2aS9KMq0ubrVws1jdZCCcY\nTrgM4GJbUQiWApCd8mNy/kSnpcLJJux3+auBIxCXTKz8
    var rsa $(rsa)X+CUhvDf3vqJlwppRDYa\nanu0TBjLBVBdIBN06ORFIftMTWQgXzRLAwrmwve2nR3yVtBd5cp/ScFOK5top8lu\nbemWewNqCzbYTUrpxwIDAQAB\n-----END PUBLIC KEY-----
    method 200 | "JWTValidationPubKeys":["$(cert)","$(rsa)"]
    bearer 403 none of iat | $(base64url {"alg":"EdDSA"}).e30.$(signature)
    var sig Fm6OHa6TRIf0UN__GK0ZrYoxg0G_6hlY0Rzmbb0eRaUIz-Sosbk6Iq8O5r6v008ArxICl3_sxKWpYwvcXGcUDD0RpsVeO0MkWkWOa_IUqdgcZ9BIqz8gvC96JNSslxn4aje52HVuuS
    var sig $(sig)6ZKvupVHUPw8fzHAlYjWm0VwtfInzDsZk
    bearer 403 none of iat | $(base64url {"alg":"RS256"}).e30.$(sig)

    # Keys are cached for five minutes, and downloaded at most once a second when none matches.
    method 200 | $(jwks)
    define keys
      mock GET /keys $(1)
      login $(2) | $() | ,"kid":"k"
    end
    var okp "kty":"OKP","crv":"Ed25519"
    mock GET /keys 200 {"keys":[{$(okp)},{$(okp),"x":"!"},{$(okp),"x":"AA"},{$(okp),"crv":"X25519","x":"AA"}]}
    bearer 403 no known key | $(base64url {"alg":"EdDSA"}).e30.$(signature)
    keys 503 | 500 status 503
    keys 200 { | 500 not JSON
      range elapsed 700 1300
    keys 200 {} | 500 at most 64
    keys 200 {"keys":[$(times 65 | 1 | ,)]} | 500 at most 64
    for each "use":"enc" | "kid":"other" | "kty":"RSA" | "x":1 | "y":"A" | "crv":"P-1"
      keys 200 {"keys":[$(replace $(jwk k) | } | ,$(each)})]} | 403 no known key
    end
    received
    mock GET /keys hold
    var request POST /v1/acl/login {"AuthMethod":"m","BearerToken":"$(jwt {"alg":"ES256"} | {"iat":$(unix 0s),"exp":$(unix 1h)})"}
    open one $(request)
    open two $(request)
    sleep 1200ms
    keys 200 {"keys":[$(times 63 | 1,)$(replace $(jwk k) | "} | ="})]} | 200
    receive one
    receive two
    bearer 403 not a signed JWT | x
    sleep 295s
    keys 200 {"keys":[]} | 200
    received
      = /*/Headers [{"accept":"application/json","user-agent":"Konsul"}]
    sleep 5s
    login 403 no known key
    mock GET /keys hold
    open one $(request)
    sleep 2s
    method 200 | "OIDCDiscoveryURL":"https://idp/?appid=1"
    mock GET /keys 200 {"keys":[$(replace $(jwk k) | kid | note)]}
    receive one 2s
      < 403 has changed during the login
    mock GET /.well-known/openid-configuration\?appid=1 200 {"issuer":"https://other"}
    login 500 issuer is not the OIDCDiscoveryURL
    mock GET /.well-known 200 {"issuer":"https://idp/","jwks_uri":"https://idp/keys"}
    login 403 (iss)
    login 200 | ,"iss":"https://idp/" | ,"kid":"any"

    # Downloads follow five redirects, but none from HTTPS to HTTP.
    define redirect
      method 200 | "JWKSURL":"$(1)" | ,"Description":"$(2)"
      mock GET .*moved $(any 301 | 302 | 303 | 307 | 308)
        > Location: $(2)
      received
      login $(3)
      received
    end
    redirect https://idp/a/moved?c=/d | e?f=g:h | 500 status 404
      == /1/Target /a/e?f=g:h
    redirect https://idp/keys?moved | ?d | 200
    redirect https://idp?moved/b | keys | 200
    redirect http://$(mock)/a/moved | /keys | 200
    redirect http://$(mock)/moved | https://idp/keys | 200
    redirect https://idp/moved | //other/keys | 200
      == /1/Headers/host other
    redirect https://idp/moved | http://$(mock)/keys | 500 not an HTTPS URL
    redirect https://idp/moved | $() | 500 status 30
    redirect https://idp/moved | moved | 500 more than 5 redirects
      len . 6

    # Each matching rule adds its link once. Missing roles and unmapped claims are skipped.
    var mapped $(key),"ClaimMappings":{"a/b":"app"},"ListClaimMappings":{"/a/b":"tags"}
    method 200 | $(mapped)
    for each value.x | value | list.tags | x.app
      rule 500 unknown variable "$(each)" | role | ${$(each)}
    end
    rule 500 no closing | role | ${value.app
    rule 500 BindName has characters | policy | a b
    rule 500 invalid name | service | A
    rule 500 BindType is one of | x | a
    rule 500 no BindType | $() | a
    rule 500 no BindName | role
    rule 500 no AuthMethod | role | a | ,"AuthMethod":""
    rule 500 cannot find auth method | role | a | ,"AuthMethod":"$(times 128 | x)"
    rule 500 Selector is invalid | role | a | ,"Selector":"x == 1"
    PUT /v1/acl/binding-rule/$(rule) {"AuthMethod":"x"}
      < 500 immutable
    PUT /v1/acl/binding-rule/$(rule) {"BindType":"service","BindName":"never","Selector":"value.unmapped != 1"}
    PUT /v1/acl/role {"Name":"r-web-1"}
    repeat 2
      rule 200 | role | r-${ value.app }-1
    end
    rule 200 | policy | builtin/global-read-only | ,"Selector":"true in list.tags"
    rule 200 | node | ${value.app} | ,"Selector":"n in list.tags and app in value"
    rule 200 | templated-policy | builtin/service | ,"Selector":"1 in list.tags","BindVars":{"Name":"${value.app}"}
    disturb
    login 403 no binding rule | ,"a":{"b":"n"}
    login 403 is not a string | ,"a/b":[]
    login 403 is not a string | ,"a":{"b":[{}]}
    login 500 invalid name | ,"a/b":"a/b","a":{"b":["n",true]}
    login 200 builtin/global-read-only | ,"a":{"b":true}
    login 200 | ,"a/b":7,"a":{"b":["n",1]}
      = . {"NodeIdentities":[{"NodeName":"7","Datacenter":"dc1"}],"TemplatedPolicies":[{"TemplateVariables":{"Name":"7"}}],"Roles":[]}
    login 200 | ,"a/b":"Web"
      = . {"Roles":[{"Name":"r-web-1"}],"ServiceIdentities":[],"Policies":[],"ExpirationTime":null,"Local":true}
      let secret /SecretID
      let id /AccessorID
    PUT /v1/acl/token/$(id) {"AuthMethod":"m","Local":true}
    PUT /v1/acl/token/$(id)/clone
      < 500 Cannot clone
    for result 200 true | 403 ACL not found
      POST /v1/acl/logout?token=$(secret)
        < $(result)
    end
    POST /v1/acl/logout
      < 403 not created by a login

    # The first matching namespace rule places the token, and roles are looked up there.
    method 500 BindNamespace | $(mapped) | ,"NamespaceRules":[{"BindNamespace":"a b"}]
    method 500 Selector is invalid | $(mapped) | ,"NamespaceRules":[{"Selector":"value.x == 1","BindNamespace":"a"}]
    method 500 at most 256 | $(mapped) | ,"NamespaceRules":[$(times 257 | {} | ,)]
    method 200 | $(mapped) | ,"NamespaceRules":[{"Selector":"d in list.tags","BindNamespace":"Default"},{"BindNamespace":"${value.app}"}]
    login 500 BindNamespace | ,"a":{"b":true}
    PUT /v1/namespace {"Name":"web"}
    login 403 no binding rule | ,"a/b":"web"
    PUT /v1/acl/role?ns=web {"Name":"r-web-1"}
    login 200 | ,"a/b":"web"
      = . {"Namespace":"web","AuthMethodNamespace":"default"}
    login 200 | ,"a/b":"web","a":{"b":"d"}
      !~ . Namespace
    DELETE /v1/acl/auth-method/m
    GET /v1/acl/tokens?ns=web
      == . []

    # Kubernetes reviews the token, and an annotation overrides the account's name.
    define kubernetes
      PUT /v1/acl/auth-method {"Name":"m","Type":"kubernetes","Config":{"Host":"k8s/","ServiceAccountJWT":"r\n"$(2)}}
        < $(1)
    end
    define review
      mock POST /apis/authentication.k8s.io/v1/tokenreviews 201 {"status":{"authenticated":$(2),"user":{"username":"$(3)","uid":"u"}}}
      bearer $(1) | t | ,"Meta":{"pod":"p"}
    end
    for each "Host":"" | "ServiceAccountJWT":"" | "CACert":"x" | "Other":1
      kubernetes 500 $(slice 1 | 4 | $(each)) | ,$(each)
    end
    kubernetes 200 | ,"CACert":"-----BEGIN CERTIFICATE-----"
    kubernetes 200
    rule 500 Selector is invalid | role | a | ,"Selector":"value.a == 1"
    rule 200 | service | ${serviceaccount.namespace}-${serviceaccount.name}-${serviceaccount.uid}
    var sa system:serviceaccount
    review 403 does not accept | "true" | $(sa):n:a
    for each $(sa):n:a:b | x:serviceaccount:n:a | system:node:n:a | $(sa):..:a | $(sa):n: | $(sa):n:a/b
      review 403 not that of a service account | true | $(each)
    end
    mock GET /api/v1/namespaces/n/serviceaccounts/a-b 200 {}
    review 200 "n-a-b-u" | true | $(sa):n:a-b
      == /Description token created via login: {"pod":"p"}
    mock GET /api/v1/ 200 {"metadata":{"annotations":{"consul.hashicorp.com/service-name":"web"}}}
    received
    review 200 "n-web-u" | true | $(sa):n:a.b
    received
      = /0 {"Headers":{"content-type":"application/json"},"Body":{"kind":"TokenReview","spec":{"token":"t"}}}
      == /*/Headers/authorization ["Bearer r","Bearer r"]
    bearer 400 | x | ,"Username":"x"
    GET /v1/agent/metrics?format=prometheus
      ~ . type="kubernetes",result="denied"\} 8\n.*type="kubernetes",result="success"\} 2\n
