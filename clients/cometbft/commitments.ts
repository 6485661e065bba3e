// Computes what the headers of CometBFT commit to (its specification, "Data Structures" and "Encoding"). Pure.

import { hash } from 'node:crypto'
import { ExecTxResult } from 'cosmjs-types/tendermint/abci/types'
import type { CometbftTxResult } from './rpc.ts'

const LEAF = Uint8Array.of(0)
const INNER = Uint8Array.of(1)

const sha256 = (...parts: Uint8Array[]): Uint8Array => hash('sha256', Buffer.concat(parts), 'buffer')

/** Returns the `data_hash` of a block that has transactions. */
export const dataHash = (transactions: readonly Uint8Array[]): string =>
  merkleRoot(transactions.map(transaction => sha256(transaction))).toHex()

/** Returns the `last_results_hash` of the block after the one with these results. */
export const resultsHash = (results: readonly CometbftTxResult[]): string => merkleRoot(results.map(encode)).toHex()

/** Encodes the fields of a result that consensus covers. */
function encode({ code, data, gas_wanted: wanted = '0', gas_used: used = '0' }: CometbftTxResult): Uint8Array {
  const fields = { code, data: Buffer.from(data ?? '', 'base64'), gasWanted: BigInt(wanted), gasUsed: BigInt(used) }
  return ExecTxResult.encode({ ...fields, log: '', info: '', events: [], codespace: '' }).finish()
}

/** Returns the root of the tree of RFC 6962 over at least one leaf. */
export function merkleRoot(leaves: readonly Uint8Array[]): Uint8Array {
  const [first] = leaves
  if (first && leaves.length === 1) return sha256(LEAF, first)
  // The left subtree gets the greatest power of two that is below the number of leaves: 4 of 5, and 4 of 8.
  const split = 2 ** (31 - Math.clz32(leaves.length - 1))
  return sha256(INNER, merkleRoot(leaves.slice(0, split)), merkleRoot(leaves.slice(split)))
}
