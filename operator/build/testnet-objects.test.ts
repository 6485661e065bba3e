import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { type ExecutionConfig, executionConfigSchema } from '../../api/configs/execution-config.ts'
import { type NodeConfig, nodeConfigSchema } from '../../api/configs/node-config.ts'
import { sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import { mergeLayers, splitLayers } from '../../api/testnet/config-layers.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { deriveEthereumAccounts } from '../../clients/ethereum/preset/accounts.ts'
import { launchedLayer } from '../../testnet/configs/client-launch.ts'
import { expand } from '../../testnet/expand.ts'
import { operatorConfigSchema } from '../config.ts'
import type { ConfigMap, NetworkPolicy, Secret, StatefulSet } from '../runtime/resource.ts'
import { MAX_DATA_BYTES, TooLargeError } from './configuration.ts'
import type { BuildInput } from './input.ts'
import { podConfigs } from './node-configs.ts'
import { testnetObjects } from './testnet-objects.ts'

const inputOf = (yaml: string, more: Partial<BuildInput> = {}): BuildInput => {
  const [parsed] = parseResources(yaml, 'test.yaml')
  if (parsed?.value.kind !== 'Testnet') throw new Error('no Testnet')
  return {
    spec: parsed.value.spec,
    expanded: expand(parsed.value),
    namespace: 'lab',
    owner: {
      apiVersion: 'trellis.dev/v1alpha1',
      kind: 'Testnet',
      name: parsed.value.metadata.name,
      uid: 'u-1',
      controller: true,
    },
    settings: operatorConfigSchema.parse({
      namespace: 'trellis-system',
      nodes: { image: 'trellis/node:0.1.0' },
      operator: {
        namespace: { 'kubernetes.io/metadata.name': 'trellis-system' },
        pod: { 'app.kubernetes.io/name': 'trellis-operator' },
      },
    }),
    adminToken: 'a-token-of-the-test',
    ...more,
  }
}
const example = (name: string) => readFileSync(new URL(`../../examples/${name}.yaml`, import.meta.url), 'utf8')
const small = (groups: string, more = '') => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec: { groups: [{ name: b, role: bootstrap }, ${groups}], ${more} }
`

const statefulSets = (yaml: string) =>
  testnetObjects(inputOf(yaml))
    .map(({ object }) => object as StatefulSet)
    .filter(({ kind }) => kind === 'StatefulSet')
const templates = (groups: string, more?: string) =>
  new Map(
    statefulSets(small(groups, more)).map(({ metadata, spec }) => [metadata.name, JSON.stringify(spec?.template)]),
  )

test('admits the scraper, and annotates the pods when configured', () => {
  const { settings, ...input } = inputOf(small('{ name: m, role: miner }'))
  const scraper = { namespace: { team: 'eyes' }, pod: { app: 'prometheus' } }
  const seen = (scrapeAnnotations: boolean) => {
    const nodes = { ...settings.nodes, scrapeAnnotations }
    return testnetObjects({ ...input, settings: { ...settings, nodes, scraper } }).map(({ object }) => object)
  }
  const policy = seen(false).find(({ kind }) => kind === 'NetworkPolicy') as NetworkPolicy
  expect(policy.spec?.ingress?.at(-1)).toEqual({
    from: [{ namespaceSelector: { matchLabels: scraper.namespace }, podSelector: { matchLabels: scraper.pod } }],
    ports: [{ protocol: 'TCP', port: 17_402 }],
  })
  const annotations = (objects: ReturnType<typeof seen>) =>
    (objects.find(({ kind }) => kind === 'StatefulSet') as StatefulSet).spec?.template.metadata?.annotations
  expect(annotations(seen(true))).toMatchObject({ 'prometheus.io/scrape': 'true', 'prometheus.io/port': '17402' })
  expect(annotations(seen(false))).not.toHaveProperty(['prometheus.io/scrape'])
})

describe.each([
  ['our node', '', 17_402],
  ['geth', 'chain: { execution: geth },', 8545],
  ['CometBFT', 'chain: { protocol: cometbft },', 26_657],
])('a service beside %s', (_, chain, rpc) => {
  const miners = '{ name: m, role: miner, count: 2 }'
  const service =
    "{ name: indexer, image: my/indexer, command: [index, '{host}:{port.api}'], ports: { api: 8000 }, uses: m-1 }"
  const objectsWith = (more: string) => testnetObjects(inputOf(small(miners, chain + more))).map(({ object }) => object)
  const without = objectsWith('')
  const objects = objectsWith(`services: [${service}]`)
  const find = <T>(kind: string, name: string) =>
    objects.find(each => each.kind === kind && each.metadata.name.split('.')[0] === name) as T

  test('has a StatefulSet with the sidecar in its image, and changes nothing of the nodes', () => {
    const { replicas, template } = find<StatefulSet>('StatefulSet', 'small-indexer').spec!
    expect(replicas).toBe(1)
    expect(template.metadata!.labels).toMatchObject({ 'trellis.dev/role': 'service', 'trellis.dev/testnet': 'small' })
    expect(template.spec!.initContainers![0]!.command).toContain('/app/sidecar.js')
    expect(template.spec!.containers[0]).toMatchObject({
      image: 'my/indexer',
      command: expect.arrayContaining(['/opt/trellis/sidecar.js']),
      ports: expect.arrayContaining([{ name: 'api', containerPort: 8000, protocol: 'TCP' }]),
    })
    const others = (all: typeof objects) =>
      all.filter(({ kind, metadata }) => kind !== 'NetworkPolicy' && !metadata.name.startsWith('small-indexer'))
    expect(others(objects)).toEqual(others(without))
  })

  test('reads its configuration from the files of its pod, and may reach its node', () => {
    const config = (name: string) => find<ConfigMap>('ConfigMap', name).data!
    const secret = find<Secret>('Secret', 'small-indexer')
    const files = [
      config('small--testnet')['testnet.json']!,
      config('small-indexer')['group.json']!,
      config('small-indexer')['small-indexer-0.json']!,
      Buffer.from(secret.data!['small-indexer-0.json']!, 'base64').toString(),
    ]
    const { client, service, nodes, announce } = sidecarConfigSchema.parse(
      launchedLayer(mergeLayers(...files.map(text => JSON.parse(text)))),
    )
    expect([client.command, nodes, announce]).toEqual([
      ['index', '127.0.0.1:8000'],
      [],
      'small-indexer-0.small--nodes.lab.svc',
    ])
    const host = 'small-m-1.small--nodes.lab.svc'
    expect(service!.uses).toMatchObject([
      { statusUrl: `http://${host}:17402`, endpoints: { rpc: 'http://127.0.0.1:17500' } },
    ])
    expect(service!.relays[0]).toEqual({ port: 17_500, node: 'm-1', to: { host, port: rpc } })
    const { ingress, egress } = find<NetworkPolicy>('NetworkPolicy', 'small--testnet').spec!
    const ports = expect.arrayContaining([17_402, rpc].map(port => ({ protocol: 'TCP', port })))
    const matchLabels = { 'trellis.dev/testnet': 'small', 'trellis.dev/role': 'service' }
    expect(ingress).toContainEqual({ from: [{ podSelector: { matchLabels } }], ports })
    expect(egress).toContainEqual({ to: [{ podSelector: { matchLabels: { 'trellis.dev/testnet': 'small' } } }], ports })
  })
})

