// Sends the HTTP requests that a user's file describes for checks, bridges and services. It uses the same code with
// which a sidecar sends the requests of `exec.api`.

import type { ValueRequest } from '../../api/client/user-request.ts'
import { CANNOT_TELL } from '../../api/experiment/commands.ts'
import type { CheckTry, UserRequest } from '../../api/experiment/user-checks.ts'
import { ApiRequests, requestErrorText, type SendOptions } from '../generic/api-requests.ts'
import type { ApiClient } from '../observer/api-target.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'

/** The server to which a request goes. `client` describes the node there, whose certificates and cookie apply. */
export interface CheckedServer {
  /** This is undefined for a node without endpoints, and each request then fails. */
  readonly url: string | undefined
  readonly client?: ApiClient | undefined
}

/** Returns the sender for a server. It keeps no connection, which could be closed just when the next request begins. */
export function requestsTo({ url, client = {} }: CheckedServer, { headers }: ValueRequest): ApiRequests {
  const { host, isSelected, speaks: { tls, cookieFile } = {} } = client
  const speaks = { url, tls, cookieFile, headers: { connection: 'close', ...headers } }
  return new ApiRequests({ ...(host !== undefined && { host }), isSelected, speaks })
}

/**
 * Sends a request, and returns its `value`. `field` names the request in errors.
 * @throws as `ApiRequests.send` does
 */
export async function requestValue(to: CheckedServer, field: string, request: ValueRequest, options: SendOptions = {}) {
  const requests = requestsTo(to, request)
  const { variables = {} } = options
  const { value: input } = await requests.send(field, request, options)
  const text = request.value?.replaceAll('{height}', String(variables.height))
  return text ? await requests.evaluate({ field: `${field}.value`, text, input, variables }, options) : input
}

/**
 * Returns a function that tries a check once. Its result has the form of a command's, and has no exit code after a
 * timeout.
 */
export function requestSender(request: UserRequest, url: string, client?: ApiClient) {
  const { expect: text = 'true' } = request
  let last: { readonly value: unknown } | undefined
  return async (withinMs: number): Promise<Omit<CheckTry, 'from' | 'to'>> => {
    const previous = last
    try {
      const input = await requestValue({ url, client }, 'request', request, { withinMs })
      last = { value: input }
      const variables = { previous: (previous ?? last).value }
      const evaluation = { field: 'request.expect', text, input, variables }
      const result = await requestsTo({ url, client }, request).evaluate(evaluation, { withinMs })
      if (result === true) return { exitCode: 0, output: '' }
      const before = previous && text.includes('$previous') ? `\nthe one before: ${shown(previous.value)}` : ''
      return { exitCode: 1, output: `\`${text}\` gave ${shownJson(result)}\nthe answer: ${shown(input)}${before}` }
    } catch (error) {
      const output = requestErrorText(error)
      if ((error as Error).name === 'TimeoutError') return { output }
      const isOfExpression = error instanceof ContractError && error.field.startsWith('request.')
      return isOfExpression ? { exitCode: CANNOT_TELL, output } : { exitCode: 1, isUnanswered: true, output }
    }
  }
}

/** Shortens an answer, because two of them must fit into the output that a record keeps. */
const shown = (value: unknown): string => shownJson(value, 1_500)
