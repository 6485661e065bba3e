#!/usr/bin/env bash
# btcd v0.26.2 (github.com/btcsuite/btcd) makes the TLS certificate and key of its RPC server at its first start. It syncs its
# database, but neither of these two files, not even in a clean shutdown. So they are safe from a power loss only once the kernel
# has written them back by itself.
#
# Seen, from the first start to the end of a shutdown:
#   rpc.cert: written, never synced
#   rpc.key: written, never synced
#   MANIFEST-000000: written, synced
# Needs Linux, Go, curl and strace. Exits with 1 when btcd behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'chmod -R u+w "$folder"; rm -rf "$folder"' EXIT

GOPATH="$folder/go" GOBIN="$folder/bin" go install github.com/btcsuite/btcd@v0.26.2

strace -f -y -o "$folder/calls" -e trace=openat,write,fsync,fdatasync,sync,syncfs \
  timeout 60 "$folder/bin/btcd" --configfile=/dev/null --simnet --nolisten --datadir="$folder/data" --logdir="$folder/logs" \
  --rpccert="$folder/rpc.cert" --rpckey="$folder/rpc.key" \
  --rpcuser=u --rpcpass=p --rpclisten=127.0.0.1:28335 > "$folder/log" 2>&1 &
for _ in $(seq 100); do
  if curl --silent --fail --cacert "$folder/rpc.cert" --user u:p \
    --data '{"jsonrpc":"1.0","id":1,"method":"stop","params":[]}' https://127.0.0.1:28335 > /dev/null; then break; fi
  sleep 0.3
done
wait $!

has() { grep -qE "$1" "$folder/calls"; }
seen=
for file in rpc.cert rpc.key MANIFEST-000000; do
  has " write\([0-9]+<[^>]*/$file>" && written=written || written='not written'
  has "sync\([0-9]+<[^>]*/$file>|/$file\".*O_D?SYNC| sync(fs)?\(" && synced=synced || synced='never synced'
  seen+="$file: $written, $synced"$'\n'
done
printf '%s' "$seen"
[ "$seen" = $'rpc.cert: written, never synced\nrpc.key: written, never synced\nMANIFEST-000000: written, synced\n' ]
