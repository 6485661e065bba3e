// SyncDAG, as a pure state machine: it requests the ancestors of announced blocks from one peer until they reach the
// DAG that we have. One such search is a *pass*, and a *summary* is a block's hash, parents and height. Every summary
// is checked as it arrives, so a stream that leads nowhere has a bounded cost. Source: CasperLabs' specification,
// "Syncing the DAG". The checks have the order of its synchronizer.
import type { Hash } from '../../chain/index.ts'
import { type AncestorRequest, MAX_ANCESTORS } from './ancestors.ts'
import type { BlockSummary } from './summary.ts'

/**
 * The steps that one request asks for. A node that is a few blocks behind needs one round trip, and a false lead costs
 * no more than this.
 */
export const REQUEST_DEPTH = 100
/**
 * The most summaries in one pass. A longer gap is synced from the other end, in height ranges
 * (stacks/kademlia/sync/range-sync.ts).
 */
export const MAX_SUMMARIES = 4_096
/** The most missing parents that one request names. */
export const MAX_TARGETS = 256
/** A pass with no more summaries than this is never refused as too wide. */
const MIN_COUNT_TO_CHECK_WIDTH = 100
/** Honest producers that equivocate or are merged late make a DAG somewhat wider than one block each. */
const WIDTH_TOLERANCE = 1.33

export type SyncDagFault =
  /** The summary was not requested, or it came before. */
  | 'unreachable'
  | 'repeated'
  /** The block is not below its children, or not right below the one that selected it. */
  | 'wrong-height'
  /** More blocks at the same heights than there are producers: a DAG that branches without end. */
  | 'too-wide'
  /** The gap is longer than one pass may hold. */
  | 'too-long'
  /** The peer did not send what it had announced. */
  | 'incomplete'
  /** More summaries than one answer may have. */
  | 'endless'
  /** The branch leaves ours below the finalized block: an old one, which its peer has not dropped yet. */
  | 'stale'

export type SyncDagEvent<Summary> =
  | { readonly kind: 'summary'; readonly summary: Summary }
  /** The answer to the last request is complete. */
  | { readonly kind: 'end' }

export type SyncDagEffect<Summary> =
  | ({ readonly kind: 'request' } & AncestorRequest)
  /** New blocks, parents before children. */
  | { readonly kind: 'connected'; readonly summaries: readonly Summary[] }
  | { readonly kind: 'refused'; readonly fault: SyncDagFault }

export interface SyncDagInit {
  /** Announced blocks that we lack. */
  readonly targets: readonly Hash[]
  /** The blocks at which the peer may stop. */
  readonly known: readonly Hash[]
  readonly has: (hash: Hash) => boolean
  /** Returns the height of a block that we have. */
  readonly heightOf: (hash: Hash) => number | undefined
  /** The most blocks that an honest network makes at one height, which is one for each producer. */
  readonly width: number
  /** Returns the height of the finalized block, at or below which no new block can come. It may rise during a pass. */
  readonly finalized: () => number
}

export class SyncDag<Summary extends BlockSummary> {
  readonly #init: SyncDagInit
  readonly #summaries = new Map<Hash, Summary>()
  readonly #heights = new Set<number>()
  /** Blocks that may come next, with the height they must be below: requested ones, and parents of those that came. */
  readonly #expected = new Map<Hash, number>()
  /** Heights of selected parents that have not come, derived from their children. */
  readonly #selected = new Map<Hash, number>()
  /** Parents of all summaries of the present answer: the peer may send them, whether we need them or not. */
  readonly #reachable = new Set<Hash>()
  #asked: readonly Hash[] = []
  /** Summaries of the present answer, including those of blocks that we have. */
  #arrived = 0
  #ended = false

  constructor(init: SyncDagInit) {
    this.#init = init
    for (const hash of init.targets) if (!init.has(hash)) this.#expected.set(hash, Number.POSITIVE_INFINITY)
  }

  start(): SyncDagEffect<Summary> {
    return this.#next()
  }

