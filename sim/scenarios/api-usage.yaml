# Metered use, prices, budgets and idle resources (docs/reference/api/metering.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-usage, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    define put
      PUT $(1)
        < $(2)
    end
    define get
      GET $(1)
        < $(2)
    end
    define team
      PUT /v1/acl/policy?ns=$(1) {"Name":"$(2)","Rules":$(json $(3))}
      PUT /v1/acl/token?ns=$(1) {"Description":"$(2)","Policies":[{"Name":"$(2)"}]}
        let $(2) /SecretID
        let $(2)-id /AccessorID
    end
    var u /v1/usage

    # Settings have bounds, and omitted members stay.
    GET $(u)/settings
      = . {"Currency":"USD","FlushInterval":"5m0s","RetentionDays":400}
    GET $(u)/idle?for=1s
      = . {"Observed":false,"ObservedSince":"","Tokens":{"Count":0}}
    define bad
      for value $(2) | $(3)
        put $(u)/settings {"$(1)":$(value)} | 400 $(4)
      end
    end
    bad Currency | "eur" | "EURO" | three capital
    bad FlushInterval | "99ms" | "1h1s" | between 100ms
    bad RetentionDays | 30 | 3661 | between 31
    bad Prices | {"GiBMonth":-1} | {"GiBMonth":1.1e12} | from 0 to 1e12
    bad Prices | {"GiBMonth":"1"} | {"GiB":1} | GiB
    put $(u)/settings {"Other":1} | 400 Other
    PUT $(u)/settings {"Currency":"EUR","FlushInterval":"1h","RetentionDays":3660,"Prices":{"MillionReads":1e6,"GiBMonth":1e12}}
    PUT $(u)/settings {"FlushInterval":"100ms","RetentionDays":31,"Prices":{"MillionReads":null,"millionwrites":1e7,"GiBMonth":0}}
      = . {"Currency":"EUR","FlushInterval":"100ms","RetentionDays":31}
      range /Prices/MillionReads 1e6
    for query from=x | from=1969-12-31 | to=2107-01-01 | from=2020-01-01&to=2020-01-01 | step=x | by=x | format=x | service=a&step=hour | ns=-
      get $(u)?$(query) | 400 Invalid
    end
    for query for=x | for=999ms | limit=10001
      get $(u)/idle?$(query) | 400 Invalid
    end

    # A request counts once. Errors other than 404, agent and cluster-wide endpoints do not count.
    PUT /v1/namespace {"Name":"a"}
    PUT /v1/namespace {"Name":"b"}
    PUT /v1/namespace/default {"Description":"stored"}
    team a | app | key_prefix "k" { policy = "write" } service "web" { policy = "read" }
    define register
      PUT /v1/catalog/register?ns=$(1) {"Node":"x","Address":"10.9.0.1","Service":{"ID":"$(2)$(3)","Service":"$(2)"}}
    end
    register a | web | 1
    register a | web | 2
    register a | =x
    register a | y,\"z
    PUT /v1/kv/k?ns=b
    as $(app)
    PUT /v1/kv/k $(times 100000 | v)
    for path health/service/WEB | catalog/service/web?index=999999&wait=10ms | health/service/none | kv/k?keys&ns=* | agent/services | namespaces
      GET /v1/$(path)
    end
    get /v1/kv/k2 | 404
    get /v1/kv/other | 403
    get /v1/kv/k?index=x | 400
    sleep 3s
    disturb
    var since $(url $(time -24h))
    GET $(u)?ns=*&step=hour&from=$(since)
      = . {"Currency":"EUR","Rows":[{"Namespace":"a","Deleted":false,"Service":null,"Total":{"Reads":5,"Writes":7}}]}
      range /Total/Cost 75
      range /Total/InstanceHours 0.002 0.02
      range /Total/GiBHours 5e-8 5e-7
      ~ /Rows/0/Points/0 :00:00Z","Reads":5,"Writes":7
      ~ /ObservedSince ^2
    GET $(u)?by=service
      = /Rows [{"Service":"web","Total":{"Reads":2,"Writes":0},"Points":null}]
      ~ /From -01T00:00:00Z
    get $(u)?ns=b | 403 operator:read
    as $(root)
    GET $(u)?ns=*
      == /Rows/*/Namespace ["a","b","default"]
      == /Total/Writes 8
      range /Rows/2/Total/GiBHours 0
      range /Rows/2/Total/InstanceHours 0
    GET $(u)?ns=*&service=WEB&step=day
      = /Rows [{"Points":[{"Reads":2}]}]
    for query service=we | from=1970-01-01&to=$(since) | from=2100-01-01&to=2106-02-07T06:28:15Z
      GET $(u)?ns=a&$(query)
        == /Rows []
        ~ /To ^2
    end
    GET $(u)?ns=a&format=csv
      ~ . ^Time,Namespace,[\w,]+\r\n[\d-]+T00:00:00Z,a,false,,5,7,0.000000\d+,0.0\d+,75.000000,EUR\r\n$
      ~ @Content-Type text/csv
      ~ @Content-Disposition usage.csv
    GET $(u)?ns=a&format=csv&by=service
      ~ . \n,a,false,"'=x",0,.*,web,2,0,.*,"y,""z",0,

    # A budget is compared with the month's cost and its forecast.
    for body {} | {"Amount":0} | {"Amount":-1} | {"Amount":1,"Other":1}
      put $(u)/budget/a $(body) | 400
    end
    put $(u)/budget/none {"Amount":1} | 404 does not exist
    put $(u)/budget/- {"Amount":1} | 400 Invalid namespace
    define budget
      PUT $(u)/budget/A {"Amount":$(1)}
      GET $(u)/budgets
        = . [{"Namespace":"a","Month":"$(slice 0 | 7 | $(time 0s))","Currency":"EUR","State":"$(2)"}]
        range /0/Amount $(1)
        range /0/Spent 75
        range /0/Forecast 75.01 2400
    end
    budget 2400 | ok
    budget 75 | at-risk
    budget 74.5 | exceeded
    on n1
    within 1s GET /v1/agent/metrics?format=prometheus
      ~ . budget{namespace="a"} 74.5.*spent{namespace="a"} 75.*failed_flushes_total \d
    on nodes
    PUT $(u)/budget/b {"Amount":1}
    PUT /v1/namespace/a {"Description":"kept"}
    as $(app)
    GET $(u)/budgets
      == /*/Namespace ["a"]
    GET $(u)/idle?for=1s
      = . {"Services":{"Items":[{"Name":"web","Instances":2}]},"Keys":{"Items":[{"Key":"k","Bytes":100000}]},"Tokens":{"Count":0}}
      ~ /Keys/Items/0/LastUsed ^2
    as $(root)

    # A deleted namespace loses its budget. Its usage stays, and stops growing.
    DELETE $(u)/budget/b
    DELETE /v1/namespace/a
    PUT $(u)/settings {"Prices":{"MillionReads":0,"MillionWrites":0,"InstanceMonth":2628000}}
    get $(u)/budgets | 200 []
    sleep 300ms
    GET $(u)?ns=a
      = /Rows [{"Deleted":true,"Total":{"Writes":7}}]
      range /Total/Cost 8 72
      range /Total/GiBHours 5e-8 5e-7
      let old /Rows/0
    PUT /v1/namespace {"Name":"a"}
    GET $(u)?ns=a
      == /Rows []

    # Each kind of use takes a key, service or token off the idle list.
    for key idle | locked | read | written | txn | tree/a/b | stream/a
      PUT /v1/kv/$(key) v
    end
    PUT /v1/session/create
      let s /ID
    PUT /v1/kv/locked?acquire=$(s)
    for name idle | read | stream | query | eureka
      register default | $(name)
    end
    register b | web
    POST /v1/query {"Name":"q","Service":{"Service":"query"}}
    token idle acl = "read"
      let idle-id /AccessorID
    token busy key "read" { policy = "read" }
    team b | other | acl = "read"
    sleep 5s
    GET $(u)?ns=*
      == /Rows/0 $(old)
      range /Rows/2/Total/InstanceHours 0.005 0.009
      range /Rows/2/Total/GiBHours 1e-10 5e-9
    GET $(u)/idle?for=2s&limit=1
      = . {"Namespace":"default","For":"2s","Observed":true,"Services":{"Count":5,"Items":[{"LastUsed":""}]},"Keys":{"Count":6},"Tokens":{"Count":2}}
    GET $(u)/idle?for=1h
      = . {"Observed":false,"Keys":{"Count":0}}
    as $(busy)
    GET /v1/kv/read
    within 1s GET $(u)/idle?for=2s
      == /*/Count [null,null,null,null,0,0,0]
    as $(root)
    PUT /v1/kv/written w
    PUT /v1/txn [{"KV":{"Verb":"get","Key":"txn"}}]
    for path v1/kv/idle?keys | v1/kv/tree/a/?recurse | v1/health/service/read | v1/query/q/execute | eureka/apps/EUREKA
      GET /$(path)
    end
    open keys GET /v1/stream?prefix=stream/x
    open services GET /v1/stream/services?service=stream
    register default | new
    token new acl = "read"
    sleep 300ms
    GET $(u)/idle?for=2s&limit=10000
      == /Services/Items/*/Name ["idle"]
      == /Keys/Items/*/Key ["idle"]
      == /Tokens/Items [{"AccessorID":"$(idle-id)","Description":"idle","LastUsed":""}]
    GET $(u)/idle?for=2s&ns=b
      = . {"Services":{"Count":1},"Keys":{"Count":1},"Tokens":{"Items":[{"Description":"other"}]}}
    open keys GET /v1/stream?ns=b
    open services GET /v1/stream/services?ns=b
    within 1s GET $(u)/idle?for=2s&ns=b
      = . {"Services":{"Count":0},"Keys":{"Count":0}}
    GET /eureka/apps
    within 1s GET $(u)/idle?for=2s
      == /Services/Count 0

    # A graceful shutdown stores the counts.
    PUT $(u)/settings {"FlushInterval":"1h"}
    PUT /v1/kv/k?ns=a
    stop n1
    start n1
    ready
    GET $(u)?ns=a
      == /Total/Writes 1
