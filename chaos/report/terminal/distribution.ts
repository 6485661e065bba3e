// How heal times and reorg depths are distributed over runs that differ only in their seed.
import type { ComparedRun } from '../../../api/results/verdict.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { figureOf } from '../outcome.ts'
import { roundStep } from '../round-step.ts'

const MAX_BARS = 8
const BAR_COLUMNS = 24

/** These figures of the finding `healed` get a histogram. */
const figures: readonly { title: string; name: string; text: (value: number) => string }[] = [
  { title: 'Time to heal', name: 'tookMs', text: span },
  { title: 'Reorg depth', name: 'deepestBlocks', text: String },
]

/** Returns a summary, a histogram and an empty line for each figure that several runs have. */
export function distributionLines(runs: readonly ComparedRun[]): string[] {
  return figures.flatMap(({ title, name, text }) => {
    const values = runs.flatMap(({ verdict }) => figureOf(verdict, 'healed', name) ?? [])
    if (values.length < 2) return []
    const without = values.length < runs.length ? `; not measured in ${plural(runs.length - values.length, 'run')}` : ''
    return [
      `${title}: median ${text(required(median(values), 'the median of', name))}, worst ${text(Math.max(...values))}${without}`,
      ...histogram(values, text),
      '',
    ]
  })
}

/** Returns a line with a bar for each range of values. A range is named by its upper end. */
export function histogram(values: readonly number[], text: (value: number) => string): string[] {
  const least = Math.min(...values)
  const most = Math.max(...values)
  const step = roundStep(Math.max(1, (most - least) / (MAX_BARS - 1)))
  const barOf = (value: number): number => Math.ceil(value / step)
  const bars = Array.from({ length: barOf(most) - barOf(least) + 1 }, (_, index) => barOf(least) + index)
  const rows = bars.map(bar => ({
    label: text(bar * step),
    count: values.filter(value => barOf(value) === bar).length,
  }))
  const width = Math.max(...rows.map(({ label }) => label.length))
  const largestCount = Math.max(...rows.map(({ count }) => count))
  return rows.map(({ label, count }) => {
    const bar = '█'.repeat(Math.ceil((BAR_COLUMNS * count) / largestCount))
    return `  up to ${label.padStart(width)} │${bar} ${count}`
  })
}
