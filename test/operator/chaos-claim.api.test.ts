// Two runners of one experiment at the same time: the newer one gets the journal, and the older one notices before it acts.
import { randomBytes } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { journalObject } from '../../operator/chaos/names.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { SupersededError } from '../../operator/runner/claim.ts'
import { JournalStorage } from '../../operator/runner/reporting/journal-storage.ts'
import { RUNNER_FIELD_MANAGER } from '../../operator/runner/run-experiment.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { alwaysLeader, never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'

const tier = inject('apiTier')
let space: TestNamespace
beforeEach(async () => {
  if (tier.address) space = await openTestNamespace(tier.address)
})
afterEach(() => space?.close())

function runner(holder: string, { uid = 'u-cut', proxied = false } = {}): JournalStorage {
  const api = proxied ? space.api : space.direct
  const owner: StoredExperiment = { metadata: { name: 'cut', namespace: space.namespace, uid }, spec: {} }
  return new JournalStorage(api, new Writer(api, alwaysLeader, RUNNER_FIELD_MANAGER), owner, holder)
}
const name = () => ({ namespace: space.namespace, name: journalObject('cut') })

/** Starts a runner with a journal of its own. Returns the function that appends and stores a text. */
async function begin(storage: JournalStorage): Promise<(text: string) => Promise<void>> {
  await storage.takeOver(never)
  const append = storage.begin()
  return text => {
    append(text)
    return storage.flush(never)
  }
}
const found = async (holder = 'next'): Promise<string> => (await runner(holder).takeOver(never)).journal

describe.skipIf(tier.missing !== undefined)('a runner', () => {
  test('gets the journal of the previous one, which can then write no more', async () => {
    const old = runner('old')
    const write = await begin(old)
    for (const text of ['a', 'b']) await write(text)
    expect(await found()).toBe('ab')
    // A runner stores its journal before each kill, so the old one makes none.
    await expect(write('c')).rejects.toThrow(SupersededError)
    await expect(old.keepFlushing(never)).rejects.toThrow('next has taken over the run')
    expect(await runner('third').takeOver(never)).toMatchObject({ journal: 'ab', successors: 2, isOver: false })
  })

  test('is the only one that can write after two take over at the same time', async () => {
    await found('before')
    const both = [runner('a'), runner('b')]
    await Promise.allSettled(both.map(each => each.takeOver(never)))
    const saved = await Promise.allSettled(both.map(each => each.flush(never)))
    expect(saved.flatMap(each => (each.status === 'rejected' ? each.reason : []))).toEqual([
      expect.any(SupersededError),
    ])
  })

  test('stores each line once through lost answers, edits and a deleted ConfigMap', async () => {
    const write = await begin(runner('one', { proxied: true }))
    space.proxy.inject({
      match: ({ method }) => method === 'PATCH',
      times: 1,
      fault: { kind: 'cut', server: 'served' },
    })
    await write('a')
    await space.writer.apply(
      resources.configMaps,
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...name(), labels: { team: 'net' } } },
      never,
    )
    await write('b')
    await space.remove(journalObject('cut'))
    await write('c')
    expect(await found()).toBe('abc')
  })

  test('leaves a journal that is larger than a ConfigMap, and the last runner empties all of them', async () => {
    const large = randomBytes(2_050_000).toString('base64')
    const write = await begin(runner('one', { proxied: true }))
    for (const text of ['a', large, 'b']) await write(text)
    // The pieces of the next text are written, and the ConfigMap that names them is not.
    const match = ({ method, path }: { method: string; path: string }) =>
      method === 'PATCH' && path.endsWith(name().name)
    space.proxy.inject({ match, times: 1, fault: { kind: 'fail', status: 403 } })
    await expect(write(large)).rejects.toThrow()
    const two = runner('two')
    expect((await two.takeOver(never)).journal === `a${large}b`).toBe(true)
    await two.clear(never)
    expect(await runner('third').takeOver(never)).toMatchObject({ journal: '', isOver: true })
  })

  test('ignores the journal of a deleted experiment of the same name', async () => {
    await (await begin(runner('gone', { uid: 'u-before' })))('of another')
    expect(await found()).toBe('')
  })
})
