#!/usr/bin/env bash
# micro-eth-signer 0.20.1 mixes randomness into each signature by default, so one transaction gets another hash each time that it is
# signed. ethers 6.17.0 always gives the same. A program that signs again for a retry therefore sends a second transaction with the same
# nonce, and may then wait for a hash that never reaches a block. `signBy(key, false)` gives the hash of ethers.
#
# Output seen:
#   hashes of 5 signings: 5 by default, 1 without randomness, 1 with ethers; the last two agree: true
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --ignore-scripts --prefix . micro-eth-signer@0.20.1 ethers@6.17.0
cat > sign.mjs <<'END'
import { keccak256, Wallet } from 'ethers'
import { Transaction } from 'micro-eth-signer'

const wallet = new Wallet(`0x${'01'.repeat(32)}`)
const fields = { chainId: 1337n, to: wallet.address, value: 0n, gasLimit: 21_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 10n ** 9n }
const hashes = async sign => new Set((await Promise.all(Array.from({ length: 5 }, sign))).map(keccak256))
const micro = (...options) => hashes(() => Transaction.prepare({ ...fields, nonce: 0n }).signBy(wallet.privateKey, ...options).toHex())
const [usual, plain, ethers] = [await micro(), await micro(false), await hashes(() => wallet.signTransaction({ ...fields, nonce: 0, type: 2 }))]
const agree = ethers.has([...plain][0])
console.log(`hashes of 5 signings: ${usual.size} by default, ${plain.size} without randomness, ${ethers.size} with ethers; the last two agree: ${agree}`)
END
seen=$(node sign.mjs)
echo "$seen"
[ "$seen" = 'hashes of 5 signings: 5 by default, 1 without randomness, 1 with ethers; the last two agree: true' ]
