#!/usr/bin/env bash
# CometBFT v0.38.26 (github.com/cometbft/cometbft) creates its databases in the folder `data`, and renames a file there at each vote.
# It syncs the files, and LevelDB syncs its own folders, but nothing syncs `data`. So these names are durable only on a file system that
# stores them with the sync of another file, as ext4 does. POSIX does not promise that.
#
# Seen, from the first start of one validator, over three blocks or more, to the end of a shutdown:
#   data/cs.wal/wal: synced
#   data/blockstore.db: synced
#   data: never synced
# Needs Linux, Go and strace. Exits with 1 when CometBFT behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

GOBIN="$folder/bin" go install -trimpath github.com/cometbft/cometbft/cmd/cometbft@v0.38.26
bin/cometbft init --home home > /dev/null

strace -f -y --seccomp-bpf -o calls -e trace=fsync,fdatasync,sync,syncfs,renameat,renameat2 \
  timeout 20 bin/cometbft start --home home --proxy_app kvstore --rpc.laddr '' --p2p.laddr tcp://127.0.0.1:0 > log 2>&1 || true
grep -qi 'committed state.*height=3 ' log
grep -q 'rename.*data/priv_validator_state.json' calls

seen=
for path in data/cs.wal/wal data/blockstore.db data; do
  grep -qE "sync\([0-9]+<[^>]*/home/$path>| sync(fs)?\(" calls && synced=synced || synced='never synced'
  seen+="$path: $synced"$'\n'
done
printf '%s' "$seen"
[ "$seen" = $'data/cs.wal/wal: synced\ndata/blockstore.db: synced\ndata: never synced\n' ]
