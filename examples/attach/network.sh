#!/bin/sh
# Runs four CometBFT validators without Trellis. Needs `cometbft` in PATH.
#   network.sh up | down | fork
#   network.sh start | stop | kill | pause | resume NODE
set -eu
data=${NETWORK_DATA:-${TMPDIR:-/tmp}/cometbft-network-$(id -u)}
host=${NETWORK_HOST:-127.0.0.1}

# nodeN listens for peers at the port 266N6, and serves its RPC at 266N7.
address() { echo "$(cometbft show-node-id --home "$data/$1")@$host:266${1#node}6"; }
runs() { [ -f "$data/$1/pid" ] && ps -o args= -p "$(cat "$data/$1/pid")" | grep -q "^cometbft"; }
signal() { ! runs "$2" || kill -s "$1" "$(cat "$data/$2/pid")"; }

end() {
  signal "$1" "$2"
  while runs "$2"; do sleep 0.1; done
}

start() {
  runs "$1" && return
  CMT_P2P_ALLOW_DUPLICATE_IP=true CMT_P2P_ADDR_BOOK_STRICT=false nohup cometbft node --home "$data/$1" \
    --proxy_app kvstore --p2p.pex=false --p2p.persistent_peers "$(cat "$data/$1/peers")" \
    --p2p.laddr "tcp://$host:266${1#node}6" --rpc.laddr "tcp://$host:266${1#node}7" >>"$data/$1/log" 2>&1 &
  echo $! >"$data/$1/pid"
}

# Makes these nodes the only peers of each other.
connect() {
  all=$(for node; do address "$node"; done)
  for node; do echo "$all" | grep -v ":266${node#node}6" | paste -sd, - >"$data/$node/peers"; done
}

init() {
  cometbft testnet --v 4 --o "$data" >/dev/null
  connect node0 node1 node2 node3
}

# Plants a fork: copies of node1 and node2 sign a second chain with node3.
fork() {
  for node in node0 node1 node2 node3; do end TERM $node; done
  for number in 1 2; do
    copy=$data/node$((number + 3))
    cp -R "$data/node$number" "$copy"
    rm "$copy/config/node_key.json"
    cometbft gen-node-key --home "$copy" >/dev/null
  done
  connect node0 node1 node2
  connect node3 node4 node5
}

case ${1:-} in
  init) init ;;
  up)
    [ -d "$data/node0" ] || init
    for home in "$data"/node?; do start "${home##*/}"; done
    ;;
  down)
    for home in "$data"/node?; do end KILL "${home##*/}"; done
    rm -rf "$data"/node?
    ;;
  fork) fork; "$0" up ;;
  start) start "$2" ;;
  stop) end TERM "$2" ;;
  kill) end KILL "$2" ;;
  pause) signal STOP "$2" ;;
  resume) signal CONT "$2" ;;
  *) sed -n '3,4s/^# */usage: /p' "$0" >&2; exit 2 ;;
esac
