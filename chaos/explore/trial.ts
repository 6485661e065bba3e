// The interface through which a search runs experiments, on real testnets or in the simulator. sdk/explore/ implements
// it.
//
// A *candidate* is a Testnet with an experiment. A *drawn* run executes a new random candidate. A *control run* has no
// faults, and shows whether a failure needs them.

import type { LogLine } from '../../api/observing/log-line.ts'
import type { ThreadDump } from '../../api/observing/thread-dump.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../journal/record.ts'
import { writtenName } from '../model/values.ts'
import { failedFindings } from '../verdict/judge.ts'
import { wasOverloaded } from '../verdict/overload.ts'
import type { Candidate, CandidateCheck } from './candidate.ts'

/** One run of a candidate on a testnet of its own. */
export interface TrialRun {
  readonly candidate: Candidate
  readonly verdict: Verdict
  /** This is the time from the start of the run's testnet until it was removed. */
  readonly tookMs: number
  /** This is absent if the run did not begin, was lost, or a node ended the simulation. */
  readonly record?: RunRecord
  /** This is the text of the run's journal, if the run has failed. */
  readonly journal?: string | undefined
  /**
   * For a real run that has failed, these say what its threads were doing, and which file has the data of its nodes.
   */
  readonly threads?: readonly ThreadDump[] | undefined
  readonly dataFile?: string | undefined
  /** Returns the lines of all nodes of a run that failed. A simulation runs again for them. Never rejects. */
  readonly readLogs?: () => Promise<readonly LogLine[]>
}

export interface RunTerms {
  /** A drawn run may leave out stages to end in time. */
  readonly isDrawn?: boolean
  /** Ends the run early. It is then inconclusive, and has no record. */
  readonly cancel?: AbortSignal | undefined
  /** Called when the run has left the queue and begun. */
  readonly onStart?: (() => void) | undefined
}

export interface SearchExecutor {
  /** Returns how many runs go on at a time now. Further calls of `run` wait. */
  jobs(): number
  /** Calls the listener whenever `jobs` may have changed. */
  watch?(listener: () => void): void
  /** True if a run follows from its seed alone. */
  readonly isDeterministic: boolean
  readonly check: CandidateCheck
  /** Runs the candidate. It rejects only when the search must end. */
  run(candidate: Candidate, terms?: RunTerms): Promise<TrialRun>
  /** Returns whether a drawn run has passed on this very testnet. That run then stands in for a control run. */
  hasPassedOn?(testnet: Candidate['testnet']): boolean
  /** Returns whether this many runs like the last one, one after the other, still fit into the time limit. */
  hasTimeFor(runs: number): boolean
  /** Returns whether a new drawn run would end within the time limit. */
  hasTimeToDraw(): boolean
}

/**
 * Returns the ids of the findings that failed a run, the most telling first. A simulation that crashed has only
 * its cause.
 */
export function failuresOf(verdict: Verdict): string[] {
  if (verdict.result !== 'failed') return []
  return verdict.findings.length > 0 ? failedFindings(verdict).map(({ id }) => id) : [verdict.cause?.finding ?? 'crash']
}

/**
 * Returns whether the run says nothing about its faults, because it was lost, had no valid conditions, or the machine
 * was late.
 */
export const wasDisturbed = (verdict: Verdict): boolean =>
  verdict.result === 'inconclusive' &&
  (!verdict.cause || verdict.cause.finding === 'conditions' || wasOverloaded(verdict))

/** Returns the written name of the last fault that began before this finding failed; undefined if that has no time. */
export function lastFaultBefore({ verdict, record }: TrialRun, finding: string): string | undefined {
  const at = verdict.findings.find(({ id }) => id === finding)?.at
  if (at === undefined || !record) return undefined
  // A failpoint holds its node from its cause on, which may be well before the fault's window.
  const beginnings = [
    ...record.windows.map(({ fault, plannedStart }) => ({ fault, from: plannedStart })),
    ...(record.starts ?? []).flatMap(({ fault, cause }) => (cause?.heldAt ? { fault, from: cause.at } : [])),
  ]
  const [last] = beginnings.filter(({ from }) => from <= at).sort((a, b) => b.from - a.from)
  const fault = record.experiment.faults.find(({ name }) => name === last?.fault)
  return fault && writtenName(fault)
}
