// The eight held-out bugs of the market. bugs/ has their mechanisms and sources, and witness/ their triggers.

export interface MarketBug {
  /** The value of the variable `BUG`. */
  readonly name: string
  readonly class: 'nondeterminism' | 'memory' | 'panic'
  /**
   * What stops a node. With `state-differs` it computes another app hash than its peers. With `results-differ` the state is the same,
   * and the hash of the transactions' results is not. With `block-panics` every node panics at the end of the same block.
   */
  readonly symptom: 'state-differs' | 'results-differ' | 'block-panics'
}

export const marketBugs: readonly MarketBug[] = [
  { name: 'nondeterminism-1', class: 'nondeterminism', symptom: 'results-differ' },
  { name: 'nondeterminism-2', class: 'nondeterminism', symptom: 'state-differs' },
  { name: 'nondeterminism-3', class: 'nondeterminism', symptom: 'state-differs' },
  { name: 'memory-1', class: 'memory', symptom: 'results-differ' },
  { name: 'memory-2', class: 'memory', symptom: 'results-differ' },
  { name: 'memory-3', class: 'memory', symptom: 'state-differs' },
  { name: 'panic-1', class: 'panic', symptom: 'block-panics' },
  { name: 'panic-2', class: 'panic', symptom: 'block-panics' },
]
