// `latency` delays traffic.

import { z } from 'zod'
import { linkWith } from '../../../api/control/link.ts'
import { duration, milliseconds, percent, percentage } from '../../../api/values/units.ts'
import { quantile } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { linkUnder } from '../../model/network/link-rules.ts'
import { consensusPromises } from '../../model/traits.ts'
import { anySize, faultOn } from '../choices.ts'
import type { FaultEffect } from '../effect.ts'
import { countBytes, keepLinkRules, notCounted } from '../families/links.ts'
import type { FaultType } from '../fault-type.ts'

/**
 * A delay of at least VISIBLE_MS must slow half of the blocks by at least VISIBLE_SHARE of it. Smaller delays are lost
 * in other variation, and a single block can seem faster than it was when the event that dates it is missing.
 */
const VISIBLE_MS = 100
const VISIBLE_SHARE = 0.5

const schema = z.strictObject({
  delay: duration({ min: '1ms', max: '60s' }).describe(
    'Delay that is added in each direction, so a round trip grows by twice as much.',
  ),
  jitter: duration({ min: '0ms', max: '60s' }).default('0ms').describe('Standard deviation of the delay.'),
  correlation: percent().default('0%').describe("How much a packet's jitter depends on that of the previous packet."),
  reordering: percent({ max: '50%' })
    .default('0%')
    .describe('Share of the packets that skip the delay and overtake others. TCP still delivers the bytes in order.'),
})

type LatencyAction = {
  readonly kind: 'latency'
  readonly delayMs: number
  readonly jitterMs: number
  readonly correlation: number
  /** This is a share from 0 to 1. It is absent if no packets are reordered. */
  readonly reordering?: number
}

export const latencyFault: FaultType<typeof schema, LatencyAction> = {
  meaning: 'Delays the traffic to and from the selected nodes.',
  page: {
    title: 'network delay',
    finds:
      'Consensus timeouts that are too short for distant nodes, sync requests that time out again and again, and validators whose blocks come too late to count.',
    tookEffectWhen:
      'it delayed traffic on its links. With a delay of 100 ms or more, blocks must also have arrived later than before',
    example: { file: 'examples/chaos/slow-best-miner.yaml', on: 'examples/weights.yaml' },
    notes: [
      'An ordinary delay may slow a chain, but must not halt it. A delay is ordinary if, with twice its jitter, it is at most 157 ms (that between opposite places on Earth) and at most half a block interval, and has no `reordering`. The longest latency between regions, and the ordinary delays that are already in force, are added to it. Under a longer delay the selected nodes owe no blocks, unless you set the limit `longestPause`.',
      'For a delay that lasts as long as the testnet, use `network.regions` or `network.links` of the [Testnet](../testnet.md#network).',
    ],
  },
  schema,
  resolve: ({ delay, jitter, correlation, ...fields }) => {
    const reordering = percentage(fields.reordering)
    return {
      kind: 'latency',
      delayMs: milliseconds(delay),
      jitterMs: milliseconds(jitter),
      correlation: percentage(correlation),
      ...(reordering > 0 && { reordering }),
    }
  },
  suitsServices: true,
  traits: ({ kind: _, ...link }) => ({ tests: consensusPromises, link: linkWith(link) }),
  act: keepLinkRules,
  effect: latencyEffect,
  search: {
    variants: [
      {
        kind: 'latency',
        draw: faultOn(anySize, [5, 20], choose => {
          const delayMs = Math.round(choose.chance.logarithmic(50, Math.min(5_000, choose.blocks(2))))
          const jitter = `${Math.round(delayMs * choose.chance.between(0.1, 0.5))}ms`
          return { latency: { delay: `${delayMs}ms`, ...(choose.chance.is(0.5) && { jitter }) } }
        }),
      },
    ],
    extras: ['jitter', 'correlation', 'reordering'],
  },
}

/** Judges a delay. It took effect if it delayed traffic and, unless it is too small to see, blocks arrived later. */
function latencyEffect(history: RunHistory, window: Window<LatencyAction>): FaultEffect {
  const bytes = countBytes(window)
  if (!bytes) return notCounted
  const figures = { delayedBytes: bytes.delayed }
  if (bytes.delayed === 0)
    return { holds: false, isIdle: true, text: 'it delayed no traffic', lines: [bytes.line], figures }
  // The fastest blocks show the delay best, because others have further delays.
  const before = delays(history, window, history.began, history.injecting)
  const during = delays(history, window, window.from, window.to)
  const calm = quantile(before, 0.1)
  const slow = quantile(during, 0.1)
  if (calm === undefined || slow === undefined) return { holds: true, text: bytes.line, lines: [bytes.line], figures }
  const line = `the fastest blocks over these links took ${span(slow)}, ${span(calm)} before`
  const all = { ...figures, delayBeforeMs: calm, delayDuringMs: slow }
  const { action } = window.compiled.fault
  // Jitter is a standard deviation, so nearly all packets get at least this delay.
  const leastDelayMs = action.delayMs - 2 * action.jitterMs
  const slowed = during.filter(delay => delay - calm >= leastDelayMs * VISIBLE_SHARE)
  // Reordered packets skip the delay.
  const expected = during.length * (1 - (window.compiled.link.reordering ?? 0))
  if (leastDelayMs >= VISIBLE_MS && slowed.length < expected / 2)
    return { holds: false, text: `${line}: no delay of ${span(leastDelayMs)}`, lines: [bytes.line, line], figures: all }
  return { holds: true, text: line, lines: [bytes.line, line], figures: all }
}

/**
 * Returns the times that blocks took over the links of the fault. They are measured by the true clock, because a
 * producer's clock may be wrong.
 */
function delays(
  { blocks, events, full, nodeOf }: RunHistory,
  { compiled }: Window,
  from: number,
  to: number,
): number[] {
  return events('block').flatMap(({ node, event }) => {
    const sender = nodeOf(event.from)
    const affected =
      sender && event.at >= from && event.at < to && linkUnder(compiled, sender.name, node).delayMs !== undefined
    const { madeAt, notBefore } = required(blocks.known.get(event.hash), 'block', event.hash)
    // A block counts only if it came over a delayed link, was made in this time, and went to a full node, because a
    // light node only fetches headers. `madeAt` must be the earliest possible time, or the delay could seem too short.
    return affected && notBefore === madeAt && madeAt >= from && full.includes(node)
      ? [(event.receivedAt ?? event.at) - madeAt]
      : []
  })
}
