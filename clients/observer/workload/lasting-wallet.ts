// Keeps the wallet of an observed node usable across the restarts of its client. A *wallet* sends the workload's
// transactions to a node, and reads their results.
import type { SendResult } from '../../../api/workload/operations.ts'
import type { Wallet } from '../../../api/workload/wallet.ts'
import type { ChainApi } from '../chain-api.ts'
import { onSendConnections, onWalletConnections } from '../json-request.ts'

const NO_SUBMIT = 'the file has no `exec.submit`'

/** The wallet of a client about whose transactions Trellis knows nothing. */
export const idleWallet: Wallet = {
  prepare: async () => ({ state: 'unable', reason: NO_SUBMIT }),
  terms: async () => ({ accounts: 0, keys: [], queries: [], batch: 1, whyNoSending: NO_SUBMIT }),
  cursors: async accounts => accounts.map(() => null),
  send: async ({ orders }) => orders.map(() => ({ kind: 'unsent', reason: NO_SUBMIT })),
  query: async queries => queries.map(query => ({ ...query, outcome: 'unknown', reason: 'the file does not map it' })),
  results: async () => null,
}

/** Passes signed transactions to the wallet. Rejects if it takes none. */
export async function submitTo(wallet: Wallet, raw: readonly string[]): Promise<readonly SendResult[]> {
  if (!wallet.submit) throw new Error('this node takes no generated transactions')
  return await wallet.submit(raw)
}

/** Returns the wallet with some of its methods replaced. */
export const withParts = (wallet: Wallet, parts: Partial<Wallet>): Wallet => ({
  ...(wallet.prepare && { prepare: wallet.prepare.bind(wallet) }),
  terms: () => wallet.terms(),
  cursors: accounts => wallet.cursors(accounts),
  send: request => wallet.send(request),
  ...(wallet.submit && { submit: raw => submitTo(wallet, raw) }),
  query: queries => wallet.query(queries),
  results: block => wallet.results(block),
  ...parts,
})

/** Returns a wallet that reads like the given one, and sends nothing. */
const withoutSending = (wallet: Wallet): Wallet => ({
  ...idleWallet,
  terms: () => wallet.terms().then(terms => ({ ...terms, whyNoSending: terms.whyNoSending ?? NO_SUBMIT })),
  query: queries => wallet.query(queries),
  results: block => wallet.results(block),
})

/**
 * Returns a wallet that passes each call to the wallet of the current API. Its requests never delay those of the
 * observer.
 */
export function lastingWallet(
  api: () => ChainApi,
  create: (api: ChainApi) => Wallet | undefined,
  isReadOnly = false,
): Wallet {
  const wallets = new WeakMap<ChainApi, Wallet>()
  const current = (): Wallet =>
    wallets.getOrInsertComputed(api(), each => {
      const wallet = create(each) ?? idleWallet
      return isReadOnly ? withoutSending(wallet) : wallet
    })
  return {
    prepare: request => onWalletConnections(async () => (await current().prepare?.(request)) ?? { state: 'ready' }),
    terms: () => onWalletConnections(() => current().terms()),
    cursors: accounts => onWalletConnections(() => current().cursors(accounts)),
    send: request => onSendConnections(() => current().send(request)),
    submit: raw => onSendConnections(() => submitTo(current(), raw)),
    query: queries => onWalletConnections(() => current().query(queries)),
    results: block => onWalletConnections(() => current().results(block)),
  }
}
