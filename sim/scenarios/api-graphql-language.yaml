# GraphQL syntax, validation, input coercion, introspection and document limits (docs/reference/api/graphql.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-graphql-language, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    # Arguments: the document, the members of "variables".
    define run
      POST /graphql {"query": $(json $(1)), "variables": {$(2)}}
        > Content-Type: application/json
    end
    # Arguments: the document, the data or the error message, the variables.
    define gives
      run $(1) | $(3)
        == . {"data": $(2)}
    end
    define fails
      run $(1) | $(3)
        = /errors [{"extensions": {"code": "$(code)"}}]
        ~ /errors/0/message \Q$(2)\E$
        len . 1
    end
    define string
      gives mutation {putKey(key: "s", text: $(1))} | {"putKey": true}
      GET /v1/kv/s?raw
        ~ hex ^$(2)$
    end

    # Strings have escapes. Block strings lose their common indentation and their outer blank lines.
    string "a\"\\\/\b\f\n\r\t#," | 61225c2f080c0a0d09232c
    string "\u00e9a\u{41}\u{0010FFFF}\ud83d\ude00\ud7ff\ue000\u0041" | c3a96141f48fbfbff09f9880ed9fbfee808041
    string """$(esc \n \n   a\r\n\n  b\r \tc\n  \n)""" | 20610a0a620a63
    string """ a$(esc \n)   \n\"""b""" | 20610a5c6e22222262
    string """  """
    gives $(esc \xef\xbb\xbf# a\r# b\n,\t{_09: __typename} # c) | {"_09": "Query"}

    # Syntax errors have a position, which counts characters and all three line endings.
    var code GRAPHQL_PARSE_FAILED
    fails $(esc {\n\r\r\n a(b: "\xc3\xa9") ?}) | unexpected character "?"
      == /errors/0/locations [{"line": 4, "column": 12}]
      len /errors/0 3
    GET /graphql?query=%7B__typename%7D%23%ff
      < 200 the document is not UTF-8
    for text \x | \u12 | \u{} | \u{41 | \u{110000} | \u{000000041} | \ud800 | \udfff | \ud800\u0041 | \ud800dc00 | \udc00\udc00
      fails {key(key: "$(text)") {key}} | invalid escape sequence
    end
    for text "a | """a" | "a$(hex 0a)") {key}} | "a$(hex 0d)") {key}}
      fails {key(key: $(text) | unterminated string
    end
    for number - | 01 | 1. | 1e | 1e+-1 | 1.5.1 | 1x
      fails {keyNames(first: $(number))} | invalid number
    end
    fails $() | expected an operation or a fragment, found the end of the document
    fails type A {a} | expected an operation or a fragment, found "type"
    fails {} | expected a name, found "}"
    fails {"a"} | expected a name, found a string
    fails {a | expected "}", found the end of the document
    fails {..a} | unexpected character "."
    fails {a(b 1)} | expected ":", found "1"
    fails {a(b: | expected a value, found the end of the document
    fails {...f {a}} | expected a name, found "{"
    fails {... on Query} | expected "{", found "}"
    fails query($a: Int = $b) {a} | expected a value, found "$"
    fails query($a: [Int) {a} | expected "]", found ")"
    fails query(a: Int) {a} | expected "$", found "a"
    fails fragment on on Query {a} | expected a fragment name, found "on"
    fails fragment f Query {a} | expected "on", found "Query"

    # The whole document is validated, including skipped fields and other operations.
    var code GRAPHQL_VALIDATION_FAILED
    fails {a @skip(if: true) b} | Type "Query" has no field "a"
    fails query a {__typename} mutation b {nodes} | Type "Mutation" has no field "nodes"
    fails {nodes} | of type Node needs a selection of subfields
    fails {datacenters {a}} | cannot have a selection of subfields
    fails { key {key}} | "key" requires "key" of type String!
      == /errors/0/locations [{"line": 1, "column": 3}]
    fails {keyNames(a: 1)} | "keyNames" has no argument or field "a"
    fails {keyNames(first: 1, first: 1)} | only one argument or input field named "first"
    fails query($a: Int, $a: Int) {a} | only one variable named "a"
    fails query a {a} query a {a} | only one operation named "a"
    fails fragment f on A {a} fragment f on A {a} | only one fragment named "f"
    fails {a} query b {a} | must be the only one
    fails query b {a} {a} | must be the only one
    for document query @a {a} | query($a: Int @a) {a} | fragment f on A @a {a}
      fails $(document) | only on fields, fragment spreads and inline fragments
    end
    fails {__typename @a} | Unknown directive "@a"
      = /errors/0/locations [{"column": 13}]
    fails {__typename @skip(if: true) @skip(if: true)} | "@skip" is repeated
    fails {__typename @include} | requires "if" of type Boolean!
    fails {...f} fragment f on Query {...g} | Unknown fragment "g"
    fails {...f} fragment f on Query {...g} fragment g on Query {...f} | Fragment "f" spreads itself
    fails {__typename} fragment f on Query {__typename} | Fragment "f" is never used
      = /errors/0/locations [{"column": 14}]
    fails {... on Node {id}} | on "Node" cannot be spread in type "Query"
    fails subscription {keyNames nodes {id}} | other than __typename
    fails subscription {__typename} | other than __typename
    for other keys(prefix: "p") {key} | keyNames | keyNames(prefix: "q") | keyNames(separator: "p") | keyNames(prefix: $p)
      fails query($p: String) {a: keyNames(prefix: "p") a: $(other)} | differ in name or arguments: use aliases
    end

    # Literals and variables must have the type of their position.
    for value "1" | 1.0 | 1e1 | 2147483648 | [1] | true
      fails {keyNames(first: $(value))} | Invalid value for "first": expected Int
    end
    for value -1 | "+1" | "" | 1.5 | "18446744073709551616"
      fails mutation {deleteKey(key: "s", cas: $(value))} | expected Uint64, as a decimal string
    end
    fails {keyNames(prefix: null)} | expected String!
    fails {keyNames(prefix: a)} | expected String!
    fails {keyNames @skip(if: "true")} | expected Boolean!
    fails {keyNames(consistency: "STALE")} | expected Consistency
    fails {keyNames(consistency: stale)} | expected Consistency
    fails mutation {txn(operations: null) {committed}} | expected [KvOperation!]!
    fails mutation {txn(operations: [1]) {committed}} | expected KvOperation!
    fails mutation {register(node: "a", nodeMeta: 1e999)} | The number is out of range
    fails {keyNames(first: $a)} | Variable "$a" is not defined
    fails query($a: Int) {keyNames} | Variable "$a" is never used
      = /errors/0/locations [{"column": 7}]
    fails query($a: Node) {keyNames} | "Node" is not an input type
    fails query($a: Other) {keyNames} | "Other" is not an input type
    for type String | String = null | Int! | [String!]!
      fails query($a: $(type)) {key(key: $a) {key}} | but "key" expects String!
    end
    for type String | [String] | [[String!]!]
      fails query($a: $(type)) {instances(service: "a", tags: $a) {status}} | has type $(type), but "tags" expects [String!]
    end
    var code BAD_USER_INPUT
    fails query($a: Int!) {keyNames(first: $a)} | Variable "$a" is required
    fails query($a: String) {keyNames(prefix: $a)} | must not be null | "a": null
    for value 1.5 | "1" | true | 1e30 | {}
      fails query($a: Int) {keyNames(first: $a)} | Invalid value for "$a": expected Int | "a": $(value)
    end
    fails {keyNames(offset: -1)} | "offset" must not be negative
    var flags mutation($f: Uint64) {txn(operations: {verb: SET, key: "s", text: "", flags: $f}) {results {flags}}}
    fails $(flags) | as a decimal string | "f": 9007199254740992
    gives $(flags) | {"txn": {"results": [{"flags": "9007199254740991"}]}} | "f": 9007199254740991
    gives $(flags) | {"txn": {"results": [{"flags": "18446744073709551615"}]}} | "f": "18446744073709551615"
    gives mutation {putKey(key: "t", text: "", flags: 18446744073709551614)} | {"putKey": true}
    gives mutation($v: JSON, $none: Int) {register(node: "x", address: "x", service: {service: "p", kind: "connect-proxy", port: 1, proxy:
      ... {DestinationServiceName: "a", Config: {a: [-1, 1.5, 25E-2, 0.125e+1, true, false, null, A, "1", {}, [], $none], v: $v}}})}
      ... | {"register": true} | "v": {"b": [-2, 0.5, true, null, "2", 18446744073709551615]}
    disturb
    run {instances(service: "p") {service {proxy}}}
      == /data/instances/0/service/proxy/Config/a [-1, 1.5, 0.25, 1.25, true, false, null, "A", "1", {}, [], null]
      == /data/instances/0/service/proxy/Config/v {"b": [-2, 0.5, true, null, "2", 18446744073709551615]}
    gives query($a: String = "t") {key(key: $a) {flags}} | {"key": {"flags": "18446744073709551614"}}
    var names query($p: String, $n: Int = 1, $c: Consistency) {keyNames(prefix: $p, first: $n, consistency: $c)}
    gives $(names) | {"keyNames": ["s"]}
    gives $(names) | {"keyNames": ["s", "t"]} | "n": null
    gives $(names) | {"keyNames": ["t"]} | "n": 2.0, "p": "t", "c": "CONSISTENT", "other": 1
    gives query($a: [String!]!) {instances(service: "p", tags: $a) {status}} | {"instances": []} | "a": "one"

    # Fields are merged and keep their order. Directives remove fields and fragments.
    run {...f key(key: "s") {key ... {text}} ...f} fragment f on Query {z: __typename key(key: "s") {... on KvEntry {__typename key}}}
      < 200 {"data":{"z":"Query","key":{"__typename":"KvEntry","key":"s","text":""}}}
    var either query($a: Boolean!) {a: __typename @skip(if: $a) ... @include(if: $a) {b: __typename} keyNames @skip(if: $a) @include(if: $a)}
    gives $(either) | {"b": "Query"} | "a": true
    gives $(either) | {"a": "Query"} | "a": false

    # Introspection describes docs/reference/schema.graphql.
    run {__schema {queryType {name fields {name}} mutationType {name} subscriptionType {name} types {name}
      ... directives {name description isRepeatable locations}}}
      = /data/__schema {"queryType": {"name": "Query"}, "mutationType": {"name": "Mutation"}, "subscriptionType": {"name": "Subscription"}}
      !~ /data/__schema/queryType __
      ~ /data/__schema/types "Base64".*"ServiceWeightsInput".*"__Type"
      = /data/__schema/directives [{"name": "skip", "locations": ["FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"]}, {"name": "include"}]
      ~ /data/__schema/directives/0 Omits the selection if.*"isRepeatable":false
    define type
      run {t: __type(name: "$(1)") {__typename kind description isOneOf interfaces {name} enumValues {name isDeprecated} inputFields {name type {kind}}
        ... fields {name description args {name defaultValue} type {kind name ofType {kind name}}}}}
        = . {"errors": null, "data": {"t": $(2)}}
    end
    type Other | null
    type JSON | {"__typename": "__Type", "kind": "SCALAR", "description": "Any JSON value.", "fields": null}
    type Consistency | {"kind": "ENUM", "enumValues": [{"name": "DEFAULT"}, {"name": "CONSISTENT"}, {"name": "STALE"}]}
    type CheckInput | {"kind": "INPUT_OBJECT", "fields": null}
      == /data/t/isOneOf false
      ~ /data/t/inputFields "checkID"
      !~ /data/t/inputFields Index|NON_NULL
    type KvEntry | {"kind": "OBJECT", "inputFields": null}
      == /data/t/interfaces []
      == /data/t/fields/*/type/name [null, null, null, "Base64", "String", null, null, "String"]
      == /data/t/fields/0/type {"kind": "NON_NULL", "name": null, "ofType": {"kind": "SCALAR", "name": "Uint64"}}
      == /data/t/fields/4/description The session holding the lock.
    type Subscription | {"kind": "OBJECT"}
      = /data/t/fields/7 {"name": "checks", "type": {"kind": "LIST", "ofType": {"kind": "NON_NULL"}}}
      == /data/t/fields/7/args/0 {"name": "state", "defaultValue": "ANY"}

    # Each limit admits its value and refuses the next. Arguments: the limit, the message, a prefix, a repeated part, a suffix, a repeated end.
    var code LIMIT_EXCEEDED
    define limit
      run $(3)$(times $(1) | $(4))$(5)$(times $(1) | $(6))}
        ~ . ^{"data":{
      fails $(3)$(times $(add $(1) | 1) | $(4))$(5)$(times $(add $(1) | 1) | $(6))} | $(2)
    end
    limit 65524 | 65536 bytes: pass large values as variables | {__typename | ,
    limit 9990 | more than 10000 tokens | {nodes(first: 0) { | id, | }
    limit 255 | more than 255 characters | { | a | : __typename
    limit 256 | more than 256 aliases | {__typename, | a#: __typename,
    limit 63 | Brackets are nested more than 64 levels deep | { | ...{ | __typename | }
    limit 64 | Fragments are nested more than 64 levels deep | { | ...f#} fragment f# on Query { | __typename
    limit 63 | Fragments are nested more than 64 levels deep | { | ...f#} fragment f# on Query { | ...{__typename}
    limit 18 | Fields are nested more than 20 levels deep | {__type(name: "Int") { | ofType { | name} | }
    limit 98 | 20000 selections and values) | {$(times 200 | a#: __schema {...f})} fragment f on __Schema { | description,
    fails {a(b: $(times 65 | [) | Brackets are nested more than 64 levels deep
    fails query($a: $(times 65 | [) | Brackets are nested more than 64 levels deep
    fails query($a: String) {$(times 200 | a#: keyNames(prefix: $a))} | 20000 selections and values) | "a": "$(times 12800 | a)"
    fails query($a: [String!]) {instances(service: "a", tags: $a) {status}} | 20000 selections and values) | "a": [$(times 20001 | "" | ,)]
    fails {keyNames(first: 10001)} | at most 10000: page with "offset"
    run {$(times 49 | a#: keys(first: 10000) {key}) keys(first: 9500) {key}}
      len /data 50
    run {$(times 49 | a#: keys(first: 10000) {key}) keys(first: 9501) {key}}
      < 200 cost is 500001, above the limit of 500000
    run {services {instances {checks {host {id}}}}}
      < 200 cost is 1211110,
