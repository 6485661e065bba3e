// The phrases that findings share.

import { span } from '../../foundation/format.ts'
import type { TimeSpan } from '../connectivity.ts'

/** Returns a time as the logs of clients have it: `12:00:41 UTC`. */
export const clockText = (at: number): string => `${new Date(at).toISOString().slice(11, 19)} UTC`

/** Returns a time of the run as `3.2 s after the last fault (12:00:41 UTC)`, or relative to the first. */
export function moment({ faults }: { readonly faults: TimeSpan | null }, at: number): string {
  if (!faults || at < faults.from) return `before the faults (${clockText(at)})`
  const [since, what] = at < faults.to ? [faults.from, 'the first fault began'] : [faults.to, 'the last fault']
  return `${span(at - since)} after ${what} (${clockText(at)})`
}

/** Returns at most so many lines, of which the last counts those that are left out. */
export const firstLines = (lines: readonly string[], most: number): readonly string[] =>
  lines.length <= most ? lines : [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`]

/** Returns the first of all sentences that differ only in their numbers, hashes, numbered nodes and times. */
export function unlike(texts: readonly string[]): string[] {
  const details = /(\S*\d\S* ?|m?s |before the faults |after the (first fault began|last fault) )+/g
  return [...Map.groupBy(texts, text => text.replace(details, '#')).values()].map(([first]) => first!)
}
