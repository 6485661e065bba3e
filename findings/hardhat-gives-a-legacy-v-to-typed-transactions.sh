#!/usr/bin/env bash
# Hardhat 3.18.0 (npm hardhat) shows an EIP-1559 transaction of an impersonated account with the `v` of a legacy signature,
# 27 or 28. A typed transaction has only the parity, 0 or 1, which Hardhat does show for an account whose key it has. So a
# tool that encodes the transactions of a block again, to check its root, gets fields that no such transaction can have.
#
# Seen, for one transfer of each kind of sender:
#   own account: type 0x2, v is a parity
#   impersonated: type 0x2, v is 27 or 28
# Needs npm. Exits with 1 when Hardhat behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

echo '{ "type": "module" }' > package.json
npm install --silent hardhat@3.18.0 node@22
echo 'export default {}' > hardhat.config.js
cat > main.js <<'JS'
import { network } from 'hardhat'

const { provider } = await network.create()
const ask = (method, ...params) => provider.request({ method, params })
const [own] = await ask('eth_accounts')
const stranger = `0x${'12'.repeat(20)}`
await ask('hardhat_setBalance', stranger, '0xde0b6b3a7640000')
await ask('hardhat_impersonateAccount', stranger)
for (const [name, from] of [['own account', own], ['impersonated', stranger]]) {
  const hash = await ask('eth_sendTransaction', { from, to: own, value: '0x1' })
  const { type, v } = await ask('eth_getTransactionByHash', hash)
  const meaning = { 0: 'a parity', 1: 'a parity', 27: '27 or 28', 28: '27 or 28' }[Number(v)] ?? v
  console.log(`${name}: type ${type}, v is ${meaning}`)
}
JS

seen=$(HARDHAT_DISABLE_TELEMETRY=true node_modules/.bin/node main.js)
echo "$seen"
[ "$seen" = $'own account: type 0x2, v is a parity\nimpersonated: type 0x2, v is 27 or 28' ]
