// Hands out spare coins to the transaction generator. They are outputs of the starting blocks (preset/blocks.ts) that
// neither the workload's transfers nor applications use.
import type { BitcoinDialect } from '../dialect.ts'
import { SPARE_COINS, spareCoin } from '../preset/blocks.ts'
import { readCoin } from '../queries.ts'
import type { LockedCoin } from './account.ts'

const MAX_PROBES = 64

export class CoinReserve {
  readonly #rpc: BitcoinDialect
  #next: number

  /**
   * `first` is the index of the first coin to try. Runs on one testnet should begin at different coins, so that they
   * skip few spent ones.
   */
  constructor(rpc: BitcoinDialect, first: number) {
    this.#rpc = rpc
    this.#next = first
  }

  /** Returns a coin that the node shows as unspent. @throws Error if it finds none; the next call looks at others */
  async take(): Promise<LockedCoin> {
    for (let probes = 0; probes < MAX_PROBES; probes++) {
      const { id, output } = spareCoin(this.#next % SPARE_COINS)
      const value = await readCoin(this.#rpc, `${id}:${output}`)
      this.#next++
      if (value !== null) return { id, output, value: Number(value), script: 'anyone-can-spend' }
    }
    throw new Error('earlier runs have used up the coins for generated payments: start a new testnet')
  }
}