describe('a group gets a new revision', () => {
  const miners = '{ name: m, role: miner, count: 3 }'
  const before = templates(`${miners}, { name: l, role: load }`)
  const changed = (groups: string, more?: string) =>
    [...templates(groups, more)].filter(([name, template]) => before.get(name) !== template).map(([name]) => name)

  test.each<{ change: string; groups?: string; more?: string; revised: string[] }>([
    { change: 'nothing', revised: [] },
    { change: 'more miners', groups: '{ name: m, role: miner, count: 9 }', revised: [] },
    { change: 'another group', groups: `${miners}, { name: x, role: bootstrap }`, revised: ['small-x'] },
    { change: 'a weight', groups: '{ name: m, role: miner, count: 3, weight: 7 }', revised: [] },
    {
      change: 'the first NAT',
      groups: '{ name: m, role: miner, count: 3, reachable: false }',
      revised: ['small-b', 'small-m', 'small-l'],
    },
    { change: 'a time to live', more: 'ttl: 1h', revised: [] },
    { change: 'an image', groups: '{ name: m, role: miner, count: 3, image: other:2 }', revised: ['small-m'] },
    {
      change: 'memory',
      groups: '{ name: m, role: miner, count: 3, resources: { limits: { memory: 1Gi } } }',
      revised: ['small-m'],
    },
    {
      change: "one node's log level",
      groups: '{ name: m, role: miner, count: 3, overrides: [{ index: 1, logLevel: debug }] }',
      revised: ['small-m'],
    },
    { change: 'faults by the kernel', more: 'chaos: { kernel: true }', revised: [] },
    { change: 'the load', more: 'load: { rate: 3 }', revised: ['small-l'] },
    { change: 'regions', more: 'network: { regions: [{ name: tokyo }] }', revised: ['small-b', 'small-m', 'small-l'] },
  ])('of $change: $revised', ({ groups = miners, more, revised }) => {
    expect(changed(`${groups}, { name: l, role: load }`, more)).toEqual(revised)
  })
})

