# Import of Consul's snapshots: converted, skipped and refused records (docs/guides/from-consul.md, docs/internals/formats/archive.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-snapshot-consul, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    var id 11111111-2222-3333-4444-55555555555
    var index 5000
    # Appends a record: TYPE IN HEXADECIMAL | JSON
    define record
      var state $(state)$(hex $(1))$(msgpack $(2))
    end
    define reset
      var state $(msgpack {"LastIndex":$(index)})
      record 11 | {"AccessorID":"$(id)0","SecretID":"$(root)","Policies":[{"ID":"00000000-0000-0000-0000-000000000001"}]}
    end
    # A config entry is a byte string with the kind and a request. The padding gives it a fixed length.
    define entry
      var state $(state)$(hex 16c50200)$(slice 0 | 512 | $(msgpack "$(1)")$(msgpack {"Entry":$(2)})$(times 512 | x))
    end
    define restore
      var meta {"Version":1,"ID":"x","Index":$(index),"Term":2,"Configuration":{},"ConfigurationIndex":1,"Size":$(size $(state))}
      var sums $(sha256 $(meta))  meta.json$(hex 0a)$(sha256 $(state))  state.bin
      PUT /v1/snapshot$(2) $(gzip $(tar meta.json | $(meta))$(tar state.bin | $(state))$(tar SHA256SUMS | $(sums))$(times 1024 | $(hex 00)))
        < $(1)
      reset
    end
    define node
      record 00 | {"Node":"ext","ID":"$(id)1","Address":"$(mock)","NodeMeta":{"rack":"r1"},$(1)}
    end
    define intention
      record 0c | {"ID":"$(id)$(1)","SourceName":"$(2)","DestinationName":"$(3)","Action":"$(4)"$(5)}
    end
    reset

    # The catalog, sessions, keys and queries.
    node "Service":null,"Check":null,"Partition":"default","PeerName":""
    node "Service":{"ID":"w1","Service":"web","Port":80,"Tags":["a"],"Connect":{"Native":false,"SidecarService":null},
      ... "Proxy":{"DestinationServiceName":"","LocalServicePort":0,"Config":{},"Upstreams":null,"Expose":{"Checks":false}}}
    node "Service":{"Service":"side","Kind":"connect-proxy","Port":81,"Proxy":{"DestinationServiceName":"web",
      ... "Config":{"zero":0,"all":[-3,1.5,true,{"$hex":"ca40200000"},{"$hex":"ca7f800000"}]}}}
    node "Service":{"ID":"consul","Service":"consul"}
    node "Service":{"Service":"shop","Namespace":"Team"}
    node "Service":{"Service":"remote","PeerName":"p"}
    for service w1 | consul | remote
      node "Check":{"Node":"ext","CheckID":"on-$(service)","Name":"c","Status":"passing","ServiceID":"$(service)"}
    end
    node "Check":{"Node":"ext","CheckID":"on-shop","Name":"c","Status":"passing","ServiceID":"shop","Namespace":"team"}
    node "Check":{"Node":"ext","CheckID":"disk","Name":"c","Status":"warning","Namespace":"team"}
    for check null | {"Node":"gone","CheckID":"serfHealth","Name":"c","Status":"critical"}
      record 00 | {"Node":"gone","ID":"$(id)2","Address":"$(mock)","Check":$(check)}
    end
    record 00 | {"Node":"unknown","Service":{"Service":"orphan"}}
    var session "ID":"$(id)1","Name":"s","Node":"ext","LockDelay":7000000000,"Behavior":"delete",
      ... "TTL":"1h","NodeChecks":["disk"],"ServiceChecks":[{"ID":"on-w1"}]
    record 03 | {$(session)}
    record 03 | {"ID":"$(id)2","Node":"ext","Checks":["on-remote"]}
    record 03 | {"ID":"$(id)3","Node":"unknown"}
    record 03 | {"ID":"$(id)4","Node":"ext","NodeChecks":["disk"],"Namespace":"team"}
    record 02 | {"Key":"a","Value":{"$hex":"c40200ff"},"Flags":18446744073709551615,"Session":"$(id)1","LockIndex":4}
    record 82 | {"Key":"b","Value":null,"Session":"$(id)2","LockIndex":4}
    record 02 | {"Key":"c","Value":"scoped","Session":"$(id)4","Namespace":"team"}
    record 02 | {"Key":"$(times 511 | k)","Deep":$(times 23 | [)$(times 23 | ])}
    for fields "Key":"$(times 512 | k)" | "Key":"" | "Key":"d","Partition":"p" | "Key":"e","Flags":"x" | "Key":"f","Namespace":"no good"
      record 02 | {$(fields)}
    end
    record 07 | {"ID":"$(id)1","Name":"q1","Session":"$(id)1","Service":{"Service":"web"}}
    record 07 | {"ID":"$(id)2","Name":"q2","Session":"$(id)2","Service":{"Service":"web"}}
    record 07 | {"ID":"$(id)3","Name":"q3","Service":{"Service":"web","Failover":{"Targets":[{"Datacenter":"dc2"}]}}}
    record 09 | {"Extensions":[{"$hex":"c8000101c1"},{"$hex":"c90000000101c1"},{"$hex":"d401c1"}]}
    record 05 | {"Index":193}
    record 63 | "unknown"

    # ACL objects. A time is in Go's binary form, or a MessagePack timestamp.
    var go {"$hex":"af010000000edce5e80000000005ffff"}
    record 13 | {"ID":"$(id)1","Name":"read","Rules":"key \"a\" { policy = \"read\" }"}
    record 13 | {"ID":"00000000-0000-0000-0000-000000000001","Name":"global-management"}
    record 17 | {"ID":"$(id)2","Name":"reader","Policies":[{"ID":"$(id)1"}]}
    record 11 | {"AccessorID":"$(id)3","SecretID":"$(id)4","Roles":[{"ID":"$(id)2"}],"CreateTime":$(go),"ExpirationTime":null}
    record 11 | {"AccessorID":"$(id)5","SecretID":"$(id)6","Type":"client","Rules":"operator = \"read\""}
    record 11 | {"AccessorID":"$(id)7","SecretID":"$(id)8","ExpirationTime":$(go)}

    # Old intentions merge by destination: an exact namespace wins, then deny. A config entry supersedes them.
    intention 1 | web | db | allow
    intention 2 | WEB | db | deny | ,"Description":"d","Meta":{"k":"v"},"CreatedAt":{"$hex":"d6ff6553f100"},"UpdatedAt":{"$hex":"d7ff000000146553f100"}
    intention 3 | * | * | deny | ,"SourceNS":"*"
    intention 4 | * | * | deny | ,"DestinationNS":"*"
    intention 5 | * | * | allow | ,"SourceNS":"default","CreatedAt":{"$hex":"c70cff00000007000000006553f100"},"UpdatedAt":null
    intention 6 | x | db | allow | ,"SourceNS":"team"
    intention 7 | y | db | allow | ,"DestinationNS":"team"
    intention 8 | z | db | allow
    intention 9 | old | shop | allow
    entry service-intentions | {"Name":"shop","Sources":[{"Name":"new","Action":"deny","LegacyID":"$(id)a",
      ... "LegacyCreateTime":{"$hex":"b0020000000edce5e80000000005000001"}},
      ... {"Name":"a","Peer":"p","Action":"deny"},{"Name":"b","Namespace":"n","Action":"deny"},{"Name":"c","Partition":"p"},{"Name":"d","SamenessGroup":"g"},null]}
    entry service-intentions | {"Name":"foreign","Sources":[{"Name":"a","Partition":"p"}]}
    entry service-intentions | {"Name":"scoped","Namespace":"team","Sources":[{"Name":"a","Action":"allow"}]}
    entry service-defaults | {"Name":"web","Protocol":"http","Unknown":1}
    entry service-defaults | {"$hex":"a881a44e616d65a178"}
    entry service-defaults | {"Name":"bad","MeshGateway":1}
    entry api-gateway | {"Name":"g"}

    # A CA after one rotation.
    var uri spiffe://$(id)c.consul
    define ca-root
      echo $(1)
        let root-id . \|256\|([\w:]+)
      record 0d | {"ID":"$(root-id)","Name":"n","ExternalTrustDomain":"$(id)c","NotBefore":$(go),"NotAfter":$(go),"RootCert":$(json $(1) ),$(3)}
      record 0e | {"ID":"$(4)","PrivateKey":$(json $(2)),"RootCert":$(json $(1))}
    end
    var old-key $(new-key)
    var key $(new-key)
    var old $(sign-ca $(uri) | 9000h | $(old-key))
    var cert $(sign-ca $(uri) | 9000h | $(key))
    var bridge $(cross-sign $(old) | $(old-key) | $(cert))
    ca-root $(old) | $(old-key) | "Active":false | z
    ca-root $(cert) | $(key) | "Active":true,"IntermediateCerts":[$(json $(bridge) )] | a
    record 0f | {"Provider":"consul","Config":{"LeafCertTTL":"5h"}}
    restore 200

    # A malformed record fails the restore, as does one whose loss would allow more than Consul did.
    define refused
      record $(1) | $(2)
      restore 400 $(3)
    end
    refused 02 | {"$hex":"c1"} | record 2 (KVS) of Consul's snapshot cannot be imported: malformed MessagePack
    refused 02 | {"$hex":"cd01"} | ends within record 2
    refused 09 | $(times 25 | [)$(times 25 | ]) | 24 levels
    refused 13 | {"ID":"$(id)1","Name":"p","Rules":"nonsense {"} | (ACLPolicy)
    refused 11 | {"AccessorID":"00000000-0000-0000-0000-000000000002","CreateTime":"x"} | a time has an unknown form
    refused 0c | 1 | it is not an object
    refused 0c | {"SourceName":"a","DestinationName":"b"} | Action
    refused 0d | {"ID":"a","NotBefore":$(go),"NotAfter":$(go)} | has no certificate
    refused 0d | {"RootCert":"a","NotBefore":$(go),"NotAfter":$(go)} | has no valid ID
    refused 0e | {"ID":1} | (ConnectCAProviderState)
    refused 0f | {"Provider":1} | (ConnectCAConfig)
    refused 16 | "" | malformed MessagePack
    for type 17 | 19
      refused $(type) | 1 | cannot be imported
    end
    define refused-entry
      entry $(1) | $(2)
      restore 400 $(3)
    end
    refused-entry service-intentions | {"Name":"a","JWT":{"Providers":[{"Name":""}]},"Sources":[{"Name":"b","Action":"allow"}]} | JWT
    refused-entry mesh | null | it has no entry
    refused-entry mesh | {"TLS":{"Incoming":{"TLSMinVersion":"TLSv1_3","TLSMaxVersion":"TLSv1_2"}}} | TLS
    refused-entry service-intentions | {"Name":"a","Sources":[{"Name":"b"}]} | Action
    refused-entry service-intentions | {"Name":"a","Sources":[{"Name":"*","Namespace":"*"}]} | wildcard namespace
    refused-entry service-intentions | {"Name":"*","Namespace":"*","Sources":[{"Name":"b"}]} | wildcard namespace
    define inconsistent
      node "Check":null
      record 03 | {"ID":"$(1)","Node":"ext"}
      record 02 | {"Key":"k","Session":"short"}
      restore 500 $(2)
    end
    inconsistent short | held by what is no session
    inconsistent other | row "other" of table
    var index 4503599627370497
    restore 500 a snapshot of a cluster at index
    var index 5000
    disturb

    # Indexes continue above those of the source.
    GET /v1/kv/?recurse
      = . [{"Key":"a","Value":"AP8=","Flags":18446744073709551615,"Session":"$(id)1","LockIndex":5},{"Key":"b","Session":null,"LockIndex":4},{}]
      range /0/CreateIndex 1073746824 1073747000
      let at /0/CreateIndex
    GET /v1/kv/missing
      < 404
      range @X-Consul-Index $(at) 2e9

    # Restoring the cluster's own snapshot does not raise them again.
    GET /v1/snapshot
      range @X-Consul-Index $(at) 2e9
      let own .
    PUT /v1/snapshot $(own)
    GET /v1/kv/a
      == /0/ModifyIndex $(at)

    # The imported records have their fields, and the skipped ones are absent.
    GET /v1/kv/c?ns=team
      = . [{"Value":"$(base64 scoped)","Session":"$(id)4"}]
    GET /v1/catalog/node/ext
      = /Node {"ID":"$(id)1","Address":"$(mock)","Meta":{"rack":"r1"}}
      = /Services/* [{"ID":"side"},{"ID":"w1","Port":80,"Tags":["a"],"Weights":{"Passing":1}}]
      == /Services/side/Proxy/Config {"zero":0,"all":[-3,1.5,true,2.5,null]}
    GET /v1/health/node/ext
      <> /*/CheckID ["disk","on-w1"]
    GET /v1/health/node/ext?ns=team
      <> /*/CheckID ["disk","on-shop"]
    GET /v1/catalog/node/gone
      == /Node/ID ""
    GET /v1/health/node/gone
      = . [{"CheckID":"serfHealth","Status":"critical"}]
    GET /v1/session/list
      = . [{$(session)}]
    GET /v1/query
      = . [{"Name":"q1"},{"Name":"q3","Service":{"Failover":{"Targets":[{"Datacenter":"dc2"}]}}}]
    GET /v1/acl/token/$(id)3
      == /CreateTime 2023-11-14T22:13:20.000000005Z
    as $(id)4
    GET /v1/kv/a
    for n 6 | 8
      as $(id)$(n)
      GET /v1/kv/a
        < 403 ACL not found
    end
    as $(root)
    PUT /v1/acl/bootstrap
      < 403 no longer allowed
    for source peer:p/a | n/b
      GET /v1/connect/intentions/exact?source=$(source)&destination=shop
        == /Action deny
    end
    GET /v1/connect/intentions?filter=ID+!=+%22%22
      == /*/ID ["$(id)2","$(id)a","$(id)8","$(id)5"]
      = /0 {"Action":"deny","Description":"d","Meta":{"k":"v"},"CreatedAt":"2023-11-14T22:13:20Z","UpdatedAt":"2023-11-14T22:13:20.000000005Z"}
      == /1/CreatedAt 2023-11-14T22:13:20.000000005Z
      == /3/CreatedAt 2023-11-14T22:13:20.000000007Z
    GET /v1/config/service-defaults
      = . [{"Name":"web","Protocol":"http"},{"Name":"x"}]

    # The CA signs under the imported root, and the old one stays trusted.
    define sign
      POST /v1/connect/ca/sign {"Service":"web","CSR":$(json $(csr $(new-key)))}
        == /ServiceURI $(uri)/ns/default/dc/dc1/svc/web
        let chain /CertPEM
      echo $(chain).
        < 200 $(1).
      GET /v1/connect/ca/roots
    end
    sign $(bridge)
      <> /Roots [{"RootCert":$(json $(old)),"NotAfter":"2023-11-14T22:13:20.000000005Z"},{"ID":"$(root-id)","Active":true}]
    GET /v1/connect/ca/configuration
      == /Config {"LeafCertTTL":"5h"}

    # A secondary's snapshot has only the key of its intermediate, which cross-signs a new root.
    var signer $(sign-ca $(uri) | 900h | $(key) | $(cert) | $(csr $(old-key)))
    ca-root $(cert) | $() | "Active":true | a
    record 0e | {"ID":"b","PrivateKey":$(json $(old-key)),"IntermediateCert":$(json $(signer))}
    record 0e | {"ID":"c","PrivateKey":$(json $(old-key)),"IntermediateCert":$(json $(old))}
    record 0f | {"Provider":"consul"}
    restore 200
    within 10s sign $(signer)
      == /Roots/*/Active [false,true]

    # A generated root past half of its lifetime is replaced. One that expired over two hours ago is removed.
    ca-root $(sign-ca $(uri) | -121m | $(old-key)) | $(old-key) | "Active":false | a
    var expired $(root-id)
    ca-root $(sign-ca $(uri) | -110m | $(old-key)) | $(old-key) | "Active":false | b
    ca-root $(replace $(sign-ca $(uri) | 100h | $(key)) | $(unix -1m) | $(unix -102h)) | $(key) | "Active":true | c
    record 0f | {"Provider":"consul"}
    restore 200
    sign
      == /Roots/*/Active [false,false,true]
      !~ /Roots/*/ID $(expired)

    # An unsupported provider signs nothing until it is replaced by force.
    ca-root $(cert) | $() | "Active":true | a
    record 0f | {"Provider":"aws-pca"}
    restore 200
    GET /v1/agent/connect/ca/leaf/web
      < 500 unknown CA provider
    PUT /v1/connect/ca/configuration {"Provider":"consul"}
      < 500 its key is not available
    PUT /v1/connect/ca/configuration {"Provider":"consul","ForceWithoutCrossSigning":true}
    sign
      == /Roots/*/Active [false,true]
