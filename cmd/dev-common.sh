#!/usr/bin/env bash
# shellcheck disable=SC2154
# Functions of the other dev-*.sh scripts. They use the script's `data`, `http_port`,
# `hosts` (of the servers) and `names` (of the processes, in the order of `pids`).
pids=()

fail() {
  echo "$*" >&2
  exit 1
}

# The process that listens on ADDRESS:PORT, as `ss` names it; nothing when the port is free.
listener_on() {
  ss -ltnpH "sport = :$2" 2>/dev/null | while read -r _ _ _ local _ users; do
    case "$local" in
      "$1:$2" | "0.0.0.0:$2" | "*:$2" | "[::]:$2")
        echo "${users:-a process of another user}" | sed 's/users:((\(.*\)))/\1/; s/),(/; /g'
        break ;;
    esac
  done
}

# check_ports 'PORT...' ADDRESS...
check_ports() {
  local host port who busy=0
  for host in "${@:2}"; do
    for port in $1; do
      who=$(listener_on "$host" "$port")
      if [ -n "$who" ]; then
        echo "$host:$port is taken by $who" >&2
        busy=1
      fi
    done
  done
  [ $busy -eq 0 ] || fail "Stop what runs there (another 'make run'?) and try again."
}

stop_all() {
  trap '' INT TERM HUP
  local pid
  for pid in "${pids[@]}"; do kill -TERM "$pid" 2>/dev/null; done
  for pid in "${pids[@]}"; do
    for _ in $(seq 100); do
      kill -0 "$pid" 2>/dev/null || continue 2
      sleep 0.1
    done
    echo "Process $pid does not stop; killing it." >&2
    kill -KILL "$pid" 2>/dev/null
  done
  wait
}

on_signal() {
  echo
  echo "Stopping. Data stays in $data/."
  stop_all
  exit 0
}

give_up() {
  local name=${names[$1]}
  echo "$name has ended. The end of $data/$name/log:"
  tail -n 5 "$data/$name/log"
  stop_all
  exit 1
}

# start NAME COMMAND...; in the order of `names`.
start() {
  mkdir -p "$data/$1" || fail "Cannot make $data/$1."
  "${@:2}" >>"$data/$1/log" 2>&1 &
  echo $! >"$data/$1/pid"
  pids+=($!)
}

check_processes() {
  for i in "${!pids[@]}"; do kill -0 "${pids[i]}" 2>/dev/null || give_up "$i"; done
}

# Until every server knows one; its RPC address in quotes is then in $leader.
wait_for_leader() {
  local host i
  for _ in $(seq 300); do
    for i in "${!pids[@]}"; do
      kill -0 "${pids[i]}" 2>/dev/null || give_up "$i"
    done
    for host in "${hosts[@]}"; do
      leader=$(curl -s -m 2 "http://$host:$http_port/v1/status/leader")
      [ "${#leader}" -gt 2 ] || { sleep 0.1; continue 2; }
    done
    return
  done
  stop_all
  fail "The servers found no leader within 30 s; see the logs in $data/."
}
