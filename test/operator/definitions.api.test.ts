// Objects that this operator does not understand, definitions that come and go, and deletion in every order.
// @module-tag full
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { type KubeObject, resource, resources } from '../../operator/runtime/resource.ts'
import { installDefinitions } from '../cluster/definitions.ts'
import { until } from '../cluster/until.ts'
import { never } from '../support/api-server.ts'
import { serveNamespace, startOperatorForTest } from '../support/served-namespace.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { type TestOperator, testConfig } from '../support/test-operator.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
const definitions = resource<KubeObject>(
  'apiextensions.k8s.io/v1',
  'CustomResourceDefinition',
  'customresourcedefinitions',
  {
    namespaced: false,
  },
)
const TESTNETS = 'testnets.trellis.dev'

let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await simulatedCluster()
})
afterAll(() => cluster?.down())

const startIn = (namespace: string): Promise<TestOperator> =>
  startOperatorForTest(cluster.tier.kubeconfigOf('admin'), testConfig(namespace))
const handle = (namespace: string, operator?: TestOperator, name = 'net') =>
  new TestnetHandle(cluster, namespace, name, operator?.tail)

const probe = async ({ ports }: TestOperator, path: string) => {
  const response = await fetch(`http://127.0.0.1:${ports.health}${path}`)
  return { status: response.status, text: await response.text() }
}

describe.skipIf(tier.missing !== undefined)('an operator', () => {
  test('reports an object it does not understand, leaves its pods alone, and serves the others', async () => {
    onTestFinished(() => installDefinitions(cluster.tier))
    const namespace = await cluster.namespace()
    const first = await startIn(namespace)
    await handle(namespace, first, 'odd').apply()
    await handle(namespace, first, 'odd').ready()
    await first.stop()
    // A definition that lets everything in, as another version's may.
    const loose = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
    const patch = async (schema: object) =>
      await cluster.api.send({
        method: 'PATCH',
        path: `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${TESTNETS}`,
        contentType: 'application/json-patch+json',
        body: [{ op: 'replace', path: '/spec/versions/0/schema/openAPIV3Schema/properties/spec', value: schema }],
        signal: never,
      })
    await patch(loose)
    const theirs = handle(namespace, undefined, 'odd')
    await until('the definition is loose', { withinMs: 20_000 }, () =>
      theirs.patch({ shards: 4 }).then(
        async () => 'shards' in Object((await theirs.stored())?.spec),
        () => false,
      ),
    )
    const operator = await startIn(namespace)
    const odd = handle(namespace, operator, 'odd')
    const good = handle(namespace, operator, 'good')
    const pods = await odd.podNames()
    await odd.says('Ready', /^Invalid: .*shards/)
    await good.apply()
    await good.ready()
    expect(await odd.podNames()).toEqual(pods)
    await odd.patch({ shards: null })
    await odd.ready()
  })

  test('waits for a missing or removed definition without a restart', async () => {
    onTestFinished(() => installDefinitions(cluster.tier))
    const namespace = await cluster.namespace()
    await cluster.writer.delete(definitions, { name: TESTNETS }, {}, never)
    await until(
      'it is gone',
      { withinMs: 20_000 },
      async () => !(await cluster.api.get(definitions, { name: TESTNETS }, never).catch(() => undefined)),
    )
    const operator = await startIn(namespace)
    await until('it says so', { withinMs: 20_000, describe: () => operator.lines.join('\n') }, () =>
      operator.lines.some(line => line.includes('CRD is not installed')),
    )
    const ready = await probe(operator, '/readyz')
    expect(ready.status).toBe(503)
    expect(ready.text).toContain(`[-]informer-${namespace}/testnets failed`)
    expect((await probe(operator, '/healthz')).status).toBe(200)
    await installDefinitions(cluster.tier)
    const net = handle(namespace, operator)
    await until('it can be made', { withinMs: 20_000 }, () =>
      net.apply().then(
        () => true,
        () => false,
      ),
    )
    await net.ready(60_000)
    expect((await probe(operator, '/readyz')).status).toBe(200)
    // Removed under its feet: the testnet goes with its definition, the operator stays.
    await cluster.writer.delete(definitions, { name: TESTNETS }, {}, never)
    await net.until('nothing is left', async () => (await net.objects()).length === 0, 60_000)
    expect((await probe(operator, '/healthz')).status).toBe(200)
    await installDefinitions(cluster.tier)
    await until('it can be made', { withinMs: 20_000 }, () =>
      net.apply().then(
        () => true,
        () => false,
      ),
    )
    await net.ready(60_000)
  })

  test('creates nothing in a namespace that is being deleted', async () => {
    const { net, namespace, operator } = await serveNamespace(cluster, { namespace: 'default', namespaces: [] })
    await net.apply()
    await net.ready()
    await cluster.writer.delete(resources.namespaces, { name: namespace }, {}, never)
    const gone = async () =>
      !(await cluster.api.get(resources.namespaces, { name: namespace }, never).catch(() => undefined))
    await net.until('the namespace is gone', gone, 60_000)
    expect(operator.lines.join('\n')).not.toContain('"level":"error"')
  })

  test('is not needed to delete a testnet', async () => {
    const namespace = await cluster.namespace()
    const operator = await startIn(namespace)
    const net = handle(namespace, operator)
    await net.apply()
    await net.ready()
    expect(await operator.stop()).toBe('stopped')
    await net.remove()
    await net.until('nothing is left', async () => (await net.objects()).length === 0, 60_000)
    expect(await net.stored()).toBeUndefined()
  })
})
