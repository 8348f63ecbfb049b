#include "cmd/konsulctl/examples.h"

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace konsul::ctl {
namespace {

// A test parses each line with its command's flags. Words in capitals stand for IDs and secrets.
constexpr absl::string_view kExamples = R"(
kv get app/port
kv put app/port 8080
kv delete -recurse app/
kv list app/
kv search postgres app/
kv export app/
kv import @app.json
kv history app/port
kv diff -from=1h app/port
kv rollback -at=1h -recurse -dry-run app/
kv history-rule list
kv history-rule write -max-versions=20 app/
kv history-rule read app/
kv history-rule delete -yes app/
kv schema write app/ @schema.json
kv schema read app/
kv schema list
kv schema delete app/
kv schema check app/db @db.json
txn @operations.json
watch -type=key -key=app/port ./reload.sh
template -once -template=nginx.tmpl:nginx.conf
lock jobs/backup ./backup.sh
session write -name=worker -ttl=30s
session renew ID
session delete ID
session read ID
session list
event fire -name=deploy v42
event list -name=deploy
catalog datacenters
catalog nodes -service=web
catalog services -tags
catalog profile list -owner=payments
catalog profile read web
catalog profile write -owner=storefront -runbook=https://wiki.example/web web
catalog profile delete web
catalog backstage
scorecard web
new web-service name=checkout owner=payments
namespace preview -from=payments -ttl=48h payments-pr-42
ask who owns checkout
mcp -allow-writes
services register -name=web -port=8080
services deregister -id=web
maint -enable -service=web -reason=upgrade
explain service web
dependencies -of=web
connect ca get-config
connect ca set-config -config-file=ca.json
connect proxy -sidecar-for=web
connect envoy -sidecar-for=web
connect grpc bootstrap -service-id=web -cert-dir=certs
connect grpc certs -service-id=web -cert-dir=certs
connect redirect-traffic -proxy-id=web-sidecar-proxy -proxy-uid=5995 -dry-run
connect status
troubleshoot upstreams -sidecar-for=web
troubleshoot proxy -sidecar-for=web -upstream=db
troubleshoot ports -host=127.0.0.1 -ports=8500,8502
config write web-defaults.hcl
config read -kind=service-defaults -name=web
config list -kind=service-defaults
config delete -kind=service-defaults -name=web
intention create -allow web db
intention delete web db
intention get web db
intention list
intention match -destination db
intention check web db
intention explain -method=GET -path=/orders web api
apply -f=config/
diff -f=config/
export -f=config/
members -status=failed
join 10.0.0.2
leave
force-leave -prune n3
reload
monitor -log-level=debug
debug -duration=1m
keyring -list
keygen
rtt n1 n2
health
doctor -skip=backups
wait leader -timeout=30s
wait servers 3
wait members 5
wait service -instances=2 web
wait key -value=ready app/state
wait alert service-down
wait api /v1/remediation/runs succeeded
query list
query read db
query write -service=postgres -tag=primary -failover-nearest=2 db
query delete db
query execute db
status
info
cluster status
cluster peers
cluster join 10.0.0.2
cluster remove n4
cluster leave n4
cluster compact
operator raft list-peers -stale
operator raft transfer-leader
operator raft remove-peer -address=10.0.0.3:8300
operator autopilot state
operator autopilot get-config
operator autopilot set-config -redundancy-zone-tag=zone
snapshot save backup.snap
snapshot restore -dry-run backup.snap
snapshot inspect backup.snap
snapshot diff monday.snap tuesday.snap
discover -service=db -follow redis://10.0.0.5:6379
sync docker -address=10.0.0.7
sync aws-cloudmap -region=eu-west-1 ns-abcdef
sync to-aws-cloudmap -region=eu-west-1 ns-abcdef
sync aws-ecs -region=eu-west-1 production
sync aws-lambda -region=eu-west-1 -dry-run
sync aws-rds -region=eu-west-1
sync gcp-cloud-run -region=europe-west1 shop
sync azure-containers SUBSCRIPTION
sync changes -cursor=changes.cursor changes.jsonl
backup run -interval=1h -retain=48 /var/backups/konsul
backup list /var/backups/konsul
backup download /var/backups/konsul latest.snap
backup drill /var/backups/konsul
migrate check -from=10.0.0.2:8500
migrate copy -from=10.0.0.2:8500 -follow
migrate start -from=10.0.0.2:8500
migrate bridge -from=10.0.0.2:8500
migrate status -from=10.0.0.2:8500
migrate machine -to=konsul /var/lib/consul
migrate cutover -from=10.0.0.2:8500 -observe=5m
migrate finish -from=10.0.0.2:8500
migrate abort -from=10.0.0.2:8500
migrate services /var/lib/consul
replication status
replication verify
replication accept dr
replication promote
replication conflicts
replication kv list
replication kv write -mode=mirrored -datacenters=dc1,dc2 global/
replication kv read global/
replication kv delete global/
dr setup -standby=dc2
dr status
dr promote -datacenter=dc2
dr demote
dr verify
dr lost
dr remove
namespace onboard -admin-token payments
namespace create -quota-keys=10000 payments
namespace read payments
namespace update -quota-rate=500 payments
namespace write payments.hcl
namespace delete payments
namespace list
namespace suspend payments
namespace resume payments
namespace usage payments
quota read
quota list
quota write -rate=100 ACCESSOR
quota delete ACCESSOR
quota suspend ACCESSOR
quota resume ACCESSOR
usage report -csv
usage settings -currency=EUR -million-writes=2
usage budget list
usage budget write payments 100
usage budget read payments
usage budget delete payments
usage idle -for=7d
usage advice -for=30d
kv secret list
kv secret write app/secrets/
kv secret delete app/secrets/
credentials list
credentials rotate ca
federation token -ttl=10m
federation join @federation.token
federation remove dc2
timeline -since=1h web
alert list -all
alert retire web
alert rule list
alert rule write -type=healthy-instances -service=web -threshold=2 web-capacity
alert rule read web-capacity
alert rule delete web-capacity
alert silence list
alert silence write -service=web -duration=2h migration
alert silence read migration
alert silence delete migration
alert destination list
alert destination write -type=alertmanager -url=http://10.0.0.9:9093 main
alert destination read main
alert destination delete main
anomaly detect -plot requests.csv
anomaly list -all
anomaly series -metric=latency web
anomaly watch list
anomaly watch write -service=web -per-instance=50 web
anomaly watch read web
anomaly watch delete web
capacity -horizon=24h web
remediation actions
remediation status
remediation stop -reason=migration
remediation resume
remediation list -service=web
remediation read 120
remediation approve 120
remediation cancel 120
remediation start -dry-run -step=restart -step=verify web
remediation policy list
remediation policy write -service=web -step=rollback -step=verify:2m undo-web
remediation policy read undo-web
remediation policy delete undo-web
remediation policy reset undo-web
edge list
edge read shop-1
edge write -prefix=config/ -shared-prefix=shops/1/ -service=web shop-1
edge delete shop-1
edge token -server=https://konsul.example:8501 -ca-file=ca.pem shop-1
edge revoke shop-1
edge conflicts
device list -node=shop-1
device read shop-1.fridge
device write -type=sensor -desired=@state.json shop-1.fridge
device delete shop-1.fridge
device token shop-1.fridge
device revoke shop-1.fridge
device type list
device type read sensor
device type write -publish='sensors/{device}/#' sensor
device type delete sensor
device type token sensor
device type revoke sensor
device rollout list
device rollout read sensor
device rollout write -version=1.1 -url=https://files.example/1.1.bin -sha256=HEX sensor
device rollout delete sensor
config history -kind=service-defaults -name=web
config rollback -kind=service-defaults -name=web -before=120 -yes
peering generate-token -name=east
peering establish -name=west -peering-token=@west.token
peering list
peering read -name=west
peering delete -name=west
peering exported-services -name=east
services export -name=web -consumer-peers=east
services exported-services
segment list
segment read dmz
segment write -cidr=10.1.0.0/16 dmz
segment delete dmz
segment check dmz backend
segment nftables -segment=dmz
acl bootstrap
acl set-agent-token agent @agent.token
acl token create -description=web -policy-name=web
acl token read -self
acl token update -accessor-id=ID -append-policy-name=dns
acl token delete -accessor-id=ID
acl token list
acl token clone -accessor-id=ID
acl policy create -name=web -rules=@web.hcl
acl policy read -name=web
acl policy update -name=web -rules=@web.hcl
acl policy delete -name=web
acl policy list
acl role create -name=deployer -policy-name=web
acl role read -name=deployer
acl role update -id=ID -policy-name=dns
acl role delete -name=deployer
acl role list
acl auth-method create -name=jobs -type=jwt -config=@jobs.json
acl auth-method read -name=jobs
acl auth-method update -name=jobs -max-token-ttl=1h
acl auth-method delete -name=jobs
acl auth-method list
acl binding-rule create -method=jobs -bind-type=role -bind-name=deployer
acl binding-rule read -id=ID
acl binding-rule update -id=ID -bind-name=reader
acl binding-rule delete -id=ID
acl binding-rule list -method=jobs
acl assignment write -role-name=deployer -accessor-id=ID -expires-ttl=2h
acl assignment read -id=ID
acl assignment extend -id=ID -expires-ttl=4h
acl assignment delete -id=ID
acl assignment list -expires-within=24h
acl user read -id=ID
acl user delete -id=ID
acl user list -method=sso
acl group list -method=sso
acl sync now -method=sso
acl sync status -method=sso
acl effective -role=deployer
acl templated-policy list
acl templated-policy read -name=builtin/service
acl templated-policy preview -name=builtin/service -var=name:web
acl explain key write app/port
acl suggest -accessor-id=ID audit.json
login -method=jobs -bearer-token-file=job.jwt -token-sink-file=job.token
logout -token-file=job.token
tls ca create
tls cert create -server -dc=dc1
audit verify audit.json
chaos list
chaos validate experiment.yaml
chaos plan -seed=7 leader-kill
chaos run leader-kill
chaos schedule -cron=@hourly leader-kill
chaos report DIR
chaos recover DIR
version
completion bash
man
)";

}  // namespace

absl::string_view ExampleOf(absl::string_view words) {
  for (const absl::string_view line : absl::StrSplit(kExamples, '\n')) {
    absl::string_view rest = line;
    if (absl::ConsumePrefix(&rest, words) && (rest.empty() || rest[0] == ' ')) return line;
  }
  return "";
}

}  // namespace konsul::ctl
