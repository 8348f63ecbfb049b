# Dependency graphs, health explanations and their history (docs/reference/api/catalog.md, health.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-catalog-reports, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define put
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1","NodeMeta":{"k":"v"},$(2)}
    end
    define needs
      put $(3)h | "Service":{"Service":"$(1)","Meta":{"depends-on":"$(2)"}}
    end
    needs a | b, ,e
    needs b | c
    needs c | A
    needs c | d | other-
    needs d | d
    needs f | <\"\\\t-_./
    put h | "Service":{"Service":"e"}
    token narrow service_prefix "" { policy = "read" } service "b" { policy = "deny" } node "h" { policy = "read" }
    disturb

    # Declarations are merged by service. A cycle is named after its first member.
    GET /v1/catalog/dependencies?of=B&format=json
      = /*/Service ["a","b","c","d","e"]
      = /*/DependsOn [["b","e"],["c"],["a","d"],["d"],[]]
      = /*/Cycle ["a","a","a","d",""]
      = /*/Registered [true,true,true,true,true]
    GET /v1/catalog/dependencies?on=e
      = /*/DependsOn [["b","e"],["c"],["a"],[]]
    GET /v1/catalog/dependencies?on=d&format=dot
      ~ . ^digraph services \{\n(  "[a-d]";\n){4}(  "." -> "[abc]" \[penwidth=3\];\n){3}  "c" -> "d";\n  "d" -> "d" \[penwidth=3\];\n\}\n$
    GET /v1/catalog/dependencies?of=f&format=dot
      < 200 "<\"\\$(hex 09)-_./" [style=dashed];
    GET /v1/catalog/dependencies?format=mermaid
      < 200 s0["#60;#quot;#92; -_./"]:::missing
      ~ . ^flowchart LR\n.*s6\["f"\]\n  s1 ==> s2\n  s1 --> s5\n.*s6 --> s0\n$
    GET /v1/catalog/dependencies?of=a&on=b
      < 400 Cannot specify
    GET /v1/catalog/dependencies?format=svg
      < 400 Invalid ?format

    # Hidden instances contribute nothing.
    as $(narrow)
    GET /v1/catalog/dependencies?of=c
      = /*/DependsOn [["b","e"],[],["a"],[]]
      = /*/Registered [true,false,true,true]
      let index @X-Consul-Index
    as $(root)
    open graph GET /v1/catalog/dependencies?index=$(index)
    receive graph
      < 0 pending
    PUT /v1/catalog/deregister {"Node":"h"}
    receive graph
      == . [{"Service":"c","Registered":true,"DependsOn":["d"],"Cycle":""},{"Service":"d","Registered":false,"DependsOn":[],"Cycle":""}]

    # The graph has at most 10,000 edges.
    repeat 99
      needs s$(i) | $(times 101 | # | ,) | big-
    end
    GET /v1/catalog/dependencies?of=none
      == . []
    needs last | $(times 512 | x)
    GET /v1/catalog/dependencies
      < 413 more than 10000
    PUT /v1/catalog/deregister {"Node":"big-h"}
    GET /v1/catalog/dependencies?of=last
      = /*/Registered [true,false]

    # An explanation gives every reason for a result. Service names and IDs may contain slashes.
    define explains
      GET /v1/health/explain/web/v1$(1)
        = . {"Service":"web/v1","Instances":[$(2)]}
    end
    var unwatched "no check reports whether its node is alive"
    put x | "Service":{"Service":"web/v1","ID":"i/1","Tags":["t"]}
    explains ?passing | {"Node":"x","ServiceID":"i/1","Returned":true,"Why":["neither it nor its node has a health check",$(unwatched)]}
      let begins /HistoryBegins ^(\d{4}-.*Z)$
    put h | "Service":{"Service":"web/v1","ID":"2"},"Check":{"CheckID":"serfHealth","Name":"n","Status":"passing"}
    explains ?passing&node=H | {"Why":["all of its checks pass (1)"],"Checks":[{"CheckID":"serfHealth","Name":"n","OfNode":true,"Output":""}]}
    explains /2?node=x
    explains /I/1?tag=t&tag=u&node-meta=k:v&node-meta=l:w&filter=Service.Port==1
    ... | {"Returned":false,"Why":["it has no tag \"u\"","its node's Meta has no \"l\": \"w\"","it does not match the filter"]}
    put x | "Check":{"Name":"m","Type":"maintenance","Notes":"repair"}
    put x | "Check":{"Name":"c","ServiceID":"i/1","Status":"warning"}
    explains /i/1 | {"Returned":true,"Why":["it is registered, and the query does not filter by health",$(unwatched)]}
      = /Instances/0/Checks/*/Output ["repair","no report yet, or one without a reason"]
      let m /Instances/0/Checks/0/Since (.+Z)
      let c /Instances/0/Checks/1/Since (.+Z)
    for path x/a/b | $(times 600 | x)
      GET /v1/health/explain/$(path)
        ~ /Service ^x+$
    end

    # The history has status changes with 200 bytes of output. Other changes leave it and Since alone.
    sleep 2s
    put x | "Service":{"Service":"web/v1","ID":"i/1"},"Check":{"Name":"c","ServiceID":"i/1","Status":"warning","Output":"slow"}
    explains /i/1?passing | {"Why":["check \"m\" of its node is critical since $(m)","check \"c\" is warning since $(c)"]}
      = /Instances/0/Checks/1/Output slow
    put x | "Check":{"Name":"c","ServiceID":"i/1","Output":"$(times 201 | o)"}
    PUT /v1/catalog/deregister {"Node":"x","CheckID":"c"}
    explains /i/1 | {"History":[{"CheckID":"","Status":"registered"},{"CheckID":"m","Time":"$(m)"},{"Status":"warning"},
    ... {"Status":"critical","Output":"$(times 200 | o)"},{"CheckID":"c","Status":"deregistered"}]}
      = /HistoryBegins $(begins)
    PUT /v1/catalog/deregister {"Node":"x"}
    explains $() | {"ServiceID":"2"},{"Node":"x","ServiceID":"i/1","Returned":false}
      let time /Instances/1/History/5/Time
      = /Instances/1/Why ["it was deregistered at $(time)"]
    explains /2 | {"ServiceID":"2"}
    as $(narrow)
    explains $() | {"ServiceID":"2"}
    GET /v1/health/explain/b
      == /Instances []
    as
    GET /v1/health/explain/web/v1
      = . {"Service":"web","Instances":[]}
    as $(root)

    # A response has the last 50 changes of an instance, and the last 50 deregistered instances.
    put h | "Checks":[$(times 51 | {"Name":"c#"} | ,)]
    repeat 51
      put y | "Service":{"Service":"web/v1","ID":"g$(i)"}
      PUT /v1/catalog/deregister {"Node":"y","ServiceID":"g$(i)"}
    end
    GET /v1/health/explain/web/v1
      len /Instances 51
      len /Instances/0/History 50
      = /Instances/0/History/0/CheckID c2
      = /Instances/1/ServiceID g51

    # Changes are shown for an hour.
    stop n1
    sleep 59m
    start n1
    ready
    put h | "Check":{"Name":"recent"}
    explains /2 | {"Node":"h"}
      len /Instances/0/History 50
    sleep 1m
    explains /2 | {"History":[{"CheckID":"recent"}]}

    # The history keeps 16,384 changes.
    put z | "Service":{"Service":"web/v1"}
    var flaps $(times 2730 | {"Name":"f"},{"Name":"f","Status":"passing"} | ,)
    repeat 3
      put y | "Checks":[$(flaps),{"Name":"$(i)"}]
    end
    explains ?node=z | {"History":[{"Status":"registered"}]}
    put y | "Check":{"Name":"f"}
    explains ?node=z | {"History":[]}
    GET /v1/stream/health?index=2
      < 410
