// Lets the wallet of a Bitcoin node pay itself, on a chain where Trellis has no coins of its own.

import { z } from 'zod'
import { unknownAfter } from '../../api/workload/operations.ts'
import type { SendRequest, SentTransaction, UnsentOrder } from '../../api/workload/wallet.ts'
import { METHOD_NOT_FOUND, RpcError } from '../observer/json-rpc.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'

/** The amount is in whole coins. It is above the dust limit of Dogecoin, which is the highest that we know. */
const AMOUNT = 0.01
/**
 * These error codes say that the wallet has no coins, keys or fee rate (-4, -6, -12), that it is locked (-13), or that
 * the node does not have exactly one wallet (-18, -19).
 */
const CANNOT_PAY: readonly number[] = [-4, -6, -12, -13, -18, -19, METHOD_NOT_FOUND]
const NO_LIMIT = "Trellis cannot limit the fees that a node's wallet pays: send with `exec.submit`"

const cannotPay = (error: unknown): error is RpcError => error instanceof RpcError && CANNOT_PAY.includes(error.code)
const withFix = (why: string): string => `fund the node's wallet, or set \`api.startingBlocks\` (${why})`

/**
 * Returns the sending half of a wallet, in which the node pays an address of its own. It refuses to send with a budget,
 * because Trellis cannot limit the node's fees.
 */
export function nodePayments(rpc: BitcoinDialect, isReadOnly = false) {
  let address: string | undefined

  /** Returns why the node's wallet cannot pay and how to fix that, or undefined if it can pay. */
  async function whyNoSending(): Promise<string | undefined> {
    try {
      return (await rpc.ask(z.number(), 'getbalance')) > AMOUNT ? undefined : withFix('it has no coins')
    } catch (error) {
      if (!cannotPay(error)) throw error
      return withFix(error.message)
    }
  }

  async function pay(): Promise<SentTransaction | UnsentOrder> {
    let id: string | undefined
    try {
      address ??= await rpc.ask(z.string(), 'getnewaddress')
      id = await rpc.ask(bitcoinHash, 'sendtoaddress', address, AMOUNT)
      // The wallet also returns the id of a payment that the mempool has refused.
      await rpc.ask(z.string(), 'getrawtransaction', id)
      return { kind: 'send', outcome: 'ok', id }
    } catch (error) {
      if (id === undefined && cannotPay(error)) return { kind: 'unsent', reason: withFix(error.message) }
      return { kind: 'send', id, ...unknownAfter(error) }
    }
  }

  return {
    terms: async () => ({ accounts: 0, whyNoSending: isReadOnly ? NO_LIMIT : await whyNoSending() }),
    cursors: async () => [],
    send: ({ orders, budget }: SendRequest) =>
      Promise.all(orders.map(() => (budget === undefined ? pay() : { kind: 'unsent' as const, reason: NO_LIMIT }))),
  }
}
