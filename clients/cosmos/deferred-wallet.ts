import type { Wallet } from '../../api/workload/wallet.ts'
import { submitTo } from '../observer/workload/lasting-wallet.ts'

/** Returns a wallet that calls `open` at its first use. If `open` fails, the next use tries again. */
export function deferredWallet(open: () => Promise<Wallet>): Wallet {
  let opened: Promise<Wallet> | undefined
  const wallet = (): Promise<Wallet> =>
    (opened ??= open().catch(error => {
      opened = undefined
      throw error
    }))
  return {
    prepare: async request => (await (await wallet()).prepare?.(request)) ?? { state: 'ready' },
    terms: async () => (await wallet()).terms(),
    cursors: async accounts => (await wallet()).cursors(accounts),
    send: async request => (await wallet()).send(request),
    submit: async raw => submitTo(await wallet(), raw),
    query: async queries => (await wallet()).query(queries),
    results: async block => (await wallet()).results(block),
  }
}
