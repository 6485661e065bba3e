// Sends the request of a check as a sidecar sends those of `exec.api`, and tests the answer.

import { CANNOT_TELL } from '../../api/commands.ts'
import type { UserRequest } from '../../api/user-checks.ts'
import { ApiRequests } from '../generic/api-requests.ts'
import { evaluate } from '../generic/expressions.ts'
import type { ApiClient } from '../observer/api-target.ts'
import { shownJson } from '../observer/json-request.ts'

const refuse = (): Promise<never> => Promise.reject(new Error('`request.expect` cannot send requests; use a `command`'))
const noRequests = { rpc: refuse, get: refuse, post: refuse }

/** Names the fields of a check in an error, which was worded for those of a client. */
const reworded = (error: unknown): string =>
  (error as Error).message.replace(/^exec\./, '').replace(/; (correct the request|write the credentials).*$/s, '')

/**
 * Returns a function that makes one try. It ends like a command, and has no exit code when no answer came in time.
 * `client` is that of the check's node, whose certificates and cookie apply.
 */
export function requestSender(request: UserRequest, url: string, client: ApiClient = {}) {
  const { host, speaks: { tls, cookieFile } = {} } = client
  // A kept connection could be closed by the server just when the next try begins.
  const speaks = { url, tls, cookieFile, headers: { connection: 'close', ...request.headers } }
  const requests = new ApiRequests({ ...(host !== undefined && { host }), speaks })
  let last: { readonly value: unknown } | undefined
  return async (withinMs: number): Promise<{ readonly exitCode?: number; readonly output: string }> => {
    const previous = last
    try {
      last = await requests.send('request', request, { withinMs })
    } catch (error) {
      return { ...((error as Error).name !== 'TimeoutError' && { exitCode: 1 }), output: reworded(error) }
    }
    const [{ expect: text = 'true' }, { value }] = [request, last]
    const variables = { previous: (previous ?? last).value }
    try {
      const result = await evaluate({ field: 'request.expect', text, input: value, variables }, noRequests)
      if (result === true) return { exitCode: 0, output: '' }
      const before = previous && text.includes('$previous') ? `\nthe one before: ${shown(previous.value)}` : ''
      return { exitCode: 1, output: `\`${text}\` gave ${shownJson(result)}\nthe answer: ${shown(value)}${before}` }
    } catch (error) {
      return { exitCode: CANNOT_TELL, output: reworded(error) }
    }
  }
}

/** Two answers must fit into the output that a record keeps. */
const shown = (value: unknown): string => shownJson(value, 1_500)
