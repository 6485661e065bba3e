// A chain of unchecked blocks, as a stack sees it in tests.
import { hash as digest } from 'node:crypto'
import {
  type Block,
  blockHash,
  bodyRoot,
  decodeBlock,
  decodeTransaction,
  encodeBlock,
  encodeTransaction,
  fromHex,
  type Hash,
  type SignedHeader,
  type SignedTransaction,
  toHex,
  transactionId,
} from '../chain/index.ts'
import type { StackView, ValidationResult } from '../port/stack.ts'
import { GENESIS_HASH } from './testing.ts'

const domain = fromHex(GENESIS_HASH)
/** The first byte of a signature that tests treat as valid. */
const SIGNED = 8
const filled = (length: number, value: number) => new Uint8Array(length).fill(value)

export function transaction(nonce: number, payloadBytes = 0): SignedTransaction {
  const message = {
    sender: filled(32, 1),
    recipient: filled(32, 2),
    amount: 5,
    fee: 1,
    nonce,
    payload: filled(payloadBytes, 3),
  }
  return { message, signature: filled(64, 4) }
}

/** Transactions whose signatures differ, as real ones do. */
export const distinctTransactions = (count: number, payloadBytes: number): SignedTransaction[] =>
  Array.from({ length: count }, (_, nonce) => ({
    ...transaction(nonce, payloadBytes),
    signature: digest('sha512', `${nonce}`, 'buffer'),
  }))

/** A block of the producer in the test configuration. `salt` distinguishes blocks with the same parents. */
export function blockOn(
  parents: readonly Hash[],
  height: number,
  transactions: readonly SignedTransaction[] = [],
  salt = 0,
): Block {
  const message = {
    parents: parents.map(fromHex),
    height,
    timestamp: 1 + salt,
    producer: filled(32, 0),
    difficulty: 1,
    ticket: filled(64, 6),
    stateRoot: filled(32, 7),
    bodyRoot: bodyRoot(transactions, domain),
  }
  return { header: { message, signature: filled(64, SIGNED) }, transactions }
}

export class TestChain {
  readonly #blocks = new Map<Hash, { readonly header: SignedHeader; readonly bytes: Uint8Array }>()
  readonly #pool = new Map<Hash, Uint8Array>()
  /** The highest block; of several the first that arrived. */
  #tip: Hash = GENESIS_HASH

  readonly stackView: StackView = {
    hasBlock: hash => this.hasBlock(hash),
    header: hash => this.#blocks.get(hash)?.header,
    isSigned: async ({ signature }) => signature[0] === SIGNED,
    mainHeaders: async (from, count) => this.#main().slice(from - 1, from - 1 + count),
    block: hash => this.block(hash),
    transaction: id => this.#pool.get(id),
    pooled: () => [...this.#pool.values()].map(decodeTransaction),
    head: () => ({ hash: this.#tip, height: this.height }),
    locator: () => [this.#tip, GENESIS_HASH],
    tips: () => [this.#tip],
    base: () => 0,
    finalized: () => ({ hash: GENESIS_HASH, height: 0 }),
  }

  /** Adds blocks on top of the chain, each with the transactions for its height. Returns their hashes. */
  grow(count: number, transactions: (height: number) => readonly SignedTransaction[] = () => [], salt = 0): Hash[] {
    return Array.from({ length: count }, () => {
      const block = blockOn([this.#tip], this.height + 1, transactions(this.height + 1), salt)
      this.take(encodeBlock(block))
      return blockHash(block.header.message)
    })
  }

  /** Stores a block if the chain has its parents. */
  take(bytes: Uint8Array): ValidationResult {
    const { header } = decodeBlock(bytes)
    const parents = header.message.parents.map(toHex)
    if (!parents.every(parent => this.hasBlock(parent))) return 'ignore'
    const hash = blockHash(header.message)
    this.#blocks.set(hash, { header, bytes: bytes.slice() })
    if (header.message.height > this.height) this.#tip = hash
    return 'accept'
  }

  pool(...transactions: readonly SignedTransaction[]): void {
    for (const signed of transactions) this.#pool.set(transactionId(signed, domain), encodeTransaction(signed))
  }

  get height(): number {
    return this.#blocks.get(this.#tip)?.header.message.height ?? 0
  }

  get size(): number {
    return this.#blocks.size
  }

  hasBlock(hash: Hash): boolean {
    return hash === GENESIS_HASH || this.#blocks.has(hash)
  }

  async block(hash: Hash): Promise<Uint8Array | undefined> {
    return this.#blocks.get(hash)?.bytes
  }

  #main(): SignedHeader[] {
    const headers: SignedHeader[] = []
    const read = (hash: Hash) => this.#blocks.get(hash)?.header
    for (let header = read(this.#tip); header; header = read(toHex(header.message.parents[0]!))) headers.push(header)
    return headers.reverse()
  }
}
