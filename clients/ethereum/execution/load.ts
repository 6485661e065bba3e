// The load of an execution client: each account sends transactions to itself.
import { z } from 'zod'
import type { Submission } from '../../../runtime/http/view.ts'
import type { ClientLoad, LoadSender } from '../../workload/load.ts'
import { prefixedHash } from '../beacon-requests.ts'
import { quantity, signToSelf } from '../preset/ethereum.ts'
import { EthereumError, type EthereumRpc, ethereumNumber } from '../rpc.ts'
import { ethereumAddress } from '../wallet/accounts.ts'

/** After so many transactions an account asks for its nonce again. A pool that has lost one would keep all later ones waiting. */
const NONCE_EVERY = 16

const receiptsSchema = z.array(z.object({ transactionHash: prefixedHash, status: ethereumNumber }))

/** Returns the client's answer to a signed transaction. @throws Error when it does not answer */
async function sendSigned(rpc: EthereumRpc, signed: string): Promise<Submission> {
  try {
    return { kind: 'accepted', id: await rpc.ask(prefixedHash, 'eth_sendRawTransaction', signed) }
  } catch (error) {
    if (!(error instanceof EthereumError)) throw error
    return { kind: 'refused', reason: error.message }
  }
}

/** Returns the nonce of the next transaction of the account with this key. */
const nextNonce = (rpc: EthereumRpc, key: Uint8Array): Promise<number> =>
  rpc.ask(ethereumNumber, 'eth_getTransactionCount', ethereumAddress(key), 'pending')

export function ethereumLoad(rpc: EthereumRpc, { accounts, payloadBytes }: ClientLoad): LoadSender {
  const data = new Uint8Array(payloadBytes).fill(1)
  /** The next nonce of each account; absent when the client has to be asked. */
  const nonces = new Map<number, number>()

  async function send(account: number): Promise<Submission> {
    const key = Uint8Array.fromHex(accounts[account]!)
    const nonce = nonces.get(account) ?? (await nextNonce(rpc, key))
    nonces.delete(account)
    const answer = await sendSigned(rpc, signToSelf(data, key, nonce))
    if (answer.kind === 'accepted' && (nonce + 1) % NONCE_EVERY !== 0) nonces.set(account, nonce + 1)
    return answer
  }

  return {
    send: from => Promise.all(from.map(send)),
    // A payload has the height of the block that carries it, but another hash.
    results: async ({ height }) =>
      (await rpc.ask(receiptsSchema, 'eth_getBlockReceipts', quantity(height))).map(
        ({ transactionHash: id, status }) => ({ id, succeeded: status === 1 }),
      ),
  }
}
