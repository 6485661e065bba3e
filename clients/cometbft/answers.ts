// Asks a CometBFT node what users would ask about a block, so that a run can compare the answers of all nodes. Source:
// docs.cometbft.com, "RPC".

import { hash as digest } from 'node:crypto'
import { required } from '../../foundation/required.ts'
import {
  type ApiSurvey,
  type BlockSurvey,
  type ComparedPart,
  itemsToAsk,
  withoutFields,
} from '../observer/api-survey.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { callTogether } from '../observer/json-rpc.ts'
import { limits } from './rpc.ts'

interface Result {
  readonly code: number
}
interface StoredBlock {
  readonly block: { readonly header: { readonly height: string }; readonly data: { readonly txs: string[] | null } }
}
interface Summaries {
  readonly last_height: string
  readonly block_metas: readonly unknown[]
}
interface Commit {
  readonly canonical: boolean
  readonly signed_header: { readonly header: unknown }
}
type Params = Partial<Record<'height' | 'minHeight' | 'maxHeight' | 'hash' | 'page' | 'per_page', string>>

const varying = { index: 'each node has its own setting for the attributes of events that it indexes' }

/**
 * Splits a value that has events into two parts. The `index` flags follow the node's own settings, so that part is
 * compared only with the same node's other answers.
 */
function partsWithEvents(name: string, value: object, height: number): ComparedPart[] {
  const indexed = JSON.stringify(value).match(/(?<="index":)(true|false)/g) ?? []
  return [
    { name, value: withoutFields(value, varying), height },
    { name: `the \`index\` of each attribute in ${name}`, value: indexed, height, isPerNode: true },
  ]
}

/**
 * Returns the parts of a transaction's result. The log of a failure is dropped. It may have paths of source files and
 * memory addresses, so ABCI leaves it out of consensus.
 */
const partsOfExecution = (index: number, result: Result, height: number): ComparedPart[] =>
  partsWithEvents(`the result of transaction ${index}`, result.code === 0 ? result : { ...result, log: '' }, height)

/**
 * Returns the survey of a CometBFT node: which requests to send about a block, and which parts of the answers to
 * compare.
 */
export function cometbftAnswers(target: ApiTarget): ApiSurvey {
  return {
    async survey({ hash, height }, survey) {
      const at = { height: String(height) }
      const [stored, , summaries, , commit] = await askCometbftAll(target, survey, true, [
        ['block', at],
        ['block_by_hash', { hash: Buffer.from(hash, 'hex').toBase64() }],
        ['blockchain', { minHeight: at.height, maxHeight: at.height }],
        ['block_results', at],
        ['commit', at],
        ['validators', { ...at, per_page: '100' }],
        ['consensus_params', at],
      ])
      addDecidingFields(survey, height, summaries as Summaries | undefined, commit as Commit | undefined)
      const transactions = itemsToAsk((stored as StoredBlock | undefined)?.block.data.txs ?? [], height)
      const ids = transactions.map(each => digest('sha256', Buffer.from(each, 'base64'), 'base64'))
      await askCometbftAll(
        target,
        survey,
        false,
        ids.map(id => ['tx', { hash: id }]),
      )
    },
    partsOf: ({ method, params }, result) => partsOfResult(method, params as Params, result),
  }
}

/**
 * Compares two fields that `partsOfResult` uses as conditions: it skips a commit that is not canonical, and a list of
 * summaries with a wrong length. A node that got one of them wrong would otherwise escape the comparison. Both fields
 * are settled only once the node has a later block.
 */
function addDecidingFields(survey: BlockSurvey, height: number, summaries?: Summaries, commit?: Commit): void {
  if (!(Number(summaries?.last_height) > height)) return
  const add = (kind: string, name: string, value: unknown) =>
    survey.add(kind, `${kind} at height ${height}`, { name, value, height })
  add('blockchain', 'the number of summaries', summaries?.block_metas?.length)
  if (commit) add('commit', 'whether the commit is canonical', commit.canonical)
}

/** Splits the result of a call into the parts that are compared. Returns none if sound nodes may differ in it. */
function partsOfResult(method: string, params: Params, result: unknown): ComparedPart[] {
  const height = Number(params.height)
  const named = (name: string, value: unknown): ComparedPart[] => (height > 0 ? [{ name, value, height }] : [])
  switch (method) {
    case 'block':
      return named('the block', result)
    case 'block_by_hash':
      return [{ name: 'the block', value: result, height: Number((result as StoredBlock).block.header.height) }]
    case 'blockchain': {
      const { block_metas: newestFirst } = result as Summaries
      const top = Number(params.maxHeight)
      // A node shortens a range to the blocks that it has, and `last_height` may be of a later moment.
      if (newestFirst.length !== top - Number(params.minHeight) + 1) return []
      return newestFirst.map((value, index) => ({ name: 'the summary', value, height: top - index }))
    }
    case 'block_results': {
      const { txs_results: results } = result as { txs_results: Result[] | null }
      if (!(height > 0)) return []
      return [
        ...partsWithEvents('the results', { ...(result as object), txs_results: results?.length ?? 0 }, height),
        ...(results ?? []).flatMap((each, index) => partsOfExecution(index, each, height)),
      ]
    }
    case 'commit': {
      const { canonical, signed_header: signed } = result as Commit
      // Until the next block, each node shows the votes that it has seen itself.
      return [...named('the header', signed.header), ...(canonical ? named('the commit', result) : [])]
    }
    case 'validators':
      return named(`page ${params.page ?? 1} of the validators, ${params.per_page ?? 30} a page`, result)
    case 'consensus_params':
      return named('the consensus parameters', result)
    case 'tx': {
      const { tx_result: executed, ...rest } = result as { tx_result: Result; height: string; index: number }
      const id = Buffer.from(required(params.hash, 'the hash in a request for a transaction'), 'base64')
      const name = `transaction ${id.toHex().toUpperCase()}`
      return [
        { name, value: rest, height: Number(rest.height) },
        ...partsOfExecution(rest.index, executed, Number(rest.height)),
      ]
    }
    default:
      return []
  }
}

/** Sends the calls in one request. Returns their results, and undefined for each error. */
function askCometbftAll(target: ApiTarget, survey: BlockSurvey, isKept: boolean, all: [string, object][]) {
  const calls = all.map(([method, params]) => ({ method, params }))
  const results = callTogether(target, calls, limits)
  return Promise.all(
    calls.map(({ method }, index) =>
      survey.ask({ kind: method, isKept }, () => required(results[index], 'the result of call', index)),
    ),
  )
}
