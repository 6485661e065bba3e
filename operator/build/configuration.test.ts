// What a pod with a client derives from its files, and how these grow with the testnet.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { executionConfigSchema } from '../../api/configs/execution-config.ts'
import { sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { launchedLayer, type PlannedClient, withClients } from '../../testnet/configs/client-launch.ts'
import { expand } from '../../testnet/expand.ts'
import { operatorConfigSchema } from '../config.ts'
import { configuration, GROUP_FILE, TESTNET_FILE } from './configuration.ts'
import type { BuildInput } from './input.ts'
import { podName } from './names.ts'
import { podConfigs } from './node-configs.ts'

function inputOf(yaml: string): BuildInput {
  const testnet = parseResources(yaml, 'test.yaml')[0]!.value as Testnet
  return {
    spec: testnet.spec,
    expanded: expand(testnet),
    namespace: 'lab',
    owner: { apiVersion: 'v1', kind: 'Testnet', name: 'net', uid: 'uid' },
    settings: operatorConfigSchema.parse({ namespace: 'lab', nodes: { image: 'node:1' }, operator: { pod: {} } }),
    adminToken: 'token'.repeat(8),
  }
}
const written = (spec: string) =>
  inputOf(`{ apiVersion: trellis.dev/v1alpha1, kind: Testnet, metadata: { name: net }, spec: { ${spec} } }`)

/** Returns a function for the texts that the pod of a node mounts. */
function filesIn(input: BuildInput): (node: { name: string; group: string }) => string[] {
  const { testnet, groups } = configuration(input)
  return ({ name, group }) => {
    const { config, keys } = groups.get(group)!
    const own = `${podName(input.expanded.name, name)}.json`
    const secret = Buffer.from(keys.data![own]!, 'base64').toString()
    return [testnet.config.data![TESTNET_FILE]!, config.data![GROUP_FILE]!, config.data![own]!, secret]
  }
}
const derived = (files: readonly string[]) => launchedLayer(mergeLayers(...files.map(text => JSON.parse(text))))

const members = `{ exec: { command: [run, '{members}', '{key}'], status: [ask], setup: [[make, '{nodes}']] } }`

test.each<readonly [string, BuildInput]>([
  ...['cometbft', 'cometbft-twins', 'cosmos', 'btcd', 'geth'].map(
    name => [name, inputOf(readFileSync(`examples/clients/${name}.yaml`, 'utf8'))] as const,
  ),
  [
    'members and a setup',
    written(`chain: { protocol: exec }, groups: [{ name: v, role: validator, count: 3, client: ${members} }]`),
  ],
])('each pod derives alone what all nodes derive together, without the keys of others: %s', (_, input) => {
  const { nodes, genesis } = input.expanded
  const filesOf = filesIn(input)
  const together = withClients(podConfigs(input).slice(0, nodes.length) as PlannedClient[])
  for (const [at, node] of nodes.entries()) {
    const files = filesOf(node)
    const { client } = (genesis.execution ? executionConfigSchema : sidecarConfigSchema).parse(derived(files))
    expect(client).toEqual(together[at]!.client)
    expect(files.slice(0, -1).join()).not.toContain(node.keys.network)
    const known = nodes.filter(({ keys }) => files.join().includes(keys.network))
    expect(known).toEqual(client.setup?.steps?.inputs.nodes ? nodes : [node])
  }
})

const validators = '{ name: v, role: validator, count: 1000 }'

test.each([
  [
    'CometBFT',
    `chain: { protocol: cometbft }, network: { topology: { shape: random, degree: 32 } }, groups: [${validators}]`,
  ],
  [
    'Cosmos with seeds',
    `chain: { protocol: cosmos }, groups: [{ name: seed, role: bootstrap, count: 2 }, ${validators}]`,
  ],
])('1,000 validators fit into one group: %s', { tags: 'gate' }, (_, spec) => {
  const input = written(spec)
  const files = filesIn(input)(input.expanded.nodes.at(-1)!)
  expect(files.slice(1).join().length).toBeLessThan(2_000)
  expect(sidecarConfigSchema.parse(derived(files)).client.files['config/config.toml']).toContain('v-999')
})

test('a pod leaves out a peer that its testnet no longer has', () => {
  const groups = (count: number) =>
    `chain: { protocol: cometbft }, groups: [{ name: v, role: validator, count: ${count} }, { name: f, role: full }]`
  const node = { name: 'f-0', group: 'f' }
  const [, ...own] = filesIn(written(groups(3)))(node)
  const [shared] = filesIn(written(groups(2)))(node)
  const { dials } = sidecarConfigSchema.parse(derived([shared!, ...own])).client
  expect(dials.map(({ peer }) => peer)).toEqual(['v-0', 'v-1'])
})
