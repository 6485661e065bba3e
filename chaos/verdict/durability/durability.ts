// Finding: a node comes back from a restart with its final blocks, and the chain keeps the blocks that the nodes had agreed on.

import { plural } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { unseenWrites } from '../../faults/unseen-writes.ts'
import { DEEP_BLOCKS, POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { highestFinalized } from '../../history/rounds.ts'
import { clientStarts, timelineOf, timelinesOf } from '../../history/timeline.ts'
import { moment } from '../../history/wording.ts'
import { blocksAbove, commonHeight, heightBelow } from '../../model/convergence.ts'
import { type CheckResult, passes, proofsOf, type Violation } from '../answer.ts'
import { setbacksOf } from '../setbacks.ts'
import { hasEndedProcess, type LostStretch, losesDataAfter, lostStretches } from './lost-blocks.ts'

export function checkDurability(history: RunHistory): CheckResult {
  const { record, rounds } = history
  const { survivesCrash, finality } = record.testnet
  const setbacks = finality === 'none' ? [] : setbacksOf(history).filter(({ isRestart }) => isRestart)
  const stretches = record.experiment.expect === 'apart' ? [] : lostStretches(history)
  const hasFinal = highestFinalized(rounds) > 0
  /** Returns the height up to which the blocks of a stretch were promised. That promise is about crashes; without one none may be lost. */
  const promisedUpTo = (stretch: LostStretch): number => {
    if (survivesCrash === 'nothing') return 0
    if (survivesCrash === 'blocks' && !mayBeUnsynced(history, stretch)) return Infinity
    if (survivesCrash === 'blocks' && !hasFinal) return storedBefore(history)
    return highestFinalized(rounds.filter(({ at }) => at <= stretch.at))
  }
  const losses = stretches.map(stretch => {
    const { fromHeight, toHeight, heights, at, nodes } = stretch
    const text = `every node lost ${plural(heights.length, 'block')}, from height ${fromHeight} to ${toHeight}`
    const evidence = [`they were last seen on ${listed(nodes, 3)} ${moment(history, at)}`]
    const reorg = history.events('reorg').find(({ event }) => event.at > at && event.depth >= heights.length)
    const lostAt = reorg?.event.at ?? history.stops.find(({ from }) => from >= at)?.from ?? at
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
  const mayForget = survivesCrash === 'nothing'
  const forgetting = hasFinal ? setbacks : lostInShutdowns(history)
  const failures = [...(mayForget ? [] : proofsOf(forgetting)), ...proofsOf(broken)]
  // Nothing keeps the peers from an attached node until its first answer.
  const unseen = record.testnet.isAttached
    ? history.names.filter(node => !mayForget && timelineOf(history, node).processes.length > 1)
    : clientStarts(history).flatMap(({ node, event }) =>
        hasFinal && event.data === 'kept' && event.ranOut ? node : [],
      )
  const noPromise = 'this chain does not promise that blocks survive a crash'
  const hidden = 'may have synced before the first answer after a start, which would hide a loss'
  const gaps = [
    ...(mayForget && hasEndedProcess(history)
      ? [{ reason: noPromise, fix: 'say in `promises.survivesCrash` what a node keeps', isPromised: false }]
      : unseenWrites(history)
          .slice(0, 1)
          .map(reason => ({ reason, fix: 'let the client keep its data in `{home}`' }))),
    ...(unseen.length > 0 && !mayForget
      ? [{ reason: `${listed([...new Set(unseen)])} ${hidden}`, fix: 'let the client answer without its peers' }]
      : []),
  ]
  const forgotten = mayForget ? setbacks.slice(0, 1) : []
  return {
    answers: failures.length > 0 ? failures : [passes('no promised block was lost')],
    limit: `no node loses a final block, and at most ${plural(allowed, 'block')} gone from every node (\`heal.lostBlocks\`)`,
    figures: { lostBlocks },
    gaps,
    remarks: [
      ...kept.map(({ text }) => `${text}; a limit on \`reorgDepth\` can forbid that`),
      ...forgotten.map(({ text }) => `${text}, which \`promises.survivesCrash: nothing\` allows`),
    ],
  }
}

/** Where no block is final, a node owes its chain after a clean shutdown, apart from the newest blocks. */
function lostInShutdowns(history: RunHistory): Violation[] {
  if (history.record.testnet.survivesCrash !== 'blocks') return []
  return [...timelinesOf(history).values()].flatMap(({ name, processes, stops, mayHaveLostWrites }) =>
    processes.slice(1).flatMap(({ answers: [first], mayHaveLostData, mayLackBlocks }, before) => {
      const [{ at, chain }, last] = [first!, processes[before]!.answers.at(-1)!]
      const ends = new Set(stops.flatMap(({ how, from, to }) => (from <= at && to >= last.at - POLL_MS ? how : [])))
      const isClean = ends.has('restart') && !ends.has('kill') && !mayHaveLostData && !mayHaveLostWrites
      if (!isClean || blocksAbove(last.chain, chain.height) < DEEP_BLOCKS + mayLackBlocks) return []
      const text = `${name} came back from a shutdown with the height ${chain.height}, after ${last.chain.height}, ${moment(history, at)}`
      const limit = 'if it rebuilds its chain after a start, set `promises.survivesCrash: nothing`'
      return { at, nodes: [name], text, limit }
    }),
  )
}

/** A client need not sync a block before it is final. But a node that was only killed still has what it wrote. */
function mayBeUnsynced(history: RunHistory, { nodes, at }: LostStretch): boolean {
  const others = nodes.filter(node => !timelineOf(history, node).mayHaveLostWrites)
  return others.length < nodes.length && others.every(node => losesDataAfter(history, node, at))
}

/** Returns the height up to which the nodes had stored their chain before the run, whose faults take only later writes. */
function storedBefore({ rounds: [first], began }: RunHistory): number {
  // In an older record the first rounds may be missing. The newest blocks may still wait in a buffer of the client.
  return first?.views[0] && first.at <= began + POLL_MS
    ? heightBelow(first.views[0], commonHeight(first), DEEP_BLOCKS)
    : 0
}
