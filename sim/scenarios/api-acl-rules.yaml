# The syntax and precedence of ACL rules, as /v1/acl/explain reports them (docs/reference/acl-rules.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-acl-rules, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    PUT /v1/namespace {"Name":"team"}
    var r { policy = "read" }
    var w { policy = "write" }
    var d { policy = "deny" }
    var n $(hex 0a)
    var ns default
    define parse
      POST /v1/acl/explain {"Resource":"key","Segment":"$(3)","Access":"read","Rules":$(json $(2))}
        < $(1)
    end
    # Resource, name, access, whether $(rules) allow it, and a part of the response.
    define may
      POST /v1/acl/explain?ns=$(ns) {"Resource":"$(1)","Segment":"$(2)","Access":"$(3)","Rules":$(json $(rules))}
        < 200 $(5)
        == /Allow $(4)
    end
    var yes 200 "Allow":true

    # HCL and JSON have several spellings of one rule.
    for each KEY a { Policy = "READ", }, | key = { a = $(r) } | key = [{ b $(d) }, { a = [$(r)] },] | key b $(d) key c $(d) key a $(r)
      ... | # x$(hex 0d)y$(n)// y$(n)/*/ z */key/**/a $(r) # end | key a $(r) #$(hex 0d) | key a { policy = "" policy = "read" } acl = ""
      ... | $(hex efbbbf) {"key": {"a": {"policy": "read"}}, "node": null, "acl": null} | partition "default" { namespace "DEFAULT" { key a $(r) } }
      ... | partition_prefix "" { key a $(r) } | identity = [true, false, 0, -1, 0x1F, 0XA, 017, 9, .5, 1e+3, 1E-3, -9223372036854775808] key a $(r)
      parse $(yes) | $(each) | a
    end
    parse $(yes) | key _a-1.$(hex c3a9) $(r) | _a-1.\u00e9
    parse $(yes) | key "\a\t\"\\\101\060\xc3\xa9\u00e9\ud7ff\ue000\U0010ffff" $(r) | \u0007\t\"\\A0\u00e9\u00e9\ud7ff\ue000\udbff\udfff
      ~ /Rule ^key "\\u0007\\u0009\\"\\\\A0
    parse $(yes) | key "${a{"}\n}\x41" $(r) | ${a{\"}\\n}A
    parse $(yes) | {"key": {"a\/\":null": {"policy": "read"}}} | a/\":null
    parse 200 "Allow":false | {"key": {"a": {"policy": "deny"}, "a": {"policy": "read"}}} | a
    parse 400 policy " a\n b\n " | acl = <<E1$(hex 0d0a) a$(n) b$(n) E1
    parse 400 policy " a\nb\n" | acl = <<-E$(n)  a$(n) b$(n) E$(n)
    parse 400 policy " a\nb\n" | acl = <<-E$(n) a$(n)b$(n) E

    # Errors give the place and the reason.
    for each \q | \8 | \400 | \x4" | \ud800 | \udfff | \U00110000 | \u41 | \
      parse 400 a character's number | key "$(each)
    end
    for each 08 | 0x | 1x | -inf | - | 1.2.3
      parse 400 "$(each)" is no number | acl = $(each)
    end
    for each <E$(n)E | <<$(n)$(n) | <<E x$(n)E
      parse 400 <<EOF or <<-EOF | acl = $(each)
    end
    for each @ | a @ | a = @ | a = 1 @ | a = 1, @ | a b @ | a {} @ | a = [1, @
      parse 400 "@" means nothing | $(each)
    end
    for each keys | intention | acl_prefix | namespace_glob | policy
      parse 400 "$(each)" is not a rule type | $(each) = "read"
    end
    parse 400 too large | acl = 9223372036854775808
    parse 400 a key is expected, not -2 | acl = 1-2
    parse 400 the line that ends it, E | acl = <<E$(n)x
    parse 400 closing quote | key "a$(n)" $(r)
    parse 400 closing quote | key "${a
    parse 400 are no UTF-8 | key "a\xff" $(r)
    parse 400 character of UTF-8 | acl = "read" $(hex 00)
    parse 400 closing quote | {"key": "a}
    parse 400 comment without its end | /* a
    parse 400 lines end in CR | # a$(hex 0d)acl = "deny"
    parse 400 a key or } is expected, not the end of the file | key a {
    parse 400 = or { is expected | key
    parse 400 : { is expected, not = | key a = 1
    parse 400 a value: | acl = read
    parse 400 , or ] is expected, not 2 | a = [1 2]
    parse 400 stands further up | key = 1 key a $(r)
    parse 400 a key is expected | {"acl": "read"
    parse 400 a block is expected: key | key = [1]
    parse 400 a block is expected | key $(r)
    parse 400 needs policy | key a $(r) key { b = [{}] }
    parse 400 not a setting | key a { intentions = "read" }
    parse 400 not a setting | service a { other = "read" }
    parse 400 "read", "list", "write" | key a { policy = true }
    parse 400 line 2, column 19: Invalid node policy "list": "read", "write" | node a $(r)$(n)node b { policy = "list" }
    parse 400 only partition | partition "d" {}
    parse 400 only partition | partition_prefix "x" {}
    parse 400 letters, digits and hyphens | namespace "" {}
    parse 400 letters, digits and hyphens | namespace "*" {}
    parse 400 only at the top level | namespace default { namespace a {} }
    parse 400 only at the top level | partition default { partition default {} }
    parse 400 operator rules apply to the whole | namespace_prefix default { operator = "read" }
    parse 400 node write rules | namespace a { node a $(w) }
    parse 400 Invalid acl policy | key a $(r) namespace a { policy = "list" }
    parse 400 no "***" | key_glob "***" $(r)

    # Each limit is inclusive.
    define limits
      parse $(2) | key_glob "$(times $(add 255 | $(1)) | a)" $(r)
      parse $(2) | $(times $(add 64 | $(1)) | key_glob a# $(r))
      parse $(2) | $(times $(add 256 | $(1)) | namespace a-# {}) namespace a-1 {}
      parse $(2) | #$(times $(add 262143 | $(1)) | a)
      parse $(2) | $() | $(times $(add 1024 | $(1)) | a)
      var k $(add 15 | $(1))
      parse $(2) | identity = $(times $(k) | [)$(times $(k) | ])
      parse $(2) | $(times $(k) | identity {)$(times $(k) | })
      parse $(2) | $(times $(k) | "identity") {}
      POST /v1/internal/acl/authorize [$(times $(add 64 | $(1)) | {"Resource":"acl","Access":"read"} | ,)]
        < $(2)
    end
    limits 0 | 200
    limits 1 | 400

    # An exact rule wins, then the most literal bytes, then deny, write, list and read.
    var rules key_prefix "a/" $(w) key "a/x" $(r) key_prefix "a/x" $(d) key_glob "a/*/s/**" $(d) key_prefix "a/long/" $(w)
      ... key_prefix l { policy = "list" } key_prefix l $(r) key_glob "l*" $(r) key_glob "g/**" $(w) key_glob "h/*" $(w) key_glob "**.pub" $(w)
    may key | a/x | read | true | most specific matching rule, and it allows read.
      = . {"Source":"the given rules","Rule":$(json key "a/x" $(r))}
    may key | a/x | list | false | does not allow list.
    may key | a/xy | read | false | key_prefix \"a/x\"
    may key | a/b/s/c/d | read | false | key_glob
    may key | a//s/ | read | false
    may key | a/b/c/s/d | write | true
    may key | a/long/s/c | list | true
    may key | A/b | read | false | No rule matches, and the default policy does not allow it.
      = . {"Source":"default policy","Rule":""}
    may key | l | list | true
    may key | l | write | false
    may key | x/y.pub | write | true
    may key | x.pubs | read | false

    # A recursive delete needs write under every rule that could apply.
    for prefix a/long/ | a/b/c | g/ | g/a/b
      may key | $(prefix) | write-prefix | true | allows write-prefix
    end
    for prefix a/ | a/b/ | a/x
      may key | $(prefix) | write-prefix | false | applies to keys with that prefix
    end
    for prefix g | h/ | x.pub
      may key | $(prefix) | write-prefix | false | No rule matches
    end
    var rules key_glob "**" $(w) key a1 $(r) key_prefix b1 $(r) key b1 $(w) key_prefix c1 $(r) key_glob "c1**" $(w)
    may key | a | write-prefix | false | key \"a1\"
    may key | b | write-prefix | false | key_prefix \"b1\"
    may key | c | write-prefix | true
    may key | 0 | write-prefix | true

    # Services ignore case and imply intention:read. mesh and peering default to operator.
    var rules service Web { policy = "read" intentions = "write" } service db $(w) service x $(d) operator = "write" peering = "read"
    may service | wEB | read | true
    may intention | web | write | true | service \"web\" { intentions = \"write\" }
    may intention | db | write | false | intentions = \"read\"
    may intention | x | read | false
    may mesh | x | write | true | operator = \"write\"
    may peering | x | write | false
    may keyring | x | read | false

    # An exact namespace wins, then the longest prefix. Only node and cluster-wide rules are shared.
    var ns team
    var rules namespace_prefix "" { key a $(d) key b $(d) } namespace_prefix team { key b $(w) key c $(d) } namespace team { key c $(r) node m $(r) }
      ... namespace default { node n $(w) operator = "read" key e $(w) } namespace te { key e $(w) } key a $(r)
    may key | a | read | true
    may key | b | write | true | namespace_prefix \"team\"
    may key | c | read | true
    may key | e | read | false
    may node | n | write | true
    may peering | x | read | true
    var ns default
    may node | m | read | false
    token closed namespace_prefix "" { key a $(r) } namespace team $(d) namespace team $(r)
      let id /AccessorID
    disturb
    GET /v1/kv/a?ns=team&token=$(closed)
      < 403 has no permissions in namespace "team"

    # Only the request's own token is explained without acl:read.
    define explain
      POST /v1/acl/explain {"Resource":"key","Segment":"a","Access":"read"$(2)}
        < $(1)
    end
    explain $(yes),"AccessorID":"$(id)" | ,"AccessorID":"$(id)"
    explain 404 No token | ,"AccessorID":"x"
    explain 400 either | ,"AccessorID":"x","Rules":""
    explain 400 Invalid Resource | ,"Resource":"x"
    explain 400 Rules | ,"Rules":[]
    explain 400 Segment | ,"Segment":[]
    for each x | deny | list | write-prefix
      explain 400 Invalid Access | ,"Resource":"node","Access":"$(each)"
    end
    as $(closed)
    explain $(yes)
    explain $(yes) | ,"AccessorID":"$(id)"
    explain 403 acl:read | ,"AccessorID":"x"
    explain 403 acl:read | ,"Rules":""
    POST /v1/internal/acl/authorize [{"Resource":"key","Segment":"a","Access":"read"},{"Resource":"acl","Access":"read"}]
      == . [{"Resource":"key","Segment":"a","Access":"read","Allow":true},{"Resource":"acl","Access":"read","Allow":false}]
    POST /v1/internal/acl/authorize {}
      < 400 must be a list

    # The default policy allow never grants acl, and a glob can still prevent a recursive delete.
    as $(root)
    stop servers
    set servers acl.default_deny false
    start servers
    ready
    var rules key_glob "a/*" $(r)
    may acl | x | read | false
    may key | a | write-prefix | false | key_glob
    may key | b | write-prefix | true | default policy allows

    # Imported rules are read leniently, but grant nothing cluster-wide from a namespace.
    PUT /v1/acl/import/policy {"ID":"$(id)","Name":"old","Rules":$(json x = 1 key $(r) namespace_prefix "" { node a $(w) operator = "read" })}
    PUT /v1/acl/token/$(id) {"Policies":[{"Name":"old"}]}
    as $(closed)
    explain $(yes) | ,"Segment":"policy"
    explain 200 policy = \"read\" | ,"Resource":"node"
    explain 200 No rule matches | ,"Resource":"operator"
