"""The life of one installation, with the commands of the manual. Each step builds on the ones before it."""

import json
import time

from deployment import DC1, DC2, Application
from harness import wait_until

# Small thresholds, so that the log is compacted many times in an hour.
SERVER = "-raft-multiplier=5 -raft-snapshot-threshold=1000 -raft-trailing-logs=1000"
REDIS = "redis-server --bind ${0} --bind-source-addr ${0} --protected-mode no --save '' --dbfilename {0}.rdb"
MQTT = '-h $shop -u t1 -P "$(<sensor.token)" -q 1 -t sensors/t1/air'
SECRET = "-format=json | jq -er .SecretID"


def agent(name, flags):
    return f"konsul agent -node={name} -bind=${name} -client=${name} -data-dir={name} {flags}"


def start_secure_cluster(site):
    site.start("s1", "previous/" + agent("s1", f"-secure {SERVER}"))
    site.env |= {
        "KONSUL_HTTP_ADDR": "https://127.0.0.1:8501",
        "KONSUL_CACERT": "s1/secure/ca.pem",
        "KONSUL_HTTP_TOKEN_FILE": "admin.token",
    }
    site.run("""
        until cp s1/secure/management.token admin.token && previous/konsulctl acl token read -self
        mkdir a1.d""")
    for name in DC1[1:]:
        site.start(name, "previous/" + agent(name, f"-join-token=s1/secure/server-join.token {SERVER}"))
    site.start("a1", "previous/" + agent("a1", "-join-token=s1/secure/agent-join.token -config-dir=a1.d"))
    site.wait_until_healthy(DC1)


def migrate_from_consul(site):
    site.start("consul", "consul agent -dev -bind=$consul -client=$consul -hcl='disable_update_check = true'")
    site.run("""
        until consul kv put $at_consul legacy/greeting 'grüß dich'
        curl -fsS -X PUT $consul:8500/v1/catalog/register \
            -d '{"Node": "mainframe", "Address": "127.0.1.7", "Service": {"Service": "billing"}}'
        curl -fsS $consul:8500/v1/query -d '{"Name": "invoices", "Service": {"Service": "billing"}}'
        konsulctl migrate check -from=$consul
        konsulctl migrate copy -from=$consul""")
    site.kill("consul")


def add_team(site):
    site.run(f"""
        previous/konsulctl namespace onboard payments -quota-keys=10000 -quota-instances=200 -admin-token
        konsulctl acl token create -namespace=payments -role-name=admin {SECRET} > team.token
        konsulctl kv put -token-file=team.token config/color blue
        until konsulctl services register $at_a1 -token-file=team.token -name=checkout -port=8081
        konsulctl acl policy create -name=dns -rules='namespace_prefix "" {{ \
            service_prefix "" {{ policy = "read" }} \
            node_prefix "" {{ policy = "read" }} query_prefix "" {{ policy = "read" }} }}'
        konsulctl acl token create -policy-name=dns {SECRET} > dns.token
        konsulctl acl set-agent-token $at_a1 dns @dns.token""")


def add_mesh_service(site):
    tokens = {
        name: site.run(f"konsulctl acl token create -service-identity={name} {SECRET} | tee {name}.token")
        for name in ("api", "web")
    }
    upstreams = [{"destination_name": "api", "local_bind_port": 9191}]
    (site.home / "a1.d/services.json").write_text(
        json.dumps(
            {
                "services": [
                    {
                        "name": "api",
                        "port": 8080,
                        "token": tokens["api"],
                        "connect": {"sidecar_service": {}},
                        "check": {"http": "http://127.0.0.1:8080/", "interval": "1s"},
                    },
                    {
                        "name": "web",
                        "port": 8000,
                        "token": tokens["web"],
                        "connect": {"sidecar_service": {"proxy": {"upstreams": upstreams}}},
                    },
                ]
            }
        )
    )
    site.run("konsulctl reload $at_a1")
    for name in tokens:
        site.start(
            name, f"previous/konsulctl connect proxy $at_a1 -token-file={name}.token -sidecar-for {name}"
        )
    site.run("""
        previous/konsulctl intention create -allow web api
        until curl -fsS -m 5 127.0.0.1:9191""")


def upgrade(site):
    site.run("previous/konsulctl snapshot save before-upgrade.snap")
    for name in (*DC1, "a1", "api", "web"):
        site.stop(name)
        site.start(name, site.commands[name].removeprefix("previous/"))
        site.run(f"until konsulctl kv get -stale $at_{name if name in DC1 else 'a1'} legacy/greeting")
        site.wait_until_healthy(DC1)


def federate(site):
    site.run("until konsulctl federation token > dc2.token")
    for name in DC2:
        token = "dc2.token -datacenter=dc2" if name == "t1" else "t1/secure/server-join.token"
        site.start(name, agent(name, f"-join-token={token} {SERVER}"))
        site.run(f"until konsulctl catalog nodes -datacenter=dc2 | grep {name}")
    site.wait_until_healthy(DC2)
    site.run("""
        konsulctl dr setup -datacenter=dc1 -standby=dc2
        until konsulctl dr verify -datacenter=dc2""")


