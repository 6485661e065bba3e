// Submits transactions to an execution client, and looks them up there.
import { z } from 'zod'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { HttpError } from '../../../runtime/http/errors.ts'
import type { NodeReader, TransactionView } from '../../../runtime/http/view.ts'
import { canarySender, ethereumAddress, signToSelf } from '../preset/ethereum.ts'
import { type EthereumRpc, ethereumNumber } from '../rpc.ts'
import { nextNonce, sendSigned } from './load.ts'

const MAX_CANARIES = 256
/** geth answers every lookup with this error during a snap sync. */
const INDEXING = 'transaction indexing is in progress'

const receiptSchema = z.object({ blockNumber: ethereumNumber })
type Blocks = Pick<NodeReader, 'block'>

export function executionTransactions(rpc: EthereumRpc, node: Blocks): Pick<NodeReader, 'submit' | 'transaction'> {
  const canaries = new Map<string, { readonly address: string; readonly nonce: number }>()

  async function isNonceUsed(id: string): Promise<boolean> {
    const canary = canaries.get(id)
    if (!canary) return false
    return (await rpc.ask(ethereumNumber, 'eth_getTransactionCount', canary.address, 'latest')) > canary.nonce
  }

  return {
    /** `bytes`: a signed transaction of Ethereum, or the text of a canary. */
    async submit(bytes) {
      const key = canarySender(bytes)
      if (!key) return await sendSigned(rpc, `0x${bytes.toHex()}`)
      const nonce = await nextNonce(rpc, key)
      const answer = await sendSigned(rpc, signToSelf(bytes, key, nonce))
      if (answer.kind === 'accepted') canaries.set(answer.id, { address: ethereumAddress(key), nonce })
      dropOldest(canaries, MAX_CANARIES)
      return answer
    },
    async transaction(id) {
      const found = await findTransaction(rpc, node, id).catch((error: Error) => {
        throw error.message === INDEXING ? new HttpError('busy', INDEXING) : error
      })
      // A client that is behind, as after a wipe, reports an old nonce. It rightly drops the canary when it catches up.
      if (!found && (await isNonceUsed(id)))
        throw new HttpError('gone', 'a canary of an earlier run has used its nonce')
      return found
    },
  }
}

async function findTransaction(rpc: EthereumRpc, node: Blocks, id: string): Promise<TransactionView | undefined> {
  const receipt = await rpc.ask(receiptSchema.nullable(), 'eth_getTransactionReceipt', `0x${id}`)
  // A payload has the height of the block that carries it.
  const block = receipt && (await node.block(receipt.blockNumber))
  if (block?.transactions.includes(id))
    return { id, state: 'included', block: block.hash, height: block.height, finalized: block.finalized }
  const known = await rpc.ask(z.object({}).nullable(), 'eth_getTransactionByHash', `0x${id}`)
  return known ? { id, state: 'pending' } : undefined
}
