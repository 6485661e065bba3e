// Sends transactions to any client of Ethereum, from `exec.accounts` or from the accounts that the client has unlocked.
//
// A canary contains its text, so no other transaction has its id. But two can get one nonce: nodes may share an account, and a node that
// restarts forgets transactions that its peers still have. The one that gives way is not lost by the client, and `isDisplaced` tells that.

import { keccak_256 } from '@noble/hashes/sha3.js'
import { Transaction } from 'micro-eth-signer'
import { z } from 'zod'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Submission } from '../../runtime/http/view.ts'
import type { ChainApi } from '../observer/chain-api.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { isTextCanary } from '../presets/exec.ts'
import { allSucceeded, type ClientLoad, type LoadSender } from '../workload/load.ts'
import { canarySender, quantity } from './preset/ethereum.ts'
import { EthereumError, type EthereumRpc, ethereumHash, ethereumNumber } from './rpc.ts'
import { ethereumAddress } from './wallet/accounts.ts'

/** A hundred times the base fee with which a chain usually begins. */
const LEAST_PRICE_WEI = 100n * 10n ** 9n
const TRANSFER_GAS = 21_000n
/** A run sends fewer in the time for which it looks for one. */
const KEPT_CANARIES = 10_000
const NO_PAYER = 'write a funded account in `exec.accounts`'

const amount = z
  .string()
  .regex(/^0x[0-9a-f]{1,64}$/i)
  .transform(BigInt)
const nonceSchema = z.object({ nonce: ethereumNumber })
const feeSchema = z.object({ baseFeePerGas: amount.nullish() })

/** Without a key, the client signs. */
interface Account {
  readonly address: string
  readonly privateKey?: string
}

export class CanaryWallet {
  readonly #rpc: EthereumRpc
  readonly #given: readonly Account[] | undefined
  readonly #nodeIndex: number
  #chainId: bigint | undefined
  /** The accepted canaries, by id. */
  readonly #canaries = new Map<string, { readonly address: string; readonly nonce: number }>()

  constructor(rpc: EthereumRpc, { client, name, nodes }: ObservedNode) {
    this.#rpc = rpc
    this.#given = client.accounts
    this.#nodeIndex = nodes.findIndex(node => node.name === name)
  }

