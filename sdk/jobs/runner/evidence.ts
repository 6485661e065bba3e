// Keeps the folder of a run in the store of results. The folder is the one that a run leaves in every world.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LogLine } from '../../../api/log-line.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { SERIES_LABEL, VALUES_ANNOTATION } from '../../../operator/chaos/names.ts'
import { type StoredExperiment, testnetOf } from '../../../operator/chaos/stored-experiment.ts'
import { type ResultSummary, whyNotLasting } from '../../../operator/results/protocol.ts'
import type { KeepEvidence } from '../../../operator/runner/evidence.ts'
import { runFiles } from '../../run-folder/files.ts'
import { EvidenceKeeper } from '../../run-folder/keeper.ts'
import { type ResultPlace, ResultWriter } from '../result-writer.ts'

export function evidenceInStore(
  place: ResultPlace,
  readLogs: (over: StoredExperiment, record: RunRecord, signal: AbortSignal) => Promise<readonly LogLine[]>,
): KeepEvidence {
  return async (over, run, signal) => {
    const writer = new ResultWriter(place)
    const problems: string[] = []
    let hasRecord = false
    try {
      const kept = await writer.putSummary(summaryOf(over), signal)
      hasRecord = kept.parts.includes(runFiles.record)
      const notLasting = whyNotLasting(await writer.facts(signal))
      if (run) {
        const { record, verdict, secrets, ...documents } = run
        const keeper = new EvidenceKeeper(
          mkdtempSync(join(tmpdir(), 'trellis-run-')),
          { ...documents, keepsLogs: true },
          { record, secrets, logs: () => readLogs(over, record, signal) },
          { update: () => {}, line: text => problems.push(text) },
        )
        // The record goes first, because the verdict and the report can be made from it again.
        const folder = keeper.begin()
        if (folder) {
          await writer.mirror(kept, folder, signal)
          const withRecord = await writer.find(signal)
          hasRecord = withRecord?.parts.includes(runFiles.record) === true
          if (verdict) await keeper.keep(verdict)
          await writer.mirror(withRecord ?? kept, folder, signal)
        }
      }
      if (notLasting) problems.push(notLasting)
    } catch (error) {
      problems.unshift(`${hasRecord ? 'the report and the logs may be missing: ' : ''}${(error as Error).message}`)
    }
    return { ...(hasRecord && { record: place.id }), problems }
  }
}

function summaryOf(over: StoredExperiment): ResultSummary {
  const { name, uid = '', creationTimestamp = '', labels, annotations } = over.metadata
  return {
    kind: 'run',
    name,
    uid,
    testnet: testnetOf(over) ?? '',
    series: labels?.[SERIES_LABEL],
    values: annotations?.[VALUES_ANNOTATION],
    createdAt: creationTimestamp,
    status: over.status ?? {},
  }
}
