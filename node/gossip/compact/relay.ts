// Compact relay: sends a large block to a peer as its header and short ids, and restores it there. It works below the
// routing of a stack, which sees whole blocks only. Source: BIP 152, in its high-bandwidth mode; ADR 5 has
// the differences.

import { MIN_COMPACT_BLOCK_BYTES } from '../../../api/testnet/stacks.ts'
import { RateLimiter } from '../../../foundation/async/rate-limiter.ts'
import { required } from '../../../foundation/required.ts'
import { DecodeError, decodeBody, type SignedTransaction } from '../../chain/index.ts'
import { decodeBlock, encodeBlockForImport, tryDecode } from '../../chain/ssz.ts'
import type { PeerId } from '../../port/stack.ts'
import type { MessageId } from '../flood.ts'
import { type CompactBlock, decodeRelayMessage, encodeRelayMessage, type RelayMessage } from './messages.ts'
import { bodyLengthOf, CompactSender, type RelayedBlock } from './sender.ts'
import { matchShortIds, type PartialBody } from './short-ids.ts'

/**
 * Each further peer that offers an incomplete block is asked this much later, so a silent peer cannot hold a
 * block back.
 */
const ASK_NEXT_AFTER_MS = 250
const MAX_ASK_DELAY_MS = 1_000
/** These limit the incomplete blocks. The oldest is dropped first, and sync fetches a block that stays incomplete. */
const MAX_OFFERS_PER_PEER = 16
const MAX_OFFERS = 256
/**
 * The transactions of this many previous blocks are searched too. The pool has dropped them, but a competing block has
 * mostly the same.
 */
const PREVIOUS_BLOCKS = 3
/**
 * Work that a peer's compact blocks may cause, in transactions hashed: two full pools a second. Beyond it, the peer has
 * to send all transactions.
 */
const searchRate = { perSecond: 100_000, burst: 400_000 }
/** Encoding or decoding this many bytes of a block counts as one transaction hashed. */
const BYTES_PER_SEARCH = 128
const MAX_SEARCHING_PEERS = 4_096

export interface CompactRelayInit {
  readonly maxBlockBytes: number
  /** The id of an encoded block in the stack's gossip: 20 bytes of a cryptographic hash. */
  readonly idOf: (block: Uint8Array) => MessageId
  readonly pooled: () => readonly SignedTransaction[]
  /** Tells whether gossip has already seen the block. If so, gossip counts a duplicate from this peer. */
  readonly repeats: (id: MessageId, from: PeerId) => boolean
  /** Hands a restored block to gossip, as if the peer had sent it whole. */
  readonly deliver: (id: MessageId, block: Uint8Array, from: PeerId) => void
  readonly send: (to: PeerId, message: Uint8Array) => void
  readonly onMisbehaviour: (peer: PeerId, offence: 'malformed-frame' | 'false-item') => void
  readonly now: () => number
  readonly after: (delayMs: number, run: () => void) => void
}

/** A compact block of one peer. Those of different peers are never combined, so none can spoil another's. */
interface Offer {
  readonly from: PeerId
  readonly compact: CompactBlock
  body: PartialBody
  isAsked: boolean
}

export class CompactRelay {
  readonly #init: CompactRelayInit
  readonly #sender: CompactSender
  readonly #searches = new RateLimiter<PeerId>(searchRate, MAX_SEARCHING_PEERS)
  /** What is known about an encoded block, while gossip keeps it. */
  readonly #known = new WeakMap<Uint8Array, RelayedBlock>()
  /** The incomplete blocks, the latest last. */
  #offers: Offer[] = []
  /** The previous blocks, the latest first. */
  #previous: Uint8Array[] = []

  constructor(init: CompactRelayInit) {
    this.#init = init
    this.#sender = new CompactSender(() => init.pooled().length)
  }

  /** Returns the message to send to the peer instead of the block, or undefined if the block should be sent whole. */
  compact(block: Uint8Array, to: PeerId): Uint8Array | undefined {
    this.#remember(block)
    if (block.length < MIN_COMPACT_BLOCK_BYTES) return undefined
    const known = this.#known.get(block) ?? { id: this.#init.idOf(block), lacked: [] }
    this.#known.set(block, known)
    return this.#sender.offer(block, known, to)
  }

  /** Handles a message of the peer's relay. The caller limits their rate. */
  receive(bytes: Uint8Array, from: PeerId): void {
    try {
      this.#handle(decodeRelayMessage(bytes), from)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.#init.onMisbehaviour(from, 'malformed-frame')
    }
  }

  /** Drops the offers of a peer whose connection has ended, because its answers will not come. */
  lost(peer: PeerId): void {
    this.#offers = this.#offers.filter(({ from }) => from !== peer)
  }

  #handle(message: RelayMessage, from: PeerId): void {
    const offer = this.#offersOf(message.id).find(other => other.from === from)
    switch (message.kind) {
      case 'block':
        if (!offer && !this.#init.repeats(message.id, from)) this.#onCompactBlock(message, from)
        break
      case 'request': {
        const answer = this.#sender.answer(message.id, message.wanted, from)
        if (answer) this.#init.send(from, answer)
        break
      }
      case 'answer':
        if (offer?.isAsked) this.#onAnswer(offer, decodeBody(message.body))
    }
  }

