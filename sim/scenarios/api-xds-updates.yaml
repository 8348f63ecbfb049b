# The order, acknowledgement and rejection of xDS updates, with both protocols (docs/reference/xds.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-updates, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    GET /v1/connect/ca/roots
      let domain /TrustDomain
    var dc1 default.dc1.internal.$(domain)
    var CDS "type_url": "type.googleapis.com/envoy.config.cluster.v3.Cluster"
    var LDS "type_url": "type.googleapis.com/envoy.config.listener.v3.Listener"
    var EDS "type_url": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
    var RDS "type_url": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
    var public "public_listener:0.0.0.0:1"
    var upstream "db:127.0.0.1:2"

    # The arguments are the upstream, a setting of the listeners, and one of the upstream's cluster.
    define proxy
      PUT /v1/agent/service/register {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web",
        ... "Config": {"max_request_headers_kb": $(2)}, "Upstreams": [{"DestinationName": "$(1)", "LocalBindPort": 2,
        ... "Config": {"limits": {"max_connections": $(3)}}}]}}
    end

    # Expects one response: its type, and the names that it contains and removes.
    define next
      receive s $(4)
        = . [{$(1), "removed_resources": [$(3)]}]
        = /0/resources/*/name [$(2)]
        let nonce /0/nonce
      var reply $(1), "response_nonce": "$(nonce)"
    end
    define ack
      send s {$(reply)}
    end
    define nack
      send s {$(reply), "error_detail": {"message": "$(1)"}}
    end
    define quiet
      receive s $(1)
        == . []
    end
    define status
      within 200ms GET /v1/agent/connect/proxies
        = /*/Status ["$(1)"]
    end
    define reported
      within 3s GET /v1/connect/rejections?service=web
        = /*/Rejections [$(1)]
    end
    PUT /v1/config {"Kind": "proxy-defaults", "Config": {"protocol": "http"}}
    proxy db | 1 | 1
    disturb
    within 20s xds p clusters

    # Listeners follow once the clusters and their endpoints are acknowledged.
    open s delta
    send s {"node": {"id": "p", "user_agent_name": "envoy"}, $(CDS)}
    send s {$(LDS)}
    next $(CDS) | "db.$(dc1)", "local_app"
      let version /0/system_version_info
      let local /0/resources/1/version
    send s {$(CDS), "response_nonce": "ffffffffffffffff"}
    status pending
      = /0 {"ProxyID": "p", "Service": "web", "Kind": "connect-proxy", "Protocol": "delta", "UserAgent": "envoy", "Problems": []}
      ~ /0/Address :\d+$
      ~ /0/Connected ^\d{4}-
      = /0/Types [{"Type": "CDS", "Status": "pending", "Resources": 0, "Sent": "$(version)", "Accepted": ""}, {"Type": "LDS", "Status": "pending", "Sent": ""}]
    ack
    send s {$(EDS), "resource_names_subscribe": ["db.$(dc1)"]}
    next $(EDS) | "db.$(dc1)"
    ack
    next $(LDS) | $(upstream), $(public)
    ack
    send s {$(RDS), "resource_names_subscribe": ["db"]}
    next $(RDS) | "db"
    ack
    nack a second reply is ignored
    status synced
      = /0/Types/0 {"Status": "synced", "Resources": 2, "Accepted": "$(version)"}

    # Changes are merged until the previous response is acknowledged, for at most 2 s.
    define instance
      PUT /v1/catalog/register {"Node": "host$(1)", "Address": "10.9.0.$(1)", "Service": {"Service": "db", "Port": 80, "Connect": {"Native": true}}}
    end
    instance 1
    next $(EDS) | "db.$(dc1)"
    instance 2
    instance 3
    quiet 1s
    next $(EDS) | "db.$(dc1)" | $() | 1s
      len /0/resources/0/resource/endpoints/0/lb_endpoints 3
    ack

    # Endpoints are sent again after their cluster, routes after their listener, and a name that is subscribed again.
    define pair
      receive s
        = . [{$(1), "removed_resources": [$(3)]}, {$(2)}]
        let first /0/nonce
        let second /1/nonce
      send s {$(1), "response_nonce": "$(first)"}
      send s {$(2), "response_nonce": "$(second)"}
    end
    proxy db | 2 | 2
    pair $(CDS) | $(EDS)
    pair $(LDS) | $(RDS)
    send s {$(RDS), "resource_names_subscribe": ["db"]}
    next $(RDS) | "db"
    send s {$(reply), "resource_names_unsubscribe": ["db"]}

    # Rejected changes are retried one by one, starting with the listener that has the intentions.
    proxy db | 3 | 2
    next $(LDS) | $(upstream), $(public)
    nack both
    next $(LDS) | $(public)
    ack
    next $(LDS) | $(upstream)
    nack cannot bind
    quiet
    status rejected
      = /0/Types/2 {"Status": "rejected", "Error": "cannot bind", "Resources": 1}
    reported [{"Type": "LDS", "Message": "cannot bind"}]
      = /0 {"Node": "a1", "ProxyID": "p", "Service": "web"}
    GET /v1/agent/metrics?format=prometheus
      ~ . konsul_xds_streams.status="rejected". 1\n
      ~ . konsul_xds_rejections_total.type="LDS". 2\n
      ~ . konsul_xds_responses_total.type="LDS". 5\n
      ~ . konsul_xds_streams_refused_total 0\n
      ~ . konsul_xds_streams_started_total [1-9]
      ~ . konsul_proxy_watches [1-9]
      ~ . konsul_proxy_watches_failing 0\n

    # Errors are shortened, and never show a private key.
    define abridged
      send s {$(LDS), "resource_names_subscribe": [$(upstream)]}
      next $(LDS) | $(upstream)
      nack $(1)
      within 1s GET /v1/agent/connect/proxies
        == /0/Types/2/Error "$(2)"
    end
    abridged $() | rejected without a message
    abridged $(times 1024 | x) | $(times 1024 | x)
    abridged $(times 1024 | x)y | $(times 256 | x) [...] $(times 760 | x)y
    abridged a-PRIVATE KEY secret -----END PRIVATE KEY b | a- [...] PRIVATE KEY b
    abridged a-PRIVATE KEY secret -----END PRIVATE KEY PRIVATE KEY secret | a- [...] $()

    # An old listener is removed at once. Without endpoints, new ones follow after 2 s. An old cluster stays until they are accepted.
    send s {$(EDS), "resource_names_unsubscribe": ["db.$(dc1)"]}
    proxy new | 3 | 2
    pair $(LDS) | $(CDS) | $(upstream)
    quiet 1s
    next $(LDS) | "new:127.0.0.1:2" | $() | 4s
    ack
    next $(CDS) | $() | "db.$(dc1)" | 4s
    ack
    status synced
      = /0/Types/*/Resources [2, 0, 2, 0]
    reported
    close s

    # A client that reconnects receives only the differences.
    open s delta
    send s {"node": {"id": "p"}, $(CDS), "resource_names_subscribe": ["*"], "initial_resource_versions": {"local_app": "$(local)", "gone": "x"}}
    next $(CDS) | "new.$(dc1)"
    ack
    next $(CDS) | $() | "gone" | 2s
    send s {$(reply), "resource_names_unsubscribe": ["*"]}
    proxy db | 1 | 1
    quiet
    close s

    # Known endpoints are sent again if the client has requested no clusters, because one may be warming.
    open s delta
    send s {"node": {"id": "p"}, $(EDS)}
    next $(EDS) | "db.$(dc1)"
      let version /0/resources/0/version
    var known "node": {"id": "p"}, $(EDS), "resource_names_subscribe": ["db.$(dc1)"], "initial_resource_versions": {"db.$(dc1)": "$(version)"}
    open s delta
    send s {$(known)}
    next $(EDS) | "db.$(dc1)"
    open s delta
    send s {"node": {"id": "p"}, $(CDS), "resource_names_subscribe": ["local_app"]}
    send s {$(known)}
    next $(CDS) | "local_app"
    close s

    # A state-of-the-world response has all listeners, with the accepted version of those that were rejected.
    define limits
      next $(LDS) | $(upstream), $(public)
        == /0/resources/*/filter_chains/0/filters/0/typed_config/max_request_headers_kb [$(1)]
    end
    open s ads
    send s {"node": {"id": "p"}, $(LDS)}
    limits 1, 1
      let version /0/version_info
    nack the first response cannot be separated
    quiet
    proxy db | 2 | 1
    limits 2, 2
      !~ /0/version_info $(version)
    ack
    proxy db | 3 | 1
    limits 3, 3
    nack both
    limits 2, 3
    nack public
    limits 3, 2
    ack
    reported [{"Message": "public"}]

    # Its requests replace the subscribed names, and an empty list is then no wildcard.
    for x "db" | "inbound/web" | "db"
      send s {$(RDS), "response_nonce": "$(nonce)", "resource_names": [$(x)]}
      next $(RDS) | $(x)
    end
    ack
    quiet

    # An intention or a new root reaches an open stream.
    PUT /v1/config {"Kind": "service-intentions", "Name": "web", "Sources": {"Name": "caller", "Action": "deny"}}
    within 2s GET /v1/agent/connect/xds/p
      ~ /Routes caller
      let leaf /Secrets/0/tls_certificate/certificate_chain/inline_string
    PUT /v1/connect/ca/configuration {"Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": 384}}
    within 5s GET /v1/agent/connect/xds/p
      ~ /Secrets/1 BEGIN CERT.*BEGIN CERT
    within 60s GET /v1/agent/connect/xds/p
      !~ /Secrets/0/tls_certificate/certificate_chain/inline_string \Q$(leaf)\E

    # A shutdown ends the stream and removes its report.
    stop a1
    receive s
      ~ @Closed UNAVAILABLE
    on leader
    reported