  /** `bytes`: a signed transaction, or the text of a canary. The first half of the accounts pays for canaries. */
  async submit(bytes: Uint8Array): Promise<Submission> {
    // The genesis of the preset has an account for each of its canaries.
    const key = canarySender(bytes)
    if (!key && !isTextCanary(bytes)) return await this.#sendSigned(`0x${bytes.toHex()}`)
    const accounts = key ? [{ address: ethereumAddress(key), privateKey: key.toHex() }] : await this.#accounts()
    const account = accounts[this.#nodeIndex % Math.ceil(accounts.length / 2)]
    const { nonce, ...submission } = await this.#transfer(account, `0x${bytes.toHex()}`)
    if (submission.kind === 'accepted') await this.#remember(submission.id, account!.address, nonce).catch(() => {})
    return submission
  }

  /** Whether another transaction has used the nonce of a canary that the client does not know. */
  async isDisplaced(id: string): Promise<boolean> {
    const sent = this.#canaries.get(id)
    if (!sent) return false
    return (await this.#rpc.ask(ethereumNumber, 'eth_getTransactionCount', sent.address, 'latest')) > sent.nonce
  }

  /** `signedNonce` is undefined where the client has chosen it. */
  async #remember(id: string, address: string, signedNonce: number | undefined): Promise<void> {
    const nonce = signedNonce ?? (await this.#rpc.ask(nonceSchema, 'eth_getTransactionByHash', id)).nonce
    dropOldest(this.#canaries.set(id, { address, nonce }), KEPT_CANARIES)
  }

  /** The client offers this nonce again. A canary with it that the client no longer knows was lost first, and not displaced. */
  async #forgetLost(address: string, nonce: number): Promise<void> {
    for (const [id, sent] of this.#canaries)
      if (sent.nonce === nonce && sent.address === address && !(await this.isKnown(id))) this.#canaries.delete(id)
  }

  /** The second half of the accounts pays for the load. A single account pays for both, without a payload. */
  load({ index, accounts: { length }, payloadBytes }: ClientLoad, api: Pick<ChainApi, 'transactions'>): LoadSender {
    const own = Math.min(length, Math.max(1, Math.floor((this.#given?.length ?? 0) / 2)))
    return {
      accounts: own,
      send: async ([account = 0]) => {
        const all = await this.#accounts()
        const half = all.slice(Math.ceil(all.length / 2))
        const payer = half[(index * own + account) % half.length]
        return [await this.#transfer(payer ?? all[0], `0x${'01'.repeat(payer ? payloadBytes : 0)}`)]
      },
      results: async block => allSucceeded(await api.transactions(block)),
    }
  }

  /** Whether the client has the transaction, in its pool or in a block. */
  async isKnown(hash: string): Promise<boolean> {
    return (await this.#rpc.ask(z.object({}).nullable(), 'eth_getTransactionByHash', hash)) !== null
  }

  async #accounts(): Promise<readonly Account[]> {
    if (this.#given) return this.#given
    const unlocked = await this.#rpc.ask(z.array(z.string()), 'eth_accounts').catch(error => {
      if (!(error instanceof EthereumError)) throw error
      return []
    })
    return unlocked.map(address => ({ address }))
  }

  /** Sends nothing but the data from the account to itself. */
  async #transfer(account: Account | undefined, data: string): Promise<Submission & { readonly nonce?: number }> {
    if (!account) return { kind: 'refused', isUnsendable: true, reason: `the client has no account; ${NO_PAYER}` }
    const rpc = this.#rpc
    const { address, privateKey } = account
    const call = { from: address, to: address, value: '0x0', data }
    try {
      const gasPrice = await this.#price()
      if ((await rpc.ask(amount, 'eth_getBalance', address, 'latest')) < gasPrice * TRANSFER_GAS)
        return { kind: 'refused', isUnsendable: true, reason: `${address} cannot pay the fee; ${NO_PAYER}` }
      const gasLimit = await rpc.ask(amount, 'eth_estimateGas', call)
      const nonce = await rpc.ask(ethereumNumber, 'eth_getTransactionCount', address, 'pending')
      await this.#forgetLost(address, nonce)
      if (privateKey === undefined) {
        const priced = { ...call, gas: quantity(gasLimit), gasPrice: quantity(gasPrice) }
        return { kind: 'accepted', id: await rpc.ask(ethereumHash, 'eth_sendTransaction', priced) }
      }
      this.#chainId ??= await rpc.ask(amount, 'eth_chainId')
      // Every chain takes the oldest type of transaction.
      const fields = { chainId: this.#chainId, to: address, value: 0n, data, nonce: BigInt(nonce), gasPrice, gasLimit }
      const unsigned = Transaction.prepare({ type: 'legacy', ...fields }, false)
      return { ...(await this.#sendSigned(unsigned.signBy(privateKey, false).toHex())), nonce }
    } catch (error) {
      if (!(error instanceof EthereumError)) throw error
      const isLocked = privateKey === undefined && /unlock|authenticat|not (supported|available)/i.test(error.message)
      return isLocked
        ? { kind: 'refused', isUnsendable: true, reason: `${error.message}; ${NO_PAYER}` }
        : { kind: 'refused', reason: error.message }
    }
  }

  /**
   * Returns a power of ten that is at least twice the base fee, or 0 on a free chain, whose accounts may have no balance. The price
   * that a client suggests follows what these transactions have paid, so a multiple of it would grow without an end.
   */
  async #price(): Promise<bigint> {
    if ((await this.#rpc.ask(amount, 'eth_gasPrice')) === 0n) return 0n
    const { baseFeePerGas } = await this.#rpc.ask(feeSchema, 'eth_getBlockByNumber', 'latest', false)
    const least = 2n * (baseFeePerGas ?? 0n)
    return least <= LEAST_PRICE_WEI ? LEAST_PRICE_WEI : 10n ** BigInt(String(least).length)
  }

  async #sendSigned(signed: string): Promise<Submission> {
    try {
      return { kind: 'accepted', id: await this.#rpc.ask(ethereumHash, 'eth_sendRawTransaction', signed) }
    } catch (error) {
      if (!(error instanceof EthereumError)) throw error
      // Each client has other words for a transaction that it has already.
      const id = `0x${keccak_256(Uint8Array.fromHex(signed.slice(2))).toHex()}`
      return (await this.isKnown(id).catch(() => false))
        ? { kind: 'known', id }
        : { kind: 'refused', reason: error.message }
    }
  }
}
