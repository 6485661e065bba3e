// Sends the requests that a testnet's file describes (docs/guides/json-apis.md).
import { type ApiRequest, isExpression, mappedUrl } from '../../api/client/client-api.ts'
import { fill } from '../../api/client/placeholders.ts'
import { parseExactJson, rawJSON } from '../../foundation/json/exact-json.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { typedDigits } from '../../foundation/json/typed-number.ts'
import { type ApiClient, type ApiTarget, apiTargetOf } from '../observer/api-target.ts'
import { ContractError } from '../observer/contract-error.ts'
import { exchangeText, shownJson } from '../observer/json-request.ts'
import { METHOD_NOT_FOUND } from '../observer/json-rpc.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import { type Evaluation, evaluate, type RequestFunctions, type Variables, wrongExpression } from './expressions.ts'

const MAX_ANSWER_BYTES = 16 * 1_024 * 1_024
const NOT_FOUND = 404
/** These HTTP statuses and JSON-RPC codes say that the request is wrong, so a retry would not help. */
const WRONG_STATUSES: readonly number[] = [NOT_FOUND, 405, 415]
const WRONG_CALLS: readonly unknown[] = [-32600, METHOD_NOT_FOUND, -32602]

/** The client has answered with an error. */
export class ClientRefusal extends Error {
  readonly reply: Reply

  constructor(message: string, reply: Reply) {
    super(message)
    this.reply = reply
  }
}
/** The client has answered that it has no such block, transaction or key. */
export class AbsentItem extends Error {}

export interface Reply {
  /** This is what was sent, so that a user can repeat it: the method or the path, and the parameters or the body. */
  readonly request: string
  /** The body, or the `result` of a call. */
  readonly value: unknown
  readonly status: number
  /** The error of a call, or null. */
  readonly error: unknown
  /** The `Date` header. */
  readonly date: string | undefined
}

export interface SendOptions {
  readonly variables?: Variables
  readonly withinMs?: number
  /**
   * This is set if the requested item may be missing. `absent` is the file's expression that tests for that, if it has
   * one. It also applies to the requests that expressions send.
   */
  readonly missing?: { readonly absent: string | undefined }
}

export class ApiRequests {
  readonly #target: ApiTarget
  readonly #pathPrefix: string
  readonly #aheadMs: ApiClient['aheadMs']
  readonly #notReady: string | undefined

  /**
   * `notReady` is the expression that tests every answer. By default that is the file's `api.notReady`, but not for a
   * standard API. There the expression is written for the status request alone, whose caller passes it in.
   */
  constructor(client: ApiClient, notReady = client.speaks?.standard ? undefined : client.speaks?.notReady) {
    this.#target = apiTargetOf(client)
    this.#pathPrefix = client.pathPrefix ?? ''
    this.#notReady = notReady
    this.#aheadMs = client.aheadMs
  }

  /**
   * Sends the request at `field`, a path below `exec`.
   * @throws ContractError for a mistake in the file, ClientRefusal, AbsentItem, or Error when the client is silent or
   * not ready
   */
  async send(field: string, request: ApiRequest, options: SendOptions = {}): Promise<Reply> {
    const { variables = {} } = options
    const resolve = async (value: unknown, at: string, encode: (text: string) => string = String): Promise<unknown> => {
      if (isExpression(value)) {
        const evaluation = { field: at, text: value, variables }
        const result = await evaluate(evaluation, this.#functions(field, options), this.#aheadMs?.())
        if (result === undefined) throw wrongExpression(evaluation, 'gave nothing')
        return result
      }
      const digits = typedDigits(value)
      if (digits !== undefined) return rawJSON(digits)
      if (typeof value === 'string')
        return fill(value, name => (Object.hasOwn(variables, name) ? encode(String(variables[name])) : undefined))
      if (typeof value !== 'object' || value === null) return value
      const entries = await Promise.all(
        Object.entries(value).map(async ([name, each]) => [name, await resolve(each, `${at}.${name}`)] as const),
      )
      return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries)
    }
    const resolved: Record<string, unknown> = { rpc: request.rpc }
    for (const name of ['get', 'post'] as const)
      resolved[name] = await resolve(request[name], `${field}.${name}`, encodeURIComponent)
    for (const name of ['params', 'body'] as const) resolved[name] = await resolve(request[name], `${field}.${name}`)
    return await this.#exchange(field, resolved, options)
  }

