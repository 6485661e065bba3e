// Decides whether nodes agree, from the last blocks of each node's main chain. The runner, the judge and the terminal
// dashboard share this code. A *round* is one sample of every node, and a *view* is the chain that one node showed in
// it.

import type { BlockRef, NodeStatus } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import type { TestnetFacts } from '../testnet-facts.ts'

export interface NodeChain {
  readonly name: string
  readonly height: number
  /** The hashes of the main chain, head first. Each is followed by the hash of its parent. */
  readonly recent: readonly string[]
  /** The heights of `recent`. They are absent if the chain skips no height. */
  readonly heights?: readonly number[] | undefined
}

/** Returns the chain of these blocks, which are given head first. */
export function chainOf(name: string, blocks: readonly BlockRef[]): NodeChain {
  const height = blocks[0]?.height ?? 0
  const hasGaps = blocks.some((block, depth) => block.height !== height - depth)
  const recent = blocks.map(({ hash }) => hash)
  return { name, height, recent, ...(hasGaps && { heights: blocks.map(block => block.height) }) }
}

/** Returns the chain in the status of a node, whether or not its `recent` contains the head. */
export const chainInStatus = ({ name, head, recent }: Pick<NodeStatus, 'name' | 'head' | 'recent'>): NodeChain => {
  const below = recent.filter(({ height }) => height < head.height)
  // Only a list that begins with the head shows that a lower block is its parent.
  const isLinked = recent[0]?.hash === head.hash || below[0]?.height === head.height - 1
  return chainOf(name, [head, ...(isLinked ? below : [])])
}

/**
 * Returns the height of the block that is `depth` blocks below the head. Below the listed blocks, the result may be too
 * high.
 */
export function heightAtDepth({ height, heights }: NodeChain, depth: number): number {
  if (!heights) return height - depth
  // A damaged record may have an empty list, which gives NaN and no error.
  return heights[depth] ?? Number(heights.at(-1)) - (depth - heights.length + 1)
}

/**
 * Counts the blocks of a chain above a height. The count is negative for a height above the head. Below the listed
 * blocks, skipped heights are assumed to be as frequent as among them.
 */
export function blocksAbove({ height: top, heights }: NodeChain, height: number): number {
  if (!heights || heights.length < 2 || height >= top) return top - height
  const lowest = required(heights.at(-1), 'the lowest height')
  if (height < lowest) return Math.ceil(((top - height) * (heights.length - 1)) / (top - lowest))
  // A binary search finds the depth of the first block at or below the height, which is the number of blocks above it.
  let above = 0
  let atOrBelow = heights.length - 1
  while (atOrBelow - above > 1) {
    const middle = Math.floor((above + atOrBelow) / 2)
    if (required(heights[middle], 'the height at depth', middle) > height) above = middle
    else atOrBelow = middle
  }
  return atOrBelow
}

/** Returns the height that lies `blocks` blocks of the chain below `height`. */
export const heightBelow = (chain: NodeChain, height: number, blocks: number): number =>
  heightAtDepth(chain, blocksAbove(chain, height) + blocks)

/**
 * Returns the hash of the block at a height, or of the block below if the chain skips that height. Returns undefined
 * above the head and below the listed blocks.
 */
export const hashAt = (chain: NodeChain, height: number): string | undefined => chain.recent[blocksAbove(chain, height)]

/** Heads that differ only in their last block are competing blocks of one height, not a partition. */
const TIP_FORK_DEPTH = 1
/** Blocks take time to spread, so heads that are seen at the same moment may be this many blocks apart. */
export const MAX_LAG_BLOCKS = 2
/** Heads may also be this many milliseconds apart, because short block intervals do not speed up links and queries. */
const MAX_LAG_MS = 500

/**
 * Returns the blocks by which finality advances in one step: the checkpoint interval, or half of the promised distance.
 */
export const checkpointBlocks = ({
  checkpointInterval,
  finalityDistance = 0,
}: Pick<TestnetFacts, 'checkpointInterval' | 'finalityDistance'>): number =>
  Math.max(checkpointInterval, Math.ceil(finalityDistance / 2))

/**
 * Returns the number of blocks after which a healthy network has finalized a new block: two checkpoints and their
 * votes.
 */
export const blocksToFinalize = (checkpointInterval: number): number => 2 * checkpointInterval + 2

/**
 * Counts the blocks of a fork, up to the lower of the two heads. Returns 0 if one chain continues the other, and
 * undefined if the recent blocks do not reach back to the fork.
 */
function forkDepth(a: NodeChain, b: NodeChain): number | undefined {
  const [lower, higher] = a.height <= b.height ? [a, b] : [b, a]
  for (const [depth, hash] of lower.recent.entries()) {
    const height = heightAtDepth(lower, depth)
    const other = height < 0 ? undefined : hashAt(higher, height)
    if (other === undefined) return undefined
    if (other === hash) return Math.max(depth, blocksAbove(higher, height) - blocksAbove(higher, lower.height))
  }
  return undefined
}

