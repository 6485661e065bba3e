// The phrases that findings share.

import type { Finding } from '../../api/results/verdict.ts'
import { span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import type { Experiment } from '../model/values.ts'
import { type BegunFaults, hasWaitedInVain } from './in-vain.ts'
import type { Halt } from './nodes/halts.ts'

/** Returns a time as the logs of clients have it: `12:00:41.539 UTC`. */
export const clockText = (at: number): string => `${new Date(at).toISOString().slice(11, 23)} UTC`

interface TimedRun {
  readonly faults: TimeSpan | null
  readonly began: number
  readonly record: BegunFaults & { readonly experiment: Pick<Experiment, 'faults'> }
}

const timePhrases = {
  withFaults: {
    before: 'before the faults',
    after: 'after the faults',
    afterLast: 'after the last fault',
    start: 'the first fault',
  },
  withoutFaults: {
    before: 'in the baseline',
    after: 'after the baseline',
    afterLast: 'after the baseline',
    start: 'the end of the baseline',
  },
}

/** Returns the phrases for the two parts of a run that findings compare. */
export const timePhrasesOf = ({ record }: Pick<TimedRun, 'record'>) =>
  timePhrases[hasFaults(record) ? 'withFaults' : 'withoutFaults']

/** Returns the time limit of the heal, and says so if Trellis has raised it. */
export const healLimitText = ({ heal: { withinMs, askedMs = withinMs } }: Pick<Experiment, 'heal'>): string =>
  span(withinMs) + (withinMs > askedMs ? ` (raised from ${span(askedMs)})` : '')

/** Returns a time of the run as `3.2 s after the last fault`, or relative to the first, or without any to the start. */
export function moment({ faults, began, record }: TimedRun, at: number): string {
  if (!hasFaults(record)) return `${span(Math.max(0, at - began))} into the run`
  if (!faults || at < faults.from) return 'before the faults'
  const [since, what] = at < faults.to ? [faults.from, 'the first fault began'] : [faults.to, 'the last fault']
  return `${span(at - since)} after ${what}`
}

/** Returns the end of a sentence that names the nodes that halted and got no upgrade; empty without any. */
export function withoutUpgradeText({ halts }: { readonly halts: readonly Halt[] }): string {
  const left = halts.filter(({ to }) => to === Infinity)
  const [first] = left
  if (!first) return ''
  return `; ${listed(left.map(({ node }) => node))} halted at height ${first.height} and got no upgrade`
}

/** Returns at most `most` lines. If lines are left out, the last line says how many. */
export const firstLines = (lines: readonly string[], most: number): readonly string[] =>
  lines.length <= most ? lines : [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`]

/**
 * Removes similar sentences. Of those that differ only in their numbers, hashes, numbered nodes and times, it keeps the
 * first.
 */
export function withoutSimilar(texts: readonly string[]): string[] {
  const details = /(\S*\d\S* ?|m?s |before the faults |into the run |after the (first fault began|last fault) )+/g
  return [...Map.groupBy(texts, text => text.replace(details, '#')).values()].flatMap(similar => similar.slice(0, 1))
}

/** Returns the nodes that are not in the largest group, or all of them when no group is the largest. */
export function outsiders(groups: readonly (readonly string[])[]): string[] {
  const sorted = groups.toSorted((a, b) => b.length - a.length)
  return [...new Set(sorted.slice(sorted[0]?.length === sorted[1]?.length ? 0 : 1).flat())]
}

/** Returns the finding as a sentence that stands by itself. The value of a user's check needs its title for that. */
export const sentenceOf = ({ id, title, value }: Finding): string =>
  id.startsWith('own-') ? `${title}: ${value}` : value

const hasFaults = (record: TimedRun['record']): boolean =>
  record.experiment.faults.length > 0 && !hasWaitedInVain(record)
