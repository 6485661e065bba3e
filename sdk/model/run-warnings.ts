// Collects the warnings of an experiment's runs, such as why one may prove nothing.
import type { Warning } from '../../chaos/experiment/plan.ts'
import type { PlannedRun } from '../experiment-plan.ts'

export interface RunWarning extends Warning {
  /** These are the numbers of the runs with this warning. The list is empty if all runs have it. */
  readonly runs: readonly number[]
}

/** Returns the warnings of all runs, without repeats. */
export function runWarnings(runs: readonly PlannedRun[]): RunWarning[] {
  const found = new Map<string, { readonly warning: Warning; readonly runs: number[] }>()
  for (const [index, { plan }] of runs.entries())
    for (const warning of plan.warnings) {
      const key = JSON.stringify(warning)
      const entry = found.get(key) ?? { warning, runs: [] }
      entry.runs.push(index + 1)
      found.set(key, entry)
    }
  return [...found.values()].map(entry => ({
    ...entry.warning,
    runs: entry.runs.length === runs.length ? [] : entry.runs,
  }))
}
