// Makes the genesis of a Cosmos SDK chain with the chain's own program, which alone knows its modules, addresses and defaults. The
// nodes also get its default configuration, and a keyring with the keys of all operators.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import pLimit from 'p-limit'
import { DEVELOPER_MNEMONIC } from '../../api/access.ts'
import type { ConfigLayer } from '../../api/config-layers.ts'
import { COIN } from '../../api/cosmos.ts'
import { CANARY_ACCOUNTS } from '../../api/testnet.ts'
import type { CosmosSetup } from '../presets/cosmos.ts'
import {
  bech32Address,
  type ChainFacts,
  canaryKey,
  cosmosPublicKey,
  FACTS_FILE,
  RECIPIENT_KEY,
  userKeys,
} from '../presets/cosmos-accounts.ts'
import { CHANGES_FIELD, type CosmosGenesis, changedGenesis, gasPriceOf, withAccounts } from './cosmos-genesis.ts'
import { SetupError } from './error.ts'
import type { Recipe, RecipeParts } from './recipe.ts'

const [GENESIS_FILE, APP_FILE] = ['config/genesis.json', 'config/app.toml']
/** Every node has its own. */
const NODE_FILES = ['config/node_key.json', 'config/priv_validator_key.json', 'data']
const MINIMUM_PRICES = /^minimum-gas-prices *= *"(.*)"/m
/** A balance in units of the stake: a thousand times the largest weight. */
const BALANCE_STAKES = 1_000_000_000n
/** `init` takes about a second. A program that needs much longer has probably taken the arguments for something else. */
const INIT_WITHIN_MS = 10_000
const KEYRING = ['--keyring-backend', 'test']

type Validator = CosmosSetup['validators'][number]

export const setUpCosmos: Recipe = async parts => {
  const input = parts.input as CosmosSetup
  const { validators, settings, loadKeys } = input
  const path = (file: string): string => join(parts.folder, file)
  const write = (file: string, value: unknown): void => writeFileSync(path(file), JSON.stringify(value, null, 1))

  const initial = init(parts, input.chainId)
  // While the program runs.
  const canaryKeys = Array.from({ length: CANARY_ACCOUNTS }, (_, index) => canaryKey(index))
  const ownKeys = [RECIPIENT_KEY, ...canaryKeys, ...loadKeys.map(key => Uint8Array.fromHex(key))]
  const publicKeys = [...userKeys().map(({ publicKey }) => publicKey!), ...ownKeys.map(cosmosPublicKey)]
  const genesis = changedGenesis(await initial, { ...input, fields: settings.genesis ?? {} })
  const appConfig = readFileSync(path(APP_FILE), 'utf8')
  const minimumPrices = settings.gasPrice ?? MINIMUM_PRICES.exec(appConfig)?.[1] ?? ''
  const gasPrice = settings.gasPrice ?? gasPriceOf(genesis, minimumPrices)
  const { bond_denom: denom } = genesis.app_state.staking.params
  // The SDK does not start without a price.
  const priceLine = `minimum-gas-prices = "${minimumPrices || `0${denom}`}"`
  writeFileSync(path(APP_FILE), `${priceLine}\n${appConfig.replace(MINIMUM_PRICES, '')}`)

  const operators = await forEach(validators, (validator, index) => addOperatorKey(parts, validator, index))
  const prefix = operators[0]!.slice(0, operators[0]!.lastIndexOf('1'))
  const feeDenom = COIN.exec(gasPrice ?? '')?.[2] ?? denom
  const denoms: ChainFacts['denoms'] = feeDenom === denom ? [denom] : [denom, feeDenom]
  const addresses = [...operators, ...publicKeys.map(key => bech32Address(key, prefix))]
  const funded = withAccounts(genesis, addresses, denoms, BigInt(settings.stake) * BALANCE_STAKES)
  write(GENESIS_FILE, funded)
  funded.app_state.genutil.gen_txs = await forEach(validators, each => signGentx(parts, each, funded, gasPrice))
  write(GENESIS_FILE, funded)

  const facts: ChainFacts = { chainId: genesis.chain_id, prefix, denoms, ...(gasPrice && { gasPrice }) }
  write(FACTS_FILE, facts)
  for (const file of NODE_FILES) rmSync(path(file), { recursive: true, force: true })
}

