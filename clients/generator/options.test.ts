import { expect, test } from 'vitest'
import type { GeneratorOptions } from '../../api/workload/generator.ts'
import { configuredValues, explainUnmatched, selectTypes } from './options.ts'

const known = [
  { name: 'bank.v1.MsgSend' },
  { name: 'bank.v1.MsgMultiSend' },
  { name: 'upgrade.v1.MsgHalt', whyLeftOut: 'it stops the chain', canBeIncluded: true },
  { name: 'evm.v1.MsgBlob', whyLeftOut: 'the chain refuses it' },
]

test.each<[GeneratorOptions, string[]]>([
  [{}, ['MsgSend', 'MsgMultiSend']],
  [{ exclude: ['MsgSend'] }, ['MsgMultiSend']],
  [{ exclude: ['Send'] }, ['MsgSend', 'MsgMultiSend']],
  [{ include: ['*'], exclude: ['bank.*'] }, ['MsgHalt']],
  [{ include: ['MsgHalt'], exclude: ['*'] }, []],
])('%j leaves %j', (options, expected) => {
  const generated = selectTypes(known, options).filter(({ whyLeftOut }) => whyLeftOut === undefined)
  expect(generated.map(({ name }) => name.split('.').at(-1))).toEqual(expected)
})

test('the values for the field of one type win over those for any', () => {
  const options = { values: { denom: ['any'], 'MsgSend.denom': ['own'] } }
  expect(configuredValues(options, 'bank.v1.MsgSend', 'denom')).toEqual(['own'])
  expect(configuredValues(options, 'bank.v1.MsgBurn', 'denom')).toEqual(['any'])
  expect(configuredValues(options, 'bank.v1.MsgSend', 'fee_denom')).toBeUndefined()
})

test.each<[GeneratorOptions, string | undefined]>([
  [{ include: ['upgrade.*'], exclude: ['MsgSend'], values: { 'MsgSend.amount.denom': [], denom: [] } }, undefined],
  [
    { exclude: ['MsgSend', 'MsgMultisend'] },
    '`MsgMultisend` in `spec.load.generator.exclude` matches no type of this chain: did you mean `MsgMultiSend`?',
  ],
  [
    { include: ['wasm.*'] },
    '`wasm.*` in `spec.load.generator.include` matches no type of this chain: correct or remove it (the nearest: `bank.*`, `evm.*`, `upgrade.*`)',
  ],
  [
    { exclude: ['bnak.*'] },
    '`bnak.*` in `spec.load.generator.exclude` matches no type of this chain: did you mean `bank.*`?',
  ],
  [
    { values: { 'MsgSend.toAddress': [] } },
    '`MsgSend.toAddress` in `spec.load.generator.values` matches no field of this chain: did you mean `MsgSend.to_address`?',
  ],
])('of %j it says: %s', (options, expected) => {
  const types = known.map(({ name }) => name)
  const fields = ['to_address', 'amount', 'amount.denom'].map(field => `bank.v1.MsgSend.${field}`)
  expect(explainUnmatched(options, types, fields)).toBe(expected)
})
