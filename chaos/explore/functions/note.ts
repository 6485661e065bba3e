// Notes which code of the clients a run of the search has reached. The *corpus* keeps runs with their functions.
// Later runs *hold* a thread of the client at one of the functions that these runs called (theme.ts).

import type { SearchKind } from '../../../api/results/search.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { RunHistory } from '../../history/history.ts'
import { coverageOfAll } from '../../model/run-coverage.ts'
import type { SearchState } from '../state.ts'
import { type CoveredRun, withRun } from './corpus.ts'
import { HOLD } from './theme.ts'

/** Adds the run's coverage to the state, and the run to the corpus. */
export function noteCode(
  state: SearchState,
  drawn: Pick<CoveredRun, 'candidate' | 'values'>,
  history: RunHistory,
  { result }: Verdict,
): void {
  const { record, windows, injecting, compiled } = history
  const { coverage } = record
  // A fault at a function has a `cause` if a thread has reached that function, which `when.name` names.
  const held = (record.starts ?? []).flatMap(
    ({ fault, cause }) => (cause && compiled.get(fault)?.fault.when?.name) ?? [],
  )
  if (held.length > 0) state.heldFunctions = [...new Set([...(state.heldFunctions ?? []), ...held])]
  if (coverage && !drawn.candidate.testnet.others) {
    const byStage = Map.groupBy(windows, ({ compiled }) => compiled.fault.stage?.number ?? 1)
    const stageStarts = new Map(
      byStage.entries().map(([number, own]) => {
        const firstAt = Math.min(...own.map(window => window.record.plannedStart))
        return [number, firstAt - injecting]
      }),
    )
    const run = { ...drawn, coverage, stageStarts, hasFailed: result === 'failed' }
    state.corpus = withRun(state.corpus ?? [], run, state.coverage)
  }
  state.coverage = coverageOfAll([state, record])
}

/**
 * Returns the kinds of faults that the search does not draw, with the reasons. It adds `hold` if the runs so far have
 * shown no function of the client at which a thread could be held.
 */
export function notDrawnOf(
  { notDrawn, coverage, corpus = [] }: SearchState,
  kinds: readonly SearchKind[],
): SearchState['notDrawn'] {
  if (!coverage || !kinds.includes(HOLD) || corpus.length > 0) return notDrawn
  return { [HOLD]: coverage.unseen[0] ?? 'no run has shown a function of the client', ...notDrawn }
}
