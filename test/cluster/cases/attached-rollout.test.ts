import { expect, onTestFinished, test } from 'vitest'
import { ATTACH_ALLOWED, ATTACH_LABEL } from '../../../api/cluster/pod-members.ts'
import { VERSION_ANNOTATION } from '../../../chaos/experiment/schema.ts'
import { resource, resources } from '../../../operator/runtime/resource.ts'
import { installed } from '../chart.ts'
import { change, create } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { TestNamespace, testnetKind } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

test.skipIf(notOurMachines)('a gate waits for the rollout of a Deployment and of a DaemonSet', async () => {
  await installed()
  const space = await TestNamespace.create('rollout')
  onTestFinished(() => space.remove())
  await change(resources.namespaces, { name: space.name }, { metadata: { labels: { [ATTACH_LABEL]: ATTACH_ALLOWED } } })
  const serve = `http.createServer((request, response) => {
    const height = Number(request.url.slice(1)) || Math.floor(Date.now() / 1000) - ${Math.floor(Date.now() / 1_000) - 1}
    response.end(JSON.stringify({ height, hash: 'b' + height, parent: 'b' + (height - 1) }))
  }).listen(8000)`
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  }
  const command = ['/usr/local/bin/node', '-e', serve]
  const container = { name: 'client', image: given.nodeImage, command, securityContext }
  // With these settings neither replaces a pod by itself.
  const controllers = [
    ['Deployment', { paused: true }],
    ['DaemonSet', { updateStrategy: { type: 'OnDelete' } }],
  ] as const
  const typeOf = (kind: string) => resource('apps/v1', kind, `${kind.toLowerCase()}s`)
  const placeOf = (kind: string) => ({ namespace: space.name, name: kind.toLowerCase() })
  for (const [kind] of controllers) {
    const labels = { app: 'chain', kind }
    const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [container] } }
    const body = { metadata: placeOf(kind), spec: { selector: { matchLabels: labels }, template } }
    await create(typeOf(kind), body)
  }
  const client = { exec: { api: { head: { get: '/head' }, block: { get: '/{height}' } } } }
  // The cluster has two machines.
  const group = { name: 'all', role: 'validator', count: 3, pods: { labels: { app: 'chain' }, port: 8_000 }, client }
  const metadata = { namespace: space.name, name: 'net', annotations: { [VERSION_ANNOTATION]: 'same' } }
  const file = { metadata, spec: { chain: { protocol: 'exec', blockInterval: '1s' }, groups: [group] } }
  await create(testnetKind, { apiVersion: testnetKind.apiVersion, kind: testnetKind.kind, ...file })
  const testnet = space.running('net')
  await testnet.untilReady(120_000)

  const chaos = new Experiments(testnet)
  for (const [kind, held] of controllers) {
    const template = { metadata: { annotations: { release: 'next' } } }
    await change(typeOf(kind), placeOf(kind), { spec: { ...held, template } })
    await chaos.apply('gate', { testnetVersion: 'same', faults: [] })
    await expect
      .poll(async () => (await chaos.status('gate')).message, { timeout: 30_000 })
      .toBe(`${kind} ${placeOf(kind).name} has not updated all of its pods`)
  }
})
