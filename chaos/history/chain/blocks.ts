// The blocks of a run: by which node and between which times each was made, when each node received it, and its parent.

import type { BlockRef } from '../../../api/observing/observation.ts'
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
  /** The most that a node reported: a client may show a block before it has its body. */
  readonly transactions: number
  /** Whether its transactions were counted, and no node has found any. */
  readonly isEmpty: boolean
  /** Node that made it; undefined when no event names one of the testnet. */
  readonly maker: string | undefined
  /** Whether an event names a producer, which may be an attacker or a validator from outside. */
  readonly isSigned: boolean
  /** It was made after this time, at which its maker and the node that showed it first did not have it yet. */
  readonly notBefore: number
  /** It was made before this time, at which a node first showed it. */
  readonly seenAt: number
  /** The time in its header. That may be the time of a template, of a slot or of a skewed clock. */
  readonly stampedAt: number
  /** An estimate for figures: the moment between `notBefore` and `seenAt` that is closest to `stampedAt`. */
  readonly madeAt: number
  /** When each node received it. */
  readonly arrivals: ReadonlyMap<string, number>
}

export interface BlockHistory {
  /** Blocks of which an event was recorded, by hash. */
  readonly known: ReadonlyMap<string, BlockFacts>
  /** Parent by hash, by the events and by the chains that the samples list. */
  readonly parents: ReadonlyMap<string, string>
  /** Height by hash, from the same sources. Where they differ it is the highest, so that one wrong answer makes no gap. */
  readonly heights: ReadonlyMap<string, number>
}

type BlockReport = { readonly node: string; readonly event: EventOf<'block'> }
type Sighting = NodeChain & { readonly seenAt: number }

const receivedAt = ({ event }: BlockReport): number => event.receivedAt ?? event.at

/** Collects the blocks as reports and rounds come. It derives the facts of a block again only when these can change them. */
export class BlockLog {
  readonly history = {
    known: new Map<string, BlockFacts>(),
    parents: new Map<string, string>(),
    heights: new Map<string, number>(),
  }
  /** The names of the nodes, by all that an event may give as the producer. */
  readonly #makers: ReadonlyMap<string, string>
  readonly #reports = new Map<string, BlockReport[]>()
  /** What the chains of the samples say about a block. `first` is the one that listed it first. */
  readonly #listings = new Map<string, { readonly first: Sighting; height: number; parent?: string | undefined }>()
  readonly #views = new Map<string, Sighting[]>()
  /** The highest head of the first answers. */
  #oldHeight: number | undefined

  constructor(nodes: readonly RunNode[]) {
    const by = (field: 'name' | 'peerId' | 'validator') =>
      nodes.flatMap(node => (node[field] ? [[node[field], node.name] as const] : []))
    this.#makers = new Map([...by('name'), ...by('peerId'), ...by('validator')])
  }

