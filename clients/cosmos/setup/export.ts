// Gives the validators of a testnet all voting power in the exported state of a Cosmos SDK chain (ADR 25). Pure.

import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import { bech32 } from '@scure/base'
import { z } from 'zod'
import { mergeLayers } from '../../../api/testnet/config-layers.ts'
import { required } from '../../../foundation/required.ts'
import { parseKeepingNumbers } from '../../presets/files.ts'
import { SetupError } from '../../setup/error.ts'
import type { CosmosGenesis } from './genesis.ts'

export const EXPORT_FIELD = 'spec.chain.cosmos.genesisFile'
export const EXPORT_FIX = "name the output of your program's command `export`"
const BONDED = 'BOND_STATUS_BONDED'
const UNBONDED = 'BOND_STATUS_UNBONDED'
const ADDRESS_BYTES = 20

const amount = z.string().regex(/^\d+$/)
const address = z.string().refine(text => bech32.decodeUnsafe(text) !== undefined, 'expected an address')
const stateSchema = z.object({
  staking: z.object({
    validators: z.array(
      z.looseObject({
        operator_address: address,
        consensus_pubkey: z.looseObject({ key: z.base64() }),
        status: z.string(),
        tokens: amount,
      }),
    ),
    last_validator_powers: z.array(z.object({ address, power: amount })),
  }),
  bank: z.object({
    balances: z.array(z.object({ address: z.string(), coins: z.array(z.object({ denom: z.string(), amount })) })),
  }),
})
type ExportedState = z.infer<typeof stateSchema>
type ExportedValidator = ExportedState['staking']['validators'][number]

interface OwnValidator {
  readonly name: string
  /** The address of the operator's account. */
  readonly operator: string
  /** The validator's ed25519 key, in hex. */
  readonly publicKey: string
}

/**
 * Returns the export with only the testnet's validators in the active set. `lacking` lists those of them that the
 * export does not have, which each need a gentx. An exported validator whose operator is ours keeps its stake and gets
 * our consensus key. Every other one is jailed, and keeps its delegations and rewards.
 * @throws SetupError if the export cannot be used
 */
export function withOwnValidators<Own extends OwnValidator>(
  exported: CosmosGenesis,
  ownValidators: readonly Own[],
): { genesis: CosmosGenesis; lacking: Own[] } {
  const { staking, bank } = readState(exported)
  const prefix = bech32.decodeToBytes(required(ownValidators[0], 'the first validator').operator).prefix
  checkPrefix(bank, prefix)
  const byOperator = new Map(ownValidators.map(each => [bytesOf(each.operator), each]))
  const ownerOf = ({ operator_address }: ExportedValidator) => byOperator.get(bytesOf(operator_address))
  for (const validator of staking.validators) if (!ownerOf(validator)) checkKeyIsFree(validator, ownValidators)
  const adopted = new Set(staking.validators.map(ownerOf))
  const lacking = ownValidators.filter(each => !adopted.has(each))

  // The SDK fails if two modules name the first validators. If there is a gentx, genutil names them, so staking must
  // name none: even the validators that we adopt start unbonded, and genutil then bonds all that are not jailed.
  // Without a gentx, only the foreign validators are unbonded.
  const leaving = new Set(
    staking.validators.filter(each => each.status === BONDED && (lacking.length > 0 || !ownerOf(each))),
  )
  const validators = staking.validators.map(each => {
    const owner = ownerOf(each)
    const key = owner && { '@type': '/cosmos.crypto.ed25519.PubKey', key: base64Of(owner) }
    return {
      ...each,
      ...(key ? { consensus_pubkey: key } : { jailed: true }),
      ...(leaving.has(each) && { status: UNBONDED }),
    }
  })
  const left = new Set([...leaving].map(each => each.operator_address))
  const powers = staking.last_validator_powers.filter(each => !left.has(each.address))
  // Staking checks that the balances of its two pools match the validators, so the unbonded stake changes pools.
  const moved = sum([...leaving].map(({ tokens }) => tokens))
  const denom = exported.app_state.staking.params.bond_denom
  const pool = (name: string): string => bech32.encodeFromBytes(prefix, hashed(utf8ToBytes(name)))
  const withdrawn = withAdded(bank.balances, pool('bonded_tokens_pool'), denom, -moved)
  // An adopted validator has a new consensus key, and so a new consensus address. This maps the old one to the new.
  const renamed = new Map(
    staking.validators.flatMap(each => {
      const owner = ownerOf(each)
      if (!owner) return []
      const keys = [Uint8Array.fromBase64(each.consensus_pubkey.key), Uint8Array.fromHex(owner.publicKey)]
      return [keys.map(key => hashed(key).toHex()) as [string, string]]
    }),
  )
  const { slashing, distribution } = exported.app_state
  const app_state = {
    ...withConsensusAddresses({ slashing, distribution }, renamed),
    staking: {
      validators,
      last_validator_powers: powers,
      last_total_power: String(sum(powers.map(each => each.power))),
    },
    bank: { balances: withAdded(withdrawn, pool('not_bonded_tokens_pool'), denom, moved) },
  }
  // If the genesis has no list of validators for CometBFT, it takes the application's list.
  const consensus = 'consensus_params' in exported ? { validators: [] } : { consensus: { validators: [] } }
  return { genesis: mergeLayers(exported, { app_state }, consensus) as CosmosGenesis, lacking }
}

