// The shapes follow the templates and defaults in the sources of cosmos/evm v0.7.
import { expect, test } from 'vitest'
import { servedEndpoints } from '../../presets/endpoints.ts'
import { cosmos } from '../preset/cosmos.ts'
import { evmDenomOf, evmSettings, withCoinMetadata } from './evm.ts'
import { type CosmosGenesis, gasPriceOf } from './genesis.ts'

const APP = '[evm]\n[evm.mempool]\nprice-limit = 1\n\n[json-rpc]\nenable = false\n'
const COMET = '[mempool]\n# - "app"    : app-side mempool\ntype = "flood"\n'
const genesisWith = (market: object = {}): CosmosGenesis => ({
  chain_id: 'net',
  app_state: {
    auth: { accounts: [] },
    bank: { balances: [], denom_metadata: [] },
    staking: { params: { bond_denom: 'stake' } },
    genutil: {},
    evm: { params: { evm_denom: 'aevm' } },
    feemarket: {
      params: {
        no_base_fee: false,
        base_fee: '1000000000.000000000000000000',
        min_gas_price: '0.000000000000000000',
        ...market,
      },
    },
  },
})

test('a program has an EVM if its app.toml has the section for JSON-RPC', () => {
  expect([APP, '[grpc]\n'].map(text => evmDenomOf(genesisWith(), text))).toEqual(['aevm', undefined])
})

test.each<[object, string | undefined]>([
  [{}, '1000000000aevm'],
  [{ min_gas_price: '2000000000.500000000000000000' }, '2000000000.500000000000000000aevm'],
  [{ no_base_fee: true }, undefined],
])('the gas price with %j is %s', (market, price) => {
  expect(gasPriceOf(genesisWith(market), '0stake', 'aevm')).toBe(price)
})

test('the coin gets 18 decimals, unless the genesis describes it', () => {
  const described = withCoinMetadata(genesisWith(), 'aevm')
  expect(described.app_state.bank.denom_metadata).toMatchObject([{ base: 'aevm', denom_units: [{}, { exponent: 18 }] }])
  expect(withCoinMetadata(described, 'aevm')).toBe(described)
})

test('the pool is left to the application only where both programs have that setting', () => {
  expect(evmSettings(APP, COMET).comet).toEqual({ mempool: { type: 'app' } })
  expect(evmSettings(APP, '[mempool]\ntype = "flood"\n').comet).toEqual({})
  expect(evmSettings('[json-rpc]\n', COMET).comet).toEqual({})
})

test("its first account is Hardhat's", async () => {
  expect((await cosmos.accounts!({ prefix: 'cosmos', evmDenom: 'aevm' }))[0]).toMatchObject({
    address: '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266',
    cosmosAddress: 'cosmos17w0adeg64ky0daxwd2ugyuneellmjgnxramjtq',
    hdPath: "m/44'/60'/0'/0/0",
  })
})

test('a service gets the URLs of JSON-RPC only from nodes that report an EVM', () => {
  const urls = { rpc: 'http://a:1', 'evm-rpc': 'http://a:2', 'evm-websocket': 'ws://a:3' }
  expect(servedEndpoints(urls, cosmos, { prefix: 'cosmos' })).toEqual({ rpc: urls.rpc })
  expect(servedEndpoints(urls, cosmos, { evmDenom: 'aevm' })).toEqual(urls)
})
