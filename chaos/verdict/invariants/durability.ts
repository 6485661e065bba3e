// Invariant: the chain at the end continues the chain that the nodes had agreed on. A crash may lose none of these blocks, and a reorg
// may replace only the newest of those from before the faults.
import type { BlockRef } from '../../../api/observation.ts'
import type { Finding } from '../../../api/verdict.ts'
import { plural } from '../../../foundation/format.ts'
import { commonHeight, hashAt, heightBelow } from '../../convergence.ts'
import { ancestry, recordedHeights } from '../block-history.ts'
import { DEEP_FORK_BLOCKS } from '../healing.ts'
import { mayHaveLostWrites } from '../impairments.ts'
import { answersByNode, type ChainAnswer, chainContains, containing } from '../main-chain.ts'
import { losesDataBetween, type Observations } from '../observations.ts'
import { highestFinalized } from '../phases.ts'
import { finding, moment } from '../wording.ts'
import { unseenWrites } from './unseen-writes.ts'

const { measured, unknown } = finding('durability', 'Chain survives')

/** The first round of a run ends within this time. */
const FIRST_ROUND_MS = 1_000
/** So many blocks may come in that time, or wait in a buffer of the client. */
const NEWEST_BLOCKS = 5

/** Consecutive blocks that the nodes had agreed on, and that none of them has any more. */
export interface LostStretch {
  readonly fromHeight: number
  readonly toHeight: number
  /** The height of each block. */
  readonly heights: readonly number[]
  /** When the last node was seen with them; after a reorg, when all were. */
  readonly at: number
  /** The nodes that had them. */
  readonly nodes: readonly string[]
}

export function checkDurability(observations: Observations): Finding {
  const { record, rounds } = observations
  const { lostBlocks } = record.experiment.heal
  const stretches = lostStretches(observations)
  // The promise is about crashes. Without one, no block may be lost.
  const survivesCrash = stretches.length > 0 && !hasEndedProcess(observations) ? 'blocks' : record.testnet.survivesCrash
  if (survivesCrash === 'nothing') return unknown('this chain does not promise that blocks survive a crash')
  const isUnsynced = (stretch: LostStretch): boolean => mayBeUnsynced(observations, stretch)
  const owesOnlyFinal = (stretch: LostStretch): boolean => survivesCrash === 'finalized' || isUnsynced(stretch)
  const isUnpromised = survivesCrash === 'blocks' && highestFinalized(rounds) === 0 && stretches.some(isUnsynced)
  const what = !isUnpromised && (survivesCrash === 'finalized' || stretches.some(isUnsynced)) ? 'final block' : 'block'
  const limit = `at most ${plural(lostBlocks, what)} gone from every node`
  const promisedUpTo = (stretch: LostStretch): number => {
    if (!owesOnlyFinal(stretch)) return Number.POSITIVE_INFINITY
    return isUnpromised ? storedBefore(observations) : highestFinalized(rounds.filter(({ at }) => at <= stretch.at))
  }
  const counts = stretches.map(stretch => {
    const upTo = promisedUpTo(stretch)
    return stretch.heights.filter(height => height <= upTo).length
  })
  const lost = counts.reduce((sum, count) => sum + count, 0)
  const evidence = stretches.map(
    ({ fromHeight, toHeight, heights, at }) =>
      `${plural(heights.length, 'block')} gone from every node: heights ${fromHeight} to ${toHeight}, last seen ${moment(observations, at)}`,
  )
  const value = evidence[0] ?? 'no block that the nodes had agreed on was lost'
  const fields = { limit, figures: { lostBlocks: lost }, evidence: evidence.slice(1) }
  if (isUnpromised && lost <= lostBlocks)
    return unknown(
      `${value}; without finality a client need not have synced them, and only a limit on \`reorgDepth\` covers them`,
      fields,
    )
  const [unseen] = unseenWrites(observations)
  if (unseen && lost <= lostBlocks) return unknown(`durability was not measured: ${unseen}`, fields)
  return measured(lost <= lostBlocks, { value, ...fields })
}

/** A client need not sync a block before it is final. But a node that was only killed still has what it wrote. */
function mayBeUnsynced(observations: Observations, { nodes, at }: LostStretch): boolean {
  const others = nodes.filter(node => !mayHaveLostWrites(observations, node))
  return (
    others.length < nodes.length &&
    others.every(node => losesDataBetween(observations, node, at, Number.POSITIVE_INFINITY))
  )
}

/** Returns the height up to which the nodes had stored their chain before the run, whose faults take only later writes. */
function storedBefore({ rounds: [first], began }: Observations): number {
  // After a takeover the first round is a later one.
  return first?.views[0] && first.at <= began + FIRST_ROUND_MS
    ? heightBelow(first.views[0], commonHeight(first), NEWEST_BLOCKS)
    : 0
}

/** Returns the stretches of agreed blocks that are gone, earliest first. */
export function lostStretches(observations: Observations): LostStretch[] {
  const inCrashes = lostInCrashes(observations)
  const isCounted = ({ toHeight }: LostStretch): boolean => inCrashes.some(({ fromHeight }) => fromHeight <= toHeight)
  return [...abandoned(observations).filter(stretch => !isCounted(stretch)), ...inCrashes]
}

