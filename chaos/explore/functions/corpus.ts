// The corpus of a search: its latest runs, each with the functions of the client that it has seen run (ADR 32).

import type { VariedValue } from '../../../api/experiment/variations.ts'
import {
  type Coverage,
  type FileCoverage,
  type FunctionCoverage,
  MAX_FUNCTION_NAME_CHARS,
} from '../../../api/observing/coverage.ts'
import { type Candidate, stagesIn, type WrittenFault, withEnd } from '../candidate.ts'

/** If the corpus has more runs than this, the oldest is dropped. */
const MAX_CORPUS_RUNS = 12
/** A list keeps at most this many functions, which is ample because a search tries only a few hundred in an hour. */
const MAX_FUNCTIONS_OF_LIST = 2_048

/** Go runs the initializers of its packages before the client has opened a file or begun a thread of its own. */
const GO_INITIALIZER = /\.init(\.|$)/

export type PhasedFunction = Pick<FunctionCoverage, 'name' | 'during'>

/** A function that ran only under faults. `afterMs` counts from the first fault of its stage. */
export interface StageFunction extends PhasedFunction {
  readonly afterMs: number
}

export interface CorpusStage {
  readonly faults: readonly WrittenFault[]
  /** The run first called these functions in this stage, and no run has called them before its faults. */
  readonly functions: readonly StageFunction[]
}

export interface CorpusRun {
  readonly testnet: Candidate['testnet']
  readonly values: Readonly<Record<string, VariedValue>>
  /** The nodes of this testnet call these functions every few blocks. */
  readonly regular: readonly string[]
  /**
   * The nodes call these functions only while they start or catch up, as when they open their database. No stage has
   * them, because they have already run in the start of the testnet. A few, such as those that read the genesis, run in
   * no later start, which the coverage does not show.
   */
  readonly starting: readonly PhasedFunction[]
  readonly stages: readonly CorpusStage[]
  /** This many runs were drawn from this one. */
  uses: number
}

export interface CoveredRun extends Pick<CorpusRun, 'values'> {
  readonly candidate: Candidate
  readonly coverage: Coverage
  /** Maps the number of each stage to the time of its first fault, on the clock of the coverage. */
  readonly stageStarts: ReadonlyMap<number, number>
  /** If the run has failed, its last stage is left out, because it would only fail again. */
  readonly hasFailed: boolean
}

/** Returns each file of the coverage beside the same file in the earlier one. */
function filesBeside(coverage: Coverage, earlier: Coverage | undefined): [FileCoverage, FileCoverage | undefined][] {
  return coverage.programs.flatMap(({ id, files }) => {
    const known = earlier?.programs.find(program => program.id === id)
    return files.map((file, index): [FileCoverage, FileCoverage | undefined] => [file, known?.files[index]])
  })
}

/**
 * Returns the corpus with the run. `earlier` is the coverage of the runs before it. A run that shows no function is left
 * out, and so is one that was itself drawn from the corpus.
 */
export function withRun(corpus: readonly CorpusRun[], run: CoveredRun, earlier: Coverage | undefined): CorpusRun[] {
  const { candidate, values, stageStarts } = run
  if (candidate.experiment.spec.faults.some(({ when }) => when?.event === 'function')) return [...corpus]
  const functions = filesBeside(run.coverage, earlier)
    .flatMap(([file, known]) =>
      file.functions.map((each, index) => ({ ...each, ranBeforeFaults: known?.functions[index]?.ranAfterMs === 0 })),
    )
    .filter(({ name }) => name.length <= MAX_FUNCTION_NAME_CHARS)
  const starts = [...stageStarts].sort(([a], [b]) => a - b)
  const stages = starts.slice(0, run.hasFailed ? -1 : undefined).flatMap(([number, fromMs], index): CorpusStage[] => {
    const toMs = starts[index + 1]?.[1] ?? Number.POSITIVE_INFINITY
    const isInStage = (ms: number): boolean => ms > 0 && ms >= fromMs && ms < toMs
    const faults = stagesIn(candidate).find(([first]) => (first?.stage ?? 1) === number)
    const own = functions
      .filter(({ ranAfterMs, ranBeforeFaults }) => isInStage(ranAfterMs) && !ranBeforeFaults)
      .map(({ name, during, ranAfterMs }) => ({ name, during, afterMs: Math.round(ranAfterMs - fromMs) }))
    // A stage that leaves nodes down until the end of the run is not kept, because later runs put other stages after
    // it.
    return faults && own.length > 0 && faults.every(fault => withEnd(fault).duration === fault.duration)
      ? [{ faults, functions: own.slice(0, MAX_FUNCTIONS_OF_LIST) }]
      : []
  })
  const regular = functions.flatMap(({ name, isRegular, ranAfterMs }) => (isRegular && ranAfterMs === 0 ? name : []))
  const starting = new Map(functions.filter(isOfStart).map(({ name, during }) => [name, { name, during }]))
  const added = {
    testnet: candidate.testnet,
    values,
    regular: [...new Set(regular)].slice(0, MAX_FUNCTIONS_OF_LIST),
    starting: [...starting.values()].slice(0, MAX_FUNCTIONS_OF_LIST),
    stages,
    uses: 0,
  }
  return [...corpus, added].filter(hasFunctions).slice(-MAX_CORPUS_RUNS)
}

const isOfStart = ({ name, ranAfterMs, during }: FunctionCoverage): boolean =>
  ranAfterMs === 0 && during.length > 0 && !during.includes('run') && !GO_INITIALIZER.test(name)

const hasFunctions = ({ regular, starting, stages }: CorpusRun): boolean =>
  regular.length + starting.length + stages.length > 0

/** Returns the oldest of the runs that were used least, or undefined if the corpus is empty. */
export const nextSource = (corpus: readonly CorpusRun[] = []): CorpusRun | undefined =>
  corpus.toSorted((a, b) => a.uses - b.uses)[0]
