// The pods of commands against a real API server, through a proxy that delays one request.
import { expect, inject, onTestFinished, test } from 'vitest'
import { EXPERIMENT_LABEL } from '../../operator/chaos/names.ts'
import { CommandPods } from '../../operator/runner/commands/command-pods.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { testnetAt } from '../fixtures/sites.ts'
import { alwaysLeader, never, openTestNamespace } from '../support/api-server.ts'

const { address, missing } = inject('apiTier')

test.for([
  ['GET', ['GET 200']],
  ['POST', ['GET 200', 'POST 201', 'DELETE 200']],
])('leaves no pod when the run is aborted during its slow %s', async ([slow, expected], { skip }) => {
  if (!address) return skip(missing)
  const { namespace, proxy, api, direct, writer, close } = await openTestNamespace(address)
  onTestFinished(close)
  const runner = { namespace, name: 'runner', labels: { [EXPERIMENT_LABEL]: 'cut' } }
  const spec = { containers: [{ name: 'runner', image: 'runner:1' }] }
  await writer.create(resources.pods, { apiVersion: 'v1', kind: 'Pod', metadata: runner, spec }, never)
  const arrived = Promise.withResolvers<void>()
  proxy.inject({
    fault: { kind: 'delay', ms: 100 },
    match: ({ method }) => {
      if (method === slow) arrived.resolve()
      return method === slow
    },
  })
  const stop = new AbortController()
  const pods = new CommandPods({
    api,
    writer: new Writer(api, alwaysLeader),
    testnet: testnetAt('pod').testnet,
    runner,
    experiment: 'cut',
    endsBy: Date.now() + 60_000,
    signal: never,
    stop: stop.signal,
  })
  const started = pods.shared('tools:1').catch(String)
  await arrived.promise
  stop.abort()
  await pods.close()
  expect(await started).toMatch(/aborted|has ended/)
  expect(proxy.requests.map(({ method, status }) => `${method} ${status}`)).toEqual(expected)
  const { items } = await direct.page(resources.pods, { namespace }, 10, undefined, never)
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['runner'])
})
