# One namespace neither delays nor exhausts another's part (docs/reference/limits.md#shares).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-teams, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all feature_level_max 9
    set all streams.max 16
    for name red | blue | green
      PUT /v1/namespace {"Name":"$(name)"}
    end

    # From feature level 10, devices and rules count towards the byte quota, also earlier ones.
    PUT /v1/edge/node/shop?ns=green {}
    PUT /v1/edge/type/sensor?ns=green {}
    PUT /v1/edge/device/shop.a?ns=green {"Type":"sensor","Desired":{"a":"$(times 7000 | x)"}}
    within 10s GET /v1/catalog/service/device-sensor?ns=green
      len . 1
    GET /v1/namespace/green/usage
      range /Bytes 0 1000
    for server n1 | n2 | n3
      stop $(server)
      set $(server) feature_level_max 10
      start $(server)
      ready
    end
    within 10s GET /v1/namespace/green/usage
      range /Bytes 7000 9000
      let counted /Bytes
    GET /v1/snapshot
      let saved .
    PUT /v1/snapshot $(saved)
    GET /v1/namespace/green/usage
      == /Bytes $(counted)
    PUT /v1/namespace/green {"Name":"green","Quota":{"Bytes":9000}}
    PUT /v1/edge/device/shop.b?ns=green {"Type":"sensor","Desired":{"a":"$(times 7000 | x)"}}
      < 429 Quota exceeded
    PUT /v1/event/fire/large?ns=green $(times 7000 | x)
      < 429 Quota exceeded
    DELETE /v1/edge/node/shop?ns=green
    DELETE /v1/edge/type/sensor?ns=green
    within 10s GET /v1/namespace/green/usage
      == /Bytes 0

    # Red has all streams of a server. Blue still gets one.
    on n1
    repeat 16
      open red$(i) GET /v1/stream?ns=red
    end
    sleep 1s
    open refused GET /v1/stream?ns=red
    receive refused
      < 429 Too many streams
    open blue GET /v1/stream?ns=blue
    receive blue
    repeat 16
      close red$(i)
    end
    close blue
    on servers

    # Red has two minutes of Slack messages, and one that Slack refuses.
    mock POST /slack 200
    mock POST /slack.*poison 400
    PUT /v1/alert/destination/chat {"Type":"slack","URL":"http://$(mock)/slack","GroupWait":"1s"}
    define fail
      PUT /v1/alert/rule/$(2)?ns=$(1) {"Type":"healthy-instances","Service":"$(2)","For":"0s"}
    end
    repeat 120
      fail red | job$(i)
    end
    within 10s received job
      len . 1 10
    fail blue | checkout
    within 6s received checkout
      len . 1
    fail red | poison
    sleep 200s
    received poison
      len . 4 30
    fail blue | basket
    within 6s received basket
      len . 1
    DELETE /v1/alert/destination/chat

    # NAMESPACE | SERVICE | STATUS
    define instance
      PUT /v1/catalog/register?ns=$(1) {"Node":"h","Address":"192.0.2.1","Service":{"Service":"$(2)"},
      ... "Check":{"Name":"$(2)","ServiceID":"$(2)","Status":"$(3)"}}
    end
    define blocked
      GET /v1/remediation/policies?ns=$(1)
        = /0 {"Blocked":"$(2)"}
    end
    for name red | blue
      PUT /v1/remediation/policy/p?ns=$(name) {"Service":"*","Steps":[{"Action":"verify"}]}
    end
    instance blue | web | critical
    instance blue | db | passing
    instance blue | cache | passing
    repeat 10
      instance red | s$(i) | critical
    end
    blocked red | most services are failing
    blocked blue
    # The outages of two teams may have a common cause.
    repeat 5
      instance default | s$(i) | critical
    end
    blocked blue | most services are failing
