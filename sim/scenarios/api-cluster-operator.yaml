# Keyring, Autopilot, leadership transfer, and members that join and leave, in a federation (docs/reference/api/operator.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-cluster-operator, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 5, agents: 2, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all primary_datacenter dc1
    set n1 node_meta zone a
    set n2 node_meta zone b
    set n3 node_meta zone c
    set n4 node_meta zone c
    define refused
      h2 8500 $(1)
        < $(2)
    end

    # Keyring requests cover all datacenters unless they are local, and refuse a change that would cut one off.
    var first $(base64 $(times 32 | a))
    var second $(base64 $(times 32 | b))
    define key
      h2 8500 $(1) /v1/operator/keyring$(4) {"Key":"$(2)"}
        < $(3)
    end
    within 10s GET /v1/operator/keyring
      = . [{"WAN":false,"Datacenter":"dc1","NumNodes":7},{"WAN":true,"NumNodes":6},{"WAN":false,"Datacenter":"dc2","NumNodes":1}]
    key POST | $(first) | 500 has no gossip key
    key POST | AAAA | 400
    key POST | $(first) | 200 | ?first
    key PUT | $(first) | 200
    GET /v1/agent/self
      == /Stats/serf_lan/encrypted "false"
    key DELETE | plaintextplaintextplaintextplain | 200
    key PUT | $(second) | 500 a1: | ?local-only=true
    key POST | $(second) | 200 | ?local-only=true
    key PUT | $(second) | 500 dc2 does not have this key
    key DELETE | $(first) | 500 dc2 uses this key
    GET /v1/operator/keyring?local-only=true
      == . [{"WAN":false,"Datacenter":"dc1","Segment":"","PrimaryKeys":{"$(first)":7},"Keys":{"$(first)":7,"$(second)":7},"NumNodes":7}]
    key POST | $(second) | 200
    key PUT | $(second) | 200
    key DELETE | $(first) | 200

    # The Autopilot configuration is replaced as a whole.
    var autopilot /v1/operator/autopilot/configuration
    var settings "CleanupDeadServers":false,"LastContactThreshold":"1s","MaxTrailingLogs":1,"MinQuorum":3,"ServerStabilizationTime":"1s"
    PUT $(autopilot)?cas=0 {$(settings)}
      == . true
    PUT $(autopilot)?cas=1 {}
      == . false
    refused PUT $(autopilot) {"Nope":1} | 400 Nope
    refused PUT $(autopilot) {"LastContactThreshold":"-1s"} | 400
    disturb
    GET $(autopilot)
      = . {$(settings)}
    within 15s GET /v1/operator/keyring?pretty
      == /*/Keys [{"$(second)":7},{"$(second)":6},{"$(second)":1}]
    on dc2-n1
    GET /v1/agent/self
      = . {"Config":{"Datacenter":"dc2","PrimaryDatacenter":"dc1"},"Stats":{"serf_lan":{"encrypted":"true"},"consul":{"known_datacenters":"2"}}}
    within 30s GET /v1/coordinate/datacenters
      = . [{"Datacenter":"dc1"},{"Datacenter":"dc2","Coordinates":[{"Node":"n1"}]}]
    on nodes

    # Joining again changes nothing, and invalid requests are refused.
    PUT /v1/agent/join/$(ip n1)
    refused PUT /v1/agent/join/$(mock):1 | 500
    on a1
    refused PUT /v1/agent/join/$(ip dc2-n1)?wan=1 | 500 Must be a server
    on n1
    PUT /v1/agent/join/$(ip dc2-n1)?wan=1
    refused POST /v1/cluster/join {"address":"$(ip dc2-n1)"} | 409
    refused POST /v1/cluster/join {} | 400 address of a server to join is missing
    on nodes
    refused POST /v1/cluster/leave/ | 400 which server
    refused PUT /v1/cluster/leave/x | 404 no member has the id, name or address "x"
    refused PUT /v1/agent/force-leave/x | 500 No node found with name 'x'
    refused PUT /v1/agent/force-leave/n2?wan | 500 No node found
    var peer /v1/operator/raft/peer
    refused DELETE $(peer) | 400 Must specify either
    refused DELETE $(peer)?id=x&address=x | 400 Must specify only one
    refused DELETE $(peer)?address=x | 500 address "x" was not found
    for id x | 0000000000000001
      refused DELETE $(peer)?id=$(id) | 500 id "$(id)" was not found
      refused PUT /v1/operator/raft/transfer-leader?id=$(id) | 500 id "$(id)" was not found
    end

    # Leadership moves to another server, or to the named one.
    define id-of
      GET /v1/cluster/peers
        let id . "ID":"(\w+)","Node":"$(1)"
    end
    within 15s GET /v1/status/peers
      len . 5
    define transfer
      POST /v1/operator/raft/transfer-leader
        == . {"Success":true}
      ready
      echo $(node leader)
    end
    # The successor may be n1, which must be a follower for the next request.
    within 10s transfer
      !~ . n1
    id-of n1
    POST /v1/operator/raft/transfer-leader?id=$(id)
    ready
    on n1
    GET /v1/cluster/status
      == /State leader

    # A server is unhealthy when it trails by more than MaxTrailingLogs, or is silent for longer than the threshold.
    define health
      GET /v1/operator/autopilot/health
        < $(1)
        == /FailureTolerance $(2)
    end
    isolate n5
    PUT /v1/kv/a
    health 200 | 2
    PUT /v1/kv/b
    # A write returns before the slowest followers have it.
    sleep 200ms
    health 429 | 1
    heal n5
    within 5s health 200 | 2
    isolate n5
    sleep 1100ms
    health 429 | 1
      == /Servers/*/SerfStatus [$(times 5 | "alive" | ,)]
    heal n5

    # Each redundancy zone has one voter.
    PUT $(autopilot) {"RedundancyZoneTag":"zone"}
    within 20s GET /v1/operator/autopilot/state
      = . {"Healthy":true,"FailureTolerance":1,"OptimisticFailureTolerance":2}
      <> /Servers/* [{"Name":"n5","NodeType":"voter"},{"RedundancyZone":"c","NodeType":"zone-standby","Status":"non-voter"},
      ... $(times 3 | {"NodeType":"zone-voter"} | ,)]
      == /RedundancyZones/*/FailureTolerance [0,0,1]
      len /RedundancyZones/c/Servers 2
      len /RedundancyZones/c/Voters 1
      len /Voters 4
    PUT $(autopilot) {}
    within 20s health 200 | 2

    # Force-leave marks a failed member as left and removes a server from Raft. A live member stays.
    define status
      within 30s GET /v1/agent/members?filter=$(url Name == "$(1)")$(3)
        == /*/Status $(2)
    end
    define peers
      GET /v1/cluster/peers
        <> /Peers/*/Node $(1)
    end
    PUT /v1/agent/force-leave/n2
    PUT /v1/agent/force-leave/n1.dc2
    kill a2
    kill n5
    status a2 | [4]
    status n5 | [4]
    health 429 | 1
      ~ . "SerfStatus":"failed"
    PUT /v1/agent/force-leave/a2
    status a2 | [3]
    GET /v1/agent/self
      = /Stats/serf_lan {"failed":"1","left":"1"}
    PUT /v1/agent/force-leave/a2?prune
    status a2 | []
    status n5.dc1 | [4] | &wan=1
    PUT /v1/agent/force-leave/n5
    peers ["n1","n2","n3","n4"]
    status n5.dc1 | [3] | &wan=1
    status n2 | [1]
    status n1.dc2 | [1] | &wan=1
      = . [{"Addr":"$(ip dc2-n1)","Port":8302,"Tags":{"dc":"dc2","wan_join":""}}]

    # A node that leaves is marked as left in each of its pools, and shuts down.
    for name a1 | n4
      on $(name)
      PUT /v1/agent/leave
      within 10s GET /v1/agent/version
        < 0
      on n1
      status $(name) | [3]
    end
    status n4.dc1 | [3] | &wan=1
    peers ["n1","n2","n3"]
    GET /v1/coordinate/datacenters
      !~ . "n4"

    # A server is removed by name or address. A removal by ID can be repeated.
    id-of n3
    POST /v1/cluster/leave/$(any n3 | $(ip n3):8300)
      == . {"Success":true}
    peers ["n1","n2"]
    PUT /v1/cluster/leave/$(id)
    DELETE $(peer)?id=$(id)
    DELETE $(peer)?address=$(ip n2):8300
    peers ["n1"]
    refused POST /v1/operator/raft/transfer-leader | 500 no other voter

    # The keyring does not change while a datacenter is unreachable.
    kill dc2-n1
    key POST | $(first) | 500 datacenter dc2:
    GET /v1/operator/keyring?local-only=true
      len /0/Keys 1
    start dc2-n1
    within 15s GET /v1/catalog/nodes?dc=dc2
