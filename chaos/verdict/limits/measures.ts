// Measures each figure in a phase, and says what the record leaves uncertain about it. The type checker demands an
// entry in `measures` for every figure. A *figure* is a value that a limit can bound, such as the reorg depth, and a
// *phase* is the part of the run in which the limit applies.

import { type WaitRank, type WaitStage, waitAt } from '../../../api/results/traffic.ts'
import type { PhaseFigures } from '../../../api/results/verdict.ts'
import { hasRotation } from '../../../api/testnet/promises.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { deepestReorgs } from '../../history/chain/reorgs.ts'
import { whoMissed } from '../../history/chain/slots.ts'
import { validatorSetsIn } from '../../history/chain/validator-sets.ts'
import { FAILS_BELOW, POLL_MS, REPEATS, SPELL_MS } from '../../history/constants.ts'
import { hasEventGap, type Silence, timelineOf, wasDown } from '../../history/nodes/timeline.ts'
import { nodesOutOfReach, type UsageFigure, usersOf } from '../../history/nodes/usage-figures.ts'
import { partsInside } from '../../history/spans.ts'
import { weightIn } from '../../model/chain/quorum.ts'
import type { Figure, Limit } from '../../model/limits.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { lostStretches } from '../durability/lost-blocks.ts'
import type { JudgedPhase, Measure } from './judged-phase.ts'
import { hiddenLagIn, lagIn } from './lag.ts'
import { measureMetric } from './metric.ts'
import { emptySlotsIn, finalityLagIn } from './phase-figures.ts'

/** Measures the figure of one node, or without `node` that of the whole phase. */
type Measurement = (judged: JudgedPhase, node: string | undefined, limit: Limit) => Measure

export const measures: Readonly<Record<Figure, Measurement>> = {
  finality: judged => ({ value: judged.phase.finalized, mayBeHigher: unanswered(judged, undefined, 'at the end') }),
  lag: (judged, node) => {
    const { phase, history, spans } = judged
    const value = node ? lagIn(history, spans, [node]) : phase.lag
    return { value, hidden: hiddenLagIn(history, spans), mayBeHigher: unanswered(judged, node) }
  },
  finalityLag: (judged, node) => {
    const { phase, history, spans } = judged
    const value = node && phase.finalityLag !== null ? finalityLagIn(history, spans, node) : phase.finalityLag
    const format = (lag: number): string => plural(lag, phase.finalityLagUnit ?? 'block')
    return { value, format, mayBeHigher: unanswered(judged, node) }
  },
  reorgDepth: (judged, node) => {
    const { history, spans } = judged
    const depths = spans.flatMap(span => [...deepestReorgs(history, span)].filter(([name]) => name === (node ?? name)))
    const [deepest, depth = 0] = depths.sort((a, b) => b[1] - a[1])[0] ?? []
    // Blocks that all nodes lost in a crash were reverted too, although no node reports that. They count for a limit
    // that selects no node, and whose phase lasts until the end of the run.
    const isWhole = !node && spans.some(({ to }) => to >= history.ended)
    const lost = Math.max(0, ...(isWhole ? lostStretches(history) : []).map(({ heights }) => heights.length))
    const unseen = history.names.filter(
      name => name === (node ?? name) && spans.some(span => hasEventGap(history, name, span)),
    )
    const mayBeHigher = unseen.map(name => unanswered(judged, name)).find(Boolean)
    return { value: Math.max(depth, lost), ...(!node && depth > lost && { detail: `on ${deepest}` }), mayBeHigher }
  },
  blockRate: judged => {
    const { testnet } = judged.history.record
    // Unless validators produce in a rotation, the number of blocks varies by chance.
    const total = hasRotation(testnet) ? undefined : judged.phase.ms / testnet.blockIntervalMs
    return { value: judged.phase.blockRate, total, mayBeHigher: unanswered(judged, undefined, 'at the end') }
  },
  longestPause: ({ phase, history, spans }) => {
    const isUnseen = history.expected.every(node => spans.some(span => hasEventGap(history, node, span)))
    return { value: phase.longestPauseMs, mayBeLower: isUnseen ? 'events are missing' : undefined }
  },
  missedSlots: ({ phase, history, spans }) => ({
    value: phase.missedSlots,
    detail: whoMissed(emptySlotsIn(history, spans) ?? []),
  }),
  producers: judged => {
    const unlucky = unluckyProducers(judged)
    const value = judged.phase.producers?.filter(({ blocks }) => blocks > 0).length ?? null
    const detail = unlucky.length > 0 ? `${listed(unlucky)} may have had none by chance` : ''
    return { value, hidden: unlucky.length, detail }
  },
  blockShare: (judged, node) => {
    const total = blocksIn(judged.phase)
    const blocks = judged.phase.producers?.find(producer => producer.node === node)?.blocks ?? 0
    const isUnlucky = node !== undefined && unluckyProducers(judged).includes(node)
    // A share is at most 1, so with `hidden: 1` a lower bound cannot fail for a validator that was only unlucky.
    return { value: total > 0 ? blocks / total : null, total, hidden: isUnlucky ? 1 : 0 }
  },
  transactionsPerBlock: ({ phase }, node) => ({
    value: phase.producers?.find(producer => producer.node === node)?.transactions ?? null,
  }),
  transactionRate: judged => ({ value: judged.phase.transactionsPerSecond, mayBeHigher: whyStopped(judged) }),
  errorRate: judged => ({ value: judged.phase.errorRate, mayBeHigher: whyStopped(judged) }),
  medianInclusion: waitMeasure('inclusion', 'p50'),
  p99Inclusion: waitMeasure('inclusion', 'p99'),
  medianFinality: waitMeasure('finality', 'p50'),
  p99Finality: waitMeasure('finality', 'p99'),
  memory: usageMeasure('memory'),
  cpu: usageMeasure('cpu'),
  disk: usageMeasure('disk'),
  openFiles: usageMeasure('openFiles'),
  sockets: usageMeasure('sockets'),
  threads: usageMeasure('threads'),
  metric: measureMetric,
}

