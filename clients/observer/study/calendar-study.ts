// What `trellis init` finds out about the periods and forks of a chain. Nothing here changes the chain.
import { secondsText } from '../../../foundation/text/format.ts'
import type { ObservedNode } from '../observed-node.ts'

/** A field of the Testnet that the chain has shown. */
export interface FoundSetting {
  /** Its path below `spec.chain`, such as `calendar.epoch`. */
  readonly path: string
  readonly value: unknown
  /** This says what shows the value, as a clause such as `the staking module says so`. */
  readonly evidence: string
}

export interface CalendarTerms {
  /**
   * Whether each run starts the chain anew, as in a Compose project. Its heights then begin again, and its times
   * may move.
   */
  readonly startsAnew: boolean
  /** Returns the files of the project by their paths, each with its text. */
  files(): Iterable<{ readonly path: string; readonly text: string }>
}

/**
 * Returns the entries of the calendar, and the promises that belong to them. Rejects when the client does not answer.
 */
export type CalendarStudy = (node: ObservedNode, terms: CalendarTerms) => Promise<FoundSetting[]>

const units = { d: 86_400_000, h: 3_600_000, m: 60_000 }

/** Returns a duration in the largest unit that leaves no remainder, such as `21d` or `384s`. */
export function exactDurationText(ms: number): string {
  const unit = Object.entries(units).find(([, length]) => ms % length === 0)
  return unit ? `${ms / unit[1]}${unit[0]}` : secondsText(ms)
}

/**
 * Returns a time as a calendar writes it; undefined for one that no date can express, as some chains write for "never".
 */
export const calendarTime = (ms: number): string | undefined => new Date(ms).toJSON()?.replace('.000', '')

/** Returns the entry of a period in time. Without a `start` that holds in each run, only its length is known. */
export const periodInTime = (lengthMs: number, start: number | undefined): object =>
  start === undefined
    ? { lasts: exactDurationText(lengthMs) }
    : { every: exactDurationText(lengthMs), at: calendarTime(start) }

/** Returns a name for the calendar: `muir-glacier` for `muirGlacier` or `MUIR_GLACIER`. */
export const calendarPath = (name: string): string =>
  `calendar.${name
    .replace(/(?<=[a-z0-9])(?=[A-Z][a-z])/g, '-')
    .replace(/[^a-z0-9]+/gi, '-')
    .toLowerCase()}`
