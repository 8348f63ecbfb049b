# SAML requests and metadata, and the states of browser logins (docs/reference/api/sso.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-sso-saml, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 0, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    # Throughout, a later JSON member replaces an earlier one of the same name.
    define method
      PUT /v1/acl/auth-method {"Name":"m","Type":"saml","DisplayName":"Corp","Config":{"EntityID":"a&b",
        ... "AllowedRedirectURIs":["http://ui/a","https://ui/b"]$(2)}}
        < $(1)
    end
    define url
      POST /v1/acl/oidc/auth-url {"AuthMethod":"m","RedirectURI":"https://ui/b","ClientNonce":"n"$(2)}
        < $(1)
    end
    define begin
      url 200 | $(1)
        let state /AuthURL &RelayState=(.+)
      var callback POST /v1/acl/oidc/callback {"AuthMethod":"m","State":"$(state)","ClientNonce":"n","Code":"eG1s"}
    end
    define finish
      POST /v1/acl/oidc/callback {"AuthMethod":"m","State":"$(state)","ClientNonce":"n","Code":"eG1s"$(2)}
        < $(1)
    end

    # The provider is given in exactly one way.
    var pem -----BEGIN CERTIFICATE-----
    var direct ,"IDPSSOURL":"https://idp/sso?a","IDPEntityID":"idp","IDPCerts":["$(pem)"]
    var remote ,"IDPMetadataURL":"https://idp/meta"
    for each $() | $(remote),"IDPSSOURL":"x" | $(remote),"IDPEntityID":"x" | $(remote),"IDPCerts":["x"] | $(remote),"IDPMetadata":"x"
      method 500 set exactly one | $(each)
    end
    for each "EntityID":"" | "EntityID":"$(times 1025 | e)" | "AllowedRedirectURIs":[] | "AllowedRedirectURIs":["ui"] | "ClockSkewLeeway":"-1s"
      ... | "ClockSkewLeeway":"601s" | "SyncInterval":"1m" | "IDPMetadataCACert":[1]
      method 500 $(slice 1 | 8 | $(each)) | $(direct),$(each)
    end
    method 500 needs an entity ID | $(direct),"IDPEntityID":""
    for u ftp://idp | https://idp/a b | https://idp/#a
      method 500 http(s) SSO URL | $(direct),"IDPSSOURL":"$(u)"
    end
    for each $() | "x" | "$(pem)$(pem)" | $(times 17 | "$(pem)" | ,)
      method 500 1 to 16 signing | $(direct),"IDPCerts":[$(each)]
    end
    for u http://$(mock) | http://127.idp | http://localhost:1@idp | https://idp/#a
      method 500 must use https | ,"IDPMetadataURL":"$(u)"
    end
    for u 127.0.0.1 | localhost:1
      method 200 | ,"IDPMetadataURL":"http://$(u)/m","ClockSkewLeeway":"0s","EntityID":"$(times 1024 | e)"
    end
    method 200 | $(direct),"IDPCerts":[$(times 16 | "$(pem)" | ,)],"NameIDFormat":"$(times 65536 | f)"
    url 400 too long

    # The request, the metadata and the verification describe the same service provider.
    method 200 | $(direct),"NameIDFormat":"<f>","UsernameAttribute":"uid","GroupsAttribute":"of","AllowSHA1":true,"ClockSkewLeeway":"10m",
      ... "ClaimMappings":{"ou":"unit"}
    PUT /v1/acl/binding-rule {"AuthMethod":"m","BindType":"service","BindName":"${value.username}"}
    PUT /v1/acl/auth-method {"Name":"ci","Type":"jwt","Config":{"JWKSURL":"https://idp"}}
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/acl/auth-method?ns=team {"Name":"dir","Type":"ldap","Config":{"URLs":["ldap://d"],"UserBaseDN":"o=x"}}
    as
    GET /v1/acl/login-methods
      == . [{"Name":"m","DisplayName":"Corp","Type":"saml"}]
    GET /v1/acl/login-methods?ns=team
      == /*/Name ["dir"]
    GET /v1/acl/saml/metadata/m
      == @Content-Type application/samlmetadata+xml
      ~ . entityID="a&amp;b".*<NameIDFormat>&lt;f&gt;<.*index="0".*HTTP-POST" Location="http://ui/a".*index="1".*"https://ui/b"/>\n</SPSSO
    for name ci | none | m?ns=team
      GET /v1/acl/saml/metadata/$(name)
        < 404 no saml auth method
    end
    begin
      let request /AuthURL ^https://idp/sso\?a&SAMLRequest=([\w%]+)&RelayState=[\w-]{75}$
    echo $(unbase64 $(replace $(replace $(replace $(request) | %2b | +) | %2f | /) | %3d | =))
      ~ . ^\x01.{4}<p:AuthnRequest .*Destination="https://idp/sso\?a".*ServiceURL="https://ui/b".*>a&amp;b</a:Issuer>.*Format="&lt;f&gt;"
      let id . ID="(\w+)"
    var refusal konsul-identity 0 {"Code":7,"Error":"bad signature"}
    var person 0 {"Name":"Ada","Attributes":{}}
    mock RUN $(refusal)
    finish 403 is refused: bad signature
    received RUN
      = /*/Body [{"Operation":"saml","Response":"eG1s","Certificates":["$(pem)"],"Issuer":"idp","Audience":"a&b","Recipient":"https://ui/b",
        ... "RequestID":"$(id)","UsernameAttribute":"uid","GroupsAttribute":"of","Attributes":["ou"],"AllowSHA1":true,"Leeway":600000000000}]
      range /0/Body/Now $(unix -1m) $(unix 1m)
    finish 403 not base64 | ,"Code":"!"
    finish 403 not base64 | ,"Code":"$(times 262148 | A)"
    mock RUN konsul-identity 1 crashed
    finish 500 crashed | ,"Code":"$(times 262144 | A)"
    mock RUN konsul-identity $(person)

    # A state yields one token, for the same client and the same version of the method.
    url 400 not among | ,"RedirectURI":"https://ui/b/"
    url 400 use /v1/acl/login | ,"AuthMethod":"ci"
    url 403 ACL not found | ,"AuthMethod":"none"
    url 400 Meta | ,"Meta":1
    url 200 | ,"Meta":{"a":"$(times 1016 | x)"}
    url 400 Meta has more | ,"Meta":{"a":"$(times 1017 | x)"}
    POST /v1/acl/login {"AuthMethod":"m","BearerToken":"x"}
      < 400 does not accept bearer tokens
    for each "ClientNonce":"" | "State":"!" | "State":"AAAA" | "State":"$(state)A"
      finish 403 state is not valid | ,$(each)
    end
    finish 400 Missing Code | ,"Code":""
    finish 200
      = . {"User":"Ada","AuthMethod":"m","Local":true,"ServiceIdentities":[{"ServiceName":"ada"}],"Description":"token created via login"}
    var used $(state)
    begin ,"Meta":{"a":"1"}
    as $(root)
    power-off all
    start all
    ready
    finish 200 | ,"Meta":{"b":"2"}
      == /Description token created via login: {"a":"1","b":"2"}
    received
    finish 403 has been used | ,"State":"$(used)"
    received
      == . []
    begin
    open one $(callback)
    open two $(callback)
    sleep 1s
    GET /v1/acl/tokens?authmethod=m
      len . 3
    disturb
    finish 403 log in again
    PUT /v1/acl/sync/m
      < 400 does not sync users
    GET /v1/acl/sync
      == . []
    begin
    method 200 | $(direct)
    finish 403 state is not valid

    # Metadata gives the first HTTP-Redirect endpoint and the signing certificates.
    var key <KeyDescriptor use='signing'><d:KeyInfo><X509Data><X509Certificate>CERT</X509Certificate></X509Data></d:KeyInfo></KeyDescriptor>
    var sso <SingleSignOnService Binding='urn:oasis:names:tc:SAML:2.0:bindings:HTTP
    var xml <EntityDescriptor entityID='corp'><IDPSSODescriptor><KeyDescriptor/>$(key)$(replace $(key) | signing | encryption)
      ... $(sso)-POST' Location='https://idp/0'/>$(times 2 | $(sso)-Redirect' Location='http://idp/#'/>)</IDPSSODescriptor></EntityDescriptor>
    method 500 not XML | ,"IDPMetadata":"<"
    method 500 exactly one IDPSSO | ,"IDPMetadata":"$(xml)$(xml)"
    method 500 entity ID | ,"IDPMetadata":"$(replace $(xml) | corp | $())"
    for each ! | $()
      method 500 not base64 | ,"IDPMetadata":"$(replace $(xml) | CERT | $(each))"
    end
    method 200 | ,"IDPMetadata":"<EntitiesDescriptor>$(xml)</EntitiesDescriptor>"
    url 200 "http://idp/1?SAMLRequest=

    # A download is cached for a minute, and for a second after a failure or a refused response.
    method 200 | $(remote)
    url 500 cannot use https://idp/meta: status 404
    mock GET /meta 200 $(xml)
    url 500 status 404
    sleep 1s
    begin
    sleep 1s
    finish 200
    begin
    received GET /meta
      len . 2
    var line $(times 64 | B)
    mock GET /meta 200 $(replace $(xml) | CERT | $(line)$(line))
    mock RUN $(refusal)
    mock RUN konsul-identity.*$(line) $(person)
    finish 200
    received $(line)
      = /*/Body [{"Issuer":"corp","GroupsAttribute":"groups","Certificates":["$(pem)\n$(line)\n$(line)\n-----END CERTIFICATE-----\n"]}]
    mock GET /meta 503
    sleep 58s
    url 200
    sleep 2s
    url 500 status 503
    method 200 | ,"IDPMetadataURL":"https://idp/other"
    url 500 status 404

    # A state lasts ten minutes. Dropping the records of old ones, after twenty, leaves newer logins valid.
    method 200 | $(direct)
    mock RUN konsul-identity $(person)
    begin
    var late $(state)
    begin
    sleep 598s
    finish 200
    sleep 3s
    finish 403 has expired | ,"State":"$(late)"
    sleep 10m
    begin
    var late $(state)
    begin
    finish 200
    finish 200 | ,"State":"$(late)"
    finish 403 has been used
