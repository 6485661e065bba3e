// The runner's part of the experiment's status. Pure. Every write contains all of it, because omitted fields are removed.

import { MAX_CONDITION_MESSAGE_CHARS } from '../../api/conditions.ts'
import type { ExperimentPhase, ExperimentStatus } from '../../api/status.ts'
import { MAX_LISTED_PICKS } from '../../api/status.ts'
import type { Verdict } from '../../api/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { writtenName } from '../../chaos/model/values.ts'
import { attackFiguresOf } from '../../chaos/report/attack-figures.ts'
import { figureOf } from '../../chaos/report/outcome.ts'
import { statusLines } from '../../chaos/report/status-lines.ts'
import type { RunProgress } from '../../chaos/runner/progress.ts'
import { experimentPhaseOf } from '../../chaos/runner/run-phase.ts'
import { secondsText } from '../../foundation/format.ts'

/** The runner's fields of the status (api/status.ts). */
export type RunnerStatus = Pick<
  ExperimentStatus,
  | 'phase'
  | 'reason'
  | 'message'
  | 'startedAt'
  | 'endedAt'
  | 'faults'
  | 'healTime'
  | 'deepestReorg'
  | 'attack'
  | 'cause'
  | 'verdict'
  | 'fidelity'
  | 'record'
  | 'evidence'
>

const reasons: Readonly<Record<RunProgress['phase'], string>> = {
  preflight: 'Preflight',
  'steady-state': 'WaitingForSteadyState',
  inject: 'FaultsInForce',
  heal: 'WaitingForOneHead',
  observe: 'WaitingForEvidence',
  done: 'Judging',
}

/** The status during a run. `startedAt`: when the faults began, milliseconds since the epoch. */
export function statusWhile(
  progress: RunProgress,
  fidelity: RunnerStatus['fidelity'],
  startedAt: number | undefined,
): RunnerStatus {
  const { phase, message, faults } = progress
  return {
    phase: experimentPhaseOf[phase],
    reason: reasons[phase],
    message: message === '' ? 'judging the record' : `waiting for ${message}`,
    ...(startedAt !== undefined && { startedAt: time(startedAt) }),
    fidelity,
    faults: faults.map(({ name, state, targets, repetition, picked }) => {
      const all = targets.length
      const injected = state === 'active' || state === 'lifting' || state === 'over' ? all : 0
      return {
        name,
        ...choiceOf(repetition?.number, picked),
        targets: all,
        injected,
        recovered: state === 'over' ? all : 0,
      }
    }),
  }
}

/** The final status. `notes` are added to the message. `aborted`: the run was ended by request. */
export function statusAfter(
  { record, verdict }: { readonly record: RunRecord; readonly verdict: Verdict },
  ended: {
    readonly at: number
    readonly aborted: boolean
    /** Its testnet was deleted. */
    readonly testnetGone: boolean
    readonly notes: readonly string[]
  },
): RunnerStatus {
  const { result, reason, cause } = verdict
  const startedAt = record.phases.find(({ phase }) => phase === 'inject')?.at
  const took = figureOf(verdict, 'healed', 'tookMs')
  const deepest = figureOf(verdict, 'healed', 'deepestBlocks')
  const attack = attackFiguresOf(verdict)
  const message = [reason, ...ended.notes].join('; ')
  return {
    ...endPhase(record, result, ended),
    message: message.slice(0, MAX_CONDITION_MESSAGE_CHARS),
    ...(startedAt !== undefined && { startedAt: time(startedAt) }),
    endedAt: time(ended.at),
    faults: outcomes(record),
    ...(took !== undefined && { healTime: secondsText(took, 1) }),
    ...(deepest !== undefined && { deepestReorg: deepest }),
    ...(attack && { attack }),
    ...(cause && { cause }),
    verdict: statusLines(verdict),
    ...((verdict.fidelity === 'kernel' || verdict.fidelity === 'userspace') && { fidelity: verdict.fidelity }),
  }
}

/** The status of a run that could not begin. */
export const statusRefused = (reason: string, message: string, at: number): RunnerStatus => ({
  phase: 'Inconclusive',
  reason,
  message: message.slice(0, MAX_CONDITION_MESSAGE_CHARS),
  endedAt: time(at),
})

function endPhase(
  { aborted, steady }: RunRecord,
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

/** What a reader needs to compute the targets of a fault. */
const choiceOf = (repetition: number | undefined, picked: readonly string[] | undefined) => ({
  ...(repetition !== undefined && { repetition }),
  ...(picked && picked.length <= MAX_LISTED_PICKS && { picked: [...picked] }),
})

function outcomes({ experiment, windows, starts }: RunRecord): NonNullable<RunnerStatus['faults']> {
  return [...Map.groupBy(experiment.faults, writtenName)].map(([name, repetitions]) => {
    const window = windows.findLast(({ fault }) => repetitions.some(each => each.name === fault))
    if (!window) return { name, targets: 0, injected: 0, recovered: 0 }
    const choice = choiceOf(
      repetitions.find(each => each.name === window.fault)?.repetition?.number,
      starts?.find(({ fault }) => fault === window.fault)?.picked?.nodes,
    )
    const { targets, failures, injectedAt, endedAt } = window
    const stuck = new Set(failures.map(({ node }) => node))
    const whole = targets.filter(node => !stuck.has(node)).length
    const injected = injectedAt === null ? whole : targets.length
    return { name, ...choice, targets: targets.length, injected, recovered: endedAt === null ? injected : whole }
  })
}

const time = (ms: number): string => new Date(ms).toISOString()
