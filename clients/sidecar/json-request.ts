// Requests to a client's API.
import { Agent } from 'node:http'
import { requestText } from '../../foundation/http-request.ts'

/** An idle connection is closed before the client would close it, which could cross a request (CometBFT: after 10 s). */
const IDLE_MS = 4_000
/** Further requests wait: Bitcoin Core refuses them when more than 16 are open. */
const MAX_CONNECTIONS = 12
const agent = new Agent({ keepAlive: true, maxSockets: MAX_CONNECTIONS, timeout: IDLE_MS })

export interface JsonRequestOptions {
  /** The value of that header. */
  readonly authorization?: string
  readonly withinMs: number
  readonly maxBytes: number
}

/** The JSON of the answer, whatever its status. @throws Error when it does not come within the limits, or is no JSON */
export const postJson = (url: string, value: unknown, limits: JsonRequestOptions): Promise<unknown> =>
  exchange(url, JSON.stringify(value), limits)

/** Works like `postJson`, but sends a GET request. */
export const getJson = (url: string, limits: JsonRequestOptions): Promise<unknown> => exchange(url, undefined, limits)

async function exchange(
  url: string,
  body: string | undefined,
  { authorization, ...limits }: JsonRequestOptions,
): Promise<unknown> {
  const headers = {
    accept: 'application/json',
    ...(body && { 'content-type': 'application/json' }),
    ...(authorization && { authorization }),
  }
  const method = body === undefined ? 'GET' : 'POST'
  return JSON.parse((await requestText(url, { agent, method, headers, body, ...limits })).text)
}
