#!/usr/bin/env bash
# Anvil 1.7.1 (npm @foundry-rs/anvil) computes the `transactionsRoot` of a block from a blob transaction together with its
# blobs, commitments and proofs. By EIP-4844 a block has only the signed transaction. So the root of such a block does not
# follow from what the API shows, and no proof of inclusion can be checked against it.
#
# Seen, for two blocks with one transaction each:
#   transfer: the root is that of the signed transaction
#   blob: the root is that of the transaction with its blobs
# Needs npm and Linux on amd64. Exits with 1 when Anvil behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill ${anvil:-} 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"

echo '{ "type": "module" }' > package.json
npm install --silent @foundry-rs/anvil-linux-amd64@1.7.1 viem@2
program=node_modules/@foundry-rs/anvil-linux-amd64/bin/anvil
chmod +x "$program"
"$program" --hardfork cancun --port 18745 --quiet &
anvil=$!

cat > main.js <<'JS'
import { commitmentToVersionedHash, concat, createPublicClient, fromRlp, http, keccak256, slice, toHex, toRlp } from 'viem'
import { mnemonicToAccount } from 'viem/accounts'

const transport = http('http://127.0.0.1:18745', { retryCount: 8, timeout: 120_000 })
const client = createPublicClient({ transport, pollingInterval: 200 })
const account = mnemonicToAccount(`${'test '.repeat(11)}junk`)
const chainId = await client.getChainId()
const fields = { chainId, to: account.address, gas: 21_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 1n }
// A trie with one transaction is a single leaf, whose key is the RLP of 0.
const rootOf = bytes => keccak256(toRlp(['0x2080', bytes]))

async function report(name, signed, sent) {
  const hash = await client.sendRawTransaction({ serializedTransaction: sent })
  const { blockHash } = await client.waitForTransactionReceipt({ hash })
  const { transactionsRoot } = await client.getBlock({ blockHash })
  const meanings = { [rootOf(sent)]: 'the transaction with its blobs', [rootOf(signed)]: 'the signed transaction' }
  console.log(`${name}: the root is that of ${meanings[transactionsRoot] ?? 'something else'}`)
}

const transfer = await account.signTransaction({ ...fields, nonce: 0 })
await report('transfer', transfer, transfer)

// The commitment and the proof of a blob of zeros are the point at infinity.
const infinity = `0xc0${'00'.repeat(47)}`
const blobVersionedHashes = [commitmentToVersionedHash({ commitment: infinity })]
const signed = await account.signTransaction({ ...fields, nonce: 1, maxFeePerBlobGas: 10n ** 9n, blobVersionedHashes })
const sidecar = [[toHex(new Uint8Array(131_072))], [infinity], [infinity]]
await report('blob', signed, concat(['0x03', toRlp([fromRlp(slice(signed, 1)), ...sidecar])]))
JS

seen=$(node main.js)
echo "$seen"
[ "$seen" = $'transfer: the root is that of the signed transaction\nblob: the root is that of the transaction with its blobs' ]
