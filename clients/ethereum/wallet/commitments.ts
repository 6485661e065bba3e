// Computes what the header of an Ethereum block commits to, from the answers of its JSON-RPC API. Pure.

import { hash as digest } from 'node:crypto'
import { RLP, type RLPInput } from 'micro-eth-signer/core/rlp.js'
import { MAX_HASH_CHARS } from '../../../api/values/hash.ts'
import type { Commitments } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { keccak, trieRoot } from './trie-root.ts'

/** These are the fields of an object in an answer. Its numbers may already be parsed. */
type Fields = Readonly<Record<string, unknown>>

/** Each encoder throws for a value that is missing or has another form. */
const number = (value: unknown): bigint => BigInt(value as string)
const bytes = (value: unknown): Uint8Array => Uint8Array.fromHex((value as string).slice(2))
const listOf = (values: unknown, encode: (value: Fields) => RLPInput): RLPInput[] => (values as Fields[]).map(encode)
const hex = (value: Uint8Array): string => `0x${value.toHex()}`

/** The fields of a header up to Osaka, in order. Each fork has appended some. */
const headerFields = {
  parentHash: bytes,
  sha3Uncles: bytes,
  miner: bytes,
  stateRoot: bytes,
  transactionsRoot: bytes,
  receiptsRoot: bytes,
  logsBloom: bytes,
  difficulty: number,
  number: number,
  gasLimit: number,
  gasUsed: number,
  timestamp: number,
  extraData: bytes,
  mixHash: bytes,
  nonce: bytes,
  baseFeePerGas: number,
  withdrawalsRoot: bytes,
  blobGasUsed: number,
  excessBlobGas: number,
  parentBeaconBlockRoot: bytes,
  requestsHash: bytes,
}

/**
 * Returns the commitments of a block that has transactions, as its header claims them and as they are computed. It
 * leaves out those for which the answers are not enough, as with an unknown type of transaction. `workloadTransactions`
 * are those that the workload sent, and `receipts` are those of all transactions.
 */
export function ethereumCommitments(
  block: Fields & { readonly transactions: readonly Fields[] },
  workloadTransactions: readonly Fields[],
  receipts: readonly Fields[] | undefined,
): Commitments {
  const { transactions } = block
  const types = [...new Set(transactions.map(typeOf))].sort()
  const claimed: Record<string, string> = {}
  const computed: Record<string, string> = {}
  function add(field: string, compare: () => readonly [claimed: string, computed: string]): void {
    try {
      const values = compare()
      claimed[field] = values[0]
      computed[field] = values[1]
    } catch {
      // The chain does not have this field, or lacks the fields from which it is computed.
    }
  }
  const addHash = (field: string, compute: () => Uint8Array) =>
    add(field, () => [hashText(block[field]), hex(compute())])
  const encodings = new Map<Fields, Uint8Array>()
  const encoded = (transaction: Fields) => encodings.getOrInsertComputed(transaction, encodeTransaction)
  const hashesOf = (transaction: Fields) => [hashText(transaction.hash), hex(keccak(encoded(transaction)))] as const

  addHash('hash', () => keccak(encodeHeader(block)))
  addHash('transactionsRoot', () => {
    // A transaction that the chain has added, or that a development node has sent for an impersonated account, may have
    // another encoding. The standard encoding then does not give its hash, and the root is left out.
    const others = new Set(transactions).difference(new Set(workloadTransactions))
    if (others.values().map(hashesOf).some(differ)) throw new Error('the standard has no such transaction')
    return trieRoot(transactions.map(encoded))
  })
  const [first] = workloadTransactions
  if (first) add('transactions.hash', () => workloadTransactions.map(hashesOf).find(differ) ?? hashesOf(first))
  if (receipts) {
    addHash('receiptsRoot', () =>
      trieRoot(receipts.map((each, index) => encodeReceipt(each, required(transactions[index], 'transaction', index)))),
    )
    // An EVM inside another chain has transactions that its API does not list, which add bits to the filter and use
    // gas. So the header's filter need only contain the bits of the known logs. The gas is compared only if the block's
    // hash is that of a standard header.
    if (receipts.some(({ logs }) => Object(logs).length > 0))
      add('logsBloom', () => [
        bloomText(number(block.logsBloom)),
        bloomText(number(block.logsBloom) | bloomOf(receipts)),
      ])
    if (claimed.hash !== undefined && claimed.hash === computed.hash)
      add('gasUsed', () => [
        `${number(block.gasUsed)}`,
        `${receipts.reduce((sum, it) => sum + number(it.gasUsed), 0n)}`,
      ])
  }
  // `format` is a fingerprint of the header's fields and the types of the transactions. Blocks with the same format are
  // assumed to follow the same rules, because a fork that changes them usually adds a field.
  return { format: digest('sha256', `${Object.keys(block).sort()} ${types}`).slice(0, 8), claimed, computed }
}

