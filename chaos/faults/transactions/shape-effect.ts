// Judges whether the `shape` of a `transactions` fault took effect: bursts, full blocks, a full mempool or silence. If
// the record does not show the shape, the effect is unknown and not false. *Filler* transactions are sent only to take
// up room.

import { plural, span } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { RunRecord } from '../../journal/record.ts'
import { isSent } from '../../model/drafts.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { BURST_FACTOR, burstPeriodMs, type LoadShape } from '../../model/shapes.ts'
import type { FaultEffect } from '../effect.ts'

/** A request that was being prepared when a pause began may still go out within this time. */
const STOPPING_MS = 1_000
/** A shorter time without a block may be the usual wait for one. */
const DUE_INTERVALS = 2

type ShapeEffect = Pick<FaultEffect, 'holds' | 'text' | 'figures'>

const countIn = (times: readonly number[], { from, to }: TimeSpan): number =>
  times.filter(at => from <= at && at < to).length

const sendsOf = ({ operations = [] }: RunRecord) => operations.filter(operation => operation.kind === 'send')

/**
 * A burst counts if the nodes accepted at least twice the usual rate of transfers in it, and got none in the pause
 * after it.
 */
function burstsEffect({ record }: RunHistory, { from, to }: Window): ShapeEffect {
  const periodMs = burstPeriodMs(record.testnet.blockIntervalMs)
  const burstMs = periodMs / BURST_FACTOR
  const sends = sendsOf(record).filter(({ isReported }) => !isReported)
  const tried = sends.map(({ start }) => start)
  const accepted = sends.filter(({ outcome }) => outcome === 'ok').map(({ start }) => start)
  // Each period begins with a burst of `burstMs`, and a pause fills the rest. The pause is checked without its edges.
  const least = Math.max(2, (2 * (record.workload?.rate ?? 0) * burstMs) / 1_000)
  const sizes: number[] = []
  for (let at = from; at + periodMs - burstMs <= to; at += periodMs) {
    const pause = { from: at + burstMs + STOPPING_MS, to: at + periodMs - burstMs }
    const size = countIn(accepted, { from: at, to: pause.from })
    if (size >= least && countIn(tried, pause) === 0) sizes.push(size)
  }
  const text =
    sizes.length > 0
      ? `${plural(sizes.length, 'burst')} of up to ${Math.max(...sizes)} transfers, one in ${span(periodMs)}`
      : `no burst had ${Math.ceil(least)} accepted transfers and a pause after them, which takes ${span(periodMs)}`
  return { holds: sizes.length > 0 || null, text, figures: { bursts: sizes.length } }
}

/**
 * A silence counts if nothing was sent and the chain ran out of transactions, so that it made an empty block, or no
 * block in the second half.
 */
function silenceEffect(history: RunHistory, { from, to }: Window): ShapeEffect {
  const { drafts = [], fillings = [] } = history.record
  const times = [
    ...sendsOf(history.record).map(({ start }) => start),
    ...drafts.filter(({ draft }) => isSent(draft)).map(({ at }) => at),
    ...fillings.filter(({ signed }) => signed > 0).map(({ at }) => at),
  ]
  const quiet = { from: from + STOPPING_MS, to }
  const sent = countIn(times, quiet)
  const blocks = workloadOf(history).chain.filter(({ seenAt }) => quiet.from <= seenAt && seenAt < to)
  const emptyBlocks = blocks.filter(({ results }) => results?.transactions.length === 0).length
  const wasBlockDue =
    (to - from) / 2 >= Math.max(2 * STOPPING_MS, DUE_INTERVALS * history.record.testnet.blockIntervalMs)
  const hasStood = wasBlockDue && blocks.every(({ seenAt }) => seenAt < (from + to) / 2)
  const ofSends = sent > 0 ? `${plural(sent, 'transaction')} still went out` : `nothing was sent for ${span(to - from)}`
  const ofBlocks =
    hasStood && emptyBlocks === 0
      ? 'the chain then made no block'
      : `${emptyBlocks} of ${plural(blocks.length, 'block')} had no transaction`
  const holds = sent === 0 && (emptyBlocks > 0 || hasStood)
  return { holds: holds || null, text: `${ofSends}, and ${ofBlocks}`, figures: { emptyBlocks } }
}

/** Sums up the reports on the filler that this fault has sent. `whyNot` is a clause with the last obstacle, if any. */
function fillingOf({ record }: RunHistory, { compiled }: Window) {
  const reports = (record.fillings ?? []).filter(({ fault }) => fault === compiled.fault.name)
  const fullBlocks = reports.filter(({ hasLeftSome }) => hasLeftSome).length
  const fillerExecuted = reports.reduce((sum, { executed }) => sum + executed, 0)
  const fillerWaiting = reports.reduce((most, { waiting }) => Math.max(most, waiting), 0)
  const obstacle = reports.findLast(({ refusal }) => refusal)?.refusal ?? record.generator?.obstacle
  const whyNot = obstacle === undefined ? '' : ` (${obstacle})`
  return { reports, whyNot, figures: { fullBlocks, fillerExecuted, fillerWaiting } }
}

function fullBlocksEffect(history: RunHistory, window: Window): ShapeEffect {
  const { whyNot, figures } = fillingOf(history, window)
  const holds = figures.fullBlocks > 0
  const executed = `the chain executed ${plural(figures.fillerExecuted, 'filler transaction')}`
  const text = holds
    ? `${plural(figures.fullBlocks, 'block')} had no room for all that waited, and ${executed}`
    : `no block was full, and ${executed}${whyNot}`
  return { holds: holds || null, text, figures }
}

function fullMempoolEffect(history: RunHistory, window: Window): ShapeEffect {
  const { reports, whyNot, figures } = fillingOf(history, window)
  const mempool = `the mempool of ${history.record.generator?.node}`
  const held = plural(figures.fillerWaiting, 'filler transaction')
  if (reports.some(({ isPoolFull }) => isPoolFull))
    return { holds: true, text: `${mempool} was full, with up to ${held}`, figures }
  if (reports.some(({ isAtBound }) => isAtBound))
    return {
      holds: true,
      text: `${mempool} showed no limit, and held ${held}, which is all that Trellis sends`,
      figures,
    }
  return { holds: null, text: `${mempool} never became full, and held at most ${held}${whyNot}`, figures }
}

export const shapeEffects = {
  bursts: burstsEffect,
  'full-blocks': fullBlocksEffect,
  'full-mempool': fullMempoolEffect,
  silence: silenceEffect,
} satisfies Record<Exclude<LoadShape, 'steady'>, unknown>
