# The grammar, operators, errors and limits of ?filter= (docs/reference/api/filtering.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-filters, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    PUT /v1/catalog/register {"Node":"x","Address":"192.0.2.1","Checks":[{"CheckID":"c1","Status":"passing"},{"CheckID":"c2","Status":"warning"}],
    ... "NodeMeta":{"os":"bsd"},"Service":{"ID":"a","Service":"web","Port":31,"Tags":["v1","a.b","-1.50"],"EnableTagOverride":true,"Meta":{"k_1":"one"},
    ... "TaggedAddresses":{"-_.:|/~\u00e9":{"Address":"h","Port":9}}}}
    PUT /v1/catalog/register {"Node":"y","Address":"192.0.2.2","Service":{"ID":"b","Service":"web","Address":"192.0.2.3"}}
    PUT /v1/catalog/register {"Node":"z","Address":"192.0.2.4","Service":{"ID":"c","Service":"web","Port":90,"Meta":{"k_1":""},
    ... "Tags":["\u0007\b\f\n\r\t\u000b\\\"","\u007f\u0080\u07ff\u0800\ud7ff\ue000\uffff\ud800\udc00\udbff\udfff"]}}
    disturb
    # FILTER | IDS OF THE MATCHING INSTANCES
    define keeps
      GET /v1/health/service/web?filter=$(url $(1))
        ~ /*/Service/ID ^\W*$(replace $(2) | , | \W+)\W*$
    end
    define refused
      GET /v1/health/service/none?filter=$(url $(1))
        < 500 $(2)
    end

    # Operators on strings, lists and maps. Absent fields have their zero value.
    keeps Service.ID==a | a
    keeps Service.ID != `a$(hex 0d)` | b,c
    keeps "2.2" in Node.Address | b
    keeps Node.Address not contains 2.2 | a,c
    keeps a.b in Service.Tags | a
    keeps Service.Tags contains a.b and -1.50 in Service.Tags | a
    keeps v in Service.Tags
    keeps v1 not in "/Service/Tags" | b,c
    keeps k_1 in Service.Meta | a,c
    keeps Service.Tags is empty | b
    keeps Service.Meta is not empty | a,c
    keeps Service.TaggedAddresses is empty and Service.SocketPath == "" and Service.ID != b | c
    keeps Service.Port == 0 | b
    keeps Service.Connect.Native == false and Service.Proxy.Mode == "" | a,b,c
    keeps Node.Node matches "[xy]" | a,b
    keeps Node.Node not matches "[xy]" | c

    # A selector through a list matches if any element does. A missing map key satisfies only negations and "matches".
    keeps Checks.Status == warning and Checks.Status != warning | a
    keeps Service.Meta.k_1 == "" | c
    keeps Service.Meta[ "k_1" ] != one | b,c
    keeps "" in Service["Meta"].k_1 | a,c
    keeps Service.Meta.k_1 matches n | a,b
    keeps Service.Meta.k_1 not matches n | b,c
    keeps "/Service/TaggedAddresses/-_.:|~1~0$(hex c3a9)/Port" == 9 | a
    keeps "/a" not in Service.Tags and not in Service.Tags

    # Precedence is not, and, or.
    keeps Service.ID == a or Service.ID == b and Node.Node == z or Service.Port == 90 | a,c
    keeps $(esc \t\r\n)( Service.ID == a or Node.Node == z ) and (Service.Port == 90)$(hex 20) | c
    keeps not Service.ID == a and Node.Node != y | c
    keeps not not Service.ID == a | a

    # Strings have Go's escapes, and must be UTF-8.
    keeps "\a\b\f\n\r\t\v\\\x22" in Service.Tags | c
    keeps "\u007f\u0080\u07FF\u0800\ud7ff\ue000\uffff\U00010000\U0010ffff" in Service.Tags | c
    keeps "$(hex 7f c280 dfbf e0a080 ed9fbf ee8080 efbfbf f0908080 f48fbfbf)" in Service.Tags | c
    keeps Node.Node == "\170" or Node.Node == "\x79" | a,b
    for text \ | \q | \x1 | \x1g | \x1: | \400 | \018 | \u12 | \ud800 | \udfff | \U00110000 | $(hex 0a)
      refused A == "$(text)" | 1:6 (5): rule "string": invalid syntax
    end
    for bytes 80 | bf80 | c1bf | c2 | c241 | e09fbf | eda080 | edbfbf | e180c0 | f08fbfbf | f4908080 | f8908080
      refused A$(hex $(bytes)) | 1:2 (1): invalid encoding
    end
    refused Service.Port == "\x06\a\r\x0e \x22\\\x7f\377\u00e9" | Failed to coerce value "\x06\a\r\x0e \"\\\x7f\xff$(hex c3a9)" for selector "Service.Port"

    # Numbers and booleans are read as by Go's strconv.
    for number 31 | 3_1 | 0X_1f | 0b11111 | 037 | 0o37
      keeps Service.Port == "$(number)" | a
    end
    for number $() | _1 | 1_ | 1__1 | 0x | 08 | 0b2 | a | 0x: | 1.5
      refused Service.Port == "$(number)" | parsing "$(number)": invalid syntax
    end
    for number 18446744073709551616 | 184467440737095516160
      refused Service.Port == $(number) | value out of range
    end
    for truth 1 | t | TRUE
      keeps Service.EnableTagOverride == $(truth) | a
    end
    keeps Service.EnableTagOverride == F | b,c
    refused Service.EnableTagOverride == yes | strconv.ParseBool: parsing "yes": invalid syntax
    keeps Service.Port == 18446744073709551615
    GET /v1/agent/members?filter=Port!=65535+and+Port!=0+and+Name==n1
      == /*/Name ["n1"]
    GET /v1/agent/members?filter=Port==65536
      < 500 strconv.ParseUint: parsing "65536": value out of range
    PUT /v1/config {"Kind":"service-defaults","Name":"web","Protocol":"http","MaxInboundConnections":5}
    for test MaxInboundConnections == "+5" | MaxInboundConnections != -5 | MaxInboundConnections != -9223372036854775808 | LocalConnectTimeoutMs == 0
    ... | not UpstreamConfig.Overrides.Name != a | a not in Destination.Addresses
      GET /v1/config/service-defaults?filter=$(url $(test))
        len . 1
    end
    GET /v1/config/service-defaults?filter=MaxInboundConnections==9223372036854775808
      < 500 strconv.ParseInt: parsing "9223372036854775808": value out of range
    PUT /v1/config {"Kind":"service-splitter","Name":"web","Splits":[{"Weight":100}]}
    GET /v1/config/service-splitter?filter=$(url Splits.Weight == "1e2" and Splits.Weight != 99.5)
      len . 1
    for number x | " 1"
      GET /v1/config/service-splitter?filter=Splits.Weight==$(url $(number))
        < 500 strconv.ParseFloat
    end

    # Syntax errors name the line, column and offset.
    refused A x | 1:3 (2): no match found, expected: "!=", "==", "contains", "in", "is", "matches", "not" or [ \t\r\n]
    refused A == "$(hex c3a9)" x | 1:10 (10): no match found, expected: "and", "or", [ \t\r\n] or EOF
    refused A ==$(hex 0a) "x | 2:4 (8): rule "string": Unterminated string literal
    refused A == 01 | 1:7 (6): rule "number": Invalid number literal
    refused A == 1. | 1:7 (6): rule "number"
    refused (A == 1 | 1:8 (7): rule "grouping": Unmatched parentheses
    refused a in 1 | 1:6 (5): rule "match": Invalid selector
    refused A[1] == 1 | 1:3 (2): rule "index": Invalid index
    refused A["a" == 1 | 1:7 (6): rule "index": Unclosed index expression
    refused "/a | Unterminated string literal
    for text A == | A == -"a" | A. == 1 | A == 1 and | A == "a"or B == 1 | A == 1 or(B == 1) | not(A == 1) | A matches"a" | "a"in B | A isempty
    ... | "/a//b" == 1 | "/a b" == 1 | "ab" == 1 | == 1 | () | A == 1) | A == 1 B == 1
      refused $(text) | no match found
    end

    # Selectors and operators must fit the type.
    refused Service.No.More == 1 | Failed to create boolean expression evaluator: Selector "Service.No" is not valid
    refused notes == 1 | Selector "notes" is not valid
    refused Service.ID is empty | Invalid match operator "Is Empty" for selector "Service.ID"
    refused Service is not empty | operator "Is Not Empty"
    refused Service.Tags == a | operator "Equal"
    refused Service.Meta != a | operator "Not Equal"
    refused a in Checks | operator "In"
    refused 1 not in Service.Port | operator "Not In"
    refused Service.Tags matches a | operator "Matches"
    refused Service.Port not matches a | operator "Not Matches"
    refused Node.Node matches `[` | Failed to compile regular expression "[": error parsing regexp: missing closing ]: `[`
    refused Node.Node matches `a\` | trailing backslash at end of expression: ``
    refused Node.Node matches `\pL{20}` | expression too large
    keeps Node.Node == "["

    # Limits.
    keeps Node.Node == $(times 16371 | a)
    refused Node.Node == $(times 16372 | a) | longer than 16384 bytes
    keeps $(times 32 | not )Node.Node == x or (Node.Node == y) | a,b
    refused $(times 33 | not )Node.Node == x | nested more than 32 deep
    keeps $(times 32 | Node.Node matches x or )Node.Node == y | a,b
    refused $(times 33 | Node.Node matches x or )Node.Node == y | more than 32 regular expressions
    keeps $(times 4 | Node.Node matches "(a){990}" or )Node.Node == y | b
    refused $(times 4 | Node.Node matches "a{1000}" or )Node.Node == y | more than 4000 steps

    # The address index gives the same result as a scan.
    define lists
      GET /v1/catalog/nodes?filter=$(url $(1))
        == /*/Node [$(2)]
    end
    lists Node == x and Address == "192.0.2.1" | "x"
    lists Address == "192.0.2.1" and Node == y
    lists Address == "192.0.2.1" or Node == y | "x","y"
    lists Address != "192.0.2.1" and not Address == "192.0.2.2" and "192.0.2" in Address | "z"
