#!/bin/bash
# What a team would script without Trellis: two chains of one validator each, and the relayer's own command for a
# channel. Usage: open-channel.sh PROGRAM FOLDER-OF-THE-RELAYER. Prints the times of its start and of the open channel.
set -eu
program=$1
relayer=$2
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
words='abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about'
network=127.0.$((RANDOM % 200 + 20))

run() { "$program" "$@" --home "$work/$chain" >log 2>&1 || { tail -n 1 log >&2; exit 1; }; }

began=$EPOCHREALTIME
printf 'src: c1\ndest: c2\nmnemonic: %s\n' "$words" >app.yaml
printf 'version: 1\nchains:\n' >registry.yaml
for number in 1 2; do
  chain=c$number
  host=$network.$number
  run init one --chain-id "$chain-1"
  # The relayer and the user need an account each.
  for index in 0 1; do
    run keys add "k$index" --index $index --recover --keyring-backend test <<<"$words"
    run genesis add-genesis-account "k$index" 1000000000stake --keyring-backend test
  done
  run genesis gentx k0 100000000stake --chain-id "$chain-1" --keyring-backend test --ip 127.0.0.1
  run genesis collect-gentxs
  sed -i 's/^timeout_commit = .*/timeout_commit = "900ms"/' "$chain/config/config.toml"
  "$program" start --home "$work/$chain" --minimum-gas-prices 0stake --grpc.address "$host:9090" \
    --api.enable --api.address "tcp://$host:1317" --rpc.pprof_laddr '' --rpc.laddr "tcp://$host:26657" \
    --p2p.laddr "tcp://$host:26656" --p2p.pex=false >"$chain.log" 2>&1 &
  for _ in $(seq 120); do
    curl -s "$host:26657/block?height=3" | grep -q block_id && break
    sleep 0.5
  done
  echo "  $chain: { chain_id: $chain-1, prefix: cosmos, gas_price: 0.001stake, rpc: ['http://$host:26657']," \
    'estimated_block_time: 500, estimated_indexer_time: 250 }' >>registry.yaml
done
timeout 200 node -r "$relayer/current-ibc.cjs" "$relayer/node_modules/.bin/ibc-setup" ics20 --home "$work" --quiet >&2
echo "$began $EPOCHREALTIME"
