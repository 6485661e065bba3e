// test/clients/cosmos-export.test.ts shows that a real program accepts the result.
import { hash } from 'node:crypto'
import { bech32 } from '@scure/base'
import { expect, test } from 'vitest'
import { withOwnValidators } from './export.ts'
import { type CosmosGenesis, signerFlags, withAccounts } from './genesis.ts'

const bytes = (byte: number, length: number) => new Uint8Array(length).fill(byte)
const address = (byte: number, kind = '') => bech32.encodeFromBytes(`my${kind}`, bytes(byte, 20))
const hashed = (prefix: string, data: Uint8Array | string) =>
  bech32.encodeFromBytes(prefix, hash('sha256', data, 'buffer').subarray(0, 20))
const stake = (amount: string) => [{ denom: 'stake', amount }]
const bondedPool = hashed('my', 'bonded_tokens_pool')
const otherPool = hashed('my', 'not_bonded_tokens_pool')

/** Validator N has the operator N, the key N and N0 tokens. */
const exported = (numbers = [1, 2], accounts: object[] = []): CosmosGenesis => ({
  chain_id: 'net',
  initial_height: 70,
  consensus: { validators: [{}] },
  app_state: {
    auth: { accounts },
    genutil: {},
    bank: { balances: [{ address: bondedPool, coins: stake('30') }] },
    slashing: { signing_infos: numbers.map(each => ({ address: hashed('myvalcons', bytes(each, 32)) })) },
    staking: {
      params: { bond_denom: 'stake' },
      last_validator_powers: numbers.map(each => ({ address: address(each, 'valoper'), power: String(each) })),
      validators: numbers.map(each => ({
        operator_address: address(each, 'valoper'),
        consensus_pubkey: { key: bytes(each, 32).toBase64() },
        status: 'BOND_STATUS_BONDED',
        jailed: false,
        tokens: `${each}0`,
      })),
    },
  },
})
const own = (operator: number, key: number) => ({
  name: `own-${operator}`,
  operator: address(operator),
  publicKey: bytes(key, 32).toHex(),
})
const bonded = { status: 'BOND_STATUS_BONDED' }
const unbonded = { status: 'BOND_STATUS_UNBONDED' }

test('a validator of our operator gets our key and its record of signatures, and a stranger is jailed', () => {
  const { genesis, lacking } = withOwnValidators(exported(), [own(1, 7)])
  expect(lacking).toEqual([])
  expect(genesis).toMatchObject({ consensus: { validators: [] }, initial_height: 70 })
  expect(genesis.app_state).toMatchObject({
    staking: {
      validators: [
        { ...bonded, jailed: false, consensus_pubkey: { key: bytes(7, 32).toBase64() } },
        { ...unbonded, jailed: true },
      ],
      last_validator_powers: [{ power: '1' }],
      last_total_power: '1',
    },
    slashing: { signing_infos: [7, 2].map(key => ({ address: hashed('myvalcons', bytes(key, 32)) })) },
    bank: {
      balances: [
        { address: bondedPool, coins: stake('10') },
        { address: otherPool, coins: stake('20') },
      ],
    },
  })
})

test('nobody is bonded when one of ours needs a gentx', () => {
  const { genesis, lacking } = withOwnValidators(exported(), [own(1, 7), own(3, 8)])
  expect(lacking).toEqual([own(3, 8)])
  expect(genesis.app_state).toMatchObject({
    staking: { validators: [{ ...unbonded, jailed: false }, unbonded], last_validator_powers: [] },
    bank: { balances: [{ address: otherPool, coins: stake('30') }] },
  })
})

test.each<[string, CosmosGenesis, ReturnType<typeof own>]>([
  ['the key of own-1 belongs to another operator', exported(), own(1, 2)],
  ['is no exported state: it has no validators', exported([]), own(1, 7)],
  ['the bonded pool has less', exported([3, 4]), own(1, 7)],
  ['the addresses of the program begin with myother1', exported(), { ...own(1, 7), operator: address(1, 'other') }],
])('refuses an export: %s', (words, genesis, validator) => {
  expect(() => withOwnValidators(genesis, [validator])).toThrow(words)
})

test('a new account gets a free number, with which it signs its gentx unless the chain begins at height 1', () => {
  const genesis = withAccounts(exported([1], [{ base_account: { account_number: '1' } }]), ['new'], ['stake'], 1n)
  expect(signerFlags(genesis, 'new')).toEqual(['--offline', '--account-number', '2', '--sequence', '0'])
  expect(signerFlags({ ...genesis, initial_height: 1 }, 'new')).toEqual([])
})
