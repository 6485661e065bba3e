// Makes the filler of Bitcoin: transactions that only take room in blocks and mempools. They form one chain of payments
// that need no signature. A heavy payment has a large OP_RETURN output (ADR 22).
import { opcodes, script, Transaction } from 'bitcoinjs-lib'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import type { Filler } from '../../generator/filling.ts'
import type { BitcoinDialect } from '../dialect.ts'
import { hashBytes, payToScript, SPARE_COINS, SPENT_BY_ANYBODY } from '../preset/blocks.ts'
import { submitInOrder } from '../submission.ts'
import { BlockFollower } from './block-follower.ts'
import { CoinReserve } from './reserve.ts'

/** No call tells how large a node makes its blocks, so a heavy payment is small enough to fit into small blocks too. */
const PADDING_BYTES = 32_000
/**
 * A payment adds a new coin if fewer satoshi than this are left. The amount covers the fee of a heavy payment and its
 * change.
 */
const LEAST_VALUE = 50_000
/**
 * This is several times the number of payments that can be pending, because a reorg makes executed ones pending again.
 */
const MAX_REMEMBERED_PAYMENTS = 30_000

const LOCK = payToScript(SPENT_BY_ANYBODY)
const UNLOCK = script.compile([SPENT_BY_ANYBODY])
const PADDING = script.compile([opcodes.OP_RETURN, new Uint8Array(PADDING_BYTES)])

interface FillerCoin {
  readonly id: string
  readonly output: number
  readonly value: number
}

interface FillerPayment {
  readonly inputs: readonly FillerCoin[]
  readonly isHeavy: boolean
  readonly change: FillerCoin
  /** This is the height of the payment's block, once the chain has executed it. */
  height?: number
}

/**
 * Returns the filler of a node. The payments are numbered by their `position` in the chain of payments, and `next` is
 * the position of the first one that is in no block yet.
 */
export async function bitcoinFiller(rpc: BitcoinDialect): Promise<Filler> {
  const payments = new Map<number, FillerPayment>()
  let next = 0
  const chain = new BlockFollower(rpc, [
    {
      noteBlock(height, ids) {
        for (let payment = payments.get(next); payment && ids.has(payment.change.id); payment = payments.get(++next))
          payment.height = height
      },
      revertTo(height) {
        while ((payments.get(next - 1)?.height ?? 0) > height) next--
      },
    },
  ])
  await chain.step()
  // The first coin depends on the height, so that a later run begins at unspent coins. The offset keeps it far from the
  // coins that the generator's drafts take (generator.ts).
  const reserve = new CoinReserve(rpc, chain.height * 32 + SPARE_COINS / 2)

  /** Returns the change of the previous payment, and a new coin if that change is missing or too small. */
  async function inputsAt(position: number): Promise<FillerCoin[]> {
    const change = payments.get(position - 1)?.change
    if (change && change.value >= LEAST_VALUE) return [change]
    return [...(change ? [change] : []), await reserve.take()]
  }

  return {
    async read() {
      await chain.step()
      return { height: chain.height, next }
    },
    async sign(position, wantsHeavy) {
      // A node may already have the payment of this position. So it is rebuilt unchanged, whatever `wantsHeavy` says.
      const { inputs, isHeavy } = payments.get(position) ?? { inputs: await inputsAt(position), isHeavy: wantsHeavy }
      const { transaction, change } = makeFiller(inputs, isHeavy)
      dropOldest(payments.set(position, { inputs, isHeavy, change }), MAX_REMEMBERED_PAYMENTS)
      return transaction.toHex()
    },
    submit: raw => submitInOrder(rpc, raw),
  }
}

/** Builds a filler payment. It pays one satoshi per byte, which is less than the workload's transfers pay. */
function makeFiller(inputs: readonly FillerCoin[], isHeavy: boolean) {
  const transaction = new Transaction()
  for (const { id, output } of inputs) transaction.addInput(hashBytes(id), output, undefined, UNLOCK)
  const padding = isHeavy ? [{ script: PADDING, value: 0n }] : []
  transaction.outs = [{ script: LOCK, value: 0n }, ...padding]
  const value = inputs.reduce((sum, coin) => sum + coin.value, 0) - transaction.byteLength()
  transaction.outs[0] = { script: LOCK, value: BigInt(value) }
  return { transaction, change: { id: transaction.getId(), output: 0, value } }
}
