// Computes how far the fault `timeJump` moves the clocks. It jumps either `by` a time, or `to` an entry of the chain's
// calendar. That entry is a period or a fork, which has boundaries, or a wait such as an unbonding. Pure.

import type { CalendarEntry } from '../../../api/testnet/calendar.ts'
import { nextBoundary } from '../../model/calendar/calendar.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { noEntryText } from '../../model/triggers.ts'

export type TimeJumpAction = { readonly kind: 'timeJump'; readonly byMs?: number; readonly to?: string }

type Chain = Pick<TestnetFacts, 'calendar' | 'blockIntervalMs'>

const SECOND_MS = 1_000
/**
 * A jump to a boundary leaves this much time before it, in which the fault ends and the next one aims at the boundary.
 */
const LEAD = { blocks: 6, plusMs: 2_000 }
/** A block may have the time of the one before it, so a jump past a wait goes this many block intervals further. */
const MARGIN_BLOCKS = 2

const countsTime = ({ unit }: CalendarEntry): boolean => unit === 'ms'

/** Returns why no jump can lead to the entry with this name, with the fix; undefined when one can. */
export function whyNoDestination(name: string, { calendar = [] }: Chain): string | undefined {
  const entry = calendar.find(each => each.name === name)
  if (entry)
    return countsTime(entry) ? undefined : `\`${name}\` counts blocks, which a jump does not make: shorten it instead`
  const names = calendar.filter(countsTime).map(each => each.name)
  return noEntryText(name, names, 'declare it in `spec.chain.calendar`, or write a time such as `by: 21d`')
}

/**
 * Returns the milliseconds of a jump from this time of the chain; undefined when its destination is a fork that is
 * not ahead.
 */
export function jumpLengthMs({ byMs, to }: TimeJumpAction, chain: Chain, chainTime: number): number | undefined {
  const entry = chain.calendar?.find(({ name }) => name === to)
  if (!entry) return byMs && Math.round(byMs)
  if (entry.lasts) return Math.ceil(entry.lasts + MARGIN_BLOCKS * chain.blockIntervalMs)
  // The jump ends `LEAD` before the boundary. It must last at least a second, so a closer boundary is skipped.
  const arrival = chainTime + LEAD.blocks * chain.blockIntervalMs + LEAD.plusMs
  const boundary = nextBoundary(entry, { height: 0, time: arrival + SECOND_MS })
  return boundary && Math.floor(boundary.at - arrival)
}