/** Returns the genesis that the program writes by default. */
async function init({ program, folder, run }: RecipeParts, chainId: string): Promise<ConfigLayer> {
  const refusal = (why: string): SetupError =>
    new SetupError(
      `${basename(program)} does not work as the program of a Cosmos SDK chain: ${why}`,
      "name your chain's own program in `client.command`, or run another kind with `protocol: cometbft` or `protocol: exec`",
    )
  await run([program, 'init', 'setup', '--chain-id', chainId, '--home', folder], '', INIT_WITHIN_MS).catch(error => {
    if (!(error instanceof SetupError)) throw error
    if (error.message.includes('error while loading shared libraries'))
      throw new SetupError(error.message, 'install that library, or name its folder in LD_LIBRARY_PATH')
    throw refusal(error.message.includes('did not end') ? `${error.message} (${error.fix})` : error.message)
  })
  const missing = [GENESIS_FILE, APP_FILE].find(file => !existsSync(join(folder, file)))
  if (missing) throw refusal(`its command \`init\` wrote no ${missing}`)
  try {
    return JSON.parse(readFileSync(join(folder, GENESIS_FILE), 'utf8'))
  } catch (error) {
    throw refusal(`its genesis is not JSON: ${(error as Error).message}`)
  }
}

/** Returns its address. The operators have the mnemonic's second account, so that they share no key with applications. */
async function addOperatorKey({ program, folder, run }: RecipeParts, { name }: Validator, index: number) {
  const key = ['keys', 'add', name, '--recover', '--account', '1', '--index', String(index), '--output', 'json']
  const { stdout, stderr } = await run([program, ...key, ...KEYRING, '--home', folder], `${DEVELOPER_MNEMONIC}\n`)
  const address = /"address": ?"([^"]+1[a-z0-9]+)"/.exec(stdout + stderr)?.[1]
  if (address) return address
  throw new SetupError(`\`${basename(program)} keys add --output json\` printed no address`, OTHER_COMMANDS)
}

const OTHER_COMMANDS = "if the program's commands differ from the SDK's, write its setup with `protocol: exec`"

/** Returns the transaction that creates the validator. The program validates the whole genesis first. */
async function signGentx(
  { program, folder, run, input }: RecipeParts,
  { name, publicKey, weight }: Validator,
  { chain_id, app_state }: CosmosGenesis,
  gasPrice: string | undefined,
): Promise<unknown> {
  const { settings } = input as CosmosSetup
  const file = join(folder, `${name}.gentx`)
  const key = { '@type': '/cosmos.crypto.ed25519.PubKey', key: Uint8Array.fromHex(publicKey).toBase64() }
  const words = [
    ...['gentx', name, `${BigInt(settings.stake) * BigInt(weight)}${app_state.staking.params.bond_denom}`],
    ...['--chain-id', chain_id, '--moniker', name, '--pubkey', JSON.stringify(key), '--output-document', file],
    // These two become the memo, which must be the same whenever the setup runs.
    ...['--node-id', '0', '--ip', '0', ...(gasPrice ? ['--gas-prices', gasPrice] : []), ...KEYRING, '--home', folder],
  ]
  // SDK 0.47 moved the command below `genesis`, and many programs have kept it at the top.
  await run([program, 'genesis', ...words])
    .catch(error => (/unknown (command|flag)/.test(error.message) ? run([program, ...words]) : Promise.reject(error)))
    .catch(error => {
      if (!(error instanceof SetupError)) throw error
      const reason = /(?:failed to validate genesis state|panic): (.*)/.exec(withoutLogQuotes(error.message))?.[1]
      if (!reason || !settings.genesis) throw new SetupError(error.message, OTHER_COMMANDS)
      throw new SetupError(`${basename(program)} rejects the genesis: ${reason}`, `correct \`${CHANGES_FIELD}\``)
    })
  const transaction: unknown = JSON.parse(readFileSync(file, 'utf8'))
  rmSync(file)
  return transaction
}

/** Removes the quotes of a log field `err="..."` at the end of the text, and the escapes inside it. */
const withoutLogQuotes = (text: string): string =>
  text.replace(/\berr="(.*)"$/, (_, quoted: string) => quoted.replaceAll(/\\(["\\])/g, '$1'))

/** Runs one step on each core. After a failure it starts no more, and rejects when those that run have ended. */
async function forEach<Result>(
  validators: readonly Validator[],
  step: (validator: Validator, index: number) => Promise<Result>,
): Promise<Result[]> {
  const errors: unknown[] = []
  const results = await pLimit(availableParallelism()).map(validators, (validator, index) =>
    errors.length > 0 ? undefined : step(validator, index).catch(error => void errors.push(error)),
  )
  if (errors.length > 0) throw errors[0]
  return results as Result[]
}
