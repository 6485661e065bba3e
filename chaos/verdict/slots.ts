// Chains with slots: which ones stayed empty, and distances that count those too.
import type { BlockRef } from '../../api/observation.ts'
import { hasSlots } from '../../api/promises.ts'
import { plural } from '../../foundation/format.ts'
import type { TestnetFacts } from '../record.ts'
import { REPORTED_MS } from './block-history.ts'
import type { Observations } from './observations.ts'

export interface EmptySlot {
  /** When it began. */
  readonly at: number
  /** The node that should have proposed; undefined when no client said so. */
  readonly node: string | undefined
}

/** Returns how far a block is below another. Where epochs follow the clock, that is in slots, because heights fall behind. */
export function distance({ record, blocks, blocksBetween }: Observations, upper: BlockRef, lower: BlockRef): number {
  const heights = blocksBetween(lower.height, upper.height)
  const [newer, older] = [blocks.known.get(upper.hash), blocks.known.get(lower.hash)]
  if (record.testnet.blocks !== 'duties' || !newer || !older) return heights
  return Math.max(heights, Math.round((newer.madeAt - older.madeAt) / record.testnet.blockIntervalMs))
}

/** Writes a `distance` with its unit. */
export const distanceText = ({ blocks }: Pick<TestnetFacts, 'blocks'>, count: number): string =>
  plural(count, blocks === 'duties' ? 'slot' : 'block')

/** Returns the slots without a block on the final chain, oldest first; null for a chain without slots, or without recorded blocks. */
export function emptySlots(observations: Observations): EmptySlot[] | null {
  const { blocks, record, ended, finalChain, events } = observations
  if (!hasSlots(record.testnet)) return null
  const { blockIntervalMs } = record.testnet
  const made = [...finalChain.values()].flatMap(hash => blocks.known.get(hash) ?? []).reverse()
  if (made.length === 0) return null
  const names = new Map(record.testnet.nodes.map(({ validator, name }) => [validator, name]))
  const reports = Map.groupBy(
    events('block').filter(({ event }) => event.missed),
    ({ event }) => event.hash,
  )
  return made.flatMap(({ madeAt }, index) => {
    const next = made[index + 1]
    const missed = reports.get(next?.hash ?? '')?.flatMap(({ event }) => event.missed ?? []) ?? []
    // The blocks of the last moments may not have been reported yet.
    const empty = Math.round(((next?.madeAt ?? ended - REPORTED_MS) - madeAt) / blockIntervalMs) - 1
    return Array.from({ length: Math.max(0, empty) }, (_, slot) => {
      const at = madeAt + (slot + 1) * blockIntervalMs
      const report = missed.find(each => Math.abs(each.at - at) < blockIntervalMs / 2)
      return { at, node: report && names.get(report.producer) }
    })
  })
}

/** Returns a text such as `validator-1 missed 4, validator-0 missed 1`; empty when no proposer is known. */
export const whoMissed = (slots: readonly EmptySlot[]): string =>
  [...Map.groupBy(slots, ({ node }) => node)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .flatMap(([node, own]) => (node === undefined ? [] : [`${node} missed ${own.length}`]))
    .slice(0, 3)
    .join(', ')
