#!/usr/bin/env bash
# CometBFT v0.38.26 (github.com/cometbft/cometbft) lets the variable CMTHOME win over an explicit --home, without a warning. So in
# an image that sets the variable, a node does not use the keys and the genesis in the folder that its command names.
#
# Seen, after `CMTHOME=variable cometbft init --home flag`:
#   variable/config/genesis.json
# Needs Go. Exits with 1 when CometBFT behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

GOBIN="$folder/bin" go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.26
CMTHOME=variable bin/cometbft init --home flag > /dev/null
seen=$(echo */config/genesis.json)
echo "$seen"
[ "$seen" = variable/config/genesis.json ]
