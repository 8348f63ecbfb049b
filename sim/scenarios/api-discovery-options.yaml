# Named ports, service metadata in DNS, query failover to other services, critical instances as a last resort, and large values.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-discovery-options, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 0}
      - {name: dc2, servers: 1, clients: 0}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set a2 dns.critical_as_last_resort true
    set a2 dns.service_meta_txt false
    set a1 kv_max_value_size 3000000
    set a1 txn_max_req_len 4194304
    set a2 kv_max_value_size 10
    # NAME | ID | ADDRESS | MORE MEMBERS | STATUS | QUERY
    define service
      PUT /v1/catalog/register$(6) {"Node":"h","Address":"192.0.2.1","Service":{"Service":"$(1)","ID":"$(2)","Address":"$(3)"$(4)},
      ... "Check":{"CheckID":"$(2)","ServiceID":"$(2)","Status":"$(5)"}}
    end
    define finds
      within 2s dig $(1).consul $(2)
        = /Code 0
        len /Answer $(3) $(3)
        ~ /Answer $(4)
    end
    define lacks
      within 2s dig $(1).consul $(2)
        = . {"Code":$(3),"Answer":[]}
    end
    var ports ,"Ports":[{"Name":"admin","Port":90},{"Name":"http","Port":80,"Default":true},{"Name":"query","Port":80}]
    service web | w1 | 192.0.2.2 | $(ports),"Tags":["v1"],"Meta":{"a":"1","b":"x"} | passing
    service web | w2 | 192.0.2.3 | ,"Port":81,"Meta":{"a":"1"} | passing
    service web | w3 | 192.0.2.4 | $(ports),"Tags":["old"],"Meta":{"c":"3"} | critical
    PUT /v1/namespace {"Name":"team"}
    service web | w1 | 192.0.2.5 | $(ports) | passing | ?ns=team
    service web | w1 | 192.0.2.6 | $(ports) | passing | ?dc=dc2
    service down | d1 | 192.0.2.7 | $() | critical
    service down | d2 | 192.0.2.8 | $() | critical
    PUT /v1/catalog/register {"Node":"h","SkipNodeUpdate":true,"Check":{"CheckID":"_service_maintenance:d2","ServiceID":"d2"}}
    for bad [{"Name":"a","Port":1}] | [{"Port":1,"Default":true}] | [{"Name":"a","Default":true}] | [{"Name":"a","Port":1,"Default":true},{"Name":"A","Port":2}] | [{"Name":"a","Port":1,"Default":true}],"Port":2 | [$(times 129 | {"Name":"p#","Port":1} | ,)]
      PUT /v1/agent/service/register {"Name":"bad","Ports":$(bad)}
        < 400 Invalid Ports
    end
    on a1
    PUT /v1/agent/service/register {"Name":"local"$(ports)}
    PUT /v1/agent/service/register {"Name":"meshed","Connect":{"SidecarService":{}},
    ... "Ports":[{"Name":"a","Port":21000},{"Name":"b","Port":80,"Default":true}]}
    GET /v1/agent/service/meshed-sidecar-proxy
      = . {"Port":21001,"Proxy":{"LocalServicePort":80}}
    PUT /v1/kv/large $(times 3000 | $(times 1000 | x))
    PUT /v1/kv/large $(times 3000 | $(times 1000 | x))y
      < 413 max size: 3000000 bytes
    PUT /v1/txn [{"KV":{"Verb":"set","Key":"txn","Value":"$(times 1000 | $(times 1000 | eHh4))"}}]
    PUT /v1/event/fire/large $(times 1000 | $(times 525 | x))
      < 413 max size: 524288 bytes
    PUT /v1/kv/large?dc=dc2 $(times 1000 | $(times 1000 | x))
    on a2
    PUT /v1/kv/small 12345678901
      < 413 max size: 10 bytes
    on servers
    PUT /v1/kv/large $(times 1000 | $(times 525 | x))
      < 413 max size: 524288 bytes
    disturb
    on nodes
    for key large | txn
      GET /v1/kv/$(key)?raw
        len . 3000000 3000000
    end
    within 2m GET /v1/catalog/service/local
      = . [{"ServicePort":80,"ServicePorts":[{"Name":"admin","Port":90,"Default":false},{"Name":"http"},{"Name":"query"}]}]
    on $(any servers | a1)
    finds web.service | SRV | 2 | 1 1 80 c0000202.*1 1 81 c0000203
    finds $(any web.service | _web._tcp.service | _web._tcp | v1.web.service).ADMIN.port | SRV | 1 | 1 1 90 c0000202
    finds web.service.query.port | A | 1 | 192.0.2.2
    finds web.service.admin.port.team.ns | SRV | 1 | 1 1 90 c0000205
    finds web.service.admin.port.dc2.dc | SRV | 1 | 1 1 90 c0000206
    lacks web.service.other.port | SRV | 3
    lacks h.node.admin.port | A | 3
    lacks admin.port | A | 0
    finds web.service | TXT | 2 | a=1.*b=x
    lacks down.service | A | 3
    on a2
    lacks web.service | TXT | 0
    finds web.service | A | 2 | 192.0.2.2.*192.0.2.3
    finds old.web.service.admin.port | SRV | 1 | 1 1 90 c0000204
    finds down.service | A | 1 | 192.0.2.7
    on nodes
    # FAILOVER | EXPECTED RESULT
    define fails-over
      POST /v1/query {"Name":"q","Service":{"Service":"down","Failover":$(1)}}
        let id /ID
      GET /v1/query/q/execute
        = . $(2)
      DELETE /v1/query/$(id)
    end
    fails-over {"Targets":[{"Service":"none"},{"Service":"local"}]} | {"Service":"local","Failovers":2,"Nodes":[{"Node":{"Node":"a1"}}]}
    fails-over {"Targets":[{"Datacenter":"dc2","Service":"web"}],"CriticalAsLastResort":true} | {"Service":"web","Datacenter":"dc2","Failovers":1}
    fails-over {"Datacenters":["dc2"],"CriticalAsLastResort":true} | {"Datacenter":"dc1","Failovers":2,"Nodes":[{"Service":{"ID":"d1"}}]}
    fails-over {"Targets":[{"Service":"none"},{"Service":"down"}]} | {"Service":"down","Failovers":1,"Nodes":[]}
    POST /v1/query {"Name":"q","Service":{"Service":"down","Failover":{"Targets":[{"Service":"web"}]}}}
    finds q.query | A | 2 | 192.0.2.2.*192.0.2.3
    service down | d1 | 192.0.2.7 | $() | passing
    finds q.query | A | 1 | 192.0.2.7
