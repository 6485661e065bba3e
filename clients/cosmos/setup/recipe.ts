// Makes the genesis of a Cosmos SDK chain with the chain's own program, which alone knows its modules, addresses and
// defaults. The nodes also get its default configuration, and a keyring with the keys of all operators.

import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import pLimit from 'p-limit'
import { DEVELOPER_MNEMONIC } from '../../../api/access.ts'
import type { ConfigLayer } from '../../../api/testnet/config-layers.ts'
import { writeTypedNumbers } from '../../../foundation/json/typed-number.ts'
import { required } from '../../../foundation/required.ts'
import { parseKeepingNumbers, patchFile } from '../../presets/files.ts'
import { SetupError } from '../../setup/error.ts'
import type { Recipe, RecipeParts } from '../../setup/recipe.ts'
import {
  bech32Address,
  type ChainFacts,
  cosmosPublicKey,
  evmAccounts,
  FACTS_FILE,
  USUAL_STAKE,
  userKeys,
  workloadKeys,
} from '../preset/accounts.ts'
import type { CosmosSetup } from '../preset/cosmos.ts'
import { COIN } from '../spec.ts'
import { EVM_COIN, evmDenomOf, evmSettings, withCoinMetadata } from './evm.ts'
import { EXPORT_FIELD, EXPORT_FIX, withOwnValidators } from './export.ts'
import { CHANGES_FIELD, type CosmosGenesis, changedGenesis, gasPriceOf, signerFlags, withAccounts } from './genesis.ts'

const GENESIS_FILE = 'config/genesis.json'
const APP_FILE = 'config/app.toml'
const COMET_FILE = 'config/config.toml'
/** These files are removed from the shared result, because every node has its own. */
const NODE_FILES = ['config/node_key.json', 'config/priv_validator_key.json', 'data']
const MINIMUM_PRICES = /^minimum-gas-prices *= *"(.*)"/m
/** The files of a setup have at most 64 MiB (archive.ts). */
const MAX_EXPORT_MEBIBYTES = 60
/** Each account gets the stake of this many units of weight. That is 1,000 times the stake of the largest weight. */
const BALANCE_STAKES = 1_000_000_000n
/**
 * In a chain that begins above height 1, the gas of a gentx is metered. With cosmos/evm it exceeds the default
 * of 200,000.
 */
const GENTX_GAS = 1_000_000
/**
 * `init` takes about a second. A program that needs much longer has probably taken the arguments for something else.
 */
const INIT_WITHIN_MS = 10_000
const KEYRING = ['--keyring-backend', 'test']

type Validator = CosmosSetup['validators'][number]
type OperatedValidator = Validator & { readonly operator: string }

/**
 * Writes the shared files of all nodes into `parts.folder`. It runs the program's `init`, funds the accounts, signs a
 * gentx for each new validator, and records the `ChainFacts`.
 * @throws SetupError if the program or the Testnet's settings do not work
 */
