// The ordinary search, with its folder in the store of results. A pod that replaces a lost one resumes from there.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SearchReport } from '../../../api/search.ts'
import { milliseconds } from '../../../api/units.ts'
import { verdictJson } from '../../../chaos/report/json.ts'
import { pause } from '../../../foundation/pause.ts'
import type { ResultSummary } from '../../../operator/results/protocol.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { explore } from '../../explore/explore.ts'
import { SEARCH_STATE_FILE } from '../../explore/folder.ts'
import { describeFailure } from '../../failure.ts'
import type { SearchSettings } from '../../library/protocol.ts'
import type { ResultWriter } from '../result-writer.ts'
import { SEARCH_REPORT_FILE, type SearchOrder } from './objects.ts'

/** A pod that is lost without a warning costs the runs in progress, and those that ended within this time. */
const SAVE_EVERY_MS = 5_000
const phases = { passed: 'Passed', failed: 'Failed', inconclusive: 'Inconclusive' } as const
const reasons = { passed: 'NothingFound', failed: 'Found', inconclusive: 'NotProven' } as const

export interface SearchPod {
  readonly order: SearchOrder
  readonly writer: ResultWriter
  /** The unique name of this pod. */
  readonly holder: string
  readonly log: Log
  removeLeftovers(): Promise<void>
  /** Aborted when this pod has to end. */
  readonly stop: AbortSignal
}

/** Resolves with whether the search is over. Its folder is below the working directory. @throws ResultStoreError */
export async function searchInPod({ order, writer, holder, log, removeLeftovers, stop }: SearchPod): Promise<boolean> {
  const { name, createdAt, testnet, settings } = order
  const never = new AbortController().signal
  const earlier = await writer.find(stop)
  if (earlier?.summary.status.endedAt) return true
  const startedAt = earlier?.summary.status.startedAt ?? new Date().toISOString()
  let status: ResultSummary['status'] = { message: earlier?.summary.status.message ?? 'starting' }
  const putSummary = (shown: ResultSummary['status']) =>
    writer.putSummary(
      { kind: 'search', name, uid: holder, testnet: testnet.metadata.name, createdAt, status: { ...shown, startedAt } },
      never,
    )
  const kept = await putSummary(status)
  mkdirSync(name, { recursive: true })
  if (kept.parts.includes(SEARCH_STATE_FILE)) await writer.restore(kept, name, stop)
  rmSync(join(name, SEARCH_REPORT_FILE), { force: true })
  await removeLeftovers()

  const replaced = new AbortController()
  const ended = new AbortController()
  /** The summary names the pod that wrote it last. An older one stops writing when it sees that. */
  const save = async (): Promise<void> => {
    const found = await writer.find(never)
    if (found && found.summary.uid !== holder) replaced.abort()
    if (!replaced.signal.aborted) await writer.mirror(await putSummary(status), name, never, SEARCH_STATE_FILE)
  }
  const saving = (async () => {
    while (!ended.signal.aborted) {
      await pause(SAVE_EVERY_MS, ended.signal)
      if (!ended.signal.aborted)
        await save().catch(error => log.warn('the search was not saved', { error: String(error) }))
    }
  })()
  const leftMs = milliseconds(settings.for ?? '10m') - (Date.now() - Date.parse(startedAt))
  const options = {
    ...settings,
    for: `${Math.max(1, Math.round(leftMs / 1_000))}s`,
    out: name,
    resume: true,
    ...(!settings.simulated && { cluster: { namespace: order.namespace }, job: name }),
  }
  const progress = {
    update: (message: string) => {
      status = { message }
    },
    line: (text: string) => log.info(text),
  }
  let last: ResultSummary['status']
  try {
    const report = await explore(testnet, options as SearchSettings, progress, AbortSignal.any([stop, replaced.signal]))
    writeFileSync(join(name, SEARCH_REPORT_FILE), verdictJson(report))
    last = statusOfReport(report)
  } catch (error) {
    const { code, problems } = describeFailure(error)
    // Another pod may fare better with a bug or an API server that was away, but not with a search that is refused.
    if (code === 'internal' || code === 'cluster') throw error
    last = { phase: 'Inconclusive', reason: 'Refused', message: problems.join('; ') }
  } finally {
    ended.abort()
    await saving
  }
  status = { message: last.message }
  await save()
  if (stop.aborted || replaced.signal.aborted) return false
  await removeLeftovers()
  await putSummary({ ...last, endedAt: new Date().toISOString() })
  return true
}

const statusOfReport = ({ result, reason }: SearchReport): ResultSummary['status'] => ({
  phase: phases[result],
  reason: reasons[result],
  message: reason,
})
