// For chains with slots: finds the slots that stayed empty, and measures distances that count those too.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { hasSlots } from '../../../api/testnet/promises.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { SPELL_MS } from '../constants.ts'
import type { RunHistory } from '../history.ts'
import { type BlockFacts, keptBlocks } from './blocks.ts'

export interface EmptySlot {
  /** When the slot began. */
  readonly at: number
  /** The node that should have proposed; undefined when no client said so. */
  readonly node: string | undefined
}

/**
 * Returns the number of blocks from `lower` up to `upper`. On a chain that promises `blocks: duties`, epochs follow the
 * clock, so it counts slots, including the empty ones.
 */
export function distance({ record, blocks, blocksBetween }: RunHistory, upper: BlockRef, lower: BlockRef): number {
  const heights = blocksBetween(lower.height, upper.height)
  const newer = blocks.known.get(upper.hash)
  const older = blocks.known.get(lower.hash)
  if (record.testnet.blocks !== 'duties' || !newer || !older) return heights
  return Math.max(heights, Math.round(slotsApartMs(older, newer) / record.testnet.blockIntervalMs))
}

/** Writes a `distance` with its unit. */
export const distanceText = ({ blocks }: Pick<TestnetFacts, 'blocks'>, count: number): string =>
  plural(count, blocks === 'duties' ? 'slot' : 'block')

/**
 * Returns the slots without a block on the final chain, oldest first. The time in a header gives the block's slot.
 * Returns null for a chain without slots, or without recorded blocks.
 */
export function emptySlots(history: RunHistory): EmptySlot[] | null {
  const { record, ended, events } = history
  if (!hasSlots(record.testnet)) return null
  const { blockIntervalMs } = record.testnet
  const made = keptBlocks(history)
  if (made.length === 0) return null
  const names = new Map(record.testnet.nodes.map(({ validator, name }) => [validator, name]))
  const reports = Map.groupBy(
    events('block').filter(({ event }) => event.missed),
    ({ event }) => event.hash,
  )
  return made.flatMap((block, index) => {
    const { height, madeAt, stampedAt } = block
    const next = made[index + 1]
    const missed = reports.get(next?.hash ?? '')?.flatMap(({ event }) => event.missed ?? []) ?? []
    // After the last block, slots count until `SPELL_MS` before the end. Later blocks may not have been reported yet.
    const waitedMs = next ? slotsApartMs(block, next) : ended - SPELL_MS - madeAt
    // Two blocks that are 4 slots and 1 height apart have 3 empty slots between them. Heights are counted, because a
    // block for which no event was recorded has filled its slot too.
    const empty = Math.round(waitedMs / blockIntervalMs) - (next ? history.blocksBetween(height, next.height) : 1)
    return Array.from({ length: Math.max(0, empty) }, (_, slot) => {
      const laterMs = (slot + 1) * blockIntervalMs
      // The event of the next block lists the missed slots with their times and proposers.
      const report = missed.find(({ at }) => Math.abs(at - stampedAt - laterMs) < blockIntervalMs / 2)
      return { at: madeAt + laterMs, node: report && names.get(report.producer) }
    })
  })
}

/** Returns a text such as `validator-1 missed 4, validator-0 missed 1`; empty when no proposer is known. */
export const whoMissed = (slots: readonly EmptySlot[]): string =>
  [...Map.groupBy(slots, ({ node }) => node)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .flatMap(([node, missed]) => (node === undefined ? [] : [`${node} missed ${missed.length}`]))
    .slice(0, 3)
    .join(', ')

/**
 * Returns the time between the slots of two blocks. It comes from their headers, but is bounded by the samples, because
 * a clock may be skewed.
 */
const slotsApartMs = (older: BlockFacts, newer: BlockFacts): number =>
  Math.min(newer.seenAt - older.notBefore, Math.max(newer.notBefore - older.seenAt, newer.stampedAt - older.stampedAt))
