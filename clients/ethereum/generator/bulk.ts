// Makes the filler of an EVM chain: transactions that only take room in blocks and mempools.
// The treasury of the generator sends them, because no draft uses that account (ADR 22).

import { Transaction } from 'micro-eth-signer'
import { type Filler, HEAVY_PER_BLOCK } from '../../generator/filling.ts'
import type { EthereumAccount } from '../preset/accounts.ts'
import { ethereumNumber } from '../rpc.ts'
import type { BatchingRpc } from '../wallet/batches.ts'
import { watchOverflow } from '../wallet/overflow.ts'
import { EthereumSender } from '../wallet/sender.ts'
import { withinBlock } from './allowance.ts'
import { readChainState } from './chain-state.ts'

/** A creation with the instruction INVALID uses all its gas, and takes no time. */
const BURNER = '0xfe'
/** Before its first instruction, a creation needs at most this many times the gas of a payment. */
const CREATION_FACTOR = 3n
/**
 * The filler offers at most this multiple of the first price, which is far below the price at which the workload's
 * transfers pause. Each full block raises the base fee by an eighth. Once the fee is above the offer, blocks have no
 * filler, so the fee falls until the filler is included again.
 */
const MAX_RISE = 16n

/**
 * Returns a filler that sends from the account `from`. A *light* transaction pays that account itself, and a *heavy*
 * one burns a large share of a block's gas.
 */
export async function ethereumFiller(rpc: BatchingRpc, from: EthereumAccount, metricsUrl?: string): Promise<Filler> {
  const sender = new EthereumSender(rpc)
  const hasOverflowed = watchOverflow(rpc, metricsUrl)
  const state = await readChainState(rpc, [])
  const { chainId, price, tip } = await sender.offer(false)
  const light = { to: from.address, gasLimit: await sender.gasFor(from, { to: from.address }) }
  const share = BigInt(withinBlock(state.blockGas / HEAVY_PER_BLOCK, state))
  const leastGas = CREATION_FACTOR * light.gasLimit
  const heavy = { to: '0x', data: BURNER, gasLimit: share > leastGas ? share : leastGas }
  const fees =
    tip === undefined
      ? { type: 'legacy' as const, gasPrice: price }
      : { type: 'eip1559' as const, maxFeePerGas: MAX_RISE * (state.baseFee + tip), maxPriorityFeePerGas: tip }
  return {
    async read() {
      const [height, next, nextInPool] = await Promise.all([
        rpc.ask(ethereumNumber, 'eth_blockNumber'),
        sender.nonceOf(from),
        sender.nonceOf(from, 'pending'),
      ])
      // Some clients ignore their mempool in the `pending` nonce, so it is reported only if it is higher.
      return { height, next: Number(next), ...(nextInPool > next && { nextInPool: Number(nextInPool) }) }
    },
    async sign(nonce, isHeavy) {
      const fields = { chainId, nonce: BigInt(nonce), value: 0n, ...(isHeavy ? heavy : light) }
      const unsigned =
        fees.type === 'legacy'
          ? Transaction.prepare({ ...fields, ...fees }, false)
          : Transaction.prepare({ ...fields, ...fees }, false)
      return unsigned.signBy(from.privateKey ?? '', false).toHex()
    },
    async submit(raw) {
      const results = await Promise.all(raw.map(signed => sender.submit('eth_sendRawTransaction', signed)))
      return results.map(result => (hasOverflowed(result) ? { ...result, isPoolFull: true } : result))
    },
  }
}
