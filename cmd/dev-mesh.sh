#!/usr/bin/env bash
# Runs a server and two services with built-in proxies on loopback until Ctrl-C. Their data and logs
# stay in DATA_DIR and are used again the next time.
#
#   cmd/dev-mesh.sh [BIN_DIR [DATA_DIR]]     default: build/dev/bin run/mesh
#
# KONSUL_SUBNET (127.0.11) selects other loopback addresses.
set -u
bin=${1:-build/dev/bin}
data=${2:-run/mesh}
subnet=${KONSUL_SUBNET:-127.0.11}
names=(server web db web-proxy db-proxy)
hosts=("$subnet.1")
server=$subnet.1 web=$subnet.2 db=$subnet.3
http_port=8500
ctl=$bin/konsulctl

# shellcheck source=cmd/dev-common.sh
. "$(dirname "$0")/dev-common.sh"

# NAME ADDRESS [UPSTREAM]: an HTTP server that responds with its name and what its upstream says.
# shellcheck disable=SC2016
application='
  my ($name, $at, $upstream) = @ARGV;
  $SIG{PIPE} = "IGNORE";
  my $socket = IO::Socket::INET->new(LocalAddr => $at, Listen => 16, ReuseAddr => 1) or die $@;
  while (my $client = $socket->accept) {
    my $asked;
    while (defined(my $line = <$client>)) { last if $asked = $line =~ /^\r?$/ }
    next unless $asked;
    my ($status, $text) = ("200 OK", "I am $name.\n");
    if ($upstream) {
      my $peer = IO::Socket::INET->new($upstream);
      my ($body) = $peer && $peer->print("GET / HTTP/1.0\r\n\r\n") ? join("", <$peer>) =~ /\r\n\r\n(.+)/ : ();
      $status = "502 Bad Gateway" unless $body;
      $text = $body ? "I am $name, and db says: $body\n" : "I am $name, and I cannot reach db.\n";
    }
    print $client "HTTP/1.1 $status\r\nConnection: close\r\n\r\n$text";
  } continue { close $client }'

# service NAME ADDRESS UPSTREAMS
service() {
  cat <<END
  - name: $1
    address: $2
    port: 8080
    connect:
      sidecar_service:
        port: 21000
        check: {tcp: "$2:21000", interval: 1s}
        proxy: {local_service_address: $2, upstreams: [$3]}
END
}

[ -x "$bin/konsul" ] || fail "There is no $bin/konsul; build it first (make run-mesh does)."
check_ports "$http_port 8300 8080 9191 21000" "$server" "$web" "$db"
mkdir -p "$data" || fail "Cannot make $data."
{
  echo "services:"
  service web "$web" "{destination_name: db, local_bind_address: $web, local_bind_port: 9191}"
  service db "$db" ""
} >"$data/services.yaml"
unset {CONSUL,KONSUL}_{HTTP_ADDR,HTTP_SSL,NAMESPACE}
export CONSUL_HTTP_ADDR=$server:$http_port
trap on_signal INT TERM HUP
start server "$bin/konsul" agent -server -node=n1 -bind="$server" -client="$server" -bootstrap-expect=1 \
  -ui -data-dir="$data/server/data" -config-file="$data/services.yaml"
wait_for_leader
start web perl -MIO::Socket::INET -e "$application" web "$web:8080" "$web:9191"
start db perl -MIO::Socket::INET -e "$application" db "$db:8080"
start web-proxy "$ctl" connect proxy -sidecar-for web
start db-proxy "$ctl" connect proxy -sidecar-for db
"$ctl" intention create -replace -allow web db >/dev/null
end=$((SECONDS + 60))
until curl -sf -m 2 -o /dev/null "http://$web:8080/"; do
  check_processes
  if ((SECONDS > end)); then
    stop_all
    fail "web did not reach db within 60 s; see the logs in $data/."
  fi
  sleep 0.1
done

cat <<END

A service mesh is running. Data, logs and services.yaml are in $data/.

    web $web:8080 -> its proxy $web:9191 -> mutual TLS -> proxy $db:21000 -> db $db:8080

Web UI: http://$server:$http_port/ui/

In another terminal, call web, which calls db through the mesh:

  export CONSUL_HTTP_ADDR=$server:$http_port
  curl http://$web:8080/

Deny that traffic, and see why it fails:

  $ctl intention create -replace -deny web db
  curl http://$web:8080/
  grep denied $data/db-proxy/log

Allow it again:

  $ctl intention create -replace -allow web db
  curl http://$web:8080/

Ctrl-C stops everything; the data stays.
END

while sleep 1; do check_processes; done