/** Returns whether two nodes follow one chain. Their last blocks may compete. */
export const sameChain = (a: NodeChain, b: NodeChain): boolean =>
  (forkDepth(a, b) ?? Number.POSITIVE_INFINITY) <= TIP_FORK_DEPTH

export interface HeadGroup {
  /** The hash of the group's highest head. */
  readonly hash: string
  readonly height: number
  readonly members: readonly string[]
}

/** Groups the nodes by the chain that they follow, the highest head first. Two groups show a partition. */
export function headGroups(views: readonly NodeChain[]): HeadGroup[] {
  const groups: { lead: NodeChain; members: string[] }[] = []
  for (const view of [...views].sort((a, b) => b.height - a.height || a.name.localeCompare(b.name))) {
    const group = groups.find(({ lead }) => sameChain(lead, view))
    if (group) group.members.push(view.name)
    else groups.push({ lead: view, members: [view.name] })
  }
  return groups.map(({ lead, members }) => ({ hash: lead.recent[0] ?? '', height: lead.height, members }))
}

interface SeenChain extends NodeChain {
  /** When the node had this chain. */
  readonly seenAt: number
}

/** One round of samples; `views` has the nodes that answered. */
export interface SampleRound {
  readonly round: number
  /** When the last answer of the round came. */
  readonly at: number
  readonly views: readonly SeenChain[]
  /** Nodes that did not answer. */
  readonly silent: readonly string[]
  /** Mean time between blocks. */
  readonly blockIntervalMs: number
}

/** Returns the round without these nodes. */
export function withoutNodes<R extends SampleRound>(nodes: ReadonlySet<string>, round: R): R {
  if (nodes.size === 0) return round
  return {
    ...round,
    silent: round.silent.filter(name => !nodes.has(name)),
    views: round.views.filter(({ name }) => !nodes.has(name)),
  }
}

/** Returns whether all nodes answered, all follow one chain, and none is behind. */
export function isOneHead(round: SampleRound): boolean {
  const { views, silent } = round
  return silent.length === 0 && views.length > 0 && nodesBehind(round).length === 0 && headGroups(views).length === 1
}

/**
 * Returns the nodes that are too many blocks behind another node. A node that was sampled earlier than the other may
 * lack the blocks made in between, so it is allowed twice the number that usually come in that time.
 */
export function nodesBehind({ views, blockIntervalMs }: Pick<SampleRound, 'views' | 'blockIntervalMs'>): string[] {
  const highest = Math.max(...views.map(({ height }) => height))
  const allowed = (node: SeenChain, other: SeenChain): number =>
    Math.max(MAX_LAG_BLOCKS, MAX_LAG_MS / blockIntervalMs) +
    Math.max(0, Math.floor((2 * (other.seenAt - node.seenAt)) / blockIntervalMs))
  return views
    .filter(node => node.height < highest - MAX_LAG_BLOCKS)
    .filter(node => views.some(other => blocksAbove(other, node.height) > allowed(node, other)))
    .map(({ name }) => name)
}

/**
 * Returns the height of the highest block that is on the chain of every node, or -1 if the recent blocks do not reach
 * back to such a block.
 */
export function commonHeight({ views }: SampleRound): number {
  const [first] = views
  if (!first) return -1
  const lowestHead = Math.min(...views.map(view => view.height))
  for (let depth = blocksAbove(first, lowestHead); depth < first.recent.length; depth++) {
    const height = heightAtDepth(first, depth)
    const blocks = new Set(views.map(view => hashAt(view, height)))
    if (height < 0 || blocks.has(undefined)) return -1
    if (blocks.size === 1) return height
  }
  return -1
}

/** Returns the first of the highest chains. The list must not be empty. */
export const highestOf = <Chain extends NodeChain>(chains: readonly Chain[]): Chain =>
  chains.reduce((a, b) => (b.height > a.height ? b : a))

/** Returns the height of the highest head in a round; 0 without answers. */
export const highestHead = (round: Pick<SampleRound, 'views'> | undefined): number =>
  Math.max(0, ...(round?.views ?? []).map(({ height }) => height))

/**
 * Returns the first round of the first stable stretch of rounds, or undefined if there is none so far. A stretch is
 * stable when it has at least `samples` rounds with one head, and all nodes share a block above the highest head of its
 * first round. Forks and missing answers that end within `momentMs` do not end a stretch.
 */
export function firstStable(rounds: readonly SampleRound[], samples: number, momentMs = 0): SampleRound | undefined {
  let start: SampleRound | undefined
  let apartSince: number | undefined
  let length = 0
  for (const round of rounds) {
    if (!isOneHead(round)) {
      apartSince ??= round.at
      if (round.at - apartSince >= momentMs) start = undefined
      continue
    }
    apartSince = undefined
    if (!start) {
      start = round
      length = 0
    }
    length++
    if (length >= samples && commonHeight(round) > highestHead(start)) return start
  }
  return undefined
}
