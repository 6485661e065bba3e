// One block on its way through the network of the model: its events, and what is counted.
import { EventQueue } from '../event-queue.ts'

/** An offer, its answer or a request: a hash and some framing. */
export const CONTROL_BYTES = 100

export class Spread {
  /** By node, milliseconds since the block was produced; infinite while no copy is on its way. */
  readonly arrivals: Float64Array
  /** Of the block, sent by all nodes together. */
  copies = 0
  /** Messages that name the block to a peer without containing it. */
  offers = 0
  now = 0
  readonly #events = new EventQueue<() => void>()

  constructor(nodes: number) {
    this.arrivals = new Float64Array(nodes).fill(Number.POSITIVE_INFINITY)
  }

  /** An event at an infinite time never runs. */
  at(at: number, run: () => void): void {
    if (Number.isFinite(at)) this.#events.push(at, run)
  }

  /** Calls `onFirst` when the copy arrives, unless another has arrived before. */
  sendCopy(to: number, arrivesAt: number, onFirst: () => void): void {
    this.copies++
    if (arrivesAt >= this.arrivals[to]!) return
    this.arrivals[to] = arrivesAt
    this.at(arrivesAt, () => this.arrivals[to] === arrivesAt && onFirst())
  }

  /** Runs all events. */
  finish(): void {
    while (this.#events.first) {
      this.now = this.#events.firstAt
      this.#events.pop()!()
    }
  }
}

/** The gossip of a stack: begins to spread a block that `producer` has at time 0. */
export type GossipRule = (spread: Spread, producer: number) => void
