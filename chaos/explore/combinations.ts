// Chooses the testnet of a run so that each pair of a theme and a variation, and of two variations, occurs early. Most
// failures that depend on settings need only two of them. Source: Cohen et al., "The AETG System" (IEEE TSE 1997).
//
// A *theme* is what a run of the search is about, such as the disk. A *variation* is a setting of the testnet that the
// search changes, such as the load.

/**
 * The level of each variation with which a testnet was drawn, such as `{ load: 'high' }`. A setting that is left as the
 * file has it has no level.
 */
export type Levels = Readonly<Record<string, string>>

/** Maps each pair to the number of the first run that had it. */
export type MetPairs = Record<string, number>

/** This many testnets are drawn for a run, and the one with the most new pairs is taken. */
const CANDIDATES = 12
/**
 * If the first testnets up to this number have no new pair, hardly any pair is left. The run then takes the very first,
 * so that each variation occurs with its usual probability (`shares` in variations.ts).
 */
const FUTILE_CANDIDATES = 3
const MAX_PAIRS = 4_096

/** Returns all pairs of the theme and the levels, such as `mixed + load: high` and `load: high + size: few`. */
function pairsOf(theme: string, levels: Levels): string[] {
  const own = Object.entries(levels).map(([name, level]) => `${name}: ${level}`)
  const all = [theme, ...own.sort()]
  return all.flatMap((first, index) => all.slice(index + 1).map(second => `${first} + ${second}`))
}

/** Returns the testnet with the most pairs that no run before this one had. `draw` returns another for each number. */
export function withMostNewPairs<Drawn extends { readonly levels: Levels }>(
  draw: (number: number) => Drawn,
  met: Readonly<MetPairs>,
  { theme, run }: { readonly theme: string; readonly run: number },
): Drawn {
  const scored = (number: number) => {
    const drawn = draw(number)
    // A pair that this very run has noted still counts as new, so a run that is drawn again gets the same scores.
    return { drawn, gain: pairsOf(theme, drawn.levels).filter(pair => (met[pair] ?? run) >= run).length }
  }
  let best = scored(0)
  for (let number = 1; number < (best.gain > 0 ? CANDIDATES : FUTILE_CANDIDATES); number++) {
    const other = scored(number)
    if (other.gain > best.gain) best = other
  }
  return best.drawn
}

/** Adds the pairs of a run that was drawn. */
export function notePairs(met: MetPairs, levels: Levels, { theme, run }: { theme: string; run: number }): void {
  for (const pair of pairsOf(theme, levels).slice(0, Math.max(0, MAX_PAIRS - Object.keys(met).length)))
    met[pair] ??= run
}
