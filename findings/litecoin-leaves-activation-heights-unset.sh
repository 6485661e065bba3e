#!/usr/bin/env bash
# Litecoin Core 0.21.2 (Debian 12) takes arbitrary heights for a deployment when `-vbparams=NAME:0:0` names none. So that option,
# which reads like "timed out long ago", turns the extension blocks off in some starts and on in others. `mweb:-2:0` turns them off.
#
# Seen in two starts:
#   start_height=3130613388, timeout_height=140720332813568
#   start_height=0, timeout_height=1
# Needs Debian 12 with its package lists. Exits with 1 when both heights are 0.
set -euo pipefail

folder=$(mktemp -d)
node=
trap '[ -z "$node" ] || kill "$node"; wait; rm -rf "$folder"' EXIT
cd "$folder"

package=litecoind=0.21.2.1-1+b1
apt-get --simulate --no-install-recommends install "$package" | awk '/^Inst lib/ { print $2 }' |
  xargs apt-get -qq download "$package" 2> /dev/null
for file in ./*.deb; do dpkg --extract "$file" root; done

LD_LIBRARY_PATH="$folder/root/usr/lib/$(uname -m)-linux-gnu" root/usr/lib/litecoin/litecoind -regtest -datadir="$folder" \
  -connect=0 -server=0 -vbparams=mweb:0:0 > log 2>&1 &
node=$!
timeout 60 sh -c 'until grep -qs "Done loading" log; do sleep 0.2; done'
seen=$(grep -o -m 1 'start_height=.*' log)
echo "$seen"
[ "$seen" != 'start_height=0, timeout_height=0' ]
