import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { closedToPods, isClosed } from '../api/client/methods.ts'
import { clientOf } from '../testnet/expand.ts'
import { readTestnet } from './documents.ts'

/** Returns where a method is closed for a preset with these fields of `exec`. */
function whereClosed(preset: string, exec: object, method: string): string {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-methods-'))
  const chain = { geth: { execution: 'geth' }, btcd: { protocol: 'bitcoin' } }[preset]
  const spec = { chain, groups: [{ name: 'a', role: 'miner', client: { preset, exec } }] }
  const file = join(folder.path, 'net.yaml')
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'n' }, spec }),
  )
  const testnet = readTestnet(file, undefined)
  const { client } = clientOf(testnet, testnet.spec.groups[0]!)!
  const inPods = isClosed(method, { ...client, closedMethods: closedToPods(client) })
  if (isClosed(method, client)) return inPods ? 'everywhere' : 'only here'
  return inPods ? 'in pods' : 'nowhere'
}

test.each([
  ['geth', {}, 'debug_writeMemProfile', 'everywhere'],
  ['geth', {}, 'debug_standardTraceBlockToFile', 'everywhere'],
  ['geth', {}, 'debug_traceBlockFromFile', 'everywhere'],
  ['geth', {}, 'debug_somethingNew', 'everywhere'],
  ['geth', {}, 'admin_exportChain', 'everywhere'],
  ['geth', {}, 'admin_addPeer', 'in pods'],
  ['geth', {}, 'debug_traceTransaction', 'nowhere'],
  ['geth', {}, 'debug_traceBlockByNumber', 'nowhere'],
  ['geth', { closedMethods: ['eth_sign'] }, 'eth_sign', 'everywhere'],
  ['geth', { closedMethods: ['eth_sign'] }, 'debug_goTrace', 'everywhere'],
  ['geth', { closedMethods: [] }, 'debug_goTrace', 'everywhere'],
  ['geth', { closedMethods: ['debug_*'] }, 'debug_traceCall', 'everywhere'],
  ['geth', { closedMethods: ['debug_traceCall'] }, 'debug_traceCall', 'everywhere'],
  ['geth', { closedInPods: ['debug_*'] }, 'debug_traceCall', 'in pods'],
  ['geth', { openMethods: ['debug_setHead'] }, 'debug_setHead', 'nowhere'],
  ['geth', { openMethods: ['debug_setHead'] }, 'debug_goTrace', 'everywhere'],
  ['geth', { openMethods: ['admin_peers'] }, 'admin_peers', 'nowhere'],
  ['geth', { openMethods: ['*'] }, 'debug_goTrace', 'nowhere'],
  ['geth', { openMethods: ['*'], closedMethods: ['eth_sign'] }, 'eth_sign', 'everywhere'],
  ['btcd', { closedMethods: ['getinfo'] }, 'exportasmap', 'everywhere'],
  ['bitcoind', {}, 'exportasmap', 'everywhere'],
  ['bitcoind', {}, 'generatetoaddress', 'in pods'],
  ['bitcoind', { closedMethods: ['uptime'] }, 'backupwallet', 'everywhere'],
  ['bitcoind', { closedMethods: null }, 'backupwallet', 'everywhere'],
  ['bitcoind', { closedInPods: [] }, 'stop', 'in pods'],
  ['bitcoind', { openMethods: ['generatetoaddress'] }, 'generatetoaddress', 'nowhere'],
  ['bitcoind', { openMethods: ['dump*'] }, 'dumpwallet', 'nowhere'],
  ['monero', {}, 'update', 'everywhere'],
])('%s with %j closes %s %s', (preset, exec, method, expected) => {
  expect(whereClosed(preset, exec, method)).toBe(expected)
})

test('refuses closed methods that no filter could enforce', () => {
  const exec = { endpoints: { rpc: 'https://{host}:{port.api}' } }
  expect(() => whereClosed('bitcoind', exec, 'a')).toThrow('cannot filter an API that uses TLS')
  expect(whereClosed('bitcoind', { ...exec, openMethods: ['*'] }, 'dumpwallet')).toBe('nowhere')
})
