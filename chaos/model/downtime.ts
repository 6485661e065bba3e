// For how long a chain lets a validator be away. Pure.

import { SIGNING_WINDOW } from '../../api/calendar.ts'
import { percentage } from '../../api/units.ts'
import type { TestnetFacts } from './testnet-facts.ts'

/** A validator may be jailed when it has missed more than `tolerated` of `window` blocks in a row. */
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
