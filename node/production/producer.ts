// Block production: on every new head a validator draws its ticket, waits as long as the lottery demands, and builds.
// The *ticket* is its signature over the head, from which chain/lottery.ts derives the wait.

import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import {
  type Block,
  type Chain,
  type Hash,
  headerSigningRoot,
  type Millis,
  type SignedTransaction,
  toHex,
} from '../chain/index.ts'

export interface ProducerParts {
  readonly chain: Chain
  readonly key: SigningKey
  readonly candidates: () => Iterable<SignedTransaction>
  /**
   * With an execution client, this replaces `candidates`. It builds the body of a block on the head, or returns
   * undefined.
   */
  readonly carriers?: (() => Promise<readonly SignedTransaction[] | undefined>) | undefined
  /** Stores, imports and spreads a finished block. */
  readonly deliver: (block: Block) => Promise<void>
  readonly now: () => number
  /**
   * Tells whether a block of this height is allowed, which is the default. Call `headMoved` when the answer may have
   * changed.
   */
  readonly mayProduce?: (height: number) => boolean
  /** Height of the best chain whose headers were checked. */
  readonly checkedHeight: () => number
  /** Resolves when all blocks that have arrived are executed, or when that takes too long. */
  readonly settled: () => Promise<void>
}

/** Longest single timer; Node's timers cannot exceed 2^31-1 ms. */
const LONGEST_TIMER_MS = 3_600_000
/** In a DAG a draw that ends within this share of the block interval is finished even if another block came first. */
const FINISHED_SHARE = 0.5
/**
 * How many blocks a better chain may be ahead of ours. A node that is further behind would build on one old head after
 * the other, and burden all nodes with useless blocks.
 */
const MAX_BEHIND = 2
/** This many parents are remembered, so that none of them gets a second block. */
const MAX_BUILT_ON = 16

/** This validator's lottery draw on one parent. */
interface Draw {
  readonly parent: Hash
  readonly ticket: Uint8Array
  /** When it may build, by the chain's clock. */
  readonly due: Millis
}

/**
 * A producer fills its block for at most this share of the block interval. Every node then processes the block in
 * several steps that each take about as long, and answers no request during a step. Source: geth's miner also has a
 * time limit for filling a block.
 */
const FILLING_SHARE = 0.2
/** The clock is read once for this many transactions. So a block gets at least that many, however slow the node is. */
const FILLED_AT_ONCE = 1_024

/** Yields the candidates until the deadline has passed. */
function* untilDeadline<T>(candidates: Iterable<T>, deadline: Millis, now: () => Millis): Generator<T> {
  let count = 0
  for (const candidate of candidates) {
    yield candidate
    if (++count % FILLED_AT_ONCE === 0 && now() > deadline) return
  }
}

export class Producer {
  readonly #parts: ProducerParts
  /** When production began or last restarted its waits. No wait counts from before it. Undefined while stopped. */
  #since: number | undefined
  #timer: NodeJS.Timeout | undefined
  #draw: Draw | undefined
  /** True when a fault forbade the last block that was due. */
  #wasHeld = false
  /** In a DAG, a draw on an earlier head that still gets its block. */
  #late: Draw | undefined
  #lateTimer: NodeJS.Timeout | undefined
  /** The parents built on last. A second block on one would be an equivocation, even if the first was lost. */
  readonly #builtOn: Hash[] = []

  constructor(parts: ProducerParts) {
    this.#parts = parts
  }

