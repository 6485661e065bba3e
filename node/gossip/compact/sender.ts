// The sending half of compact relay: decides how a block is sent, and keeps it to answer requests for its transactions.
import { bytesInBody } from '../../chain/body.ts'
import { encodeBody, equalBytes, type SignedTransaction } from '../../chain/index.ts'
import { decodeBlock, tryDecode } from '../../chain/ssz.ts'
import type { PeerId } from '../../port/stack.ts'
import type { MessageId } from '../flood.ts'
import { type CompactBlock, encodeRelayMessage, MAX_PREFILLED_BYTES } from './messages.ts'
import { shortIdsOf } from './short-ids.ts'

/** These limit the blocks that are kept for requests, which come a round trip after the block was sent. */
const MAX_KEPT_BLOCKS = 32
const MAX_KEPT_BYTES = 16 * 1_048_576
/**
 * A peer may ask for the missing transactions, and after a collision for all of them. With more answers, a few bytes
 * could cause any amount of upload.
 */
const ANSWERS_PER_PEER = 2

interface SentBlock {
  readonly bytes: Uint8Array
  /** Undefined when the block is sent whole. */
  readonly compact: Uint8Array | undefined
  /** The answers that are left for each peer that was sent the compact block. */
  readonly answersLeft: Map<PeerId, number>
}

export interface RelayedBlock {
  readonly id: MessageId
  /** The transactions that this node did not have. */
  readonly lacked: readonly SignedTransaction[]
  /** The short ids by which this node found all transactions. */
  readonly matched?: Pick<CompactBlock, 'width' | 'shortIds'>
}

export const bodyLengthOf = (transactions: readonly SignedTransaction[]): number =>
  transactions.reduce((sum, transaction) => sum + bytesInBody(transaction), 0)

export class CompactSender {
  readonly #poolCount: () => number
  /** The blocks that were sent, the latest last. */
  readonly #sent = new Map<MessageId, SentBlock>()
  #keptBytes = 0

  constructor(poolCount: () => number) {
    this.#poolCount = poolCount
  }

  /** Returns the encoded compact block, or undefined if the whole block is better. */
  offer(bytes: Uint8Array, known: RelayedBlock, to: PeerId): Uint8Array | undefined {
    const { compact, answersLeft } =
      this.#sent.get(known.id) ?? this.#keep(known.id, bytes, this.#compactOf(bytes, known))
    if (compact && !answersLeft.has(to)) answersLeft.set(to, ANSWERS_PER_PEER)
    return compact
  }

  /** Returns the encoded answer, or undefined if the block is no longer kept or the peer has no answers left. */
  answer(id: MessageId, wanted: readonly boolean[], to: PeerId): Uint8Array | undefined {
    const sent = this.#sent.get(id)
    const left = sent?.answersLeft.get(to)
    if (!sent || !left) return undefined
    sent.answersLeft.set(to, left - 1)
    const { transactions } = decodeBlock(sent.bytes)
    // A whole body keeps the bytes that it was decoded from.
    const body = encodeBody(wanted.includes(false) ? transactions.filter((_, index) => wanted[index]) : transactions)
    return encodeRelayMessage({ kind: 'answer', id, body })
  }

  #compactOf(bytes: Uint8Array, { id, lacked, matched }: RelayedBlock): Uint8Array | undefined {
    const block = tryDecode(decodeBlock, bytes)
    if (!block) return undefined
    const { header, transactions } = block
    // A producer's own transactions carry the payload of its execution client, and are in no pool.
    if (transactions.every(({ message }) => equalBytes(message.sender, header.message.producer))) return undefined
    // Prefilling only some of the lacked transactions would not save the round trip.
    const prefilled = bodyLengthOf(lacked) <= MAX_PREFILLED_BYTES ? lacked : []
    const { width, shortIds } = shortIdsOf(block, id, this.#poolCount(), matched)
    return encodeRelayMessage({ kind: 'block', id, header, prefilled, width, shortIds })
  }

  #keep(id: MessageId, bytes: Uint8Array, compact: Uint8Array | undefined): SentBlock {
    const sent = { bytes, compact, answersLeft: new Map() }
    this.#sent.set(id, sent)
    this.#keptBytes += bytes.length
    for (const [oldest, block] of this.#sent) {
      if (this.#sent.size <= MAX_KEPT_BLOCKS && this.#keptBytes <= MAX_KEPT_BYTES) break
      this.#sent.delete(oldest)
      this.#keptBytes -= block.bytes.length
    }
    return sent
  }
}
