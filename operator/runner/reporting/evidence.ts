// The interfaces through which a runner hands over its evidence (the record, the report and the logs), and what its
// status then says. sdk/jobs/runner/ implements them, and writes the folder of the run.

import { MAX_CONDITION_MESSAGE_CHARS } from '../../../api/cluster/conditions.ts'
import type { ThreadDump } from '../../../api/observing/thread-dump.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../../chaos/experiment/schema.ts'
import type { JournalSink } from '../../../chaos/journal/entries.ts'
import type { PreviousRound, RunRecord } from '../../../chaos/journal/record.ts'
import type { StoredExperiment } from '../../chaos/stored-experiment.ts'
import type { RunnerStatus } from './outcome.ts'

interface RunToKeep {
  readonly testnet: Testnet
  readonly experiment: ChaosExperiment
  /** The tokens that must stay out of the folder. */
  readonly secrets: readonly string[]
}

export interface EvidenceReceipt {
  /** The id of the result. It is absent unless the store of results has the record. */
  readonly record?: string
  /** What was not kept, or will not last. */
  readonly problems: readonly string[]
}

export interface JobEvidence {
  /** Begins the evidence of a run. */
  open(run: RunToKeep): OpenRun
  /**
   * Sends the final status of the experiment `over` to the store of results, with the run's folder if there is one. It
   * never rejects.
   */
  store(over: StoredExperiment, signal: AbortSignal): Promise<EvidenceReceipt>
}

export interface OpenRun {
  /** Begins the journal. `copy` receives each of its lines too. `secrets` are added to those of the run. */
  openJournal(copy: (line: string) => void, secrets?: readonly string[]): JournalSink
  /** Judges the run and completes its folder. Rejects when the judge throws. */
  conclude(end: RecordedEnd, over: StoredExperiment, signal: AbortSignal): Promise<Verdict>
  /**
   * Runs a soak test instead of the two methods above, and completes its folder. @throws What its first round throws.
   */
  soak(runner: SoakRunner, stored: StoredExperiment, signal: AbortSignal): Promise<Verdict>
}

/** A run to record: the experiment itself, or a round of a soak. */
export interface RunToRecord extends Pick<OpenRun, 'openJournal'> {
  readonly experiment: ChaosExperiment
  readonly previous?: PreviousRound | undefined
}

interface SoakRunner {
  record(round: RunToRecord): Promise<RecordedEnd>
  /** Receives the verdict so far before each round. */
  onVerdict(verdict: Verdict): void
  /** Aborts when the soak has to end. */
  readonly stop: AbortSignal
}

export interface RecordedEnd {
  readonly record: RunRecord
  /** The journal of an earlier runner. */
  readonly journal?: string
  /** Returns what the threads of the nodes are doing, if the verdict is about a hang. Absent after a lost runner. */
  readonly threads?: (verdict: Verdict, signal: AbortSignal) => Promise<readonly ThreadDump[]>
  /** Whether to leave no folder. */
  readonly isVerdictOnly?: boolean
}

/** Adds the receipt to a final status. Phase and reason stay as they are. */
export function statusWithReceipt(status: RunnerStatus, { record, problems }: EvidenceReceipt): RunnerStatus {
  const evidence = problems.join('; ').slice(0, MAX_CONDITION_MESSAGE_CHARS / 2)
  if (record !== undefined) return { ...status, record, ...(evidence && { evidence }) }
  // The loss goes into the message too, because Helm and Argo CD print only that.
  const lost = `; the evidence was not kept: ${evidence}`
  return { ...status, evidence, message: status.message?.slice(0, MAX_CONDITION_MESSAGE_CHARS - lost.length) + lost }
}