  /**
   * Begins to produce. The wait on a head that is older than this moment counts from this moment, so that the nodes
   * of a testnet that was just started, or was stopped for an hour, do not all win at once.
   */
  start(): void {
    if (this.#since !== undefined) return
    this.#since = this.#parts.now()
    this.headMoved()
  }

  stop(): void {
    this.#since = undefined
    clearTimeout(this.#timer)
    clearTimeout(this.#lateTimer)
    this.#draw = undefined
    this.#late = undefined
  }

  /**
   * Starts the wait anew, as after a start. Otherwise every validator's wait would be over after a jump of the time.
   */
  clockJumped(): void {
    if (this.#since === undefined) return
    this.#since = this.#parts.now()
    this.headMoved()
  }

  /** Draws on the new head. The wait on the old head is void, unless it is nearly over in a DAG. */
  headMoved(): void {
    if (this.#since === undefined) return
    clearTimeout(this.#timer)
    const { chain, key, now } = this.#parts
    // Otherwise all validators that a fault held back would win at the same moment.
    if (this.#wasHeld) this.#since = now()
    this.#wasHeld = false
    const { hash: parent, timestamp } = chain.head
    const last = this.#draw
    if (last && last.parent !== parent) this.#finishLateDraw(last)
    const ticket = last?.parent === parent ? last.ticket : key.sign(chain.ticketRoot())
    const due = Math.max(timestamp, this.#since) + chain.waitMs(toHex(key.publicKey), ticket)
    this.#draw = { parent, ticket, due }
    this.#timer = setTimeout(() => this.#buildWhenDue(), this.#untilMs(due))
  }

  #untilMs(due: Millis): Millis {
    return Math.min(Math.max(0, due - this.#parts.now()), LONGEST_TIMER_MS)
  }

  /**
   * Builds when the wait is over. Blocks that wait to be executed come first, because one of them may be the new head.
   * An overloaded node would otherwise add more blocks, each on a head that the others have left.
   */
  async #buildWhenDue(): Promise<void> {
    const { chain, now, checkedHeight, settled } = this.#parts
    const draw = this.#draw
    await settled()
    if (draw === undefined || draw !== this.#draw || draw.parent !== chain.head.hash) return
    if (now() < draw.due) this.headMoved()
    else if (checkedHeight() <= chain.head.height + MAX_BEHIND) await this.#buildOnHead(draw)
    // The blocks of the better chain move the head when they arrive. If they never do, sync drops their branch.
    else this.#timer = setTimeout(() => this.#buildWhenDue(), chain.genesis.blockIntervalMs)
  }

  async #buildOnHead(draw: Draw): Promise<void> {
    const { chain, carriers, settled } = this.#parts
    if (carriers === undefined) return this.#build(draw)
    const body = await carriers()
    // Another block may have come first while the execution client worked.
    await settled()
    if (body && draw === this.#draw && draw.parent === chain.head.hash) this.#build(draw, () => body)
  }

  /**
   * Finishes a draw on the previous head if it is nearly over. In a DAG, the next block merges a block beside the head.
   */
  #finishLateDraw(draw: Draw): void {
    const { chain, now, settled } = this.#parts
    if (draw.due - now() > FINISHED_SHARE * chain.genesis.blockIntervalMs) return
    clearTimeout(this.#lateTimer)
    this.#late = draw
    this.#lateTimer = setTimeout(async () => {
      await settled()
      // A block that no other block could merge any more is not built.
      if (draw !== this.#late || !chain.mergeable(draw.parent)) return
      if (now() < draw.due) this.#finishLateDraw(draw)
      else this.#build(draw)
    }, this.#untilMs(draw.due))
  }

  /**
   * Builds, signs and delivers a block on the draw's parent, unless a fault forbids it or it would be our second there.
   */
  #build({ parent, ticket }: Draw, candidates = this.#parts.candidates): void {
    const { chain, key, now, deliver, mayProduce } = this.#parts
    this.#wasHeld = mayProduce?.((chain.get(parent)?.height ?? 0) + 1) === false
    if (this.#wasHeld || this.#builtOn.includes(parent)) return
    // Sync may bring a block that this validator made before it lost its data.
    const self = toHex(key.publicKey)
    if (chain.children(parent).some(child => chain.get(child)?.producer === self)) return
    this.#builtOn.push(parent)
    if (this.#builtOn.length > MAX_BUILT_ON) this.#builtOn.shift()
    const timestamp = now()
    const inTime = untilDeadline(candidates(), timestamp + FILLING_SHARE * chain.genesis.blockIntervalMs, now)
    const draft = chain.build({ parent, producer: key.publicKey, ticket, timestamp, candidates: inTime })
    const signature = key.sign(headerSigningRoot(draft.header, chain.domain))
    void deliver({ header: { message: draft.header, signature }, transactions: draft.transactions })
  }
}
