import { expect, test } from 'vitest'
import { pause } from '../../foundation/pause.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { NodeClient } from '../target/node-client.ts'
import { startRecording } from './recorder.ts'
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