describe('the objects of a testnet', () => {
  test.each(['quickstart', 'three-regions', 'static-ring'])('of examples/%s.yaml', async name => {
    const objects = testnetObjects(inputOf(example(name))).map(({ object }) =>
      stringify(object, { lineWidth: 0, aliasDuplicateObjects: false }),
    )
    await expect(objects.join('---\n')).toMatchFileSnapshot(`golden/${name}.yaml`)
  })

  test('do not depend on what a search may draw', () => {
    const objectsWith = (more: string) => testnetObjects(inputOf(small('{ name: m, role: miner }', more)))
    expect(objectsWith('variations: { size: true }')).toEqual(objectsWith(''))
  })

  test('run clients in their own images, with a sidecar that an init container brings', async () => {
    const yaml = example('clients/cometbft')
    const [set] = statefulSets(yaml)
    const { containers, initContainers, volumes } = set!.spec!.template.spec!
    const text = stringify({ initContainers, containers, volumes }, { lineWidth: 0, aliasDuplicateObjects: false })
    await expect(text).toMatchFileSnapshot('golden/client.yaml')
    const open = testnetObjects(inputOf(yaml)).filter(({ object }) => object.kind !== 'Secret')
    expect(JSON.stringify(open)).not.toMatch(/priv_key|a-token/)
    const image = (settings: string) => statefulSets(yaml.replace('role: full', `role: full, ${settings}`))[1]!
    expect(image('image: mine:1').spec!.template.spec!.containers[0]!.image).toBe('mine:1')
    expect(image('client: { image: mine:2 }').spec!.template.spec!.containers[0]!.image).toBe('mine:2')
    for (const [given, tagged] of [
      ['', 'cometbft/cometbft'],
      ['image: "host:5000/mine", ', 'host:5000/mine'],
      ['image: "host:5000/mine:1", ', 'host:5000/mine'],
    ]) {
      const { containers } = image(`${given}client: { version: v0.37.18 }`).spec!.template.spec!
      expect(containers[0]!.image).toBe(`${tagged}:v0.37.18`)
    }
    expect(JSON.stringify(image('client: { args: [--x] }').spec!.template)).not.toBe(
      JSON.stringify(statefulSets(yaml)[1]!.spec!.template),
    )
  })

  test('run a node in the image of its execution client, with all keys in Secrets and a port for the relays', () => {
    const yaml = example('clients/geth')
    const { containers, initContainers } = statefulSets(yaml)[0]!.spec!.template.spec!
    expect(initContainers![0]!.command).toContain('/app/execution.js')
    expect(containers[0]!.image).toMatch(/^ethereum\/client-go:/)
    expect(containers[0]!.command).toContain('/opt/trellis/execution.js')
    const input = inputOf(yaml)
    const layers = splitLayers(podConfigs(input)).get(input.expanded.nodes[0]!.name)!
    const { keys, nodes } = executionConfigSchema.parse(launchedLayer(mergeLayers(...Object.values(layers))))
    const open = testnetObjects(input).filter(({ object }) => object.kind !== 'Secret')
    for (const secret of [keys.network, keys.validator, 'nodekeyhex'])
      expect(JSON.stringify(open)).not.toContain(secret)
    const policy = JSON.stringify(open.find(({ object }) => object.kind === 'NetworkPolicy'))
    expect(policy).toMatch(new RegExp(`"ingress".*"port":${nodes[0]!.p2p}.*"egress".*"port":${nodes[0]!.p2p}`))
  })

  test("keep geth's genesis when a sender of the load is removed", () => {
    const yaml = (count: number) =>
      small(
        `{ name: m, role: miner, count: ${count} }`,
        'chain: { execution: geth, blockInterval: 1s }, load: { rate: 1, accounts: 2 }',
      )
    const first = inputOf(yaml(2))
    const [smaller] = parseResources(yaml(1), 'test.yaml')
    const expanded = expand(smaller!.value as Testnet, first.expanded.genesis)
    const [before, after] = [first, inputOf(yaml(1), { expanded })].map(
      input =>
        (launchedLayer({ ...podConfigs(input).find(({ name }) => name.endsWith('m-0')) }) as ExecutionConfig).client,
    )
    expect(after!.files['genesis.json']).toBe(before!.files['genesis.json'])
    expect(after!.files['genesis.json']).toContain(
      deriveEthereumAccounts('', after!.load!.accounts).senders[0]!.address,
    )
  })

  test('do not grow in number with the nodes of a group', () => {
    const count = (nodes: number) =>
      testnetObjects(inputOf(small(`{ name: m, role: miner }, { name: f, role: full, count: ${nodes} }`))).length
    expect([count(1), count(1_000)]).toEqual([15, 15])
  })

  test('keep their data and lose their pods when suspended', () => {
    const sets = (suspend: boolean) =>
      statefulSets(small('{ name: m, role: miner, count: 3 }', `suspend: ${suspend}, defaults: { storage: {} }`)).map(
        ({ spec }) => [spec?.replicas, spec?.persistentVolumeClaimRetentionPolicy],
      )
    expect(sets(false)).toContainEqual([3, { whenDeleted: 'Delete', whenScaled: 'Delete' }])
    const kept = [0, { whenDeleted: 'Delete', whenScaled: 'Retain' }]
    expect(sets(true)).toEqual([kept, kept])
  })

  test('contain secrets only in Secrets', () => {
    const input = inputOf(example('quickstart'))
    const secrets = [
      input.adminToken,
      ...input.expanded.nodes.flatMap(({ keys, load }) => [
        keys.network,
        ...(keys.validator ? [keys.validator] : []),
        ...(load?.accounts ?? []),
      ]),
    ]
    const open = JSON.stringify(testnetObjects(input).filter(({ object }) => object.kind !== 'Secret'))
    for (const secret of secrets) expect(open).not.toContain(secret)
    expect(secrets.length).toBeGreaterThan(10)
  })

  test('that are too large are refused with the name of the object and the fix', () => {
    const input = inputOf(small('{ name: m, role: miner }'))
    const { expanded } = input
    const accounts = Array.from({ length: 12_000 }, () => ({ address: 'a'.repeat(64), balance: 1 }))
    const large = { ...input, expanded: { ...expanded, genesis: { ...expanded.genesis, accounts } } }
    expect(() => testnetObjects(large)).toThrow(TooLargeError)
    expect(() => testnetObjects(large)).toThrow(
      new RegExp(
        `^ConfigMap small--testnet would have \\d+ bytes, more than the limit of ${MAX_DATA_BYTES}: fewer genesis accounts`,
      ),
    )
  })
})

