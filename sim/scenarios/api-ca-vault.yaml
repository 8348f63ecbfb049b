# The mesh CA's requests to Vault, which the mock plays: setup, signing, logins and renewals (docs/reference/api/ca.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-ca-vault, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all connect.ca_provider vault
    set all connect.ca_config {"RootPKIPath":"r","IntermediatePKIPath":"i","Address":"http://$(mock)","AuthMethod":{"Type":"jwt","Params":{"path":"/own"}}}
    var ca /v1/connect/ca
    var id abcdef01-2222-3333-4444-555555555555
    var uri spiffe://$(id).consul
    var web $(uri)/ns/default/dc/dc1/svc/web
    var request $(json $(csr $(new-key)))
    var base "Address":"http://$(mock)/","RootPKIPath":"/root/","IntermediatePKIPath":"int","Token":" s.1 ","Namespace":"team","ClusterID":"$(id)"
    # The given settings override the base.
    define configure
      PUT $(ca)/configuration {"Provider":"vault","Config":{$(base),$(1)}}
        < $(2)
    end
    define retry
      configure "LeafCertTTL":"1h" | $(1)
    end
    define sign
      POST $(ca)/sign {"Service":"web","CSR":$(request),"DNSNames":["a","b"]}
        < $(1)
    end
    # Sets $(pem) to a certificate in the format of sim/pki.cc: NAME | ISSUER | FROM | UNTIL
    define certificate
      var line $(1)|ec|256|$(1)|$(1)|$(2)|$(2)|$(web)||ca|$(unix $(3))000000000|$(unix $(4))000000000
      var pem "-----BEGIN CERTIFICATE-----\n$(line)\n-----END CERTIFICATE-----\n"
    end
    define issues
      certificate $(2) | $(3) | $(4) | $(5)
      mock POST /v1/$(1) 200 {"data":{"certificate":$(pem)}}
    end
    define default-root
      certificate $(1) | $(1) | $(2) | $(3)
      mock GET /v1/root/issuer/default/json 200 {"data":{"issuer_id":"$(1)","ca_chain":[$(pem)]}}
    end
    define intermediate
      issues root/root/sign-intermediate | $(1) | $(2) | $(3) | $(4)
      mock POST /v1/int/intermediate/set-signed 200 {"data":{"imported_issuers":["$(1)"]}}
      issues int/issuer/$(1)/sign/ | leaf | $(1) | -1h | 1h
    end

    # The server's own settings apply until the CA exists, and may name any file.
    for path $(ca)/roots | $(ca)/roots | /v1/agent/connect/ca/roots
      GET $(path)
        < 500 the mesh CA is not initialized
        range elapsed 0 2000
    end
    GET /v1/snapshot
      let unused .

    # Invalid settings are refused without a request.
    configure "Token":"" | 500 must provide a Vault token
    configure "Namespace":"a b" | 500 Token and Namespace must not contain spaces
    configure "RootPKIPath":"/" | 500 root PKI backend
    configure "IntermediatePKIPath":"" | 500 intermediate PKI backend
    configure "AuthMethod":{"Type":"jwt"} | 500 but not both
    for key CAPath | CertFile | KeyFile | RootPKINamespace | IntermediatePKINamespace
      configure "$(key)":"x" | 500 $(key) is not supported
    end
    for address $(mock) | http:// | http://u@$(mock) | http://$(mock):x | http://$(mock)/a b | http://$(mock)/?a
      configure "Address":"$(address)" | 500 must be http[s]://HOST[:PORT]
    end
    define login
      configure "Token":null,"AuthMethod":{"Type":"$(1)","Params":{$(2)}$(4)} | $(3)
    end
    login aws | $() | 500 must be approle, kubernetes or jwt
    login approle | "secret_id":"s" | 500 needs role_id or role_id_file_path
    login jwt | "token_path":"x" | 500 needs jwt or path
    login approle | "role_id":"r","secret_id_response_wrapping_path":"x" | 500 wrapped secret IDs
    login approle | "role_id_file_path":"/a" | 500 /a must be in /run/secrets/vault
    login approle | "role_id":"r","secret_id_file_path":"/b" | 500 /b must be in
    login kubernetes | "token_path":"/c" | 500 /c must be in
    login jwt | "path":"/run/secrets/vault/../d" | 500 /d must be in
    # These files are permitted, but a simulated server has none.
    for params $() | "token_path":"/own" | "token_path":"/run/secrets/vault/a" | "token_path":"/var/run/secrets/vault/a"
      login kubernetes | $(params) | 500 the simulator has no file
    end
    configure "Address":"https://vault.invalid" | 500 cannot reach Vault at vault.invalid
    configure "Address":"https://$(mock)","CAFile":"/missing" | 500 cannot reach Vault
    received
      == . []

    # Vault's errors are server errors, with its reason.
    define fails
      mock GET /v1/root/issuer/default/json $(1)
      retry 500 $(2)
    end
    fails 503 {"errors":["is\n\tsealed"]} | Vault returned 503 for GET root/issuer/default/json: is sealed
    fails 403 {} | 403 for GET root/issuer/default/json: no reason given
    fails 200 [] | the response is not a JSON object
    fails hold | cannot reach Vault
      range elapsed 7900 8500

    # Three redirects are followed, but none to HTTP from HTTPS or out of the API.
    define redirects
      received
      mock GET /v1/root/issuer/default/json 307
        > Location: $(2)
      configure "Address":"$(1)://$(mock)" | 500 $(3)
      received
        len . $(4)
    end
    for scheme http | https
      redirects $(scheme) | /v1/root/issuer/default/json | redirects too often | 4
    end
    for location http://$(mock)/v1/x | /ui | nowhere
      redirects https | $(location) | invalid or unencrypted URL | 1
    end
    mock GET /v1/moved 500 {"errors":["arrived"]}
    redirects http | https://vault.test/v1/moved | arrived | 2
      == /*/Headers/host ["$(mock)","vault.test"]

    # Missing mounts and the root are created.
    mock GET /v1/sys/mounts/ 500
    fails 404 | 500 for GET sys/mounts/root
    mock GET /v1/sys/mounts/ 404
    mock POST /v1/sys/mounts/ 404 {}
    fails 500 {"errors":["no default issuer"]} | POST sys/mounts/root: no secret exists
    mock GET /v1/sys/mounts/ 400
    mock POST /v1/(sys/mounts|int/roles)/ 204
    fails 403 | POST root/root/generate/internal
    received
    mock POST /v1/root/root/generate/internal hold
    mock POST /v1/int/intermediate/generate/internal 200 {"data":{"csr":"int-csr","key_id":"k1"}}
    mock POST /v1/auth/token/renew-self 400
    var r1 pri-1.vault.ca.x
    intermediate i1 | $(r1) | -1h | 100h
    open setup PUT $(ca)/configuration {"Provider":"vault","Config":{$(base),"PrivateKeyType":"rsa"}}
    within 2s received root/generate
      = /*/Body [{"key_type":"rsa","key_bits":2048,"uri_sans":["$(uri)"],"exclude_cn_from_sans":true,"not_before_duration":"3600s"}]
      = /0/Headers {"x-vault-token":"s.1","x-vault-namespace":"team","x-vault-request":"true"}
    default-root $(r1) | -1h | 1000h
    mock POST /v1/root/root/generate/internal 200 {"data":{"issuer_id":"next"}}
    receive setup 5s
    received POST /v1/sys/mounts
      == /*/Body [{"type":"pki","config":{"max_lease_ttl":"315360000s"}},{"type":"pki","config":{"max_lease_ttl":"31536000s"}}]
    received /roles/
      == /*/Body/not_before_duration ["3600s","300s","30s","1s"]
      = /0/Body {"allow_any_name":true,"allowed_uri_sans":"spiffe://*","use_csr_sans":false,"no_store":true,"max_ttl":"31536000s"}
    received POST \S+intermediate
      = /*/Body [{"key_type":"rsa","key_bits":2048},{"csr":"int-csr","issuer_ref":"$(r1)"},{}]
    disturb
    GET $(ca)/roots
      = /Roots [{"ID":"$(r1)","Name":"Vault CA Root Cert","SigningKeyID":"i1"}]

    # Vault signs each leaf, with less backdating if its issuer is too young. Only a bad CSR or name is the caller's error.
    received
    mock POST /v1/int/issuer/i1/sign/konsul-leaf-(3600|300)s 400 {"errors":["notBefore is too early"]}
    sign 200
      = . {"SerialNumber":"leaf","RootID":"$(r1)"}
    received /sign/
      == /*/Body/not_before_duration ["3600s","300s","30s"]
      = /2/Body {"common_name":"web","uri_sans":["$(web)"],"alt_names":"a,b","csr":$(request),"issuer_ref":null}
    POST $(ca)/sign {"Service":"other","CSR":$(request)}
      < 400 cannot sign the ID
    define reports
      mock POST /v1/int/issuer/i1/sign/ $(1) {"errors":["$(2)"]}
      sign $(3) $(2)
    end
    reports 400 | bad csr | 400
    reports 400 | bad certificate request | 400
    reports 400 | unknown role | 500
    reports 403 | permission denied | 500

    # A failed update deletes the key and issuer that it created. Mounts that exist, or that the token cannot see, are left alone.
    mock DELETE / 204
    mock GET /v1/sys/mounts/ 403
    mock POST /v1/root/root/sign-intermediate 500
    retry 500 sign-intermediate
    mock GET /v1/sys/mounts/ 200 {}
    mock GET /v1/int/issuer/i2 200 {"data":{"key_id":"k2"}}
    intermediate i2 | unknown | -1h | 100h
    retry 500 a leaf would not verify against the root
    received DELETE|POST /v1/sys
      == /*/Target ["/v1/int/key/k1","/v1/int/issuer/i2","/v1/int/key/k2"]
    mock POST /v1/int/intermediate/set-signed 200 {}
    retry 500 has not imported the intermediate

    # An intermediate is renewed at half of its lifetime. An expired one signs nothing.
    intermediate i2 | $(r1) | -2h | 3s
    retry 200
    mock POST /v1/root/root/sign-intermediate 500
    sleep 3s
    sign 500 the intermediate certificate has expired
    intermediate i3 | $(r1) | -1h | 100h
    within 25s sign 200
      == /SigningKeyID i3

    # Another default issuer rotates the root, if the old one cross-signs it.
    var r2 pri-2.vault.ca.x
    default-root $(r2) | -2000h | 1000h
    intermediate i4 | $(r2) | -1h | 100h
    retry 500 cannot cross-sign the new root (Vault returned 404
    mock POST /v1/root/config/issuers hold
    issues root/root/sign-self-issued.*"issuer_ref":"$(r1)" | $(r2) | $(r1) | -1h | 100h
    within 30s sign 200 |$(r2)|$(r1)|
      == /RootID $(r2)

    # A generated root is replaced at half of its lifetime, but an operator's is not.
    within 30s received config/issuers
      == /*/Body [{"default":"next"}]
    default-root pri-own | -2000h | 1000h
    intermediate i5 | pri-own | -1h | 100h
    issues root/issuer/$(r2)/sign-self-issued | pri-own | $(r2) | -1h | 100h
    mock POST /v1/root/config/issuers 204
    within 2s sign 200 |pri-own|$(r2)|
    received
    retry 200
    received generate
      == . []

    # The agent renews a leaf after 50% to 70% of its lifetime, and never serves an expired one.
    var leaf /v1/agent/connect/ca/leaf/web
    issues int/issuer/i5/sign/ | stale | i5 | -1h | -1s
    GET $(leaf)
      < 500 check the clocks
      range elapsed 0 2000
    GET /v1/agent/metrics?format=prometheus
      ~ . mesh_leaves 0\n
      !~ . leaf_expiry_seconds
    issues int/issuer/i5/sign/ | one | i5 | -1h | 20s
    GET $(leaf)
      == /SerialNumber one
      let index @X-Consul-Index
    issues int/issuer/i5/sign/ | two | i5 | -1h | 24s
    GET $(leaf)?index=$(index)
      == /SerialNumber two
      range elapsed 8500 14500
      let index @X-Consul-Index
    mock POST /v1/int/issuer/i5/sign/ 503 {"errors":["sealed"]}
    received
    GET $(leaf)?index=$(index)&wait=16s
      < 500 sealed
      range elapsed 15900 16500
    received /sign/
      len . 2 9
    GET /v1/agent/metrics?format=prometheus
      ~ . leaf_renewal_failures_total ([3-9]|1\d)\n
    issues int/issuer/i5/sign/ | three | i5 | -1h | 1h
    GET $(leaf)
      == /SerialNumber three
      range elapsed 0 1000

    # The agent requests four leaves at a time.
    mock POST /v1/int/issuer/i5/sign/.*queued hold
    received
    repeat 6
      open q$(i) GET $(leaf)?dns-name=queued$(i)
    end
    sleep 500ms
    received /sign/
      len . 4
    issues int/issuer/i5/sign/ | four | i5 | -1h | 1h
    repeat 6
      receive q$(i) 1s
    end

    # A login sends Params without the file options.
    define grants
      mock POST /v1/auth/$(1) 200 {"auth":{"client_token":"$(2)","lease_duration":$(3)}}
    end
    define uses
      received /sign/
      sign 200
      received /sign/
        == /*/Headers/x-vault-token [$(1)]
    end
    for secret $() | a b
      grants jwt/login | $(secret) | 9
      login jwt | "jwt":"j$(secret)","path":"/unused" | 500 the Vault login returned no token
      received /login
        == /*/Body [{"jwt":"j$(secret)"}]
        == /0/Headers/x-vault-token null
    end
    grants apps/login | t1 | 12
    grants token/renew-self | t1 | 6
    repeat 2
      login approle | "role_id":"r","secret_id":"s" | 200 | ,"MountPath":"/apps/","Revision":$(i)
    end
    received /login
      == /*/Body [{"role_id":"r","secret_id":"s"}]

    # The token is renewed after a third of its lease. An outage causes no login.
    grants apps/login | t2 | 6
    received
    sleep 3s
    received /auth/
      == . []
    for status 503 | 200 {"auth":{"lease_duration":5}}
      within 3s received /auth/
        = . [{"Target":"/v1/auth/token/renew-self","Headers":{"x-vault-token":"t1"}}]
      uses "t1"
      mock POST /v1/auth/token/renew-self $(status)
    end

    # A lease below half of the first, a refused renewal or a revoked token causes a login.
    within 4s uses "t2"
    for status 400 | 403
      mock POST /v1/auth/token/renew-self $(status)
      grants apps/login | t$(status) | 3
      within 4s uses "t$(status)"
    end
    grants apps/login | t3 | 0
    within 4s uses "t3"
    grants apps/login | t4 | 0
    grants token/renew-self | t3 | 0
    mock POST /v1/int/issuer/i5/sign/ 403 {"errors":["permission denied"]}
    received
    sign 500 permission denied
    received /sign/
      == /*/Headers/x-vault-token ["t3"]
    within 2s received renew-self
      len . 1
    mock POST /v1/int/issuer/i5/sign/ 403 {"errors":["invalid token"]}
    sign 500 invalid token
    received /sign/
      == /*/Headers/x-vault-token ["t3","t4"]

    # Leaving Vault needs its cross-signature too, unless it is forced.
    PUT $(ca)/configuration {"Provider":"consul"}
      < 500 set ForceWithoutCrossSigning
    PUT $(ca)/configuration {"Provider":"consul","ForceWithoutCrossSigning":true}
    sign 200 $(web)
      !~ /CertPEM pri-own

    # A server logs in when it starts, also before the CA's first use.
    PUT /v1/snapshot $(unused)
    stop n1
    set n1 connect.ca_config {$(base),"Token":null,"AuthMethod":{"Type":"jwt","Params":{"jwt":"early"}}}
    grants jwt/login | t5 | 0
    start n1
    within 5s received early
      len . 1
