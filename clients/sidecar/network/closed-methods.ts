// Decides whether a JSON-RPC message, or the URL of a request, may reach a client. *Closed* methods are those that
// applications must not call (api/client/methods.ts). Pure.

import { unescape as decodeUrl } from 'node:querystring'
import { isClosed, type MethodLists } from '../../../api/client/methods.ts'
import { valueAt } from '../../../api/parsing/explain.ts'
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

const closedText = (method: string): string =>
  `the method ${method} is closed to applications; to open it, list it in client.exec.openMethods of the Testnet`

/** Bitcoin Core takes the name of a wallet as a path, and gets parameters by position or by name. */
const namesWalletByPath = (params: unknown): boolean =>
  [[0], ['args', 0], ['wallet_name'], ['filename']].some(path => {
    const name = valueAt(params, path)
    return typeof name === 'string' && /[/\\]|^\.\.$/.test(name)
  })

/** Applications need these methods, which write where the caller wants only if their parameters have a path. */
const hasPath: ReadonlyMap<string, (params: unknown) => boolean> = new Map([
  ['debug_getBadBlocks', params => Object.values(params ?? []).some(value => value !== null)],
  ['createwallet', namesWalletByPath],
  ['loadwallet', namesWalletByPath],
  ['migratewallet', namesWalletByPath],
])

function whyRefused({ method, params }: Call, lists: MethodLists): string | undefined {
  if (isClosed(method, lists)) return closedText(method)
  if (!lists.closedMethods?.length || !hasPath.get(method)?.(params)) return undefined
  return `the method ${method} is closed to applications when it gets a path; call it without one`
}

/**
 * Returns the answer for a request whose URL names a closed method, in its path or in the parameter `method`; undefined
 * for any other. Servers differ in how they read a path, so each of its parts counts, in any case and with
 * any extension.
 */
export function screenUrl(url: string, { closedMethods = [], openMethods = [] }: MethodLists): string | undefined {
  const [path = '', ...query] = url.split('?')
  const parts = decodeUrl(path)
    .split(/[/\\;#?]|[^!-~]/)
    .filter(Boolean)
  const stems = parts.map(part => part.replace(/\.\w*$/, ''))
  const parameters = [...new URLSearchParams(query.join('?').replaceAll(';', '&'))]
  const named = parameters.flatMap(([name, value]) =>
    name.toLowerCase() === 'method' ? value.split(/["#]|[^!-~]/) : [],
  )
  const lower = (names: readonly string[]): string[] => names.map(name => name.toLowerCase())
  const inLowerCase = { closedMethods: lower(closedMethods), openMethods: lower(openMethods) }
  const closed = [...parts, ...stems, parts.join('/'), ...named].find(
    name => name && isClosed(name.toLowerCase(), inLowerCase),
  )
  return closed === undefined ? undefined : JSON.stringify(failure(null, METHOD_NOT_FOUND, closedText(closed)))
}

/** Parsers written in C end a name at a control character. */
const isPlainName = (name: unknown): name is string => typeof name === 'string' && /^[!-~]+$/.test(name)

/** Returns whether no parser can take the message for a call. It is for another API of the port, such as GraphQL. */
const isOtherRequest = (message: unknown): boolean =>
  typeof message === 'object' &&
  message !== null &&
  !Array.isArray(message) &&
  Object.keys(message).every(key => isPlainName(key) && key.toLowerCase() !== 'method')

/** No JSON in any encoding begins with one of these bytes, but the binary requests of Monero's wallets do. */
export const isBinaryBody = ([first = 0]: Uint8Array): boolean => first >= 1 && first <= 8

/**
 * Returns either the text that goes to the client, or the refusal for the caller. A batch with a closed method is
 * refused as a whole. The text is written anew, because parsers disagree about repeated keys and their case.
 */
export function screenCalls(text: string, lists: MethodLists): Screened {
  try {
    const message: unknown = JSON.parse(text, keepNumbers)
    if (isOtherRequest(message)) return { allowed: JSON.stringify(message) }
    const calls = (Array.isArray(message) ? message : [message]).map(({ jsonrpc, id, method, params }: Call) => {
      if (!isPlainName(method)) throw new TypeError('no method')
      return { jsonrpc, id, method, params }
    })
    const written = (parts: readonly object[]): string => JSON.stringify(Array.isArray(message) ? parts : parts[0])
    const why = calls
      .values()
      .map(call => whyRefused(call, lists))
      .find(Boolean)
    if (why === undefined) return { allowed: written(calls) }
    return { refusal: written(calls.map(({ id }) => failure(id, METHOD_NOT_FOUND, why))) }
  } catch {
    return { refusal: JSON.stringify(failure(null, INVALID_REQUEST, 'expected a JSON-RPC request')) }
  }
}
