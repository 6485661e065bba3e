// The store of results on both back ends: a folder, and a bucket of a real SeaweedFS.
// @module-tag full
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough, Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import pLimit from 'p-limit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { ResultBackend } from '../../operator/results/backend.ts'
import { bucketBackend } from '../../operator/results/bucket-backend.ts'
import { folderBackend } from '../../operator/results/folder-backend.ts'
import type { ResultSummary } from '../../operator/results/protocol.ts'
import { ResultStore } from '../../operator/results/store.ts'
import { seaweedProgram, startSeaweed } from '../support/seaweed.ts'

const weed = await seaweedProgram(console.error)
if ('missing' in weed) console.log(`skipped: ${weed.missing}`)

const MEGABYTE = 1_000_000
const retention = { maxAgeMs: 3_600_000, maxBytes: 10 * MEGABYTE, maxResults: 100 }
const idOf = (number: number): string => `20260131-12000${number}-cut-abcdef`
const summary: ResultSummary = {
  name: 'cut',
  uid: 'u',
  testnet: 'net',
  createdAt: '2026-01-31T12:00:00Z',
  status: { phase: 'Passed' },
}
const keysIn = async (backend: ResultBackend) => (await Array.fromAsync(backend.list())).map(({ key }) => key).sort()

function testStore(open: () => Promise<ResultBackend>): void {
  test('keeps whole parts for the next process, and deletes its own results by size and by age', async () => {
    const backend = await open()
    await backend.put('other/file', Readable.from([Buffer.from('x')]), 1)
    const first = await ResultStore.open(backend, retention)
    const bytes = randomBytes(4 * MEGABYTE)
    const put = async (store: ResultStore, number: number, size = bytes.length) => {
      await store.putSummary('team', idOf(number), summary)
      await store.putPart('team', idOf(number), 'run.json', Readable.from([bytes]), size)
    }
    for (const number of [1, 2]) await put(first, number)
    async function* broken() {
      yield Buffer.from('half')
      throw new Error('the writer is gone')
    }
    await expect(first.putPart('team', idOf(2), 'run.json', broken(), 100)).rejects.toThrow()
    await expect(put(first, 2, 11 * MEGABYTE)).rejects.toThrow('raise results.size')

    let aheadMs = 0
    const second = await ResultStore.open(await open(), retention, () => Date.now() + aheadMs)
    expect(second.list('team')).toEqual([1, 2].map(number => ({ id: idOf(number), summary, parts: ['run.json'] })))
    expect(second.list('other')).toEqual([])
    expect((await buffer(await second.getPart('team', idOf(2), 'run.json'))).equals(bytes)).toBe(true)
    await expect(second.getPart('team', idOf(2), 'logs')).rejects.toMatchObject({ status: 404 })
    await put(second, 3)
    expect(second.list('team').map(({ id }) => id)).toEqual([idOf(2), idOf(3)])
    aheadMs = retention.maxAgeMs + 1_000
    await second.prune()
    expect(await keysIn(backend)).toEqual(['other/file'])
  })

  test('lists the result of a newer release with the reason, and neither changes nor deletes it', async () => {
    const backend = await open()
    const key = `later/${idOf(1)}/summary.json`
    const stored = Buffer.from(JSON.stringify({ version: 99, writtenBy: { release: '9.0.0' } }))
    await backend.put(key, Readable.from([stored]), stored.length)
    const store = await ResultStore.open(backend, retention, () => Date.now() + 2 * retention.maxAgeMs)
    const refusal = expect.stringContaining('was written by a newer Trellis (release 9.0.0)')
    expect(store.list('later')).toMatchObject([{ id: idOf(1), summary: { status: { message: refusal } } }])
    await expect(store.putSummary('later', idOf(1), summary)).rejects.toMatchObject({ status: 409, message: refusal })
    await expect(store.getPart('later', idOf(1), 'logs')).rejects.toMatchObject({ status: 409 })
    await store.prune()
    expect((await buffer((await backend.get(key))!)).equals(stored)).toBe(true)
    await backend.delete(key)
  })

  test('cancels an upload of the namespace that uses most when another one needs room', async () => {
    const store = await ResultStore.open(await open(), retention)
    const put = (namespace: string, part: string, body: Readable, megabytes: number) =>
      store.putPart(namespace, idOf(1), part, body, megabytes * MEGABYTE)
    for (const namespace of ['greedy', 'team']) await store.putSummary(namespace, idOf(1), summary)
    const silent = put('greedy', 'logs', new PassThrough(), 9).catch(error => error)
    await store.prune()
    await put('team', 'run.json', Readable.from([randomBytes(2 * MEGABYTE)]), 2)
    expect(await silent).toMatchObject({ status: 507 })
    await expect(put('greedy', 'logs', new PassThrough(), 9)).rejects.toMatchObject({ status: 507 })
    expect(store.list('team')).toMatchObject([{ parts: ['run.json'] }])
  })
}

describe('a store in a folder', () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-results-'))
  afterAll(() => rmSync(folder, { recursive: true }))
  testStore(() => folderBackend(folder))
})

describe.skipIf('missing' in weed)('a store in a bucket', { timeout: 120_000 }, () => {
  let server: Awaited<ReturnType<typeof startSeaweed>>
  beforeAll(async () => {
    if ('program' in weed) server = await startSeaweed(weed.program)
  }, 120_000)
  afterAll(() => server?.close())
  testStore(async () => bucketBackend(server.bucket))

  test('lists more keys than one page has', async () => {
    const backend = bucketBackend({ ...server.bucket, prefix: 'many/' })
    const keys = Array.from({ length: 1_001 }, (_, number) => `team/${number}`)
    await pLimit(8).map(keys, key => backend.put(key, Readable.from([Buffer.from('x')]), 1))
    expect(await keysIn(backend)).toEqual(keys.sort())
  })

  test('says what is wrong with its credentials or its name', async () => {
    const listWith = (changes: object) => keysIn(bucketBackend({ ...server.bucket, ...changes }))
    await expect(listWith({ secretAccessKey: 'wrong' })).rejects.toThrow('403 SignatureDoesNotMatch')
    await expect(listWith({ url: `${server.bucket.url}-other` })).rejects.toThrow('404 NoSuchBucket')
  })
})
