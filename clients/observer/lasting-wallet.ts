// The wallet of an observed node, across the restarts of its client.
import type { Wallet } from '../../api/wallet.ts'
import type { ChainApi } from './chain-api.ts'
import { onWalletConnections } from './json-request.ts'

const NO_SUBMIT = 'the file has no `exec.submit`'

/** Returns a wallet that reads like the given one, and sends nothing. */
const withoutSending = (wallet: Wallet | undefined): Wallet => ({
  prepare: async () => ({ state: 'unable', reason: NO_SUBMIT }),
  async terms() {
    const terms = await wallet?.terms()
    return { accounts: 0, keys: [], queries: [], batch: 1, ...terms, whyNoSending: terms?.whyNoSending ?? NO_SUBMIT }
  },
  cursors: async accounts => accounts.map(() => null),
  send: async ({ orders }) => orders.map(() => ({ kind: 'unsent', reason: NO_SUBMIT })),
  query: async queries => (await wallet?.query(queries)) ?? [],
  results: async block => (await wallet?.results(block)) ?? null,
})

/** Returns a wallet that passes each call to that of the current API. Its requests never delay those of the observer. */
export function lastingWallet(
  api: () => ChainApi,
  create: (api: ChainApi) => Wallet | undefined,
  isReadOnly = false,
): Wallet {
  const wallets = new WeakMap<ChainApi, Wallet>()
  const current = (): Wallet =>
    wallets.getOrInsertComputed(api(), each => {
      const wallet = create(each)
      return wallet && !isReadOnly ? wallet : withoutSending(wallet)
    })
  return {
    prepare: request => onWalletConnections(async () => (await current().prepare?.(request)) ?? { state: 'ready' }),
    terms: () => onWalletConnections(() => current().terms()),
    cursors: accounts => onWalletConnections(() => current().cursors(accounts)),
    send: request => onWalletConnections(() => current().send(request)),
    query: queries => onWalletConnections(() => current().query(queries)),
    results: block => onWalletConnections(() => current().results(block)),
  }
}
