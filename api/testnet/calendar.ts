// `spec.chain.calendar`: the periods and forks of a chain (docs/guides/calendar.md).

import { z } from 'zod'
import { longDuration, milliseconds } from '../values/units.ts'

export const MAX_CALENDAR_ENTRIES = 32
/** The sliding window in which a chain counts the blocks that a validator has missed. */
export const SIGNING_WINDOW = 'signing-window'
/**
 * The number of newest blocks that a node keeps. It may delete older ones. Only this name and `signing-window` mean
 * something to a verdict.
 */
export const RETAINED_BLOCKS = 'retained-blocks'
/** The wait before a jailed validator may return. A search tests that return only if the wait is short. */
export const JAIL_TIME = 'jail'
const MAX_BLOCKS = 1_000_000_000

export const calendarName = z
  .string()
  .max(40)
  .regex(/^[a-z][-a-z0-9]*$/, 'expected lowercase letters, digits and dashes')
  .meta({ examples: ['epoch'] })

const blocks = z.int().min(1).max(MAX_BLOCKS)

const length = z
  .union([blocks, longDuration({ min: '1s' })], { error: 'expected a number of blocks, or a duration' })
  .meta({ title: 'a number of blocks or a duration', examples: ['50', '24h', '21d'] })

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/
const time = z
  .string()
  .max(20)
  .regex(TIME, 'expected a time in UTC')
  .refine(text => !TIME.test(text) || !Number.isNaN(Date.parse(text)), 'is no valid date')

const position = z
  .union([blocks, time], { error: 'expected a height, or a time in UTC' })
  .meta({ title: 'a height or a time', examples: ['120', '2030-01-01T00:00:00Z'] })

const writtenEntrySchema = z.strictObject({
  every: length
    .optional()
    .describe(
      'The length of a period, such as an epoch. An integer counts blocks, so `50` has its boundaries at the heights 50, 100 and so on. A duration counts from 1970, so `24h` turns at midnight in UTC.',
    ),
  at: position
    .optional()
    .describe(
      'The height or the time of a fork, which comes only once. With `every`, it is the first boundary of the period.',
    ),
  lasts: length
    .optional()
    .describe(
      'The length of a wait or a sliding window, such as the unbonding time. It has no fixed boundary, because a transaction or a fault starts it. Not with `every` or `at`.',
    ),
  wait: z
    .boolean()
    .optional()
    .describe(
      'With `false` a run does not wait for the next boundary after its last fault. Faults can still aim at that boundary, and the verdict names it. Default: `true`, except in the entries that a preset has by default.',
    ),
})
export type WrittenCalendarEntry = z.infer<typeof writtenEntrySchema>

export const calendarSchema = z
  .record(calendarName, writtenEntrySchema)
  .refine(
    entries => Object.keys(entries).length <= MAX_CALENDAR_ENTRIES,
    `has more than ${MAX_CALENDAR_ENTRIES} entries`,
  )
  .meta({
    description:
      'The periods and forks of the chain, each under a name of your choice, such as `epoch: { every: 50 }`. A run goes on beyond their next boundaries, and faults can aim at them. A preset adds its own entries, and configures its client with those that you write under their names (docs/guides/calendar.md).',
    maxProperties: MAX_CALENDAR_ENTRIES,
  })
export type WrittenCalendar = Readonly<z.infer<typeof calendarSchema>>

/** An entry of the calendar with numbers in place of texts. A time in `at` counts milliseconds since 1970. */
export const calendarEntrySchema = z.object({
  name: calendarName,
  unit: z.enum(['blocks', 'ms']),
  every: z.number().positive().optional(),
  at: z.number().optional(),
  lasts: z.number().positive().optional(),
  wait: z.literal(false).optional(),
})
export type CalendarEntry = Readonly<z.infer<typeof calendarEntrySchema>>

const lengthValue = (written: number | string): number =>
  typeof written === 'number' ? written : milliseconds(written)

/** Returns the values of a calendar that has passed `checkCalendar`, in the order of the file. */
export function resolveCalendar(calendar: WrittenCalendar = {}): CalendarEntry[] {
  return Object.entries(calendar).map(([name, { every, at, lasts, wait }]) => ({
    name,
    unit: typeof (every ?? at ?? lasts) === 'number' ? 'blocks' : 'ms',
    ...(every !== undefined && { every: lengthValue(every) }),
    ...(at !== undefined && { at: typeof at === 'number' ? at : Date.parse(at) }),
    ...(lasts !== undefined && { lasts: lengthValue(lasts) }),
    ...(wait === false && { wait }),
  }))
}
