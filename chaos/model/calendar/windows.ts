// The two windows of a calendar that a verdict reads: for how long a validator may be away, and how long blocks are
// kept. Pure.

import { RETAINED_BLOCKS, SIGNING_WINDOW } from '../../../api/testnet/calendar.ts'
import { percentage } from '../../../api/values/units.ts'
import type { TestnetFacts } from '../testnet-facts.ts'

/** A validator may be jailed when it has missed more than `tolerated` of `window` consecutive blocks. */
export interface DowntimeRule {
  readonly window: number
  readonly tolerated: number
}

/** Returns the rule of a chain whose calendar has a signing window; undefined for any other. */
export function downtimeRuleOf({
  calendar = [],
  toleratedDowntime = '50%',
}: Pick<TestnetFacts, 'calendar' | 'toleratedDowntime'>): DowntimeRule | undefined {
  const window = calendar.find(({ name }) => name === SIGNING_WINDOW)?.lasts
  return window === undefined ? undefined : { window, tolerated: Math.floor(window * percentage(toleratedDowntime)) }
}

/**
 * Returns how many of the newest blocks a node must keep. It may delete older ones. Returns Infinity if the calendar
 * does not say.
 */
export const retainedBlocksOf = ({ calendar = [] }: Pick<TestnetFacts, 'calendar'>): number =>
  calendar.find(({ name }) => name === RETAINED_BLOCKS)?.lasts ?? Infinity
