// The blocks of a run: when and by which node each was made, when each node received it, and its parent. All times are when
// something happened, not when a node reported it.
import type { BlockRef } from '../../api/observation.ts'
import { heightAtDepth, type NodeChain } from '../convergence.ts'
import type { RunNode } from '../record.ts'
import type { EventOf, RunRound } from './rounds.ts'

interface Arrival {
  readonly node: string
  readonly receivedAt: number
  /** How often the node reported the import. */
  times: number
}

export interface BlockFacts {
  readonly hash: string
  readonly parent: string
  readonly height: number
  /** The most that a node reported: a client may show a block before it has its body. */
  transactions: number
  /** Node that made it; undefined when no event names one of the testnet. */
  maker: string | undefined
  /** The time of its production, on the clock that dates events. */
  madeAt: number
  /** False when events contain only the time of its import: it was made earlier. */
  isDated: boolean
  readonly arrivals: Map<string, Arrival>
}

export interface BlockHistory {
  /** Blocks of which an event was recorded, by hash. */
  readonly known: ReadonlyMap<string, BlockFacts>
  /** Parent by hash, by the events and by the chains that the samples list. */
  readonly parents: ReadonlyMap<string, string>
  /** Height by hash, from the same sources. Where they differ it is the highest, so that one wrong answer makes no gap. */
  readonly heights: ReadonlyMap<string, number>
}

/** Clocks of machines differ by less than this. */
export const CLOCK_MS = 250
/** A block is in the record within this time. */
export const REPORTED_MS = 2_000

/** Whether a block was made after `at`; null when the two are too close to say. */
export function madeAfter({ madeAt }: BlockFacts, at: number, marginMs = CLOCK_MS): boolean | null {
  return Math.abs(madeAt - at) <= marginMs ? null : madeAt > at
}

/**
 * When the block below was made; -Infinity when that is not recorded. With instant finality a block is proposed and voted for
 * after that, but made only when the votes are complete.
 */
export const belowMadeAt = ({ known }: Pick<BlockHistory, 'known'>, { parent }: BlockFacts): number =>
  known.get(parent)?.madeAt ?? Number.NEGATIVE_INFINITY

export function blockHistory(
  events: readonly { readonly node: string; readonly event: EventOf<'block'> }[],
  rounds: readonly RunRound[],
  nodes: ReadonlyMap<string, RunNode>,
): BlockHistory {
  const known = new Map<string, BlockFacts>()
  const makers = new Map([...nodes.values()].flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])))
  for (const { node, event } of events) {
    const { hash, parent, height, producer, from, transactions = 0 } = event
    let block = known.get(hash)
    if (!block) {
      const maker = makers.get(producer) ?? nodes.get(producer)?.name
      block = {
        hash,
        parent,
        height,
        transactions,
        maker,
        madeAt: Number.POSITIVE_INFINITY,
        isDated: false,
        arrivals: new Map(),
      }
      known.set(hash, block)
    }
    if (from === 'self') block.maker = node
    block.transactions = Math.max(block.transactions, transactions)
  }
  for (const { node, event } of events) {
    const block = known.get(event.hash)!
    // The timestamp of a block may come from a skewed clock; the maker's own event does not.
    const receivedAt = event.receivedAt ?? event.at
    // With a clock that is ahead, a block has a time after its receipt.
    const madeAt = event.from === 'self' ? receivedAt : receivedAt - Math.max(0, event.delayMs)
    const byMaker = block.arrivals.has(block.maker ?? '')
    block.isDated ||= event.from === 'self' || event.receivedAt !== undefined
    if (event.from === 'self') block.madeAt = madeAt
    else if (!byMaker) block.madeAt = Math.min(block.madeAt, madeAt)
    const arrival = block.arrivals.get(node)
    if (arrival) arrival.times++
    else block.arrivals.set(node, { node, receivedAt: event.receivedAt ?? event.at, times: 1 })
  }
  // Where an event has only the time of the import, the time of receipt follows from the delay.
  for (const { node, event } of events) {
    if (event.receivedAt !== undefined || event.from === 'self') continue
    const block = known.get(event.hash)!
    const receivedAt = Math.min(event.at, block.madeAt + event.delayMs)
    const arrival = block.arrivals.get(node)!
    block.arrivals.set(node, { ...arrival, receivedAt: Math.min(arrival.receivedAt, receivedAt) })
  }
  return { known, ...linksOf(known, rounds) }
}

function linksOf(known: ReadonlyMap<string, BlockFacts>, rounds: readonly RunRound[]): Omit<BlockHistory, 'known'> {
  const heights = new Map([...known.values()].map(({ hash, height }) => [hash, height]))
  const parents = new Map([...known.values()].map(({ hash, parent }) => [hash, parent]))
  const read = new Set<readonly string[]>()
  for (const { views } of rounds) {
    for (const view of views) {
      const { recent } = view
      // Most rounds show the same chain as the one before, as the same list.
      if (read.has(recent)) continue
      read.add(recent)
      for (const [index, hash] of recent.entries()) {
        heights.set(hash, Math.max(heightAtDepth(view, index), heights.get(hash) ?? 0))
        const parent = recent[index + 1]
        if (parent !== undefined) parents.set(hash, parent)
      }
    }
  }
  return { parents, heights }
}

/** Returns the recorded parent of a block. One whose height is not recorded is taken to be right below. */
export function parentOf({ parents, heights }: BlockHistory, { hash, height }: BlockRef): BlockRef | undefined {
  const parent = parents.get(hash)
  return parent === undefined
    ? undefined
    : { hash: parent, height: Math.min(heights.get(parent) ?? height, height - 1) }
}

/** Returns a block and its recorded ancestors, newest first, down to the first one at or below the height `lowest`. */
export function ancestry(
  { blocks }: { readonly blocks: BlockHistory },
  { hash, height }: BlockRef,
  lowest = 0,
): BlockRef[] {
  const chain: BlockRef[] = []
  for (let next: BlockRef | undefined = { hash, height }; next; next = parentOf(blocks, next)) {
    chain.push(next)
    if (next.height <= lowest) break
  }
  return chain
}

/** Returns the ancestor of a block at a height, or in a gap the one below; undefined when the record does not reach back to it. */
export function ancestorAt(observations: { readonly blocks: BlockHistory }, block: BlockRef, height: number) {
  const oldest = ancestry(observations, block, height).at(-1)!
  return oldest.height <= height ? oldest.hash : undefined
}

export const headOfChain = ({ height, recent: [hash = ''] }: NodeChain): BlockRef => ({ hash, height })

/** Returns the chain of the highest head in the last answers, by height. */
export function lastChain(blocks: BlockHistory, rounds: readonly RunRound[]): ReadonlyMap<number, string> {
  const views = rounds.findLast(round => round.views.length > 0)?.views ?? []
  const lead = views.reduce<NodeChain | undefined>((a, b) => (a && a.height >= b.height ? a : b), undefined)
  if (!lead) return new Map()
  return new Map(ancestry({ blocks }, headOfChain(lead)).map(({ hash, height }) => [height, hash]))
}

/** Returns a test of whether the chain is recorded at a height, which may be one of its gaps. */
export function recordedHeights(chain: ReadonlyMap<number, string>): (height: number) => boolean {
  const heights = [...chain.keys()]
  return height => heights.length > 0 && height <= heights[0]! && height >= heights.at(-1)!
}
