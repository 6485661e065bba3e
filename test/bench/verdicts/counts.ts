// A line of the table that counts runs by their results.
import type { Result } from '../../../api/results/verdict.ts'
import type { Row } from '../row.ts'

export type CountedAs = Result | "the client's own failures" | 'without a verdict'

export const countsOf = (name: string, runs: readonly CountedAs[], more: readonly CountedAs[] = []): Row[] => [
  { name, column: 'runs', value: runs.length, unit: '' },
  ...['passed', 'inconclusive', 'failed', ...more].map(column => ({
    name,
    column,
    value: runs.filter(each => each === column).length,
    unit: '',
  })),
]
