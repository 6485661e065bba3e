// What tests that ask geth itself share.
import { utf8ToBytes } from '@noble/hashes/utils.js'
import type { ExecutionConfig } from '../../api/execution-config.ts'
import { canarySender, canaryText, signTransfer } from '../../clients/presets/ethereum.ts'

/** From the canary account of this index, without a timeout, because it cannot be sent twice. Returns the id that geth gives it. */
export async function sendEthereumTransaction(
  { client }: ExecutionConfig,
  account: number,
  nonce: number,
  dataBytes = 0,
): Promise<string> {
  const key = canarySender(utf8ToBytes(canaryText(0, account)))!
  const params = [signTransfer(new Uint8Array(dataBytes), key, nonce)]
  const response = await fetch(`http://${client.host}:${client.api}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_sendRawTransaction', params }),
  })
  const { result, error } = (await response.json()) as { result?: string; error?: unknown }
  if (result === undefined) throw new Error(`geth refused the transaction: ${JSON.stringify(error)}`)
  return result.slice(2)
}