def add_database(site):
    site.start("db1", REDIS.format("db1"))
    site.start("db2", REDIS.format("db2") + " --replicaof $db1 6379")
    token = site.run(f"""
        konsulctl acl policy create -name=checks -rules='node_prefix "" {{ policy = "write" }} \
            service_prefix "" {{ policy = "write" }}'
        konsulctl acl token create -policy-name=checks {SECRET}""")
    (site.home / "a1.d/checks.hcl").write_text(
        f'external_checks = ["127.0.0.0/24"]\nacl {{ tokens {{ external_checks = "{token}" }} }}'
    )
    site.stop("a1")
    site.start("a1")
    site.run("""
        until redis-cli -h $db2 info replication | grep master_link_status:up
        konsulctl discover -service=db -check-interval=1s redis://$db1""")
    switch_database(site)


def switch_database(site):
    for old, new in (("db1", "db2"), ("db2", "db1")):
        site.run(f"""
            redis-cli -h ${new} replicaof no one && redis-cli -h ${old} replicaof ${new} 6379
            until [ "$(dig @$a1 -p 8600 +short primary.db.service.consul)" = ${new} ]""")


def add_edge_node(site):
    site.run("""
        konsulctl edge set shop -prefix=legacy/ -shared-prefix=sales/ -service=billing
        cat s1/secure/ca.pem t1/secure/ca.pem > both.pem
        konsulctl edge token -ca-file=both.pem -server=https://{$s1,$s2,$s3,$t1,$t2,$t3}:8501 \
            shop > shop.token
        konsulctl device type set sensor -publish='sensors/{device}/#' -subscribe='sensors/{device}/#'
        konsulctl device set shop.t1 -type=sensor
        konsulctl device token shop.t1 > sensor.token""")
    site.start(
        "shop",
        "konsul-edge -data-dir=shop -token-file=shop.token -http-addr=$shop:8500 "
        "-dns-addr=$shop:8600 -mqtt-addr=$shop:1883",
    )
    site.run(f"until mosquitto_pub {MQTT} -r -m 21.5")


def add_alert(site):
    site.run("""
        konsulctl keygen > hook.key
        konsulctl alert destination write -type=webhook -url=http://127.0.0.1:8080/ \
            -secret-file=hook.key -group-wait=1s hook
        konsulctl alert rule write -type=healthy-instances -service=api -threshold=1 -for=1s api-down""")
    break_service(site)


def break_service(_site):
    for status, state in ((500, "firing"), (200, "resolved")):
        Application.alerts.clear()
        Application.status = status
        wait_until(
            f"a notification that api-down is {state}",
            lambda state=state: any(
                (alert["Rule"], alert["Status"]) == ("api-down", state) for alert in Application.alerts
            ),
            120,
        )


def check_everything(site):
    """The result of every step above is still in place."""
    mark = time.time_ns()
    site.run(f"""
        until konsulctl kv get $at_a1 legacy/greeting | grep -x 'grüß dich'
        until konsulctl kv get $at_t1 -token-file=team.token config/color | grep -x blue
        until (! konsulctl kv get -token-file=team.token -namespace=default legacy/greeting 2>&1) | grep 403
        until dig @$a1 -p 8600 +short invoices.query.consul | grep -x 127.0.1.7
        until dig @$a1 -p 8600 +short checkout.service.payments.ns.consul | grep -x $a1
        until dig @$a1 -p 8600 +short primary.db.service.consul | grep -x $db1
        until dig @$shop -p 8600 +short billing.service.consul | grep -x 127.0.1.7
        mosquitto_sub {MQTT} -C 1 -W 30 | grep -x 21.5
        konsulctl kv put $at_shop sales/mark {mark}
        until konsulctl kv get $at_t1 sales/mark | grep -x {mark}
        until curl -fsS -m 5 127.0.0.1:9191
        konsulctl intention create -replace -deny web api
        until ! curl -fsS -m 5 127.0.0.1:9191
        konsulctl intention create -replace -allow web api
        until curl -fsS -m 5 127.0.0.1:9191
        until konsulctl dr verify -datacenter=dc2""")
    break_service(site)


def lose_datacenter(site):
    site.kill(*DC1)
    site.run("""
        konsulctl dr promote $at_t1 -force -datacenter=dc2
        konsulctl kv put $at_t1 -token-file=team.token config/outage survived
        konsulctl kv put $at_shop sales/outage 17
        until konsulctl kv get $at_t1 sales/outage
        curl -fsS -m 30 127.0.0.1:9191""")
    for name in DC1:
        site.start(name)
    site.run("""
        until konsulctl dr status -datacenter=dc1 | grep 'Role  *standby'
        until konsulctl dr verify -datacenter=dc1
        until konsulctl dr promote -datacenter=dc1
        konsulctl kv get -token-file=team.token config/outage | grep -x survived
        until konsulctl kv get sales/outage | grep -x 17""")


def restore_backup(site):
    site.run("""
        mkdir backups && konsulctl backup run -interval=0 backups
        konsulctl backup drill backups
        konsulctl kv delete -recurse legacy/
        konsulctl kv delete -token-file=team.token config/color
        konsulctl alert rule delete api-down
        until ! konsulctl kv get $at_shop legacy/greeting
        konsulctl backup get backups backup.snap
        konsulctl snapshot restore backup.snap
        until konsulctl kv get $at_shop legacy/greeting""")


STEPS = [
    start_secure_cluster,
    migrate_from_consul,
    add_team,
    add_mesh_service,
    upgrade,
    federate,
    add_database,
    add_edge_node,
    add_alert,
    check_everything,
    lose_datacenter,
    check_everything,
    restore_backup,
    check_everything,
]
