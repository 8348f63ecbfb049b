# A node's reports about itself and its cluster: status, metrics, their history and coordinates (docs/reference/api/cluster.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-cluster, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set servers prometheus_retention_time 1m
    set a1 node_meta rack r1
    set a1 advertise_addr_wan 192.0.2.1
    set a1 session_ttl_min 2s
    token one-node node "n2" { policy = "read" }

    # A stored coordinate wakes queries, and goes with its node.
    var coord {"Vec":[1,2,3,4,5,6,7,0.5],"Error":0.25,"Adjustment":-0.5,"Height":0.75}
    PUT /v1/catalog/register {"Node":"x","Address":"$(mock)"}
    disturb
    GET /v1/coordinate/nodes
      let index @X-Consul-Index
    open query GET /v1/coordinate/node/x?index=$(index)
    receive query
      < 0 pending
    for name x | n2 | none
      PUT /v1/coordinate/update {"Node":"$(name)","Coord":$(coord)}
    end
    receive query
      == . [{"Node":"x","Segment":"","Coord":$(coord)}]
    for invalid null | {} | {"Vec":[1]} | {"Vec":[1,2,3,4,5,6,7,"x"]}
      PUT /v1/coordinate/update {"Node":"x","Coord":$(invalid)}
        < 500 coordinate
    end
    PUT /v1/coordinate/update {"Node":1,"Coord":$(coord)}
      < 400 decode failed
    within 15s GET /v1/coordinate/nodes
      == /*/Node ["a1","n1","n2","n3","x"]
    within 15s GET /v1/coordinate/datacenters
      = . [{"Datacenter":"dc1","AreaID":"wan","Coordinates":[{"Node":"n1"},{"Node":"n2"},{"Node":"n3"}]}]
    PUT /v1/catalog/deregister {"Node":"x"}
    for name x | none | $() | n2?segment=s
      GET /v1/coordinate/node/$(name)
        < 404
    end

    # Coordinates and members are limited to the nodes that the token may read.
    as $(one-node)
    PUT /v1/coordinate/update {"Node":"n2","Coord":$(coord)}
      < 403 Permission denied
    GET /v1/coordinate/nodes
      == /*/Coord [$(coord)]
    GET /v1/agent/members?wan=1
      == /*/Name ["n2.dc1"]
    GET /v1/agent/members
      = . [{"Name":"n2","Addr":"$(ip n2)","Port":8301,"Status":1,"Tags":{"role":"consul","dc":"dc1","raft_vsn":"3","port":"8300"}}]
    as $(root)
    define members
      GET /v1/agent/members?$(1)
        <> /*/Name $(2)
    end
    members wan=1 | ["n1.dc1","n2.dc1","n3.dc1"]
    members segment=s | ["n1","n2","n3"]
    members segment=_all&filter=Tags.role==node | ["a1"]
    members segment=default&filter=Tags.role==node | ["a1"]

    # A client agent describes itself.
    on a1
    var ip $(ip a1)
    PUT /v1/agent/service/register {"Name":"web","Checks":[{"TTL":"1h"},{"TTL":"1h"},{"Args":["x"],"Interval":"1h"}]}
    GET /v1/agent/self
      let id /Member/Tags/id
      == /Config {"Datacenter":"dc1","PrimaryDatacenter":"dc1","NodeName":"a1","NodeID":"$(id)","Server":false,"Revision":"","Version":"1.16.1+konsul.",
      ... "SessionTTLMin":2000000000}
      = /DebugConfig {"ConnectEnabled":true,"GRPCPort":8502,"GRPCAddrs":["tcp://$(ip):8502"],"GRPCTLSPort":-1,"SerfAdvertiseAddrLAN":"tcp://$(ip):8301",
      ... "AdvertiseAddrLAN":"$(ip)","AdvertiseAddrWAN":"192.0.2.1","TaggedAddresses":{"wan":"192.0.2.1"},
      ... "Telemetry":{"MetricsPrefix":"consul","DisableHostname":true,"PrometheusOpts":{"Expiration":"0s"}}}
      = . {"Meta":{"rack":"r1"},"Member":{"Tags":{"build":"1.16.1+konsul.:","raft_vsn":""}},"xDS":{"Port":8502,"Ports":{"Plaintext":8502,"TLS":-1}}}
      = /Stats {"agent":{"check_monitors":"1","check_ttls":"2","checks":"3","services":"1"},"consul":{"acl":"enabled","leader":"false","server":"false"}}
      == /Stats/build {"prerelease":"","revision":"","version":"","version_metadata":""}
      == /Stats/raft null
      ~ /Stats/consul/asks ^n[123]$
    GET /v1/agent/version
      == . {"SHA":"","BuildDate":"1970-01-01T00:00:01Z","HumanVersion":"","FIPS":""}
    GET /v1/agent/ui
      == . {"Node":"a1","Datacenter":"dc1","PrimaryDatacenter":"dc1","Server":false,"Version":"","ACLsEnabled":true,"DashboardURLTemplates":{},
      ... "ChaosResults":false,"DisabledFeatures":[]}
    GET /v1/agent/host
      = . {"Memory":{"total":8589934592,"used":1073741824,"usedPercent":12.5},"CPU":[{"cores":1}],"Host":{"platform":"konsul-sim"},"Disk":{"path":"/"}}
      len /CPU/0 13
      len /Host 13
      len /Disk 10
      == /Errors null
      range /CollectionTime $(unix -1s)e9 $(unix 1s)e9
    GET /v1/agent/monitor?loglevel=loud
      < 400 Unknown log level: loud
    for request GET /v1/agent/chaos/faults | PUT /v1/agent/chaos/faults/f {} | DELETE /v1/agent/chaos/faults/f
      h2 8500 $(request)
        < 403 Fault injection is disabled
    end
    for path runs | runs/r
      GET /v1/chaos/$(path)
        < 404 serves no chaos results
    end

    # All reports of an idle cluster agree on the leader, the term and the last index.
    var leader $(node leader)
    var address $(ip leader):8300
    on leader
    PUT /v1/txn [{"KV":{"Verb":"set","Key":"a"}}]
    PUT /v1/kv/b
    DELETE /v1/kv/c
    PUT /v1/session/create {"TTL":"1h"}
      let session /ID
    PUT /v1/session/renew/$(session)
    sleep 2s
    POST /v1/cluster/snapshot
      let last /Index
    GET /v1/cluster/stats
      let id /ID
      let term /Term
      let cluster /Cluster
      = . {"Node":"$(leader)","State":"leader","LastContact":"0s","Leader":"$(id)","DurableIndex":$(last),"SnapshotIndex":$(last),"UncommittedBytes":0}
      len . 26
      len /SnapshotTime 3
      range /SnapshotTime/Count 1 9
    GET /v1/agent/self
      let uuid /Config/NodeID
      == /Stats/consul {"acl":"enabled","bootstrap":"false","known_datacenters":"1","leader":"true","leader_addr":"$(address)","server":"true"}
      = /Stats/raft {"applied_index":"$(last)","commit_index":"$(last)","last_log_index":"$(last)","last_snapshot_index":"$(last)","last_contact":"0",
      ... "num_peers":"2","protocol_version":"3","state":"Leader","term":"$(term)"}
      let level /Stats/raft/feature_level
    on followers
    GET /v1/agent/self
      = /Stats {"raft":{"state":"Follower"},"serf_lan":{"members":"4","encrypted":"false"}}
    var member "ID":"$(id)","Node":"$(leader)","Address":"$(address)"
    GET /v1/cluster/status
      = . {"State":"follower","Term":$(term),"LastIndex":$(last),"CommitIndex":$(last),"AppliedIndex":$(last),"Leader":{$(member)},"Voters":3,"Servers":3,
      ... "Changing":false,"Member":true}
      ~ /Cluster ^$(cluster)$
    GET /v1/cluster/peers?stale
      !~ . MatchIndex
    GET /v1/operator/raft/configuration?stale
      ~ . "LastIndex":0
    on nodes
    GET /v1/cluster/leader
      == . {$(member)}
    GET /v1/status/leader
      == . "$(address)"
    GET /v1/status/peers
      == . ["$(ip n1):8300","$(ip n2):8300","$(ip n3):8300"]
    GET /v1/cluster/peers
      let index /Index
      = . {"Term":$(term),"LastIndex":$(last),"Changing":false}
      <> /Peers [{$(member),"Leader":true},$(times 2 | {"Leader":false,"Voter":true,"Leaving":false,"MatchIndex":$(last),"Lag":0,"Snapshot":false} | ,)]
      ~ . "LastContact":"\d
    var server "ID":"$(uuid)","Address":"$(address)","LastIndex":$(last)
    var others $(times 2 | {"Leader":false,"Voter":true,"LastIndex":$(last)} | ,)
    GET /v1/operator/raft/configuration
      == /Index $(index)
      <> /Servers [{$(server),"Node":"$(leader)","Leader":true,"ProtocolVersion":"3"},$(others)]
    GET /v1/operator/autopilot/health
      = . {"Healthy":true,"FailureTolerance":1}
      <> /Servers [{$(server),"Name":"$(leader)","SerfStatus":"alive","LastContact":"0s","LastTerm":$(term),"Healthy":true},$(others)]
      ~ . "Version":"","StableSince":"$(slice 0 | 14 | $(time 0s))
    GET /v1/operator/autopilot/state
      = . {"Healthy":true,"FailureTolerance":1,"OptimisticFailureTolerance":1,"Leader":"$(uuid)"}
      = /Servers/$(uuid) {$(server),"NodeStatus":"alive","Status":"leader","NodeType":"voter","ReadReplica":false}
      len /Voters 3
      !~ . ReadReplicas|RedundancyZone

    # So do the metrics. Consul's names appear with prometheus_retention_time, and its timers are in milliseconds.
    on leader
    GET /v1/agent/metrics?format=prometheus
      == @Content-Type text/plain; version=0.0.4; charset=utf-8
      ~ . # HELP konsul_raft_term The current term.\n# TYPE konsul_raft_term gauge\nkonsul_raft_term $(term)\n
      ~ . TYPE konsul_reads_total counter\n
      ~ . TYPE consul_kvs_apply summary\nconsul_kvs_apply{quantile="0.5"} ([1-9]|0.[1-9])\S*\n[^#]*_sum ([1-9]|0.[1-9])\S*\nconsul_kvs_apply_count 2\n
      let metrics .
    for line konsul_raft_state{state="leader"} 1 | konsul_raft_state{state="follower"} 0 | konsul_feature_level $(level) | konsul_cluster_healthy 1 |
    ... konsul_raft_members{voter="true"} 3 | konsul_raft_members{voter="false"} 0 | konsul_raft_replication_lag_entries{peer="\w+",node="n."} 0 |
    ... konsul_raft_commit_index $(last) | konsul_raft_durable_index $(last) | konsul_raft_snapshot_index $(last) | konsul_build_info{version=""} 1 |
    ... konsul_gossip_members{status="alive",role="server"} 3 | konsul_gossip_members{status="left",role="client"} 0 | consul_members_clients 1 |
    ... konsul_api_answer_time_seconds_count{endpoint="clusterSnapshot"} 1 | consul_api_http_count{method="PUT",path="v1_kv_"} 1 | consul_raft_peers 3 |
    ... consul_raft_applied_index $(last) | consul_raft_last_index $(last) | consul_autopilot_failure_tolerance 1 | consul_state_kv_entries 2 |
    ... consul_state_service_instances 4 | consul_txn_apply_count 1 | consul_session_apply_count 1 | consul_raft_apply \d\d+ | consul_version\S+ 1
      echo $(metrics)
        ~ . \n$(line)\n
    end
    for name state_digest_mismatches | raft_leader_changes | raft_elections | raft_leaderships | raft_leader_last_contact | raft_log_base | raft_log_entries |
    ... raft_uncommitted | raft_rejected | raft_refused | raft_follower_silence | raft_commit_time | raft_apply_time | raft_sync_time | raft_snapshot_size |
    ... raft_snapshot_time | raft_snapshot_sent | raft_snapshot_installed | raft_followers_gone | raft_peer_last_contact | gossip_health | gossip_failed |
    ... gossip_refutations | connected_agents | http_connections | http_parked | http_request_bytes | http_accepted | http_refused_connections | http_requests |
    ... http_malformed | http_timed_out | http_reply | http_refused_replies | dns_questions | dns_dropped | dns_shortened | dns_names | long_reads |
    ... blocking_queries | fibers | acl_denied
      echo $(metrics)
        ~ . \nkonsul_$(name)
    end
    GET /v1/agent/metrics
      len . 5
      ~ /Gauges {"Name":"konsul_state_entries","Value":2,"Labels":{"kind":"keys"}}
      ~ /Counters "konsul_reads_total","Count":[1-9]\d*,"Sum":[1-9]\d*,"Min":1,"Max":1,"Mean":1,"Stddev":0
      ~ /Counters "konsul_dns_questions_total","Count":0,"Sum":0,"Min":0
      ~ /Samples "Count":2,"Sum":[1-9][^,]*,"Mean":[1-9][^,]*,"Labels":{"kind":"kv"}
    on followers
    GET /v1/agent/metrics?format=prometheus
      ~ . \nkonsul_write_time_seconds_count{kind="txn"} 0\n
      !~ . konsul_cluster_healthy|konsul_raft_replication_lag
    on a1
    GET /v1/agent/metrics?format=prometheus
      !~ . \nconsul_|konsul_raft|konsul_connected_agents|konsul_agent_refused

    # The history has a sample every 2 s. Blocking queries have no latency, and a client agent has no series of the store.
    define next-sample
      GET /v1/agent/metrics/history?range=1s
        let time /Times/0
      within 2100ms GET /v1/agent/metrics/history?range=1s
        == /Times [$(add $(time) | 2)]
    end
    define sample
      sleep 2s
      GET /v1/agent/metrics/history?range=2s
        range /Times/0 $(unix -2s) $(unix 0s)
    end
    next-sample
    GET /v1/kv/a?index=$(last)&wait=500ms
    dig a1.node.consul A
    sample
      = . {"Node":"a1","Interval":2,"Series":{"dns_queries":[0.5],"memory_bytes":[1048576]}}
      == /Series/write_latency_p99 [null]
      range /Series/request_latency_p99/0 0 0.1
      len /Series 7
    on leader
    next-sample
    kill $(node followers)
    repeat 4
      PUT /v1/kv/k$(i)
    end
    GET /v1/kv/a
    sample
      = /Series {"writes":[2],"keys":[6],"service_instances":[4],"replication_lag":[4]}
      range /Series/requests/0 3 5
      range /Series/reads/0 0.5 2
      range /Series/store_bytes/0 4096 1e7
      range /Series/write_latency_p50/0 0.0001 0.1
    GET /v1/cluster/peers
      ~ . "MatchIndex":$(last),"Lag":4,
    GET /v1/agent/metrics/history?range=5s
      == /Times [$(time),$(add $(time) | 2),$(add $(time) | 4)]
    GET /v1/agent/metrics/history?range=24h
      == /Interval 2
      len /Times 4 40
    for range 0s | 24h1s | x
      GET /v1/agent/metrics/history?range=$(range)
        < 400 range must be
    end
    start servers
    ready

    # Servers have an agent's endpoints too.
    on servers
    GET /v1/agent/version
      == /BuildDate 1970-01-01T00:00:01Z
    GET /v1/agent/host
      == /Host/platform konsul-sim
    GET /v1/agent/connect/proxies
      == . []
