// The blocks of a run: by which node and between which times each was made, when each node received it, and its parent.

import type { BlockRef } from '../../api/observation.ts'
import type { RunRecord } from '../journal/record.ts'
import type { TimeSpan } from '../model/connectivity.ts'
import { heightAtDepth, highestHead, highestOf, type NodeChain } from '../model/convergence.ts'
import type { RunNode } from '../model/testnet-facts.ts'
import type { EventOf, RunRound } from './rounds.ts'
import { isWithin, lastIndexUpTo } from './spans.ts'

export interface BlockFacts {
  readonly hash: string
  readonly parent: string
  readonly height: number
  /** The most that a node reported: a client may show a block before it has its body. */
  readonly transactions: number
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

export function blockHistory(
  reports: readonly BlockReport[],
  rounds: readonly RunRound[],
  nodes: ReadonlyMap<string, RunNode>,
): BlockHistory {
  const parents = new Map(reports.map(({ event }) => [event.hash, event.parent]))
  const heights = new Map(reports.map(({ event }) => [event.hash, event.height]))
  const views = rounds.flatMap(round => round.views)
  const listings = new Map<string, Sighting>()
  // Most rounds show the same chain as the one before, as the same list.
  for (const [view] of Map.groupBy(views, ({ recent }) => recent).values())
    for (const [depth, hash] of view!.recent.entries()) {
      const [height, parent] = [heightAtDepth(view!, depth), view!.recent[depth + 1]]
      // An earlier list has shown the rest of this one.
      if (listings.has(hash) && heights.get(hash) === height && listings.has(view!.recent.at(-1)!)) break
      heights.set(hash, Math.max(height, heights.get(hash) ?? 0))
      if (parent !== undefined) parents.set(hash, parent)
      listings.getOrInsert(hash, view!)
    }
  const viewsOf = Map.groupBy(views, ({ name }) => name)
  const oldHeight = highestHead(rounds.find(round => round.views.length > 0))
  const makers = new Map([...nodes.values()].flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])))
  const known = new Map<string, BlockFacts>()
  for (const [hash, all] of Map.groupBy(reports, ({ event }) => event.hash)) {
    const own = all.find(({ event }) => event.from === 'self')
    const first = own ?? all.reduce((a, b) => (receivedAt(b) < receivedAt(a) ? b : a))
    const { parent, height, delayMs } = first.event
    const producer = all.find(({ event }) => event.producer)?.event.producer ?? ''
    const maker = own?.node ?? makers.get(producer) ?? nodes.get(producer)?.name
    const listing = listings.get(hash)
    const isListedFirst = !own && listing !== undefined && listing.seenAt < receivedAt(first)
    const [witness, seenAt] = isListedFirst ? [listing.name, listing.seenAt] : [first.node, receivedAt(first)]
    const lackedAt = (node: string): number =>
      height <= oldHeight ? Number.NEGATIVE_INFINITY : lastSeenBelow(viewsOf.get(node) ?? [], height, seenAt)
    const notBefore = own ? seenAt : Math.min(lackedAt(witness), lackedAt(maker ?? witness))
    const stampedAt = receivedAt(first) - delayMs
    const latestFirst = all.toSorted((a, b) => receivedAt(b) - receivedAt(a))
    const arrivals = new Map(latestFirst.map(report => [report.node, receivedAt(report)]))
    const transactions = Math.max(...all.map(({ event }) => event.transactions ?? 0))
    const madeAt = Math.min(seenAt, Math.max(notBefore, stampedAt))
    const times = { notBefore, seenAt, stampedAt, madeAt }
    known.set(hash, { hash, parent, height, transactions, maker, isSigned: !!(maker || producer), ...times, arrivals })
  }
  return { known, parents, heights }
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
  return keptBlocks(history).flatMap(({ parent, madeAt }) => {
    const [below, since] = [history.blocks.known.get(parent), latest]
    latest = Math.max(latest, madeAt)
    // Only its header dates a block from before the first samples.
    if (!below || !Number.isFinite(below.notBefore)) return []
    return isWithin([time], whole ? below.madeAt : madeAt) ? latest - Math.max(since, below.madeAt) : []
  })
}
