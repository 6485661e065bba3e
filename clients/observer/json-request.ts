// Requests to a client's API.

import { agentsByProtocol, requestText } from '../../foundation/http-request.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { ownTimeLapse, workLimitMs } from '../../foundation/time-lapse.ts'
import { truncated } from '../../foundation/truncated.ts'
import type { ClientTime } from './client-times.ts'
import { ContractError } from './contract-error.ts'
import type { ObservedClient } from './observed-node.ts'

/** An idle connection is closed before the client would close it, which could cross a request (CometBFT: after 10 s). */
const IDLE_MS = 4_000
/** Further requests wait: Bitcoin Core refuses them when more than 16 are open. */
const MAX_CONNECTIONS = 12
// The client counts that time in its time lapse, and a socket in true time.
const agentFor = agentsByProtocol({
  keepAlive: true,
  maxSockets: MAX_CONNECTIONS,
  timeout: IDLE_MS / (ownTimeLapse?.factor ?? 1),
})
const MAX_SHOWN_CHARS = 300

export interface JsonRequestOptions {
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly withinMs: number
  readonly maxBytes: number
}

export type ApiClient = Pick<ObservedClient, 'host' | 'api' | 'speaks' | 'pathPrefix'>

/** Returns the URL of the client's API, which may contain a user and a password, and the headers of its requests. */
export const apiTargetOf = ({ host, api, speaks }: ApiClient) => ({
  url: speaks?.url ?? `http://${host}:${api}`,
  headers: speaks?.headers,
})

/** Returns a value as the beginning of its JSON. */
export const shownJson = (value: unknown, maxChars = MAX_SHOWN_CHARS): string =>
  truncated(JSON.stringify(value) ?? 'nothing', maxChars)

/** The JSON of the answer, whatever its status. @throws Error when it does not come within the limits, or is no JSON */
export const postJson = (url: string, value: unknown, limits: JsonRequestOptions): Promise<unknown> =>
  exchangeJson(url, JSON.stringify(value), limits)

/** Works like `postJson`, but sends a GET request. */
export const getJson = (url: string, limits: JsonRequestOptions): Promise<unknown> =>
  exchangeJson(url, undefined, limits)

async function exchangeJson(url: string, body: string | undefined, limits: JsonRequestOptions): Promise<unknown> {
  const { status, text } = await exchangeText(url, body, limits)
  const json = tryParseJson(text)
  if (json !== undefined) return json
  const problem = `it answered HTTP ${status} without JSON: ${shownJson(text)}`
  throw status === 404 ? new ContractError(`${problem}; write the path in \`api.url\``, 'api.url') : new Error(problem)
}

/** Sends a POST request, or without a body a GET request. @throws ContractError when the client refuses the credentials */
export async function exchangeText(url: string, body: string | undefined, options: JsonRequestOptions) {
  const headers = {
    accept: 'application/json',
    ...(body && { 'content-type': 'application/json' }),
    ...options.headers,
  }
  const answer = await requestText(url, {
    ...options,
    agent: agentFor(url),
    method: body === undefined ? 'GET' : 'POST',
    headers,
    body,
  })
  if (answer.status !== 401 && answer.status !== 403) return answer
  const fix =
    "write the credentials in `api.url` or the node's `url`, as in http://user:password@HOST, or in `api.headers`"
  throw new ContractError(`it answered HTTP ${answer.status} ${shownJson(answer.text)}; ${fix}`, 'api.url')
}

/** Returns the time in the Date header of the client's HTTP server. @throws Error when it does not answer */
export async function askDateHeader(client: ApiClient): Promise<ClientTime | undefined> {
  const from = Date.now()
  const { origin } = new URL(apiTargetOf(client).url)
  const { headers } = await requestText(origin, { method: 'HEAD', withinMs: workLimitMs(3_000), maxBytes: 0 })
  const time = Date.parse(headers.date ?? '')
  return Number.isNaN(time) ? undefined : { time, stepMs: 1_000, from, to: Date.now() }
}
