import { parseAbi } from 'viem'
import { expect, test } from 'vitest'
import type { EthereumContent } from './content.ts'
import { findCalledFunction } from './draft-type.ts'
import { OwnContracts } from './own-contracts.ts'

const to = `0x${'0a'.repeat(20)}`
const abi = parseAbi(['function pause()', 'function deposit(uint256 a)', 'function pay()', 'function pay(address a)'])
const own = new OwnContracts([{ name: 'Vault', abi, bytecode: '0x6000' }])

test.each<[string, EthereumContent, string | undefined]>([
  ['Vault.pause', { to }, 'Vault.pause'],
  ['Vault.constructor', {}, 'Vault.constructor'],
  ['transfer', { to, value: 1 }, undefined],
  ['contract.destroy', { to }, undefined],
  ['my-own-name', { to, data: '0x12' }, undefined],
])('a draft of the type %s with %j calls %s', (type, content, called) => {
  expect(findCalledFunction(own, type, content)?.type).toBe(called)
})

test.each<[string, EthereumContent, string]>([
  ['Vault.pasue', { to }, 'its type `Vault.pasue` is unknown, and it has no content.data: did you mean `Vault.pause`?'],
  ['Valut.pause', { to, value: 1 }, 'did you mean `Vault.pause`?'],
  ['Vault.construtor', {}, 'did you mean `Vault.constructor`?'],
  ['tranfser', { to }, 'did you mean `transfer`?'],
  ['Vault.pay', { to }, 'write one of `Vault.pay()`, `Vault.pay(address)`'],
  ['Registry.renounceOwnership', { to }, 'add its contract to `spec.load.generator.contracts`'],
  ['Vault.deposti', { to, args: [1] }, 'no contract has its type `Vault.deposti`: did you mean `Vault.deposit`?'],
  ['transfer', { to, args: [] }, 'it has content.args, but no contract has its type `transfer`'],
  ['Vault.pause', {}, 'it calls Vault.pause at no address'],
])('a draft of the type %s with %j is impossible', (type, content, message) => {
  expect(() => findCalledFunction(own, type, content)).toThrow(message)
})
