#!/usr/bin/env bash
# Three Konsul servers on loopback, and two agents on whose machines something runs, for trying
# things out; runs until Ctrl-C. Their data and logs stay in DATA_DIR and are used again the next
# time.
#
#   cmd/dev-cluster.sh [BIN_DIR [DATA_DIR]]     default: build/dev/bin run
set -u
bin=${1:-build/dev/bin}
data=${2:-run}
hosts=(127.0.0.1 127.0.0.2 127.0.0.3)
# Each agent has the program behind it that has its address, too.
names=(n1 n2 n3 a1 a2 web db)
addresses=("${hosts[@]}" 127.0.0.4 127.0.0.5 127.0.0.4 127.0.0.5)
http_port=8500
server_port=8300
program_port=8080
ui=(-ui -chaos-results-dir=out/chaos)

# shellcheck source=cmd/dev-common.sh
. "$(dirname "$0")/dev-common.sh"

start_server() {
  local others=() host
  for host in "${hosts[@]}"; do
    [ "$host" = "$2" ] || others+=("-retry-join=$host")
  done
  "$bin/konsul" agent -server -node="$1" -bind="$2" -client="$2" -http-port=$http_port \
    -server-port=$server_port -bootstrap-expect=${#hosts[@]} "${others[@]}" "${ui[@]}" \
    -data-dir="$data/$1/data" -pid-file="$data/$1/pid" >>"$data/$1/log" 2>&1 &
}

start_agent() {
  local service=$3
  cat >"$data/$1/service.yaml" <<END
service:
  name: $service
  address: $2
  port: $program_port
  check: {http: "http://$2:$program_port/", interval: 1s}
END
  "$bin/konsul" agent -node="$1" -bind="$2" -client="$2" -http-port=$http_port \
    "${hosts[@]/#/-retry-join=}" -config-file="$data/$1/service.yaml" "${ui[@]}" \
    -data-dir="$data/$1/data" -pid-file="$data/$1/pid" >>"$data/$1/log" 2>&1 &
}

# Says its name to whoever asks by HTTP. Fails if the key NAME/workers is not a positive number.
start_program() {
  perl -MIO::Select -MIO::Socket::INET -e '
    my ($name, $at, $agent) = @ARGV;
    $SIG{PIPE} = "IGNORE";
    sub workers {
      my $kv = IO::Socket::INET->new($agent) or return 1;
      print $kv "GET /v1/kv/$name/workers?raw&stale HTTP/1.0\r\n\r\n";
      IO::Select->new($kv)->can_read(0.3) && join("", <$kv>) =~ /^\S+ 200 .*?\r\n\r\n(.*)/s ? "$1" : 1;
    }
    my $socket = IO::Socket::INET->new(LocalAddr => $at, Listen => 16, ReuseAddr => 1) or die $@;
    while (my $client = $socket->accept) {
      while (defined(my $line = <$client>)) { last if $line =~ /^\r?$/ }
      my ($status, $text) = workers() > 0 ? ("200 OK", "I am $name.") : ("503 Unavailable", "No workers.");
      print $client "HTTP/1.1 $status\r\nConnection: close\r\n\r\n$text\n";
      close $client;
    }' "$1" "$2:$program_port" "$2:$http_port" >>"$data/$1/log" 2>&1 &
  echo $! >"$data/$1/pid"
}

# Number $1 of `names`.
start() {
  local name=${names[$1]} address=${addresses[$1]}
  mkdir -p "$data/$name" || fail "Cannot make $data/$name."
  case $name in
    n*) start_server "$name" "$address" ;;
    a*) start_agent "$name" "$address" "${names[$1 + 2]}" ;;
    *) start_program "$name" "$address" ;;
  esac
  pids[$1]=$!
}

[ -x "$bin/konsul" ] || fail "There is no $bin/konsul; build it first (make run does)."
check_ports "$http_port $server_port $program_port" "${addresses[@]:0:5}"
trap on_signal INT TERM HUP
for i in "${!names[@]}"; do start "$i"; done
wait_for_leader
curl -s -m 5 -o /dev/null -X PUT "http://127.0.0.1:$http_port/v1/history/rules?prefix=web/"

cat <<EOF

Three Konsul servers are running; the leader is ${leader//\"/}. Two client agents run the services web and db.

  n1  http://127.0.0.1:$http_port      a1  http://127.0.0.4:$http_port    web at 127.0.0.4:$program_port
  n2  http://127.0.0.2:$http_port      a2  http://127.0.0.5:$http_port    db at 127.0.0.5:$program_port
  n3  http://127.0.0.3:$http_port      data and logs of all in $data/

Web UI: http://127.0.0.1:$http_port/ui/

Try, in another terminal:

  curl 'http://127.0.0.1:$http_port/v1/health/service/web?passing&pretty'
  kill \$(cat $data/web/pid)          (web dies: ask again; after 10 seconds it comes back)
  $bin/konsulctl explain service web
  $bin/konsulctl kv put web/workers 0    (this breaks web)
  $bin/konsulctl timeline web            (the cause, and the command that undoes it)
  $bin/konsulctl members
  curl http://127.0.0.4:$http_port/v1/agent/services    (what the agent a1 looks after)
  curl -X PUT -d 'hello' http://127.0.0.4:$http_port/v1/kv/greeting
  $bin/konsulctl kv get greeting
  kill -9 \$(cat $data/n1/pid)        (the other two servers keep serving)

Ctrl-C stops everything; the data stays.
EOF

# Killing something is a thing to try, so what a signal ended comes back. What gave up by itself has
# said why. The shell's own words on killed children go to /dev/null.
while sleep 1; do
  for i in "${!pids[@]}"; do
    kill -0 "${pids[i]}" && continue
    wait "${pids[i]}"
    [ $? -gt 128 ] || give_up "$i"
    echo "${names[i]} was killed; starting it again in 10 seconds."
    sleep 10
    start "$i"
  done
done 2>/dev/null
