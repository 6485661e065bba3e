#!/usr/bin/env bash
# geth v1.17.4 and v1.17.5: two neighbouring patch releases disagree on whether a genesis is valid. Osaka changes no blob
# parameter. With Osaka active and no entry for it in `blobSchedule`, v1.17.5 writes the genesis, and v1.17.4 refuses it:
#   Fatal: Failed to write genesis block: invalid chain configuration: missing entry for fork "osaka" in blobSchedule
# Both accept the genesis with that entry. Needs Go. Fails if any of this changes.
set -euo pipefail
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
cd "$work"

for version in v1.17.4 v1.17.5; do
  GOPATH="$work/go" GOBIN="$work/$version" CGO_ENABLED=0 go install -trimpath "github.com/ethereum/go-ethereum/cmd/geth@$version"
done

prague='{ "target": 6, "max": 9, "baseFeeUpdateFraction": 5007716 }'
# Prints a genesis whose blob schedule ends with this text.
genesis() {
  cat <<JSON
{
  "config": {
    "chainId": 7777, "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "byzantiumBlock": 0,
    "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0,
    "terminalTotalDifficulty": 0, "shanghaiTime": 0, "cancunTime": 0, "pragueTime": 0, "osakaTime": 0,
    "blobSchedule": { "cancun": { "target": 3, "max": 6, "baseFeeUpdateFraction": 3338477 }, "prague": $prague$1 }
  },
  "difficulty": "0x0", "gasLimit": "0x1c9c380", "alloc": {}
}
JSON
}
genesis '' >without.json
genesis ", \"osaka\": $prague" >with.json

# Fails unless the output of `geth init` with this release and this genesis contains the text.
expect() {
  local said
  said=$("$1/geth" --datadir "data-$1-$2" init "$2.json" 2>&1 || true)
  [[ $said == *"$3"* ]] || { echo "$said"; exit 1; }
  echo "$1, $2 the entry: $3"
}
expect v1.17.4 without 'missing entry for fork "osaka" in blobSchedule'
expect v1.17.5 without 'Successfully wrote genesis state'
expect v1.17.4 with 'Successfully wrote genesis state'
expect v1.17.5 with 'Successfully wrote genesis state'
