// Finds out which instructions, precompiles and types of transactions a chain has. The requests are fixed, and change
// nothing on the chain.

import { z } from 'zod'
import { Chance } from '../../../foundation/math/chance.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import type { EthereumAccounts } from '../preset/accounts.ts'
import { EthereumError, unlessRefused } from '../rpc.ts'
import { ethereumAmount as amount, type BatchingRpc } from '../wallet/batches.ts'
import { assemble } from './assembly.ts'
import type { SidecarVersion } from './blobs.ts'
import { ENVELOPES, type EthereumEnvelope } from './content.ts'
import { opcodes } from './opcodes.ts'
import { precompiles } from './precompiles.ts'
import { type GasPrices, signAuthorization, signEthereumTransaction } from './signing.ts'

/**
 * This feature says that an account may create contracts. The other features are named after instructions and types.
 */
export const CREATION = 'creation'
/** Returns the name of the feature, and of the generator's type, for a type of transaction such as `legacy`. */
export const envelopeType = (envelope: EthereumEnvelope): string => `transaction.${envelope}`

const MAX_REASON_CHARS = 160
const ETHEREUM_GAS = { transfer: 21_000, creation: 53_000 }
/** This much gas is enough for each instruction and precompile that is tried. */
const PROBE_GAS = 1_000_000
/**
 * A call with one of these instructions and zeros as operands always fails. So each is assumed to exist if another
 * instruction of its fork does.
 */
const triedAs: Readonly<Record<string, string>> = { REVERT: 'RETURNDATASIZE', INVALID: 'STOP', JUMP: 'STOP' }
const ABOUT_NONCE = /nonce|sequence|replace|already/i

export interface ProbeTerms {
  readonly chainId: bigint
  readonly prices: GasPrices
  readonly blockGas: number
}

export class ChainFeatures {
  readonly #rpc: BatchingRpc
  readonly #accounts: EthereumAccounts
  /**
   * This maps each feature that was tried to the reason why the chain lacks it, or to undefined if the chain has it.
   */
  readonly #findings = new Map<string, string | undefined>()
  #hasTriedEnvelopes = false
  /** A simple transaction takes this many times as much gas as on Ethereum. */
  gasScale = 1
  /** The form in which the node takes blobs. */
  sidecarVersion: SidecarVersion = 0

  /** The treasury of `accounts` must already have funded them, and have tried to create their contract. */
  constructor(rpc: BatchingRpc, accounts: EthereumAccounts) {
    this.#rpc = rpc
    this.#accounts = accounts
  }

  /** Returns why the chain cannot be assumed to have the feature, or undefined if it has it. */
  whyLacking(feature: string): string | undefined {
    return this.#findings.has(feature) ? this.#findings.get(feature) : 'it has not been tried'
  }

  has(feature: string): boolean {
    return this.whyLacking(feature) === undefined
  }

