// Who may write and read results, as a real API server decides it, and what a runner does with a large record or without a store.
// @module-tag full
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { runRecordSchema } from '../../chaos/journal/record.ts'
import {
  keptResultSchema,
  RESULTS_ACCESS_OBJECT,
  RESULTS_KEY_HEADER,
  type ResultSummary,
  resultsPath,
} from '../../operator/results/protocol.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { type ResultPlace, ResultWriter } from '../../sdk/jobs/result-writer.ts'
import { jobEvidence } from '../../sdk/jobs/runner/evidence.ts'
import { readRunFolder } from '../../sdk/run-folder/files.ts'
import { unpackPart } from '../../sdk/run-folder/parts.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'
import { startTestStore, type TestStore } from '../support/test-store.ts'

const tier = inject('apiTier')
const idOf = (name: string): string => `20260131-120041-${name}-abcdef`
const createdAt = '2026-01-31T12:00:41Z'
const summary: ResultSummary = { name: 'a', uid: 'u', testnet: 'net', createdAt, status: {} }

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-result-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

async function fetched({ url, namespace, id, tokenFile = '' }: ResultPlace): Promise<string> {
  const headers = { authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}` }
  const get = (part?: string) => fetch(url + resultsPath(namespace, id, part), { headers })
  const { parts } = keptResultSchema.parse(await (await get()).json())
  const folder = emptyFolder()
  for (const part of parts) await unpackPart(folder, part, (await (await get(part)).blob()).stream())
  return folder
}

describe.skipIf(tier.missing !== undefined)('the store of results', () => {
  let store: TestStore
  let ours: TestNamespace
  let theirs: TestNamespace
  beforeAll(async () => {
    ours = await openTestNamespace(tier.address!)
    theirs = await openTestNamespace(tier.address!)
    store = await startTestStore(tier.address!.kubeconfig, { namespaces: [ours.namespace, theirs.namespace] })
  })
  afterAll(async () => {
    store?.close()
    await Promise.all([ours?.close(), theirs?.close()])
  })

  test('lets a token write only its own result in its own namespace', async () => {
    const place = await store.placeOf(ours.namespace, idOf('a'))
    await new ResultWriter(place).putSummary(summary, never)
    const unserved = await store.placeOf('default', idOf('a'))
    for (const other of [{ ...place, id: idOf('b') }, { ...place, namespace: theirs.namespace }, unserved])
      await expect(new ResultWriter(other).putSummary(summary, never)).rejects.toMatchObject({ status: 403 })
  })

  test('lets the key in a namespace read its results and no others, and write none', async () => {
    for (const { namespace } of [ours, theirs])
      await new ResultWriter(await store.placeOf(namespace, idOf('a'))).putSummary(summary, never)
    const { data } = await ours.direct.get(
      resources.configMaps,
      { namespace: ours.namespace, name: RESULTS_ACCESS_OBJECT },
      never,
    )
    const status = async (path: string, key: string, method = 'GET') =>
      (await fetch(`http://127.0.0.1:${store.port}${path}`, { method, headers: { [RESULTS_KEY_HEADER]: key } })).status
    expect(await status(resultsPath(ours.namespace), data!.key!)).toBe(200)
    expect(await status(resultsPath(ours.namespace), '')).toBe(403)
    expect(await status(resultsPath(theirs.namespace, idOf('a')), data!.key!)).toBe(403)
    expect(await status(resultsPath(ours.namespace, idOf('a'), 'logs'), data!.key!, 'PUT')).toBe(403)
  })

  test('replaces a part that another runner has stored, and hands out no link', async () => {
    const place = await store.placeOf(ours.namespace, idOf('twice'))
    const folder = emptyFolder()
    mkdirSync(join(folder, 'logs'))
    symlinkSync('a.log', join(folder, 'logs/link'))
    for (const text of ['first', 'later']) {
      writeFileSync(join(folder, 'logs/a.log'), text)
      const writer = new ResultWriter(place)
      await writer.putSummary(summary, never)
      await writer.upload(folder, never)
    }
    const copy = await fetched(place)
    expect(readdirSync(copy, { recursive: true })).toEqual(['logs', 'logs/a.log'])
    expect(readFileSync(join(copy, 'logs/a.log'), 'utf8')).toBe('later')
  })

  const [testnet, experiment] = ['quickstart', 'partition-halves'].map(
    name => parseResources(readFileSync(`examples/${name}.yaml`, 'utf8'), name)[0]!.value,
  ) as [Testnet, ChaosExperiment]
  const over = {
    metadata: { name: 'cut', uid: 'u', creationTimestamp: createdAt },
    status: { phase: 'Passed' as const },
  }
  const token = 'the-token-of-the-testnet'
  async function keep(place: ResultPlace, record = healthyRun()) {
    const evidence = jobEvidence(place, async () => [{ at: 1, node: 'a', source: 'client', text: `using ${token}` }])
    const run = evidence.open({ testnet, experiment, secrets: [token] })
    const { append } = run.openJournal(() => {})
    append({ kind: 'run', record })
    append({ kind: 'end' })
    await run.conclude({ record }, over, never)
    return await evidence.store(over, never)
  }

  test('keeps a record of several times the size of a ConfigMap whole, with its report and its logs without secrets', async () => {
    const place = await store.placeOf(ours.namespace, idOf('large'))
    const notes = Array.from({ length: 1_500 }, () =>
      randomBytes(3_000).toString('base64').replace(/.{12}/g, '$&.').slice(0, 4_000),
    )
    const record = { ...healthyRun(), notes }
    // An idle connection may time out while this process packs the folder. A runner then tries again.
    expect(await keep({ ...place, patienceMs: 30_000 }, record)).toEqual({ record: place.id, problems: [] })
    const folder = await fetched(place)
    expect(readdirSync(folder)).toContain('report.html')
    const kept = readRunFolder(folder)
    expect(kept.record).toEqual(runRecordSchema.parse(record))
    expect(kept).toMatchObject({ verdict: { result: 'passed' }, logs: [{ text: 'using (redacted)' }] })
  })

  test('that is down gives the runner a reason, not an error', async () => {
    const place = { ...(await store.placeOf(ours.namespace, idOf('lost'))), url: 'http://127.0.0.1:2' }
    expect(await keep(place)).toEqual({ problems: [expect.stringMatching(/cannot be reached: .*ECONNREFUSED/)] })
  })
})
