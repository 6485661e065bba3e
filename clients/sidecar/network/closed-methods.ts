// Decides whether a JSON-RPC message, or the URL of a request, may reach a client. *Closed* methods are administrative
// ones that other pods must not call. Pure.

import { unescape as decodeUrl } from 'node:querystring'
import { rawJSON } from '../../../foundation/json/exact-json.ts'
import { required } from '../../../foundation/required.ts'

export type Screened =
  | { readonly allowed: string; readonly refusal?: undefined }
  | { readonly allowed?: undefined; readonly refusal: string }

/** These are error codes of JSON-RPC 2.0. */
const INVALID_REQUEST = -32_600
const METHOD_NOT_FOUND = -32_601

/** Keeps the digits of each number, because an amount may have more than a double keeps. */
const keepNumbers = (_: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number' ? rawJSON(required(context?.source, 'the source text of a number')) : value

interface Call {
  readonly jsonrpc?: unknown
  readonly id?: unknown
  readonly method: string
  readonly params?: unknown
}

const failure = (id: unknown, code: number, message: string) => ({
  jsonrpc: '2.0',
  id: id ?? null,
  error: { code, message },
})

const closedFailure = (id: unknown, method: string) =>
  failure(
    id,
    METHOD_NOT_FOUND,
    `the method ${method} is closed to other pods (client.exec.closedMethods of the Testnet)`,
  )

const isClosed = (method: string, closedMethods: readonly string[]): boolean =>
  closedMethods.some(name => (name.endsWith('*') ? method.startsWith(name.slice(0, -1)) : method === name))

/**
 * Returns the answer for a request whose URL names a closed method, in its path or in the parameter `method`; undefined
 * for any other. Servers differ in how they read a path, so each of its parts counts, in any case and with
 * any extension.
 */
export function screenUrl(url: string, closedMethods: readonly string[]): string | undefined {
  const [path = '', ...query] = url.split('?')
  const parts = decodeUrl(path)
    .split(/[/\\;#?]|[^!-~]/)
    .filter(Boolean)
  const stems = parts.map(part => part.replace(/\.\w*$/, ''))
  const parameters = [...new URLSearchParams(query.join('?').replaceAll(';', '&'))]
  const named = parameters.flatMap(([name, value]) =>
    name.toLowerCase() === 'method' ? value.split(/["#]|[^!-~]/) : [],
  )
  const inLowerCase = closedMethods.map(name => name.toLowerCase())
  const closed = [...parts, ...stems, parts.join('/'), ...named].find(name => isClosed(name.toLowerCase(), inLowerCase))
  return closed === undefined ? undefined : JSON.stringify(closedFailure(null, closed))
}

/**
 * Returns either the text that goes to the client, or the refusal for the caller. `closedMethods` are names, or
 * prefixes that end with `*`. A batch with a closed method is refused as a whole. The text is written anew, because
 * parsers disagree about repeated keys and their case.
 */
export function screenCalls(text: string, closedMethods: readonly string[]): Screened {
  try {
    const message: unknown = JSON.parse(text, keepNumbers)
    const calls = (Array.isArray(message) ? message : [message]).map(({ jsonrpc, id, method, params }: Call) => {
      // Parsers written in C end a name at a control character.
      if (typeof method !== 'string' || !/^[!-~]+$/.test(method)) throw new TypeError('no method')
      return { jsonrpc, id, method, params }
    })
    const written = (parts: readonly object[]): string => JSON.stringify(Array.isArray(message) ? parts : parts[0])
    const closed = calls.find(({ method }) => isClosed(method, closedMethods))
    if (!closed) return { allowed: written(calls) }
    return { refusal: written(calls.map(({ id }) => closedFailure(id, closed.method))) }
  } catch {
    return { refusal: JSON.stringify(failure(null, INVALID_REQUEST, 'expected a JSON-RPC request')) }
  }
}
