// Finds blocks that the nodes had agreed on, and that a crash or a deep reorg has taken from all of them. The finding
// `durability` and the figure `reorgDepth` count them. The *final chain* is the chain at the end of the run.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import { ancestry, recordedHeights } from '../../history/chain/blocks.ts'
import { chainContains, containmentTest } from '../../history/chain/chains.ts'
import { DEEP_BLOCKS, POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf, timelinesOf } from '../../history/nodes/timeline.ts'
import { commonHeight, hashAt, heightBelow } from '../../model/chain/convergence.ts'

/** Consecutive blocks that the nodes had agreed on, and that none of them has any more. */
export interface LostStretch {
  readonly fromHeight: number
  readonly toHeight: number
  /** The height of each block, the highest first. */
  readonly heights: readonly number[]
  /** When the last node was seen with the blocks. After a reorg, it is when all nodes were last seen with them. */
  readonly at: number
  /** When the first node to lose the blocks was last seen with them, if that is known. */
  readonly since?: number
  /** The nodes that had the blocks. */
  readonly nodes: readonly string[]
}

/** Returns the stretches of agreed blocks that are gone, earliest first. */
export function lostStretches(history: RunHistory): LostStretch[] {
  const inCrashes = lostInCrashes(history)
  // Both functions may find the same loss, which must count only once.
  const isCounted = ({ toHeight }: LostStretch): boolean => inCrashes.some(({ fromHeight }) => fromHeight <= toHeight)
  return [...abandoned(history).filter(stretch => !isCounted(stretch)), ...inCrashes]
}

/**
 * Returns the blocks that all nodes had before the faults and have left since, if these are more than an ordinary
 * fork replaces.
 */
function abandoned(history: RunHistory): LostStretch[] {
  const { rounds, faults, finalChain, record, names: nodes } = history
  // `agreed` is the last round before the faults in which all nodes answered. If this chain depends on another one that
  // had a reorg, it may have to give up all that it derived from the reverted blocks, as a rollup does. The round must
  // then be older than those blocks. The finding `fork` still guards this chain's final blocks.
  const until = Math.min(faults?.from ?? -Infinity, record.upstream?.revertedSince ?? Infinity)
  const agreed = rounds.findLast(({ at, views, silent }) => at <= until && views.length > 0 && silent.length === 0)
  // An attacker is not sampled, so it may already have had a hidden branch in that round. A later switch to that branch
  // would be an ordinary reorg.
  if (!agreed || record.testnet.attackers?.length) return []
  const first = required(agreed.views[0], 'the first chain of round', agreed.round)
  const lastAnswered = rounds.findLast(({ views }) => views.length > 0)
  const last = required(lastAnswered, 'the last round with an answer')
  const isRecorded = recordedHeights(finalChain)
  const isLeft = (height: number): boolean => {
    const hash = hashAt(first, height)
    if (hash === undefined || height === 0 || !isRecorded(height)) return false
    return last.views.every(view => chainContains(history, view, { hash, height }) === false)
  }
  const toHeight = commonHeight(agreed)
  const heights: number[] = []
  for (let height = toHeight; isLeft(height); height = heightBelow(first, height, 1)) heights.push(height)
  const fromHeight = heights.at(-1)
  if (fromHeight === undefined || heights.length < DEEP_BLOCKS) return []
  return [{ fromHeight, toHeight, heights, at: agreed.at, nodes }]
}

/** Returns whether any process ended during the run, before that time. */
export const hasEndedProcess = (history: RunHistory, before = Infinity): boolean =>
  timelinesOf(history)
    .values()
    .some(
      ({ processes: [first, next], stops }) =>
        (next && required(first?.answers.at(-1), 'the last answer of a process').at < before) ||
        stops.some(({ how, from }) => how !== 'pause' && from < before),
    )

/**
 * Returns whether a fault may have deleted the node's data after a time, by a wipe, by damage, or by ending a pod
 * without a volume.
 */
export const losesDataAfter = (history: RunHistory, node: string, time: number): boolean =>
  timelineOf(history, node).stops.some(({ data, from }) => data === 'lost' && from >= time - POLL_MS)

