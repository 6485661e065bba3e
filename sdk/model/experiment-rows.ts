// Builds the rows of `trellis chaos list`, which have the same fields on this machine and in a cluster.

import { type ExperimentStatus, endPhases, experimentPhases } from '../../api/cluster/status.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import type { JournalProgress } from '../../chaos/progress/progress.ts'
import type { ExperimentClaim } from '../../local/state/experiment-claim.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { testnetOf } from '../../operator/chaos/stored-experiment.ts'
import type { PastRun } from '../run-folder/store.ts'
import type { UnreadVerdict } from '../run-folder/stored-run.ts'

export interface ExperimentRow {
  readonly name: string
  /** This is empty on this machine. */
  readonly namespace: string
  readonly testnet: string
  /**
   * This is the phase in the status of a ChaosExperiment. On this machine it is `Running`, `Killed`, or the result of
   * a past run.
   */
  readonly phase: string
  readonly reason: string
  readonly message: string
  readonly healTime: string | null
  readonly deepestReorg: number | null
  readonly fidelity: string | null
  readonly ageMs: number
  /** This process runs the experiment. It is null in a cluster. */
  readonly pid: number | null
  /** Only a past run on this machine has a folder. */
  readonly folder?: string
  /** Only an experiment in a cluster has a uid. */
  readonly uid?: string
}

export function clusterRow({ metadata, spec, status = {} }: StoredExperiment, now: number): ExperimentRow {
  const { phase = 'Pending', reason = '', message = '', healTime, deepestReorg, fidelity }: ExperimentStatus = status
  const created = Date.parse(String(metadata.creationTimestamp))
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    testnet: testnetOf({ metadata, spec }) ?? '',
    phase,
    reason,
    message,
    healTime: healTime ?? null,
    deepestReorg: deepestReorg ?? null,
    fidelity: fidelity ?? null,
    ageMs: Number.isFinite(created) ? now - created : 0,
    pid: null,
    ...(metadata.uid !== undefined && { uid: metadata.uid }),
  }
}

export const localRow = (
  testnet: string,
  { experiment, pid, since }: ExperimentClaim,
  progress: JournalProgress | undefined,
  now: number,
): ExperimentRow => ({
  name: experiment,
  namespace: '',
  testnet,
  phase: 'Running',
  reason: '',
  message: '',
  healTime: null,
  deepestReorg: null,
  fidelity: progress?.fidelity ?? null,
  ageMs: now - since,
  pid,
})

/** Returns the row of a past run that has a folder. Its age counts from its end. */
export const pastRow = (
  { name, folder, endedAt, isKilled }: Omit<PastRun, 'verdict'>,
  { testnet, result, reason, cause, fidelity, soak }: Verdict,
  now: number,
): ExperimentRow => ({
  name,
  namespace: '',
  testnet,
  phase: isKilled ? 'Killed' : phaseOf({ result, soak }),
  reason: cause?.finding ?? '',
  message: reason,
  healTime: null,
  deepestReorg: null,
  fidelity: isKilled && !soak ? null : fidelity,
  ageMs: now - endedAt,
  pid: null,
  folder,
})

/** Returns the row of a past run whose verdict is damaged, or from a newer release. Its message says which. */
export const unreadRow = (
  { name, folder, endedAt }: Omit<PastRun, 'verdict'>,
  { problem, headline }: UnreadVerdict,
  now: number,
): ExperimentRow => ({
  name,
  namespace: '',
  testnet: headline?.testnet ?? '',
  phase: phaseOf({ result: headline?.result ?? 'unknown' }),
  reason: '',
  message: headline ? `${headline.reason}; ${problem}` : problem,
  healTime: null,
  deepestReorg: null,
  fidelity: null,
  ageMs: now - endedAt,
  pid: null,
  folder,
})

const phaseOf = ({ result, soak }: { readonly result: string } & Pick<Verdict, 'soak'>): string =>
  soak?.isRunning ? 'Running' : result.replace(/^./, letter => letter.toUpperCase())

/** Sorts the rows. Running experiments come first, by phase, and then finished ones, the newest first. */
export function sortExperimentRows(rows: readonly ExperimentRow[]): ExperimentRow[] {
  const isOver = ({ phase }: ExperimentRow): boolean => endPhases.some(end => end === phase)
  const rank = ({ phase }: ExperimentRow): number => (experimentPhases as readonly string[]).indexOf(phase)
  return [...rows].sort((a, b) => {
    if (isOver(a) !== isOver(b)) return isOver(a) ? 1 : -1
    return isOver(a) ? a.ageMs - b.ageMs : rank(b) - rank(a) || a.ageMs - b.ageMs
  })
}
