// What a search needs from the world in which it runs.

import type { Verdict } from '../../api/verdict.ts'
import { seededRng } from '../../foundation/random.ts'
import type { RunRecord } from '../record.ts'
import { failedFindings } from '../verdict/judge.ts'
import type { Candidate, CandidateCheck } from './candidate.ts'

/** One run of a candidate on a testnet of its own. */
export interface TrialRun {
  readonly candidate: Candidate
  readonly verdict: Verdict
  /** Absent when the run did not begin, was lost, or a node ended the simulation. */
  readonly record?: RunRecord
  /** The ends of the logs by node, of a real run that did not pass. */
  readonly logs?: Readonly<Record<string, readonly string[]>>
}

export interface SearchExecutor {
  /** Returns how many runs go on at a time now. Further calls of `run` wait. */
  jobs(): number
  /** Whether a run follows from its seed alone. */
  readonly isSimulated: boolean
  readonly check: CandidateCheck
  /** Rejects only when the search must end. With `allowsTimeLapse` it may use a time lapse. */
  run(candidate: Candidate, allowsTimeLapse?: boolean): Promise<TrialRun>
  /** Whether so many runs like the last one, one after the other, still fit into the time limit. */
  hasTimeFor(runs: number): boolean
}

/** Returns the ids of the findings that failed a run, the most telling first. An inconclusive run has none. */
export function failuresOf(verdict: Verdict): string[] {
  if (verdict.result !== 'failed') return []
  const ids = failedFindings(verdict).map(({ id }) => id)
  return ids.length > 0 ? ids : [crashOf(verdict)]
}

/** A simulation that crashed has no findings. Its id follows from the error, without names of nodes, hashes and numbers. */
function crashOf({ reason }: Verdict): string {
  const error = reason.replace(/[\w-]*\d[\w.]*/g, '#')
  return `crash-${Math.floor(seededRng(error)() * 16 ** 4).toString(16)}`
}

/** Whether the run says nothing about its faults, because it was lost or the machine was overloaded. */
export const wasDisturbed = ({ result, cause }: Verdict): boolean =>
  result === 'inconclusive' && (!cause || cause.finding === 'conditions' || cause.kind === 'late-machine')

export const failsAt = ({ verdict }: Pick<TrialRun, 'verdict'>, finding: string): boolean =>
  failuresOf(verdict).includes(finding)
