// Gossips blocks, transactions, addresses, and votes that are not broadcast: runs node/gossip/infection.ts over the
// network. The node offers an item to others once it has found the item and everything it depends on valid.

import { RateLimiter } from '../../../foundation/async/rate-limiter.ts'
import type { Rng } from '../../../foundation/math/random.ts'
import { blockHash, decodeBlock, type Hash } from '../../chain/index.ts'
import {
  type InfectionEffect,
  type InfectionEvent,
  type InfectionOptions,
  InfectionTable,
  type ItemId,
} from '../../gossip/infection.ts'
import type { Lane } from '../../gossip/outbox.ts'
import type { PeerId, StackEvents, StackView, Topic, ValidationResult } from '../../port/stack.ts'
import { MAX_RATED_PEERS } from '../limits.ts'
import { PendingVerdicts } from '../pending.ts'
import { MessageRates } from '../rates.ts'
import { encodeBlockItem } from './block-item.ts'
import { Contents, hashOf, type ItemKind, idOf, itemKinds, itemNameOf, kindAndHashOf } from './items.ts'
import { MAX_PAUSED_BLOCKS, peerRates, silenceReportRate } from './limits.ts'
import type { Message, MessageOf } from './messages.ts'
import { Transactions, type TransactionsInit } from './transactions.ts'

export interface GossipInit {
  readonly infection: InfectionOptions
  /** Returns the wait until a block is offered to all remaining peers. If it is undefined, there is no such sweep. */
  readonly sweepDelayMs: (() => number) | undefined
  /** The genesis hash, on which the ids of transactions depend. */
  readonly genesis: Uint8Array
  /** The size of the largest object of each topic. */
  readonly maxBytes: Readonly<Record<Topic, number>>
  readonly events: StackEvents
  readonly stackView: StackView
  /** Queues a message. Returns false if the peer is disconnected or its queue is full. */
  readonly send: (peer: PeerId, lane: Lane, message: Message) => boolean
  readonly askTransactions: TransactionsInit['ask']
  readonly onAddress: (record: Uint8Array, from: PeerId) => Promise<ValidationResult>
  readonly now: () => number
  readonly rng: Rng
}

type GossipMessage = MessageOf<'Broadcast' | 'Gossip' | 'GossipResponse' | 'GetItem' | 'Item'>

const laneOf: Readonly<Record<ItemKind, Lane>> = {
  block: 'block',
  vote: 'consensus',
  transaction: 'transaction',
  address: 'transaction',
}

export class Gossip {
  readonly transactions: Transactions
  readonly rates: MessageRates<keyof typeof peerRates>
  readonly #init: GossipInit
  readonly #table: InfectionTable
  readonly #contents: Contents
  readonly #pending = new PendingVerdicts()
  /** Blocks whose parents are missing; they are offered to others once the chain has them. */
  readonly #paused = new Map<ItemId, Hash>()
  readonly #silenceReports = new RateLimiter<PeerId>(silenceReportRate, MAX_RATED_PEERS)

  constructor(init: GossipInit) {
    const { infection, rng, genesis, stackView, events, askTransactions, now } = init
    this.#init = init
    this.#table = new InfectionTable(infection, rng)
    this.#contents = new Contents(infection.finishedEntryMs)
    this.rates = new MessageRates(peerRates, now, peer => events.onMisbehaviour(peer, 'message-flood'))
    const recent = (block: Hash) => this.#contents.get(`block/${block}`)?.block
    this.transactions = new Transactions({ genesis, stackView, events, ask: askTransactions, recent, now })
  }

  joined(peer: PeerId): void {
    this.#feed({ kind: 'joined', peer })
  }

  gone(peer: PeerId): void {
    this.#feed({ kind: 'gone', peer })
  }

  tick(): void {
    this.#feed({ kind: 'tick' })
    this.#contents.expire(this.#init.now())
  }

  /** Gossips an object of this node; returns how many peers were offered it at once. */
  publish(kind: ItemKind, bytes: Uint8Array): number {
    if (kind !== 'block') return this.#spread(`${kind}/${hashOf(bytes)}`, bytes)
    const block = decodeBlock(bytes)
    const id = `block/${blockHash(block.header.message)}`
    return this.#spread(id, encodeBlockItem(block, this.#init.genesis), bytes)
  }

  onMessage(from: PeerId, message: GossipMessage): void {
    const kind = itemKinds[message.item]
    if (kind === undefined || (message.kind === 'Broadcast' && kind !== 'vote')) {
      this.#init.events.onMisbehaviour(from, 'malformed-frame')
      return
    }
    switch (message.kind) {
      case 'Broadcast':
        if (this.rates.take(kind, from))
          this.#admit(from, message.content, () => this.#validate(from, kind, message.content))
        break
      case 'Gossip':
        this.#onOffer(from, idOf(message))
        break
      case 'GossipResponse':
        if (this.rates.take('offer', from))
          this.#feed({ kind: 'answered', item: idOf(message), from, known: message.isAlreadyHeld })
        break
      case 'GetItem':
        this.#send(from, idOf(message))
        break
      case 'Item':
        if (this.rates.take(kind, from)) this.#onItem(from, idOf(message), message.content)
    }
  }

