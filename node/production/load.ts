// Sends the steady stream of transfers of a node with `spec.load`. It uses the same sender as the workload of an
// experiment, with a wallet that reaches the node's ledger directly, without HTTP.

import type { SendRequest, Wallet } from '../../api/workload/wallet.ts'
import { StandingLoad } from '../../chaos/workload/standing-load.ts'
import { fromHex } from '../chain/hex.ts'
import { BuiltInWallet, type WalletNode } from '../chain/wallet.ts'
import type { Ledger } from '../ledger.ts'
import type { NodeContext } from '../node-context.ts'
import { Admission } from '../validation/admission.ts'
import { loadKey } from './load-key.ts'

/**
 * Creates the node's share of `spec.load`. `ledger` is a function, because the ledger is replaced after a disk failure.
 */
export function createLoad({ config, metrics, log }: NodeContext, ledger: () => Ledger): StandingLoad | undefined {
  const { load, genesis } = config
  if (!load) return undefined
  let wallet: Wallet | undefined
  return new StandingLoad({
    wallet: () => (wallet ??= new PacedWallet(inProcess(ledger), load.accounts.map(loadKey), ledger().chain.domain)),
    rate: load.rate,
    payloadBytes: load.payloadBytes,
    blockIntervalMs: genesis.blockIntervalMs,
    isReady: () => ledger().isWorking,
    // No transfer fails in a block, so reading the blocks again would show nothing.
    recent: () => [],
    metrics,
    log,
  })
}

/**
 * Signs only one batch, about 20 ms of work, in a turn of the event loop, so that blocks and requests are not delayed.
 */
class PacedWallet extends BuiltInWallet {
  readonly #turns = new Admission(1)

  override send(request: SendRequest): ReturnType<BuiltInWallet['send']> {
    return this.#turns.run(1, () => super.send(request))
  }
}

/** Gives the wallet direct access to the ledger. It answers only what sending needs: nonces, and pending transfers. */
const inProcess = (ledger: () => Ledger): WalletNode => ({
  isLight: false,
  async submit(transactions) {
    const results = await Promise.all(transactions.map(each => ledger().mempool.submit(each, 'load')))
    return results.map(result => (result.kind === 'refused' ? { kind: result.kind, reason: result.code } : result))
  },
  async accounts(addresses) {
    const { chain } = ledger()
    return addresses.map(address => ({ ...chain.account(fromHex(address)), head: chain.head }))
  },
  transactions: async ids => ids.map(id => (ledger().pool.has(id) ? { state: 'pending' } : null)),
  transfers: async () => undefined,
})
