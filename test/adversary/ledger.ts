// The chain of one node: its blocks and votes, its head and its finalized block.
// Finality is that of Buterin and Griffith, "Casper the Friendly Finality Gadget", 2017: a quorum of the weight on a link
// between two checkpoints justifies both ends, and finalizes the lower one when the other is the next checkpoint.

import type { BlockRef, ValidatorSet } from '../../api/observing/observation.ts'
import type { FinalityKind } from '../../api/testnet/promises.ts'

export interface SimulatedBlock {
  readonly hash: string
  readonly height: number
  /**
   * This is the block as statuses and events name it. If the chain skips heights, its height here exceeds the number of
   * blocks below it.
   */
  readonly ref: BlockRef
  readonly parent: SimulatedBlock | null
  /** Index of the node that made it. */
  readonly producer: number
  readonly madeAt: number
  /** The time is that of the producer's clock, which a fault may skew. */
  readonly timestamp: number
  readonly transactions: number
  /** This is set only on a chain whose validators can change. */
  readonly validators?: ValidatorSet | undefined
  /** With instant finality, the keys of the validators whose signature it lacks. */
  readonly unsigned?: readonly string[] | undefined
  /** These are the hashes of this block and its ancestors, at most 64. `recentOf` fills them in. */
  recent?: string[]
}

export interface SimulatedVote {
  readonly by: number
  readonly weight: number
  readonly source: SimulatedBlock
  readonly target: SimulatedBlock
}

export interface SimulatedFinality {
  /** `reported` works as `checkpoints` does, but the record does not say so. */
  readonly kind: FinalityKind
  readonly interval: number
  /** Weight that makes a quorum. */
  readonly quorum: number
}

const MAX_RECENT = 64

export function ancestorAt(block: SimulatedBlock, height: number): SimulatedBlock {
  let at = block
  while (at.height > height) at = at.parent!
  return at
}

export const isSimulatedAncestor = (old: SimulatedBlock, block: SimulatedBlock): boolean =>
  old.height <= block.height && ancestorAt(block, old.height) === old

export function commonAncestor(a: SimulatedBlock, b: SimulatedBlock): SimulatedBlock {
  let x = ancestorAt(a, b.height)
  let y = ancestorAt(b, a.height)
  while (x !== y) {
    x = x.parent!
    y = y.parent!
  }
  return x
}

export function recentOf(block: SimulatedBlock): string[] {
  if (block.recent) return block.recent
  const hashes: string[] = []
  for (let at: SimulatedBlock | null = block; at && hashes.length < MAX_RECENT; at = at.parent) hashes.push(at.hash)
  block.recent = hashes
  return hashes
}

/** Prefers the longer chain; for equal heights, the same block on every node. */
const better = (a: SimulatedBlock, b: SimulatedBlock): boolean =>
  a.height > b.height || (a.height === b.height && a.hash < b.hash)

export class SimulatedLedger {
  readonly blocks: Set<SimulatedBlock>
  readonly votes = new Set<SimulatedVote>()
  head: SimulatedBlock
  finalized: SimulatedBlock
  /** The highest checkpoint known to be justified: only what descends from it can be the head. */
  justified: SimulatedBlock
  rules: SimulatedFinality
  readonly #proven: Set<SimulatedBlock>
  /** Weight of the votes by target and source. */
  readonly #weights = new Map<SimulatedBlock, Map<SimulatedBlock, number>>()

  /** `base`: the genesis, or the block from which a node continues. */
  constructor(base: SimulatedBlock, rules: SimulatedFinality) {
    this.blocks = new Set()
    for (let at: SimulatedBlock | null = base; at; at = at.parent) this.blocks.add(at)
    this.#proven = new Set([base])
    this.head = this.finalized = this.justified = base
    this.rules = rules
  }

  /** The parent must be known. */
  insert(block: SimulatedBlock): void {
    this.blocks.add(block)
    if (better(block, this.head) && isSimulatedAncestor(this.justified, block)) this.head = block
    if (this.rules.kind === 'instant') this.finalized = this.justified = this.head
    for (const [source, weight] of this.#weights.get(block) ?? []) this.#reached(source, block, weight)
  }

  count(vote: SimulatedVote): void {
    const { source, target, weight } = vote
    this.votes.add(vote)
    const sources = this.#weights.get(target) ?? new Map<SimulatedBlock, number>()
    this.#weights.set(target, sources)
    sources.set(source, (sources.get(source) ?? 0) + weight)
    if (this.blocks.has(target)) this.#reached(source, target, sources.get(source)!)
  }

  weightOf(source: SimulatedBlock, target: SimulatedBlock): number {
    return this.#weights.get(target)?.get(source) ?? 0
  }

  /** The checkpoint link for which an honest validator votes now; heights of sources and targets never decrease. */
  due(last: SimulatedVote | undefined): Pick<SimulatedVote, 'source' | 'target'> | undefined {
    if (this.rules.kind === 'none' || this.rules.kind === 'instant') return undefined
    const height = this.head.height - (this.head.height % this.rules.interval)
    if (height <= (last?.target.height ?? 0)) return undefined
    const target = ancestorAt(this.head, height)
    let source: SimulatedBlock | undefined
    for (const block of this.#proven)
      if (block.height < height && block.height > (source?.height ?? -1) && isSimulatedAncestor(block, target))
        source = block
    return source && source.height >= (last?.source.height ?? 0) ? { source, target } : undefined
  }

  #reached(source: SimulatedBlock, target: SimulatedBlock, weight: number): void {
    if (weight < this.rules.quorum || !isSimulatedAncestor(this.finalized, source)) return
    this.#proven.add(source).add(target)
    if (target.height === source.height + this.rules.interval) this.finalized = source
    for (const block of this.#proven)
      if (better(block, this.justified) && isSimulatedAncestor(this.finalized, block)) this.justified = block
    if (isSimulatedAncestor(this.justified, this.head)) return
    this.head = this.justified
    for (const block of this.blocks)
      if (better(block, this.head) && isSimulatedAncestor(this.justified, block)) this.head = block
  }
}