  /** Applies an event. Returns undefined while the answer continues. `connected` or `refused` is the last effect. */
  step(event: SyncDagEvent<Summary>): SyncDagEffect<Summary> | undefined {
    if (this.#ended) return undefined
    if (event.kind === 'summary') {
      const refused = this.#addSummary(event.summary)
      // An answer that goes on below our own blocks has nothing new. One that ends there is read to its end: Node
      // closes connections on which too many answers are broken off.
      const isBelow = this.#expected.size === 0 && this.#init.has(event.summary.hash)
      return refused ?? (isBelow ? this.#next() : undefined)
    }
    // Targets come first in an answer, so even one that was cut short has them.
    if (this.#asked.some(hash => this.#lacks(hash))) return this.#refuse('incomplete')
    return this.#next()
  }

  /** Checks one summary, stores it, and expects its missing parents next. Returns a refusal if it breaks a rule. */
  #addSummary(summary: Summary): SyncDagEffect<Summary> | undefined {
    const { hash, height, parents } = summary
    if (++this.#arrived > MAX_ANCESTORS) return this.#refuse('endless')
    const isReachable = this.#reachable.has(hash)
    for (const parent of parents) this.#reachable.add(parent)
    // The peer cannot know where our DAG ends: blocks that we have are skipped.
    if (this.#init.has(hash)) return undefined
    if (this.#summaries.has(hash)) return this.#refuse('repeated')
    const below = this.#expected.get(hash)
    // We had this block or its child when the child arrived. Finality has pruned it since, or its download was dropped.
    if (below === undefined) return isReachable ? undefined : this.#refuse('unreachable')
    if (height >= below || height !== (this.#selected.get(hash) ?? height)) return this.#refuse('wrong-height')
    if (height <= this.#init.finalized()) return this.#refuse('stale')
    if (this.#summaries.size === MAX_SUMMARIES) return this.#refuse('too-long')
    if (!this.#isAboveSelected(summary)) return this.#refuse('wrong-height')
    this.#expected.delete(hash)
    this.#selected.delete(hash)
    this.#summaries.set(hash, summary)
    this.#heights.add(height)
    if (this.#tooWide()) return this.#refuse('too-wide')
    for (const parent of parents) {
      const known = this.#summaries.get(parent)
      if (known !== undefined && known.height >= height) return this.#refuse('wrong-height')
      if (known !== undefined || this.#init.has(parent)) continue
      this.#expected.set(parent, Math.min(height, this.#expected.get(parent) ?? height))
    }
    return undefined
  }

  /** A block is one higher than the first of its parents: a peer cannot claim a height without the blocks below. */
  #isAboveSelected({ height, parents }: Summary): boolean {
    const [selected] = parents
    if (selected === undefined) return false
    const known = this.#summaries.get(selected)?.height ?? this.#init.heightOf(selected) ?? this.#selected.get(selected)
    if (known === undefined) this.#selected.set(selected, height - 1)
    return known === undefined || known === height - 1
  }

  #lacks(hash: Hash): boolean {
    return !this.#summaries.has(hash) && !this.#init.has(hash)
  }

  #tooWide(): boolean {
    const count = this.#summaries.size
    return count > MIN_COUNT_TO_CHECK_WIDTH && count > this.#init.width * this.#heights.size * WIDTH_TOLERANCE
  }

  /** Returns the request for the blocks that are still missing, or `connected` if there are none. */
  #next(): SyncDagEffect<Summary> {
    // The chain may have received some of the blocks in another way since.
    const missing = [...this.#expected.keys()].filter(hash => this.#lacks(hash))
    if (missing.length === 0) {
      this.#ended = true
      const summaries = [...this.#summaries.values()].filter(({ hash }) => !this.#init.has(hash))
      return { kind: 'connected', summaries: summaries.sort((a, b) => a.height - b.height) }
    }
    this.#asked = missing.slice(0, MAX_TARGETS)
    this.#arrived = 0
    this.#reachable.clear()
    return { kind: 'request', targets: this.#asked, known: this.#init.known, maxDepth: REQUEST_DEPTH }
  }

  #refuse(fault: SyncDagFault): SyncDagEffect<Summary> {
    this.#ended = true
    this.#summaries.clear()
    this.#expected.clear()
    this.#selected.clear()
    return { kind: 'refused', fault }
  }
}
