// The finding `durability`: a node comes back from a restart with its final blocks, and the chain keeps the blocks that
// the nodes had agreed on. A *stretch* is a series of blocks that all nodes have lost (lost-blocks.ts), and a *setback*
// is one node's loss of a final block (setbacks.ts).

import { mayForgetBlocks } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { DEEP_BLOCKS, POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { mayHaveLostWrites, timelineOf } from '../../history/nodes/timeline.ts'
import { highestFinalized } from '../../history/rounds.ts'
import { moment } from '../../history/wording.ts'
import { blocksAbove } from '../../model/chain/convergence.ts'
import { type CheckResult, passes, proofsOf, type Violation } from '../answer.ts'
import { setbacksOf } from '../setbacks.ts'
import { measureCoverage } from './coverage.ts'
import { hasEndedProcess, type LostStretch, losesDataAfter, lostStretches } from './lost-blocks.ts'
import { findRestarts, findSilentRestarts, isInStoredData, isSettledByDepth, type RestartOnData } from './restarts.ts'

/** Fails if a node lost a promised block in a restart, or if all nodes lost more than `heal.lostBlocks` of them. */
export function checkDurability(history: RunHistory): CheckResult {
  const { record, rounds } = history
  const { survivesCrash, finality } = record.testnet
  const mayForget = mayForgetBlocks(record.testnet)
  const setbacks = finality === 'none' ? [] : setbacksOf(history).filter(({ isRestart }) => isRestart)
  const stretches = record.experiment.expect === 'apart' ? [] : lostStretches(history)
  const restarts = findRestarts(history)
  /**
   * Returns the height up to which the blocks of a stretch were promised to survive a crash. That is none of them if
   * the chain may forget blocks, and all with `survivesCrash: blocks`, unless they may never have been synced to disk.
   * Otherwise it is the final blocks, or without finality all but the `DEEP_BLOCKS` newest.
   */
  const promisedUpTo = (stretch: LostStretch): number => {
    if (mayForget) return 0
    if (survivesCrash === 'blocks' && !mayBeUnsynced(history, stretch)) return Infinity
    if (isSettledByDepth(history)) return stretch.heights[DEEP_BLOCKS] ?? 0
    return highestFinalized(rounds.filter(({ at }) => at <= stretch.at))
  }
  const losses = stretches.map(stretch => {
    const { fromHeight, toHeight, heights, at, nodes } = stretch
    const text = `every node lost ${plural(heights.length, 'block')}, from height ${fromHeight} to ${toHeight}`
    const evidence = [`they were last seen on ${listed(nodes, 3)} ${moment(history, at)}`]
    const reorg = history.events('reorg').find(({ event }) => event.at > at && event.depth >= heights.length)
    const lostAt = reorg?.event.at ?? history.stops.find(({ from }) => from >= at)?.from ?? at
    // The promise about crashes applies only if a process had ended by the time of the loss. Otherwise all blocks
    // count.
    const upTo = hasEndedProcess(history, (reorg?.event.at ?? Infinity) + POLL_MS) ? promisedUpTo(stretch) : Infinity
    const count = heights.filter(height => height <= upTo).length
    // Without a reorg, the blocks were gone once the last of their nodes had stopped.
    const stops = nodes.flatMap(node => timelineOf(history, node).stops.find(({ from }) => from >= at)?.from ?? [])
    const arose = { from: at, to: reorg ? lostAt : Math.max(lostAt, ...stops) }
    return { text, at: lostAt, evidence, count, arose, premises: ['chain'] as const }
  })
  const lostBlocks = losses.reduce((sum, { count }) => sum + count, 0)
  const allowed = record.experiment.heal.lostBlocks
  const { broken = [], kept = [] } = Object.groupBy(losses, ({ count }) =>
    count > 0 && lostBlocks > allowed ? 'broken' : 'kept',
  )
  const onDisk = [...restarts, ...findSilentRestarts(history)].flatMap(restart => findLoss(history, restart) ?? [])
  const newest = restarts.flatMap(restart => findNewestLoss(history, restart) ?? [])
  const forgetting = [...setbacks, ...onDisk, ...newest]
  const failures = [...(mayForget ? [] : proofsOf(forgetting)), ...proofsOf(broken)]
  const { basis, ...coverage } = measureCoverage(history, restarts)
  const excused = stretches.reduce((sum, { heights }) => sum + heights.length, 0)
  const forgotten = mayForget ? setbacks.slice(0, 1) : []
  return {
    answers: failures.length > 0 ? failures : [passes(['no promised block was lost', ...basis].join('; '))],
    limit: `no node loses a final block, and at most ${plural(allowed, 'block')} gone from every node (\`heal.lostBlocks\`)`,
    figures: { lostBlocks },
    ...coverage,
    passTitle: excused > 0 && `${plural(excused, 'lost block')} allowed`,
    remarks: [
      ...kept.map(({ text }) => `${text}; a limit on \`reorgDepth\` can forbid that`),
      ...forgotten.map(({ text }) => `${text}, which \`promises.survivesCrash: ${survivesCrash}\` allows`),
    ],
  }
}

/**
 * Returns a loss that setbacks.ts cannot see: a final block that is missing on the disk, or blocks that a chain without
 * finality lost in a shutdown.
 */
function findLoss(history: RunHistory, restart: RestartOnData): Violation | undefined {
  const { node, last, answers, after, start, stake, mayLackBlocks } = restart
  const { at, chain } = answers[0] ?? { ...last, at: required(start, 'the start of node', node).launchedAt }
  const { survivesCrash, finality } = history.record.testnet
  const stored = start?.stored?.height ?? Infinity
  if (finality !== 'none' && last.status.finalized.height > 0 && isInStoredData(history, restart) === false) {
    const { height: finalHeight } = required(stake, 'the final block of node', node)
    const found = stored < finalHeight ? `blocks only up to height ${stored}` : 'another chain'
    const text = `${node} lost its final block ${finalHeight} in a ${after}: \`exec.stored\` found ${found} in its data`
    return { at, nodes: [node], text }
  }
  // The second case is a chain without final blocks that promises to keep its blocks. After a clean shutdown, a node
  // must lack fewer than `DEEP_BLOCKS` of them, besides those that a fault allowed it to lose.
  const height = Math.min(chain.height, stored)
  if (after !== 'shutdown' || blocksAbove(last.chain, height) < DEEP_BLOCKS + mayLackBlocks) return undefined
  if (survivesCrash !== 'blocks' || highestFinalized(history.rounds) > 0) return undefined
  const text = `${node} came back from a shutdown with the height ${height}, after ${last.chain.height}, ${moment(history, at)}`
  const limit = 'if it rebuilds its chain after a start, set `promises.survivesCrash: nothing`'
  return { at, nodes: [node], text, limit }
}

/** Returns the loss of blocks that became final after the node's last sample, and are known only from its events. */
function findNewestLoss(history: RunHistory, restart: RestartOnData): Violation | undefined {
  const { node, last, answers, stops, after, start, mayLackBlocks } = restart
  const { finality } = history.record.testnet
  if (finality === 'none' || mayLackBlocks > 0 || stops.length === 0) return undefined
  const { at, status } = required(answers[0], 'the first answer after a restart of', node)
  const endedAt = Math.min(required(stops.at(-1), 'the last stop of node', node).from, status.startedAt)
  const newest = history
    .events('finalized')
    .findLast(each => each.node === node && each.event.at >= last.at && each.event.at < endedAt)?.event
  // The stored height counts only with instant finality. On other chains a node may learn that a block is final before
  // it has that block, so a lower stored height proves no loss.
  const stored = finality === 'instant' ? start?.stored?.height : undefined
  const height = Math.min(status.finalized.height, stored ?? Infinity)
  // A height below that of the last sample is left to the other rules, so that the loss is not reported twice.
  if (!newest || height >= newest.height || height < last.status.finalized.height) return undefined
  const what = `came back from a ${after} with the final height ${height} instead of ${newest.height}`
  return { at, nodes: [node], text: `${node} ${what}, ${moment(history, at)}` }
}

/**
 * Returns whether the lost blocks may never have been synced to disk, which a client need not do before they are final.
 * That excuses the loss only if some of their nodes lost unsynced writes, as in a power loss, and a fault deleted the
 * data of all the others. A node that was only killed still has what it wrote, and should have kept the blocks.
 */
function mayBeUnsynced(history: RunHistory, { nodes, at, since = 0 }: LostStretch): boolean {
  const others = nodes.filter(node => !mayHaveLostWrites(timelineOf(history, node), { from: since, to: at }))
  return others.length < nodes.length && others.every(node => losesDataAfter(history, node, at))
}
