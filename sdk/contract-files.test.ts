import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { checkPlain } from '../api/parsing/parse.ts'
import { plannedFacts } from '../testnet/experiments/facts.ts'
import { readTestnetFile } from './documents.ts'
import { documentsForCluster } from './scripts.ts'

const abi = [{ type: 'function', name: 'ping', inputs: [], outputs: [] }]
const address = `0x${'11'.repeat(20)}`

const testnetWith = (contract: object) => ({
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: 'net' },
  spec: {
    chain: { execution: 'geth' },
    groups: [{ name: 'all', role: 'validator', count: 4 }],
    load: { generator: { contracts: [{ name: 'Vault', file: './Vault.json', ...contract }] } },
  },
})

function read(artifact: unknown, contract: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'contracts-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'testnet.yaml')
  writeFileSync(join(folder, 'Vault.json'), JSON.stringify(artifact))
  writeFileSync(file, JSON.stringify(testnetWith(contract)))
  return { file, ...readTestnetFile(file, undefined) }
}

test.each([
  ['Foundry', { abi, bytecode: { object: '0x6001', sourceMap: '' } }, {}, { bytecode: '0x6001' }],
  ['Hardhat', { abi, bytecode: '0x6001' }, {}, { bytecode: '0x6001' }],
  ['a deployed contract', { abi, bytecode: '0x6001' }, { address }, { address }],
  ['an ABI alone', abi, { address }, { address }],
])('the runner and a cluster get the content of the file of %s', (_, artifact, written, expected) => {
  const { file, ...document } = read(artifact, written)
  const generator = { contracts: [{ name: 'Vault', abi, ...expected }] }
  expect(plannedFacts(document.testnet).load.generator).toEqual(generator)
  expect(documentsForCluster(document, file)[0]?.written.spec).toHaveProperty('load', { generator })
})

test.each([
  [{}, {}, /contracts\[0\]\.file.*Vault\.json has no ABI/s],
  [abi, { file: './Other.json' }, /contracts\[0\]\.file.*Other\.json does not exist/s],
  [{ abi, bytecode: '0x' }, {}, /contracts\[0\].*has an ABI but no bytecode/s],
  [abi, {}, /contracts\[0\].*has an ABI but no bytecode/s],
  [{ abi, bytecode: '0x60__$lib$__' }, {}, /with all libraries linked/],
])('the artifact %j with %j is refused', (artifact, written, error) => {
  expect(() => read(artifact, written)).toThrow(error)
})

test('an operator, which cannot read the file, says how to send its content', () => {
  expect(checkPlain(testnetKind, testnetWith({}))).toMatchObject({
    violations: [{ fix: expect.stringContaining('--resolved') }],
  })
})
