// What is built for a testnet, judged by a real API server.
import { readFileSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import type { BuildInput } from '../../operator/build/input.ts'
import { testnetObjects } from '../../operator/build/testnet-objects.ts'
import { operatorConfigSchema } from '../../operator/config.ts'
import { matchesIntent } from '../../operator/runtime/drift.ts'
import { controlledBy } from '../../operator/runtime/owner.ts'
import { resources, type StatefulSet } from '../../operator/runtime/resource.ts'
import { expand } from '../../testnet/expand.ts'
import { never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'

const tier = inject('apiTier')
let space: TestNamespace
beforeEach(async () => {
  if (tier.address) space = await openTestNamespace(tier.address)
})
afterEach(() => space?.close())

function inputOf(file: string, defaults: Partial<BuildInput['spec']['defaults']> = {}): BuildInput {
  const text = readFileSync(new URL(`../../examples/${file}`, import.meta.url), 'utf8')
  // The example's services are meant for one machine, and have no image.
  const [parsed] = parseResources(text.replace(/^ +uses:/gm, '      image: my/service\n$&'), file)
  if (parsed?.value.kind !== 'Testnet') throw new Error(`${file} has no Testnet`)
  const { apiVersion, kind, metadata, spec } = parsed.value
  return {
    spec: { ...spec, defaults: { ...spec.defaults, ...defaults } },
    expanded: expand(parsed.value),
    namespace: space.namespace,
    owner: controlledBy({
      apiVersion,
      kind,
      metadata: { name: metadata.name, uid: '4cd5a6f0-0000-4000-8000-000000000001' },
    }),
    settings: operatorConfigSchema.parse({
      namespace: 'trellis-system',
      nodes: { image: 'trellis/node:0.1.0' },
      operator: { namespace: { 'kubernetes.io/metadata.name': 'trellis-system' }, pod: { app: 'operator' } },
      scraper: { namespace: { 'kubernetes.io/metadata.name': 'monitoring' }, pod: { app: 'prometheus' } },
    }),
    adminToken: 'a-token-of-the-test',
  }
}

describe.skipIf(tier.missing !== undefined)('the objects of a testnet', () => {
  test.each([
    ['quickstart.yaml', {}],
    ['services/ethers.yaml', {}],
    ['three-regions.yaml', { storage: { size: '1Gi', className: 'fast' } }],
  ])('of %s are accepted as they are, and need no second write', async (file, defaults) => {
    for (const { resource, object } of testnetObjects(inputOf(file, defaults))) {
      const stored = await space.writer.apply(resource, object, never)
      const again = matchesIntent(stored, object)
      expect([object.metadata.name, again]).toEqual([object.metadata.name, true])
      const { metadata } = await space.writer.apply(resource, object, never)
      expect(metadata.resourceVersion, object.metadata.name).toBe(stored.metadata.resourceVersion)
    }
  })

  test('make pods that a restricted namespace accepts', async () => {
    await space.direct.send({
      method: 'PATCH',
      path: `/api/v1/namespaces/${space.namespace}`,
      contentType: 'application/merge-patch+json',
      body: { metadata: { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } } },
      signal: never,
    })
    const sets = testnetObjects(inputOf('quickstart.yaml')).filter(({ object }) => object.kind === 'StatefulSet')
    expect(sets.length).toBeGreaterThan(1)
    for (const { object } of sets) {
      const { metadata, spec } = (object as StatefulSet).spec!.template
      const pod = {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { ...metadata, name: 'p', namespace: space.namespace },
        spec: spec!,
      }
      await space.writer.apply(resources.pods, pod, never)
      await space.writer.delete(resources.pods, pod.metadata, {}, never)
    }
  })
})
