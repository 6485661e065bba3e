// The messages that wait to be sent to one peer, urgent ones first. Each kind has its own limit, so a slow peer costs a
// bounded amount of memory and delays no other peer.
// Consensus messages and blocks go before transactions.
import { required } from '../../foundation/required.ts'

/** `consensus`: votes and everything small that keeps a connection going. `answer`: answers to the peer's requests. */
export const lanes = ['consensus', 'block', 'answer', 'transaction'] as const
export type Lane = (typeof lanes)[number]

export interface Load {
  readonly items: number
  readonly bytes: number
}

/** The most that may wait in each lane. */
export type LaneLimits = Readonly<Record<Lane, Load>>

interface Queue<Item> {
  readonly waiting: { readonly item: Item; readonly bytes: number }[]
  bytes: number
}

export class Outbox<Item> {
  readonly #room: LaneLimits
  readonly #queues: Readonly<Record<Lane, Queue<Item>>> = {
    consensus: { waiting: [], bytes: 0 },
    block: { waiting: [], bytes: 0 },
    answer: { waiting: [], bytes: 0 },
    transaction: { waiting: [], bytes: 0 },
  }
  /** Answers and transactions take turns: neither a synchronising peer nor a busy pool may starve the other. */
  #turn: 'answer' | 'transaction' = 'answer'

  constructor(room: LaneLimits) {
    this.#room = room
  }

  /** Queues an item. Returns false, and drops the item, if its lane is full. */
  offer(lane: Lane, item: Item, bytes: number): boolean {
    const queue = this.#queues[lane]
    const room = this.#room[lane]
    if (queue.waiting.length >= room.items || queue.bytes + bytes > room.bytes) return false
    queue.waiting.push({ item, bytes })
    queue.bytes += bytes
    return true
  }

  /** Removes and returns the next item to send, if there is one. */
  take(): Item | undefined {
    const lane = this.#next()
    if (lane === undefined) return undefined
    if (lane === this.#turn) this.#turn = lane === 'answer' ? 'transaction' : 'answer'
    const queue = this.#queues[lane]
    const { item, bytes } = required(queue.waiting.shift(), 'the next item of lane', lane)
    queue.bytes -= bytes
    return item
  }

  waiting(lane: Lane): Load {
    const { waiting, bytes } = this.#queues[lane]
    return { items: waiting.length, bytes }
  }

  get isEmpty(): boolean {
    return this.#next() === undefined
  }

  #next(): Lane | undefined {
    const order: readonly Lane[] = ['consensus', 'block', this.#turn, 'answer', 'transaction']
    return order.find(lane => this.#queues[lane].waiting.length > 0)
  }
}
