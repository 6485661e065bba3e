#!/usr/bin/env bash
# After a kill, the transaction index of Litecoin Core 0.21.2 (Debian 12) can be ahead of its index of blocks. `getrawtransaction` then
# names a block that the node does not know, and its answer lacks `confirmations`, which is 0 for a block that was only reverted.
#
# Seen after the node has mined one block, was killed and has started again:
#   height 0
#   getrawtransaction names the block: yes, and has confirmations: no
#   getblockheader: Block not found
# Needs Debian 12 with its package lists. Exits with 1 when the node keeps the block, or does not name it.
set -euo pipefail

folder=$(mktemp -d)
trap 'call stop > /dev/null 2>&1 || true; wait; rm -rf "$folder"' EXIT
cd "$folder"

package=litecoind=0.21.2.1-1+b1
apt-get --simulate --no-install-recommends install "$package" | awk '/^Inst lib/ { print $2 }' |
  xargs apt-get -qq download "$package" 2> /dev/null
for file in ./*.deb; do dpkg --extract "$file" root; done
libraries="$folder/root/usr/lib/$(uname -m)-linux-gnu"
port=$((20000 + RANDOM % 10000))

call() {
  curl --silent --user user:password --data "{\"method\":\"$1\",\"params\":[${2:-}]}" "http://127.0.0.1:$port"
}

start() {
  rm -f log
  LD_LIBRARY_PATH="$libraries" root/usr/lib/litecoin/litecoind -regtest -datadir="$folder" -connect=0 -txindex \
    -vbparams=mweb:-2:0 -rpcport="$port" -rpcuser=user -rpcpassword=password > log 2>&1 &
  node=$!
  timeout 60 sh -c 'until grep -qs "Done loading" log && grep -qs "txindex is enabled" log; do sleep 0.2; done'
}

# A clean stop stores the genesis.
start
call stop > /dev/null
wait

start
block=$(call generatetodescriptor '1, "raw(51)"' | grep -o '[0-9a-f]\{64\}')
id=$(call getblock "\"$block\"" | sed 's/.*"tx":\["\([0-9a-f]*\)".*/\1/')
# This call waits until the index has the block.
call getrawtransaction "\"$id\"" > /dev/null
kill -KILL "$node"
wait "$node" 2> /dev/null || true

start
height=$(call getblockcount | grep -o '[0-9]\+')
answer=$(call getrawtransaction "\"$id\", 1")
has() { grep -q "$1" <<< "$answer" && echo yes || echo no; }
header=$(call getblockheader "\"$block\"" | sed 's/.*"message":"\([^"]*\)".*/\1/')
echo "height $height"
echo "getrawtransaction names the block: $(has "$block"), and has confirmations: $(has confirmations)"
echo "getblockheader: $header"
[ "$height" = 0 ] && [ "$(has "$block")" = yes ] && [ "$(has confirmations)" = no ] && [ "$header" = 'Block not found' ]
