import { expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { parseDocuments } from '../api/parsing/parse.ts'
import { clientPorts } from '../testnet/configs/sidecar-config.ts'
import { expand } from '../testnet/expand.ts'
import { otherArguments } from './other-arguments.ts'
import type { TestnetRecord } from './state/record.ts'

function argumentsWith(chain: string, client: string, args: readonly string[]): readonly string[] {
  const text = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: t }
spec:
  chain: { ${chain} }
  groups: [{ name: a, role: miner, client: ${client} }]`
  const testnet = parseDocuments(text, 't.yaml', [testnetKind])[0]!.value
  const address = { host: '127.0.0.9', p2p: 1, http: 2, admin: 3, client: clientPorts(expand(testnet))('a-0') }
  const record = { testnet, file: '/project/t.yaml', nodes: [{ name: 'a-0', address }] } as TestnetRecord
  return otherArguments('/t', record, { args }).get('a-0')!
}

test.each([
  ['protocol: cometbft', 'start'],
  ['execution: geth', '--datadir'],
])('with %s they replace those of the group, and follow those of the preset', (chain, ofPreset) => {
  const args = argumentsWith(chain, '{ args: [--old] }', ['--new'])
  expect(args.join(' ')).toContain(ofPreset)
  expect(args).not.toContain('--old')
  expect(args.at(-1)).toBe('--new')
})

test('with exec they follow the words of its command, and placeholders are filled in', () => {
  const client = '{ args: [--old], exec: { command: [chaind, --regtest], status: [status] } }'
  expect(argumentsWith('protocol: exec', client, ['{name}', '--at={host}'])).toEqual([
    '--regtest',
    'a-0',
    '--at=127.0.0.9',
  ])
})

test('the paths of the command stay relative to the file of the testnet', () => {
  const client = "{ exec: { command: ['{node}', ./chain.mjs, '../{name}.toml'], status: [status] } }"
  expect(argumentsWith('protocol: exec', client, ['--new'])).toEqual(['/project/chain.mjs', '/a-0.toml', '--new'])
})

test('a service gets its own ports, and its variables stay for its sidecar to fill in', () => {
  const text = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: t }
spec:
  chain: { protocol: cometbft }
  groups: [{ name: a, role: miner }]
  services: [{ name: indexer, uses: a-0, command: [index], ports: { api: 8000 } }]`
  const testnet = parseDocuments(text, 't.yaml', [testnetKind])[0]!.value
  const nodes = ['a-0', 'indexer'].map(name => ({
    name,
    address: { host: '127.0.0.9', p2p: 1, http: 2, admin: 3, client: clientPorts(expand(testnet))(name) },
  }))
  const record = { testnet, file: '/project/t.yaml', nodes } as TestnetRecord
  const args = ['{port.api}', '{TRELLIS_RPC_URL}']
  expect(otherArguments('/t', record, { args }).get('indexer')).toEqual(['8000', '{TRELLIS_RPC_URL}'])
})
