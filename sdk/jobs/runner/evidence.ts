// Lets the runner of a Kubernetes Job write the folder of its run, as a run on one machine does, and upload it to the
// cluster's store of results.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { SERIES_LABEL, VALUES_ANNOTATION } from '../../../operator/chaos/names.ts'
import { type StoredExperiment, testnetOf } from '../../../operator/chaos/stored-experiment.ts'
import { type ResultSummary, whyNotLasting } from '../../../operator/results/protocol.ts'
import type { JobEvidence } from '../../../operator/runner/reporting/evidence.ts'
import type { Recording } from '../../driver.ts'
import { concludeRun } from '../../run.ts'
import { evidenceFiles, runFiles } from '../../run-folder/files.ts'
import { EvidenceKeeper } from '../../run-folder/keeper.ts'
import { runSoak, type SoakWorld } from '../../soak.ts'
import { type ResultPlace, ResultWriter } from '../result-writer.ts'

/** Collecting the stacks may take only this long, because the folder must still be stored before the Job's deadline. */
const THREADS_WITHIN_MS = 15_000

/**
 * Returns what a Job uses to keep its evidence. `place` is undefined in a cluster without a store, and the runner then
 * uploads nothing.
 */
export function jobEvidence(
  place: ResultPlace | undefined,
  readLogs: (finished: StoredExperiment, record: RunRecord, signal: AbortSignal) => Promise<readonly LogLine[]>,
): JobEvidence {
  const problems: string[] = []
  const progress = { update: () => {}, line: (text: string) => void problems.push(text) }
  let concluded: EvidenceKeeper | undefined
  return {
    // Prepares the folder. The runner then calls `conclude` after an ordinary run, or `soak` to run a soak test.
    open: ({ secrets, ...documents }) => {
      const root = place ? mkdtempSync(join(tmpdir(), 'trellis-run-')) : tmpdir()
      let needsFolder = place !== undefined
      const request = { ...documents, keepsLogs: true, needsFolder: () => needsFolder }
      const keeper = new EvidenceKeeper(root, request, progress)
      return {
        openJournal: (copy, more = []) => keeper.openJournal({ secrets: [...secrets, ...more] }, copy),
        conclude: async ({ record, journal, threads, isVerdictOnly }, finished, signal) => {
          concluded = keeper
          needsFolder &&= !isVerdictOnly
          if (isVerdictOnly) problems.push('several runners ended while they were storing it')
          const recording: Recording = {
            record,
            journal,
            secrets,
            logs: () => readLogs(finished, record, signal),
            ...(threads && {
              threads: verdict => threads(verdict, AbortSignal.any([signal, AbortSignal.timeout(THREADS_WITHIN_MS)])),
            }),
          }
          return (await concludeRun(root, request, recording, progress, keeper)).verdict
        },
        soak: async (runner, stored, signal) => {
          concluded = keeper
          // Without a store, the rounds still need a folder for their journals.
          needsFolder = true
          const keep = async (reported: Verdict) => {
            runner.onVerdict(reported)
            return (await concludeRun(root, request, { reported, secrets }, progress, keeper)).folder
          }
          const record: SoakWorld['record'] = async ({ experiment, previous, openJournal }) => {
            if (!openJournal) throw new Error('a round has no journal')
            const end = await runner.record({
              experiment,
              previous,
              openJournal: (copy, more = []) => openJournal({ secrets: [...secrets, ...more] }, copy),
            })
            const inTime = () => AbortSignal.any([signal, AbortSignal.timeout(THREADS_WITHIN_MS)])
            const threads = async (verdict: Verdict) => (await end.threads?.(verdict, inTime())) ?? []
            return { record: end.record, logs: () => readLogs(stored, end.record, inTime()), threads }
          }
          const quiet = { update: () => {}, line: () => {} }
          const verdict = await runSoak({ world: 'cluster', record, keep }, documents, quiet, runner.stop)
          await keep(verdict)
          return verdict
        },
      }
    },
    // Uploads the folder. Returns the result's id if evidence was stored, and all problems so far.
    store: async (finished, signal) => {
      if (!place) return { problems: ['there is no store of results'] }
      // The logs and the report exist nowhere else, so only the signal ends the wait for a store that is down.
      const writer = new ResultWriter({ patienceMs: Number.POSITIVE_INFINITY, ...place })
      const folder = concluded?.folder
      if (!concluded) problems.push('the run has no folder')
      try {
        await writer.putSummary(summaryOf(finished), signal)
        const notLasting = whyNotLasting(await writer.facts(signal))
        if (folder) await writer.upload(folder, signal, runFiles.verdict)
        if (notLasting) problems.push(notLasting)
      } catch (error) {
        problems.unshift((error as Error).message)
      }
      return { ...(evidenceFiles.some(file => writer.hasStored(file)) && { record: place.id }), problems }
    },
  }
}

function summaryOf(finished: StoredExperiment): ResultSummary {
  const { name, uid = '', creationTimestamp = '', labels, annotations } = finished.metadata
  return {
    name,
    uid,
    testnet: testnetOf(finished) ?? '',
    series: labels?.[SERIES_LABEL],
    values: annotations?.[VALUES_ANNOTATION],
    createdAt: creationTimestamp,
    status: finished.status ?? {},
  }
}
