// Asks a Bitcoin node what users would ask about a block and its outputs, so that a run can compare the answers of all
// nodes. Source: developer.bitcoin.org, "RPC API Reference".

import { z } from 'zod'
import type { BlockRef } from '../../api/observing/observation.ts'
import {
  type ApiSurvey,
  type BlockSurvey,
  type ComparedPart,
  itemsToAsk,
  withoutFields,
} from '../observer/api-survey.ts'
import type { BitcoinDialect } from './dialect.ts'

/** These fields are left out of the comparison, each for the given reason. */
const varying = {
  confirmations: 'it grows with each block',
  nextblockhash: 'it changes with the blocks above',
  bestblock: 'it names the head',
}

type Rpc = Pick<BitcoinDialect, 'ask' | 'best'>

interface Reply {
  readonly kind: string
  readonly request: string
  readonly result: unknown
}

/**
 * Asks about a block and some of its transactions, and returns the replies that are not errors. `isKept` marks the
 * answers that a node must keep for as long as it has the block.
 */
async function askAbout({ hash, height }: BlockRef, survey: BlockSurvey, rpc: Rpc): Promise<Reply[]> {
  const replies: Reply[] = []
  const ask = (isKept: boolean, method: string, ...params: unknown[]) => {
    // Old forks know fewer forms of `getblock`.
    const kind = method === 'getblock' ? `getblock ${params[1] ?? 1}` : method
    return survey.ask({ kind, isKept }, async () => {
      const result = await rpc.ask(z.unknown(), method, ...params)
      replies.push({ kind, request: `${method} ${JSON.stringify(params)}`, result })
      // An output that is spent gives null, which is an answer.
      return method === 'gettxout' ? { result } : result
    })
  }
  const [block] = await Promise.all([
    ask(true, 'getblock', hash),
    ask(true, 'getblock', hash, 0),
    ask(true, 'getblock', hash, 2),
    ask(true, 'getblockheader', hash, true),
    ask(true, 'getblockhash', height + 1),
  ])
  for (const id of itemsToAsk((block as { tx?: string[] } | undefined)?.tx ?? [], height))
    await Promise.all([ask(false, 'getrawtransaction', id, 1), ask(false, 'gettxout', id, 0, false)])
  return replies
}

/**
 * Returns the survey of a Bitcoin node: which requests to send about a block, and which parts of the answers to
 * compare.
 */
export function bitcoinAnswers(rpc: Rpc): ApiSurvey {
  return {
    async survey(block, survey) {
      const readHead = () => rpc.best().catch(() => undefined)
      const head = await readHead()
      const replies = await askAbout(block, survey, rpc)
      const hasOneHead = head !== undefined && head.hash === (await readHead())?.hash
      const next = replies.find(({ kind }) => kind === 'getblockhash')?.result
      for (const { kind, request, result } of replies) {
        const add = (name: string, value: unknown) => survey.add(kind, request, { name, value, height: block.height })
        const { txid, blockhash, confirmations, nextblockhash } = Object(result)
        // `partsOf` files a transaction under the block that the answer names. Two answers that name different blocks
        // would never be compared, so the block's hash is compared separately.
        if (blockhash) add(`the block of transaction ${txid}`, blockhash)
        // Only a block of the node's chain has confirmations that can be checked. The surveyed block is one. But the
        // index may place a transaction in a reverted block, for which the answer has 0 confirmations.
        const isCounted = kind.startsWith('getblock') ? confirmations !== undefined : confirmations > 0
        // `confirmations` grows with the chain, so the height that follows from it is compared instead. That works only
        // if the head did not move during the requests.
        if (hasOneHead && isCounted) add('the height that `confirmations` implies', head.height - confirmations + 1)
        if (hasOneHead && next && nextblockhash)
          add('what `nextblockhash` names', nextblockhash === next ? 'the next block' : nextblockhash)
      }
    },
    partsOf({ method, params }, result): ComparedPart[] {
      const [id, form = 1] = params as [string, unknown]
      const { blockhash, confirmations, height } = Object(result)
      const part = (name: string, hash?: string): ComparedPart[] =>
        // A node knows less about a block that is not in its chain.
        confirmations < 1 ? [] : [{ name, value: withoutFields(result, varying), ...(hash && { hash, height }) }]
      switch (method) {
        case 'getblock':
          return part(`the block with verbosity ${form}`, id)
        case 'getblockheader':
          return part('the header', id)
        case 'getblockhash':
          return [{ name: 'the hash', value: result, height: Number(id) }]
        case 'getrawtransaction':
          // After a crash, the index may name a block that the node does not have again yet. The answer then has
          // no confirmations.
          return blockhash && confirmations > 0 ? part(`transaction ${id}`, blockhash) : []
        case 'gettxout':
          return part(`output ${form} of transaction ${id}`)
        default:
          return []
      }
    },
  }
}