export const setUpCosmos: Recipe = async parts => {
  const input = parts.input as CosmosSetup
  const { validators, settings, loadKeys } = input
  const path = (file: string): string => join(parts.folder, file)
  const write = (file: string, value: unknown): void =>
    writeFileSync(path(file), JSON.stringify(value, null, parts.file ? 0 : 1))
  const exported = parts.file && { ...readExport(parts.file), chain_id: input.chainId }

  const initial = init(parts, input.chainId)
  // The keys are derived while `init` runs.
  const ownKeys = [...workloadKeys(), ...loadKeys].map(key => Uint8Array.fromHex(key))
  const publicKeys = [
    ...userKeys().map(({ publicKey }) => required(publicKey, 'the public key of an account')),
    ...ownKeys.map(cosmosPublicKey),
  ]
  const usual = await initial
  const fields = parseKeepingNumbers(JSON.stringify(settings.genesis ?? {}, writeTypedNumbers))
  const changed = changedGenesis(exported || usual, { ...input, fields })
  const appConfig = readFileSync(path(APP_FILE), 'utf8')
  const evmDenom = evmDenomOf(changed, appConfig)
  const minimumPrices = settings.gasPrice ?? MINIMUM_PRICES.exec(appConfig)?.[1] ?? ''
  const gasPrice = settings.gasPrice ?? gasPriceOf(changed, minimumPrices, evmDenom)
  const { bond_denom: denom } = changed.app_state.staking.params
  // The SDK refuses to start if `minimum-gas-prices` is empty.
  const priceLine = `minimum-gas-prices = "${minimumPrices || `0${denom}`}"`
  writeFileSync(path(APP_FILE), `${priceLine}\n${appConfig.replace(MINIMUM_PRICES, '')}`)
  if (evmDenom) configureEvm(parts.folder)

  const operated = await mapInParallel(validators, async (each, index) => ({
    ...each,
    operator: await addOperatorKey(parts, each, index),
  }))
  const firstOperator = required(operated[0], 'the first validator').operator
  const prefix = firstOperator.slice(0, firstOperator.lastIndexOf('1'))
  const { genesis, lacking } = exported ? withOwnValidators(changed, operated) : { genesis: changed, lacking: operated }
  // The accounts also need the coin of the fees and that of the EVM, if these are not the staking coin.
  const others = new Set([COIN.exec(gasPrice ?? '')?.[2] ?? denom, evmDenom ?? denom]).difference(new Set([denom]))
  const denoms: ChainFacts['denoms'] = [denom, ...others]
  const addresses = [
    ...operated.map(({ operator }) => operator),
    ...publicKeys.map(key => bech32Address(key, prefix)),
    ...(evmDenom ? await evmAccounts(prefix) : []).map(({ cosmosAddress }) => cosmosAddress),
  ]
  const stake = BigInt(settings.stake ?? (evmDenom === denom ? EVM_COIN : USUAL_STAKE))
  const balance = (evmDenom && stake < EVM_COIN ? EVM_COIN : stake) * BALANCE_STAKES
  const funded = withAccounts(evmDenom ? withCoinMetadata(genesis, evmDenom) : genesis, addresses, denoms, balance)
  write(GENESIS_FILE, funded)
  funded.app_state.genutil.gen_txs = await mapInParallel(lacking, each =>
    signGentx(parts, each, funded, stake, gasPrice),
  )
  write(GENESIS_FILE, funded)

  const facts: ChainFacts = {
    chainId: genesis.chain_id,
    prefix,
    denoms,
    stake: String(stake),
    ...(gasPrice && { gasPrice }),
    ...(evmDenom && { evmDenom }),
  }
  write(FACTS_FILE, facts)
  for (const file of NODE_FILES) rmSync(path(file), { recursive: true, force: true })
}

/**
 * Reads an exported state.
 * @throws SetupError if the file is missing, too large or no export
 */
function readExport(file: string): ConfigLayer {
  const stats = statSync(file, { throwIfNoEntry: false })
  if (!stats?.isFile())
    throw new SetupError(
      `${EXPORT_FIELD}: there is no file ${file}`,
      'correct the path; in a cluster, the image must contain the file',
    )
  if (stats.size > MAX_EXPORT_MEBIBYTES * 2 ** 20)
    throw new SetupError(
      `${EXPORT_FIELD}: ${file} has more than ${MAX_EXPORT_MEBIBYTES} MiB`,
      'remove its white space, or the state that the test does not need',
    )
  try {
    const exported = parseKeepingNumbers(readFileSync(file, 'utf8'))
    if (exported?.app_state) return exported
  } catch (error) {
    throw new SetupError(`${EXPORT_FIELD}: ${file} cannot be read as JSON: ${(error as Error).message}`, EXPORT_FIX)
  }
  throw new SetupError(`${EXPORT_FIELD}: ${file} has no app_state`, EXPORT_FIX)
}