/** Returns a hash in lower case. Its length is bounded, because it goes into the journal. */
const hashText = (value: unknown): string => hex(bytes(value)).slice(0, MAX_HASH_CHARS)

const differ = ([claimedHash, derived]: readonly [string, string]): boolean => claimedHash !== derived

const typeOf = ({ type }: Fields): number => Number(type ?? 0)

function encodeHeader(block: Fields): Uint8Array {
  const present = Object.entries(headerFields).filter(([name]) => block[name] !== undefined && block[name] !== null)
  return RLP.encode(present.map(([name, encode]) => encode(block[name])))
}

/** Puts the type before the RLP of the fields, except for the oldest type (EIP-2718). */
const envelope = (type: number, fields: RLPInput[]): Uint8Array =>
  type === 0 ? RLP.encode(fields) : Buffer.concat([Uint8Array.of(type), RLP.encode(fields)])

/** Encodes a signed transaction of the types 0 to 4 (EIPs 155, 2930, 1559, 4844 and 7702). */
function encodeTransaction(transaction: Fields): Uint8Array {
  const { chainId, nonce, gas, to, value, input, v, yParity, r, s } = transaction
  const type = typeOf(transaction)
  const prices = type < 2 ? [transaction.gasPrice] : [transaction.maxPriorityFeePerGas, transaction.maxFeePerGas]
  const call = [...[nonce, ...prices, gas].map(number), bytes(to ?? '0x'), number(value), bytes(input)]
  if (type === 0) return envelope(type, [...call, ...[v, r, s].map(number)])
  const accesses = listOf(transaction.accessList ?? [], it => [bytes(it.address), listOf(it.storageKeys, bytes)])
  const fields = [number(chainId), ...call, accesses]
  if (type === 3) fields.push(number(transaction.maxFeePerBlobGas), listOf(transaction.blobVersionedHashes, bytes))
  if (type === 4) fields.push(listOf(transaction.authorizationList, authorizationFields))
  return envelope(type, [...fields, ...[yParity ?? v, r, s].map(number)])
}

function authorizationFields({ chainId, address, nonce, yParity, r, s }: Fields): RLPInput {
  return [number(chainId), bytes(address), ...[nonce, yParity, r, s].map(number)]
}

function encodeReceipt({ status, cumulativeGasUsed, logsBloom, logs }: Fields, transaction: Fields): Uint8Array {
  const entries = listOf(logs, ({ address, topics, data }) => [bytes(address), listOf(topics, bytes), bytes(data)])
  return envelope(typeOf(transaction), [number(status), number(cumulativeGasUsed), bytes(logsBloom), entries])
}

/** Returns the Bloom filter of the addresses and topics of all logs (Yellow Paper, "Transaction Receipt"). */
function bloomOf(receipts: readonly Fields[]): bigint {
  const logs = receipts.flatMap(({ logs }) => logs as Fields[])
  let bloom = 0n
  for (const item of new Set(logs.flatMap(({ address, topics }) => [address, topics].flat()))) {
    const hash = Buffer.from(keccak(bytes(item)))
    for (const offset of [0, 2, 4]) bloom |= 1n << BigInt(hash.readUInt16BE(offset) % 2_048)
  }
  return bloom
}

/**
 * Describes a filter by the number of its set bits. That is enough to tell two filters apart if one contains the other.
 */
const bloomText = (bloom: bigint): string => `${bloom.toString(2).replaceAll('0', '').length} bits set`
