// Reads what a CometBFT node and its application made of a block.

import { z } from 'zod'
import type { ExecutedBlock, ExecutedRequest } from '../../api/observing/executed-block.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { executedFields, type NamedValue } from '../observer/executed-fields.ts'
import { askCometbft, type CometbftTxResult } from './rpc.ts'
import { cometbftTransactionId } from './transactions.ts'

const attributeSchema = z.object({ key: z.string(), value: z.string().nullish() })
const eventsSchema = z.array(z.object({ type: z.string(), attributes: z.array(attributeSchema).nullish() })).nullish()

/** Returns the requested block with its results, or an empty list if the application has not executed it yet. */
export async function readExecuted(target: ApiTarget, request: ExecutedRequest): Promise<ExecutedBlock[]> {
  const { last_block_height: last = 0, last_block_app_hash: lastRoot } = (await askCometbft(target, 'abci_info'))
    .response
  const { height = last } = request
  if (height === 0 || height > last) return []
  const at = { height: String(height) }
  const [{ block_id, block }, results, next] = await Promise.all([
    askCometbft(target, 'block', at),
    // A node may be set up to discard the results.
    askCometbft(target, 'block_results', at).catch(() => undefined),
    // A header has the state root after the block before it. The root in the next header must be this node's own,
    // because the node would have refused that block otherwise.
    height < last ? askCometbft(target, 'block', { height: String(height + 1) }) : undefined,
  ])
  const root = next ? next.block.header.app_hash : lastRoot?.toString('hex')
  const executed = { hash: block_id.hash, height, root }
  if (!results) return [executed]
  const ids = (block.data.txs ?? []).map(cometbftTransactionId)
  const transactions = (results.txs_results ?? []).map((result, index) => ({
    id: ids[index] ?? '',
    fields: executedFields(valuesOfResult(result)),
  }))
  const { begin_block_events: begin, finalize_block_events: finalize, end_block_events: end } = results
  return [{ ...executed, transactions, fields: executedFields(valuesOfEvents(begin, finalize, end)) }]
}

/**
 * Returns the values of a result without its log, which may contain paths and memory addresses and is no part of
 * consensus.
 */
const valuesOfResult = (result: CometbftTxResult): NamedValue[] => [
  ['`code`', String(result.code)],
  ['`codespace`', result.codespace ?? ''],
  ['`data`', result.data ?? ''],
  ['`gas_used`', result.gas_used ?? '0'],
  ['`gas_wanted`', result.gas_wanted ?? '0'],
  ...valuesOfEvents(result.events),
]

function valuesOfEvents(...lists: unknown[]): NamedValue[] {
  const events = lists.flatMap(list => eventsSchema.parse(list) ?? [])
  return events.flatMap(({ type, attributes }, index): NamedValue[] => {
    const byKey = Map.groupBy(attributes ?? [], ({ key }) => key)
    const values = [...byKey].map(
      ([key, same]): NamedValue => [
        `the attribute \`${key}\` of event ${index} (\`${type}\`)`,
        same.map(({ value }) => value ?? '').join(', '),
      ],
    )
    return [[`event ${index}`, `${type}(${[...byKey.keys()].join(', ')})`], ...values]
  })
}
