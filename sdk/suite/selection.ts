// Selects which runs of a suite one command carries out, and in which order. A *shard* is the part of a suite that one
// machine runs, and `values` are the experiment, seed and variations that identify a run.

import { hash } from 'node:crypto'
import type { ComparedRun, Shard, SuiteResult } from '../../api/results/verdict.ts'
import type { ExperimentPlan } from '../../chaos/experiment/plan.ts'

/** Starting a testnet, its steady state, the heal and the observation take about this long together. */
const BESIDE_FAULTS_MS = 25_000
/** A fault whose start is known only during the run usually adds this much time. */
const OPEN_FAULT_MS = 8_000

export interface SuiteRun extends Pick<ComparedRun, 'values'> {
  readonly expectedMs: number
}

/** Returns roughly how long a run takes. It depends only on the files, so all shards of a suite agree on it. */
export function expectedMsOf({ faults }: Pick<ExperimentPlan, 'faults'>): number {
  const open = faults.filter(({ fromMs }) => fromMs === null)
  const openMs = open.reduce((sum, { repeat }) => sum + (repeat?.times ?? 1) * OPEN_FAULT_MS, 0)
  return BESIDE_FAULTS_MS + openMs + Math.max(0, ...faults.map(({ fromMs, toMs }) => toMs ?? fromMs ?? 0))
}

export const longestFirst = <Run extends Pick<SuiteRun, 'expectedMs'>>(runs: readonly Run[]): Run[] =>
  runs.toSorted((a, b) => b.expectedMs - a.expectedMs)

/**
 * Returns the runs of one shard, in their order. Each run goes to the shard that has the least work so far. `content`
 * is that of the suite's files. It goes into the shard's digest, so that a merge refuses shards of other files.
 */
export function takeShard<Run extends SuiteRun>(
  runs: readonly Run[],
  { number, of }: Pick<Shard, 'number' | 'of'>,
  content = '',
): { readonly runs: Run[]; readonly shard: Shard } {
  const shards = Array.from({ length: of }, () => ({ ms: 0, runs: new Set<Run>() }))
  for (const run of longestFirst(runs)) {
    const least = shards.reduce((a, b) => (b.ms < a.ms ? b : a))
    least.ms += run.expectedMs
    least.runs.add(run)
  }
  const allRuns = runs.map(({ values, expectedMs }) => [values, expectedMs])
  const suite = hash('sha256', JSON.stringify([allRuns, content])).slice(0, 16)
  return {
    runs: runs.filter(run => shards[number - 1]?.runs.has(run)),
    shard: { number, of, suite, suiteRuns: runs.length },
  }
}

const keyOf = (values: ComparedRun['values']): string => JSON.stringify(Object.entries(values).sort())

/** Returns the runs that have not passed in the earlier result, and the values of those that have. */
export function withoutPassed<Run extends SuiteRun>(runs: readonly Run[], earlier: SuiteResult) {
  const passed = earlier.runs.flatMap(({ values, verdict }) => (verdict.result === 'passed' ? [values] : []))
  const keys = new Set([...passed, ...(earlier.passedBefore ?? [])].map(keyOf))
  const hasPassed = ({ values }: Run): boolean => keys.has(keyOf(values))
  return { runs: runs.filter(run => !hasPassed(run)), passedBefore: runs.filter(hasPassed).map(({ values }) => values) }
}
