# Config entries, intentions, identities and virtual addresses in namespaces (docs/guides/mesh.md#namespaces).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-mesh-namespaces, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all primary_datacenter dc1
    set all acl.enabled true
    define put
      PUT /v1/config?ns=$(1) {"Kind": "$(2)", "Name": "$(3)", $(4)}
    end
    define allowed
      GET /v1/connect/intentions/check?source=$(1)&destination=$(2)
        == /Allowed $(3)
    end
    for x shop | pay
      PUT /v1/namespace {"Name": "$(x)"}
    end
    PUT /v1/acl/token?ns=shop {"Policies": [{"Name": "namespace-management"}]}
      let shop /SecretID
    token owner namespace "shop" { service_prefix "" { policy = "write" intentions = "write" } }
    token default service_prefix "" { policy = "write" intentions = "write" }
    put default | proxy-defaults | global | "Config": {"protocol": "http"}
    put default | service-defaults | db | "Protocol": "tcp"
    put shop | service-splitter | web | "Splits": [{"Weight": 50}, {"Weight": 30, "Namespace": "pay"}, {"Weight": 20, "Namespace": "default"}]
    put shop | service-resolver | db | "Failover": {"*": {"Targets": [{"Service": "spare"}, {"Peer": "east"}]}}
    put * | service-intentions | * | "Sources": [{"Name": "*", "Namespace": "*", "Action": "deny"}, {"Name": "probe", "Action": "allow"}]
    put shop | service-intentions | * | "Sources": [{"Name": "*", "Action": "allow"}]
    put pay | service-intentions | api | "Sources": [{"Name": "*", "Namespace": "shop", "Action": "allow"},
      ... {"Name": "bot", "Namespace": "shop", "Action": "deny"}, {"Name": "bot", "Namespace": "shop", "Peer": "east", "Action": "allow"}]
    disturb

    # Names in an entry default to its namespace.
    GET /v1/config/service-resolver/db?ns=shop
      == /Failover {"*": {"Targets": [{"Service": "spare", "Namespace": "shop"}, {"Namespace": "shop", "Peer": "east"}]}}
    GET /v1/config/service-resolver/db
      < 404
    GET /v1/config/service-intentions?ns=*
      <> /*/Namespace ["*", "pay", "shop"]
    GET /v1/config/service-intentions/*?ns=*
      == /Sources/*/Precedence [3, 1]
    GET /v1/discovery-chain/web?ns=shop
      = /Chain {"ServiceName": "web", "Namespace": "shop", "StartNode": "splitter:web.shop.default", "Targets": {
        ... "web.pay.default.dc1": {"Service": "web", "Namespace": "pay"}, "web.default.default.dc1": {"Namespace": "default"}}}
      !~ . u001f
    GET /v1/discovery-chain/db?ns=shop
      = /Chain {"Protocol": "http", "Targets": {"db.shop.default.external.east": {"Service": "db", "Peer": "east"}}}
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "Namespace": "pay", "Protocol": "tcp"}
      < 500 discovery chain "shop/web" uses inconsistent protocols; service "pay/web"
    PUT /v1/config {"Kind": "mesh", "Namespace": "pay"}
      < 500 whole cluster
    PUT /v1/config {"Kind": "service-defaults", "Name": "web", "Namespace": "*"}
      < 500 only intentions
    PUT /v1/connect/intentions/exact?source=a&destination=nowhere/b {"Action": "allow"}
      < 500 does not exist
    GET /v1/config-history/service-splitter/web?ns=shop
      == /0/Summary service-splitter/web was created

    # Precedence. A local wildcard covers no peer.
    allowed shop/web | pay/api | true
    allowed shop/bot | pay/api | false
    allowed web | pay/api | false
    allowed shop/web | api | false
    allowed probe | pay/api | true
    allowed peer:east/shop/bot | pay/api | true
    allowed peer:east/shop/web | pay/api | false
    GET /v1/connect/intentions/match?by=destination&name=api&ns=pay
      == /api/*/Precedence [9, 9, 8, 3, 1]
    within 20s POST /v1/agent/connect/authorize?ns=pay {"Target": "api", "ClientCertURI": "spiffe://x/ns/shop/dc/dc1/svc/web"}
      == /Authorized true
    POST /v1/agent/connect/authorize?ns=pay {"Target": "api", "ClientCertURI": "spiffe://x/ns/default/dc/dc1/svc/web"}
      == /Authorized false

    # Permissions count in the namespace of each name.
    as $(shop)
    GET /v1/config/
      <> /*/Name ["web", "db", "*"]
    within 20s GET /v1/agent/connect/ca/leaf/web
      ~ /ServiceURI /ns/shop/dc/dc1/svc/web$
    GET /v1/agent/connect/ca/leaf/web?ns=default
      < 403
    PUT /v1/config {"Kind": "service-resolver", "Name": "x", "Redirect": {"Namespace": "pay"}}
      < 403
    PUT /v1/config {"Kind": "proxy-defaults"}
      < 403
    GET /v1/connect/intentions/match?by=destination&name=pay/api
      < 403
    for x $(owner)&ns=shop | $(default)
      PUT /v1/connect/intentions/exact?source=a&destination=pay/api&token=$(x) {"Action": "allow"}
        < 403
      PUT /v1/connect/intentions/exact?source=a&destination=*/*&token=$(x) {"Action": "allow"}
        < 403
      PUT /v1/connect/intentions/exact?source=pay/a&destination=own&token=$(x) {"Action": "allow"}
    end
    as $(default)
    POST /v1/connect/ca/sign {"Service": "\u001fshop\u001f\u001fweb", "CSR": $(json $(csr $(new-key)))}
      ~ /ServiceURI /ns/default/
    as $(root)

    # Sidecars of all namespaces share the node's ports.
    on a1
    for x default | shop
      PUT /v1/agent/service/register?ns=$(x) {"Name": "cart", "Port": 80, "Connect": {"SidecarService": {}}}
    end
    GET /v1/agent/service/cart-sidecar-proxy?ns=shop
      = . {"Port": 21001, "Namespace": "shop"}
    on nodes

    put shop | service-defaults | cart | "Protocol": "grpc"
    within 20s GET /v1/timeline/cart?ns=shop
      ~ . config rollback -namespace=shop[^"]* -kind=service-defaults -name=cart
    GET /v1/timeline/cart
      !~ . service-defaults/cart

    # Upstreams follow from intentions, and equal names in two namespaces have different addresses.
    within 20s GET /v1/mesh/upstreams/web?ns=*&source-ns=shop
      <> /*/DestinationName ["api", "cart", "db", "web"]
    GET /v1/mesh/upstreams/bot?ns=pay&source-ns=shop
      == . []
      let index @X-Consul-Index
    open waiting GET /v1/mesh/upstreams/bot?ns=pay&source-ns=shop&index=$(index)
    receive waiting
      < 0 pending
    DELETE /v1/connect/intentions/exact?source=shop/bot&destination=pay/api
    receive waiting 5s
      == /*/DestinationName ["api"]
    GET /v1/mesh/virtual-address/cart?ns=shop
      let address /VirtualIPs/0
    within 20s GET /v1/mesh/virtual-address/cart
      !~ /VirtualIPs/0 ^$(address)$
    GET /v1/mesh/virtual-address/nothing
      < 404

    # Entries reach the other datacenter, and end with their namespace.
    within 30s GET /v1/config/service-intentions/api?ns=pay&dc=dc2
    DELETE /v1/namespace/pay
    PUT /v1/namespace {"Name": "pay"}
    for x dc1 | dc2
      within 30s GET /v1/config/?ns=pay&dc=$(x)
        == . []
    end
    GET /v1/config/?ns=shop
      len . 5 5
    GET /v1/config-history/service-intentions/api?ns=pay
      == . []
