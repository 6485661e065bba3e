// The blocks of a run: by which node and between which times each was made, when each node received it, and its parent.
// The sources are the nodes' `block` events and the rounds. A *round* is one sample of every node, and each sample
// lists the node's newest blocks. The *final chain* is the chain of the highest head at the end of the run.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRecord } from '../../journal/record.ts'
import { heightAtDepth, highestHead, highestOf, type NodeChain } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { RunNode } from '../../model/testnet-facts.ts'
import type { EventOf, RunRound } from '../rounds.ts'
import { isWithin, lastIndexUpTo } from '../spans.ts'

export interface BlockFacts {
  readonly hash: string
  readonly parent: string
  readonly height: number
  /** The highest number of transactions that a node reported. A client may show a block before it has its body. */
  readonly transactions: number
  /** Whether nodes have counted its transactions, and none has found any. */
  readonly isEmpty: boolean
  /** The node that made the block, or undefined if no event names a node of the testnet. */
  readonly maker: string | undefined
  /** Whether an event names a producer, which may be an attacker or a validator from outside. */
  readonly isSigned: boolean
  /** The block was made after this time, at which neither its maker nor the node that showed it first had it. */
  readonly notBefore: number
  /** The block was made before this time, at which a node first showed it. */
  readonly seenAt: number
  /** The time in its header. That may be the time of a template, of a slot or of a skewed clock. */
  readonly stampedAt: number
  /** An estimate for figures: the moment between `notBefore` and `seenAt` that is closest to `stampedAt`. */
  readonly madeAt: number
  /** When each node received it. */
  readonly arrivals: ReadonlyMap<string, number>
}

export interface BlockHistory {
  /** The blocks for which an event was recorded, by hash. */
  readonly known: ReadonlyMap<string, BlockFacts>
  /** The parent of each block by hash, from the events and from the chains that the samples list. */
  readonly parents: ReadonlyMap<string, string>
  /**
   * The height of each block by hash, from the same sources. If the sources disagree about a block, the highest height
   * counts, so that one answer that is too low does not look like a skipped height.
   */
  readonly heights: ReadonlyMap<string, number>
}

type BlockReport = { readonly node: string; readonly event: EventOf<'block'> }
/** A node's chain as one sample showed it. */
type Sighting = NodeChain & { readonly seenAt: number }

const receivedAt = ({ event }: BlockReport): number => event.receivedAt ?? event.at

/**
 * Collects the blocks as events and rounds arrive. It derives the facts of a block again only when the new data can
 * change them.
 */
export class BlockLog {
  readonly history = {
    known: new Map<string, BlockFacts>(),
    parents: new Map<string, string>(),
    heights: new Map<string, number>(),
  }
  /** The name of each node, by every name, peer id or key that an event may give as the producer. */
  readonly #makers: ReadonlyMap<string, string>
  readonly #reports = new Map<string, BlockReport[]>()
  /** What the chains of the samples say about each block. `first` is the chain that listed the block first. */
  readonly #listings = new Map<string, { readonly first: Sighting; height: number; parent?: string | undefined }>()
  readonly #sightingsByNode = new Map<string, Sighting[]>()
  /** The highest head in the first round with answers. Blocks up to this height were made before the samples began. */
  #initialHeight: number | undefined

  constructor(nodes: readonly RunNode[]) {
    const by = (field: 'name' | 'peerId' | 'validator') =>
      nodes.flatMap(node => (node[field] ? [[node[field], node.name] as const] : []))
    this.#makers = new Map([...by('name'), ...by('peerId'), ...by('validator')])
  }

