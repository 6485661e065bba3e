// What a node with an execution client shows over HTTP: its own chain and peers, with the client's transactions and health.

import { HttpError } from '../../../runtime/http/errors.ts'
import type { NodeReader } from '../../../runtime/http/view.ts'
import { thisProcess } from '../../../runtime/node-process.ts'
import type { ClientClock } from '../../sidecar/client-clock.ts'
import type { EndpointPorts } from '../../sidecar/ports.ts'
import type { EthereumRpc } from '../rpc.ts'
import type { EngineWatch } from './engine-watch.ts'
import type { SnapSync } from './snap-sync.ts'
import { executionTransactions } from './transactions.ts'

export interface ExecutionViewParts {
  readonly rpc: EthereumRpc
  readonly watch: Pick<EngineWatch, 'answers' | 'pooled' | 'state'>
  readonly ports: Pick<EndpointPorts, 'closed' | 'isSettled'>
  readonly clock: Pick<ClientClock, 'counts'>
  /** What is wrong with the client. */
  readonly failure: () => string | undefined
  readonly snapSync: Pick<SnapSync, 'problem'> | undefined
}

export const executionView = (
  node: NodeReader,
  { rpc, watch, ports, clock, failure, snapSync }: ExecutionViewParts,
): NodeReader => ({
  ready: () => node.ready() && watch.answers && ports.isSettled && !snapSync?.problem,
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
      ...(snapSync?.problem && { problem: snapSync.problem }),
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
  ...executionTransactions(rpc, node),
})
