// The wallet of a built-in node with an execution client. The client knows a block by the hash of its payload, and the
// node by another hash at the same height. This wallet translates to the node's hashes. During a *detour*, the client's
// head may differ from the node's (see engine.ts), so the client's answers are not used.

import type { QueryResult } from '../../../api/workload/operations.ts'
import type { Wallet } from '../../../api/workload/wallet.ts'
import { required } from '../../../foundation/required.ts'
import type { ExecutionEngine } from './engine.ts'

/** A block of the node, with the client's hash of its payload. */
export interface CarryingBlock {
  readonly hash: string
  readonly parent: string
  readonly payloadHash: string
}

/**
 * Wraps the client's wallet so that it names the node's blocks. `findBlock` takes a hash, or a height on the main
 * chain.
 */
export function executionWallet(
  client: Wallet,
  engine: Pick<ExecutionEngine, 'detour'>,
  findBlock: (id: string | number) => Promise<CarryingBlock | undefined>,
): Wallet {
  return {
    ...client,
    async query(queries) {
      const { detour } = engine
      const answers = await client.query(queries)
      if (detour.isOpen || detour !== engine.detour)
        return queries.map(query => ({ ...query, outcome: 'unknown', reason: "the client was not at its node's head" }))
      const blocks = new Map<number, Promise<CarryingBlock | undefined>>()
      async function renamed(answer: QueryResult): Promise<QueryResult> {
        if (answer.kind !== 'lookup' || answer.height === undefined) return answer
        const block = await blocks.getOrInsertComputed(answer.height, findBlock)
        return { ...answer, block: block?.payloadHash === answer.block ? block?.hash : undefined }
      }
      return await Promise.all(answers.map(renamed))
    },
    async survey(request) {
      const { detour } = engine
      const result = await required(client.survey, "the survey of the client's wallet").call(client, request)
      // On a detour the client has other blocks at some heights for a moment, which its observer does not see.
      return result && (detour.isOpen || detour !== engine.detour) ? { ...result, blocks: [], answers: [] } : result
    },
    async results({ hash, height }) {
      const block = await findBlock(hash)
      const results = block && (await client.results({ hash: block.payloadHash, height }))
      return results ? { ...results, hash, parent: block.parent } : null
    },
  }
}