function readState({ app_state }: CosmosGenesis): ExportedState {
  const { data, error } = stateSchema.safeParse(app_state)
  if (data?.staking.validators.length) return data
  const issue = error?.issues[0]
  const what = issue ? `app_state.${issue.path.join('.')}: ${issue.message}` : 'it has no validators'
  throw new SetupError(`${EXPORT_FIELD} is no exported state: ${what}`, EXPORT_FIX)
}

function checkPrefix({ balances }: ExportedState['bank'], prefix: string): void {
  const other = balances.find(({ address }) => !address.startsWith(`${prefix}1`))
  if (other)
    throw new SetupError(
      `${EXPORT_FIELD} has the account ${other.address}, but the addresses of the program begin with ${prefix}1`,
      'name the program of the exported chain in `client.command`',
    )
}

function checkKeyIsFree(
  { operator_address, consensus_pubkey }: ExportedValidator,
  ownValidators: readonly OwnValidator[],
): void {
  const same = ownValidators.find(each => base64Of(each) === consensus_pubkey.key)
  if (same)
    throw new SetupError(
      `in ${EXPORT_FIELD}, the key of ${same.name} belongs to another operator, ${operator_address}`,
      'give this testnet another name or `spec.seed`, and so other keys',
    )
}

/** Returns the balances with an amount added to one account. The SDK refuses a coin whose amount is 0. */
function withAdded(balances: ExportedState['bank']['balances'], address: string, denom: string, added: bigint) {
  if (added === 0n) return balances
  const coins = balances.find(each => each.address === address)?.coins ?? []
  const total = BigInt(coins.find(coin => coin.denom === denom)?.amount ?? 0) + added
  if (total < 0n)
    throw new SetupError(`in ${EXPORT_FIELD}, the bonded pool has less than its validators have bonded`, EXPORT_FIX)
  const changed = [
    ...coins.filter(coin => coin.denom !== denom),
    ...(total > 0n ? [{ denom, amount: String(total) }] : []),
  ]
  return [
    ...balances.filter(each => each.address !== address),
    ...(changed.length > 0 ? [{ address, coins: changed.toSorted((a, b) => (a.denom < b.denom ? -1 : 1)) }] : []),
  ]
}

/**
 * Replaces the consensus addresses by which these modules know a validator. `renamed` maps the bytes of each old
 * address to those of the new one, both in hex.
 */
function withConsensusAddresses(modules: object, renamed: ReadonlyMap<string, string>): object {
  const text = JSON.stringify(modules).replaceAll(/(?<=")[a-z0-9]+cons1[a-z0-9]{38}(?=")/g, old => {
    const { prefix = '', words = [] } = bech32.decodeUnsafe(old) ?? {}
    const bytes = renamed.get(bech32.fromWords(words).toHex())
    return bytes ? bech32.encodeFromBytes(prefix, Uint8Array.fromHex(bytes)) : old
  })
  return parseKeepingNumbers(text)
}

const bytesOf = (address: string): string => bech32.decodeToBytes(address).bytes.toHex()
const base64Of = ({ publicKey }: OwnValidator): string => Uint8Array.fromHex(publicKey).toBase64()
/** Returns the address of an ed25519 key, or of the account of a module with this name. */
const hashed = (bytes: Uint8Array): Uint8Array => sha256(bytes).slice(0, ADDRESS_BYTES)
const sum = (amounts: readonly string[]): bigint => amounts.reduce((total, each) => total + BigInt(each), 0n)
