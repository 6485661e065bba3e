import { expect, test } from 'vitest'
import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { ApiError } from '../../../operator/runtime/api-error.ts'
import type { Cluster } from '../connect.ts'
import { runningExperimentOn } from './objects.ts'

const plan = { seed: 's', endsBy: '2026-05-01T12:00:00Z', timetable: [] }
const experiment = (testnet: string, status: StoredExperiment['status']): StoredExperiment => ({
  metadata: { name: 'halves', namespace: 'lab' },
  spec: { testnet },
  ...(status && { status }),
})
const on = (page: () => Promise<{ items: StoredExperiment[] }>) =>
  runningExperimentOn(
    { api: { page } } as unknown as Cluster,
    { metadata: { name: 'net', namespace: 'lab' } },
    new AbortController().signal,
  )

test.each([
  ['runs on the testnet', experiment('net', { phase: 'Injecting', plan }), 'halves'],
  ['runs on another', experiment('other', { phase: 'Injecting', plan }), undefined],
  ['waits', experiment('net', { phase: 'Pending' }), undefined],
  ['is over', experiment('net', { phase: 'Passed', plan }), undefined],
])('an experiment that %s', async (_, stored, expected) => {
  expect(await on(async () => ({ items: [stored] }))).toBe(expected)
})

test('a user who may not list experiments sees none', async () => {
  const refused = new ApiError(403, 'no')
  expect(await on(() => Promise.reject(refused))).toBeUndefined()
})
