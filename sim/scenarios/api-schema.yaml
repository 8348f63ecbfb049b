# Versions, permissions and enforcement of KV schemas (docs/reference/api/schemas.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-schema, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all prometheus_retention_time 1m
    set n3 feature_level_max 8
    var app /v1/schema?prefix=app/

    # The later additions to the dialect need feature level 9.
    within 5s PUT $(app)&dry-run {"$schema":"http://json-schema.org/draft-07/schema","$id":"r","x-a":1,"pattern":"a","$anchor":"a",
    ... "items":{"$ref":"#"},"not":{"$id":"#n"}}
    for form "other":1 | "pattern":"\\u0041" | "additionalItems":true | "$dynamicAnchor":"a" | "not":{"$id":"n"} | "$ref":"#/x-a","x-a":{}
    ... | "$schema":"json-schema.org/schema" | "$schema":"json-schema.org/draft-04/schema" | "$id":"r","items":{"$ref":"r"}
    ... | "$id":"#a","not":{"$id":"#a"} | "$id":"#a","$anchor":"a" | "$schema":"json-schema.org/draft-07/schema","items":{"$ref":"#","const":1}
      PUT $(app) {$(form)}
        < 409 level 9
    end

    # Existing values must be valid unless the change is forced. Folder keys are exempt while empty.
    PUT /v1/kv/app/
    PUT /v1/kv/app/a 1
    PUT /v1/kv/app/b 10
    PUT $(app) {"maximum":9}
      < 409 key "app/b" does not satisfy version 1 of the schema for prefix "app/": must be at most 9
    PUT $(app)&force=false {"maximum":9}
      < 409
    PUT $(app)&force=0 {"maximum":9}
      < 409
    PUT $(app)&force=off {"maximum":9}
      < 400 Invalid value for force
    PUT $(app)&force&dry-run {"maximum":9}
      == /Violations/*/Key ["app/b"]
    PUT $(app)&cas=1 {}
      < 409 there is no schema
    GET $(app)
      < 404 There is no schema for prefix "app/"
      let index @X-Consul-Index
    open one GET $(app)&index=$(index)
    open all GET /v1/schemas?index=$(index)
    receive all
      < 0 pending
    for change force&cas=0 {"maximum":9} | cas=1 { "maximum": 9.0 } | force {"maximum":9}
      PUT $(app)&$(change)
        = . {"Prefix":"app/","Version":1,"OldestVersion":1,"Schema":$(json {"maximum":9})}
        == /Violations [{"Key":"app/b","Prefix":"app/","Version":1,"Field":"","Reason":"must be at most 9"}]
    end
    receive one
      let index @X-Consul-Index
      = . {"CreateIndex":$(index),"ModifyIndex":$(index)}
    receive all
      == /*/Prefix ["app/"]
    PUT $(app)&dry-run true
      = . {"Version":2,"Schema":"true"}
    for method PUT | DELETE
      open c $(method) $(app)&cas=2 {}
      receive c
        < 409 the schema is at version 1
    end

    # Every write must satisfy each matching prefix.
    for prefix ap0 | app/m | app/n | app/nz
      PUT /v1/schema?prefix=$(prefix) {"multipleOf":2,"items":false}
    end
    PUT /v1/session/create {"NodeChecks":[]}
      let session /ID
    disturb
    for target a 10 | new?cas=0 10 | a?acquire=$(session) 10 | a?release=$(session) 10 | a | dir/ 10 | n 1
      PUT /v1/kv/app/$(target)
        < 400 Schema violation: key "app/
    end
    PUT /v1/kv/app/n1 11
      < 400
      ~ . ^Schema violation: .*"app/": must be at most 9\nSchema violation: .*"app/n": must be a multiple of 2$
    PUT /v1/schema/check/app/nz [$(times 15 | 1 | ,)]
      len /Violations 20
    PUT /v1/txn [{"KV":{"Verb":"delete","Key":"app/a"}},{"Session":{"Verb":"delete","Session":{"ID":"$(session)"}}},
    ... {"KV":{"Verb":"set","Key":"app/c","Value":"MQ=="}},{"KV":{"Verb":"cas","Key":"app/n","Value":"$(base64 [1])"}}]
      < 409 /0: is not allowed
      == /Errors/*/OpIndex [3]
    GET /v1/kv/app/?recurse
      == /*/Value [null,"MQ==","MTA="]
    PUT /v1/txn [{"KV":{"Verb":"set","Key":"app/o","Value":"MQ=="}}]
    repeat 5
      on n1
      PUT /v1/kv/app/large "$(times 17000 | a)"
    end
    PUT /v1/kv/app/a x
      < 400
    GET /v1/agent/metrics?format=prometheus
      ~ . schema_checks_total\{result="valid"\} [56]\n
      ~ . schema_checks_total\{result="invalid"\} [1-9]
    on nodes

    # Earlier versions are kept up to 15, and up to 448 KiB.
    repeat 17
      PUT /v1/schema?prefix=v {"const":$(i)}
    end
    for version 2 | 16 | 17
      GET /v1/schema?prefix=v&version=$(version)
        = . {"Version":$(version),"OldestVersion":2,"Schema":$(json {"const":$(version)})}
    end
    for version 1 | 18
      GET /v1/schema?prefix=v&version=$(version)
        < 404 has versions 2 to 17
    end
    repeat 9
      PUT /v1/schema?prefix=v {"title":"$(i)$(times 65523 | a)"}
    end
    GET /v1/schema?prefix=v
      = . {"Version":26,"OldestVersion":19}
    DELETE /v1/schema?prefix=v&cas=26
    DELETE /v1/schema?prefix=v&cas=26
      == . true
    PUT /v1/schema?prefix=v {}
      == /Version 1

    # Limits.
    PUT $(app) $(times 65537 | a)
      < 413 the limit is 65536
    PUT /v1/schema?prefix=$(times 256 | p) false
    PUT /v1/kv/$(times 300 | p) 1
      < 400 is not allowed
    PUT /v1/schema?prefix=$(times 257 | p) false
      < 400 at most 256 bytes
    PUT /v1/schema {}
      < 400 Missing prefix
    PUT /v1/schema/check/ 1
      < 400 Missing key name

    # A change needs write access to the whole prefix, and operator:write or acl:write.
    token writer key_prefix "app/n" { policy = "write" }
    as $(writer)
    GET /v1/schemas
      == /*/Prefix ["app/n","app/nz"]
    GET $(app)
      < 403 key:read
    PUT /v1/schema/check/app/a 1
      < 403 key:write
    DELETE $(app)n
      < 403 operator:write
    for right operator | acl
      as $(root)
      token $(right) $(right) = "write" key_prefix "app/" { policy = "write" } key "app/a" { policy = "read" }
        let secret /SecretID
      as $(secret)
      PUT $(app)n {}
      PUT $(app) {}
        < 403 key:write
    end

    # A namespace has its own schemas.
    as $(root)
    PUT /v1/namespace {"Name":"team"}
    PUT /v1/kv/app/a?ns=team 10
    PUT /v1/schema?prefix=&ns=team {"minimum":10}
    PUT /v1/kv/app/a?ns=team 2
      < 400 at least 10
    PUT /v1/kv/app/a 2

    # A namespace has up to 256 schemas.
    on leader
    repeat 255
      PUT /v1/schema?prefix=$(i)/&ns=team {}
    end
    PUT /v1/schema?prefix=more&ns=team {}
      < 409 already has 256 schemas
    PUT /v1/txn?ns=team [$(times 21 | {"KV":{"Verb":"set","Key":"1/#","Value":"MTA="}} | ,)]
    PUT /v1/schema?prefix=1/&ns=team&force false
      len /Violations 20
