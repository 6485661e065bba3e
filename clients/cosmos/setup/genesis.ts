// Changes the genesis that the `init` of a Cosmos SDK program wrote. Pure.

import { z } from 'zod'
import { didYouMean, valueAt } from '../../../api/parsing/explain.ts'
import { type ConfigLayer, mergeLayers } from '../../../api/testnet/config-layers.ts'
import { required } from '../../../foundation/required.ts'
import { USUAL_EVIDENCE_FIELDS } from '../../cometbft/spec.ts'
import { SetupError } from '../../setup/error.ts'
import { COIN, USUAL_PARAMETERS, VOTING_SECONDS } from '../spec.ts'

export const CHANGES_FIELD = 'spec.chain.cosmos.genesis'

/** This checks only the modules that Trellis needs. Everything else passes through. */
const genesisSchema = z.looseObject({
  chain_id: z.string(),
  app_state: z.looseObject({
    auth: z.looseObject({ accounts: z.array(z.unknown()) }),
    bank: z.looseObject({
      balances: z.array(z.unknown()),
      denom_metadata: z.array(z.looseObject({ base: z.unknown() })).optional(),
    }),
    staking: z.looseObject({ params: z.looseObject({ bond_denom: z.string() }) }),
    genutil: z.looseObject({}),
  }),
})
export type CosmosGenesis = z.infer<typeof genesisSchema>

export interface GenesisChanges {
  /** The time of the genesis, in milliseconds since the epoch. */
  readonly time: number
  readonly maxBlockBytes: number
  /** The fields from the testnet's file. */
  readonly fields: ConfigLayer
  /** True for an exported state, which keeps its own parameters of staking and slashing, and its age of evidence. */
  readonly isExport?: true
}

/**
 * Returns the genesis with the changes.
 * @throws SetupError that names the field, if Trellis cannot use the result
 */
export function changedGenesis(
  initial: ConfigLayer,
  { time, maxBlockBytes, fields, isExport }: GenesisChanges,
): CosmosGenesis {
  const lacking = genesisSchema.safeParse(initial).error?.issues[0]
  if (lacking)
    throw new SetupError(
      `the program's genesis has no ${lacking.path.join('.')}, and Trellis needs the SDK's modules auth, bank, staking and genutil`,
      'run other chains with `protocol: exec`',
    )
  // The SDK silently ignores unknown fields at these two levels, so a misspelled one is reported here.
  for (const path of [[], ['app_state']]) {
    const known = Object.keys(valueAt(initial, path) ?? {})
    const unknown = Object.keys(valueAt(fields, path) ?? {}).find(name => !known.includes(name))
    if (unknown === undefined) continue
    const fix = didYouMean(unknown, known) ?? `write one of ${known.join(', ')}`
    throw new SetupError(`${[CHANGES_FIELD, ...path, unknown].join('.')} is not in the program's genesis`, fix)
  }
  // Evidence must fit into a block.
  const params = {
    block: { max_bytes: String(maxBlockBytes) },
    evidence: { max_bytes: String(Math.min(maxBlockBytes, 1_048_576)), ...(!isExport && USUAL_EVIDENCE_FIELDS) },
  }
  const own = {
    genesis_time: new Date(time).toISOString(),
    ...shortVotes(initial, fields),
    // Before SDK 0.50 the file was CometBFT's own.
    ...('consensus_params' in initial ? { consensus_params: params } : { consensus: { params } }),
  }
  const { data, error } = genesisSchema.safeParse(
    mergeLayers(initial, isExport ? {} : usualPeriods(initial), own, fields),
  )
  if (data) return data
  const { path, message } = required(error.issues[0], 'the first issue of an invalid genesis')
  throw new SetupError(`${[CHANGES_FIELD, ...path].join('.')}: ${message}`, 'correct or remove it')
}

/** Returns the usual parameters of the modules that the program has. */
function usualPeriods(initial: ConfigLayer): ConfigLayer {
  const modules = Object.entries(USUAL_PARAMETERS).filter(([name]) => valueAt(initial, ['app_state', name, 'params']))
  return { app_state: Object.fromEntries(modules.map(([name, params]) => [name, { params }])) }
}

/**
 * Returns a voting period that a run can wait for, if the chain has governance. The SDK demands that an expedited one
 * is shorter.
 */
