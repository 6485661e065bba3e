import { expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { parseDocuments } from '../api/parse.ts'
import { readyTimeoutMs } from '../local/ready-timeout.ts'
import { testnetText } from '../test/fixtures/api/testnet-cases.ts'
import { canarySource } from './canary.ts'
import { expand } from './expand.ts'
import { clientPorts, sidecarConfigs } from './sidecar-config.ts'

const cometbft = { protocol: 'cometbft' }
const testnetOf = (chain: object, ...groups: object[]) =>
  parseDocuments(testnetText({ chain, groups }), 'net.yaml', [testnetKind])[0]!.value
const validator = (client: object) => ({ name: 'a', role: 'miner', client })

function clientsOf(chain: object, ...groups: object[]) {
  const expanded = expand(testnetOf(chain, ...groups))
  const portsOf = clientPorts(expanded)
  const addresses = new Map(
    expanded.nodes.map(({ name }) => [name, { host: name, p2p: 1, http: 2, admin: 3, client: portsOf(name) }]),
  )
  const places = {
    addresses,
    dataDirOf: () => '/data',
    commandOf: (_: unknown, words: readonly string[]) => [...words],
  }
  return sidecarConfigs(expanded, places).map(({ client }) => client)
}

test("the file's commands run as they are written, and the preset's with the group's program", () => {
  const exec = { command: ['env', 'A=1', 'cometbft', 'start'], setup: [['cometbft', 'init']] }
  expect(clientsOf(cometbft, validator({ exec }))[0]!.setup!.steps!.commands).toEqual([['cometbft', 'init']])
  const [geth] = clientsOf({ execution: 'geth' }, validator({ command: './mine' }))
  expect([geth!.command[0], ...geth!.prepare[0]!.slice(0, 2)]).toEqual(['./mine', './mine', '--datadir'])
})

test('braces that name no group stay in a file', () => {
  const files = { 'count.py': 'print(f"{peers.count} {peers.a}")' }
  expect(clientsOf(cometbft, validator({ files }))[0]!.files['count.py']).toBe('print(f"{peers.count} ")')
})

const withApplication = {
  args: ['--proxy_app', 'tcp://{host}:{port.abci}'],
  exec: { ports: { abci: 26_658, rest: 1_317 }, processes: [{ name: 'app', command: ['app'], listens: 'abci' }] },
}

test('the port between the processes of a node is not for applications', () => {
  expect(clientsOf(cometbft, validator(withApplication))[0]!.endpointPorts).toEqual(['api', 'metrics', 'rest'])
})

test('an application in a process of its own gets no transactions of the key-value application', () => {
  const canariesOf = (client: object) => canarySource(expand(testnetOf(cometbft, validator(client))))
  expect(canariesOf(withApplication)).toBeUndefined()
  expect(canariesOf({ exec: { processes: [{ name: 'signer', command: ['signer'] }] } })).toBeDefined()
})

test('a node that joins later dials those that list its group', () => {
  const clients = clientsOf(
    cometbft,
    { ...validator({}), peers: ['sentry', 'spare'] },
    { name: 'spare', role: 'full', joins: { after: '10m' } },
    { name: 'sentry', role: 'full' },
  )
  expect(clients.map(({ dials }) => dials.map(({ peer }) => peer).sort())).toEqual([
    ['sentry-0'],
    ['a-0', 'sentry-0'],
    [],
  ])
})

test('`up` waits as long as the commands of `prepare` may take', () => {
  const testnet = testnetOf(cometbft, validator({ exec: { prepare: [['import'], ['index']] } }))
  expect(readyTimeoutMs(testnet)).toBeGreaterThan(2 * 300_000 + 25_000)
})