  #onCompactBlock(compact: CompactBlock, from: PeerId): void {
    const offer = { from, compact, body: this.#search(compact, from), isAsked: false }
    if (this.#restore(offer, compact.prefilled)) return
    const delayMs = Math.min(this.#offersOf(compact.id).length * ASK_NEXT_AFTER_MS, MAX_ASK_DELAY_MS)
    const ofPeer = this.#offers.filter(other => other.from === from)
    if (ofPeer.length >= MAX_OFFERS_PER_PEER) this.#drop(required(ofPeer[0], 'the oldest offer'))
    this.#offers = [...this.#offers, offer].slice(-MAX_OFFERS)
    if (delayMs === 0) this.#requestMissing(offer)
    else this.#init.after(delayMs, () => this.#requestMissing(offer))
  }

  /** Finds the block's transactions among the prefilled ones, then in the pool, then in the previous blocks. */
  #search(compact: CompactBlock, from: PeerId): PartialBody {
    let body = matchShortIds(compact, this.#maySearch(from) ? compact.prefilled : [])
    const previous = this.#previous.map(block => () => {
      this.#charge(from, block.length / BYTES_PER_SEARCH)
      return tryDecode(decodeBlock, block)?.transactions ?? []
    })
    for (const source of [this.#init.pooled, ...previous]) {
      if (!body.includes(undefined) || !this.#maySearch(from)) break
      const found = this.#match(compact, source(), from)
      body = body.map((transaction, index) => transaction ?? found[index])
    }
    return body
  }

  #requestMissing(offer: Offer): void {
    if (!this.#offers.includes(offer)) return
    const { id } = offer.compact
    offer.isAsked = true
    if (this.#init.repeats(id, offer.from)) this.#drop(offer)
    else
      this.#init.send(offer.from, encodeRelayMessage({ kind: 'request', id, wanted: offer.body.map(found => !found) }))
  }

  /**
   * Fills the gaps of the body with the peer's transactions. After a collision of short ids, it requests all of them.
   */
  #onAnswer(offer: Offer, transactions: readonly SignedTransaction[]): void {
    const isAsRequested = transactions.length === offer.body.filter(found => !found).length
    const rest = transactions.values()
    offer.body = offer.body.map(found => found ?? rest.next().value)
    if (isAsRequested && this.#restore(offer, [...offer.compact.prefilled, ...transactions])) return
    if (isAsRequested && transactions.length < offer.body.length) this.#requestMissing(offer)
    else {
      // No collision explains this: the count is wrong, or every byte of the block came from the peer.
      this.#drop(offer)
      this.#init.onMisbehaviour(offer.from, 'false-item')
    }
  }

  /**
   * Delivers the block if it is complete and has the announced id, and returns whether it did. If the id differs, a
   * short id may have matched the wrong transaction, so all count as missing. `received` are the transactions that came
   * from the peer.
   */
  #restore(offer: Offer, received: readonly SignedTransaction[]): boolean {
    const { from, compact, body } = offer
    const { id, header } = compact
    if (!body.every(found => found !== undefined)) return false
    // Checked before encoding: a few short ids can stand for gigabytes.
    const block = bodyLengthOf(body) <= this.#init.maxBlockBytes && encodeBlockForImport({ header, transactions: body })
    if (block) this.#charge(from, block.length / BYTES_PER_SEARCH)
    if (!block || this.#init.idOf(block) !== id) {
      offer.body = body.map(() => undefined)
      return false
    }
    this.#known.set(block, {
      id,
      lacked: this.#stillLacking(offer, received),
      ...(!offer.isAsked && { matched: compact }),
    })
    this.#remember(block)
    const offers = new Set([offer, ...this.#offersOf(id)])
    this.#offers = this.#offers.filter(other => !offers.has(other))
    for (const other of offers) this.#init.deliver(id, block, other.from)
    return true
  }

  /** Returns the received transactions that gossip has still not brought. The next peers probably lack them too. */
  #stillLacking({ from, compact, body }: Offer, received: readonly SignedTransaction[]): SignedTransaction[] {
    if (received.length === 0 || !this.#maySearch(from)) return []
    const pooled = this.#match(compact, this.#init.pooled(), from)
    const lacking = new Set(body.filter((_, index) => !pooled[index]))
    return received.filter(transaction => lacking.has(transaction))
  }

  #match(compact: CompactBlock, candidates: readonly SignedTransaction[], from: PeerId): PartialBody {
    this.#charge(from, candidates.length + compact.shortIds.length / compact.width)
    return matchShortIds(compact, candidates)
  }

  #remember(block: Uint8Array): void {
    if (!this.#previous.includes(block)) this.#previous = [block, ...this.#previous].slice(0, PREVIOUS_BLOCKS)
  }

  #maySearch(peer: PeerId): boolean {
    return this.#searches.waitMs(peer, this.#init.now(), 0) <= 0
  }

  /** Counts work against the peer's `searchRate`. `cost` is in transactions hashed. */
  #charge(peer: PeerId, cost: number): void {
    this.#searches.book(peer, this.#init.now(), cost)
  }

  #offersOf(id: MessageId): Offer[] {
    return this.#offers.filter(({ compact }) => compact.id === id)
  }

  #drop(offer: Offer): void {
    this.#offers = this.#offers.filter(other => other !== offer)
  }
}
