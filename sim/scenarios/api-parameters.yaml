# Common parameters, long lists, requests to another datacenter and address translation (docs/reference/api/blocking.md, docs/guides/federation.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-parameters, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set nodes translate_wan_addrs true
    define put
      PUT $(1)
        < $(2)
    end
    define get
      GET $(1)
        < $(2)
    end
    define watch
      GET $(1)
        let index @X-Consul-Index
      open watch GET $(1)&index=$(index)
      receive watch 50ms
        < 0 pending
    end

    # Malformed and conflicting parameters have Consul's errors.
    var k /v1/kv/k
    PUT $(k) v
    get $(k)?consistent&stale | 400 ?stale with ?consistent
    get $(k)?consistent&cached | 400 ?cached with ?consistent
    get $(k)?consistent&max_stale=1s | 400 ?stale with ?consistent
    get /v1/quota?consistent&stale | 400 conflicting
    get $(k)?max_stale=x | 400 Invalid max_stale value "x"
    get $(k)?wait=1 | 400 Invalid wait time
    get $(k)?index=%2B1 | 400 Invalid index
    put $(k)?flags= | 400 invalid syntax
    put $(k)?flags=18446744073709551616 | 400 value out of range
    put $(k)?cas=1&acquire=a%20b | 400 Conflicting flags: acquire=a+b&cas=1

    # Reads report their consistency. Without a positive wait, a query keeps blocking.
    on servers
    define mode
      GET $(k)?$(1)
        == @X-Consul-Effective-Consistency $(2)
        == @X-Consul-KnownLeader "true"
        == @X-Consul-Default-ACL-Policy deny
        == @X-Cache null
        == @Deprecation null
    end
    mode index=&wait=&max_stale= | leader
    mode consistent&max_stale=0s&index=0&wait=1h | consistent
    within 1s mode stale | stale
    within 1s mode max_stale=1h | stale
    GET /v1/catalog/nodes?cached
      == @X-Cache HIT
      == @Age "0"
    watch $(k)?wait=0s
    GET $(k)?index=$(index)&wait=320ms
      range elapsed 315 450
    on followers
    mode max_stale=1ns | leader
    on nodes

    # Long lists are complete, also when filtered, sorted, cached or concatenated.
    PUT /v1/namespace {"Name":"a"}
    token most key_prefix "" { policy = "read" } key "l/9" { policy = "deny" } node_prefix "" { policy = "read" } node "x9" { policy = "deny" }
      let most-id /AccessorID
    for ns default | a
      PUT /v1/txn?ns=$(ns) [$(times 9 | {"KV":{"Verb":"set","Key":"l/#","Value":"$(times 3000 | AAAA)"}} | ,)]
    end
    for dc dc1 | dc2
      PUT /v1/txn?dc=$(dc) [$(times 9 | {"Node":{"Verb":"set","Node":{"Node":"x#","Address":"10.9.0.#","TaggedAddresses":{"wan":"198.51.100.#"},
        ... "Meta":{"kind":"a:b",$(times 24 | "k#":"$(times 500 | v)" | ,)}}}} | ,)]
    end
    disturb
    GET /v1/kv/l/?recurse&ns=*
      len . 18
    on n1
    define long
      for path kv/l/?recurse | catalog/nodes?node-meta=kind:a:b | catalog/nodes?node-meta=kind:a:b&stale | catalog/nodes?near=n1&filter=x+in+Node
        GET /v1/$(path)
          len . $(1)
          == @X-Consul-Results-Filtered-By-ACLs $(2)
      end
    end
    long 9 | null
    as $(most)
    long 8 | "true"

    # A revocation ends the token's queries and streams.
    on nodes
    as $(most)
    watch $(k)?
    open stream h2 8500 GET /v1/stream?prefix=k
    receive stream
    as $(root)
    DELETE /v1/acl/token/$(most-id)
    receive watch
      < 403 ACL not found
    receive stream
      ~ . access-changed

    # Restarted servers rejoin the WAN pool in the background.
    for server n1 | n2 | n3
      on $(server)
      within 60s GET /v1/status/leader?dc=dc2
    end
    on nodes

    # Results from another datacenter have WAN addresses, where those are set.
    GET /v1/catalog/datacenters
      == . ["dc1","dc2"]
      == @X-Consul-Translate-Addresses "true"
    get $(k)?dc=none | 500 No path to datacenter
    define register
      PUT /v1/catalog/register?dc=dc2 {"Node":"x1","SkipNodeUpdate":true,"Service":{"ID":"$(1)","Service":"web","Tags":["t"],"Address":"10.8.0.1","Port":80,
        ... "Connect":{"Native":true},"TaggedAddresses":{$(2)}}}
    end
    within 10s register a | "wan":{"Address":"203.0.113.1","Port":443}
    watch /v1/health/service/web?dc=dc2
    register b | "wan":{"Address":"203.0.113.2"}
    receive watch 2s
      == /*/Service/Port [443,80]
    register c
    POST /v1/query {"Name":"q","Service":{"Service":"web","Failover":{"Datacenters":["dc2"]}}}
    define translated
      GET /v1/$(1)
        > Accept-Encoding: gzip
        <> $(2)Address ["203.0.113.1","203.0.113.2","10.8.0.1"]
        <> $(2)Port [443,80,80]
        ~ . "Address": ?"198.51.100.1"
    end
    translated catalog/service/web?dc=dc2&ns=* | /*/Service
    translated catalog/connect/web?dc=DC2&pretty | /*/Service
    translated catalog/node/x1?dc=dc2 | /Services/*/
    translated catalog/node-services/x1?dc=dc2&pretty | /Services/*/
    translated health/connect/web?dc=dc2&cached | /*/Service/
    translated query/q/execute | /Nodes/*/Service/
    GET /v1/catalog/nodes?dc=dc2&filter=x+in+Node&near=n1
      == /*/Address [$(times 9 | "198.51.100.#" | ,)]
    get /v1/catalog/node/none?dc=dc2 | 200 null
    PUT /v1/kv/text?dc=dc2 not JSON
    get /v1/kv/text?raw&dc=dc2 | 200 not JSON
    get /v1/catalog/nodes?dc=dc2&index=x | 400 Invalid index
    for dc DC1 | $()
      GET /v1/catalog/node/x1?dc=$(dc)
        == /Node/Address 10.9.0.1
    end
    on dc2-n1
    within 10s GET /v1/catalog/node/x1?dc=dc1
      == /Node/Address 10.9.0.1
      == @X-Consul-Translate-Addresses null

    # The WAN pool has only servers. A lost datacenter fails requests until it returns.
    GET /v1/agent/members?wan=1
      <> /*/Name ["n1.dc1","n2.dc1","n3.dc1","n1.dc2"]
    put /v1/agent/join/$(ip n1):8301?wan=1 | 500 WAN port
    on nodes
    kill dc2-n1
    within 10s get $(k)?dc=dc2 | 500 Remote DC has no server currently reachable
    start dc2-n1
    within 20s get $(k)?dc=dc2 | 404
