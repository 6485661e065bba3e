// Sends HTTP requests to a client's API. The observer, the wallet and the wallet's sends each have their own pool of
// connections.

import { AsyncLocalStorage } from 'node:async_hooks'
import { tryParseJson } from '../../foundation/json/json.ts'
import { agentsByProtocol, requestText } from '../../foundation/net/http-request.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import type { RpcCall } from './api-survey.ts'
import { type ApiClient, type ApiTarget, apiTargetOf, readCredentials } from './api-target.ts'
import type { ClientTime } from './client-times.ts'
import { ContractError } from './contract-error.ts'

/**
 * An idle connection is closed before the client would close it, because that could collide with a request. CometBFT
 * closes one after 10 s.
 */
const IDLE_MS = 4_000
/** Each of the three pools has at most this many connections. Further requests wait. */
const MAX_CONNECTIONS = 8
const pooling = { keepAlive: true, maxSockets: MAX_CONNECTIONS, timeout: IDLE_MS }
const observerAgents = agentsByProtocol(pooling)
const walletAgents = agentsByProtocol(pooling)
const sendAgents = agentsByProtocol(pooling)
const chosenAgents = new AsyncLocalStorage<typeof walletAgents>()
const agentFor = (url: string) => (chosenAgents.getStore() ?? observerAgents)(url)
const MAX_SHOWN_CHARS = 300

export interface JsonRequestOptions {
  readonly withinMs: number
  readonly maxBytes: number
}

/** Runs `work` so that its requests use other connections than those on which the verdict's samples depend. */
export const onWalletConnections = async <T>(work: () => Promise<T>): Promise<T> =>
  await chosenAgents.run(walletAgents, work)

/**
 * Runs `work` on connections of its own. Sends may wait for a block, and must not keep the wallet's queries waiting.
 */
export const onSendConnections = async <T>(work: () => Promise<T>): Promise<T> =>
  await chosenAgents.run(sendAgents, work)

/** Counts the connections that these requests have open to a client. */
export function countConnections(url: string, host: string, ports: readonly number[]): number {
  const pools = [observerAgents(url), walletAgents(url), sendAgents(url)].flatMap(({ sockets, freeSockets }) => [
    sockets,
    freeSockets,
  ])
  const all = pools.flatMap(pool => Object.values(pool).flat())
  return all.filter(socket => socket?.remoteAddress === host && ports.some(port => port === socket.remotePort)).length
}

/** Returns the beginning of a value's JSON, for a message. */
export const shownJson = (value: unknown, maxChars = MAX_SHOWN_CHARS): string =>
  truncated(JSON.stringify(value) ?? 'nothing', maxChars)

/**
 * Posts a JSON value, and returns the JSON of the answer, whatever its status.
 * @throws Error when the answer does not come within the limits, or is no JSON
 */
export async function postJson(target: ApiTarget, value: unknown, limits: JsonRequestOptions): Promise<unknown> {
  const calls = [value].flat() as (RpcCall & { readonly id: unknown })[]
  const listeners = new Map(calls.map(call => [call.id, target.onCall?.(call)]))
  const json = await exchangeJson(target, JSON.stringify(value), limits)
  for (const { id, result } of [json].flat().map(Object)) listeners.get(id)?.(result)
  return json
}

/** Works like `postJson`, but sends a GET request. */
export const getJson = (target: ApiTarget, limits: JsonRequestOptions): Promise<unknown> =>
  exchangeJson(target, undefined, limits)

async function exchangeJson(target: ApiTarget, body: string | undefined, limits: JsonRequestOptions): Promise<unknown> {
  const { status, text } = await exchangeText(target, body, limits)
  const json = tryParseJson(text)
  // Bitcoin Core gives the status 404 to the error for an unknown method, and a REST API gives it to an unknown block.
  const isAnswer = json !== undefined && (body === undefined || Object(json).error?.code < 0)
  // A client may answer 404 until it has loaded its chain, so this does not prove a wrong URL, and is no ContractError.
  if (status === 404 && !isAnswer)
    throw new Error(
      `it answered HTTP 404 ${shownJson(text)}; unless it is still starting, write the path in \`api.url\``,
    )
  if (status === 429) throw new Error(`it answered HTTP 429 ${shownJson(text)}`)
  if (json === undefined) throw new Error(`it answered HTTP ${status} without JSON: ${shownJson(text)}`)
  return json
}

/**
 * Sends a POST request, or without a body a GET request.
 * @throws ContractError when the client refuses the credentials
 */
export async function exchangeText(target: ApiTarget, body: string | undefined, limits: JsonRequestOptions) {
  const answer = await send(target, body === undefined ? 'GET' : 'POST', body, limits)
  if (answer.status !== 401 && answer.status !== 403) return answer
  const problem = `it answered HTTP ${answer.status} ${shownJson(answer.text)}`
  // With a cookie file this may pass, so it is no ContractError. A killed client leaves its old cookie behind, and the
  // next one may replace that only after it has begun to listen.
  if (target.cookieFile) throw new Error(`${problem} to the credentials in \`api.cookieFile\``)
  const fix =
    'write the credentials in its URL, as in http://user:password@HOST, or set `api.headers` or `api.cookieFile`'
  throw new ContractError(`${problem}; ${fix}`, 'api.url')
}

/** These are the fixes for errors of TLS, by their codes. */
const tlsFixes = [
  [/ALTNAME/, 'write a name of its certificate in `api.tls.serverName`'],
  [/ALERT_(\w*CERTIFICATE|UNKNOWN_CA)/, 'name a certificate that it accepts in `api.tls.cert` and `api.tls.key`'],
  [/CERT|LEAF_SIGNATURE/, 'name the issuer of its certificate in `api.tls.ca`, or write `api.tls.verify: false`'],
] as const

async function send(target: ApiTarget, method: string, body: string | undefined, limits: JsonRequestOptions) {
  const { headers: own, tls } = readCredentials(target)
  const headers = { accept: 'application/json', ...(body && { 'content-type': 'application/json' }), ...own }
  try {
    return await requestText(target.url, { ...limits, agent: agentFor(target.url), method, headers, tls, body })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    const [, fix] = tlsFixes.find(([pattern]) => pattern.test(String(code))) ?? []
    throw fix ? new Error(`TLS failed with ${code}; ${fix}`) : error
  }
}

/** Returns the time in the Date header of the client's HTTP server. @throws Error when it does not answer */
export async function askDateHeader(client: ApiClient): Promise<ClientTime | undefined> {
  const from = Date.now()
  const target = apiTargetOf(client)
  // Some servers send a body with the answer to HEAD, which would spoil the next answer on that connection.
  const root = { ...target, url: new URL(target.url).origin, headers: { connection: 'close' } }
  const { headers } = await send(root, 'HEAD', undefined, { withinMs: 3_000, maxBytes: 0 })
  const time = Date.parse(headers.date ?? '')
  return Number.isNaN(time) ? undefined : { time, stepMs: 1_000, from, to: Date.now() }
}