function configureEvm(folder: string): void {
  const appFile = join(folder, APP_FILE)
  const cometFile = join(folder, COMET_FILE)
  const appText = readFileSync(appFile, 'utf8')
  const cometText = readFileSync(cometFile, 'utf8')
  const { app, comet } = evmSettings(appText, cometText)
  writeFileSync(appFile, patchFile(APP_FILE, appText, app))
  writeFileSync(cometFile, patchFile(COMET_FILE, cometText, comet))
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
    return parseKeepingNumbers(readFileSync(join(folder, GENESIS_FILE), 'utf8'))
  } catch (error) {
    throw refusal(`its genesis is not JSON: ${(error as Error).message}`)
  }
}

/**
 * Adds the key of a validator's operator, and returns its address. The operators use the mnemonic's second account, so
 * that they share no key with applications.
 */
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
  { name, publicKey, weight, operator }: OperatedValidator,
  genesis: CosmosGenesis,
  stake: bigint,
  gasPrice: string | undefined,
): Promise<unknown> {
  const { settings, isExport } = input as CosmosSetup
  const { chain_id, app_state } = genesis
  const file = join(folder, `${name}.gentx`)
  const key = { '@type': '/cosmos.crypto.ed25519.PubKey', key: Uint8Array.fromHex(publicKey).toBase64() }
  const words = [
    'gentx',
    name,
    `${stake * BigInt(weight)}${app_state.staking.params.bond_denom}`,
    '--chain-id',
    chain_id,
    '--moniker',
    name,
    '--pubkey',
    JSON.stringify(key),
    '--output-document',
    file,
    // These two flags become the memo, which must be the same whenever the setup runs.
    '--node-id',
    '0',
    '--ip',
    '0',
    ...(gasPrice ? ['--gas-prices', gasPrice] : []),
    ...KEYRING,
    '--home',
    folder,
    ...signerFlags(genesis, operator),
    ...(isExport ? ['--gas', String(GENTX_GAS)] : []),
  ]
  // SDK 0.47 moved the command below `genesis`, and many programs have kept it at the top.
  await run([program, 'genesis', ...words])
    .catch(error => (/unknown (command|flag)/.test(error.message) ? run([program, ...words]) : Promise.reject(error)))
    .catch(error => {
      if (!(error instanceof SetupError)) throw error
      const reason = /(?:failed to validate genesis state|panic): (.*)/.exec(withoutLogQuotes(error.message))?.[1]
      const fields = [...(isExport ? [EXPORT_FIELD] : []), ...(settings.genesis ? [CHANGES_FIELD] : [])]
      if (!reason || fields.length === 0) throw new SetupError(error.message, OTHER_COMMANDS)
      throw new SetupError(
        `${basename(program)} rejects the genesis: ${reason}`,
        `correct \`${fields.join('` or `')}\``,
      )
    })
  const transaction: unknown = JSON.parse(readFileSync(file, 'utf8'))
  rmSync(file)
  return transaction
}

/** Removes the quotes of a log field `err="..."` at the end of the text, and the escapes inside it. */
const withoutLogQuotes = (text: string): string =>
  text.replace(/\berr="(.*)"$/, (_, quoted: string) => quoted.replaceAll(/\\(["\\])/g, '$1'))

/**
 * Runs `step` for each validator, one per core at a time. After a failure it starts no more, and rejects when the
 * running steps have ended.
 */
async function mapInParallel<Each extends Validator, Result>(
  validators: readonly Each[],
  step: (validator: Each, index: number) => Promise<Result>,
): Promise<Result[]> {
  const errors: unknown[] = []
  const results = await pLimit(availableParallelism()).map(validators, (validator, index) =>
    errors.length > 0 ? undefined : step(validator, index).catch(error => void errors.push(error)),
  )
  if (errors.length > 0) throw errors[0]
  return results as Result[]
}
