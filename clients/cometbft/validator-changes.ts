// Changes the validators of CometBFT's built-in application kvstore, which takes a transaction with a key and its
// new power.
import type { ChangeRequest } from '../../api/experiment/validator-changes.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { validatorKeyOf } from '../observer/known-nodes.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { askCometbft } from './rpc.ts'

/**
 * The transaction has no nonce, so a mempool would reject a repeated change as a duplicate. To make it differ, the
 * power gets as many leading zeros as the height modulo this number.
 */
const SPELLINGS = 256

/**
 * Sends the transaction that sets a validator's power, and resolves when the mempool has it.
 * @throws Error if the application refuses it
 */
export async function changeKvstoreValidator(target: ApiTarget, config: ObservedNode, request: ChangeRequest) {
  const key = Uint8Array.fromHex(validatorKeyOf(config, request.node)).toBase64()
  const height = (await askCometbft(target, 'status')).sync_info.latest_block_height
  const power = `${'0'.repeat(height % SPELLINGS)}${request.weight}`
  const tx = btoa(`val=ed25519!${key}!${power}`)
  const { code, log } = await askCometbft(target, 'broadcast_tx_sync', { tx })
  if (code !== 0) throw new Error(`the application answered code ${code}: ${log}`)
}
