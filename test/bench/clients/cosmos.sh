#!/bin/bash
# cosmos.sh PROGRAM FOLDER NETWORK: four validators of a Cosmos SDK chain at NETWORK.1 to NETWORK.4, without Trellis.
set -eu
program=$1 folder=$2 network=$3 peers=
first=$folder/1
mkdir -p "$first/config/gentx"

for i in 1 2 3 4; do
  home=$folder/$i
  id=$("$program" init "validator-$i" --chain-id bench --home "$home" 2>&1 | sed -n 's/.*"node_id": *"\([0-9a-f]*\)".*/\1/p')
  peers+=${peers:+,}$id@$network.$i:26656
  "$program" keys add operator --keyring-backend test --home "$home" --output json >"$home/key.json"
  address=$(sed 's/.*"address":"\([^"]*\)".*/\1/' "$home/key.json")
  "$program" genesis add-genesis-account "$address" 1000000000stake --home "$first"
  ((i == 1)) || cp "$first/config/genesis.json" "$home/config/"
  "$program" genesis gentx operator 100000000stake --chain-id bench --keyring-backend test --home "$home" \
    --output-document "$first/config/gentx/$i.json"
done
"$program" genesis collect-gentxs --home "$first"

for i in 1 2 3 4; do
  home=$folder/$i
  ((i == 1)) || cp "$first/config/genesis.json" "$home/config/"
  # The wait after a block is the one that Trellis sets for a block a second.
  sed -i -e 's/^timeout_commit .*/timeout_commit = "800ms"/' -e 's/^addr_book_strict .*/addr_book_strict = false/' \
    -e 's/^allow_duplicate_ip .*/allow_duplicate_ip = true/' "$home/config/config.toml"
  "$program" start --home "$home" --minimum-gas-prices 0stake --p2p.persistent_peers "$peers" --p2p.pex=false \
    --p2p.laddr "tcp://$network.$i:26656" --rpc.laddr "tcp://$network.$i:26657" --rpc.pprof_laddr '' \
    --grpc.address "$network.$i:9090" >"$home/log" 2>&1 &
done
trap 'kill $(jobs -p); wait' TERM
wait
