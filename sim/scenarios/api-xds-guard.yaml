# A rejected update that restricts access denies traffic, and raises an alert (docs/reference/xds.md#rejected-updates).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-xds-guard, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    on a1
    PUT /v1/namespace {"Name": "team"}
    var ns $(any default | team)
    var LDS "type_url": "type.googleapis.com/envoy.config.listener.v3.Listener"
    var RDS "type_url": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
    var public "public_listener:0.0.0.0:1"
    define allow
      PUT /v1/config?ns=$(ns) {"Kind": "service-intentions", "Name": "web", "Sources": [{"Name": "*", "Action": "deny"}$(1)]}
    end
    var a , {"Name": "a", "Action": "allow"}
    var b , {"Name": "b", "Action": "allow"}
    define next
      receive s $(2)
        = . [{$(1)$(3)}]
        let nonce /0/nonce
      var reply $(1), "response_nonce": "$(nonce)"
    end
    define ack
      send s {$(reply)}
    end
    define nack
      send s {$(reply), "error_detail": {"message": "no"}}
    end
    define quiet
      receive s $(1)
        == . []
    end
    define reported
      within 5s GET /v1/connect/rejections?ns=$(ns)
        = /*/Rejections [$(1)]
    end
    define connect
      open s delta
      send s {"node": {"id": "p", "metadata": {"namespace": "$(ns)"}}, $(1)}
    end
    PUT /v1/agent/service/register?ns=$(ns) {"Kind": "connect-proxy", "Name": "p", "Port": 1, "Proxy": {"DestinationServiceName": "web"}}
    allow $(a)
    disturb
    within 20s GET /v1/catalog/service/p?ns=$(ns)
      len . 1

    # A listener keeps its previous version if the rejected one only admits more.
    connect $(LDS)
    next $(LDS) | 20s
    ack
    allow $(a)$(b)
    next $(LDS) | 5s
    nack
    quiet 40s
    reported [{"Type": "LDS", "Message": "no"}]
    GET /v1/alerts?ns=$(ns)
      ~ . A proxy of web rejects its configuration\.

    # Otherwise it is removed, and offered again until it is accepted.
    allow $(b)
    next $(LDS) | 5s
    nack
    next $(LDS) | 1s | , "removed_resources": [$(public)]
    ack
    reported [{"Type": "LDS", "Message": "no"}, {"Type": "denied"}]
    quiet 20s
    GET /v1/alerts?ns=$(ns)
      ~ . A proxy of web rejects its configuration, and denies traffic
    next $(LDS) | 12s | , "resources": [{"name": $(public)}]
    ack
    reported

    # The proxy may have applied a version that it has not acknowledged, so what it keeps is unknown.
    allow $(a)$(b)
    next $(LDS) | 5s
    allow $(b), {"Name": "c", "Action": "allow"}
    next $(LDS) | 5s
    nack
    next $(LDS) | 1s | , "removed_resources": [$(public)]
    close s

    # An exception from a wildcard restricts too.
    define deny
      PUT /v1/config?ns=$(ns) {"Kind": "service-intentions", "Name": "web", "Sources": [{"Name": "a", "Action": "deny"}$(1)]}
    end
    deny
    sleep 2s
    connect $(LDS)
    next $(LDS) | 5s
    ack
    deny $(b)
    next $(LDS) | 5s
    nack
    quiet 5s
    deny , {"Name": "b", "Action": "deny"}
    next $(LDS) | 5s
    nack
    next $(LDS) | 1s | , "removed_resources": [$(public)]
    close s

    # Routes cannot be removed, so they are replaced.
    PUT /v1/config?ns=$(ns) {"Kind": "service-defaults", "Name": "web", "Protocol": "http"}
    allow $(a)
    sleep 2s
    connect $(RDS)
    next $(RDS) | 5s
    var denial "resources": [{"resource": {"virtual_hosts": [{"domains": ["*"], "routes": [{"direct_response": {"status": 503}}]}]}}]
    ack
    allow $(a)$(b)
    next $(RDS) | 5s
    nack
    quiet 5s
    allow $(b)
    next $(RDS) | 5s
    nack
    next $(RDS) | 1s | , $(denial)
    ack
    reported [{"Type": "RDS", "Message": "no"}, {"Type": "denied"}]
    quiet 20s
    next $(RDS) | 12s
      !~ . direct_response
    nack
    next $(RDS) | 1s | , $(denial)
    close s

    # A new stream does not know which rules the proxy has.
    connect $(RDS)
    next $(RDS) | 5s
    nack
    next $(RDS) | 1s | , $(denial)
    close s
    within 60s GET /v1/alerts?ns=$(ns)
      !~ . A proxy of