  add(reports: readonly BlockReport[], rounds: readonly RunRound[]): void {
    const { known, parents, heights } = this.history
    const changed = new Set(reports.map(({ event }) => event.hash))
    for (const report of reports) this.#reports.getOrInsert(report.event.hash, []).push(report)
    let earliest = Number.POSITIVE_INFINITY
    for (const round of rounds)
      for (const view of round.views) {
        this.#oldHeight ??= highestHead(round)
        const own = this.#views.getOrInsert(view.name, [])
        // Most rounds show the same chain as the one before, as the same list.
        if (own.at(-1)?.recent !== view.recent) for (const hash of this.#list(view)) changed.add(hash)
        // The age of an answer may date it before the previous one, and a search by time needs them in order.
        own.splice(own.findLastIndex(({ seenAt }) => seenAt <= view.seenAt) + 1, 0, view)
        earliest = Math.min(earliest, view.seenAt)
      }
    for (const { hash, seenAt } of known.values()) if (seenAt >= earliest) changed.add(hash)
    for (const hash of changed) {
      const all = this.#reports.get(hash)
      const listing = this.#listings.get(hash)
      const reported = all?.at(-1)?.event
      const parent = listing?.parent ?? reported?.parent
      if (parent !== undefined) parents.set(hash, parent)
      heights.set(hash, Math.max(listing?.height ?? 0, reported?.height ?? 0))
      if (all) known.set(hash, this.#derive(hash, all, listing?.first))
    }
  }

  /** Notes the blocks of a chain, and yields their hashes. */
  *#list(view: Sighting): Generator<string> {
    for (const [depth, hash] of view.recent.entries()) {
      const height = heightAtDepth(view, depth)
      // An earlier list has shown the rest of this one.
      if (this.#listings.get(hash)?.height === height && this.#listings.has(view.recent.at(-1)!)) return
      const listing = this.#listings.getOrInsert(hash, { first: view, height })
      listing.height = Math.max(height, listing.height)
      listing.parent = view.recent[depth + 1] ?? listing.parent
      yield hash
    }
  }

  #derive(hash: string, all: readonly BlockReport[], listing: Sighting | undefined): BlockFacts {
    const own = all.find(({ event }) => event.from === 'self')
    const first = own ?? all.reduce((a, b) => (receivedAt(b) < receivedAt(a) ? b : a))
    const { parent, height, delayMs } = first.event
    const producer = all.find(({ event }) => event.producer)?.event.producer ?? ''
    const maker = own?.node ?? this.#makers.get(producer)
    const isListedFirst = !own && listing !== undefined && listing.seenAt < receivedAt(first)
    const [witness, seenAt] = isListedFirst ? [listing.name, listing.seenAt] : [first.node, receivedAt(first)]
    const lackedAt = (node: string): number =>
      height <= (this.#oldHeight ?? 0)
        ? Number.NEGATIVE_INFINITY
        : lastSeenBelow(this.#views.get(node) ?? [], height, seenAt)
    const notBefore = own ? seenAt : Math.min(lackedAt(witness), lackedAt(maker ?? witness))
    const stampedAt = receivedAt(first) - delayMs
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
  while (index >= 0 && views[index]!.height >= height) index--
  return views[index]?.seenAt ?? Number.NEGATIVE_INFINITY
}

/**
 * Returns the time after which a block was certainly made. A client may show a block only seconds after it has voted for the next
 * one, so the time in the header counts where that is earlier.
 */
export const madeAfter = (block: BlockFacts | undefined): number =>
  block ? Math.min(block.notBefore, block.stampedAt) : Number.NEGATIVE_INFINITY

/**
 * Returns the time after which a block was proposed and voted for. With instant finality that is after its parent was made, because
 * a block appears only when its votes are complete.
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

/** Returns the blocks of the final chain of which an event was recorded, oldest first. */
export const keptBlocks = ({ blocks, finalChain }: Pick<SeenChain, 'blocks' | 'finalChain'>): BlockFacts[] =>
  [...finalChain.values()].flatMap(hash => blocks.known.get(hash) ?? []).reverse()

/** Returns the recorded parent of a block. One whose height is not recorded is taken to be right below. */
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

/** Returns the ancestor of a block at a height, or in a gap the one below; undefined when the record does not reach back to it. */
export function ancestorAt(history: { readonly blocks: BlockHistory }, block: BlockRef, height: number) {
  const oldest = ancestry(history, block, height).at(-1)!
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

/** Returns a test of whether the chain is recorded at a height, which may be one of its gaps. */
export function recordedHeights(chain: ReadonlyMap<number, string>): (height: number) => boolean {
  const heights = [...chain.keys()]
  return height => heights.length > 0 && height <= heights[0]! && height >= heights.at(-1)!
}

/** Returns the time from each block of the final chain in a span back to its parent. With `whole`, the parent must be in the span too. */
export function blockGaps(history: SeenChain, time: TimeSpan, whole?: 'whole'): number[] {
  // An estimate may lie before that of the parent. It must not make the next gap longer.
  let latest = Number.NEGATIVE_INFINITY
  return keptBlocks(history).flatMap(({ parent, madeAt, notBefore }) => {
    // An old block without a time is dated by when a node synced it, which may be late in the run.
    if (!Number.isFinite(notBefore)) return []
    const below = history.blocks.known.get(parent)
    const since = latest
    latest = Math.max(latest, madeAt)
    // Only its header dates a block from before the first samples.
    if (!below || !Number.isFinite(below.notBefore)) return []
    return isWithin([time], whole ? below.madeAt : madeAt) ? latest - Math.max(since, below.madeAt) : []
  })
}
