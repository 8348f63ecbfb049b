# KV reads, writes, search, secret prefixes and change streams (docs/reference/api/kv.md, stream.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-kv, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all streams.piece_bytes 1000
    define write
      PUT /v1/kv/$(1)
        == . $(2)
    end
    define refused
      PUT /v1/kv/$(1)
        < $(2)
    end
    token reader key_prefix "" { policy = "read" } key_prefix "a/h" { policy = "deny" }
      let policy /Policies/0/ID
    PUT /v1/namespace {"Name":"team"}

    # Only a change of the value or the flags moves the index.
    GET /v1/kv/?keys
      == . []
    GET /v1/kv/a/k
      < 404
      range @X-Consul-Index 1
    write a/k?cas=1 x | false
    write a/k?cas=0 v | true
    GET /v1/kv/a/k
      let created @X-Consul-Index
    open key GET /v1/kv/a/k?index=$(created)
    write a/k v | true
    write a/k?cas=0 x | false
    receive key
      < 0 pending
    write a/k?cas=$(created)&flags=18446744073709551615 v | true
    receive key
      let index @X-Consul-Index
      == . [{"Key":"a/k","Value":"dg==","Flags":18446744073709551615,"LockIndex":0,"CreateIndex":$(created),"ModifyIndex":$(index)}]
    DELETE /v1/kv/a/k?cas=$(created)
      == . false
    GET /v1/kv/a/k?raw
      == . v
      == @Content-Type text/plain
      == @X-Content-Type-Options nosniff
      == @Content-Security-Policy sandbox
    open tree GET /v1/kv/a/?recurse&index=$(index)
    receive tree
      < 0 pending
    DELETE /v1/kv/a/k?cas=$(index)
    receive tree
      < 404
      let deleted @X-Consul-Index
    GET /v1/kv/a/k
      < 404
      range @X-Consul-Index $(deleted)
    DELETE /v1/kv/a/k?cas=1
      == . true

    # Invalid requests and limits.
    write $(times 511 | k) $(times 524288 | v) | true
    DELETE /v1/kv/k?recurse
    refused k $(times 524289 | v) | 413 too large
    refused $(times 512 | k) | 400 (512 bytes) too long
    refused ?flags=x | 400 Missing key name
    refused k?flags=-1 | 400 invalid syntax
    refused k?cas=0&release=x | 400 Conflicting flags
    DELETE /v1/kv/?recurse&cas=1
      < 400 Conflicting flags
    DELETE /v1/kv/
      < 400 Missing key name
    GET /v1/kv/
      < 400 Missing key name
    GET /v1/kv/k?keys
      < 404

    # Lists are sorted, and omit the keys that the token cannot read.
    var euros $(times 13 | $(hex e282ac))
    for pair a/d/2 | a/d/1 a NEEDLE. | a/hidden needle | a/needle x | b/ $(hex e282ac)$(euros)needle$(euros)$(hex e282ac) | c $(times 99 | x)!$(times 99 | y)
      write $(pair) | true
    end
    write a/t?ns=team needle | true
    disturb
    GET /v1/kv/a/?keys&recurse&seperator=/
      == . ["a/d/","a/hidden","a/needle"]
    GET /v1/kv/a/t?recurse&ns=*
      = . [{"Key":"a/t","Namespace":"team"}]
    as $(reader)
    GET /v1/kv/a/?keys&separator=ee&pretty
      ~ . ^\[\n {4}"a/d/1",\n {4}"a/d/2",\n {4}"a/nee"\n\]\n$
    GET /v1/kv/a/?recurse&raw
      = . [{"Key":"a/d/1"},{"Key":"a/d/2","Value":null},{"Value":"eA=="}]
      ~ @X-Consul-Results-Filtered-By-ACLs true
      let index /0/ModifyIndex
    GET /v1/kv/a/h?recurse
      < 404
    GET /v1/kv/a/hidden
      < 403 key:read
    refused c | 403 key:write

    # Search finds literal text, and shows up to 40 bytes of whole characters on each side.
    define finds
      GET /v1/search/kv?q=$(1)
        == /Items/*/Key [$(2)]
    end
    finds needle&limit=2 | "a/d/1","a/needle"
      == /Items/0 {"Key":"a/d/1","Size":9,"ModifyIndex":$(index),"InKey":false,"InValue":true,"Before":"a ","Match":"NEEDLE","After":"."}
      = /Items/1 {"InKey":true,"InValue":false,"Match":"","After":""}
      let next /Next
    finds needle&cursor=$(next) | "b/"
      = . {"Items":[{"Before":"$(euros)","After":"$(euros)"}],"Next":""}
    finds ! | "c"
      = /Items/0 {"Before":"$(times 40 | x)","After":"$(times 40 | y)"}
    finds needle&in=keys | "a/needle"
    finds needle&in=values&case | "b/"
    finds .&prefix=a/d/ | "a/d/1"
    finds $(times 256 | q)
    finds $(times 256 | q)&pretty
      ~ . "Items": \[\],
    for query q= | q=$(times 257 | q) | q=%ff | in=all&q=x
      GET /v1/search/kv?$(query)
        < 400 Invalid $(slice 0 | 1 | $(query))
    end

    # Values below a secret prefix are searched only on request.
    as $(root)
    for prefix a/d | a/d/0 | a/h
      write konsul/secret-prefixes/$(prefix) | true
    end
    finds needle | "a/needle","b/"
    finds needle&reveal&prefix=a/d | "a/d/1"
    finds needle&ns=team | "a/t"
    GET /v1/secret-prefixes
      == . ["a/d","a/h"]
    GET /v1/secret-prefixes
      > X-Consul-Token: $(reader)
      == . ["a/d"]

    # Responses escape control and HTML characters, and replace each byte that is not UTF-8. Arguments: BYTES | JSON
    define shown
      write text <$(hex $(1)) | true
      GET /v1/search/kv?q=%3C
        < 200 "Match":"\u003c","After":"$(2)"
    end
    shown 00 1f 20 09 0a 0d 22 5c 26 3e e280a8 e280a9 | \u0000\u001f \t\n\r\"\\\u0026\u003e\u2028\u2029
    var valid 7f c280 dfbf e0a080 ed9fbf efbfbf e18080 f0908080 f1808080 f3bfbfbf f48fbfbf
    shown $(valid) | $(hex $(valid))
    shown 80 c1bf c2c0 e09fbf eda080 e180c0 f08fbfbf f4908080 f5808080 f180c080 f18080c0 e180 | $(times 36 | \ufffd)
    shown c27f | \ufffd$(hex 7f)

    # A stream sends the readable state, then one event for each command that changes it.
    as $(reader)
    open s h2 8500 GET /v1/stream?prefix=c&prefix=a/&prefix=a/d&table=kv
    receive s
      == lines/*/Pairs/*/Key [["a/d/1","a/d/2","a/needle","c"]]
      let start . event: state\nid: (\d+)
    as $(root)
    open team h2 8500 GET /v1/stream?ns=team
    receive team
      = lines [{"Pairs":[{"Key":"a/t","Namespace":"team"}]}]
    for pair a/hidden 1 | b/ 1 | c 1 | c 2
      write $(pair) | true
    end
    DELETE /v1/kv/a/?recurse
    receive s
      let index lines/2/Index
      = lines/*/Changes [[{"Op":"put","Pair":{"Key":"c","Value":"MQ=="}}],[{"Op":"put"}],[{"Key":"a/d/1"},{"Key":"a/d/2"},{"Key":"a/needle"}]]
      == lines/2/Changes/0 {"Op":"delete","Key":"a/d/1","Index":$(index)}
      len lines/2 2
      ~ . event: change\nid: $(index)\n
    DELETE /v1/kv/a/t?ns=team
    receive team
      = lines [{"Changes":[{"Op":"delete","Namespace":"team"}]}]
    receive s 11s
      ~ . ^event: progress\nid: \d+\ndata: \{"Index":\d+\}\n\n$
      range lines/0/Index $(add $(index) | 1) 1e18
    open resumed h2 8500 GET /v1/stream?prefix=c&index=$(start)
    receive resumed
      == lines/*/Changes/*/Pair/Value [["MQ=="],["Mg=="]]
    open latest h2 8500 GET /v1/stream?prefix=c&coalesce&index=1
      > Last-Event-ID: $(start)
    receive latest
      == lines/*/Changes/*/Pair/Value [["Mg=="]]
    GET /v1/stream?index=99999999
      < 410 ahead of this cluster
    open ahead h2 8500 GET /v1/stream?index=99999999&stale
    receive ahead
      == lines []
    GET /v1/stream?table=x
      < 400 Unknown table "x"

    # Only the last part of a split event has an ID, even if it has no readable key.
    PUT /v1/txn [$(times 2 | {"KV":{"Verb":"set","Key":"a/#","Value":"$(times 1400 | A)"}},){"KV":{"Verb":"set","Key":"a/h"}}]
    receive s
      == lines/*/More [true,true,null]
      !~ . id:.*More
    repeat 17
      on leader
      open parts h2 8500 GET /v1/stream?prefix=a/
      receive parts 100ms
        == lines/*/Pairs/*/Key [["a/1"],["a/2"],["a/h"]]
        == lines/*/More [true,true,null]
      close parts
    end

    # Over 1,024 marks make all keys secret. A tree of over 4,096 keys is deleted as a range, with its locks.
    define fill
      repeat $(1)
        PUT /v1/txn [$(times 128 | {"KV":{"Verb":"set","Key":"konsul/$(2)$(i)-#/"}} | ,)]
      end
    end
    DELETE /v1/kv/konsul/?recurse
    fill 8 | secret-prefixes/
    GET /v1/secret-prefixes
      len . 1024
    write konsul/secret-prefixes/x | true
    GET /v1/secret-prefixes
      == . [""]
    fill 24
    PUT /v1/session/create {"NodeChecks":[],"Behavior":"delete"}
      let session /ID
    write konsul/lock?acquire=$(session) | true
    write lock?acquire=$(session) | true
    open late h2 8500 GET /v1/stream?prefix=konsul/lock
    receive late
      let index lines/0/Index
    DELETE /v1/kv/konsul/?recurse
    receive late
      ~ . event: too-late
      let deleted lines/0/Oldest
      let closed @Closed
    GET /v1/kv/konsul/?keys
      < 404
      range @X-Consul-Index $(deleted)
    GET /v1/stream?index=$(index)
      ~ . event: too-late
    write konsul/lock | true
    PUT /v1/session/destroy/$(session)
    GET /v1/kv/konsul/lock
    GET /v1/kv/lock
      < 404

    # A stream cannot resume from before a change of its permissions, or from before a restore.
    PUT /v1/acl/policy/$(policy) {"Name":"reader"}
    GET /v1/stream?index=$(deleted)
      > X-Consul-Token: $(reader)
      < 410 permissions have changed
    GET /v1/snapshot
      let snapshot .
    PUT /v1/snapshot $(snapshot)
    GET /v1/stream?index=$(deleted)
      < 410 no longer known
