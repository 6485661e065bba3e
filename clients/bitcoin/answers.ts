// What users ask a Bitcoin node about a block and its outputs (developer.bitcoin.org, "RPC API Reference").

import { z } from 'zod'
import { type ApiSurvey, type ComparedPart, itemsToAsk, withoutFields } from '../observer/api-survey.ts'
import type { BitcoinDialect } from './dialect.ts'

const varying = {
  confirmations: 'it grows with each block',
  nextblockhash: 'it changes with the blocks above',
  bestblock: 'it names the head',
}

export function bitcoinAnswers(rpc: Pick<BitcoinDialect, 'ask'>): ApiSurvey {
  return {
    async survey({ hash, height }, survey) {
      const ask = (isKept: boolean, method: string, ...params: unknown[]) => {
        // Old forks know fewer forms of `getblock`.
        const kind = method === 'getblock' ? `getblock ${params[1] ?? 1}` : method
        return survey.ask({ kind, isKept }, () => rpc.ask(z.unknown(), method, ...params))
      }
      const [block] = await Promise.all([
        ask(true, 'getblock', hash),
        ask(true, 'getblock', hash, 0),
        ask(true, 'getblock', hash, 2),
        ask(true, 'getblockheader', hash, true),
      ])
      for (const id of itemsToAsk((block as { tx?: string[] } | undefined)?.tx ?? [], height)) {
        // An output that is spent gives null, which is an answer.
        const askOutput = async () => ({ output: await rpc.ask(z.unknown(), 'gettxout', id, 0, false) })
        const [found] = await Promise.all([
          ask(false, 'getrawtransaction', id, 1),
          survey.ask({ kind: 'gettxout', isKept: false }, askOutput),
        ])
        // The answer belongs to the block that it names, so that name is compared by itself. Without one, it is from the pool.
        const { blockhash: value } = Object(found)
        const part = { name: `the block of transaction ${id}`, value, height }
        if (value) survey.add('getrawtransaction', `getrawtransaction ["${id}",1]`, part)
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
          return blockhash ? part(`transaction ${id}`, blockhash) : []
        case 'gettxout':
          return part(`output ${form} of transaction ${id}`)
        default:
          return []
      }
    },
  }
}
