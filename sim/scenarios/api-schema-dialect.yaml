# The JSON Schema keywords, references, patterns and limits that KV schemas support (docs/reference/api/schemas.md#dialect).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-schema-dialect, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    define valid
      PUT /v1/schema/check/k $(1)
        = . {"Valid":true,"Violations":[]}
    end
    # VALUE | REASON | FIELD
    define invalid
      PUT /v1/schema/check/k $(1)
        = . {"Valid":false,"Violations":[{"Field":"$(3)"}]}
        ~ /Violations/0/Reason \Q$(2)\E$
    end
    # SCHEMA | VALID VALUE | INVALID VALUE | END OF THE REASON | FIELD
    define case
      PUT /v1/schema?prefix=k $(1)
      valid $(2)
      invalid $(3) | $(4) | $(5)
    end
    define accepted
      PUT /v1/schema?prefix=k $(1)
    end
    define refused
      PUT /v1/schema?prefix=k $(1)
        < 400 Invalid schema: $(2)
    end
    var draft4 "$schema":"http://json-schema.org/draft-04/schema#"
    var draft7 "$schema":"https://json-schema.org/draft-07/schema"

    # A value is JSON unless the root allows strings.
    case {"type":"integer"} | 2.0 | 2.5 | must be an integer, not a number
    case {"type":["object","array","null"]} | null | true | must be an object or an array or null, not a boolean
    case {"type":"number"} | 1 | "1" | must be a number, not a string
    invalid [1,$(hex 0a) x] | must be JSON (syntax error at line 2, column 2)
    case {"type":"string","maxLength":2} | 12 | "1" | number of characters must be at most 2, not 3
    invalid $(hex ff) | must be UTF-8 text
    case {"type":["string","boolean"]} | word | 1 | not an integer
    case true | $(times 64 | [)$(times 64 | ]) | $(times 65 | [) | too deep at line 1, column 65)

    # Equality ignores the order of properties and the spelling of numbers.
    case {"const":{"a":1,"b":[true]}} | {"b":[true],"a":1.0} | {"a":1,"c":[true]} | must be the object in the schema
    case {"enum":[null,"z",-1,0.5,[],0]} | -0.0 | 1 | must be one of: null, "z", -1, 0.5, the array in the schema, 0
    valid null
    case {"enum":[$(times 200 | # | ,)]} | 200 | 0 | 73, 74 ...
    case {"const":"$(times 79 | a)\u00e9"} | "$(times 79 | a)\u00e9" | 1 | "$(times 79 | a)"...
    case {"uniqueItems":true} | [0,false,true,null,"0","",[],{},{"a":1},{"a":2},1e30,2e30] | [0,[1],[1.0]] | items 1 and 2 are equal
    valid [[[1],2],[[1,2]],[1,[2]],{"a":{},"b":1},{"a":{"b":1}},["a",{}],[{},"a"],18446744073709551616,0]

    # Numbers are exact for 64-bit integers, and multiples are decimal.
    case {"minimum":-2,"maximum":18446744073709551614} | -2 | -2.5 | must be at least -2
    valid 18446744073709551614
    invalid 18446744073709551615 | must be at most 18446744073709551614
    case {"exclusiveMinimum":1,"exclusiveMaximum":2,"minimum":0} | 1.5 | 1 | must be greater than 1
    invalid 2 | must be less than 2
    case {$(draft4),"minimum":1,"exclusiveMinimum":false,"maximum":2,"exclusiveMaximum":true} | 1 | 2 | less than 2
    case {"multipleOf":0.01} | 20.29 | 20.291 | must be a multiple of 0.01
    case {"multipleOf":2.5} | -10 | 11 | of 2.5
    case {"multipleOf":300} | 3e22 | 30 | of 300
    valid 0
    invalid 1e100 | of 300
    case {"multipleOf":4} | 100 | 10 | of 4

    # An assertion applies only to values of its type.
    case {"minLength":2,"minItems":2,"minProperties":1,"minimum":1,"pattern":"","multipleOf":1} | true | "\u00e9" | characters must be at least 2, not 1
    invalid [1] | items must be at least 2, not 1
    invalid {} | properties must be at least 1, not 0
    for value "ab" | [1,1] | {"a":1}
      valid $(value)
    end

    # Arrays.
    case {"maxItems":2,"uniqueItems":false,"additionalItems":false} | [1,1] | [1,2,3] | at most 2, not 3
    for tuple "items":{"const":3},"prefixItems" | "additionalItems":{"const":3},"items"
      case {$(tuple):[{"const":1},{"const":2}]} | [1,2,3,3] | [1,1] | be 2 | /1
      valid [1]
      invalid [1,2,2] | be 3 | /2
    end
    case {"contains":{"const":1}} | [0,1] | [0] | must have an item that matches "contains"
    case {"contains":{"const":1},"minContains":2,"maxContains":2} | [1,0,1] | [1,0] | items that match "contains" must be at least 2, not 1
    case {"contains":{"const":1},"minContains":0,"maxContains":1} | [] | [1,1] | at most 1, not 2

    # Objects.
    case {"required":["a","b"],"maxProperties":2} | {"a":0,"b":0} | {"a":0} | missing required property "b"
    invalid {"a":0,"b":0,"c":0} | at most 2, not 3
    case {"properties":{"z":false,"a/~":{"const":1}}} | {"a":0,"a/~":0,"a/~":1,"zz":0} | {"a/~":2} | be 1 | /a~1~0
    invalid {"z":1} | is not allowed | /z
    case {"additionalProperties":false,"properties":{"a":true},"patternProperties":{"^p":{"minimum":1},"q$":{"maximum":1}}}
    ... | {"a":0,"p":2,"q":0} | {"b":0} | unknown property "b" | /b
    invalid {"pq":2} | at most 1 | /pq
    case {"additionalProperties":{"const":1},"propertyNames":{"const":"a"}} | {"a":1} | {"b":1} | property name: must be "a" | /b
    for rules "dependencies":{"a":["b"], | "dependentRequired":{"a":["b"]},"dependentSchemas":{
      case {$(rules)"c":{"required":["d"]}}} | {"b":0} | {"a":0} | property "b"
      invalid {"a":0,"b":0,"c":0} | property "d"
    end

    # Combinations. The only alternative of the value's type gives the reason.
    case {"allOf":[{"minimum":1},{"maximum":1}]} | 1 | 2 | at most 1
    case {"anyOf":[{"const":1},{"const":2}]} | 2 | 3 | must match at least one alternative of "anyOf", but matches 0
    case {"oneOf":[{"minimum":1},{"maximum":1}]} | 2 | 1 | must match exactly one alternative of "oneOf", but matches 2
    case {"oneOf":[{"type":"integer","minimum":1},{"type":"null"}]} | null | 0 | at least 1
    invalid [] | matches 0
    case {"anyOf":[{"minimum":1},{"type":"null"}]} | 1 | 0 | at least 1
    case {"not":{"items":{"const":1}}} | [2,1] | [1] | must not match the schema in "not"
    case {"if":{"minimum":5},"then":{"const":6},"else":{"const":1}} | 1 | 5 | be 6
    disturb
    invalid 2 | be 1

    # Only subschemas that match count as having evaluated a property or an item.
    case {"unevaluatedProperties":false,"anyOf":[{"properties":{"a":{"const":1}}},{"properties":{"b":true}}]}
    ... | {"a":1,"b":1} | {"b":1,"a":2} | unknown property "a" | /a
    case {"unevaluatedItems":false,"if":{"prefixItems":[true]},"contains":{"const":2}} | [1,2] | [1,2,3] | is not allowed | /2
    case {"unevaluatedItems":false,"allOf":[{"unevaluatedItems":{"const":1}}]} | [1] | [2] | be 1 | /0
    valid {"a":1}

    # Up to 20 violations are listed.
    accepted {"items":{"required":["a","b","c"]}}
    PUT /v1/schema/check/k [$(times 8 | {} | ,)]
      len /Violations 20
      = /Violations/19 {"Field":"/6","Reason":"missing required property \"b\""}

    # References resolve as in RFC 3986. Arguments: BASE | REFERENCE | KEYWORDS OF THE TARGET
    define refers
      case {"$id":"$(1)","$defs":{"a/ b":{$(3),"const":1}},"$ref":"$(2)"} | 1 | 2 | be 1
    end
    refers r | #/$defs/a~1%20%62 | "title":""
    refers r | #t | "$anchor":"t","$dynamicAnchor":"t"
    refers r | #t%z1%1z%1 | "$anchor":"t%z1%1z%1"
    refers r | #t | "$id":"#t"
    refers d/r | ../t | "$id":"./../t"
    refers r | urn:t | "$id":"urn:t"
    refers http://h/a/b/r | .././t#x | "$id":"http://h/a/t","$anchor":"x"
    refers http://h/a/r | /t:1 | "$id":"http://h/t:1"
    refers http://h/r | ../../t | "$id":"http://h/t"
    refers http://h | t | "$id":"http://h/t"
    refused {"$defs":{"t":{"$id":"t"}},"$ref":"../../t"} | $ref "../../t" is not supported: references must stay within the schema
    case {"$id":"r","maxItems":1,"items":{"$ref":"r"}} | [[[]]] | [[1,2]] | not 2 | /0
    case {"items":{"$id":"i","$ref":"#/x-t","x-t":{"$ref":"#/x-u"},"x-u":{"const":1}},"not":{"$ref":"#/x-t"},"x-t":false} | [1] | [2] | be 1 | /0
    case {$(draft4),"items":{"$ref":"t"},"definitions":{"t":{"id":"t","const":1},"u":{"id":1}}} | [1] | [2] | be 1 | /0
    refused {"$ref":"#t","$defs":{"t":{"id":"#t"}}} | $ref "#t" refers to no schema
    refused {"$ref":"#/title","title":""} | $ref "#/title" refers to no schema
    refused {"$ref":"#/x-t","x-t":{"not":1}} | $ref "#/x-t": /not: must be an object or boolean
    var self {"$ref":"#"}
    for cycle "$ref":"#" | "not":$(self) | "if":$(self) | "then":$(self) | "else":$(self) | "dependencies":{"a":$(self)}
      refused {$(cycle)} | a $ref leads back to itself
    end

    # Draft 7 ignores the keywords beside a reference.
    case {"$ref":"#/x-t","x-t":{},"maximum":1} | 1 | 2 | at most 1
    case {$(draft7),"$id":"r","$ref":"r#/x-t","type":"string","x-t":{"$id":"i","$ref":"#/x-u"},"x-u":{"const":1}} | 1 | 2 | be 1

    # ECMAScript patterns. Arguments: PATTERN | MATCHING TEXT | OTHER TEXT
    define pattern
      case {"pattern":$(json $(1))} | "$(2)" | "$(3)" | must match the pattern $(json $(1))
    end
    pattern [[:digit:]] | a1a | :]
    pattern ^\u0041\u{42}\uD83D\uDE00\.\u0043 | AB\ud83d\ude00.C | AB\ud83d\ude00xC
    pattern ^[\uD83D\u0041\uDE00]$ | A | B
    pattern ^\cJ[\b\d]a\b | \n\ba | \n\bab
    pattern ^\p{Letter}\P{Number}\pN\p{Script=Greek}\d{2} | a-1\u03b111 | a-1a11
    pattern ^\$(hex c3a9)[[:a:][)|]$ | \u00e9[) | \u00e9b)
    pattern ^a[^]$ | a\n | a
    pattern a|b[] | a | b
    pattern ^(?=.*\d)(?!.*(x|y))(?<n>a|b).>?$ | a1 | aa
    pattern ^(?!ab|c)(?=.[b-d])a | ac | ab
    invalid "bca" | a"
    for text a(?=b) | (?=a) | ^(?=a)a|b | ^(?=a)* | ^(?=a | (?<=a>) | (?<!a>) | (?<a | (a)\1 | \u0041) | \u12 | \u{} | \u12xy | \c1 | \c | \p{L | \u0041\
      refused {"pattern":$(json $(text))} | /pattern: error parsing regexp
    end

    # Each keyword checks its argument.
    define needs
      refused {"$(1)":$(2)} | /$(1)$(4): must be $(3)
    end
    for types [] | "int" | [1,"null"] | ["null","x"]
      needs type | $(types) | one or more of object
    end
    for count -1 | 1.5 | "1"
      needs minItems | $(count) | a non-negative integer
    end
    needs uniqueItems | 1 | a boolean
    needs exclusiveMinimum | true | a number
    needs maximum | 1e999 | a number
    needs multipleOf | 0 | a number greater than 0
    needs multipleOf | 1e999 | a number greater than 0
    needs required | ["a",1] | an array of property names
    needs dependentRequired | {"a":[],"b":{}} | an array of property names | /b
    needs enum | 1 | an array
    needs anyOf | [] | a non-empty array
    needs anyOf | {} | a non-empty array
    needs allOf | [{$(draft7)},1] | an object or boolean | /1
    needs properties | [] | an object
    needs properties | {"a":[]} | an object or boolean | /a
    needs $ref | 1 | a string
    needs $schema | "http://json-schema.org/draft-03/schema" | the URI of draft
    needs $schema | 7 | the URI of draft
    refused {"$id":1} | "$id" must be a string
    refused {"$anchor":"a","not":{"$anchor":"a"}} | /not/$anchor: must be unique
    refused {"items":[true],"prefixItems":[true]} | /prefixItems: does not fit "items"
    refused {"patternProperties":{"[":true}} | /patternProperties/[: error parsing
    refused {x | syntax error at line 1, column 2
    for word $dynamicRef | $recursiveRef
      refused {"$(word)":"#"} | /$(word): is not supported
    end

    # A keyword that is one letter from an assertion is refused; others are annotations.
    for word TYPE | types | atype | tape | tpye
      refused {"$(word)":1} | /$(word): unknown keyword; did you mean "type"?
    end
    refused {"require":1} | /require: unknown keyword
    accepted {"x-type":1,"typ":1,"note":1,"titel":1,"tpxe":1,"txye":1,"typeof":1,"requir":1,"tpyxe":1,"timss":1,"format":"email"}
    valid "x"

    # A value that exceeds a limit of the validator is invalid.
    accepted {"pattern":"$(times 1024 | a)"}
    invalid "$(times 2100 | a)" | simplify the pattern
    refused {"pattern":"$(times 1025 | a)"} | /pattern: a schema may have 256 patterns of 1024 bytes
    accepted {"patternProperties":{$(times 256 | "#":true | ,)},"pattern":"1"}
    refused {"patternProperties":{$(times 257 | "#":true | ,)}} | /patternProperties/257: a schema may have
    accepted {"items":{}}
    valid [$(times 300 | 1 | ,)]
    case {"allOf":[$(times 110 | {"uniqueItems":true} | ,)]} | [["$(times 80000 | a)"]] | [["$(times 100000 | a)"]]
    ... | 10000000 steps; simplify the schema or the value
