import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { addressStandIn, standInsIn } from '../../api/cluster/pod-address.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { launchedLayer } from '../../testnet/configs/client-launch.ts'
import { expand } from '../../testnet/expand.ts'
import { operatorConfigSchema } from '../config.ts'
import { problemLines } from '../stored-document.ts'
import { checkConnections, startsDirect } from './connections.ts'
import type { BuildInput } from './input.ts'
import { networkPolicy } from './network.ts'
import { podConfigs } from './node-configs.ts'

function inputOf(source: string | object, hasAgents = true): BuildInput {
  const text =
    typeof source === 'string'
      ? readFileSync(new URL(`../../examples/clients/${source}.yaml`, import.meta.url), 'utf8')
      : stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec: source })
  const [parsed] = parseResources(text, 'test.yaml')
  if (parsed?.value.kind !== 'Testnet') throw new Error('no Testnet')
  const settings = operatorConfigSchema.parse({
    namespace: 'trellis-system',
    nodes: { image: 'node' },
    runner: { image: 'operator', role: { kind: 'Role', name: 'runner' }, ...(hasAgents && { agentPort: 7075 }) },
    operator: { pod: { app: 'operator' } },
  })
  const owner = { apiVersion: 'v1', kind: 'Testnet', name: 'net', uid: 'u' }
  const input = { spec: parsed.value.spec, expanded: expand(parsed.value), namespace: 'lab', owner, settings }
  return { ...input, adminToken: 'a-token-of-the-test', direct: startsDirect(input) }
}

const cometbft = { chain: { protocol: 'cometbft' }, groups: [{ name: 'a', role: 'validator', count: 3 }] }
const exec = (more: object) => ({
  chain: { protocol: 'exec' },
  groups: [
    { name: 'a', role: 'miner', count: 2, client: { exec: { command: ['a', '{host}'], status: ['b'], ...more } } },
  ],
})
const udp = { ports: { p2p: '9000/udp' } }
const tls = { status: undefined, api: { standard: 'bitcoin', url: 'https://{host}:{port.api}' } }
const slow = { network: { links: [{ delay: '20ms' }] } }
const problemOf = (input: BuildInput): string => problemLines(checkConnections(input)).join()

test.each<[string, string | object, boolean]>([
  ['CometBFT', cometbft, true],
  ['QUIC', 'cometbft-libp2p', true],
  ['discovery', 'geth-discovery', true],
  [
    'our own node',
    {
      groups: [
        { name: 'boot', role: 'bootstrap' },
        { name: 'a', role: 'miner' },
      ],
    },
    false,
  ],
  ['an opt-out', { ...cometbft, chaos: { kernel: false } }, false],
  ['permanent delays', { ...cometbft, ...slow }, false],
  ['starting blocks', { chain: { protocol: 'bitcoin' }, groups: [{ name: 'a', role: 'miner' }] }, false],
  ['closed methods of a file', exec({ closedMethods: ['admin_*'] }), false],
])('with agents, a testnet with %s is accepted, and direct only if it can be', (_, source, direct) => {
  const input = inputOf(source)
  expect([input.direct, problemOf(input)]).toEqual([direct, ''])
})

test.each<[string, BuildInput, RegExp]>([
  [
    'QUIC without agents',
    inputOf('cometbft-libp2p', false),
    /group validator needs UDP.*no net agents.*install --agents/,
  ],
  ['discovery without agents', inputOf('geth-discovery', false), /group boot needs UDP.*no net agents/],
  ['the kernel without agents', inputOf({ ...cometbft, chaos: { kernel: true } }, false), /chaos\.kernel is true, but/],
  ['UDP with permanent delays', inputOf({ ...exec(udp), ...slow }), /needs UDP.*remove `network.regions`/],
  [
    'UDP with closed methods',
    inputOf(exec({ ...udp, closedMethods: ['a'] })),
    /needs UDP.*remove your `closedMethods`/,
  ],
  ['closed methods behind TLS', inputOf(exec({ ...tls, closedMethods: ['a'] })), /closedMethods cannot filter.*TLS/],
  ['UDP after a start with relays', { ...inputOf(exec(udp)), direct: false }, /was started with them.*create it again/],
  [
    'delays after a direct start',
    { ...inputOf({ ...cometbft, ...slow }), direct: true },
    /^spec\.network needs relays/,
  ],
])('refuses %s', (_, input, says) => {
  expect(problemOf(input)).toMatch(says)
})

const clientsOf = (source: string | object) =>
  podConfigs(inputOf(source)).map(each => (launchedLayer({ ...each }) as SidecarConfig).client)

test('both nodes of a pair dial each other at the addresses of their pods', () => {
  for (const [index, client] of clientsOf(cometbft).entries()) {
    expect(client).toMatchObject({ host: addressStandIn(`a-${index}`), direct: true, dials: [] })
    expect([...standInsIn(JSON.stringify(client))].sort()).toEqual(['a-0', 'a-1', 'a-2'])
  }
})

test('members have the names of their pods, and peers their addresses', () => {
  const [first] = clientsOf(exec({ command: ['a', '{members}', '{peers}'], member: '{host}', peer: '{host}' }))
  const members = 'net-a-0.net--nodes.lab.svc,net-a-1.net--nodes.lab.svc'
  expect(first!.command).toEqual(['a', members, addressStandIn('a-1')])
})

test('geth keeps its API on loopback and announces its pod, and its seed knows all nodes', () => {
  const [boot, validator] = clientsOf('geth-discovery')
  const own = addressStandIn('validator-0')
  expect(validator!.command.join(' ')).toMatch(new RegExp(`--nat extip:${own} .*--http.addr 127.0.0.1 `))
  expect(validator!.files['config.toml']).toContain(`${own}:30303`)
  expect([boot, validator].map(client => standInsIn(client!.command.join()).size)).toEqual([4, 2])
})

test('the network policy opens all ports between peers only for direct connections', () => {
  const portsOf = (input: BuildInput) => {
    const { ingress, egress } = networkPolicy(input).spec!
    return [ingress![0]!.ports?.length, egress![0]!.ports?.length]
  }
  expect(portsOf(inputOf(cometbft))).toEqual([undefined, undefined])
  expect(portsOf(inputOf(cometbft, false))).toEqual([2, 2])
})

test('an API with TLS and `closedMethods: []` is accepted, and gets no filter', () => {
  const spec = exec({ ...tls, closedMethods: [] })
  expect([problemOf(inputOf(spec)), clientsOf(spec)[0]!.filter]).toEqual(['', undefined])
})
