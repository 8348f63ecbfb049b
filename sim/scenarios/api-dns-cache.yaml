# DNS caching with ACLs, namespaces, a second datacenter and outages (docs/guides/dns.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-dns-cache, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 3, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all acl.enabled true
    set a1 translate_wan_addrs true
    set a1 dns.prefer_namespace true
    set a1 dns.node_meta_txt false
    set a2 dns.allow_stale false
    set a2 dns.only_passing true
    set a3 dns.max_stale 3s
    set n1 dns.cached_names 2
    define service
      PUT /v1/catalog/register$(4) {"Node":"h","Address":"192.0.2.1","NodeMeta":{"k":"v"},"Service":{"Service":"$(1)",$(2)}$(3)}
    end
    # NAME | PATTERN OF THE ADDRESS
    define finds
      within 5s dig $(1).consul A
        ~ /Answer ^\["\S+ 0 A $(2)"\]$
    end
    define fails
      within 5s dig $(1).consul A
        = . {"Code":$(2),"Answer":[]}
    end
    define everywhere
      for node n1 | a1 | a2 | a3
        on $(node)
        within 5s dig +tcp $(1).consul A
          len /Answer $(2)
      end
      on nodes
    end
    for name team | node | closed
      PUT /v1/namespace {"Name":"$(name)"}
      service web | "Address":"192.0.2.2" | $() | ?ns=$(name)
    end
    service web | "Tags":["a"]
    service secret | "Port":1
    service self | "Address":"self.service.team.ns.dc1.dc.consul" | $() | ?ns=team
    for ns default | team
      POST /v1/query?ns=$(ns) {"Name":"q","Service":{"Service":"web"}}
    end
    var reads service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }
    token dns $(reads) service "secret" { policy = "deny" } namespace "team" { $(reads) } namespace "node" { $(reads) }
      let accessor /AccessorID
    disturb

    # Lookups use the DNS token.
    everywhere web.service | 0
    for node n1 | a1 | a2 | a3
      on $(node)
      PUT /v1/agent/token/dns {"Token":"$(dns)"}
    end
    everywhere web.service | 1
    for name secret.service | web.service.closed.ns | web.service.none.ns | q.query.node.ns
      fails $(name) | 3
    end

    # Namespaces, also one that is named like a kind of lookup. prefer_namespace applies only to services.
    for name web.service.team.ns | web.service.team.dc1 | web.service.dc1.dc.node.ns | web.service.node.ns.default.ap | q.query.TEAM.ns
      finds $(name) | 192.0.2.2
    end
    finds self.service.team.ns | 192.0.2.1
    on n1
    fails web.service.team | 3
    on a1
    finds web.service.team | 192.0.2.2
    fails q.query.team | 3
    finds web.service.dc1 | 192.0.2.1
    finds h.node | 192.0.2.1
      = /Extra []
    dig web.service.consul SRV
      = /Extra ["h.node.dc1.consul. 0 A 192.0.2.1"]
    dig 2.2.0.192.in-addr.arpa PTR
      = /Code 3

    # Other datacenters, with WAN addresses only where they are translated.
    define remote
      within 10s PUT /v1/catalog/register {"Datacenter":"dc2","Node":"r","Address":"192.0.2.3","Service":{"Service":"$(1)"$(2)},"TaggedAddresses":
      ... {"lan":"192.0.2.3","lan_ipv4":"192.0.2.3","wan":"198.51.100.3","wan_ipv4":"192.0.2.3","wan_ipv6":"2001:db8::3"}}
    end
    remote web
    remote own | ,"Address":"192.0.2.4","TaggedAddresses":{"wan":{"Address":"198.51.100.4","Port":4}}
    finds r.node.dc2 | 198.51.100.3
    finds c6336403.addr.dc2 | 198.51.100.3
    finds own.service.dc2.dc | 198.51.100.4
    dig web.service.dc2.dc.consul SRV
      = /Extra ["c6336403.addr.dc2.consul. 0 A 198.51.100.3"]
    dig web.service.dc2.dc.consul AAAA
      ~ /Answer/0 2001:db8::3$
    on n1
    finds own.service.DC2 | 192.0.2.4
    dig web.service.dc2.consul SRV
      = /Extra ["r.node.dc2.consul. 0 A 192.0.2.3"]
    fails service.dc2 | 0
    fails web.service.dc2$(hex $(any 01 | 0a)) | 3

    # Cached names follow changes. A record stays while any instance has it.
    define counts
      everywhere web.service | $(1)
      everywhere q.query | $(1)
      everywhere a.web.service | $(2)
    end
    counts 1 | 1
    service web | "ID":"twin","Tags":["a","A"]
    service web | "ID":"b","Tags":["a"],"Address":"192.0.2.5"
    counts 2 | 2
    PUT /v1/catalog/deregister {"Node":"h","ServiceID":"web"}
    service web | "ID":"b","Address":"192.0.2.5"
    counts 2 | 1
    PUT /v1/catalog/deregister {"Node":"h","ServiceID":"twin"}
    counts 1 | 0
    service web | "ID":"b" | ,"Check":{"Name":"c","Status":"warning"}
    on a2
    fails web.service | 3
    on a1
    finds web.service | 192.0.2.1
    PUT /v1/txn [$(times 64 | {"Service":{"Verb":"set","Node":"h","Service":{"Service":"web","ID":"m#"}}} | ,)]
    service web | "ID":"b" | ,"Check":{"Name":"c"}
    counts 0 | 0
    service web | "ID":"b","Tags":["a"] | ,"Check":{"Name":"c","Status":"passing"}
    counts 1 | 1

    # Without a server, known names are served unless allow_stale or max_stale forbids it.
    isolate n1
    on a1
    finds web.service | 192.0.2.1
      range elapsed 0 100
    finds q.query | 192.0.2.1
      range elapsed 0 1100
    fails new.service | 2
    on a2
    fails web.service | 2
    on a3
    fails q.query | 2
    within 30s fails web.service | 2
    heal n1
    ready

    # Deleting a namespace or the token ends cached results.
    within 30s everywhere web.service.team.ns | 1
    DELETE /v1/namespace/team
    everywhere web.service.team.ns | 0
    DELETE /v1/acl/token/$(accessor)
    counts 0 | 0