  /**
   * Tries the instructions and precompiles that were missing so far. If one has appeared, a fork has come, and it tries
   * the missing types of transactions too. Rejects if the node does not answer, and keeps what it has found.
   */
  async probe(terms: ProbeTerms): Promise<void> {
    await this.#measureGas()
    const gas = `0x${Math.round(Math.min(terms.blockGas / 2, PROBE_GAS * this.gasScale)).toString(16)}`
    const from = this.#accounts.treasury.address
    const call = (fields: object) => this.#rpc.ask(z.string(), 'eth_call', { from, gas, ...fields }, 'latest')
    await this.#try(CREATION, async () => {
      const code = await this.#rpc.ask(z.string(), 'eth_getCode', this.#accounts.contract, 'latest')
      return code.length > 2 ? undefined : 'the chain does not let the accounts of Trellis create contracts'
    })
    await Promise.all(
      opcodes.map(({ name, operands }) =>
        this.#try(name, async () => {
          const data = assemble(triedAs[name] ?? `${'0 '.repeat(operands.length)}${name}`)
          const error = await errorOf(call({ data }))
          return error && `the chain lacks ${name}: ${error}`
        }),
      ),
    )
    for (const { name, address, validInput } of precompiles)
      await this.#try(name, async () => {
        const output = await unlessRefused(call({ to: address, data: `0x${validInput(new Chance(name))}` }))
        return output && output !== '0x' ? undefined : 'the chain lacks this precompile'
      })
    if (!this.#hasTriedEnvelopes) await this.#tryEnvelopes(terms)
  }

  /** Probes a feature unless it is known to exist. `findLack` returns why the chain lacks it, or undefined. */
  async #try(feature: string, findLack: () => Promise<string | undefined>): Promise<void> {
    if (this.has(feature)) return
    const lack = await findLack()
    this.#findings.set(feature, lack)
    if (lack === undefined) this.#hasTriedEnvelopes = false
  }

  /** Sets `gasScale` from the node's estimates for a transfer and for a creation. */
  async #measureGas(): Promise<void> {
    const from = this.#accounts.treasury.address
    const estimate = (fields: object) => unlessRefused(this.#rpc.ask(amount, 'eth_estimateGas', { from, ...fields }))
    const [transfer = 0n, creation = 0n] = await Promise.all([estimate({ to: from }), estimate({ data: '0x00' })])
    this.gasScale = Math.max(1, Number(transfer) / ETHEREUM_GAS.transfer, Number(creation) / ETHEREUM_GAS.creation)
  }

  /**
   * Sends one transaction of each type with a nonce that is used up, so that none is executed. A node checks the type
   * before the nonce. So it supports the type if it objects to the nonce, or gives the same error as for `legacy`.
   */
  async #tryEnvelopes({ chainId, prices }: ProbeTerms): Promise<void> {
    const { treasury } = this.#accounts
    const to = treasury.address
    const common = {
      to,
      chainId,
      prices,
      nonce: 0n,
      value: 0n,
      data: '0x',
      gasLimit: BigInt(Math.round(100_000 * this.gasScale)),
      blobs: [1],
      authorizationList: [signAuthorization({ to, flaw: 'other-nonce' }, treasury, chainId, 0n)],
    }
    const errorFor = (envelope: EthereumEnvelope, sidecarVersion: SidecarVersion = 0) => {
      const { raw } = signEthereumTransaction({ ...common, envelope, sidecarVersion }, treasury)
      return errorOf(this.#rpc.ask(z.unknown(), 'eth_sendRawTransaction', raw))
    }
    const usual = withoutNumbers(await errorFor('legacy'))
    async function whyRefused(envelope: EthereumEnvelope, sidecarVersion?: SidecarVersion) {
      const error = await errorFor(envelope, sidecarVersion)
      const isTaken = error === undefined || ABOUT_NONCE.test(error) || withoutNumbers(error) === usual
      return isTaken ? undefined : `the node refuses this type: ${error}`
    }
    for (const envelope of ENVELOPES.filter(each => each !== 'blob' && !this.has(envelopeType(each))))
      this.#findings.set(envelopeType(envelope), await whyRefused(envelope))
    // Osaka brought both CLZ and version 1 of the blobs' sidecar, so CLZ shows which version to try first. A node may
    // still take only the other one.
    const [expected, other] = this.has('CLZ') ? ([1, 0] as const) : ([0, 1] as const)
    const reason = await whyRefused('blob', expected)
    const takesOther = reason !== undefined && (await whyRefused('blob', other)) === undefined
    this.sidecarVersion = takesOther ? other : expected
    this.#findings.set(envelopeType('blob'), takesOther ? undefined : reason)
    this.#hasTriedEnvelopes = true
  }
}

/** Resolves with the node's error, or with undefined if it has answered with a result. */
export async function errorOf(call: Promise<unknown>): Promise<string | undefined> {
  try {
    await call
    return undefined
  } catch (error) {
    if (!(error instanceof EthereumError)) throw error
    return truncated(error.message.split('\n')[0] || 'an error without a message', MAX_REASON_CHARS)
  }
}

const withoutNumbers = (text = ''): string => text.replace(/0x[0-9a-f]*|\d+/gi, '')
