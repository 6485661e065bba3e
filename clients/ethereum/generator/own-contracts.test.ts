import { encodeAbiParameters, encodeDeployData, encodeEventTopics, encodeFunctionData, parseAbi } from 'viem'
import { expect, test } from 'vitest'
import { replacePlaceholders } from '../../../api/workload/draft-placeholders.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { ArgumentChoice } from './arguments.ts'
import { encodeCall, OwnContracts, valuesInResult } from './own-contracts.ts'
import { explainWrongEthereumOptions } from './proposer.ts'

const address = `0x${'0a'.repeat(20)}` as const
const addresses = { sender: address, accounts: [address], contracts: [] }
const abi = parseAbi([
  'constructor(string name, uint8 decimals)',
  'function none()',
  'function one(bytes data)',
  'function many(int16 a, address to, bool b, string text, bytes4 c, uint256[] amounts, uint64 deadline)',
  'function nested((uint8 kind, (bytes data, string[2] names) inner)[] items, uint256[][] table)',
  'function single((uint256 amount, string text) item)',
  'function cancel(uint256 _orderId)',
  'function twice(uint256 a)',
  'function twice(address a)',
  'function total() view returns (uint256)',
  'event Placed(address indexed owner, string note, uint256 orderId)',
])
const own = new OwnContracts([{ name: 'Shop', abi, bytecode: '0x6000' }])
const find = (name: string) => own.find(`Shop.${name}`) ?? expect.fail(`there is no ${name}`)

test('has a type for the constructor and for each function', () => {
  expect(own.functions.map(({ type }) => type)).toEqual(
    expect.arrayContaining(['Shop.constructor', 'Shop.none', 'Shop.twice(uint256)', 'Shop.twice(address)']),
  )
})

test.each(['constructor', 'none', 'one', 'many', 'nested', 'single'])(
  'encodes its arguments for %s as viem does',
  name => {
    const chance = new Chance(name)
    for (let round = 0; round < 30; round++) {
      const chosen = new ArgumentChoice({}).argumentsOf(find(name), { chance, ...addresses })
      const args = replacePlaceholders({ chosen }, () => '1700000000').chosen as never
      const expected =
        name === 'constructor'
          ? encodeDeployData({ abi, bytecode: '0x6000', args })
          : encodeFunctionData({ abi, functionName: name, args } as never)
      expect(encodeCall(find(name), args)).toBe(expected)
    }
  },
)

test('says which arguments do not fit', () => {
  expect(() => encodeCall(find('cancel'), [])).toThrow('content.args do not fit Shop.cancel: expected a list of 1')
})

test('names the contract whose ABI is none', () => {
  expect(() => new OwnContracts([{ name: 'Shop', abi: [{ inputs: 5 }] }])).toThrow(
    'the ABI of Shop is not valid (0.inputs',
  )
})

test('reads the values in a result', () => {
  const output = encodeAbiParameters([{ type: 'uint256' }], [9n])
  expect(valuesInResult(find('total'), output)).toEqual([{ name: 'total', type: 'uint256', value: '9' }])
})

test('mostly passes what an event has shown under a similar name, unless the file gives values', () => {
  const topics = encodeEventTopics({ abi, eventName: 'Placed', args: { owner: address } }) as string[]
  const data = encodeAbiParameters([{ type: 'string' }, { type: 'uint256' }], ['note', 77n])
  const values = own.valuesIn([
    { topics: [], data: '0x' },
    { topics, data },
  ])
  expect(values).toEqual([
    { name: 'owner', type: 'address', value: address },
    { name: 'orderId', type: 'uint256', value: '77' },
  ])
  const stage = { chance: new Chance('cancel'), ...addresses }
  function chosenBy(choice: ArgumentChoice) {
    choice.learn({ label: 12, values })
    return Array.from({ length: 100 }, () => choice.argumentsOf(find('cancel'), stage)[0])
  }
  expect(chosenBy(new ArgumentChoice({})).filter(each => each === '{12.orderId}').length).toBeGreaterThan(50)
  expect(new Set(chosenBy(new ArgumentChoice({ values: { 'cancel._orderId': [3] } })))).toEqual(new Set([3]))
})

test('names a pattern of the file that matches no parameter or type', () => {
  const values = { 'Shop.cancel._orderId': [1], 'nested.kind': [1], decimals: [1] }
  expect(explainWrongEthereumOptions(own, { exclude: ['data.*', 'Shop.total'], values })).toBeUndefined()
  expect(explainWrongEthereumOptions(own, { values: { 'single.amont': [1] } })).toContain('mean `single.amount`?')
  expect(explainWrongEthereumOptions(own, { exclude: ['Shop.cancle'] })).toContain('mean `Shop.cancel`?')
})
