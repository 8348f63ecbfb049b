# DNS message parsing, EDNS, TCP connections, rate limits and recursors (docs/guides/dns.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-dns-protocol, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set a1 recursors $(mock):53
    set a1 recursors $(mock):53
    on n1
    PUT /v1/catalog/register {"Node":"far","Address":"e"}
    PUT /v1/catalog/register {"Node":"big","Address":"192.0.2.1","Service":{"Service":"big"},"NodeMeta":{$(times 64 | "k#":"$(times 500 | x)" | ,)}}
    disturb

    # FLAGS | SECTION COUNTS | SECTIONS | RESPONSE CODE. The question is "consul. A".
    var q 06636f6e73756c0000010001
    var opt 0000290200000000000000
    var other c00c00100001000000000000
    define parses
      dig $(any +tcp $() | $())raw 0007$(1)$(replace $(2) | - | 000)$(3)
        = /Code $(4)
    end
    parses 0000 | -1-0-0-0 | $(q) | 0
      = /Flags qr aa
    parses 2800 | -1-0-0-0 | $(q) | 4
    parses 0000 | -0-0-0-0 | $() | 1
      = /Size 12
    parses 0000 | -2-0-0-0 | $(q)$(q) | 1
    for question 06636f | 06636f6e73756c | 000001 | c0 | c00c00010001 | c00400010001 | 40$(times 64 | 61)0000010001 | 026161$(times 126 | 0161)0000010001
      parses 0000 | -1-0-0-0 | $(question) | 1
        = /Size 12
    end
    parses 0000 | -1-0-0-0 | $(times 127 | 0161)0000010001 | 5
    for type 00010003 | 00fc0001 | 00fb0001
      parses 0000 | -1-0-0-0 | 06636f6e73756c00$(type) | 5
    end
    parses 0000 | -1-3-4-1 | $(q)$(times 7 | $(other))$(opt) | 0
      = /Extra [". 0 OPT 1232"]
    parses 0000 | -1-4-4-1 | $(q)$(times 8 | $(other))$(opt) | 1
    parses 0000 | -1-0-0-1 | $(q) | 1

    # EDNS (RFC 6891): one OPT record of the root, in the last section. DO is echoed, and other versions get BADVERS.
    parses 0000 | -1-0-0-2 | $(q)$(opt)$(opt) | 1
    parses 0000 | -1-1-0-0 | $(q)$(opt) | 1
    parses 0000 | -1-0-0-1 | $(q)0161$(opt) | 1
    parses 0000 | -1-0-0-1 | $(q)0000290200000080000000 | 0
      = /Extra [". 32768 OPT 1232"]
    parses 0000 | -1-0-0-1 | $(q)0000290200000100000001ff | 0
      = . {"Authority":[],"Extra":[". 16777216 OPT 1232"]}

    # Client subnets (RFC 7871) are echoed, cookies (RFC 7873) are completed, and unknown options are ignored.
    for subnet 000400010000 | 000700011700c00002 | 000800012000c0000201 | 001400028000$(times 16 | 20)
      dig consul A 512 00630001ff0008$(subnet)
        = . {"Code":0,"Extra":[". 0 OPT 1232 0008$(subnet)"]}
    end
    var client 0102030405060708
    for cookie 08$(client) | 10$(client)$(client) | 28$(times 5 | $(client)) | 08$(client)000a0008$(times 8 | ff)
      dig consul A 512 000a00$(cookie)
        = /Code 0
        let known /Extra/0 (000a0018$(client)01000000\w{24})$
    end
    for option 00 | 00630002ff | 000800020001 | 0008000700011700c00003 | 0008000700011801c00002 | 0008000600011800c000 | 0008000900012100c000020100
    ... | 000800050003080001 | 000a0007$(times 7 | 01) | 000a000f$(times 15 | 01) | 000a0029$(times 41 | 01)
      dig consul A 512 $(option)
        = /Code 1
    end

    # Metadata that does not fit is omitted.
    dig big.service.consul SRV
      = . {"Flags":"qr aa rd","Extra":["big.node.dc1.consul. 0 A 192.0.2.1"]}

    # A datagram that is not a query gets no response.
    dig raw 0007
      < 0

    # Above 1 MiB/s, UDP responses are truncated and no larger than the query, except with a valid cookie.
    repeat 31
      dig big.node.consul TXT 40000
        len /Answer 64
    end
    repeat 20
      dig big.node.consul TXT 40000 $(known)
        len /Answer 64
    end
    define flood
      repeat 10
        dig big.node.consul TXT 40000 $(1)
      end
    end
    within 1s flood 000a0008$(client)0008000400010000
      = . {"Code":0,"Flags":"qr tc rd","Answer":[],"Extra":[". 0 OPT 1232"]}
    within 1s flood $(slice 0 | 40 | $(known))$(client)
      = /Flags qr tc rd
      ~ /Extra/0 000a0018$(client)
    sleep 100ms
    dig big.node.consul TXT 40000
      len /Answer 64

    # TCP (RFC 7766): queries may be split or pipelined. Responses and short messages end the connection.
    var header 01100001000000000000
    open c tcp 8600
    send c $(hex 00180001$(header))
    receive c
      len hex 0
    send c $(hex $(q)$(times 20 | 00180002$(header)$(q)))
    receive c
      ~ hex ^00..00018510(.*?00028510){20}
      == @Closed null
    for message 0000 | 00020001 | 0018000180000001000000000000$(q)
      open d tcp 8600
      send d $(hex $(message))
      receive d
        len hex 0
        let how @Closed
    end
    receive c 11s
      range elapsed 9000 10000
      let how @Closed

    # The 257th connection closes the one that was idle longest. The pauses fix the order of arrival.
    repeat 3
      open c$(i) tcp 8600
      sleep 200ms
    end
    repeat 253
      open other$(i) tcp 8600
    end
    send c1 $(hex 00180001$(header)$(q))
    receive c2
      == @Closed null
    dig +tcp consul A
    receive c2
      let how @Closed
    for name c1 | c3
      receive $(name)
        == @Closed null
    end

    # Recursors get the name in lower case and no EDNS options. Responses keep the client's spelling and are not cached.
    on a1
    define upstream
      mock $(4).* .* 200 $(hex $(1)$(replace $(2) | - | 000)$(replace $(3) | ~ | 00010000003c00))
    end
    var a c00c0001~04c0000201
    upstream 8180 | -1-1-0-1 | $(a)$(opt)
    dig E A 4096 0008000400010000
      = . {"Code":0,"Flags":"qr rd ra","Question":"E.","Answer":["E. 60 A 192.0.2.1"],"Extra":[". 0 OPT 1232 0008000400010000"]}
    dig +tcp e A
      = . {"Answer":["e. 60 A 192.0.2.1"],"Extra":[]}
    dig none.node.consul A
      = . {"Code":3,"Flags":"qr aa rd ra"}
    dig 1.2.0.192.in-addr.arpa PTR
    dig 2.2.0.192.in-addr.arpa PTR
    dig 192.in-addr.arpa NS
    received
      = /*/Target ["e./1","e./1","2.2.0.192.in-addr.arpa./12","192.in-addr.arpa./2"]
      = /*/Method ["UDP","TCP","UDP","UDP"]
      ~ /0/Body ^....010000010000000000010165000001000100002904d0000000000000$
      ~ /1/Body ^....0100000100000000000001650000010001$
    upstream 8180 | -1-4-2-1 | c00c000f~040001c00cc00c0021~08000100020003c00cc00c000c~02c00cc00c0010~020178$(replace c00c0002~02c00c
    ... c00c0006~18c00cc00c$(times 5 | 0000000#) c00c001c~1020010db8$(times 12 | 00) | $() $() | $())
    dig e ANY
      = /Answer ["e. 60 MX 1 e.","e. 60 PTR e.","e. 60 SRV 1 2 3 e.","e. 60 TXT x"]
      = . {"Authority":["e. 60 NS e.","e. 60 SOA e. e. 1 2 3 4 5"],"Extra":["e. 60 AAAA 2001:db8::"]}
    received

    # The second recursor is tried after a failure or a malformed response, but not after NXDOMAIN.
    define relays
      upstream $(1) | $(2) | $(3)
      dig +tcp e A
        = . {"Code":$(4),"Flags":"qr rd ra","Answer":[]}
      received
        len . $(5)
    end
    relays 8183 | -1-0-0-0 | $() | 3 | 1
    relays 8185 | -1-0-0-0 | $() | 5 | 2
    relays 0180 | -1-1-0-0 | $(a) | 2 | 2
    relays 8180 | -2-1-0-0 | $(a) | 2 | 2
    relays 8180 | -1-0-0-1 | 0000290200010000000000 | 2 | 2
    for record 0001~03c00002 | 001c~04c0000201 | 0005~03c00c00 | 0005~00 | 0002~02c0ff | 0006~04c00cc00c | 0010~05 | 0029~00
      relays 8180 | -1-1-0-0 | c00c$(record) | 2 | 2
    end

    # Responses that are truncated, or too large for the client, have the TC flag.
    upstream 8380 | -1-2-0-0 | $(a)c00c00
    dig e A
      = . {"Code":0,"Flags":"qr tc rd ra","Answer":[]}
    upstream 8180 | -10020-0-0 | $(times 32 | $(a))
    dig e A 542
      len /Answer 32
    dig e A 541
      = . {"Code":0,"Flags":"qr tc rd ra","Answer":[]}

    # Host names in the catalog are resolved, by TCP if necessary. Records outside the alias chain are dropped.
    var alias "far.node.consul. 0 CNAME e."
    upstream 8380 | -1-0-0-0 | $() | UDP
    upstream 8180 | -1-5-0-0 | c00c0005~03016600$(a)0166000001~04c00002020166000010~0403787878016600001c~1020010db8$(times 12 | 00) | TCP
    dig far.node.consul A
      = /Answer ["e. 60 CNAME f.","f. 60 A 192.0.2.2",$(alias)]
    dig far.node.consul AAAA
      = /Answer ["e. 60 CNAME f.","f. 60 AAAA 2001:db8::",$(alias)]
    dig far.node.consul MX
      = /Answer [$(alias)]
    upstream 8180 | -10020-0-0 | $(times 32 | $(a)) | TCP
    dig far.node.consul A
      = /Flags qr aa tc rd ra
    upstream 8183 | -1-1-0-0 | $(a) | UDP
    dig far.node.consul A
      = . {"Code":0,"Answer":[$(alias)]}
    upstream 0180 | -1-1-0-0 | $(a) | UDP
    dig e A
      = /Code 2
    mock UDP .* hold
    dig far.node.consul A
      = . {"Code":0,"Answer":[$(alias)]}
      range elapsed 4000 4200

    # A forwarded query does not delay later ones, equal queries share a request, and a half-closed connection gets all responses.
    received
    upstream 8180 | -1-1-0-0 | $(a) | TCP
    open c tcp 8600
    send c $(hex $(times 2 | 0013000#$(header)01650000010001)00180003$(header)$(q))
    send c
    receive c
      ~ hex ^00..00038590.*(0023000[12]8180.*){2}
      let how @Closed
    received
      len . 1

    # Recursors are tried in order, but one that timed out is last for 10 s. The mock does not listen on port 54.
    stop n1
    set n1 recursors $(mock):54
    set n1 recursors $(mock):53
    start n1
    ready
    on n1
    upstream 8180 | -1-1-0-0 | $(a)
    repeat 3
      for time 2000 2100 | 0 100
        dig e A
          len /Answer 1
          range elapsed $(time)
        sleep 5100ms
      end
    end
