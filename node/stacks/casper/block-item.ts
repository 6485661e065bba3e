// A block as it is gossiped: its header and the ids of its transactions. Most nodes already have the transactions in
// their pools.
import { ByteListType, ContainerType } from '@chainsafe/ssz'
import {
  type Block,
  bodyRoot,
  decodeHeader,
  decodeTransaction,
  encodeHeader,
  equalBytes,
  fromHex,
  type Hash,
  MAX_HEADER_BYTES,
  MAX_TRANSACTIONS_PER_BLOCK,
  type SignedHeader,
  type SignedTransaction,
  toHex,
  transactionId,
} from '../../chain/index.ts'
import { encodeBlockForImport } from '../../chain/ssz.ts'

const ID_BYTES = 32
const type = new ContainerType({
  header: new ByteListType(MAX_HEADER_BYTES),
  /** The ids of the transactions, concatenated. */
  ids: new ByteListType(ID_BYTES * MAX_TRANSACTIONS_PER_BLOCK),
})

export interface BlockItem {
  readonly header: SignedHeader
  /** The hashes of the transactions, in their order in the block. */
  readonly transactions: readonly Hash[]
}

/** Encodes a block as an item. `genesis` is the genesis hash, on which the ids depend. */
export function encodeBlockItem({ header, transactions }: Block, genesis: Uint8Array): Uint8Array {
  const ids = transactions.map(transaction => fromHex(transactionId(transaction, genesis)))
  return type.serialize({ header: encodeHeader(header), ids: Buffer.concat(ids) })
}

/** Decodes an item, and throws if the bytes are not valid. */
export function decodeBlockItem(content: Uint8Array): BlockItem {
  const { header, ids } = type.deserialize(content)
  if (ids.length % ID_BYTES !== 0) throw new Error('ids of transactions have 32 bytes')
  const transactions = Array.from({ length: ids.length / ID_BYTES }, (_, place) =>
    toHex(ids.subarray(place * ID_BYTES, (place + 1) * ID_BYTES)),
  )
  return { header: decodeHeader(header), transactions }
}

/** Assembles a block from its item, the pool and transactions fetched from peers. */
export class BlockAssembly {
  readonly #item: BlockItem
  readonly #genesis: Uint8Array
  readonly #found: (SignedTransaction | undefined)[]

  constructor(item: BlockItem, genesis: Uint8Array, pooled: (id: Hash) => SignedTransaction | undefined) {
    this.#item = item
    this.#genesis = genesis
    this.#found = item.transactions.map(pooled)
  }

  /** Indices of the missing transactions in the block. */
  get missing(): number[] {
    return this.#found.flatMap((transaction, place) => (transaction === undefined ? place : []))
  }

  /** Adds an encoded transaction; false when it does not belong at this place. */
  fill(place: number, bytes: Uint8Array): boolean {
    try {
      const transaction = decodeTransaction(bytes)
      if (transactionId(transaction, this.#genesis) !== this.#item.transactions[place]) return false
      this.#found[place] = transaction
      return true
    } catch {
      return false
    }
  }

  /**
   * Returns the encoded block, or undefined if the body does not match the header. Ids do not cover signatures, so the
   * pool may have a transaction with another signature than the block.
   */
  finish(): Uint8Array | undefined {
    const { header } = this.#item
    const transactions = [...this.#found] as SignedTransaction[]
    if (!equalBytes(bodyRoot(transactions, this.#genesis), header.message.bodyRoot)) return undefined
    return encodeBlockForImport({ header, transactions })
  }

  /** Removes all transactions: every one is missing again. */
  clear(): void {
    this.#found.fill(undefined)
  }
}
