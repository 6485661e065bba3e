// Chooses the written keys that a node reads back during the run. Pure.
//
// The wallet's own keys are read again and again anyway. Any other key is read once its write is so old that the node
// must show it. The first node reads up to `VISIT.keys` such keys in a visit, and the other nodes repeat those reads as
// far as their share allows.
//
// A *key* is an entry of the chain's state, such as a balance. A *visit* is one round of queries to a node (reader.ts).

import { hashKey } from '../../api/values/hash.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { type Rng, sample } from '../../foundation/math/random.ts'
import { CLOCK_MS, POLL_MS } from '../history/constants.ts'
import { heightAtDepth } from '../model/chain/convergence.ts'
import type { BlockReader, FollowedBlock, ReadNode } from './block-reader.ts'

/** The judge takes it as certain that a node has a head once the node has shown it for this long. */
const SHOWN_MS = POLL_MS + CLOCK_MS
const MAX_TRANSACTIONS = 50_000
/** One visit looks at this many blocks, and reads at most this many keys that no other node has read. */
const VISIT = { blocks: 256, keys: 256 }
/** If there are too many keys to read all at every node, each node repeats this many divided by the number of nodes. */
const REPEATED_KEYS = 64

export interface ReadBackParts {
  readonly blocks: BlockReader
  readonly now: () => number
  readonly rng: Rng
  /** This many nodes are read. */
  readonly nodes: number
  /** This is `promises.readLag` of the chain. */
  readonly readLag: number
}

interface NodeProgress {
  readonly done: WeakSet<FollowedBlock>
  /** This is the newest block whose state the node had to serve at an earlier visit. */
  readonly height: number
  readonly at: number
}

export class KeyReadBack {
  readonly #parts: ReadBackParts
  /** Holds the keys that each transaction writes, by the `hashKey` of its id. */
  readonly #keys = new Map<string, readonly string[]>()
  /** Some node has answered for the keys of these blocks. */
  readonly #answered = new WeakSet<FollowedBlock>()
  readonly #progress = new Map<string, NodeProgress>()

  constructor(parts: ReadBackParts) {
    this.#parts = parts
  }

  /** Notes the keys of these transactions, except for the wallet's `own`. */
  noteSent(sent: readonly SentTransaction[], own: ReadonlySet<string>): void {
    for (const { id, changes = [] } of sent) {
      const keys = changes.map(({ key }) => key).filter(key => !own.has(key))
      if (id !== undefined && keys.length > 0) this.#keys.set(hashKey(id), keys)
    }
    dropOldest(this.#keys, MAX_TRANSACTIONS)
  }

  /** Lets the node read the keys that are due. `read` returns whether it has answered for all of them. */
  async visit(node: ReadNode, read: (keys: ReadonlySet<string>) => Promise<boolean>): Promise<void> {
    const { rng, nodes } = this.#parts
    const due = this.#takeDue(node)
    const { first = [], repeated = [] } = Object.groupBy(due, block =>
      this.#answered.has(block) ? 'repeated' : 'first',
    )
    const again = this.#keysOf(repeated)
    const isAffordable = again.length * nodes <= VISIT.keys
    const keys = new Set([
      ...sample(this.#keysOf(first), VISIT.keys, rng),
      ...(isAffordable ? again : sample(again, Math.ceil(REPEATED_KEYS / nodes), rng)),
    ])
    if (keys.size > 0 && (await read(keys))) for (const block of first) this.#answered.add(block)
  }

  /**
   * Returns the blocks whose writes the node must show by now, and that were not returned for it before. These are the
   * blocks that were at least `readLag` below its head at an earlier visit, at least `SHOWN_MS` ago.
   */
  #takeDue({ name, chain }: ReadNode): FollowedBlock[] {
    const { blocks, now, readLag } = this.#parts
    const before = this.#progress.get(name) ?? { done: new WeakSet(), height: 0, at: Number.NEGATIVE_INFINITY }
    if (this.#keys.size === 0 || now() - before.at < SHOWN_MS) return []
    const { done, height } = before
    this.#progress.set(name, { done, height: heightAtDepth(chain, readLag), at: now() })
    const newest = blocks.blocksOf(chain).take(VISIT.blocks)
    const due = newest.filter(block => block.height <= height && block.executions && !done.has(block)).toArray()
    for (const block of due) done.add(block)
    return due
  }

  /** Returns the keys that the workload's transactions in these blocks have written. */
  #keysOf(blocks: readonly FollowedBlock[]): string[] {
    const executions = blocks.flatMap(({ executions = [] }) => executions)
    return [...new Set(executions.flatMap(({ id }) => this.#keys.get(hashKey(id)) ?? []))]
  }
}
