// Words how much of the clients' own code has run. All formats of reports use these texts.

import type { CoverageCounts, CoverageSummary } from '../../api/observing/coverage.ts'
import type { SearchKind } from '../../api/results/search.ts'
import { percentText } from '../../foundation/text/format.ts'

/**
 * A package counts as hardly tested if less than this share of it ran. The share is low because much code handles
 * errors, and does not run even in a well-tested package.
 */
const LOW_SHARE = 0.25
/** A package with a smaller share of its program is not worth a line. */
const LEAST_SIZE = 0.005
/** At most this many hardly tested packages of a program are named. */
const LISTED_PACKAGES = 6

/**
 * Each row suggests a way to reach the packages whose names match. It is not suggested if the search has tried one of
 * its `kinds`.
 */
const WAYS: readonly { readonly names: RegExp; readonly way: string; readonly kinds?: readonly SearchKind[] }[] = [
  { names: /state_?sync|snapshots?$|\/snap$/, way: 'a group with `joins` and `sync: snapshot`' },
  { names: /evidence|equivocation|slasher/, way: 'the fault `twins`', kinds: ['twins'] },
  { names: /(block|net|fast)_?sync|downloader/, way: 'a `kill` with `wipe: true`', kinds: ['wipe'] },
  { names: /(mem|tx|blob)_?pool|\/e?vm$/, way: 'the fault `transactions`', kinds: ['transactions'] },
  { names: /upgrade/, way: 'the fault `upgrade`', kinds: ['upgrade'] },
  { names: /staking|slashing/, way: 'the fault `validator`', kinds: ['join', 'leave', 'weight'] },
]

const unreachedIn = ({ all, ran }: CoverageCounts): number => all - ran
const numberText = (count: number): string => count.toLocaleString('en-US')

/**
 * Returns `31 % of cometbft ran: 12,044 of 38,710 lines, 1,031 of them only under faults`, and then what is missing.
 */
export const coverageTexts = (coverage: CoverageSummary | undefined): string[] => [
  ...(coverage?.programs ?? []).map(
    ({ name, unit, all, ran, onlyUnderFaults }) =>
      `${percentText(ran / all)} of ${name} ran: ${numberText(ran)} of ${numberText(all)} ${unit}s, ${numberText(onlyUnderFaults)} of them only under faults`,
  ),
  ...(coverage?.unseen ?? []),
]

/** Returns a table for each program, with a row for each of its packages, or for the `most` largest of them. */
export const coverageTables = (coverage: CoverageSummary | undefined, most = Number.POSITIVE_INFINITY): string[][][] =>
  (coverage?.programs ?? []).map(program => {
    const figures = ({ all, ran, onlyUnderFaults }: CoverageCounts): string[] => [
      numberText(all),
      percentText(ran / all),
      numberText(onlyUnderFaults),
    ]
    const largest = new Set(program.packages.toSorted((a, b) => b.all - a.all).slice(0, most))
    const others = program.packages.length - largest.size
    return [
      [`package of ${program.name}`, `${program.unit}s`, 'ran', 'only under faults'],
      ...program.packages.filter(each => largest.has(each)).map(each => [each.name, ...figures(each)]),
      ...(others > 0 ? [[`and ${others} smaller ones`]] : []),
    ]
  })

/**
 * Returns a sentence for each large package of which little has run, such as `4 % of statesync was reached`. Those come
 * first for which Trellis knows a fault or a setting. `tried` has the kinds of faults that took effect.
 */
export function hardlyReached(coverage: CoverageSummary | undefined, tried: readonly SearchKind[]): string[] {
  return (coverage?.programs ?? []).flatMap(program => {
    const wayTo = (name: string): string | undefined =>
      WAYS.find(({ names, kinds = [] }) => names.test(name) && !kinds.some(kind => tried.includes(kind)))?.way
    return program.packages
      .filter(({ all, ran }) => ran < LOW_SHARE * all && all >= LEAST_SIZE * program.all)
      .map(each => ({ ...each, way: wayTo(each.name) }))
      .sort((a, b) => Number(b.way !== undefined) - Number(a.way !== undefined) || unreachedIn(b) - unreachedIn(a))
      .slice(0, LISTED_PACKAGES)
      .map(({ name, all, ran, way }) => `${percentText(ran / all)} of ${name} was reached${way ? `; try ${way}` : ''}`)
  })
}
