// Drives a bridge that the user's file describes: a command sends a transfer, and requests or commands list the
// transfers on each chain.

import { z } from 'zod'
import { fillFirst } from '../../api/client/placeholders.ts'
import {
  type BridgeRoute,
  type BridgeSettings,
  type bridgeQueries,
  type ChainVariables,
  MAX_TRANSFER_TEXT,
  MAX_TRANSFERS,
  type Transfer,
} from '../../api/testnet/bridge.ts'
import { findUnknownVariable } from '../../api/testnet/service.ts'
import { parseExactJson, withLargeAsText } from '../../foundation/json/exact-json.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { required } from '../../foundation/required.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { requestErrorText } from '../generic/api-requests.ts'
import { shownJson } from '../observer/json-request.ts'
import { bridgeOutput } from './bridge-output.ts'
import { requestValue } from './user-requests.ts'

type Field = (typeof bridgeQueries)[number]

const amount = z
  .union([z.int().min(0), z.string().regex(/^(\d{1,100}|0x[\da-f]{1,64})$/i)])
  .transform(it => String(BigInt(it)))
const id = z.union([z.int(), z.string().min(1).max(MAX_TRANSFER_TEXT)]).transform(String)
/** JSONata gives nothing for an empty list, and the item for a list of one. */
const list = z.preprocess(
  value => [value ?? []].flat(),
  z.array(z.object({ id, amount: amount.default('') })).max(MAX_TRANSFERS),
)
const LIST = `a list of at most ${MAX_TRANSFERS} objects with an \`id\`, and optionally a whole \`amount\``

/** Returns the route for the single direction that such a bridge has. */
export function describedRoute(bridge: BridgeSettings & Pick<BridgeRoute, 'from' | 'to'>, exec: Exec): BridgeRoute {
  /** Fills the placeholders in the settings of `field`. @throws Error for a variable that the chain does not have */
  function filled<Fields>(field: string, fields: Fields, variables: ChainVariables): Fields {
    const unknown = findUnknownVariable(fields, variables)
    if (!unknown) return fillFirst(fields, variables)
    throw new Error(
      `\`${field}\` contains {${unknown}}, which ${suggest`env ${variables.TRELLIS_TESTNET ?? []}`} does not have`,
    )
  }
  /** Runs the command or sends the request of `field`, and returns the answer. */
  async function ask(field: Field, variables: ChainVariables, signal: AbortSignal): Promise<unknown> {
    const { command, ...request } = filled(field, required(bridge[field], "the bridge's field", field), variables)
    if (command) {
      const output = (await bridgeOutput(exec, command, variables, signal)).trim()
      return tryParseJson(output || '[]', parseExactJson) ?? output
    }
    const url = variables.TRELLIS_RPC_URL
    if (!url) throw new Error(`\`${field}\` is a request, and ${variables.TRELLIS_TESTNET} has no endpoint \`rpc\``)
    return await requestValue({ url }, field, request).catch(error =>
      Promise.reject(new Error(requestErrorText(error))),
    )
  }
  return {
    from: bridge.from,
    to: bridge.to,
    hasTotals: bridge.locked !== undefined,
    async send({ amount }, { source, signal }) {
      const variables = { ...source, TRELLIS_AMOUNT: String(amount) }
      await bridgeOutput(
        exec,
        filled('send', required(bridge.send, "the bridge's field `send`").command, variables),
        variables,
        signal,
      )
    },
    async read({ source, destination, signal }) {
      /** Returns the parsed answer for `field`. @throws Error if the answer does not fit the schema */
      async function answerOf<Value>(
        field: Field,
        schema: z.ZodType<Value>,
        variables: ChainVariables,
      ): Promise<Value> {
        const answer = bridge[field] && (await ask(field, variables, signal))
        const parsed = schema.safeParse(withLargeAsText(answer))
        if (parsed.success) return parsed.data
        throw new Error(
          `\`${field}\` must give ${(schema as unknown) === list ? LIST : 'a whole number'}, but gave ${shownJson(answer)}`,
        )
      }
      // The payments are read first, so that the transfer of each is in the list that is read after them.
      const payments = {
        arrived: await answerOf('arrived', list, destination),
        refunded: await answerOf('refunded', list, source),
      }
      const transfers = new Map<string, Transfer>()
      for (const { id, amount } of await answerOf('sent', list, source)) {
        if (transfers.has(id)) throw new Error(`\`sent\` lists the id ${id} twice; give each transfer its own`)
        transfers.set(id, { id, sent: amount, arrived: [], refunded: [] })
      }
      for (const field of ['arrived', 'refunded'] as const)
        for (const { id, amount } of payments[field])
          transfers.getOrInsert(id, { id, arrived: [], refunded: [] })[field].push(amount)
      // `issued` is read first for the same reason: the coins behind it were locked before they were issued.
      const totals = bridge.locked && {
        issued: await answerOf('issued', amount, destination),
        locked: await answerOf('locked', amount, source),
      }
      return { transfers: [...transfers.values()], ...(totals && { totals }) }
    },
  }
}
