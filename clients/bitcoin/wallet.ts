// Sends transactions through the wallet of a Bitcoin node, on a chain where Trellis has no coins of its own.
import { z } from 'zod'
import type { Submission } from '../../runtime/http/view.ts'
import { METHOD_NOT_FOUND, RpcError } from '../observer/json-rpc.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'

/** In coins. It is above the dust limit of Dogecoin, the highest that we know. */
const AMOUNT = 0.01
/** The wallet has no coins, no keys or no fee rate (-4, -6, -12), is locked (-13), or there is not exactly one (-18, -19). */
const CANNOT_PAY: readonly number[] = [-4, -6, -12, -13, -18, -19, METHOD_NOT_FOUND]

/** Returns a function that lets the wallet pay itself. */
export function walletPayments(rpc: BitcoinDialect): () => Promise<Submission> {
  let address: string | undefined
  return async () => {
    try {
      address ??= await rpc.ask(z.string(), 'getnewaddress')
      return { kind: 'accepted', id: await rpc.ask(bitcoinHash, 'sendtoaddress', address, AMOUNT) }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error
      if (!CANNOT_PAY.includes(error.code)) return { kind: 'refused', reason: error.message }
      const reason = `fund the node's wallet, or set \`api.startingBlocks\` (${error.message})`
      return { kind: 'refused', isUnsendable: true, reason }
    }
  }
}