describe('layers of a configuration', () => {
  test.each(['quickstart', 'three-regions', 'static-ring', 'weights', 'random-mesh', 'twins'])(
    'merge to what each node of examples/%s.yaml is to read',
    name => {
      const configs = podConfigs(inputOf(example(name)))
      const layers = splitLayers(configs)
      for (const config of configs) {
        const { testnet, group, node, keys } = layers.get(config.name)!
        expect(nodeConfigSchema.parse(mergeLayers(testnet, group, node, keys))).toEqual(config)
      }
    },
  )

  test('merge to the original configuration for all values', async () => {
    const value = fc.dictionary(
      fc.constantFrom('a', 'b', 'c'),
      fc.oneof(
        fc.integer(),
        fc.array(fc.integer()),
        fc.dictionary(fc.constantFrom('x', 'y'), fc.integer({ max: 2, min: 0 })),
      ),
    )
    const node = fc.record({ group: fc.constantFrom('g', 'h'), value })
    await fc.assert(
      fc.property(fc.array(node, { minLength: 1, maxLength: 6 }), nodes => {
        const configs = nodes.map(
          ({ group, value }, index) =>
            ({ ...value, name: `n${index}`, group, keys: { network: 'k' } }) as unknown as NodeConfig,
        )
        const layers = splitLayers(configs)
        for (const config of configs) {
          const { testnet, group, node, keys } = layers.get(config.name)!
          expect(mergeLayers(testnet, group, node, keys)).toEqual(config)
        }
      }),
    )
  })
})
