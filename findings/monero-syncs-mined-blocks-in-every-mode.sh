#!/usr/bin/env bash
# monerod 0.18.0.0 (Debian 12) syncs its database after each block that it mines, even with
# `--db-sync-mode=fastest:async:1000000blocks`, which reads like one sync in a million blocks. So that option cannot turn a
# regtest miner into a node that loses blocks in a power loss.
#
# Seen, while it mined ten blocks and before its shutdown:
#   10 blocks, 10 syncs
# Needs Debian 12 with its package lists, curl and strace. Exits with 1 when monerod behaves differently.
set -euo pipefail

folder=$(mktemp -d)
ask() { curl --silent --fail --data "$2" "http://127.0.0.1:28381/$1"; }
trap 'ask stop_daemon {} > /dev/null || true; wait; rm -rf "$folder"' EXIT
cd "$folder"

package=monero=0.18.0.0+~0+20200826-1+deb12u1
apt-get --simulate --no-install-recommends install "$package" | awk '/^Inst lib/ { print $2 }' |
  xargs apt-get -qq download "$package" 2> /dev/null
for file in ./*.deb; do dpkg --extract "$file" root; done

LD_LIBRARY_PATH="$folder/root/usr/lib/$(uname -m)-linux-gnu" strace -f --seccomp-bpf -o calls -e trace=msync,fsync,fdatasync \
  timeout 120 root/usr/bin/monerod --regtest --fixed-difficulty=1 --offline --no-zmq --non-interactive --rpc-ssl=disabled \
  --disable-dns-checkpoints --check-updates=disabled --data-dir=data --rpc-bind-port=28381 \
  --db-sync-mode=fastest:async:1000000blocks > log 2>&1 &
for _ in $(seq 200); do
  if ask get_height {} > /dev/null; then break; fi
  sleep 0.3
done

syncs() { grep -cE 'MS_SYNC|f(data)?sync\(' calls || true; }
before=$(syncs)
# The address of Monero's own tests.
address=42ey1afDFnn4886T7196doS9GPMzexD9gXpsZJDwVjeRVdFCSoHnv7KPbBeGpzJBzHRCAs9UxqeoyFQMYbqSWYTfJJQAWDm
for _ in $(seq 10); do
  answer=$(ask json_rpc "{\"id\":1,\"method\":\"generateblocks\",\"params\":{\"amount_of_blocks\":1,\"wallet_address\":\"$address\"}}")
  sleep 0.3
done
seen="$(sed -n 's/.*"height": \([0-9]*\).*/\1/p' <<< "$answer") blocks, $(($(syncs) - before)) syncs"
echo "$seen"
[ "$seen" = '10 blocks, 10 syncs' ]
