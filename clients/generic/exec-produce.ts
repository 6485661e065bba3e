// Asks a client that makes no blocks by itself to make one, through the command or the request in the Testnet's
// `exec.produce`.

import type { ProduceRequest } from '../../api/client/client-api.ts'
import { fill } from '../../api/client/placeholders.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { hashSchema } from '../observer/answer.ts'
import type { ChainApi, ChainApiParts } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'
import { ApiRequests, ClientRefusal } from './api-requests.ts'
import { commandRunner } from './exec-commands.ts'
import { wrongExpression } from './expressions.ts'

/** The limit is long because Monero takes seconds of CPU time for its first block. */
const PRODUCE_WITHIN_MS = 30_000

type Produce = NonNullable<ChainApi['produce']>

/** Returns the function that calls `exec.produce`. */
export function execProduce(parts: ChainApiParts): Produce {
  const action = required(parts.config.client.produce, '`exec.produce`')
  return Array.isArray(action) ? byCommand(parts, action) : byRequest(parts, action)
}

/**
 * Returns the hash in a value that is a hash, or a list that ends with one. A word such as `ok` passes as a hash too,
 * which does no harm, because it matches no block.
 */
const hashIn = (value: unknown): string | undefined => hashSchema.safeParse([value].flat().at(-1)).data

/**
 * Returns the values of `{height}` and `{mark}`. A *mark* is the producer's key followed by the time, in the hex form
 * that clients/bitcoin/preset/blocks.ts reads in a coinbase.
 */
const variablesOf = ({ height, producer, madeAt }: Parameters<Produce>[0]) => ({
  height,
  mark: `${producer}${madeAt.toString(16).padStart(16, '0')}`,
})

function byCommand(parts: ChainApiParts, command: readonly string[]): Produce {
  const run = commandRunner(parts, PRODUCE_WITHIN_MS)
  return async block => {
    const { height, mark } = variablesOf(block)
    const printed = await run(fill(command, { height: String(height), mark })).catch(({ message }: Error) => {
      throw new ContractError(`exec.produce: ${message}`, 'produce')
    })
    return hashIn(/^\s*["[]/.test(printed) ? tryParseJson(printed) : printed.trim())
  }
}

function byRequest({ config }: ChainApiParts, request: ProduceRequest): Produce {
  const requests = new ApiRequests(config.client)

  const produce: Produce = async block => {
    const variables = variablesOf(block)
    if (request.when !== undefined) {
      const evaluation = { field: 'produce.when', text: request.when, variables }
      const isDue = await requests.evaluate(evaluation)
      if (typeof isDue !== 'boolean') throw wrongExpression(evaluation, `gave ${shownJson(isDue)}, not true or false`)
      if (!isDue) return null
    }
    const { value: input } = await requests.send('produce', request, { variables, withinMs: PRODUCE_WITHIN_MS })
    if (request.hash === undefined) return hashIn(input)
    const evaluation = { field: 'produce.hash', text: request.hash, input, variables }
    const value = await requests.evaluate(evaluation)
    const hash = hashIn(value)
    if (hash === undefined) throw wrongExpression(evaluation, `gave ${shownJson(value)}, not the hash of a block`)
    return hash
  }

  return block =>
    produce(block).catch(error => {
      throw error instanceof ClientRefusal ? new ContractError(error.message, 'produce') : error
    })
}