  #onOffer(from: PeerId, item: ItemId): void {
    if (!this.rates.take('offer', from)) return
    const [kind, hash] = kindAndHashOf(item)
    this.#feed({ kind: 'offered', item, from, held: kind === 'block' && this.#init.stackView.hasBlock(hash) })
  }

  #onItem(from: PeerId, item: ItemId, content: Uint8Array): void {
    const [kind] = kindAndHashOf(item)
    if (!this.#table.awaits(item, from)) {
      if (kind !== 'address') this.#init.events.onDuplicate?.(kind)
      return
    }
    // An item without room is dropped, and requested from another holder after a timeout.
    this.#admit(from, content, async () => {
      this.#feed({ kind: 'arrived', item })
      await this.#validateAndSpread(from, item, content)
      if (kind === 'block') this.resume()
    })
  }

  /** Has the node validate an item, and offers it to others if it is valid. */
  async #validateAndSpread(from: PeerId, item: ItemId, content: Uint8Array): Promise<void> {
    const [kind, hash] = kindAndHashOf(item)
    const block =
      kind === 'block' ? await this.transactions.complete(hash, content, from, this.#table.holders(item)) : undefined
    const object = kind === 'block' ? block : this.#checked(from, hash, content)
    if (object === undefined) {
      this.#feed({ kind: 'unserved', item, from })
      return
    }
    const verdict = await this.#validate(from, kind, object)
    if (verdict === 'accept') this.#spread(item, content, block)
    else if (verdict === 'ignore' && kind === 'block' && this.#paused.size < MAX_PAUSED_BLOCKS) {
      this.#paused.set(item, hash)
    } else this.#feed({ kind: 'refused', item })
  }

  /** Does the work if there is room for it. The content counts as pending until the work is done. */
  #admit(from: PeerId, content: Uint8Array, work: () => Promise<unknown>): void {
    if (!this.#pending.take(from, content.length)) return
    void work().finally(() => this.#pending.release(from, content.length))
  }

  /** Returns the content if its hash is the one in the item's name, and otherwise reports the peer. */
  #checked(from: PeerId, hash: Hash, content: Uint8Array): Uint8Array | undefined {
    if (hashOf(content) === hash) return content
    this.#init.events.onMisbehaviour(from, 'false-item')
    return undefined
  }

  async #validate(from: PeerId, kind: ItemKind, bytes: Uint8Array): Promise<ValidationResult> {
    const { events, maxBytes, onAddress } = this.#init
    if (kind === 'address') return await onAddress(bytes, from)
    if (bytes.length > maxBytes[kind]) {
      events.onMisbehaviour(from, 'oversized-message')
      return 'reject'
    }
    // A defect of ours is not the peer's fault.
    return await events.onGossip(kind, bytes, from).catch(() => 'ignore' as const)
  }

  /** Offers paused blocks to others once the chain has them. */
  resume(): void {
    const { stackView } = this.#init
    for (const [item, hash] of this.#paused) {
      if (!stackView.hasBlock(hash)) continue
      this.#paused.delete(item)
      void stackView.block(hash).then(
        bytes => bytes && this.publish('block', bytes),
        () => undefined,
      )
    }
  }

  /** Stores a valid item and begins to offer it. Returns how many peers got an offer immediately. */
  #spread(item: ItemId, content: Uint8Array, block?: Uint8Array): number {
    const { now, sweepDelayMs } = this.#init
    this.#contents.add(item, content, now(), block)
    const awaitsSweep = block !== undefined && sweepDelayMs !== undefined
    if (awaitsSweep) setTimeout(() => this.#feed({ kind: 'sweep', item }), sweepDelayMs()).unref()
    return this.#feed({ kind: 'held', item, awaitsSweep }).filter(({ kind }) => kind === 'offer').length
  }

  /** Passes an event to the infection table, carries out the effects, and returns them. */
  #feed(event: InfectionEvent): InfectionEffect[] {
    const effects = this.#table.step(event, this.#init.now())
    for (const effect of effects) this.#run(effect)
    return effects
  }

  #run(effect: InfectionEffect): void {
    const { send, events, now } = this.#init
    const name = itemNameOf(effect.item)
    switch (effect.kind) {
      case 'offer':
        send(effect.to, 'consensus', { kind: 'Gossip', ...name })
        break
      case 'answer': {
        const feigns = itemKinds[name.item] === 'block' && events.feignsNew?.(effect.to)
        send(effect.to, 'consensus', { kind: 'GossipResponse', ...name, isAlreadyHeld: effect.known && !feigns })
        break
      }
      case 'fetch':
        send(effect.from, 'consensus', { kind: 'GetItem', ...name })
        break
      case 'send':
        this.#send(effect.to, effect.item)
        break
      case 'unserved':
        if (this.#silenceReports.take(effect.by, now())) events.onMisbehaviour(effect.by, 'unserved-item')
        break
      case 'finished':
        this.#paused.delete(effect.item)
    }
  }

  /** Sends an item if it is still stored. If not, the peer requests it from another holder. */
  #send(to: PeerId, item: ItemId): void {
    const content = this.#contents.get(item)?.content
    if (content === undefined) return
    this.#init.send(to, laneOf[kindAndHashOf(item)[0]], { kind: 'Item', ...itemNameOf(item), content })
  }
}
