// Decides which runs of a search are about functions, about generated transactions, or about the life of the chain. The
// remaining, ordinary runs are numbered separately, so they keep their order and what a seed draws for them.
//
// A *theme* is what a run is about. The themes of a chain's life are its validators, epochs, releases and time.

import type { LifeThemeName } from '../../api/results/search.ts'

/** `turn` counts the earlier runs of the same theme, and `number` the earlier ordinary runs. */
export type PlaceInSearch =
  { readonly theme: LifeThemeName | 'transactions' | 'functions'; readonly turn: number } | { readonly number: number }

/** After its first run, a theme gets one more for about this many ordinary runs. */
const ORDINARY_RUNS = 6

/**
 * Returns the theme of the run with this number, or its number among the ordinary runs. The first run is an ordinary
 * one, and one run of each theme follows. `hasOrdinary` is false if the search may draw only the faults of these
 * themes.
 */
export function placeOfRun(run: number, themes: readonly LifeThemeName[], hasOrdinary = true): PlaceInSearch {
  const lifeRun = (count: number): PlaceInSearch => ({
    theme: themes[count % themes.length] ?? 'epochs',
    turn: Math.floor(count / themes.length),
  })
  if (themes.length === 0 || (run === 0 && hasOrdinary)) return { number: run }
  if (!hasOrdinary) return lifeRun(run)
  if (run <= themes.length) return lifeRun(run - 1)
  // From here on the runs come in rounds of `between` ordinary runs and one run of the next theme. With two themes A
  // and B, the whole order is: 0, A, B, then 1, 2, 3, A, then 4, 5, 6, B, and so on.
  const between = Math.max(1, Math.floor(ORDINARY_RUNS / themes.length))
  const later = run - themes.length - 1
  const rounds = Math.floor(later / (between + 1))
  const step = later % (between + 1)
  return step < between ? { number: 1 + rounds * between + step } : lifeRun(themes.length + rounds)
}

/** Transactions and functions each get one in this many runs. */
const EVERY = 3

/**
 * Gives the theme every third run from the `first` on. `others` places the remaining runs, and gets their numbers as if
 * the theme's runs did not exist.
 */
export function interleaved(
  theme: 'transactions' | 'functions',
  first: number,
  others: (run: number) => PlaceInSearch,
): (run: number) => PlaceInSearch {
  return run => {
    if (run < first) return others(run)
    const turn = Math.floor((run - first) / EVERY)
    return (run - first) % EVERY === 0 ? { theme, turn } : others(run - turn - 1)
  }
}

/**
 * Works like `placeOfRun` for a chain with generated transactions. They get the very first run, because most outages of
 * real chains were set off by a transaction.
 */
export function placeAmongTransactions(
  run: number,
  themes: readonly LifeThemeName[],
  hasOrdinary: boolean,
): PlaceInSearch {
  if (themes.length === 0 && !hasOrdinary) return { theme: 'transactions', turn: run }
  return interleaved('transactions', 0, other => placeOfRun(other, themes, hasOrdinary))(run)
}
