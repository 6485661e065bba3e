// Requests to a client's API. With node:http, because `fetch` costs a companion memory and processor time (docs/benchmarks.md).
import { Agent, type IncomingMessage, request } from 'node:http'
import { boundedText } from '../foundation/bounded-text.ts'

/** An idle connection is closed before the client would close it, which could cross a request (CometBFT: after 10 s). */
const IDLE_MS = 4_000
const agent = new Agent({ keepAlive: true, timeout: IDLE_MS })

export interface PostLimits {
  readonly withinMs: number
  readonly maxBytes: number
}

/** The JSON of the answer, whatever its status. @throws Error when it does not come within the limits, or is no JSON */
export async function postJson(url: string, value: unknown, { withinMs, maxBytes }: PostLimits): Promise<unknown> {
  const sent = request(url, { agent, method: 'POST', headers: { 'content-type': 'application/json' } })
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const timer = setTimeout(() => sent.destroy(new Error(`no answer within ${withinMs / 1_000} s`)), withinMs)
  sent.on('error', reject)
  sent.on('response', (body: IncomingMessage) => boundedText({ body }, maxBytes).then(resolve, reject))
  sent.end(JSON.stringify(value))
  return JSON.parse(await promise.finally(() => clearTimeout(timer)))
}