/**
 * Names the running nodes that were silent for some seconds in the phase, as the reason why a figure may be too low.
 * With `at the end`, only a silence at the end of a span counts. That suits figures that come from heights, because a
 * later answer shows all the growth during a silence.
 */
function unanswered({ history, spans }: JudgedPhase, node?: string, when?: 'at the end'): string | undefined {
  const isLong = (silences: readonly Silence[], time: TimeSpan): boolean =>
    partsInside(silences, time).some(
      ({ from, to }) => to - from > SPELL_MS + POLL_MS && (!when || to >= time.to - POLL_MS),
    )
  const silent = (node ? [node] : history.names).filter(name =>
    spans.some(time => isLong(timelineOf(history, name).silences, time)),
  )
  return silent.length > 0 ? `${listed(silent)} did not answer` : undefined
}

/** Returns the measurement of a percentile of the time from sending a transaction to its inclusion or finality. */
function waitMeasure(stage: WaitStage, rank: WaitRank) {
  return (judged: JudgedPhase): Measure => {
    const waits = judged.phase[stage]
    if (!waits) return { value: null, detail: judged.history.record.workload?.whyNoSending }
    const { ms, isOpen } = waitAt(waits, rank)
    return {
      value: ms,
      isPending: isOpen,
      mayBeHigher: isOpen ? 'some transactions were not seen to arrive' : whyStopped(judged),
    }
  }
}

/** Says why the workload sent nothing in the last part of the phase, if it stopped early. */
function whyStopped({ history, spans }: JudgedPhase): string | undefined {
  const { stopped } = history.record.workload ?? {}
  return stopped && spans.some(({ to }) => to > stopped.at) ? `the workload stopped: ${stopped.reason}` : undefined
}

/** Returns the measurement of a resource. Without a node, it measures the node that uses the most. */
function usageMeasure(figure: UsageFigure) {
  return ({ phase, history }: JudgedPhase, node?: string): Measure => {
    const hidden = [...nodesOutOfReach(history.record)].filter(name => name === (node ?? name))
    const why = hidden.length > 0 ? `${listed(hidden)} ran outside of the processes that Trellis started` : undefined
    const most = usersOf(phase, figure).find(user => user.node === (node ?? user.node))
    return most ? { ...most, mayBeHigher: why } : { value: null, detail: why }
  }
}

const blocksIn = ({ producers }: PhaseFigures): number => (producers ?? []).reduce((sum, { blocks }) => sum + blocks, 0)

/** Returns the running validators that have no block in the phase, where chance or a short time explains that. */
function unluckyProducers({ phase, history, spans }: JudgedPhase): string[] {
  const all = phase.producers ?? []
  const names = new Set(all.map(({ node }) => node))
  const sets = spans.flatMap(span => validatorSetsIn(history, span))
  const leastShare = (node: string): number =>
    Math.min(...sets.map(set => (set.get(node) ?? 0) / weightIn(set, names) || 0))
  // `turns` is the number of blocks that the validator should have had by its weight. Where producers are drawn by
  // chance, it gets none of them with the probability e^-turns.
  const mayHaveNone = (turns: number): boolean =>
    hasRotation(history.record.testnet) ? turns < REPEATS : Math.exp(-turns) > FAILS_BELOW
  return all
    .filter(({ blocks, node }) => blocks === 0 && mayHaveNone(blocksIn(phase) * leastShare(node)))
    .flatMap(({ node }) => (wasDown(history, node, spans) ? [] : node))
}
