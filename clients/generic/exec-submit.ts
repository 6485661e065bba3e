// Sends transactions through `exec.submit`, a command or a request.
import type { SubmitRequest } from '../../api/client-api.ts'
import { fill } from '../../api/placeholders.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Submission } from '../../runtime/http/view.ts'
import { hashSchema } from '../observer/answer.ts'
import type { ChainApi, ChainApiParts } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'
import { textLoad } from '../workload/load.ts'
import { ApiRequests } from './api-requests.ts'
import { commandRunner } from './exec-commands.ts'
import { wrongExpression } from './expressions.ts'

/** Sends a text as a transaction, and returns its id. */
type Send = (transaction: string) => Promise<string>

/** Returns the parts of an API that `exec.submit` replaces. */
export function execSubmit(parts: ChainApiParts, api: ChainApi): Pick<ChainApi, 'submit' | 'load' | 'hasOwnNotation'> {
  const { name, client } = parts.config
  const action = client.submit!
  const create = () => submitWith(Array.isArray(action) ? byCommand(parts, action) : byRequest(parts, action))
  // The commands of the load run apart from those of canaries, which a slow one would block.
  return { hasOwnNotation: true, submit: create(), load: load => textLoad(name, load, { ...api, submit: create() }) }
}

const submitWith =
  (send: Send) =>
  async (bytes: Uint8Array): Promise<Submission> => {
    const text = Buffer.from(bytes).toString('utf8')
    if (!/^[\x20-\x7e]+$/.test(text)) return { kind: 'malformed', reason: 'it is not printable text' }
    try {
      return { kind: 'accepted', id: await send(text) }
    } catch (error) {
      if (error instanceof ContractError) throw new HttpError('bad-answer', error.message, error.field)
      return { kind: 'refused', reason: (error as Error).message }
    }
  }

function byCommand(parts: ChainApiParts, command: readonly string[]): Send {
  const run = commandRunner(parts)
  return async transaction => {
    const printed = (await run(fill(command, { transaction }))).trim()
    const id = hashSchema.safeParse(printed)
    if (id.success) return id.data
    const message = `the command \`submit\` printed no transaction id: ${shownJson(printed)}`
    // A pipeline prints nothing when the client refuses its request.
    throw printed === '' ? new Error(message) : new ContractError(message, 'submit')
  }
}

function byRequest({ config }: ChainApiParts, request: SubmitRequest): Send {
  const requests = new ApiRequests(config.client)
  return async transaction => {
    const variables = { transaction }
    const { value: input } = await requests.send('submit', request, { variables })
    const evaluation = { field: 'submit.id', text: request.id ?? '$', input, variables }
    const value = await requests.evaluate(evaluation)
    const id = hashSchema.safeParse(value)
    if (id.success) return id.data
    throw wrongExpression(evaluation, `gave ${shownJson(value)}, not the id of a transaction`)
  }
}
