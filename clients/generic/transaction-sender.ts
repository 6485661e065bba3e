// Sends one transaction through `exec.submit`, a command or a request, and says what the answer means.

import type { SubmitRequest } from '../../api/client/client-api.ts'
import { fill } from '../../api/client/placeholders.ts'
import { unknownAfter } from '../../api/workload/operations.ts'
import type { SentTransaction, UnsentOrder } from '../../api/workload/wallet.ts'
import { hashSchema } from '../observer/answer.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'
import { ApiRequests, ClientRefusal, type Reply } from './api-requests.ts'
import { commandRunner } from './exec-commands.ts'
import { needsAnswer, wrongExpression } from './expressions.ts'
import { readMappedField } from './mapped-api.ts'

const MAX_RUNNING_COMMANDS = 8
/**
 * A wallet's command starts, decrypts its key and asks for fees before it sends, so it takes longer than one request.
 */
const COMMAND_WITHIN_MS = 10_000
/** With these statuses a server says that it has not acted. Any other error may come after the execution. */
const REFUSING_STATUSES: readonly number[] = [400, 413, 422, 429]
/** An error with these words is not a definite refusal, because some servers give every error the status 400. */
const DOUBTFUL = /time[d ]*out|deadline|cancel|already/i
const POOL_FULL = /pool (is )?full/i

/** Sends one transaction, and never rejects. */
type Send = (variables: Readonly<Record<string, string>>) => Promise<SentTransaction | UnsentOrder>

/** Returns a function that sends one transaction. It takes the values for the placeholders of `exec.submit`. */
export const transactionSender = (parts: ChainApiParts, submit: string[] | SubmitRequest): Send =>
  Array.isArray(submit) ? byCommand(parts, submit) : byRequest(parts, submit)

const unknownSend = (error: unknown): SentTransaction => ({
  kind: 'send',
  ...unknownAfter(error),
  ...(error instanceof ContractError && { isMistake: true }),
})

/**
 * Returns a sender that runs a command. A command that fails may have sent its transaction first, so its failure is
 * never a definite refusal.
 */
function byCommand(parts: ChainApiParts, command: readonly string[]): Send {
  const run = commandRunner(parts, COMMAND_WITHIN_MS)
  let running = 0
  return async variables => {
    if (running >= MAX_RUNNING_COMMANDS)
      return { kind: 'unsent', reason: `${running} commands of \`submit\` still run` }
    running++
    try {
      const printed = (await run(fill(command, variables))).trim()
      const id = hashSchema.safeParse(printed).data
      if (id) return { kind: 'send', outcome: 'ok', id }
      const message = `the command \`submit\` printed no transaction id: ${shownJson(printed)}`
      // A pipeline prints nothing when the client refuses its request.
      throw printed === '' ? new Error(message) : new ContractError(message, 'submit')
    } catch (error) {
      return { ...unknownSend(error), ...(POOL_FULL.test((error as Error).message) && { isPoolFull: true }) }
    } finally {
      running--
    }
  }
}

/** Returns a sender that makes an HTTP request, and reads the id or the refusal from its answer. */
function byRequest({ config }: ChainApiParts, request: SubmitRequest): Send {
  const requests = new ApiRequests(config.client)
  const { id: idText = '$' } = request
  const isIdKnownBefore = !needsAnswer(idText)

  async function readId(variables: Parameters<Send>[0], input?: unknown): Promise<string> {
    const evaluation = { field: 'submit.id', text: idText, input, variables }
    const value = await requests.evaluate(evaluation)
    const id = hashSchema.safeParse(value).data
    if (!id) throw wrongExpression(evaluation, `gave ${shownJson(value)}, not the id of a transaction`)
    return id
  }

  /**
   * Returns the result of a send that was not accepted, or undefined if it was. `failure` is the text of the client's
   * error, and is empty without one.
   */
  async function readRefusal(
    { value: input, status, error }: Reply,
    failure = '',
  ): Promise<SentTransaction | undefined> {
    const holds = async (name: 'refused' | 'full', otherwise: boolean): Promise<boolean> => {
      const field = `submit.${name}`
      const text = request[name]
      return text ? (await requests.evaluate({ field, text, input, variables: { status, error } })) === true : otherwise
    }
    const isPoolFull = await holds('full', POOL_FULL.test(failure))
    const isRefused = await holds('refused', REFUSING_STATUSES.includes(status) && !DOUBTFUL.test(failure))
    if (!failure && !isPoolFull && !isRefused) return undefined
    const reason = failure || `exec.submit: it answered ${shownJson(input)}`
    return { kind: 'send', outcome: isRefused ? 'failed' : 'unknown', reason, ...(isPoolFull && { isPoolFull }) }
  }

  return async variables => {
    let id: string | undefined
    try {
      if (isIdKnownBefore) id = await readId(variables)
      const { reply, message } = await requests.send('submit', request, { variables }).then(
        reply => ({ reply, message: '' }),
        error => (error instanceof ClientRefusal ? error : Promise.reject(error)),
      )
      const refusal = await readRefusal(reply, message)
      if (refusal) return { ...refusal, id }
      id ??= await readId(variables, reply.value)
      if (!request.height) return { kind: 'send', outcome: 'ok', id }
      const evaluation = { field: 'submit.height', text: request.height, input: reply.value, variables }
      const height = readMappedField('height', evaluation, await requests.evaluate(evaluation)) as number | undefined
      return { kind: 'send', outcome: 'ok', id, height }
    } catch (error) {
      return { ...unknownSend(error), id }
    }
  }
}
