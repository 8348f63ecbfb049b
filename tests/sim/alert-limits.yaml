# The limits of the timeline and of alerting (docs/reference/limits.md#timeline-and-alerts).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: alert-limits}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}, {name: dc2, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc]}
  script: |
    set all primary_datacenter dc1
    # A replicated config entry needs a time to expire.
    PUT /v1/config {"Kind":"service-defaults","Name":"web"}
    within 1m GET /v1/config-history/service-defaults/web?dc=dc2
      ~ /0/Time ^\d{4}-

    var a /v1/alert
    PUT /v1/connect/ca/configuration {"Provider":"consul","Config":{"PrivateKeyBits":384,"PrivateKeyType":"ec",
    ... "LeafCertTTL":"1h","IntermediateCertTTL":"3h","RootCertTTL":"100h"}}
    within 2m GET /v1/alerts
      ~ . mesh's root CA expires within 5 days
    PUT $(a)/rule/certificate-expiring {"Disabled":true}

    PUT /v1/namespace {"Name":"team"}
    repeat 256
      PUT $(a)/rule/r$(i)?ns=team {"Type":"healthy-instances","Threshold":2,"For":"0s"}
      PUT $(a)/silence/s$(i) {"Duration":"1h","Service":"none"}
    end
    for request rule/more?ns=team {"Type":"flapping"} | silence/more {"Duration":"1h"}
      PUT $(a)/$(request)
        < 409 the limit is 256
    end

    # COUNT | QUERY | FIRING | OMITTED
    define outage
      repeat $(1)
        PUT /v1/catalog/register?$(2) {"Node":"h","Address":"192.0.2.1","Service":{"Service":"s$(i)"}}
      end
      sleep 11s
      GET /v1/agent/metrics?format=prometheus
        ~ . konsul_alerts_firing $(3)\n
        ~ . konsul_alerts_omitted $(4)\n
      # An alert outlasts its instances, so the services recover first.
      repeat $(1)
        PUT /v1/catalog/register?$(2) {"Node":"h","Address":"192.0.2.1","Service":{"Service":"s$(i)","ID":"more$(i)"}}
      end
      sleep 11s
      PUT /v1/catalog/deregister {"Node":"h"}
      sleep 11s
    end
    outage 4 | ns=team | 1000 | 24
    repeat 100
      PUT $(a)/rule/r$(i) {"Type":"healthy-instances","Service":"s*","Threshold":2,"For":"0s"}
    end
    repeat 2
      outage 51 | ns=default | 5000 | 100
    end
    GET /v1/alerts?ns=*&all
      len . 10000
    # The default namespace has evicted only its own.
    GET /v1/alerts?ns=team&all
      len . 1000

    # While other namespaces use up the alerts, one more still gets 32.
    repeat 5
      PUT /v1/namespace {"Name":"full$(i)"}
      var full full$(i)
      repeat 25
        PUT $(a)/rule/r$(i)?ns=$(full) {"Type":"healthy-instances","Threshold":2,"For":"0s"}
      end
    end
    define services
      PUT /v1/catalog/register {"Node":"h","Address":"192.0.2.1"}
      PUT /v1/txn?ns=$(1) [$(times $(2) | {"Service":{"Verb":"set","Node":"h","Service":{"Service":"s#"}}} | ,)]
    end
    services default | 50
    repeat 5
      services full$(i) | 40
    end
    within 1m GET /v1/agent/metrics?format=prometheus
      ~ . konsul_alerts_firing 10000\n
    services team | 1
    within 1m GET /v1/alerts?ns=team
      len . 32
    PUT /v1/catalog/deregister {"Node":"h"}

    # Revisions are shown for 30 days, also if no later one evicts them.
    repeat 30
      GET /v1/config-history/service-defaults/web
        len . 1
      skip-day all
    end
    GET /v1/config-history/service-defaults/web
      == . []
