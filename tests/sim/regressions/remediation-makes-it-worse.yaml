# Policies rolled back fixes, undid rollbacks that had worked, and restarted instances without waiting.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: remediation-makes-it-worse}
spec:
  mode: sim
  seed: 1
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set n1 restart_commands app restart
    var r /v1/remediation
    define instance
      PUT /v1/catalog/register {"Node":"$(1)","Address":"192.0.2.1","Service":{"Service":"$(s)"},
      ... "Check":{"Name":"$(s)","ServiceID":"$(s)","Status":"$(2)"}}
    end
    define put
      PUT /v1/kv/$(s)/$(1)
    end
    # SERVICE | STEPS | MEMBERS
    define policy
      var s $(1)
      PUT /v1/catalog/deregister {"Node":"h1"}
      PUT $(r)/policy/$(replace $(s) | C | c) {"Service":"$(s)","DryRun":false,"Steps":[$(2)]$(3)}
      put a good
    end
    var undo {"Action":"rollback"},{"Action":"verify","For":"10s"}
    define healthy
      policy $(1) | $(undo) | $(2)
      instance h1 | passing
      sleep 3s
    end
    define value
      within 30s GET /v1/kv/$(s)/a?raw
        == . $(1)
    end
    # STATUS | PATTERN | VALUE
    define ends
      within 40s GET $(r)/runs?service=$(s)
        = . [{"Status":"$(1)"}]
        ~ . $(2)
      value $(3)
    end
    PUT /v1/history/rules?prefix= {}
    PUT /v1/alert/rule/service-down {"For":"2s"}
    PUT /v1/alert/rule/service-flapping {"For":"0s"}

    healthy fixed
    put a bad
    instance h1 | critical
    put a fix
    instance h1 | passing
    instance h1 | critical
    ends skipped | may be a fix | fix

    healthy reverted
    put a bad
    put a good
    instance h1 | critical
    ends skipped | undone an earlier one | good

    policy new | $(undo)
    instance h1 | critical
    ends skipped | not healthy before | good

    healthy busy
    sleep 1m
    repeat 9
      put a $(i)
    end
    instance h1 | critical
    ends skipped | ten times | 9

    healthy denied
    sleep 1m
    PUT /v1/config {"Kind":"service-intentions","Name":"denied","Sources":[{"Name":"*","Action":"deny"}]}
    instance h1 | critical
    ends skipped | only by hand | good

    healthy batch
    put a bad
    put b new
    instance h1 | critical
    value good
    instance h1 | passing
    ends succeeded | batch/b | good

    # The service's own data is neither rolled back nor an obstacle.
    healthy data
    for key done | leader | status | color | early
      put $(key) old
    end
    PUT /v1/session/create
      let session /ID
    sleep 3s
    put early new
    repeat 11
      sleep 1s
      put job$(i) new
    end
    put a bad
    DELETE /v1/kv/data/done
    put leader?acquire=$(session) new
    put status ok
    put color red
    instance h1 | critical
    put status down
    value good
    instance h1 | passing
    ends succeeded | "Keys":."data/color","data/a"] | good

    healthy Capital
    put a bad
    instance h1 | critical
    value good
    instance h1 | passing
    ends succeeded | Capital/a | good

    # Alerts that resolve late.
    define flap
      repeat 5
        instance h1 | critical
        instance h1 | passing
      end
    end
    healthy flaps | ,"Rule":"service-flapping"
    put a bad
    flap
    ends succeeded | flaps/a | good
    policy shaky | {"Action":"maintenance","For":"0s"} | ,"Rule":"service-flapping"
    flap
    instance h2 | passing
    ends succeeded | "Instances":..."?Node":"h1" | good

    define load
      mock POST /api/v1/query 200 {"status":"success","data":{"result":[{"value":[1,"$(1)"]}]}}
    end
    PUT /v1/alert/destination/prom {"Type":"prometheus","URL":"http://$(mock)"}
    # SERVICE | THE LOAD AFTER THE ROLLBACK
    define spike
      load 1
      PUT /v1/anomaly/watch/load {"Service":"$(1)","Query":"x","Source":"prom","Interval":"1s"}
      healthy $(1) | ,"Rule":"anomaly","Metric":"load"
      sleep 105s
      put a bad
      load 500
      value good
      load $(2)
    end
    spike cured | 1
    ends succeeded | cured/a | good
    spike unknown | NaN
    ends failed | rollback stays | good
    spike unrelated | 500
    ends failed | was undone | bad
    DELETE /v1/anomaly/watch/load
    PUT /v1/alert/rule/service-flapping {"Disabled":true}
    GET $(r)/policies
      ~ . watch of its metric does not exist
      ~ . rule is deleted or disabled

    # An approval comes after the instance has recovered.
    PUT /v1/alert/rule/degraded {"Type":"healthy-percent","Threshold":100,"For":"0s"}
    policy late | {"Action":"approval"},{"Action":"restart"} | ,"Rule":"degraded"
    instance h2 | passing
    instance h1 | critical
    within 20s GET $(r)/runs?service=late
      == /0/Status waiting
      let run /0/ID
    instance h3 | critical
    instance h1 | passing
    PUT $(r)/approve/$(run)
    ends stopped | have recovered | good

    # The first restarted instance does not return.
    mock RUN /bin/sh 0
    repeat 2
      PUT /v1/agent/service/register {"Name":"app","ID":"app$(i)","Check":{"TTL":"1h"}}
    end
    policy app | {"Action":"restart","For":"5s"} | ,"MaxInstances":2
    PUT /v1/catalog/deregister {"Node":"h3"}
    within 20s received RUN
      len . 1
    PUT /v1/agent/service/deregister/app2
    ends failed | missing or not healthy | good
    received RUN
      == . []
