# Proxy definitions, sidecar defaults and ports, and exposed checks (docs/reference/api/sidecars.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-agent-sidecars, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all ports.sidecar_max_port 21002
    set all ports.expose_max_port 21502
    var me $(node nodes)
    on $(me)
    define service
      PUT /v1/agent/service/register {"Address":"$(mock)",$(1)}
    end
    define refused
      PUT /v1/agent/service/register {"Name":"bad","Address":"$(mock)",$(1)}
        < $(2)
    end

    # An invalid proxy is refused, alone and as a sidecar.
    define bad-sidecar
      refused "Connect":{"SidecarService":$(1)} | 400 $(2)
        ~ . ^Invalid SidecarService
    end
    define bad-proxy
      refused "Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"web",$(1)} | 400 $(2)
      bad-sidecar {"Proxy":{$(1)}} | $(2)
    end
    define bad-upstream
      bad-proxy "Upstreams":[{"DestinationName":"a","LocalBindPort":1},{"DestinationName":"b",$(1)}] | $(2)
    end
    define bad-path
      bad-proxy "Expose":{"Paths":[{"Path":"/a","ListenerPort":1},{$(1)}]} | $(2)
    end
    bad-proxy "Mode":1 | Proxy.Mode must be a string
    bad-proxy "Mode":"x" | Invalid Proxy Mode: "x"
    bad-proxy "Config":1 | Proxy.Config must be an object
    bad-proxy "Expose":1 | Proxy.Expose must be an object
    bad-proxy "Expose":{"Checks":1} | Proxy.Expose.Checks must be true or false
    bad-proxy "no_such":1 | unknown field "no_such" in Proxy
    bad-proxy "MeshGateway":{"Mode":"x"} | Invalid Mesh Gateway Mode
    bad-proxy "DestinationServiceName":"*" | must not be a wildcard
    bad-proxy "EnvoyExtensions":[{"Name":"a"},{"Name":"b","Required":true}] | extension "b" may restrict traffic
    bad-proxy "EnvoyExtensions":{"Name":"builtin/ext-authz"} | may restrict traffic
    for port -1 | 65536 | 1.5 | "x" | true
      bad-upstream "LocalBindPort":$(port) | Proxy.Upstreams[1].LocalBindPort must be a port
    end
    bad-upstream "DestinationPartition":"x" | DestinationPartition "x" is not supported
    bad-upstream "DestinationNamespace":"*" | Invalid namespace name
    bad-upstream "DestinationPeer":"x","Datacenter":"dc2" | of a peer cannot
    bad-upstream "DestinationType":"x" | unknown upstream destination type
    bad-upstream "DestinationName":"" | cannot be empty
    bad-upstream "DestinationName":"*" | cannot be a wildcard
    bad-upstream "DestinationName":"a" | duplicates of service "a"
    bad-upstream "MeshGateway":{"Mode":"x"} | Invalid Mesh Gateway Mode
    bad-upstream "Datacenter":"dc2","LocalBindPort":"0" | must be defined and nonzero: service "b" in dc2
    bad-upstream "LocalBindPort":2,"LocalBindSocketPath":"/s" | only one of
    bad-upstream "LocalBindPort":1,"LocalBindAddress":"127.0.0.1" | "127.0.0.1:1" is specified twice
    bad-path "ListenerPort":2 | empty path
    bad-path "Path":"/b" | invalid listener port
    bad-path "Path":"/b","ListenerPort":1 | duplicate listener ports
    bad-path "Path":"/b","ListenerPort":2,"Protocol":"tcp" | protocol 'tcp' not supported
    bad-sidecar 1 | must be an object
    bad-sidecar {"id":"x"} | cannot specify an ID
    bad-sidecar {"Namespace":"x"} | must be in the Namespace of its service
    bad-sidecar {"Partition":"x"} | Partition "x" is not supported
    bad-sidecar {"Connect":{"SidecarService":{}}} | nested
    bad-sidecar {"Connect":{"Native":true}} | cannot also be Connect Native
    var sidecar "Connect":{"SidecarService":{}}
    refused "Connect":{"SidecarService":{"Check":{"CheckID":"serfHealth","TTL":"1h"}}} | 400 that of the node
    refused "Kind":"mesh-gateway" | 400 Port must be non-zero
    refused "Kind":"terminating-gateway" | 400 Port must be non-zero
    refused "Kind":"ingress-gateway","Proxy":{"LocalServicePort":1} | 400 Proxy.LocalServicePort configuration is invalid
    refused "Kind":"mesh-gateway","Port":1,$(sidecar) | 400 cannot have a sidecar
    PUT /v1/namespace {"Name":"team"}
    refused "Namespace":"team","Connect":{"SidecarService":{"Namespace":"default"}} | 400 Namespace of its service

    # The sidecar's token, by default the request's, needs service:write on the sidecar and on its destination.
    token narrow service "bad" { policy = "write" }
    token wide service_prefix "bad" { policy = "write" }
    refused "Connect":{"SidecarService":{"Token":"$(narrow)"}} | 403 bad-sidecar-proxy
    as $(wide)
    refused "Connect":{"SidecarService":{"Proxy":{"DestinationServiceName":"web"}}} | 403 web
    as $(narrow)
    refused $(sidecar) | 403 bad-sidecar-proxy
    GET /v1/agent/services
      == . {}
    service "Name":"bad","Connect":{"SidecarService":{"Token":"$(wide)"}}
    as $(root)
    GET /v1/catalog/connect/bad
      == /*/ServiceID ["bad-sidecar-proxy"]
    PUT /v1/agent/service/deregister/bad
    GET /v1/agent/services
      == . {}

    # Responses use the API's spelling, except within Config. Empty members and paths of checks are dropped.
    service "Name":"p","Kind":"connect-proxy","Port":1,"Connect":{"SidecarService":null},"proxy":{"destination_service_name":"web","later":{},
    ... "local_service_port":"65535","mode":"transparent","config":[{"a_b":1},{"c":2}],"mesh_gateway":[{"mode":"none"}],"access_logs":{"enabled":false},
    ... "expose":{"paths":[{"ParsedFromCheck":true},{"path":"/a","listener_port":1,"protocol":"HTTP2"},{"path":"/b","listener_port":2,"protocol":"http"}]},
    ... "upstreams":[{"destination_name":"a","destination_namespace":"Default"},{"destination_name":"c","mesh_gateway":{"mode":"local"}},
    ... {"destination_name":"a","datacenter":"dc2","local_bind_socket_path":"/a","mesh_gateway":{"mode":"remote"}},
    ... {"destination_name":"a","destination_type":"prepared_query","local_bind_socket_path":"/b"}]}
    GET /v1/agent/service/p
      = /Proxy {"DestinationServiceName":"web","LocalServicePort":65535,"Mode":"transparent","Config":{"a_b":1,"c":2},"MeshGateway":{"Mode":"none"}}
      == /Proxy/Expose {"Paths":[{"Path":"/a","ListenerPort":1,"Protocol":"http2"},{"Path":"/b","ListenerPort":2,"Protocol":"http"}]}
      == /Proxy/Upstreams/*/DestinationType ["service","service","service","prepared_query"]
      == /Proxy/Upstreams/*/MeshGateway [{},{"Mode":"local"},{"Mode":"remote"},{}]
      !~ . later|AccessLogs|"Connect"
    service "Name":"p","Kind":"ingress-gateway","Proxy":{"Mode":"direct","Expose":{"Paths":[{"ParsedFromCheck":true}]}}
    GET /v1/agent/service/p
      == /Proxy/Expose {}

    # A sidecar inherits from its service, unless it has values of its own.
    service "Name":"web","ID":"w","Port":80,"Tags":["t"],"Meta":{"m":"1"},"Locality":{"Zone":"z"},"Connect":{"sidecar_service":[{"port":80,"tags":[]}]}
    service "Name":"own","Tags":["t"],"Connect":{"SidecarService":{"name":"mine","port":2,"tags":["u"],"check":{"ttl":"1h"}}}
    define local
      PUT /v1/agent/service/register {"Name":"unix","SocketPath":"/app","Connect":{"SidecarService":{"SocketPath":"/proxy","Proxy":{$(1)}}}}
      GET /v1/agent/health/service/id/unix-sidecar-proxy?format=json
    end
    disturb
    within 12s GET /v1/agent/health/service/id/w-sidecar-proxy
      = /Service {"Kind":"connect-proxy","Service":"web-sidecar-proxy","Address":"$(mock)","Port":80,"Tags":["t"],"Meta":{"m":"1"},"Locality":{"Zone":"z"},
      ... "Proxy":{"DestinationServiceName":"web","DestinationServiceID":"w","LocalServiceAddress":"127.0.0.1","LocalServicePort":80}}
      = /Checks [{"Name":"Connect Sidecar Listening","Interval":"10s","Output":"TCP connect $(mock):80: Success"},{"Name":"Connect Sidecar Aliasing w"}]
    GET /v1/health/connect/own
      = /*/Service [{"ID":"own-sidecar-proxy","Service":"mine","Tags":["u"]}]
      <> /0/Checks/*/CheckID ["serfHealth","service:own-sidecar-proxy"]
    within 2s local "LocalServicePort":1
      = . {"Service":{"Port":0,"Proxy":{"LocalServiceSocketPath":"/app","LocalServiceAddress":""}},"Checks":[{"Type":"alias"}]}
    local "LocalServiceAddress":"$(mock)"
      == /Service/Proxy/LocalServiceSocketPath /app
    local "LocalServiceAddress":"$(mock)","LocalServicePort":1
      == /Service/Proxy/LocalServiceSocketPath null

    # A sidecar gets the lowest port that no local service has, and keeps it.
    define port
      service "Name":"$(1)",$(sidecar)$(3)
      GET /v1/agent/service/$(1)-sidecar-proxy
        == /Port $(2)
    end
    service "Name":"taken","Namespace":"team","Port":21000
    port a | 21002 | ,"Port":21001
    refused $(sidecar) | 400 none left in the configured range [21000, 21002]
    PUT /v1/agent/service/deregister/taken?ns=team
    power-off $(me)
    start $(me)
    ready
    port a | 21002
    port own | 21000
    port a | 21001 | ,"Port":21002
    service "Name":"a","Connect":{"SidecarService":{"Port":21003}}
    port a | 21001

    # The sidecar outlives a registration without it, but not its service. A service that only has such an ID stays.
    service "Name":"a"
    service "Name":"own-sidecar-proxy"
    PUT /v1/agent/service/deregister/own
    GET /v1/agent/service/a-sidecar-proxy
    PUT /v1/agent/service/deregister/A
    GET /v1/agent/services
      == /*/ID ["own-sidecar-proxy","p","unix","unix-sidecar-proxy","w","w-sidecar-proxy"]

    # Plaintext HTTP and gRPC checks run through one proxy that names their service correctly.
    define exposing
      service "Name":"$(1)","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"$(2)","DestinationServiceID":"API","Expose":{"Checks":$(3)}}
    end
    define ports
      GET /v1/agent/service/$(1)
        == /Proxy/Expose/Paths/*/ListenerPort $(2)
        let hash /ContentHash
    end
    define wakes
      receive query
        == /Proxy/Expose/Paths/*/ListenerPort $(1)
    end
    mock GET / 200
    exposing p1 | other | true
    exposing p2 | api | true
    ports p2 | null
    open query GET /v1/agent/service/p2?hash=$(hash)
    sleep 100ms
    service "Name":"api","Checks":[{"CheckID":"g","GRPC":"$(mock):443/s","Interval":"1s"},{"CheckID":"h","HTTP":"http://u:p@$(mock)/a@b?q","Interval":"1s"},
    ... {"HTTP":"https://$(mock)","Interval":"1h"},{"GRPC":"$(mock):443","GRPCUseTLS":true,"Interval":"1h"},{"TTL":"1h"}]
    wakes [21500,21501]
      = /Proxy/Expose/Paths [{"Path":"/grpc.health.v1.Health/Check","LocalPathPort":443,"Protocol":"http2","ParsedFromCheck":true},
      ... {"Path":"/a@b","LocalPathPort":80,"Protocol":"http"}]
    within 2s GET /v1/agent/checks
      ~ /g/Output $(mock):21500
      ~ /h/Output $(mock):21501
    exposing p0 | api | true
    ports p0 | null
    ports p1 | null

    # A check keeps its port. One for which no port is left runs directly.
    for id a | b
      PUT /v1/agent/check/register {"Name":"$(id)","ServiceID":"api","HTTP":"http://$(mock)","Interval":"1s"}
    end
    ports p2 | [21502,21500,21501]
    within 2s GET /v1/agent/checks
      ~ /a/Output $(mock):21502
      == /b/Status passing

    # The next proxy takes over, and without one the checks run directly.
    PUT /v1/agent/service/deregister/p2
    ports p0 | [21502,21500,21501]
    exposing p0 | api | false
    within 2s GET /v1/agent/checks
      == /h/Status passing
    service "Name":"other","ID":"api"
    ports p1 | [21500,21501,21502]
    open query GET /v1/agent/service/p1?hash=$(hash)
    sleep 100ms
    PUT /v1/agent/service/deregister/api
    wakes null
