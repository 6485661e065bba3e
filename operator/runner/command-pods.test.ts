import { expect, test } from 'vitest'
import { pause } from '../../foundation/pause.ts'
import { testnetAt } from '../../test/fixtures/sites.ts'
import { scriptedCluster } from '../../test/support/scripted-api.ts'
import { Writer } from '../runtime/writer.ts'
import { CommandPods } from './command-pods.ts'

const signal = new AbortController().signal
const runner = { namespace: 'team', name: 'runner' }

test.each([
  ['GET', ['GET']],
  ['POST', ['GET', 'POST', 'DELETE']],
])('leaves no pod when the run is aborted during its slow %s', async (slow, expected) => {
  const served: string[] = []
  const arrived = Promise.withResolvers<void>()
  const { api } = await scriptedCluster(async method => {
    if (method === slow) {
      arrived.resolve()
      await pause(100)
    }
    served.push(method)
    return { metadata: runner, spec: { containers: [{ image: 'runner:1' }] } }
  })
  const stop = new AbortController()
  const pods = new CommandPods({
    api,
    writer: new Writer(api, { check: () => signal }),
    testnet: testnetAt('pod').testnet,
    runner,
    experiment: 'cut',
    endsBy: Date.now() + 60_000,
    signal,
    stop: stop.signal,
  })
  const started = pods.shared('tools:1').catch(String)
  await arrived.promise
  stop.abort()
  await pods.close()
  expect(await started).toMatch(/aborted|has ended/)
  expect(served).toEqual(expected)
})
