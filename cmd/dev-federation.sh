#!/usr/bin/env bash
# Runs two federated datacenters of three servers each on loopback until Ctrl-C. Their data and logs
# stay in DATA_DIR and are used again the next time.
#
#   cmd/dev-federation.sh [BIN_DIR [DATA_DIR]]     default: build/dev/bin run/federation
#
# KONSUL_SUBNET (127.0.10) selects other loopback addresses, and KONSUL_DOWNTIME (60) the seconds
# after which a killed server is restarted.
set -u
bin=${1:-build/dev/bin}
data=${2:-run/federation}
subnet=${KONSUL_SUBNET:-127.0.10}
downtime=${KONSUL_DOWNTIME:-60}
names=(dc{1,2}/n{1,2,3})
hosts=("$subnet".{1,2}{1,2,3})
http_port=8500
dc1=${hosts[0]} dc2=${hosts[3]}
restart_at=()

# shellcheck source=cmd/dev-common.sh
. "$(dirname "$0")/dev-common.sh"

# Number $1 of `names`.
start() {
  local name=${names[$1]} host=${hosts[$1]} own=("${hosts[@]:$1/3*3:3}")
  mkdir -p "$data/$name" || fail "Cannot make $data/$name."
  "$bin/konsul" agent -server -datacenter="${name%/*}" -node="${name#*/}" -bind="$host" \
    -client="$host" -bootstrap-expect=3 "${own[@]/#/-retry-join=}" \
    -retry-join-wan="$dc1" -retry-join-wan="$dc2" -retry-interval-wan=1s \
    -ui -chaos-results-dir=out/chaos \
    -data-dir="$data/$name/data" -pid-file="$data/$name/pid" >>"$data/$name/log" 2>&1 &
  pids[$1]=$!
}

# request METHOD HOST PATH [BODY]; retried for 30 s.
request() {
  local end=$((SECONDS + 30))
  until curl -sf -m 5 -o /dev/null -X "$1" -d "${4:-}" "http://$2:$http_port/v1/$3"; do
    if ((SECONDS > end)); then
      stop_all
      fail "$1 /v1/$3 keeps failing on $2; see the logs in $data/."
    fi
    sleep 0.1
  done
}

[ -x "$bin/konsul" ] || fail "There is no $bin/konsul; build it first (make run-federation does)."
check_ports "$http_port 8300 8302" "${hosts[@]}"
trap on_signal INT TERM HUP
for i in "${!names[@]}"; do start "$i"; done
wait_for_leader
request GET "$dc1" 'catalog/nodes?dc=dc2'
request GET "$dc2" 'catalog/nodes?dc=dc1'
request PUT "$dc1" catalog/register \
  "{\"Node\": \"app\", \"Address\": \"$subnet.101\", \"Service\": {\"Service\": \"web\", \"Port\": 80}}"

ctl=$bin/konsulctl
cat <<END

Two federated datacenters are running. Data and logs are in $data/.

  dc1  http://$dc1:$http_port  (and .12, .13), with the service web
  dc2  http://$dc2:$http_port  (and .22, .23)

Web UI: http://$dc1:$http_port/ui/

Try, in another terminal:

  export CONSUL_HTTP_ADDR=$dc2:$http_port
  $ctl members -wan
  $ctl catalog services -datacenter=dc1
  dig @$dc2 -p 8600 +short web.service.dc1.consul

Make dc2 the standby of dc1:

  $ctl dr setup -primary=dc1 -standby=dc2
  $ctl kv put -datacenter=dc1 greeting hello
  $ctl dr verify

Kill dc1, which restarts after $downtime seconds, and fail over:

  kill -9 \$(cat $data/dc1/*/pid)
  $ctl dr promote -force
  $ctl kv get greeting

Ctrl-C stops everything. The data stays; delete $data/ to start over.
END

# Only a killed server is restarted; one that exited has logged why. The shell's own messages about
# killed children go to /dev/null.
while sleep 1; do
  for i in "${!names[@]}"; do
    if [ -n "${restart_at[i]:-}" ]; then
      ((SECONDS >= restart_at[i])) || continue
      unset 'restart_at[i]'
      start "$i"
      echo "${names[i]} is running again."
    elif ! kill -0 "${pids[i]}"; then
      wait "${pids[i]}"
      status=$?
      unset 'pids[i]'
      ((status == 0 || status > 128)) || give_up "$i"
      restart_at[i]=$((SECONDS + downtime))
      echo "${names[i]} was stopped; restarting it in $downtime seconds."
    fi
  done
done 2>/dev/null