  /** Returns the value of an expression, which may send requests. */
  evaluate(evaluation: Evaluation, options: SendOptions = {}): Promise<unknown> {
    return evaluate(evaluation, this.#functions(evaluation.field, options), this.#aheadMs?.())
  }

  /** Returns the functions `$rpc`, `$get` and `$post` with which an expression sends requests. */
  #functions(field: string, options: SendOptions): RequestFunctions {
    const ask = async (request: ApiRequest) => (await this.#exchange(field, request, options)).value
    return {
      rpc: (rpc, params) => ask({ rpc, params }),
      get: get => ask({ get }),
      post: (post, body) => ask({ post, body }),
    }
  }

  /**
   * Sends a request whose placeholders and expressions are resolved, and checks the answer. It throws as `send` does.
   */
  async #exchange(field: string, request: ApiRequest, options: SendOptions): Promise<Reply> {
    const { rpc, params, get, post, body = {} } = request
    const { missing, variables, withinMs = QUERY_WITHIN_MS } = options
    const url = mappedUrl(this.#target.url, this.#pathPrefix, get ?? post ?? '')
    const sent = rpc === undefined ? body : { jsonrpc: '2.0', id: 1, method: rpc, params }
    const payload = typeof sent === 'string' ? sent : JSON.stringify(sent)
    const text = get === undefined ? payload : undefined
    const answer = await exchangeText({ ...this.#target, url }, text, { withinMs, maxBytes: MAX_ANSWER_BYTES })
    const { status } = answer
    const json = tryParseJson(answer.text, parseExactJson)
    const whole = json === undefined ? answer.text.trim() : json
    const { result, error = null } = rpc === undefined ? {} : (Object(whole) as { result?: unknown; error?: unknown })
    const value = rpc === undefined ? whole : result
    const hasFailed = error !== null || status >= 300
    const label = rpc ?? (get === undefined ? `POST ${post}` : `GET ${get}`)
    const answered = () => `${label} answered ${status >= 300 ? `HTTP ${status} ` : ''}${shownJson(error ?? whole)}`
    const holds = async (at: string, test: string): Promise<boolean> =>
      (await evaluate(
        { field: at, text: test, input: value, variables: { ...variables, status, error } },
        noRequests,
      )) === true

    if (this.#notReady && (await holds('api.notReady', this.#notReady))) throw new Error(`not ready: ${answered()}`)
    if (missing) {
      const { absent } = missing
      const looksAbsent = hasFailed ? status === NOT_FOUND : value === null
      const isAbsent = absent ? await holds(`${field}.absent`, absent) : looksAbsent
      if (isAbsent) throw new AbsentItem(answered())
    }
    // A client may answer 404 until it has loaded its chain. So for the head a 404 does not prove a mistake in the
    // file, and is no ContractError.
    if (status === NOT_FOUND && field === 'api.head' && !WRONG_CALLS.includes(Object(error).code))
      throw new Error(`exec.${field}: ${answered()}; unless it is still starting, correct the request, or \`api.url\``)
    const isNoCall = !hasFailed && value === undefined
    if (isNoCall || WRONG_STATUSES.includes(status) || WRONG_CALLS.includes(Object(error).code))
      throw new ContractError(`exec.${field}: ${answered()}; correct the request, or \`api.url\``, field)
    const carried = rpc === undefined ? text : JSON.stringify(params)
    const repeatable = carried === undefined ? label : `${label} ${carried}`
    const reply = { request: repeatable, value, status, error, date: answer.headers.date }
    if (hasFailed) throw new ClientRefusal(`exec.${field}: ${answered()}`, reply)
    return reply
  }
}

/** Returns the message of an error without its advice on the fields of a client. */
export const requestErrorText = (error: unknown): string =>
  (error as Error).message.replace(/^exec\./, '').replace(/; (correct the request|write the credentials).*$/s, '')

/**
 * An expression that tests answers must not send requests, because their answers would have to be tested again, without
 * end.
 */
const refuse = async (): Promise<never> => {
  throw new ContractError('`notReady` and `absent` cannot send requests', 'api')
}
const noRequests: RequestFunctions = { rpc: refuse, get: refuse, post: refuse }
