// docs/guides/kubernetes/platform.md on a cluster: Jobs send transactions through the Service of a group.
// @module-tag full
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { build } from 'esbuild'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { OWN_IMAGE_ANNOTATION } from '../../../operator/build/names.ts'
import { type Job, resources } from '../../../operator/runtime/resource.ts'
import { exampleOf } from '../../guide-examples.ts'
import { definitions, httpRouteDefinition } from '../../support/gateway-api.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { create, get, list } from '../cluster-api.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const repository = join(import.meta.dirname, '../../..')
const page = await readFile(join(repository, 'docs/guides/kubernetes/platform.md'), 'utf8')
const shop = exampleOf('docs/guides/kubernetes/platform.md').yaml()
const [, transfer] = [...page.matchAll(/```yaml\n(apiVersion.*?)```/gs)].map(([, text]) => parse(text!))

const kubectl = (...args: string[]) => $({ quiet: true })`${given.kubectl} --kubeconfig ${given.kubeconfig} ${args}`

async function namespace(name: string): Promise<TestNamespace> {
  const space = await TestNamespace.create(name)
  onTestFinished(() => space.remove())
  return space
}

/** Runs the Job of the page, with these changes of its container and pod, and returns what it printed. */
async function runJob(testnet: RunningTestnet, container: object = {}, pod: object = {}): Promise<string> {
  const job: Job = structuredClone(transfer)
  const { spec } = job.spec!.template
  Object.assign(spec!, pod)
  Object.assign(spec!.containers[0]!, { image: given.nodeImage, ...container })
  const metadata = { name: job.metadata.name, namespace: testnet.namespace }
  await create(resources.jobs, { ...job, metadata })
  const end = await testnet.until('the Job has ended', 240_000, async () =>
    (await get(resources.jobs, metadata))?.status?.conditions?.find(({ type }) =>
      ['Complete', 'Failed'].includes(type),
    ),
  )
  const log = await kubectl('logs', '-n', testnet.namespace, '-l', `job-name=${metadata.name}`, '--tail=40').text()
  expect(end.type, log).toBe('Complete')
  return log.trim().split('\n').at(-1)!
}

const geth = notOurMachines ? { missing: notOurMachines } : await goProgram('geth', clients.geth.module, console.error)
if ('missing' in geth) console.error(`an exposed geth is skipped: ${geth.missing}`)

describe.skipIf(notOurMachines)('on a platform', () => {
  beforeAll(async () => {
    const definition = await httpRouteDefinition()
    if (!(await get(definitions, definition.metadata))) await create(definitions, definition)
    await installed()
  })

  test('the Job of the page sends a transaction, and the objects go with the field', async () => {
    const space = await namespace('expose')
    const testnet = await space.testnet(shop.metadata.name, [], shop.spec)
    const { groups } = await testnet.untilReady(240_000)
    expect(groups?.[1]).toMatchObject({
      endpoints: { rpc: `http://shop-validator.${space.name}.svc:17402` },
      secret: 'shop-validator.env',
    })
    expect(await runJob(testnet)).toMatch(/^included: [0-9a-f]{64}$/)

    const uids = async () => (await testnet.pods()).map(({ metadata }) => metadata.uid)
    const before = await uids()
    const expose = {
      from: [{ namespaceSelector: {} }],
      ingress: { hosts: { rpc: 'a.example.com' } },
      httpRoute: { hosts: { rpc: 'b.example.com' }, parentRefs: [{ name: 'public' }] },
    }
    await testnet.changeGroups(group => (group.expose ? { ...group, expose } : group))
    await testnet.until('its hosts are in the status', 90_000, async () => {
      return (await testnet.status()).groups?.[1]?.externalAddresses?.length === 2
    })
    await testnet.changeGroups(({ expose: _, ...group }) => group)
    const { services, networkPolicies, ingresses, httpRoutes } = resources
    await testnet.until('its objects are gone', 90_000, async () => {
      const left = [services, networkPolicies, ingresses, httpRoutes].map(({ type: _, ...kind }) =>
        list(kind, space.name, 'trellis.dev/group=validator'),
      )
      const secret = await get(resources.secrets, { namespace: space.name, name: 'shop-validator.env' })
      return !secret && (await Promise.all(left)).flat().length === 0
    })
    expect(await uids()).toEqual(before)

    // As after a runner that was lost during a `replace`. The operator's role must allow this.
    const metadata = { annotations: { [OWN_IMAGE_ANNOTATION]: given.nodeImage } }
    const replaced = { metadata, spec: { containers: [{ name: 'node', image: given.nextNodeImage }] } }
    await kubectl('patch', 'pod', 'shop-boot-0', '-n', space.name, '--patch', JSON.stringify(replaced))
    await testnet.until('the pod has its own image again', 60_000, async () => {
      return (await testnet.pod('boot-0'))?.spec?.containers[0]?.image === given.nodeImage
    })
  })

  test.skipIf('missing' in geth)('viem sends ether through the Service, and cannot administer geth', async () => {
    const image = 'trellis.test/geth:built'
    await loadClient(geth, 'geth', image)
    const space = await namespace('expose-geth')
    const modules = 'eth,net,web3,txpool,testing,admin,debug,miner'
    const client = { args: ['--http.api', modules, '--ws.api', modules], env: { GETH_CRYPTO_KZG_LAZY: 'true' } }
    const chain = { execution: 'geth', finality: { checkpointInterval: 4 } }
    const testnet = await space.testnet('geth', [miners(1, { expose: {}, client })], { chain, image })
    const entryPoints = [join(repository, 'test/fixtures/ethereum-application.ts')]
    const banner = { js: "const require = process.getBuiltinModule('module').createRequire('/')" }
    const bundle = await build({
      entryPoints,
      banner,
      bundle: true,
      minify: true,
      format: 'esm',
      platform: 'node',
      write: false,
    })
    const data = { 'main.mjs': bundle.outputFiles[0]!.text }
    await create(resources.configMaps, { metadata: { name: 'application', namespace: space.name }, data })
    await testnet.untilReady(300_000)

    const container = {
      command: ['/usr/local/bin/node', '/application/main.mjs'],
      args: [],
      envFrom: [{ secretRef: { name: 'geth-miner.env' } }],
      volumeMounts: [{ name: 'application', mountPath: '/application' }],
    }
    const volumes = [{ name: 'application', configMap: { name: 'application' } }]
    const { answers, ...sent } = JSON.parse(await runJob(testnet, container, { volumes }))
    expect(sent).toEqual({ status: 'success', isSameChain: true })
    expect(Object.values(answers)).toEqual(Array(10).fill(expect.stringContaining('is closed to applications')))

    const service = await get(resources.services, { namespace: space.name, name: 'geth-miner' })
    expect(service?.spec?.ports?.map(({ port }) => port)).toEqual([8545, 8546])
    // No policy is enforced here, so this is what a pod gets that finds its way around the Service.
    const inCluster = inNetworkOf(await nodePid(given.machines!, 'switch'))
    const { podIP } = (await testnet.pod('miner-0'))!.status!
    const codeAt = (place: string) =>
      $({ nothrow: true })`${inCluster} curl -so /dev/null -w ${'%{http_code}'} ${`http://${podIP}:${place}`}`.text()
    expect([await codeAt('8551'), await codeAt('17403/v1/faults')]).toEqual(['000', '401'])
  })
})
