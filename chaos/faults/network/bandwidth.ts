// `bandwidth` limits the rate of links.

import { z } from 'zod'
import { linkWith, RATE_MEANING } from '../../../api/control/link.ts'
import { MIN_COMPACT_BLOCK_BYTES } from '../../../api/testnet/stacks.ts'
import { bytesPerSecond, rate } from '../../../api/values/units.ts'
import { percentText } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { consensusPromises } from '../../model/traits.ts'
import { anySize, faultOn } from '../choices.ts'
import type { FaultEffect } from '../effect.ts'
import { countBytes, keepLinkRules, notCounted } from '../families/links.ts'
import type { FaultType } from '../fault-type.ts'

/** On a link that uses less than this part of its rate, hardly a byte has to wait. */
const BUSY_SHARE = 0.1

const schema = z.strictObject({ rate: rate({ min: '8bit/s' }).describe(RATE_MEANING) })

type BandwidthAction = {
  readonly kind: 'bandwidth'
  /** The rate is in bytes per second. */
  readonly rate: number
}

export const bandwidthFault: FaultType<typeof schema, BandwidthAction> = {
  meaning: 'Limits the bandwidth of every link to and from the selected nodes.',
  page: {
    title: 'limited bandwidth',
    finds:
      'Votes that wait behind blocks and transactions, queues that grow without a limit, and a node on a slow link that never catches up.',
    tookEffectWhen: 'the busiest of its links used at least 10 % of the rate',
    example: { file: 'examples/chaos/slow-best-miner.yaml', on: 'examples/weights.yaml' },
    notes: [
      'An idle testnet needs only a few kilobits a second on each link, so a generous limit has no effect. Choose a low rate, or add `load` to the Testnet.',
    ],
  },
  schema,
  resolve: fields => ({ kind: 'bandwidth', rate: bytesPerSecond(fields.rate) }),
  suitsServices: true,
  traits: ({ rate }) => ({ tests: consensusPromises, link: linkWith({ rate }) }),
  warnings: ({ fault: { action } }, { testnet: { blockIntervalMs, finality }, loadBytes, hasCompactRelay }) => {
    if (loadBytes === undefined) return []
    // A transaction crosses the busiest link once in gossip, and once more if its block is sent whole. With compact
    // relay, only small blocks are. The estimate is rough: with small blocks, simulated testnets of seven nodes use
    // from a quarter of it (the stack `casper`) to 1.4 times as much (the stack `websocket`).
    const crossings = 1 + (hasCompactRelay ? shareInSmallBlocks((loadBytes * blockIntervalMs) / 1_000) : 1)
    const emptyBytes = finality === 'none' ? EMPTY_BLOCK_BYTES_WITHOUT_VOTES : EMPTY_BLOCK_BYTES
    const needed = (emptyBytes * 1_000) / blockIntervalMs + crossings * loadBytes
    return [
      needed < action.rate * BUSY_SHARE &&
        `${rateText(action.rate, 6)} will have no effect: a link of this testnet needs about ${rateText(needed)}; choose less than that, or more load`,
    ]
  },
  act: keepLinkRules,
  effect: bandwidthEffect,
  search: {
    variants: [
      {
        kind: 'bandwidth',
        draw: faultOn(anySize, [5, 20], ({ chance }) => ({
          bandwidth: { rate: `${Math.round(chance.logarithmic(4, 64))}kbit/s` },
        })),
      },
    ],
  },
}

/**
 * An empty block, its votes and its gossip use this many bytes on a link. Source: the measurement of the stacks in
 * docs/benchmarks.md.
 */
const EMPTY_BLOCK_BYTES = 1_000
/**
 * An empty block uses this many bytes on a chain without votes. Source: Litecoin Core 0.21.2 used 720 on its busiest
 * link.
 */
const EMPTY_BLOCK_BYTES_WITHOUT_VOTES = 700

/**
 * Returns the share of the transactions that are in blocks too small for compact relay. Block sizes are exponentially
 * distributed, like the times between blocks.
 */
function shareInSmallBlocks(meanBlockBytes: number): number {
  const limit = MIN_COMPACT_BLOCK_BYTES / Math.max(1, meanBlockBytes)
  return 1 - (1 + limit) * Math.exp(-limit)
}

/** Judges a limit of the bandwidth. It took effect if the busiest link used at least `BUSY_SHARE` of the rate. */
function bandwidthEffect(_history: RunHistory, window: Window<BandwidthAction>): FaultEffect {
  const { action } = window.compiled.fault
  const bytes = countBytes(window)
  if (!bytes) return notCounted
  const needed = bytes.busiest / ((window.to - window.from) / 1_000)
  const use = needed / action.rate
  const figures = { delayedBytes: bytes.delayed, usePercent: use * 100 }
  const line = `the busiest link needed ${percentText(use)} of the ${rateText(action.rate, 6)} it had`
  if (use >= BUSY_SHARE) return { holds: true, text: line, lines: [bytes.line, line], figures }
  const text = `${line}, so it slowed nothing: choose at most ${rateText(needed)}`
  return { holds: false, isIdle: true, text, lines: [bytes.line, line], figures }
}

/** Formats bytes per second as the field `rate` takes them, such as `24kbit/s`. */
function rateText(bytesPerSecond: number, digits = 2): string {
  const bits = Math.max(8, Number((bytesPerSecond * 8).toPrecision(digits)))
  if (bits < 1e3) return `${bits}bit/s`
  if (bits < 1e6) return `${bits / 1e3}kbit/s`
  if (bits < 1e9) return `${bits / 1e6}Mbit/s`
  return `${bits / 1e9}Gbit/s`
}
