# A client agent's cache, retries and failover (docs/internals/forwarding.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-forwarding, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    on a1
    # Arguments: the target, the status and a part of the body, X-Cache, Cache-Control.
    define cached
      GET $(1)&cached
        > Cache-Control: $(4)
        < $(2)
        ~ @X-Cache $(3)
    end
    define instance
      PUT /v1/catalog/register {"Node": "$(1)", "Address": "x", "Service": {"Service": "web", "Port": $(2), "Tags": ["$(times 200 | t)"]}}
    end
    define find-server
      GET /v1/agent/self
        let server /Stats/consul/asks
    end
    var a /v1/kv/a?raw
    var web /v1/health/service/web?passing
    token reader key "a" { policy = "read" }
      let accessor /AccessorID
    PUT /v1/namespace {"Name": "team"}
    PUT /v1/kv/a?ns=team team
    PUT /v1/kv/a one
    instance y | 2
    disturb

    # The first request fills an entry. Cache-Control can require a server's response.
    cached $(a) | 200 one | MISS
    cached $(a)&wait=1s&index=1 | 200 one | HIT | max-age=30, no-cache, stale-if-error=0
      range @Age 0
      let index @X-Consul-Index
    cached $(a) | 200 one | MISS | a, Must-Revalidate
    cached $(a) | 200 one | MISS | max-age=0
    cached $(a) | 400 Invalid Cache-Control | null | max-age=-1
    cached $(a) | 400 Invalid Cache-Control | null | stale-if-error
    cached $(a)&consistent | 400 | MISS
    cached $(a)&index=x | 400 Invalid index | MISS
    repeat 2
      cached /v1/catalog/nodes?filter=( | 500 boolean expression | MISS
        == @Age null
    end
    cached /v1/kv/b?raw | 404 | MISS
    cached /v1/kv/b?raw | 404 | HIT
    on servers
    cached $(a) | 200 one | HIT
    on a1

    # Blocking queries wait in the agent, or on a server if their index is ahead of the cache.
    for from $(index) | 999999999
      cached $(a)&index=$(from)&wait=500ms | 200 one | MISS
        range elapsed 490 800
    end
    open q GET $(a)&cached&index=$(index)
    PUT /v1/kv/b b
    receive q
      < 0 pending
    PUT /v1/kv/a two
    receive q
      == . two
    cached $(a) | 200 two | HIT
    cached /v1/kv/b?raw | 200 b | HIT

    # Tokens and namespaces have their own entries, which end with them.
    define team
      GET $(a)&cached
        > X-Consul-Namespace: team
        < $(1)
    end
    team 200 team
    DELETE /v1/namespace/team
    within 2s team 400
    as $(reader)
    cached /v1/kv/b?raw | 403 | MISS
    cached $(a) | 200 two | MISS
      let index @X-Consul-Index
    open q GET $(a)&cached&index=$(index)
    as $(root)
    DELETE /v1/acl/token/$(accessor)
    receive q 2s
      < 403 ACL not found

    # A cached service follows changes, equals the server's list, and serves deltas and compressed lists.
    define same
      GET $(web)
        let list .
      within 2s cached $(web) | 200 | HIT
        == . $(list)
        == @Konsul-Cursor null
    end
    cached $(web) | 200 "Port":2 | MISS
      == @Vary null
    instance z | 3
    instance x | 1
    same
    cached $(web)&delta= | 200 | HIT
      == /*/Service/Port [1, null, 2, null, 3, null]
      == @Konsul-Delta null
      let cursor @Konsul-Cursor
    for result MISS | HIT
      GET $(web)&cached
        > Accept-Encoding: gzip
        == @X-Cache $(result)
        == @Content-Encoding gzip
        == @Vary Accept-Encoding
        ~ hex ^1f8b.*0[5-9]0000$
    end
    GET /v1/snapshot
      let saved .
    instance x | 4
    PUT /v1/catalog/deregister {"Node": "y"}
    same
    cached $(web)&delta=$(cursor) | 200 | HIT
      == /*/Service/Port [4, null, null, null]
      == /2 null
      == @Konsul-Delta $(cursor)
      let index @X-Consul-Index
    cached $(web)&pretty | 200 "Port": 4 | MISS

    # A restore wakes watchers and replaces the entries.
    open q GET $(web)&cached&index=$(index)
    PUT /v1/snapshot $(saved)
    receive q 3s
      == /*/Service/Port [1, 2, 3]
    ready

    # A response over 4 MiB is forwarded each time.
    repeat 7
      PUT /v1/kv/big/$(i) $(times 460000 | a)
    end
    repeat 2
      cached /v1/kv/big?recurse | 200 "big/7" | MISS
    end

    # After a server's crash, a blocking query continues elsewhere with its remaining wait, and a stream breaks.
    find-server
    GET $(a)
      let index @X-Consul-Index
    open q GET $(a)&index=$(index)&wait=8s
    open s GET /v1/stream?prefix=a
    sleep 3s
    kill $(server)
    receive q 20s
      == . two
      range elapsed 4900 6000
    receive s
      < 0 event: state
    start $(server)
    ready

    # The agent leaves an unreachable server. It repeats reads, but no write whose outcome is unknown.
    find-server
    isolate $(server)
    open q GET $(a)
    open o OPTIONS /v1/kv/a
    PUT /v1/kv/a lost
      < 500 whether it has done anything is unknown
      ~ . ^server $(server):
    receive q 20s
      == . two
    receive o 20s
    PUT /v1/kv/a three
    within 3s cached $(a) | 200 three | HIT
      range @Age 0
    heal $(server)
    ready

    # Without servers, entries are served with their age. Other requests fail after 10 s.
    kill servers
    open plain PUT /v1/kv/a lost
    open new GET /v1/kv/new?cached
    for control must-revalidate | max-age=0,stale-if-error=5
      open $(control) GET $(a)&cached
        > Cache-Control: $(control)
    end
    open ahead GET $(a)&cached&index=999999999
    cached $(a) | 200 three | HIT | max-age=0, stale-if-error=60
      range @Age 9 11
    for name plain | new | must-revalidate | max-age=0,stale-if-error=5 | ahead
      receive $(name) 2s
        < 500 No server of the cluster can be reached: no connection to server
    end
    cached $(a) | 200 three | HIT | max-age=1
      range elapsed 0 200
    start servers
    ready
    within 5s cached $(a) | 200 three | HIT
      range @Age 0
      let index @X-Consul-Index

    # The cache has 1,024 entries, and evicts the least recently used.
    repeat 1023
      GET /v1/kv/$(i)?stale&cached
        < 404
    end
    cached $(a) | 200 | HIT
    cached /v1/kv/0?stale | 404 | MISS
    cached /v1/kv/2?stale | 404 | HIT
    cached /v1/kv/1?stale | 404 | MISS

    # A graceful shutdown answers waiting requests. With the down policy "deny", no entry outlives the servers.
    open q GET $(a)&cached&index=$(index)
    open ahead GET $(a)&cached&index=999999999
    sleep 200ms
    stop a1
    for name q | ahead
      receive $(name)
        == . three
    end
    set a1 acl.down_policy deny
    start a1
    ready
    cached $(a) | 200 three | MISS
    kill servers
    within 1s cached $(a) | 500 No server | MISS
    start servers
