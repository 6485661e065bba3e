// What a node with an execution client shows over HTTP: its own chain and peers, with the client's transactions and health.

import { z } from 'zod'
import { HttpError } from '../../runtime/http/errors.ts'
import type { NodeReader, Submission, TransactionView } from '../../runtime/http/view.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { canarySender, signToSelf } from '../presets/ethereum.ts'
import type { ClientClock } from '../sidecar/client-clock.ts'
import { type EthereumRpc, ethereumNumber } from '../sidecar/ethereum-rpc.ts'
import type { EndpointPorts } from '../sidecar/ports.ts'
import type { EngineWatch } from './engine-watch.ts'
import { nextNonce, sendSigned } from './load.ts'

const receiptSchema = z.object({ blockNumber: ethereumNumber })

export interface ExecutionViewParts {
  readonly rpc: EthereumRpc
  readonly watch: Pick<EngineWatch, 'answers' | 'pooled' | 'state'>
  readonly ports: Pick<EndpointPorts, 'closed' | 'isSettled'>
  readonly clock: Pick<ClientClock, 'counts'>
  /** What is wrong with the client. */
  readonly failure: () => string | undefined
}

export const executionView = (
  node: NodeReader,
  { rpc, watch, ports, clock, failure }: ExecutionViewParts,
): NodeReader => ({
  ready: () => node.ready() && watch.answers && ports.isSettled,
  storeFailure: () => node.storeFailure() ?? failure(),
  // Without its client the node has no status, so that no verdict rests on the consensus layer alone.
  status() {
    const reason = failure() ?? (watch.answers ? undefined : 'the execution client has not answered yet')
    if (reason !== undefined) throw new HttpError('busy', reason)
    // The accounts of the node itself never change.
    const { state: _, ...status } = node.status()
    return {
      ...status,
      pid: thisProcess.pid,
      pool: { count: watch.pooled, bytes: 0 },
      ...(watch.state && { state: watch.state }),
      ...(ports.closed.length > 0 && { closedPorts: ports.closed }),
      ...(clock.counts && { timestamps: clock.counts }),
    }
  },
  peers: () => node.peers(),
  blocks: (from, limit) => node.blocks(from, limit),
  block: id => node.block(id),
  equivocations: () => node.equivocations(),
  account: async () => undefined,
  transaction: id => findTransaction(rpc, node, id),
  submit: bytes => submit(rpc, bytes),
})

async function findTransaction(rpc: EthereumRpc, node: NodeReader, id: string): Promise<TransactionView | undefined> {
  const receipt = await rpc.ask(receiptSchema.nullable(), 'eth_getTransactionReceipt', `0x${id}`)
  // A payload has the height of the block that carries it.
  const block = receipt && (await node.block(receipt.blockNumber))
  if (block?.transactions.includes(id))
    return { id, state: 'included', block: block.hash, height: block.height, finalized: block.finalized }
  const known = await rpc.ask(z.object({}).nullable(), 'eth_getTransactionByHash', `0x${id}`)
  return known ? { id, state: 'pending' } : undefined
}

/** `bytes`: a signed transaction of Ethereum, or the text of a canary. */
async function submit(rpc: EthereumRpc, bytes: Uint8Array): Promise<Submission> {
  const key = canarySender(bytes)
  return await sendSigned(rpc, key ? signToSelf(bytes, key, await nextNonce(rpc, key)) : `0x${bytes.toHex()}`)
}
