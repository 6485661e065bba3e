import { parseAbi } from 'viem'
import { expect, test } from 'vitest'
import { Chance } from '../../../foundation/math/chance.ts'
import { accountRoles } from './accounts.ts'
import { OwnCallChoice } from './own-calls.ts'
import { OwnContracts } from './own-contracts.ts'

const own = new OwnContracts([
  {
    name: 'Nft',
    abi: parseAbi([
      'constructor(address initialOwner)',
      'function mint(address to)',
      'function transferFrom(address from, address to, uint256 tokenId)',
    ]),
    bytecode: '0x00',
  },
  {
    name: 'Market',
    abi: [{ type: 'constructor', inputs: [{ name: 'goods', type: 'address', internalType: 'contract IERC721' }] }],
    bytecode: '0x00',
  },
])
const NOTHING = { values: [], accounts: [] }

/** Returns a hundred calls, after draft 1 has deployed Nft and each draft from 10 to 17 has minted for another account. */
function callsOf(type: string) {
  const choice = new OwnCallChoice(own, {})
  const senders = accountRoles.plain.indexes
  choice.learn({ label: 1, type: 'Nft.constructor', from: 0, content: {} }, NOTHING, true)
  for (const account of senders) {
    const draft = { label: 10 + account, type: 'Nft.mint', from: 0, content: { to: '{1.contract}' } }
    const values = [{ name: 'tokenId', type: 'uint256', value: `${500 + account}` }]
    choice.learn(draft, { values, accounts: [account] }, true)
  }
  const chance = new Chance(type)
  const called = own.find(type) ?? expect.fail(`there is no ${type}`)
  return Array.from({ length: 100 }, () => choice.callOf(called, senders, chance))
}

test('often lets the holder of a token pass it on, although one call in 64 would fit by chance', () => {
  const fitting = callsOf('Nft.transferFrom').filter(({ from, content: { args = [] } }) => {
    return args[0] === `{account.${from}}` && args[2] === `{${10 + from}.tokenId}`
  })
  expect(fitting.length).toBeGreaterThan(30)
})

test.each([
  ['Nft.constructor', '{account.0}'],
  ['Market.constructor', '{1.contract}'],
])('mostly gives %s the address %s', (type, address) => {
  expect(callsOf(type).filter(({ content }) => content.args?.[0] === address).length).toBeGreaterThan(70)
})