/** Returns the agreed blocks that are not on the final chain although no running node replaced them. */
function lostInCrashes(history: RunHistory): LostStretch[] {
  const { rounds, names } = history
  if (!hasEndedProcess(history)) return []
  const final = history.finalChain
  const [[finalHeight, finalHash] = [0, '']] = final
  const finalMadeAt = history.blocks.known.get(finalHash)?.madeAt ?? 0
  // Step 1: find the *tips*. A tip is the newest common block of a round in which at least half of the nodes answered,
  // if that block is not on the final chain.
  const tips = new Map<string, BlockRef & { readonly at: number }>()
  for (const round of rounds) {
    const height = 2 * round.views.length >= names.length ? commonHeight(round) : -1
    const [view] = round.views
    const hash = view && hashAt(view, height)
    if (hash !== undefined && final.get(height) !== hash) tips.getOrInsert(hash, { hash, height, at: round.at })
  }
  // Step 2: follow each tip down to the *root* of its branch, which is the oldest block that the chain has left. For
  // each root, keep the longest branch.
  const forks = new Map<string, { readonly root: BlockRef; readonly heights: readonly number[] }>()
  const isRecorded = recordedHeights(final)
  for (const tip of tips.values()) {
    const branch = ancestry(history, tip, 1).filter(({ height }) => height > 0)
    // The chain has left a block if the final chain has another one at that height. For a block above the final head,
    // that head must have been made after the tip was seen. Otherwise the last nodes that answered may only be behind.
    const root = branch.findLast(({ hash, height }) =>
      isRecorded(height) ? final.get(height) !== hash : height > finalHeight && tip.at < finalMadeAt,
    )
    if (!root) continue
    const heights = branch.slice(0, branch.indexOf(root) + 1).map(({ height }) => height)
    if (heights.length > (forks.get(root.hash)?.heights.length ?? 0)) forks.set(root.hash, { root, heights })
  }
  // Step 3: keep the branches that were lost in a crash, and not left in an ordinary reorg. `replacement` is the block
  // of the final chain in the place of the root.
  return [...forks.values()].flatMap(({ root, heights }) => {
    const replacement = history.blocks.known.get([...final].findLast(([height]) => height >= root.height)?.[1] ?? '')
    const ends = names.flatMap(node => lastTimeWithBlock(history, node, root) ?? [])
    // Another chain after a restart is no proof of a loss: the node may have kept the branch, and left it for a longer
    // one before its first answer. A shorter chain is proof, and so is a node that made the replacement itself.
    const isForgotten = ends.some(
      ({ node, how }) => how === 'shrank' || (how === 'restarted' && node === replacement?.maker),
    )
    const at = Math.max(...ends.map(end => end.at))
    // It is also proof if all nodes had the block until they stopped together, and the replacement appeared only
    // afterwards. No node can then have had a longer branch, unless an attacker or an outside validator made it.
    const isFromOutside = history.record.testnet.attackers?.length || (replacement?.isSigned && !replacement.maker)
    const isRegrown =
      ends.length === names.length &&
      ends.every(({ startedAt }) => startedAt > at) &&
      (replacement?.seenAt ?? Infinity) > at &&
      !isFromOutside
    const since = Math.min(...ends.map(end => end.at))
    const nodes = ends.map(({ node }) => node)
    const stretch = {
      fromHeight: root.height,
      toHeight: required(heights[0], 'the tip of the branch of', root.hash),
      heights,
      at,
      since,
      nodes,
    }
    return (isForgotten || isRegrown) && ends.every(({ how }) => how !== 'kept') ? [stretch] : []
  })
}

/**
 * Returns when the node last had the block, and `how` that ended:
 * - `kept`: the node lost no data. It left the block in a reorg, or never answered again but still has its disk.
 * - `shrank`: a new process had a shorter chain, or the node was wiped and never answered again.
 * - `restarted`: a new process had another chain that was not shorter.
 *
 * Returns undefined if the node never had the block.
 */
function lastTimeWithBlock(history: RunHistory, node: string, block: BlockRef) {
  const answers = timelineOf(history, node).processes.flatMap(process => process.answers)
  const hasBlock = containmentTest(history, block)
  const index = answers.findLastIndex(({ chain }) => hasBlock(chain))
  const last = answers[index]
  const next = answers[index + 1]
  if (!last) return undefined
  const hasReorged = history
    .events('reorg')
    .some(({ node: name, event }) => name === node && event.at > last.at && event.from.hash === last.status.head.hash)
  const isWiped = losesDataAfter(history, node, last.at)
  const isKept = next ? next.status.startedAt === last.status.startedAt || hasReorged : !isWiped
  const hasShrunk = !next || next.chain.height < last.chain.height
  const startedAt = next?.status.startedAt ?? Infinity
  return { node, at: last.at, startedAt, how: isKept ? 'kept' : hasShrunk ? 'shrank' : 'restarted' } as const
}
