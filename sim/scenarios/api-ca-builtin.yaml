# Settings and root rotation of the built-in CA, in the primary and in secondary datacenters (docs/reference/api/ca.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-ca-builtin, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}, {name: dc3, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set nodes primary_datacenter dc1
    set dc2-n1 primary_datacenter dc1
    var ca /v1/connect/ca
    var id abcdef01-2222-3333-4444-555555555555
    define configure
      PUT $(ca)/configuration {"Provider":"consul","Config":{$(1)}$(2)}
    end
    define refused
      PUT $(ca)/configuration {"Provider":"consul","Config":{$(1)}}
        < 500 $(2)
    end
    # A new leaf has a chain of this many certificates.
    define chain
      POST $(ca)/sign {"Service":"web","CSR":$(json $(csr $(new-key)))}
        ~ /CertPEM ^(-----BEGIN CERTIFICATE-----\n[^\n]+\n[^\n]+\n){$(1)}$
    end

    # Before its first use, the CA has the defaults and index 0.
    GET $(ca)/configuration
      == . {"Provider":"consul","Config":{"IntermediateCertTTL":"8760h","LeafCertTTL":"72h","RootCertTTL":"87600h"},
      ... "State":null,"ForceWithoutCrossSigning":false,"CreateIndex":0,"ModifyIndex":0}

    # Keys match in any case and with underscores. Unknown keys are kept.
    var settings "cluster_id":"$(replace $(id) | abc | ABC)","leaf_cert_ttl":["1h"],"IntermediateCertTTL":10800000000000,"rootcertttl":"3h",
      ... "PrivateKeyType":null,"Other":[0,-1,1.5,true,{"a":9007199254740993}]
    configure $(settings)
    GET $(ca)/roots
      = . {"TrustDomain":"$(id).consul","Roots":[{"Name":"Consul CA Root Cert","ExternalTrustDomain":"$(id)","Active":true,"PrivateKeyBits":256}]}
      ~ /Roots/0/RootCert \|pri-\w{8}\.consul\.ca\.abcdef01\.consul\|.*\|spiffe://$(id).consul\|
      range /Roots/0/SerialNumber 1 2e19
      let first /ActiveRootID
      let signer /Roots/0/SigningKeyID
      let pem /Roots/0/RootCert
      let intermediate /Roots/0/IntermediateCerts/0
      let roots .
    for flag pem | pem=true | pem=1
      GET $(ca)/roots?$(flag)
        == . $(pem)$(intermediate)
        == @Content-Type application/pem-certificate-chain
    end
    GET $(ca)/roots?pem=maybe
      < 400 must be a boolean
    for other partition | peer | sameness-group
      GET $(ca)/roots?$(other)=other
        < 400
    end

    # An invalid configuration changes nothing.
    var key $(new-key)
    var cert $(sign-ca spiffe://$(id).consul | 100h | $(key))
    for ttl "soon" | -1 | 9e18 | ["1h","2h"]
      refused "LeafCertTTL":$(ttl) | LeafCertTTL must be a duration
    end
    refused "IntermediateCertTTL":"x" | IntermediateCertTTL must be a duration
    refused "RootCertTTL":"x" | RootCertTTL must be a duration
    refused "LeafCertTTL":"59m59s" | greater or equal than 1h0m0s
    refused "LeafCertTTL":"8760h1s" | less than 8760h0m0s
    refused "LeafCertTTL":"8760h" | 3 * LeafCertTTL (>=26280h0m0s)
    refused "IntermediateCertTTL":"2h59m" | greater or equal than 3h
    refused "RootCertTTL":"8759h" | RootCertTTL must be between
    refused "RootCertTTL":"876001h" | RootCertTTL must be between
    refused "PrivateKeyType":"dsa" | either 'ec' or 'rsa'
    refused "PrivateKeyType":"rsa","PrivateKeyBits":256 | RSA key length
    refused "PrivateKeyBits":2048 | EC key length
    refused "PrivateKeyBits":"many" | EC key length
    for rate -1 | 0.0009 | "fast"
      refused "CSRMaxPerSecond":$(rate) | CSRMaxPerSecond must be 0
    end
    refused "ClusterID":"x" | ClusterID must be a UUID
    refused "a":"$(times 65529 | x)" | larger than 64 KiB
    refused "RootCert":$(json $(cert)) | must provide a private key
    refused "PrivateKey":$(json $(key)),"RootCert":$(json $(cert)$(key)) | must not contain a private key
    refused "PrivateKey":$(json $(new-key)),"RootCert":$(json $(cert)) | key does not match
    refused $(settings),"PrivateKey":$(json $(key)),"RootCert":$(json $(pem)) | key does not match
    refused "PrivateKey":$(json $(key)),"RootCert":$(json $(sign-ca spiffe://x | -1s | $(key))) | root certificate has expired
    PUT $(ca)/configuration {"Provider":"aws-pca"}
      < 500 unknown CA provider "aws-pca"
    PUT $(ca)/configuration {"Provider":"consul","Config":1}
      < 400 Config
    disturb
    GET $(ca)/configuration
      == /Config {$(settings)}
      range /CreateIndex 1 1e15
    for flag pem=0 | pem=false | ns=default&partition=
      GET $(ca)/roots?$(flag)
        == . $(roots)
        let index @X-Consul-Index
    end

    # Only a new intermediate or root wakes a query of the roots.
    open watch GET $(ca)/roots?index=$(index)
    configure $(settings),"CSRMaxPerSecond":0.001,"PrivateKeyBits":0
    receive watch
      < 0 pending
    configure "a":"$(times 65528 | x)"
    receive watch
      == /Roots/*/ID ["$(first)"]
      !~ /Roots/0/SigningKeyID $(signer)
      let signer /Roots/0/SigningKeyID

    # The root keeps its three hours, and shortens the intermediate and the leaf.
    on n1
    chain 2
    GET /v1/agent/metrics?format=prometheus
      ~ . ca_root_expiry_seconds 10[678]\d\d\b
      ~ . ca_intermediate_expiry_seconds 10[678]\d\d\b
      ~ . ca_roots 1\n
      ~ . ca_signed_total 1\n
      ~ . ca_shortened_total 1\n
    within 10s GET /v1/agent/metrics?format=prometheus
      ~ . ca_failures_total [1-9]

    # A secondary has the primary's root and its own intermediate.
    on dc2-n1
    within 30s chain 2
      = . {"RootID":"$(first)","ServiceURI":"spiffe://$(id).consul/ns/default/dc/dc2/svc/web"}
      !~ /SigningKeyID $(signer)

    # The secondary replicates intentions, and forwards its writes.
    PUT /v1/connect/intentions/exact?source=a&destination=b {"Action":"deny"}
    GET /v1/connect/intentions/exact?source=*&destination=b
      < 404
    GET /v1/connect/intentions?dc=dc1
      let hash /0/Hash
    within 5s GET /v1/connect/intentions
      == /*/Hash ["$(hash)"]

    # A new key or key type rotates the root. Each old root stays, and cross-signs its successor.
    on nodes
    var count 1
    define rotates
      configure $(1)
      var count $(add $(count) | 1)
      chain $(add $(count) | 1)
      GET $(ca)/roots
        == /Roots/*/Active [$(times $(add $(count) | -1) | false,)true]
        = /Roots/$(add $(count) | -1) {"ExternalTrustDomain":"$(id)",$(2)}
        let active /ActiveRootID
      configure $(1),"LeafCertTTL":"2h"
      GET $(ca)/roots
        == /ActiveRootID $(active)
    end
    for bits 224 | 384 | 521
      rotates "PrivateKeyType":"ec","PrivateKeyBits":"$(bits)" | "PrivateKeyType":"ec","PrivateKeyBits":$(bits)
    end
    rotates "PrivateKeyType":"rsa" | "PrivateKeyType":"rsa","PrivateKeyBits":2048
    rotates "PrivateKeyType":"rsa","PrivateKeyBits":4096 | "PrivateKeyBits":4096
    rotates "PrivateKey":$(json $(key)),"RootCert":$(json $(cert)) | "RootCert":$(json $(cert))
    rotates "PrivateKey":$(json $(new-key)) | "PrivateKeyBits":256
    rotates "RootCertTTL":"876000h" | "PrivateKeyBits":256
    on dc2-n1
    within 30s chain 10
      == /RootID $(active)
    GET $(ca)/roots
      == /Roots/*/Name [$(times 9 | "Consul CA Root Cert" | ,)]

    # Without the primary, a secondary signs, and accepts the settings that need no new intermediate.
    kill n1
    configure "LeafCertTTL":"5h"
    refused "IntermediateCertTTL":"500h" | primary datacenter dc1 is unreachable
    chain 10
    start n1
    ready
    within 30s configure "IntermediateCertTTL":"500h"
    GET /v1/agent/metrics?format=prometheus
      ~ . ca_intermediate_expiry_seconds 1\.?(799|8)

    # The 33rd root must be forced, which keeps two roots and no cross-signed certificate.
    on nodes
    repeat 23
      configure "PrivateKey":$(json $(new-key))
    end
    refused $() | 32 roots may still have valid leaves
    configure $() | ,"ForceWithoutCrossSigning":true
    chain 2
    GET $(ca)/roots
      == /Roots/*/Active [false,true]
    configure "PrivateKeyBits":384 | ,"force_without_cross_signing":true
    GET $(ca)/configuration
      == /ForceWithoutCrossSigning true
    chain 2
      let forced /RootID

    # The secondary keeps the roots under which it has signed.
    on dc2-n1
    within 30s GET $(ca)/roots
      == /ActiveRootID $(forced)
      ~ /Roots/*/ID $(first).*$(active)
      len /Roots 5 7

    # Returning to an earlier root drops the cross-signed certificate that led to it.
    on nodes
    configure "PrivateKey":$(json $(key)),"RootCert":$(json $(cert)) | ,"ForceWithoutCrossSigning":true
    configure
    configure "PrivateKey":$(json $(key)),"RootCert":$(json $(cert))
    chain 3
      let active /RootID

    # A datacenter with its own CA that becomes a secondary adopts the primary's trust domain, and cross-signs its root.
    on dc3-n1
    chain 2
      !~ /ServiceURI $(id)
      let own /RootID
    stop dc3-n1
    set dc3-n1 primary_datacenter dc1
    start dc3-n1
    ready
    within 40s chain 4
      = . {"RootID":"$(active)","ServiceURI":"spiffe://$(id).consul/ns/default/dc/dc3/svc/web"}
    GET /v1/agent/metrics?format=prometheus
      let failures . \nkonsul_mesh_ca_failures_total (\d+)
    sleep 6s
    GET /v1/agent/metrics?format=prometheus
      ~ . ca_failures_total $(failures)\n
    chain 4
    GET $(ca)/roots
      = /Roots/0 {"ID":"$(own)","Active":false}
    POST $(ca)/sign {"Service":"web","CSR":"x","DNSNames":["server.dc1.consul"]}
      < 400 reserved for the servers of dc1
