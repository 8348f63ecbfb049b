# DNS names, record types, TTLs and response sizes (docs/guides/dns.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-dns, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all alt_domain alt.consul
    set all dns.node_ttl 7
    set all dns.service_ttl web 5
    set all dns.service_ttl we* 6
    set all dns.service_ttl * 9
    set n3 dns.enable_truncate true
    set n2 dns.udp_answer_limit 0
    set a1 dns.a_record_limit 4
    define host
      PUT /v1/catalog/register {"Node":"$(1)","Address":"$(2)"$(3)}
    end
    define service
      PUT /v1/catalog/register {"Node":"$(1)","SkipNodeUpdate":true,"Service":{"Service":"$(2)","Port":80$(3)}$(4)}
    end
    # NAME | TYPE | ANSWERS, with ~ for the name | ADDITIONAL RECORDS
    define finds
      within 2s dig $(any +tcp $() | $())$(1) $(2)
        = . {"Code":0,"Flags":"qr aa rd","Question":"$(1).","Answer":[$(replace $(3) | ~ | $(1).)],"Authority":[],"Extra":[$(4)]}
    end
    define lacks
      within 2s dig $(1)
        = . {"Code":$(2),"Flags":"qr aa rd","Answer":[],"Extra":[]}
        ~ /Authority/0 ^consul. 0 SOA ns.consul. hostmaster.consul. \d{10} 3600 600 86400 0$
    end
    host h1 | 192.0.2.1
    host h.2 | 192.0.2.2 | ,"TaggedAddresses":{"lan_ipv6":"2001:db8::2"},"NodeMeta":{"k":"v"}
    host h3 | 2001:db8::3 | ,"TaggedAddresses":{"lan_ipv4":"192.0.2.3"}
    host text | ::ffff:192.0.2.4 | ,"NodeMeta":{"a=`":"b","rfc1035-a":"$(times 255 | x)","rfc1035-b":"$(times 256 | y)","rfc1035-c":""}
    host far | host.example. | ,"NodeMeta":{"k":"v"}
    host $(times 64 | x) | 192.0.2.5
    host $(times 63 | x) | 192.0.2.255
    host $(times 4 | $(times 59 | x) | .) | 192.0.2.6
    host c0 | h1.node.consul
    repeat 3
      host c$(i) | c$(add $(i) | -1).node.consul
    end
    host dangling | none.node.consul
    service h1 | web | ,"Tags":["V1","a.b"],"Weights":{"Passing":300,"Warning":2}
    service h1 | web | ,"ID":"twin","Weights":{"Passing":300,"Warning":2}
    service h1 | web | ,"ID":"w","Address":"192.0.2.9","Weights":{"Passing":3,"Warning":2} | ,"Check":{"Name":"w","ServiceID":"w","Status":"warning"}
    service h1 | web | ,"ID":"c","Address":"192.0.2.8","Tags":["down"] | ,"Check":{"Name":"c","ServiceID":"c"}
    service h.2 | WE
    service h.2 | dual | ,"Address":"192.0.2.10","TaggedAddresses":{"lan_ipv4":{"Address":"192.0.2.11"},"lan_ipv6":{"Address":"2001:db8::b"}}
    service h1 | proxy | ,"Kind":"connect-proxy","Address":"192.0.2.12","Proxy":{"DestinationServiceName":"web"}
    service h1 | edge | ,"Kind":"ingress-gateway","Address":"192.0.2.13"
    PUT /v1/config {"Kind":"ingress-gateway","Name":"edge","Listeners":[{"Port":81,"Protocol":"tcp","Services":[{"Name":"web"}]}]}
    service $(times 64 | x) | long
    service $(times 4 | $(times 59 | x) | .) | long
    PUT /v1/txn [$(times 40 | {"Service":{"Verb":"set","Node":"h1","Service":{"Service":"many","ID":"m#","Address":"198.51.100.#"}}} | ,)]
    disturb

    # Services: distinct records of non-critical instances, with the TTL of the longest matching pattern.
    for name web.service | WEB.Service.DC1 | web.service.dc1.dc | _web._tcp.service | web.service.default.ap.default.ns | web.service.alt
      finds $(name).consul | A | "~ 5 A 192.0.2.1","~ 5 A 192.0.2.9"
    end
    for name v1.web | A.b.web | _web._v1
      finds $(name).service.consul | A | "~ 5 A 192.0.2.1"
    end
    for name web.service | _web._tcp | _web._tcp.dc1
      finds $(name).consul | SRV | "~ 5 SRV 1 2 80 c0000209.addr.dc1.consul.","~ 5 SRV 1 300 80 h1.node.dc1.consul."
      ... | "c0000209.addr.dc1.consul. 5 A 192.0.2.9","h1.node.dc1.consul. 5 A 192.0.2.1"
    end
    var h2 h.2.node.dc1.alt.consul.
    finds we.service.alt.consul | SRV | "~ 6 SRV 1 1 80 $(h2)" | "$(h2) 6 A 192.0.2.2","$(h2) 6 AAAA 2001:db8::2","$(h2) 6 TXT k=v"
    finds we.service.consul | AAAA | "~ 6 AAAA 2001:db8::2"
    finds dual.service.consul | ANY | "~ 9 A 192.0.2.11","~ 9 AAAA 2001:db8::b"
    finds web.connect.consul | A | "~ 5 A 192.0.2.12"
    finds web.ingress.consul | A | "~ 5 A 192.0.2.13"

    # Instances on one node share its additional record.
    repeat 2
      PUT /v1/catalog/register {"Node":"h1","SkipNodeUpdate":true,"Service":{"Service":"ports","ID":"p$(i)","Port":$(i)}}
    end
    finds ports.service.consul | SRV | $(times 2 | "~ 9 SRV 1 1 # h1.node.dc1.consul." | ,) | "h1.node.dc1.consul. 9 A 192.0.2.1"

    # A node name that is not a valid DNS name is replaced by its address.
    finds long.service.consul | SRV | "~ 9 SRV 1 1 80 c0000205.addr.dc1.consul.","~ 9 SRV 1 1 80 c0000206.addr.dc1.consul."
    ... | "c0000205.addr.dc1.consul. 9 A 192.0.2.5","c0000206.addr.dc1.consul. 9 A 192.0.2.6"

    # Nodes, their metadata (RFC 1464), and literal addresses.
    finds h.2.node.consul | A | "~ 7 A 192.0.2.2" | "h.2.node.consul. 7 TXT k=v"
    finds h3.node.default.ns.consul | ANY | "~ 7 A 192.0.2.3","~ 7 AAAA 2001:db8::3"
    finds far.node.consul | TXT | "~ 7 TXT k=v"
    dig +tcp text.node.consul ANY
      = /Answer $(replace ["~A 192.0.2.4","~TXT ","~TXT a`=``=b","~TXT $(times 255 | x)","~TXT $(times 255 | y) y"] | ~ | text.node.consul. 7 $())
    dig text.node.consul TXT
      = /Flags qr aa tc rd
    dig text.node.consul A
      = /Flags qr aa rd
      range /Size 300 512
    finds C0000207.addr.consul | A | "~ 7 A 192.0.2.7"
    finds 20010db8$(times 23 | 0)7.addr.dc1.consul | AAAA | "~ 7 AAAA 2001:db8::7"

    # Names that do not exist, and names that exist or have descendants but lack the type (RFC 8020).
    for name none.service | down.web.service | _web._v2.service | _web.xv1.service | xweb._v1.x.service | _web._tcp | _.service | none.node | none.query
    ... | web.service.x.node.ns
    ... | none.virtual | we.connect | we.ingress | web.ingress.x.ns | h1.node.x.ns | c0000207.addr.x.ns | c00002.addr | c000020g.addr | c0000207.x.addr
    ... | c0000207.addr.dc9 | web.service.dc9 | service.dc9 | dc9 | other.dc1 | web.service.x.ap | web.service.dc1.dc.dc1.dc | web.service.dc1.dc.x
    ... | web.service.dc1.dc.default.x | web.service.*.ns | -x.ns | x-.ns | x.dc1.dc | a$(hex 01)b.service | web$(hex 0a)dc1.service
      lacks $(name).consul A | 3
    end
    for name $() | service | node.dc1 | dc1 | dc | dc1.dc | x-y.ns | node.ns | ns.dc1.dc | _tcp.service | _tcp.query | web.service | h.2.node | c0000207.addr
      lacks $(name).consul MX | 0
    end
    for name example | xconsul | arpa | x.arpa | in-addr.example | . | x$(hex 06)consul
      dig $(name) A
        = . {"Code":5,"Flags":"qr rd","Answer":[],"Authority":[]}
    end

    # Host names are aliases. Up to three are followed within the domain.
    finds far.node.consul | A | "~ 7 CNAME host.example."
    finds c2.node.consul | A | "c0.node.consul. 7 CNAME h1.node.consul.","c1.node.consul. 7 CNAME c0.node.consul.","~ 7 CNAME c1.node.consul.",
    ... "h1.node.consul. 7 A 192.0.2.1"
    for type CNAME | ANY
      finds c3.node.consul | $(type) | "~ 7 CNAME c2.node.consul."
    end
    dig c3.node.consul A
      = . {"Code":2,"Flags":"qr rd","Answer":[]}
    dig dangling.node.consul A
      = . {"Code":3,"Answer":["dangling.node.consul. 7 CNAME none.node.consul."]}
      len /Authority 1

    # SRV targets within the domain come with up to three addresses.
    define target
      service h1 | to | ,"Address":"$(1)"
      finds to.service.consul | SRV | "~ 9 SRV 1 1 80 $(1)." | $(replace $(2) | ~ | $(1).)
    end
    target h1.node.dc1.consul | "~ 7 A 192.0.2.1"
    target web.service.consul | "~ 5 A 192.0.2.1","~ 5 A 192.0.2.9"
    for name none.node.consul | web.other.consul | node.consul | far.node.consul | h1.node.dc9.consul | host.example
      target $(name)
    end
    finds to.service.consul | A | "~ 9 CNAME host.example."
    service h1 | to | ,"Address":"many.service.consul"
    within 2s dig to.service.consul SRV
      len /Extra 3

    # An invalid address has no record. The service's own name stands for the node's address. Addresses take precedence over aliases.
    for name to.service.consul | to.service.dc1.consul
      service h1 | to | ,"Address":"$(any a..b | .)"
      lacks to.service.consul SRV | 3
      service h1 | to | ,"Address":"$(name)"
      finds to.service.consul | A | "~ 9 A 192.0.2.1"
    end
    service far | to
    finds to.service.consul | ANY | "~ 9 A 192.0.2.1"
    service h1 | to | ,"Address":"2001:db8::1"
    finds to.service.consul | ANY | "~ 9 AAAA 2001:db8::1"

    # Reverse lookups return nodes, otherwise services.
    service h1 | same | ,"Address":"192.0.2.1"
    finds 1.2.0.192.in-addr.arpa | PTR | "~ 7 PTR h1.node.dc1.consul."
    finds 9.2.0.192.IN-ADDR.arpa | ANY | "~ 7 PTR web.service.dc1.consul."
    finds 255.2.0.192.in-addr.arpa | PTR | "~ 7 PTR $(times 63 | x).node.dc1.consul."
    finds 3.$(times 23 | 0.)8.b.d.0.1.0.0.2.ip6.arpa | PTR | "~ 7 PTR h3.node.dc1.consul."
    for host 5 | 6 | 77
      dig $(host).2.0.192.in-addr.arpa PTR
        = . {"Code":3,"Answer":[]}
    end
    for query 2.0.192.in-addr.arpa PTR | in-addr.arpa PTR | 1.2.0.192.in-addr.arpa A | x.2.0.192.in-addr.arpa PTR
    ... | 33.$(times 23 | 0.)8.b.d.0.1.0.0.2.ip6.arpa PTR
      dig $(query)
        = . {"Code":0,"Answer":[]}
    end

    # The apex has an SOA record and the servers.
    dig alt.consul SOA
      ~ /Answer ^\["alt.consul. 0 SOA ns.alt.consul. hostmaster.alt.consul. \d+ 3600 600 86400 0"\]$
    within 20s finds consul | NS | $(times 3 | "~ 7 NS n#.node.dc1.consul." | ,)
    ... | "n1.node.dc1.consul. 7 A $(ip n1)","n2.node.dc1.consul. 7 A $(ip n2)","n3.node.dc1.consul. 7 A $(ip n3)"

    # Sizes: 37 bytes of header and question, 16 per address and 11 for EDNS. Only enable_truncate flags a subset.
    define counts
      on $(1)
      dig $(2)
        len /Answer $(3)
        = /Flags qr aa $(4)rd
    end
    counts n1 | many.service.consul A | 3
    counts n1 | many.service.consul SRV 100 | 3
    counts n1 | many.service.consul A 513 | 29
    counts n2 | many.service.consul A | 29
    counts n3 | many.service.consul A | 3 | tc $()
    counts n3 | many.service.consul A 687 | 39 | tc $()
    counts n3 | many.service.consul A 688 | 40
    counts n3 | many.service.consul A 715 000a00080102030405060708 | 39 | tc $()
    counts n3 | +tcp many.service.consul A | 40
    counts a1 | +tcp many.service.consul A | 4
    counts a1 | +tcp many.service.consul SRV | 40
    dig many.service.consul A
      let first /Answer/0
    within 5s dig many.service.consul A
      !~ /Answer $(first)"

    # Beyond 16 KiB, compression pointers cannot reach the owners of additional records.
    repeat 6
      PUT /v1/txn [$(times 64 | {"Service":{"Verb":"set","Node":"h1","Service":{"Service":"many","ID":"$(i)-#","Address":"2001:db8::$(i):#"}}} | ,)]
    end
    within 2s dig +tcp many.service.consul SRV
      len /Extra 424
      ~ /Extra ^\[("\w+.addr.dc1.consul. 9 A+ [^"]+",?)+\]$
