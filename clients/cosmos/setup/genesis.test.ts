import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { ConfigLayer } from '../../../api/testnet/config-layers.ts'
import { cosmos } from '../preset/cosmos.ts'
import { changedGenesis, gasPriceOf, withAccounts } from './genesis.ts'

const initial = (modules: object = {}, more: object = { consensus: { params: { block: { max_gas: '9' } } } }) => ({
  chain_id: 'net',
  app_state: {
    auth: { accounts: [] },
    bank: { balances: [], supply: [] },
    staking: { params: { bond_denom: 'stake', max_validators: 100 } },
    genutil: {},
    ...modules,
  },
  ...more,
})
const change = (genesis: ConfigLayer, fields: ConfigLayer = {}) =>
  changedGenesis(genesis, { time: 0, maxBlockBytes: 2_048, fields })

test('limits the size of blocks in the place where the SDK has it', () => {
  expect(change(initial()).consensus).toMatchObject({ params: { block: { max_bytes: '2048', max_gas: '9' } } })
  const before50 = change(initial({}, { consensus_params: {} }))
  expect(before50).toMatchObject({ consensus_params: { evidence: { max_bytes: '2048' } } })
  expect(before50).not.toHaveProperty('consensus')
})

test.each<[string, ConfigLayer, ConfigLayer, string]>([
  ['a chain without staking', initial({ staking: undefined }), {}, "the program's genesis has no app_state.staking"],
  ['a module at the top', initial(), { staking: {} }, "genesis.staking is not in the program's genesis"],
  ['a list that is none', initial(), { app_state: { bank: { balances: {} } } }, 'genesis.app_state.bank.balances: '],
])('refuses %s', (_, genesis, fields, words) => {
  expect(() => change(genesis, fields)).toThrow(words)
})

test('keeps the accounts and balances of the file', () => {
  const account = { address: 'mine' }
  const balance = { address: 'b', coins: [{ denom: 'gold', amount: '1' }] }
  const genesis = change(initial(), { app_state: { auth: { accounts: [account] }, bank: { balances: [balance] } } })
  const { auth, bank } = withAccounts(genesis, ['a', 'b'], ['stake', 'fee'], 7n).app_state
  expect(auth.accounts).toMatchObject([account, { address: 'a', account_number: '1' }, { account_number: '2' }])
  expect(bank.balances).toEqual([
    balance,
    { address: 'a', coins: ['fee', 'stake'].map(denom => ({ denom, amount: '7' })) },
  ])
})

test.each<[string | undefined, object, string]>([
  [undefined, {}, '0stake'],
  ['0.1ufee', {}, '0stake,0.1ufee'],
  ['0.005uatom', { feemarket: { params: { min_base_gas_price: '0.005', fee_denom: 'uatom' } } }, '0.1ufee'],
  [undefined, { feemarket: { params: { base_fee: '1000' } } }, ''],
  ['2uusdc', { globalfee: { params: { minimum_gas_prices: [{ amount: '2', denom: 'uusdc' }] } } }, ''],
])('finds the gas price %s in %j and "%s"', (price, modules, minimum) => {
  expect(gasPriceOf(change(initial(modules)), minimum)).toBe(price)
})

test('the version of the example application changes with its sources, so that no old build is used', () => {
  const folder = new URL('../../../examples/cosmos/exampled/', import.meta.url)
  const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(name => /\.go$|\bgo\./.test(name))
  const hash = createHash('sha256')
  for (const name of sources.sort()) hash.update(readFileSync(new URL(name, folder)))
  expect(cosmos.module.version.split('-')[1]).toBe(hash.digest('hex').slice(0, 8))
})

test.each([
  [{ voting_period: '172800s' }, {}, { voting_period: '20s' }],
  [
    { voting_period: '9s', expedited_voting_period: '8s' },
    {},
    { voting_period: '20s', expedited_voting_period: '10s' },
  ],
  [
    { voting_period: '9s', expedited_voting_period: '8s' },
    { voting_period: '5s' },
    { voting_period: '5s', expedited_voting_period: '2.5s' },
  ],
])('shortens the votes of %j, with the changes %j', (params, written, expected) => {
  const { app_state } = change(initial({ gov: { params } }), { app_state: { gov: { params: written } } })
  expect(app_state.gov).toEqual({ params: expected })
})