/** Returns the blocks that all nodes had before the faults and have left since, if these are more than an ordinary fork replaces. */
function abandoned(observations: Observations): LostStretch[] {
  const { rounds, faults, finalChain, record, names: nodes } = observations
  const agreed = rounds.findLast(
    ({ at, views, silent }) => faults && at <= faults.from && views.length > 0 && silent.length === 0,
  )
  // An attacker is not sampled, so it may have had a branch of its own by then.
  if (!agreed || record.testnet.attackers?.length) return []
  const [first, last] = [agreed.views[0]!, rounds.findLast(({ views }) => views.length > 0)!]
  const isRecorded = recordedHeights(finalChain)
  const isLeft = (height: number): boolean => {
    const hash = hashAt(first, height)
    if (hash === undefined || height === 0 || !isRecorded(height)) return false
    return last.views.every(view => chainContains(observations, view, { hash, height }) === false)
  }
  const toHeight = commonHeight(agreed)
  const heights: number[] = []
  for (let height = toHeight; isLeft(height); height = heightBelow(first, height, 1)) heights.push(height)
  const fromHeight = heights.at(-1)!
  return heights.length >= DEEP_FORK_BLOCKS ? [{ fromHeight, toHeight, heights, at: agreed.at, nodes }] : []
}

function hasEndedProcess({ rounds, names, stopped }: Observations): boolean {
  const processes = new Set(
    rounds.flatMap(({ digests }) => [...digests].map(([node, { startedAt }]) => `${node} ${startedAt}`)),
  )
  return processes.size > 1 && (processes.size > names.length || stopped.size > 0)
}

/** Returns the agreed blocks that are not on the final chain although no running node replaced them. */
function lostInCrashes(observations: Observations): LostStretch[] {
  const { rounds, names } = observations
  if (!hasEndedProcess(observations)) return []
  const final = observations.finalChain
  const [[finalHeight, finalHash] = [0, '']] = final
  const finalMadeAt = observations.blocks.known.get(finalHash)?.madeAt ?? 0
  const tips = new Map<string, BlockRef & { readonly at: number }>()
  for (const round of rounds) {
    const height = 2 * round.views.length >= names.length ? commonHeight(round) : -1
    const [view] = round.views
    const hash = view && hashAt(view, height)
    if (hash !== undefined && final.get(height) !== hash) tips.getOrInsert(hash, { hash, height, at: round.at })
  }
  const forks = new Map<string, { readonly root: BlockRef; readonly heights: readonly number[] }>()
  const isRecorded = recordedHeights(final)
  for (const tip of tips.values()) {
    const branch = ancestry(observations, tip, 1).filter(({ height }) => height > 0)
    // Only another block at the same height, or a younger one below it, proves that the chain has left a branch.
    const root = branch.findLast(({ hash, height }) =>
      isRecorded(height) ? final.get(height) !== hash : height > finalHeight && tip.at < finalMadeAt,
    )
    if (!root) continue
    const heights = branch.slice(0, branch.indexOf(root) + 1).map(({ height }) => height)
    if (heights.length > (forks.get(root.hash)?.heights.length ?? 0)) forks.set(root.hash, { root, heights })
  }
  const answers = forks.size > 0 ? [...answersByNode(observations)] : []
  return [...forks.values()].flatMap(({ root, heights }) => {
    const replacement = observations.blocks.known.get(
      [...final].findLast(([height]) => height >= root.height)?.[1] ?? '',
    )
    const ends = answers.flatMap(([node, own]) => endWith(observations, node, own, root) ?? [])
    // A node may also have left the branch for a longer one as soon as it had started again.
    const isForgotten = ends.some(
      ({ node, how }) => how === 'shrank' || (how === 'restarted' && node === replacement?.maker),
    )
    const at = Math.max(...ends.map(end => end.at))
    const stretch = { fromHeight: root.height, toHeight: heights[0]!, heights, at, nodes: ends.map(({ node }) => node) }
    return isForgotten && ends.every(({ how }) => how !== 'kept') ? [stretch] : []
  })
}

/**
 * Returns when the node last had the block, and what came then: it `kept` its data, or a new process had another chain, which
 * `shrank` or not. undefined when it never had the block.
 */
function endWith(observations: Observations, node: string, answers: readonly ChainAnswer[], block: BlockRef) {
  const hasBlock = containing(observations, block)
  const index = answers.findLastIndex(({ chain }) => hasBlock(chain))
  const [last, next] = [answers[index], answers[index + 1]]
  if (!last) return undefined
  const hasReorged = observations
    .events('reorg')
    .some(({ node: name, event }) => name === node && event.at > last.at && event.from.hash === last.status.head.hash)
  const isWiped = losesDataBetween(observations, node, last.at, Number.POSITIVE_INFINITY)
  const isKept = next ? next.status.startedAt === last.status.startedAt || hasReorged : !isWiped
  const hasShrunk = !next || next.chain.height < last.chain.height
  return { node, at: last.at, how: isKept ? 'kept' : hasShrunk ? 'shrank' : 'restarted' } as const
}
