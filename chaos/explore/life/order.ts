// Which runs of a search are about generated transactions, and which about the life of the chain. The others keep their order, and what a seed draws for them.

import type { LifeThemeName } from '../../../api/search.ts'

/** `turn` counts the earlier runs of the same theme, and `number` the earlier ordinary runs. */
export type PlaceInSearch =
  | { readonly theme: LifeThemeName | 'transactions'; readonly turn: number }
  | { readonly number: number }

/** After its first run, a theme gets another one for about so many ordinary runs. */
const ORDINARY_RUNS = 6

/**
 * Returns what the run with this number is. The plain faults come first, then one run of each theme. `hasOrdinary` is false when only
 * the kinds of these themes may be drawn.
 */
export function placeOfRun(run: number, themes: readonly LifeThemeName[], hasOrdinary = true): PlaceInSearch {
  const lifeRun = (count: number): PlaceInSearch => ({
    theme: themes[count % themes.length] ?? 'epochs',
    turn: Math.floor(count / themes.length),
  })
  if (themes.length === 0 || (run === 0 && hasOrdinary)) return { number: run }
  if (!hasOrdinary) return lifeRun(run)
  if (run <= themes.length) return lifeRun(run - 1)
  const between = Math.max(1, Math.floor(ORDINARY_RUNS / themes.length))
  const later = run - themes.length - 1
  const rounds = Math.floor(later / (between + 1))
  const step = later % (between + 1)
  return step < between ? { number: 1 + rounds * between + step } : lifeRun(themes.length + rounds)
}

/** One of so many runs is about generated transactions, and so is the very first: most outages have needed one. */
const TRANSACTIONS_EVERY = 3

/** Does the same as `placeOfRun` for a chain with generated transactions. */
export function placeAmongTransactions(
  run: number,
  themes: readonly LifeThemeName[],
  hasOrdinary: boolean,
): PlaceInSearch {
  if (themes.length === 0 && !hasOrdinary) return { theme: 'transactions', turn: run }
  const turn = Math.floor(run / TRANSACTIONS_EVERY)
  return run % TRANSACTIONS_EVERY === 0
    ? { theme: 'transactions', turn }
    : placeOfRun(run - turn - 1, themes, hasOrdinary)
}
