// Latency, loss, corruption and bandwidth took effect when the nodes or the kernel counted bytes that the fault's rows acted on.

import { byteText, percentText, plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { quantile } from '../../foundation/statistics.ts'
import { linkUnder } from '../link-rules.ts'
import type { FaultEffect } from './effect-seen.ts'
import type { Observations, Window } from './observations.ts'
import { rateText } from './wording.ts'

/** On a link that uses less than this part of its rate, hardly a byte has to wait. */
export const BUSY_SHARE = 0.1
/** Payload of an Ethernet packet: what one loss takes away. */
const PACKET_BYTES = 1_500
/** With this many expected losses, the probability of none is below 5 %. */
const SURE_LOSSES = 3

/**
 * A delay of at least VISIBLE_MS must slow half of the blocks by at least VISIBLE_SHARE of it. Smaller delays are lost in
 * other variation, and a single block can seem faster than it was when the event that dates it is missing.
 */
const VISIBLE_MS = 100
const VISIBLE_SHARE = 0.5

interface ByteCounts {
  readonly delayed: number
  readonly held: number
  /** Most bytes that one link carried. */
  readonly busiest: number
  readonly line: string
}

function countBytes({ record }: Window): ByteCounts | undefined {
  const links = record.counters.flatMap(({ links }) => links)
  if (record.counters.length === 0) return undefined
  const sum = (of: (link: (typeof links)[number]) => number): number =>
    links.reduce((total, link) => total + of(link), 0)
  const delayed = sum(({ delayedBytes }) => delayedBytes)
  const held = sum(({ heldBytes }) => heldBytes)
  const busiest = Math.max(0, ...links.map(({ delayedBytes }) => delayedBytes))
  return {
    delayed,
    held,
    busiest,
    line: `the fault acted on ${byteText(delayed + held)} on links of ${listed(record.targets)}`,
  }
}

const notCounted: FaultEffect = { seen: null, why: 'no node reported its link counters', lines: [], figures: {} }

export function latencyEffect(observations: Observations, window: Window): FaultEffect {
  const bytes = countBytes(window)
  if (!bytes) return notCounted
  const figures = { delayedBytes: bytes.delayed }
  if (bytes.delayed === 0)
    return { seen: false, isIdle: true, why: 'it delayed no traffic', lines: [bytes.line], figures }
  // The fastest blocks show the delay best, because others have further delays.
  const before = delays(observations, window, observations.began, observations.injecting)
  const during = delays(observations, window, window.from, window.to)
  const [calm, slow] = [quantile(before, 0.1), quantile(during, 0.1)]
  if (calm === undefined || slow === undefined) return { seen: true, why: bytes.line, lines: [bytes.line], figures }
  const line = `the fastest blocks over these links took ${span(slow)}, ${span(calm)} before`
  const all = { ...figures, delayBeforeMs: calm, delayDuringMs: slow }
  const { action } = window.compiled.fault
  const surely = action.kind === 'latency' ? action.delayMs - 2 * action.jitterMs : 0
  const slowed = during.filter(delay => delay - calm >= surely * VISIBLE_SHARE)
  // Reordered packets skip the delay.
  const expected = during.length * (1 - (window.compiled.link.reordering ?? 0))
  if (surely >= VISIBLE_MS && slowed.length < expected / 2)
    return { seen: false, why: `${line}: no delay of ${span(surely)}`, lines: [bytes.line, line], figures: all }
  return { seen: true, why: line, lines: [bytes.line, line], figures: all }
}

export function bandwidthEffect(_observations: Observations, window: Window): FaultEffect {
  const { action } = window.compiled.fault
  const bytes = countBytes(window)
  if (!bytes || action.kind !== 'bandwidth') return notCounted
  const needed = bytes.busiest / ((window.to - window.from) / 1_000)
  const use = needed / action.rate
  const figures = { delayedBytes: bytes.delayed, usePercent: use * 100 }
  const line = `the busiest link needed ${percentText(use)} of the ${rateText(action.rate, 6)} it had`
  if (use >= BUSY_SHARE) return { seen: true, why: line, lines: [bytes.line, line], figures }
  const why = `${line}, so it slowed nothing: choose at most ${rateText(needed)}`
  return { seen: false, isIdle: true, why, lines: [bytes.line, line], figures }
}

export function lossEffect(_observations: Observations, window: Window): FaultEffect {
  const { action } = window.compiled.fault
  const bytes = countBytes(window)
  if (!bytes || action.kind !== 'loss') return notCounted
  const met = bytes.delayed + bytes.held
  const figures = { delayedBytes: bytes.delayed, heldBytes: bytes.held }
  if (met === 0) return { seen: false, isIdle: true, why: 'its links carried no traffic', lines: [bytes.line], figures }
  if (action.loss >= 1) {
    const why = `${byteText(met)} lost, nothing got through`
    return { seen: true, why, lines: [why], figures }
  }
  const packets = window.record.counters.flatMap(({ links }) => links).flatMap(({ lostPackets }) => lostPackets ?? [])
  if (packets.length > 0) {
    const lost = packets.reduce((sum, count) => sum + count, 0)
    const line = `${byteText(met)} exposed to loss, ${plural(lost, 'packet')} lost`
    return { seen: lost > 0, isIdle: lost === 0, why: line, lines: [line], figures: { ...figures, lostPackets: lost } }
  }
  const expected = (met / PACKET_BYTES) * action.loss
  const line = `${byteText(met)} exposed to loss, about ${Number(expected.toPrecision(2))} packets lost`
  const seen = expected >= SURE_LOSSES ? true : null
  return {
    seen,
    why: seen ? line : `${line}: possibly none`,
    lines: [line],
    figures: { ...figures, expectedLosses: expected },
  }
}

/** Damaged packets are not counted: the fault took effect when it acted on enough bytes that some must be damaged. */
export function corruptionEffect(_observations: Observations, window: Window): FaultEffect {
  const { action } = window.compiled.fault
  const bytes = countBytes(window)
  if (!bytes || action.kind !== 'corruption') return notCounted
  const expected = (bytes.delayed / PACKET_BYTES) * action.corruption
  const line = `${byteText(bytes.delayed)} exposed to corruption, about ${Number(expected.toPrecision(2))} packets corrupted`
  const seen = expected >= SURE_LOSSES ? true : null
  const figures = { delayedBytes: bytes.delayed, expectedLosses: expected }
  return { seen, why: seen ? line : `${line}: possibly none`, lines: [line], figures }
}

/** Delays of blocks over links of the fault, by the true clock, because a producer's clock may be wrong. */
function delays(
  { blocks, events, full, nodeOf }: Observations,
  { compiled }: Window,
  from: number,
  to: number,
): number[] {
  return events('block').flatMap(({ node, event }) => {
    const sender = nodeOf(event.from)
    const affected =
      sender && event.at >= from && event.at < to && linkUnder(compiled, sender.name, node).delayMs !== undefined
    const { madeAt, isDated } = blocks.known.get(event.hash)!
    // Light nodes fetch headers, and blocks made earlier were already in flight.
    return affected && isDated && madeAt >= from && full.includes(node) ? [(event.receivedAt ?? event.at) - madeAt] : []
  })
}
