// The load of a Bitcoin node. Each account is a coin of the starting blocks that is spent again and again. Its transactions are the
// same in every run, so after a restart or a reorg the sender finds its place by asking which of them the client knows.

import type { ChainApi } from '../observer/chain-api.ts'
import { allSucceeded, type ClientLoad, type LoadSender } from '../workload/load.ts'
import { LOAD_COINS, type LoadCoin, loadCoin, spendLoadCoin } from './preset/blocks.ts'

const COINS_PER_NODE = 32
/** The search tries transactions so far ahead, the longest step first. */
const STEPS = [256, 16, 1]

export function bitcoinLoad(
  api: Pick<ChainApi, 'submit' | 'transaction' | 'transactions'>,
  load: ClientLoad,
): LoadSender {
  const coins = new Map<number, LoadCoin>()
  const exists = async ({ id }: LoadCoin): Promise<boolean> => (await api.transaction(id)) !== undefined

  /** The unspent coin of the account. */
  async function find(account: number): Promise<LoadCoin> {
    const last = coins.get(account)
    let coin = last && (await exists(last)) ? last : loadCoin((load.index * COINS_PER_NODE + account) % LOAD_COINS)
    for (const step of STEPS)
      for (let next = after(coin, step); next && (await exists(next)); next = after(coin, step)) coin = next
    return coin
  }

  /** Accounts whose last transaction was accepted. */
  const inStep = new Set<number>()
  return {
    accounts: Math.min(load.accounts.length, COINS_PER_NODE),
    async send([account = 0]) {
      if (!inStep.delete(account)) coins.set(account, await find(account))
      const spent = spendLoadCoin(coins.get(account)!)
      if (!spent) return [{ kind: 'refused', reason: 'fees have used up the coins of the load; start a new testnet' }]
      const answer = await api.submit(spent.transaction)
      if (answer.kind === 'accepted') {
        coins.set(account, spent.change)
        inStep.add(account)
      }
      return [answer]
    },
    results: async block => allSucceeded(await api.transactions(block)),
  }
}

/** The coin after so many more transactions; undefined when it does not last that long. */
function after(coin: LoadCoin, count: number): LoadCoin | undefined {
  let next: LoadCoin | undefined = coin
  for (let done = 0; next && done < count; done++) next = spendLoadCoin(next)?.change
  return next
}