function shortVotes(initial: ConfigLayer, fields: ConfigLayer): ConfigLayer {
  const param = (genesis: ConfigLayer, name: string) => valueAt(genesis, ['app_state', 'gov', 'params', name])
  if (!param(initial, 'voting_period')) return {}
  const seconds = Number.parseFloat(String(param(fields, 'voting_period'))) || VOTING_SECONDS
  const expedited = param(initial, 'expedited_voting_period') ? { expedited_voting_period: `${seconds / 2}s` } : {}
  return { app_state: { gov: { params: { voting_period: `${seconds}s`, ...expedited } } } }
}

/** Returns the genesis with these accounts after its own. Each gets this amount of every denomination. */
export function withAccounts(
  genesis: CosmosGenesis,
  addresses: readonly string[],
  denoms: readonly string[],
  amount: bigint,
): CosmosGenesis {
  const { auth, bank } = genesis.app_state
  const coins = denoms.toSorted().map(denom => ({ denom, amount: String(amount) }))
  // The Testnet may already have given an address a balance, or made it a vesting account. That entry is kept.
  const withoutListed = (list: readonly unknown[]): string[] => {
    const listed = JSON.stringify(list)
    return addresses.filter(address => !listed.includes(`"${address}"`))
  }
  const numbers = freeNumbers(auth.accounts)
  const accounts = withoutListed(auth.accounts).map(address => ({
    '@type': '/cosmos.auth.v1beta1.BaseAccount',
    address,
    account_number: numbers.next().value,
  }))
  const balances = withoutListed(bank.balances).map(address => ({ address, coins }))
  const app_state = {
    auth: { accounts: [...auth.accounts, ...accounts] },
    // Without a supply, the SDK adds up the balances.
    bank: { balances: [...bank.balances, ...balances], supply: [] },
  }
  return mergeLayers(genesis, { app_state }) as CosmosGenesis
}

/** Yields account numbers that none of the accounts has. The numbers in an export have gaps. */
function* freeNumbers(accounts: readonly unknown[]): Generator<string, never> {
  const taken = new Set(accounts.map(account => numberIn(account, 'account_number')))
  for (let number = accounts.length; ; number++) if (!taken.has(String(number))) yield String(number)
}

/** Reads a field of an account, which a vesting account has one or two levels down. */
const numberIn = (account: unknown, field: 'account_number' | 'sequence'): string =>
  new RegExp(`"${field}":"?(\\d+)`).exec(JSON.stringify(account))?.[1] ?? '0'

/**
 * Returns the flags with which this account signs a gentx. The account number is part of the signature, except in a
 * chain that begins at height 1.
 */
export function signerFlags({ initial_height, app_state }: CosmosGenesis, address: string): string[] {
  const account = app_state.auth.accounts.find(each => JSON.stringify(each).includes(`"${address}"`)) ?? {}
  const number = Number(initial_height) > 1 ? numberIn(account, 'account_number') : '0'
  const sequence = numberIn(account, 'sequence')
  return number === '0' && sequence === '0' ? [] : ['--offline', '--account-number', number, '--sequence', sequence]
}

/** Returns the gas price that a fee module of the genesis demands, or else the first one of `minimum-gas-prices`. */
export function gasPriceOf(
  { app_state: state }: CosmosGenesis,
  minimumGasPrices: string,
  evmDenom?: string,
): string | undefined {
  const coinAt = (module: string, path: readonly (string | number)[], amount: string, denom: string): string =>
    [amount, denom].map(field => valueAt(state, [module, 'params', ...path, field])).join('')
  // The fee module of an EVM is also called feemarket, but has other fields. Its price is the higher of its minimum
  // price and its base fee.
  const market = (field: string): unknown => valueAt(state, ['feemarket', 'params', field])
  const [evmPrice] = [market('min_gas_price'), !market('no_base_fee') && market('base_fee')]
    .filter(price => typeof price === 'string')
    .sort((a, b) => Number(b) - Number(a))
  const prices = [
    coinAt('feemarket', [], 'min_base_gas_price', 'fee_denom'),
    ...(evmDenom && evmPrice ? [`${evmPrice.replace(/\.0*$/, '')}${evmDenom}`] : []),
    coinAt('globalfee', ['minimum_gas_prices', 0], 'amount', 'denom'),
    ...minimumGasPrices.split(','),
  ]
  return prices.find(price => Number(COIN.exec(price)?.[1]) > 0)
}
