#!/usr/bin/env bash
# NeoGo v0.122.0 (github.com/nspcc-dev/neo-go) reports a block over JSON-RPC before it has given it to its database, to which it
# writes once a second. With dBFT every block is final. So a node that is killed comes back without a final block that it has
# served, although the machine lost no data. If it is the only validator, it then makes another block of that height.
#
# Seen, with the project's own settings for a private network with one validator:
#   after a kill, height N has another block than before
# Needs Linux, Go, curl and jq. Exits with 1 when NeoGo behaves differently.
set -euo pipefail

folder=$(mktemp -d)
node=
trap '[ -z "$node" ] || { kill -KILL "$node"; wait "$node" || true; } 2> /dev/null; rm -rf "$folder"' EXIT

source=$(cd "$folder" && go mod download -json github.com/nspcc-dev/neo-go@v0.122.0 | jq --raw-output .Dir)
(cd "$source" && CGO_ENABLED=0 go build -o "$folder/cli" ./cli)
sed -E -e "s#/chains/single#$folder/chain#; s#/wallet1.json#$source/.docker/wallets/wallet1_solo.json#" \
  -e 's#":([0-9]+)"#"127.0.0.1:\1"#; s#node_single#127.0.0.1#; /MaxTimePerBlock/d' \
  "$source/config/protocol.privnet.docker.single.yml" > "$folder/protocol.privnet.yml"

call() {
  curl --silent --fail --data "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":[${2-}]}" http://127.0.0.1:30333 |
    jq --exit-status --raw-output '.result // empty'
}
# Prints the answer as soon as there is one.
await() {
  for _ in $(seq 3000); do
    call "$@" && return
    sleep 0.01
  done
  return 1
}
start() {
  "$folder/cli" node --config-path "$folder" --privnet >> "$folder/log" 2>&1 &
  node=$!
}

start
# A kill may come just after a write, so it is tried several times.
for _ in 1 2 3 4 5; do
  height=$(await getblockcount)
  before=$(await getblockhash "$height")
  kill -KILL "$node"
  wait "$node" 2> /dev/null || true
  start
  if [ "$(await getblockhash "$height")" != "$before" ]; then
    echo "after a kill, height $height has another block than before"
    exit 0
  fi
done
echo 'every block survived the kill'
exit 1
