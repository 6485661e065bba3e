// What a node with an execution client shows over HTTP: its own chain and peers, with the client's mempool and health.

import { HttpError } from '../../../runtime/http/errors.ts'
import type { NodeReader } from '../../../runtime/http/view.ts'
import type { SnapSync } from './snap-sync.ts'

export interface ExecutionViewParts {
  /** What the observer shows of the client. */
  readonly client: NodeReader
  /** Returns what is wrong with the client, if anything. */
  readonly failure: () => string | undefined
  readonly snapSync: Pick<SnapSync, 'problem'> | undefined
}

export const executionView = (node: NodeReader, { client, failure, snapSync }: ExecutionViewParts): NodeReader => ({
  ready: () => node.ready() && client.ready() && !snapSync?.problem,
  storeFailure: () => node.storeFailure() ?? failure(),
  // Without its client the node has no status, so that no verdict rests on the consensus layer alone.
  status() {
    const reason = failure()
    if (reason !== undefined) throw new HttpError('busy', reason)
    const { pid, pool, state, closedPorts, timestamps } = client.status()
    // The node's own state root is dropped, because its accounts never change.
    const { state: _, ...status } = node.status()
    return {
      ...status,
      pid,
      pool,
      ...(snapSync?.problem && { problem: snapSync.problem }),
      ...(state && { state }),
      ...(closedPorts && { closedPorts }),
      ...(timestamps && { timestamps }),
    }
  },
  peers: () => node.peers(),
  blocks: (from, limit) => node.blocks(from, limit),
  block: id => node.block(id),
  equivocations: () => node.equivocations(),
  account: async () => undefined,
  submit: bytes => client.submit(bytes),
  transaction: id => client.transaction(id),
})
