# Signing of leaf certificates, and the agent's cache of them (docs/reference/api/ca.md, sidecars.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-ca-leaves, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.token_ttl 2s
    set all domain corp
    var ca /v1/connect/ca
    var leaf /v1/agent/connect/ca/leaf
    var request $(csr $(new-key))
    token web service "web" { policy = "write" } operator = "read"
    token services service_prefix "" { policy = "write" } service "db" { policy = "deny" }
    token mesh mesh = "write"
    define sign
      POST $(ca)/sign {"CSR":$(json $(request)),$(1)}
        < $(2)
    end
    define configure
      PUT $(ca)/configuration {"Provider":"consul","Config":{$(1)}}
    end
    GET /v1/agent/metrics?format=prometheus
      !~ . konsul_mesh_(lea|ca_)
    GET /v1/snapshot
      let unused .

    # The first signature creates the CA. A leaf is valid from an hour ago, for LeafCertTTL.
    sign "Service":"a.b/c d@" | 200
      let signed .
      let from /CertPEM \|leaf\|(\d+)
      ~ /CertPEM \|a-b-c-d-\|.*\|leaf\|$(from)\|$(add $(from) | 262800000000000)\n
      len . 11
    GET $(ca)/roots
      let domain /TrustDomain
      let active /ActiveRootID
      let signer /Roots/0/SigningKeyID
    echo $(signed)
      = . {"Service":"a.b/c d@","ServiceURI":"spiffe://$(domain)/ns/default/dc/dc1/svc/a.b%2Fc%20d@","RootID":"$(active)","SigningKeyID":"$(signer)"}
    configure "CSRMaxPerSecond":0
    PUT /v1/config {"Kind":"service-defaults","Name":"shop","Protocol":"http"}
    PUT /v1/config {"Kind":"ingress-gateway","Name":"edge","Listeners":[{"Port":80,"Protocol":"http","Services":[{"Name":"shop","Hosts":["Shop.test:80"]}]}]}
    disturb

    # Limits of a signing request.
    for subject "Service":"" | "Service":"*" | "Kind":"other" | "Service":"a","Kind":"mesh-gateway" | "Service":"$(times 512 | a)"
      sign $(subject) | 400 set either Service
    end
    sign "Service":"a","TTL":"1h" | 400 TTL
    for names "" | "*." | "a:80" | "a.*.b" | "$(times 254 | a)" | $(times 101 | "h#" | ,)
      sign "Service":"a","DNSNames":[$(names)] | 400 at most 100 host names
    end
    sign "Service":"$(times 511 | a)","DNSNames":["*.$(times 253 | a)",$(times 99 | "h_-.#" | ,)] | 200 h_-.98,h_-.99
    for text $() | $(times 16385 | x)
      POST $(ca)/sign {"Service":"a","CSR":"$(text)"}
        < 400 at most 16 KiB
    end
    POST $(ca)/sign {"Service":"a","CSR":"$(times 16384 | x)"}
      < 400 not a CERTIFICATE REQUEST

    # Nobody gets the servers' names. A gateway gets those of its entry; all others need mesh:write.
    for name server.dc1.corp | n1.SERVER.dc1.corp. | *.dc1.corp
      sign "Service":"a","DNSNames":["ok","$(name)"] | 400 $(name) is reserved for the servers of dc1
    end
    sign "Service":"a","DNSNames":["myserver.dc1.corp"] | 200
    as $(services)
    sign "Service":"edge","DNSNames":["shop.TEST","*.ingress.corp","*.ingress.dc1.corp","*.ingress.consul","*.ingress.dc1.consul"] | 200
    sign "Service":"edge","DNSNames":["shop.test","other.test"] | 403 other.test is not one of the ingress-gateway entry "edge"
    sign "Service":"web","DNSNames":["*.ingress.corp"] | 403 mesh:write
    sign "Kind":"mesh-gateway" | 403 mesh:write
    for name db | DB
      sign "Service":"$(name)" | 403 service:write
      GET $(leaf)/$(name)
        < 403 service:write
    end
    as $(root)
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/acl/token?ns=team {"ServiceIdentities":[{"ServiceName":"web"}]}
      let tenant /SecretID
    as $(tenant)
    GET $(ca)/roots?ns=team
    sign "Service":"web" | 200 /ns/team/
    GET $(leaf)/web?ns=default
      < 403
    as $(mesh)
    sign "Kind":"mesh-gateway" | 200 |mesh-gateway|
      = . {"Kind":"mesh-gateway","KindURI":"spiffe://$(domain)/gateway/mesh/dc/dc1","Service":null}
    as $(web)
    GET $(ca)/configuration
      < 403 operator:write
    PUT $(ca)/configuration {"Provider":"consul"}
      < 403 operator:write

    # The agent caches a leaf with its key.
    on a1
    GET $(leaf)/web
      == @X-Cache MISS
      == @Cache-Control no-store
      let index @X-Consul-Index
      = . {"Service":"web","ServiceURI":"spiffe://$(domain)/ns/default/dc/dc1/svc/web","CreateIndex":$(index),"ModifyIndex":$(index)}
      let public /PrivateKeyPEM \n([\w:]+)
      ~ /CertPEM ^[^\n]+\n$(public)
      len . 9
      let cached .
    GET $(leaf)/web?index=1
      == @X-Cache HIT
    GET $(leaf)/web?index=$(index)&wait=300ms
      == . $(cached)
      range elapsed 290 600

    # After a rotation, the roots arrive first. The renewal falls back on an earlier caller's token.
    as $(root)
    token brief service "web" { policy = "write" }
      let accessor /AccessorID
    open revoked GET $(leaf)/web?index=$(index)
      > X-Consul-Token: $(brief)
    receive revoked
      < 0 pending
    DELETE /v1/acl/token/$(accessor)
    receive revoked 5s
      < 403
    GET /v1/agent/connect/ca/roots
      let before @X-Consul-Index
    open roots GET /v1/agent/connect/ca/roots?index=$(before)
    configure "CSRMaxPerSecond":0,"PrivateKeyBits":384,"LeafCertTTL":"2h"
    receive roots 2s
      == /Roots/*/Active [false,true]
    sleep 1s
    GET /v1/agent/metrics?format=prometheus
      ~ . leaf_renewals_total 1\n
    within 13s GET /v1/agent/metrics?format=prometheus
      ~ . leaf_renewals_total 2\n
      ~ . leaf_renewal_failures_total 0\n
      ~ . leaf_expiry_seconds 7[12]\d\d\b
      ~ . mesh_leaves 1\n
    GET $(leaf)/web?index=$(index)
      !~ /PrivateKeyPEM $(public)

    # A service keeps 16 leaves. The least recently requested one that has DNS names and no watcher is evicted.
    GET $(leaf)/web?dns-name=watched
      let index @X-Consul-Index
    open watcher GET $(leaf)/web?dns-name=watched&index=$(index)
    define cache
      GET $(leaf)/$(1)
        == @X-Cache $(2)
    end
    cache xyz?dns-name=a | MISS
    repeat 15
      cache web?dns-name=z&dns-name=h$(i) | MISS
        < 200 |h$(i),z|
    end
    for kept web | web?dns-name=watched | web?dns-name=h2&dns-name=z | xyz?dns-name=a
      cache $(kept) | HIT
    end
    cache web?dns-name=h1&dns-name=z | MISS
    cache web?dns-name=h2&dns-name=z | HIT
    close watcher
    cache $(times 511 | a)?dns-name=$(times 253 | a)$(times 99 | &dns-name=h#) | MISS
    for name $() | $(times 512 | a)
      GET $(leaf)/$(name)
        < 400 1 to 511 bytes
    end
    for query dns-name=$(times 254 | a) | $(times 101 | dns-name=h# | &)
      GET $(leaf)/web?$(query)
        < 400 at most 100 names of 253 bytes
    end

    # A token with the right to a DNS name gets the leaf after another was denied.
    GET $(leaf)/web?dns-name=restricted
      > X-Consul-Token: $(web)
      < 403 mesh:write
    cache web?dns-name=restricted | MISS
      range elapsed 0 1500

    # A snapshot from before the first use removes the CA. Its leaves are no longer served.
    PUT /v1/snapshot $(unused)
    within 10s GET /v1/agent/connect/ca/roots
      !~ /TrustDomain $(domain)
      let domain /TrustDomain
    GET $(leaf)/web
      ~ /ServiceURI $(domain)

    # A token that exceeds the rate leaves a reserve for others. The agent retries after a 429.
    kill a1
    on n1
    configure "CSRMaxPerSecond":0.25
    sign "Service":"web" | 200
    sign "Service":"api" | 429 Rate limit reached
    GET /v1/agent/metrics?format=prometheus
      ~ . ca_rate_limited_total 1\n
    as $(web)
    sign "Service":"web" | 200
    as $(services)
    sign "Service":"web" | 429
    GET $(leaf)/patient
      range elapsed 1500 8000
    start a1
