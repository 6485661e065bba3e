// Builds the runner's part of the experiment's status, during a run and at its end. Each function returns all fields of
// that part, because a server-side apply removes the fields that it omits. Pure.

import { MAX_CONDITION_MESSAGE_CHARS } from '../../../api/cluster/conditions.ts'
import type { ExperimentPhase, ExperimentStatus } from '../../../api/cluster/status.ts'
import { MAX_LISTED_PICKS } from '../../../api/cluster/status.ts'
import { formatTraffic } from '../../../api/cluster/status-texts.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { ProgressFold } from '../../../chaos/progress/fold.ts'
import type { CountedFault, JournalProgress } from '../../../chaos/progress/progress.ts'
import { experimentPhaseOf } from '../../../chaos/progress/run-phase.ts'
import { attackFiguresOf } from '../../../chaos/report/attack-figures.ts'
import { verdictSummaryLines } from '../../../chaos/report/formats/status-lines.ts'
import { figureOf } from '../../../chaos/report/outcome.ts'
import { secondsText } from '../../../foundation/text/format.ts'

/** The runner's fields of the status (api/cluster/status.ts). */
export type RunnerStatus = Pick<
  ExperimentStatus,
  | 'phase'
  | 'reason'
  | 'message'
  | 'startedAt'
  | 'dueAt'
  | 'endedAt'
  | 'faults'
  | 'traffic'
  | 'routes'
  | 'healTime'
  | 'deepestReorg'
  | 'attack'
  | 'cause'
  | 'verdict'
  | 'fidelity'
  | 'record'
  | 'evidence'
>

const reasons: Readonly<Record<JournalProgress['phase'], string>> = {
  preflight: 'Preflight',
  'steady-state': 'WaitingForSteadyState',
  inject: 'FaultsInForce',
  heal: 'WaitingForOneHead',
  observe: 'WaitingForEvidence',
  done: 'Judging',
}

/** Returns the status during a run. */
export const statusWhile = ({
  phase,
  message,
  until,
  faults,
  fidelity,
  injectingAt,
  traffic,
  routes,
}: JournalProgress): RunnerStatus => ({
  phase: experimentPhaseOf[phase],
  reason: reasons[phase],
  message: message === '' ? 'judging the record' : `waiting for ${message}`,
  ...(injectingAt !== undefined && { startedAt: time(injectingAt) }),
  ...dueAt(until),
  ...((fidelity === 'kernel' || fidelity === 'userspace') && { fidelity }),
  faults: faults.map(faultStatus),
  ...(traffic && { traffic: formatTraffic(traffic) }),
  ...(routes && { routes }),
})

/** Returns the progress of a run that has ended. */
export function progressAtEnd(record: RunRecord): JournalProgress {
  const fold = new ProgressFold(record)
  fold.apply({ kind: 'end' })
  return fold.read()
}

/** Returns the status of a judged run that is waiting for the store of results, at most until the time `until`. */
export const statusWhileStoring = (progress: JournalProgress, { phase }: RunnerStatus, until: number): RunnerStatus =>
  statusWhile({
    ...progress,
    phase: 'done',
    message: `the store of results to take the report and the logs; the result will be ${phase}`,
    until,
  })

/** Returns the final status. `notes` are added to the message, and `aborted` says that the run was ended by request. */
export function statusAfter(
  { record, verdict }: { readonly record: RunRecord; readonly verdict: Verdict },
  ended: {
    readonly at: number
    readonly aborted: boolean
    /** Whether the testnet was deleted. */
    readonly testnetGone: boolean
    readonly notes: readonly string[]
    readonly traffic?: JournalProgress['traffic']
  },
): RunnerStatus {
  const { result, reason, cause } = verdict
  const { faults = [], ...progress } = statusWhile({ ...progressAtEnd(record), traffic: ended.traffic })
  const incomplete = faults.filter(({ state, targets, recovered }) => state !== 'over' || recovered < targets)
  const took = figureOf(verdict, 'healed', 'tookMs')
  const deepest = figureOf(verdict, 'healed', 'deepestBlocks')
  const attack = attackFiguresOf(verdict)
  const message = [reason, ...ended.notes].join('; ')
  return {
    ...progress,
    ...(incomplete.length > 0 && { faults: incomplete }),
    ...endPhase(record, result, ended),
    message: message.slice(0, MAX_CONDITION_MESSAGE_CHARS),
    endedAt: time(ended.at),
    ...(took !== undefined && { healTime: secondsText(took, 1) }),
    ...(deepest !== undefined && { deepestReorg: deepest }),
    ...(attack && { attack }),
    ...(cause && { cause }),
    verdict: verdictSummaryLines(verdict),
  }
}

/** Returns the status of a run that could not begin. */
export const statusRefused = (reason: string, message: string, at: number): RunnerStatus => ({
  phase: 'Inconclusive',
  reason,
  message: message.slice(0, MAX_CONDITION_MESSAGE_CHARS),
  endedAt: time(at),
})

/** Returns the phase and the reason of a run that has been judged. */
export function endPhase(
  { aborted, steady }: Pick<RunRecord, 'aborted' | 'steady'>,
  result: Verdict['result'],
  { aborted: wanted, testnetGone }: { readonly aborted: boolean; readonly testnetGone: boolean },
): { phase: ExperimentPhase; reason: string } {
  if (aborted !== null && wanted) return { phase: 'Aborted', reason: 'Aborted' }
  if (aborted !== null && testnetGone) return inconclusive('TestnetGone')
  switch (result) {
    case 'passed':
      return { phase: 'Passed', reason: 'Healed' }
    case 'failed':
      return { phase: 'Failed', reason: 'ExpectationsNotMet' }
    case 'inconclusive':
      return inconclusive(aborted !== null ? 'RunEnded' : steady ? 'NotProven' : 'NoSteadyState')
  }
}

const inconclusive = (reason: string): { phase: ExperimentPhase; reason: string } => ({ phase: 'Inconclusive', reason })

/** Returns the status of a fault. A reader computes the names of its targets from `repetition` and `picked`. */
const faultStatus = ({
  name,
  state,
  until,
  targets,
  repetition,
  picked,
  injected,
  recovered,
  testnet,
  linkTo,
}: CountedFault) => ({
  name,
  state,
  ...dueAt(until),
  ...(repetition && { repetition: repetition.number }),
  ...(picked && picked.length <= MAX_LISTED_PICKS && { picked: [...picked] }),
  ...(testnet && { testnet }),
  ...(linkTo && { linkTo }),
  targets: targets.length,
  injected,
  recovered,
})

const dueAt = (until: number | null) => until !== null && Number.isFinite(until) && { dueAt: time(until) }

const time = (ms: number): string => new Date(ms).toISOString()
