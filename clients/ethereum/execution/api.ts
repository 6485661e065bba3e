// Reads an execution client, such as geth, for the observer. It is read like any client of Ethereum, but each poll also
// checks that the client shows the blocks that its consensus layer, Trellis' built-in node, has chosen.
import type { ChainApi, ChainApiParts } from '../../observer/chain-api.ts'
import { ethereumApi } from '../api.ts'
import { prefixedHash } from '../beacon-requests.ts'
import { ethereumBlock } from '../rpc.ts'
import type { ExecutionEngine } from './engine.ts'
import type { PatientRpc } from './patient-rpc.ts'

const rootedSchema = ethereumBlock.extend({ stateRoot: prefixedHash })

export function executionApi(parts: ChainApiParts, rpc: PatientRpc, engine: ExecutionEngine): ChainApi {
  const api = ethereumApi(parts)
  return {
    ...api,
    async head() {
      if (!engine.hasStarted) throw new Error('it has not taken a fork choice yet')
      rpc.started()
      // `PatientRpc` ends the node if a call gets no answer. Between blocks the engine makes no calls, so this one is
      // what detects a client that hangs then.
      const { hash, number, stateRoot } = await rpc.ask(rootedSchema, 'eth_getBlockByNumber', 'latest', false)
      const { chosen } = engine
      const head = await api.head()
      // If the fork choice changed during the request, the client may rightly show either one.
      if (chosen === engine.chosen) engine.compare({ latest: head, finalized: head.finalized })
      return { ...head, state: { hash, height: number, root: stateRoot } }
    },
  }
}
