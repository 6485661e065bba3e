// Rules between the fields of an entry in a chain's calendar.

import type { RuleViolation } from '../parsing/errors.ts'
import { RETAINED_BLOCKS, SIGNING_WINDOW, type WrittenCalendarEntry } from '../testnet/calendar.ts'
import type { Testnet } from '../testnet/testnet.ts'

/** Checks that each entry of `chain.calendar` is a period, a fork or a wait, and does not mix blocks with times. */
export function checkCalendar({ spec }: Testnet): RuleViolation[] {
  return Object.entries(spec.chain.calendar ?? {}).flatMap(([name, entry]) => {
    const violation = checkEntry(entry) ?? checkWindow(name, entry)
    return violation ? { ...violation, path: ['spec', 'chain', 'calendar', name, ...violation.path] } : []
  })
}

function checkEntry({ every, at, lasts }: WrittenCalendarEntry): RuleViolation | undefined {
  const boundary = every ?? at
  if (boundary === undefined && lasts === undefined)
    return {
      path: [],
      message: 'does not say when it comes',
      fix: 'write `every: 50` for a period, `at: 120` for a fork, or `lasts: 21d` for a wait',
    }
  if (boundary !== undefined && lasts !== undefined)
    return {
      path: ['lasts'],
      message: 'cannot be combined with `every` or `at`, because a wait has no fixed boundary',
      fix: 'move it into an entry of its own',
    }
  if (every !== undefined && at !== undefined && typeof every !== typeof at)
    return typeof every === 'number'
      ? { path: ['at'], message: 'is a time, but `every` counts blocks', fix: 'write the height of the first boundary' }
      : { path: ['at'], message: 'is a height, but `every` is a duration', fix: 'write the time of the first boundary' }
  return undefined
}

/** The judge reads the entries with these names as numbers of blocks. Each text says what its entry means. */
const windows = new Map([
  [SIGNING_WINDOW, 'is the window in which the chain counts missed blocks'],
  [RETAINED_BLOCKS, 'says how many blocks the nodes keep'],
])

/** Refuses an entry that is named in `windows`, unless its `lasts` is a number of blocks. */
function checkWindow(name: string, { lasts }: WrittenCalendarEntry): RuleViolation | undefined {
  const message = windows.get(name)
  if (message === undefined || typeof lasts === 'number') return undefined
  return { path: [], message, fix: 'write a number of blocks, such as `lasts: 100`' }
}
