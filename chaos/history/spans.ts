// Arithmetic on spans of time. A span includes its start, but not its end.

import { required } from '../../foundation/required.ts'
import { MAX_LAG_BLOCKS } from '../model/chain/convergence.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { POLL_MS, SPELL_MS, SPELL_WINDOWS } from './constants.ts'

export const isWithin = (spans: readonly TimeSpan[], at: number): boolean =>
  spans.some(({ from, to }) => from <= at && at < to)

export const totalMs = (spans: readonly TimeSpan[]): number => spans.reduce((sum, { from, to }) => sum + to - from, 0)

/** Returns the time that any of the spans covers, in order and without overlaps. */
export function unionOf(spans: readonly TimeSpan[]): TimeSpan[] {
  const union: { from: number; to: number }[] = []
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = union.at(-1)
    if (last && from <= last.to) last.to = Math.max(last.to, to)
    else if (to > from) union.push({ from, to })
  }
  return union
}

/** Returns the parts of the spans that lie inside a time. */
export const partsInside = <S extends TimeSpan>(spans: readonly S[], time: TimeSpan): S[] =>
  spans
    .filter(({ from, to }) => Math.max(from, time.from) < Math.min(to, time.to))
    .map(span => ({ ...span, from: Math.max(span.from, time.from), to: Math.min(span.to, time.to) }))

/** Returns the parts of a time that none of the spans covers. */
export function partsOutside(spans: readonly TimeSpan[], time: TimeSpan): TimeSpan[] {
  const covered = unionOf(partsInside(spans, time))
  const parts = [{ to: time.from }, ...covered].map(({ to }, index) => ({
    from: to,
    to: covered[index]?.from ?? time.to,
  }))
  return parts.filter(({ from, to }) => from < to)
}

/**
 * Returns the index of the last entry whose time is not after `time`, or -1. The entries are in the order of
 * their times.
 */
export function lastIndexUpTo<T>(entries: readonly T[], timeOf: (entry: T) => number, time: number): number {
  let low = -1
  let high = entries.length - 1
  while (low < high) {
    const middle = Math.floor((low + high + 1) / 2)
    if (timeOf(required(entries[middle], 'entry', middle)) <= time) low = middle
    else high = middle - 1
  }
  return low
}

/** A time in which a node did not do its work. It lasted `ms`, of which a late machine cannot explain `certainMs`. */
export interface Spell extends TimeSpan {
  readonly ms: number
  readonly certainMs: number
}

/**
 * Finds where spells add up to more than the limit. For each spell, it takes those that began at most `SPELL_WINDOWS`
 * times the limit before its end, and returns that group if their `part` exceeds the limit together. For example, two
 * spells of 3 s within 20 s overrun a limit of 5 s.
 */
export function overruns<S extends Spell>(spells: readonly S[], limitMs: number, part: 'ms' | 'certainMs'): S[][] {
  return spells
    .map((last, index) =>
      spells.slice(0, index + 1).filter(({ from }) => from === last.from || from > last.to - SPELL_WINDOWS * limitMs),
    )
    .filter(group => group.reduce((sum, spell) => sum + spell[part], 0) > limitMs)
}

/** Returns whether one of the spells could still add up with a spell that begins at `now`. */
export const mayAddUp = (spells: readonly Spell[], limitMs: number, now: number): boolean =>
  spells.some(({ from, certainMs }) => certainMs >= POLL_MS && from > now - SPELL_WINDOWS * limitMs)

/** Returns for how long votes and blocks from before a moment may still arrive. */
export const inFlightMs = (blockIntervalMs: number): number => Math.max(SPELL_MS, MAX_LAG_BLOCKS * blockIntervalMs)
