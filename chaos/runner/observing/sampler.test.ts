import { expect, test } from 'vitest'
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../../faults/history-of.ts'
import { parseRunRecord } from '../../journal/record-file.ts'
import { runJson } from '../../report/formats/json.ts'
import type { NodeClient } from '../../target/node-client.ts'
import { startRecording } from '../recorder.ts'
import { Sampler } from './sampler.ts'

test('polls many nodes in batches, and a node that does not answer keeps no batch from its turn', async () => {
  const hanging = Promise.withResolvers<void>()
  let open = 0
  let most = 0
  const clients = Array.from({ length: 250 }, (_, at) => ({
    name: `n${at}`,
    status: async () => {
      most = Math.max(most, ++open)
      if (at === 249) hanging.resolve()
      await (at === 0 ? hanging.promise : pause(1))
      open--
      throw new Error('no answer')
    },
  })) as unknown as NodeClient[]
  const run = healthyRun()
  const nodes = clients.map(({ name }) => ({ ...run.testnet.nodes[0]!, name }))
  const recorder = startRecording({ ...run, testnet: { ...run.testnet, nodes } }, Date.now)
  const sampler = new Sampler(clients, recorder, { intervalMs: 60_000, now: Date.now })
  const { silent } = await new Promise<Sampler['rounds'][number]>(resolve => sampler.start(resolve))
  await sampler.stop()
  expect(silent).toEqual(clients.map(({ name }) => name))
  expect(most).toBe(101)
})

test('dates a validator set by its arrival, although its sample has the date of an older poll', async () => {
  const block = { hash: 'm1', height: 1 }
  const status = {
    pid: 1,
    startedAt: 0,
    now: 10_000,
    head: { ...block, timestamp: 0, producer: '', work: '0' },
    finalized: block,
    recent: [block],
    mesh: {},
    pool: { count: 0, bytes: 0 },
    reorgs: { count: 0, deepest: 0 },
    validators: { fromHeight: 2, members: [{ key: 'a', weight: 1 }] },
    ageMs: 3_000,
  } satisfies Partial<NodeStatus>
  const clients = [{ name: 'a', status: async () => status }] as unknown as NodeClient[]
  const { experiment, testnet, injector } = healthyRun()
  const now = () => 10_000
  const recorder = startRecording({ experiment, testnet, injector }, now)
  const sampler = new Sampler(clients, recorder, { intervalMs: 60_000, now })
  const round = await new Promise<Sampler['rounds'][number]>(resolve => sampler.start(resolve))
  await sampler.stop()
  expect(round.at).toBe(7_000)
  expect(sampler.eras).toMatchObject([{ fromHeight: 2, at: 10_000 }])
  const stored = parseRunRecord(runJson(recorder.record))
  expect(historyOf(stored).eras).toEqual(sampler.eras)
})
