// Changes the validators of a Cosmos SDK chain through the modules staking and slashing, as their operators would.

import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { bech32 } from '@scure/base'
import { QueryClientImpl as BankQueries } from 'cosmjs-types/cosmos/bank/v1beta1/query'
import { QueryClientImpl as StakingQueries } from 'cosmjs-types/cosmos/staking/v1beta1/query'
import type { Validator } from 'cosmjs-types/cosmos/staking/v1beta1/staking'
import { REFUSED_FOR_NOW } from '../../api/control/governance.ts'
import { CHANGE_WITHIN_MS, type ChangeRequest } from '../../api/experiment/validator-changes.ts'
import { pause } from '../../foundation/async/pause.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { validatorKeyOf } from '../observer/known-nodes.ts'
import { Operators, queryTransport } from './operators.ts'
import { type ChainFacts, USUAL_STAKE } from './preset/accounts.ts'

/**
 * With these flags the program simulates the transaction to find its gas, and so reports why the chain would reject it.
 */
const SIMULATED_GAS = ['--gas', 'auto', '--gas-adjustment', '2']
/** These errors of the simulation can go away with a later block. */
const PASSING_ERRORS = /sequence mismatch|signature verification failed|still jailed/
/**
 * A new operator gets the funds of a genesis operator divided by this number. That is about twice the stake of the
 * largest weight.
 */
const FUNDS_DIVISOR = 500n
const POLL_MS = 200
/** These are the rates that `gentx` gives a validator. */
const COMMISSION = { 'commission-rate': '0.1', 'commission-max-rate': '0.2', 'commission-max-change-rate': '0.01' }

export class CosmosValidators {
  readonly #config: ChainApiParts['config']
  readonly #facts: ChainFacts
  readonly #operators: Operators
  readonly #bank: BankQueries
  readonly #staking: StakingQueries

  constructor(parts: ChainApiParts, target: ApiTarget, facts: ChainFacts) {
    this.#config = parts.config
    this.#facts = facts
    this.#operators = new Operators(parts, target, facts)
    this.#bank = new BankQueries(queryTransport(target))
    this.#staking = new StakingQueries(queryTransport(target))
  }

  /** Resolves when the pool has the last transaction of the change. A join may need another one before it. */
  async change({ change, node, weight }: ChangeRequest): Promise<void> {
    const account = await this.#operators.accountOf(node)
    if (change === 'unjail') return await this.#send(node, ['slashing', 'unjail'])
    const address = bech32.encode(`${this.#facts.prefix}valoper`, bech32.decode(account as `${string}1${string}`).words)
    const tokens = BigInt(this.#facts.stake ?? USUAL_STAKE) * BigInt(weight)
    const validator = await this.#validatorAt(address)
    if (!validator && change === 'join') return await this.#createValidator(node, account, tokens)
    if (!validator) throw new Error(`the chain has no validator with the operator ${address}`)
    if (change === 'leave') {
      // Without the stake of its own operator, a validator is jailed whatever others have delegated.
      const own = await this.#staking.Delegation({ delegatorAddr: account, validatorAddr: address })
      return await this.#moveStake(node, address, -BigInt(own.delegationResponse?.balance.amount ?? 0))
    }
    await this.#moveStake(node, address, tokens - BigInt(validator.tokens))
    // A validator that has left is jailed, and can unjail only after a block has its new stake.
    if (!validator.jailed) return
    await waitUntil('its stake', async () => BigInt((await this.#validatorAt(address))?.tokens ?? 0) === tokens)
    await this.#send(node, ['slashing', 'unjail'])
  }

  /** Delegates a positive amount from the node's operator to the validator at `address`, and unbonds a negative one. */
  async #moveStake(node: string, address: string, amount: bigint): Promise<void> {
    const [denom] = this.#facts.denoms
    if (amount > 0n) await this.#send(node, ['staking', 'delegate', address, `${amount}${denom}`])
    if (amount < 0n) await this.#send(node, ['staking', 'unbond', address, `${-amount}${denom}`])
  }

  /** Funds the node's operator if it has no coins, and then sends `create-validator` with this stake. */
  async #createValidator(node: string, account: string, tokens: bigint): Promise<void> {
    const [denom] = this.#facts.denoms
    const isFunded = async () => (await this.#balanceOf(account, denom)) > 0n
    if (!(await isFunded())) await this.#fund(node, account)
    await waitUntil('its funds', isFunded)
    const key = Uint8Array.fromHex(validatorKeyOf(this.#config, node)).toBase64()
    const pubkey = { '@type': '/cosmos.crypto.ed25519.PubKey', key }
    const fields = { amount: `${tokens}${denom}`, moniker: node, 'min-self-delegation': '1', ...COMMISSION }
    const file = join(this.#config.dataDir, `validator-${node}.json`)
    await writeFile(file, JSON.stringify({ pubkey, ...fields }))
    try {
      await this.#send(node, ['staking', 'create-validator', file])
    } catch (error) {
      if (!/required flag|accepts 0 arg|unknown command/.test((error as Error).message)) throw error
      // Before SDK 0.50 the command takes flags.
      const flags = Object.entries({ pubkey: JSON.stringify(pubkey), ...fields }).map(
        ([name, value]) => `--${name}=${value}`,
      )
      await this.#send(node, ['staking', 'create-validator', ...flags])
    } finally {
      await rm(file, { force: true })
    }
  }

  /**
   * Funds a new operator, because the genesis funds only the operators of its own validators. Those operators take
   * turns to pay, so that several nodes can join in one block.
   */
  async #fund(node: string, account: string): Promise<void> {
    const { nodes, genesis } = this.#config
    const keys = new Set(genesis.validators.map(({ publicKey }) => publicKey))
    const payers = nodes.filter(({ validator = '' }) => keys.has(validator))
    const payer = payers[nodes.findIndex(({ name }) => name === node) % payers.length]?.name
    if (!payer) throw new Error('no validator of the genesis is left whose operator could fund a new one')
    const from = await this.#operators.accountOf(payer)
    const coins = await Array.fromAsync(
      this.#facts.denoms,
      async denom => `${(await this.#balanceOf(from, denom)) / FUNDS_DIVISOR}${denom}`,
    )
    await this.#send(payer, ['bank', 'send', payer, account, coins.join()])
  }

  async #balanceOf(address: string, denom: string): Promise<bigint> {
    return BigInt((await this.#bank.Balance({ address, denom })).balance?.amount ?? 0)
  }

  async #validatorAt(validatorAddr: string): Promise<Validator | undefined> {
    try {
      return (await this.#staking.Validator({ validatorAddr })).validator
    } catch (error) {
      if (!(error as Error).message.includes('not found')) throw error
      return undefined
    }
  }

  async #send(from: string, words: readonly string[]): Promise<void> {
    await this.#operators.send(from, [...words, ...SIMULATED_GAS]).catch((error: Error) => {
      throw PASSING_ERRORS.test(error.message) ? new Error(`${REFUSED_FOR_NOW}: ${error.message}`) : error
    })
  }
}

/** Waits for a transaction that the next one needs. If the chain stands still, the runner asks again. */
async function waitUntil(what: string, isThere: () => Promise<boolean>): Promise<void> {
  for (const deadline = Date.now() + CHANGE_WITHIN_MS / 2; !(await isThere()); await pause(POLL_MS))
    if (Date.now() > deadline) throw new Error(`${REFUSED_FOR_NOW}: no block has ${what} yet`)
}
