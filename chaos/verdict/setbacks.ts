// Finds setbacks: moments at which a node gave up a block that it had finalized, although no fault deleted or damaged
// its data. A power loss or a failing disk is no excuse, because a node must have synced a block to disk before it
// calls it final.

import type { BlockRef } from '../../api/observing/observation.ts'
import { shortHash } from '../../api/values/hash.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import { containmentTest } from '../history/chain/chains.ts'
import type { RunHistory } from '../history/history.ts'
import { crashesIn, type NodeTimeline, timelinesOf } from '../history/nodes/timeline.ts'
import { oncePerHistory } from '../history/once.ts'
import { moment } from '../history/wording.ts'
import { blocksAbove } from '../model/chain/convergence.ts'
import type { CheckResult, Violation } from './answer.ts'

export interface Setback extends Violation {
  /** True if a new process came back with fewer final blocks, and false if a running process went back. */
  readonly isRestart: boolean
  /** False if only one sample shows the setback, because that sample may have been recorded out of order. */
  readonly isCertain: boolean
}

/** Returns for each node its first setback in a process, and its first one at a restart. */
export const setbacksOf = oncePerHistory((history): readonly Setback[] =>
  [...timelinesOf(history).values()].flatMap(timeline => {
    const all = [...setbacksIn(history, timeline)]
    const running = all.filter(({ isRestart }) => !isRestart)
    const inProcess = running.find(({ isCertain }) => isCertain) ?? running[0]
    return [all.find(({ isRestart }) => isRestart), inProcess].flatMap(setback => setback ?? [])
  }),
)

/**
 * Sets `causedAt` of each answer to the last time before it at which a process of its nodes ended. A loss of blocks
 * often shows only after the fork that it has caused, and the verdict should still name the loss first.
 */
export function datedByRestart(history: RunHistory, result: CheckResult): CheckResult {
  const ends = [
    ...history.stops.filter(({ how }) => how !== 'pause'),
    // The added millisecond makes the verdict name a crash before the loss that it has caused.
    ...crashesIn(history).map(({ node, at }) => ({ node, from: at + 1 })),
  ]
  const answers = result.answers.map(answer => {
    const { at = 0, nodes = history.names } = answer
    const times = ends.flatMap(({ node, from }) => (from <= at && nodes.includes(node) ? from : []))
    return times.length > 0 ? { ...answer, causedAt: times.reduce((a, b) => Math.max(a, b)) } : answer
  })
  return { ...result, answers }
}

/**
 * Yields the setbacks of one node in order. A running process's setback is certain once the next sample shows it too.
 */
function* setbacksIn(
  history: RunHistory,
  { name, processes, damagedAt, partlyEnded }: NodeTimeline,
): Generator<Setback> {
  /**
   * The node's highest final block so far. `isOn` tests whether a chain contains it, and `since` is when the node first
   * reported it. A node that syncs may know of a final block before it has that block, so its absence from the node's
   * chain counts only once it `wasOnChain`.
   */
  let best:
    | { block: BlockRef; isOn: ReturnType<typeof containmentTest>; wasOnChain: boolean; since: number }
    | undefined
  for (const [index, { answers, mayHaveLostData, mayLackBlocks }] of processes.entries()) {
    const before = processes[index - 1]?.answers.at(-1)?.chain
    // `lost` is the number of final blocks that this process started without. A fault may allow some, as in a rollback.
    const lost =
      before && best
        ? blocksAbove(before, required(answers[0], 'the first answer of a process of', name).chain.height) -
          blocksAbove(before, best.block.height)
        : 0
    if (mayHaveLostData || (mayLackBlocks > 0 && lost <= mayLackBlocks)) best = undefined
    let isRestart = true
    let previous: Setback | undefined
    for (const { at, chain, status } of answers) {
      const { finalized, head } = status
      // A node may notice damaged files long after its start, and only then discard its blocks and sync again.
      if (best && at > damagedAt && finalized.height < best.block.height) best = undefined
      const isLower = best !== undefined && finalized.height < best.block.height
      if (best && (isLower || (best.wasOnChain && best.isOn(chain) === false))) {
        const {
          block: { hash, height },
          since,
        } = best
        // If a fault has ended only one of the node's processes, the samples show no new process, but it is a restart.
        isRestart ||= partlyEnded.some(({ from, to }) => from <= at && to >= since)
        const what = isLower
          ? `${isRestart ? 'came back from a restart with' : 'went back to'} the final height ${finalized.height} instead of ${height}`
          : `reverted its final block ${shortHash(hash)} at height ${height}, for a head at ${head.height}`
        const allowed =
          isRestart && mayLackBlocks > 0 ? `, although it may lose only ${plural(mayLackBlocks, 'block')}` : ''
        const text = `${name} ${what}${allowed}, ${moment(history, at)}`
        const setback = { at, nodes: [name], text, isRestart, isCertain: isRestart }
        yield previous ? { ...previous, isCertain: true } : setback
        if (previous) return
        if (!isRestart) {
          previous = setback
          continue
        }
        // The loss is reported once. Later answers are compared only with what the new process finalizes.
        best = undefined
      }
      isRestart = false
      previous = undefined
      if (finalized.height === 0) continue
      const same = finalized.hash === best?.block.hash ? best : undefined
      const isOn = same?.isOn ?? containmentTest(history, finalized)
      best = { block: finalized, isOn, wasOnChain: same?.wasOnChain || isOn(chain) === true, since: same?.since ?? at }
    }
  }
}
