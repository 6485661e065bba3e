#!/usr/bin/env bash
# Litecoin Core 0.21.2 (Debian 12) does not notice when the last write of a block fails, because it ignores the result of `fclose`.
# It makes that block its head, logs no error and goes on, although it cannot serve the block.
# https://github.com/litecoin-project/litecoin/issues/1032
#
# Seen, while strace lets each write to the file of the blocks fail with EIO:
#   height 1, errors in the log: 0
#   getblock: Block not found on disk
# Needs Debian 12 with its package lists, and strace. Exits with 1 when the node notices the error, or serves the block.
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

# The arguments are the program that runs the node, if any.
start() {
  "$@" env LD_LIBRARY_PATH="$libraries" root/usr/lib/litecoin/litecoind -regtest -datadir="$folder" -connect=0 \
    -vbparams=mweb:-2:0 -rpcport="$port" -rpcuser=user -rpcpassword=password > log 2>&1 &
  timeout 60 sh -c 'until grep -qs "Done loading" log; do sleep 0.2; done'
}

# The first start writes the genesis.
start
call stop > /dev/null
wait
rm log

start strace --follow-forks --output=/dev/null --trace=write --inject=write:error=EIO --trace-path="$folder/regtest/blocks/blk00000.dat"
before=$(wc -l < log)
hash=$(call generatetodescriptor '1, "raw(51)"' | grep -o '[0-9a-f]\{64\}')
height=$(call getblockcount | grep -o '[0-9]\+')
errors=$(tail -n "+$((before + 1))" log | grep -v 'high-hash' | grep -c -i 'error' || true)
answer=$(call getblock "\"$hash\"" | sed 's/.*"message":"\([^"]*\)".*/\1/')
echo "height $height, errors in the log: $errors"
echo "getblock: $answer"
[ "$height" = 1 ] && [ "$errors" = 0 ] && [ "$answer" = 'Block not found on disk' ]
