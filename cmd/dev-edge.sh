#!/usr/bin/env bash
# Runs a server, an edge node and an MQTT device on loopback until Ctrl-C. Their data and logs stay in
# DATA_DIR and are used again the next time.
#
#   cmd/dev-edge.sh [BIN_DIR [DATA_DIR]]     default: build/dev/bin run/edge
#
# KONSUL_SUBNET (127.0.12) selects other loopback addresses.
set -u
bin=${1:-build/dev/bin}
data=${2:-run/edge}
subnet=${KONSUL_SUBNET:-127.0.12}
names=(server uplink shop device)
hosts=("$subnet.1")
server=$subnet.1 shop=$subnet.2 uplink=$subnet.3
http_port=8500
ctl=$bin/konsulctl

# shellcheck source=cmd/dev-common.sh
. "$(dirname "$0")/dev-common.sh"

# ADDRESS SERVER FILE: relays one connection at a time, and none while FILE exists.
# shellcheck disable=SC2016
relay='
  my ($at, $to, $cut) = @ARGV;
  $SIG{PIPE} = "IGNORE";
  my $socket = IO::Socket::INET->new(LocalAddr => $at, Listen => 16, ReuseAddr => 1) or die $@;
  CONNECTION: while (my $node = $socket->accept) {
    select undef, undef, undef, 0.1 while -e $cut;
    my $server = IO::Socket::INET->new($to) or next;
    until (-e $cut) {
      for my $from (IO::Select->new($node, $server)->can_read(0.1)) {
        sysread($from, my $bytes, 65536) && !-e $cut or next CONNECTION;
        ($from == $node ? $server : $node)->print($bytes);
      }
    }
  } continue { close $node }'

device() {
  exec mosquitto_pub "${login[@]}" -t sensors/t1 -q 1 -l < <(
    while echo "{\"celsius\": $((18 + RANDOM % 5))}"; do sleep 1; done)
}

# Repeats a command until it succeeds.
retry() {
  local end=$((SECONDS + 60)) output
  until output=$("$@" 2>&1); do
    check_processes
    ((SECONDS < end)) || { stop_all; fail "$1 has failed for 60 s; see the logs in $data/. $output"; }
    sleep 0.1
  done
}

configure() (
  umask 077
  "$ctl" edge set shop -prefix=shop/ -shared-prefix=sales/ -heartbeat=1s &&
    "$ctl" edge token shop -server="http://$uplink:$http_port" >"$data/shop.token" &&
    "$ctl" device type set sensor -publish='sensors/{device}' -subscribe='sensors/#' &&
    "$ctl" device set shop.t1 -type=sensor &&
    "$ctl" device token shop.t1 >"$data/t1.token" &&
    "$ctl" kv put shop/price 42
)

is_connected() { curl -s -m 2 "http://$server:$http_port/v1/health/service/device-sensor?passing" | grep -q t1; }

[ -x "$bin/konsul-edge" ] || fail "There is no $bin/konsul-edge; build it first (make run-edge does)."
command -v mosquitto_pub >/dev/null || fail "There is no mosquitto_pub; run .ci/install-packages --edge."
check_ports "$http_port 8300 8600 1883" "$server" "$shop" "$uplink"
rm -f "$data/cut"
unset {CONSUL,KONSUL}_{HTTP_ADDR,HTTP_SSL,NAMESPACE,CACERT}
export CONSUL_HTTP_ADDR=$server:$http_port
trap on_signal INT TERM HUP
start server "$bin/konsul" agent -server -node=n1 -bind="$server" -client="$server" -bootstrap-expect=1 \
  -ui -data-dir="$data/server/data"
wait_for_leader
retry configure
start uplink perl -MIO::Socket::INET -MIO::Select -e "$relay" {"$uplink","$server"}:$http_port "$data/cut"
start shop "$bin/konsul-edge" -data-dir="$data/shop/data" -token-file="$data/shop.token" -advertise="$shop" \
  -http-addr="$shop:$http_port" -dns-addr="$shop:8600" -mqtt-addr="$shop:1883"
login=(-h "$shop" -u t1 -P "$(<"$data/t1.token")")
retry mosquitto_pub "${login[@]}" -q 1 -t "\$konsul/device/t1/reported" -m '{"firmware": "1.0"}'
start device device
retry is_connected

cat <<END

An edge node is running. Data, logs and tokens are in $data/.

    device t1 -> MQTT $shop:1883 -> edge node "shop" -> uplink -> server $server:$http_port

Web UI: http://$server:$http_port/ui/

In another terminal, list the device and read a measurement:

  export CONSUL_HTTP_ADDR=$server:$http_port
  $ctl device list
  mosquitto_sub -h $shop -u t1 -P "\$(cat $data/t1.token)" -t 'sensors/#' -C 1

Cut the uplink. The edge node still serves reads and MQTT, and queues writes:

  touch $data/cut
  $ctl kv get -http-addr=$shop:$http_port shop/price
  $ctl kv put -http-addr=$shop:$http_port sales/today 17
  curl http://$shop:$http_port/v1/edge/status

Restore it, and the write reaches the server, within 30 s after a long cut:

  rm $data/cut
  $ctl edge list
  $ctl kv get sales/today

Ctrl-C stops everything; the data stays.
END

while sleep 1; do check_processes; done
