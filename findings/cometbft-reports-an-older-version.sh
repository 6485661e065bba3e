#!/usr/bin/env bash
# CometBFT v0.38.21 (github.com/cometbft/cometbft), installed with `go install`, says that it is 0.38.19. So the version that
# such a node reports does not show whether it has been upgraded from v0.38.19.
#
# Seen, from `cometbft version`:
#   0.38.19
# Needs Go. Exits with 1 when CometBFT behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

GOBIN="$folder/bin" go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.21
seen=$(bin/cometbft version --home home)
echo "$seen"
[ "$seen" = 0.38.19 ]