  /** Adds new events and rounds, and updates `history` in place. */
  add(reports: readonly BlockReport[], rounds: readonly RunRound[]): void {
    const { known, parents, heights } = this.history
    const changed = new Set(reports.map(({ event }) => event.hash))
    for (const report of reports) this.#reports.getOrInsert(report.event.hash, []).push(report)
    let earliest = Number.POSITIVE_INFINITY
    for (const round of rounds)
      for (const view of round.views) {
        this.#initialHeight ??= highestHead(round)
        const sightings = this.#sightingsByNode.getOrInsert(view.name, [])
        // Most rounds show the same chain as the one before. `recent` is then the same array, and need not be read.
        if (sightings.at(-1)?.recent !== view.recent) for (const hash of this.#addListedBlocks(view)) changed.add(hash)
        // A sidecar states how old its answer is, so a new sample may be dated before the previous one. It is inserted
        // by its time, because `lastSeenBelow` does a binary search.
        sightings.splice(sightings.findLastIndex(({ seenAt }) => seenAt <= view.seenAt) + 1, 0, view)
        earliest = Math.min(earliest, view.seenAt)
      }
    // `notBefore` depends on the samples up to a block's `seenAt`, so a new sample before that time can change it.
    for (const { hash, seenAt } of known.values()) if (seenAt >= earliest) changed.add(hash)
    for (const hash of changed) {
      const all = this.#reports.get(hash)
      const listing = this.#listings.get(hash)
      const reported = all?.at(-1)?.event
      const parent = listing?.parent ?? reported?.parent
      if (parent !== undefined) parents.set(hash, parent)
      heights.set(hash, Math.max(listing?.height ?? 0, reported?.height ?? 0))
      if (all) known.set(hash, this.#deriveFacts(hash, all, listing?.first))
    }
  }

  /** Notes the blocks of a chain, and yields their hashes. */
  *#addListedBlocks(view: Sighting): Generator<string> {
    for (const [depth, hash] of view.recent.entries()) {
      const height = heightAtDepth(view, depth)
      // If this block and the oldest one are both known, the blocks between them are assumed to be known too.
      const oldest = required(view.recent.at(-1), 'the oldest block of node', view.name)
      if (this.#listings.get(hash)?.height === height && this.#listings.has(oldest)) return
      const listing = this.#listings.getOrInsert(hash, { first: view, height })
      listing.height = Math.max(height, listing.height)
      listing.parent = view.recent[depth + 1] ?? listing.parent
      yield hash
    }
  }

  /** Computes the facts of a block from all events about it, and from the first sample that listed it. */
  #deriveFacts(hash: string, all: readonly BlockReport[], listing: Sighting | undefined): BlockFacts {
    // A node reports a block that it has made with the sender `self`. That event gives the exact time of the block.
    const ofMaker = all.find(({ event }) => event.from === 'self')
    const first = ofMaker ?? all.reduce((a, b) => (receivedAt(b) < receivedAt(a) ? b : a))
    const { parent, height, delayMs } = first.event
    const producer = all.find(({ event }) => event.producer)?.event.producer ?? ''
    const maker = ofMaker?.node ?? this.#makers.get(producer)
    const isListedFirst = !ofMaker && listing !== undefined && listing.seenAt < receivedAt(first)
    const [firstNode, seenAt] = isListedFirst ? [listing.name, listing.seenAt] : [first.node, receivedAt(first)]
    // Returns when the node was last seen without the block. No sample shows that for a block from before the samples.
    const lackedAt = (node: string): number =>
      height <= (this.#initialHeight ?? 0)
        ? Number.NEGATIVE_INFINITY
        : lastSeenBelow(this.#sightingsByNode.get(node) ?? [], height, seenAt)
    const notBefore = ofMaker ? seenAt : Math.min(lackedAt(firstNode), lackedAt(maker ?? firstNode))
    // `delayMs` is the age that the block had on arrival, according to its header.
    const stampedAt = receivedAt(first) - delayMs
    // A node may report a block twice. The map keeps the last entry of each node, which is then its earliest arrival.
    const latestFirst = all.toSorted((a, b) => receivedAt(b) - receivedAt(a))
    const arrivals = new Map(latestFirst.map(report => [report.node, receivedAt(report)]))
    const transactions = Math.max(...all.map(({ event }) => event.transactions ?? 0))
    const madeAt = Math.min(seenAt, Math.max(notBefore, stampedAt))
    const times = { notBefore, seenAt, stampedAt, madeAt }
    const isEmpty = transactions === 0 && all.some(({ event }) => event.transactions === 0)
    return { hash, parent, height, transactions, isEmpty, maker, isSigned: !!(maker || producer), ...times, arrivals }
  }
}

/** Returns the last time before `until` at which a node's head was below a height. */
function lastSeenBelow(views: readonly Sighting[], height: number, until: number): number {
  let index = lastIndexUpTo(views, ({ seenAt }) => seenAt, until)
  while (index >= 0 && required(views[index], 'sighting', index).height >= height) index--
  return views[index]?.seenAt ?? Number.NEGATIVE_INFINITY
}

/**
 * Returns the time after which a block was certainly made. A client may show a block only seconds after it has voted
 * for the next one, so the time in the header counts where that is earlier.
 */
export const madeAfter = (block: BlockFacts | undefined): number =>
  block ? Math.min(block.notBefore, block.stampedAt) : Number.NEGATIVE_INFINITY

/**
 * Returns the time after which a block was proposed and voted for. With instant finality that is after its parent was
 * made, because a block appears only when its votes are complete.
 */
export function proposedAfter({ blocks, record }: Pick<SeenChain, 'blocks' | 'record'>, block: BlockFacts): number {
  return record.testnet.finality === 'instant' ? madeAfter(blocks.known.get(block.parent)) : block.notBefore
}

/** The part of a run's history that the questions about blocks need. */
interface SeenChain {
  readonly record: RunRecord
  readonly blocks: BlockHistory
  readonly finalChain: ReadonlyMap<number, string>
}

/** Returns the blocks of the final chain for which an event was recorded, oldest first. */
export const keptBlocks = ({ blocks, finalChain }: Pick<SeenChain, 'blocks' | 'finalChain'>): BlockFacts[] =>
  [...finalChain.values()].flatMap(hash => blocks.known.get(hash) ?? []).reverse()

/**
 * Returns the recorded parent of a block. If the parent's height is not recorded, it is assumed to be directly below.
 */
export function parentOf({ parents, heights }: BlockHistory, { hash, height }: BlockRef): BlockRef | undefined {
  const parent = parents.get(hash)
  if (parent === undefined) return undefined
  return { hash: parent, height: Math.min(heights.get(parent) ?? height, height - 1) }
}

/** Returns a block and its recorded ancestors, newest first, down to the first one at or below the height `lowest`. */
export function ancestry({ blocks }: Pick<SeenChain, 'blocks'>, { hash, height }: BlockRef, lowest = 0): BlockRef[] {
  const chain: BlockRef[] = []
  for (let next: BlockRef | undefined = { hash, height }; next; next = parentOf(blocks, next)) {
    chain.push(next)
    if (next.height <= lowest) break
  }
  return chain
}

/**
 * Returns the hash of a block's ancestor at a height, or of the one below if the chain skips that height. Returns
 * undefined if the record does not reach back that far.
 */
export function ancestorAt(history: { readonly blocks: BlockHistory }, block: BlockRef, height: number) {
  const oldest = required(ancestry(history, block, height).at(-1), 'block', block.hash)
  return oldest.height <= height ? oldest.hash : undefined
}

export const headOfChain = ({ height, recent: [hash = ''] }: NodeChain): BlockRef => ({ hash, height })

/** Returns the chain of the highest head in the last answers, by height. */
export function lastChain(blocks: BlockHistory, rounds: readonly RunRound[]): ReadonlyMap<number, string> {
  const last = rounds.findLast(({ views }) => views.length > 0)
  return new Map(
    last && ancestry({ blocks }, headOfChain(highestOf(last.views))).map(({ hash, height }) => [height, hash]),
  )
}

/**
 * Returns a function that says whether a height lies within the recorded part of the chain. Skipped heights count too.
 */
export function recordedHeights(chain: ReadonlyMap<number, string>): (height: number) => boolean {
  const heights = [...chain.keys()]
  const [highest = -Infinity] = heights
  const lowest = heights.at(-1)
  return height => lowest !== undefined && height <= highest && height >= lowest
}

/**
 * Returns the milliseconds since its parent for each block of the final chain that was made in `time`. With `whole`,
 * the parent must have been made in `time` instead, which leaves out the gap that began before `time`.
 */
export function blockGaps(history: SeenChain, time: TimeSpan, whole?: 'whole'): number[] {
  // The estimated time of a block may lie before that of its parent. That must not make the next gap longer.
  let latest = Number.NEGATIVE_INFINITY
  return keptBlocks(history).flatMap(({ parent, madeAt, notBefore }) => {
    // No sample shows a node without this block, so it may be older than the run. If its header has no time, `madeAt`
    // is when some node synced it, which may be late in the run and would spoil `latest`.
    if (!Number.isFinite(notBefore)) return []
    const below = history.blocks.known.get(parent)
    const since = latest
    latest = Math.max(latest, madeAt)
    // For the same reason, the gap is skipped if the parent is such a block.
    if (!below || !Number.isFinite(below.notBefore)) return []
    return isWithin([time], whole ? below.madeAt : madeAt) ? latest - Math.max(since, below.madeAt) : []
  })
}
