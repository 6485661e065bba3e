// Evaluates the JSONata expressions of a testnet's file, within bounds (docs/guides/json-apis.md).
import { createHash } from 'node:crypto'
import type { Expression } from 'jsonata'
import { isLargeInteger, type LargeInteger, parseExactJson } from '../../foundation/json/exact-json.ts'
import { type SyntaxNode, syntaxNodesOf } from '../../foundation/json/jsonata-syntax.ts'
import { loadJsonata } from '../../foundation/json/load-jsonata.cjs'
import { truncated } from '../../foundation/text/truncated.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'
import { registerExactFunctions } from './exact-arithmetic.ts'
import { type ExpressionError, explainExpressionError, guardAgainstRounding } from './rounding-guard.ts'

const bounds = { timeout: 3_000, stack: 200, sequence: 100_000 }
/** JSONata gives this code to an evaluation that took too long. */
const TOO_SLOW = 'D1012'
const MAX_EXPRESSION_CHARS = 200
const encodings: readonly unknown[] = ['utf8', 'hex', 'base64']

type RequestFunction = 'rpc' | 'get' | 'post'
/** The functions with which an expression sends requests. */
export type RequestFunctions = Readonly<Record<RequestFunction, (target: string, data: unknown) => Promise<unknown>>>
export type Variables = Readonly<Record<string, unknown>>

export interface Evaluation {
  /** The path of the expression below `exec`, such as `api.head.height`. */
  readonly field: string
  readonly text: string
  /** The input is the client's answer, or a part of it. An expression in a request has none. */
  readonly input?: unknown
  readonly variables: Variables
}

function encoding(name: unknown): BufferEncoding {
  if (!encodings.includes(name)) throw new Error(`${name} is not one of ${encodings.join(', ')}`)
  return name as BufferEncoding
}
const bytesOf = (text: string, from: unknown = 'utf8'): Buffer =>
  Buffer.from(from === 'hex' ? text.replace(/^0x/, '') : text, encoding(from))

const conversions = {
  hex: (value: number | LargeInteger | string) => {
    if (isLargeInteger(value)) return `0x${BigInt(value.rawJSON).toString(16)}`
    return `0x${typeof value === 'number' ? value.toString(16) : bytesOf(value).toString('hex')}`
  },
  sha256: (text: string, from?: string) => createHash('sha256').update(bytesOf(text, from)).digest('hex'),
  recode: (text: string, from?: string, to?: string) => bytesOf(text, from).toString(encoding(to)),
  json: parseExactJson,
}

/** This caches the parsed expressions by their text. It needs no bound, because only the file adds to it. */
const parsed = new Map<string, Expression>()

function parse(text: string): Expression {
  const expression = loadJsonata()(text, bounds)
  registerExactFunctions(expression)
  guardAgainstRounding(expression)
  // Like JSONata's own functions, these return undefined for an undefined argument.
  for (const [name, convert] of Object.entries<(value: never, from?: string, to?: string) => unknown>(conversions))
    expression.assign(name, (value: never, from?: string, to?: string) =>
      value === undefined ? undefined : convert(value, from, to),
    )
  return expression
}

/** Returns whether an expression reads its input or sends a request, and not only its variables. */
export function needsAnswer(text: string): boolean {
  const reads = ({ type = '', value, arguments: given }: SyntaxNode): boolean => {
    if (type === 'variable') return ['', '$', 'rpc', 'get', 'post'].includes(String(value))
    // A function without arguments takes the input.
    return given?.length === 0 || ['name', 'wildcard', 'descendant'].includes(type)
  }
  return syntaxNodesOf(parsed.getOrInsertComputed(text, parse)).some(reads)
}

/** Returns the functions `$millis` and `$now` for a chain whose time is `aheadMs` ahead. */
function clockFunctions(aheadMs: number) {
  const time = Date.now() + aheadMs
  return {
    millis: () => time,
    now: (picture?: string, zone?: string) =>
      parsed
        .getOrInsertComputed('$fromMillis($time, $picture, $zone)', parse)
        .evaluate(undefined, { time, picture, zone }),
  }
}

/**
 * Returns the value of an expression. `aheadMs` says how far the chain's time has jumped.
 * @throws ContractError when it fails, or the error of a request that it sends
 */
export async function evaluate(evaluation: Evaluation, requests: RequestFunctions, aheadMs = 0): Promise<unknown> {
  const { text, input, variables } = evaluation
  // The errors of requests are noted, so that they pass through and are not reported as mistakes in the expression.
  const failures = new Set<unknown>()
  const noted = (error: unknown): never => {
    failures.add(error)
    throw error
  }
  const functions = Object.entries(requests).map(([name, send]) => [
    name,
    (target: string, data: unknown) => send(target, data).catch(noted),
  ])
  try {
    return await parsed
      .getOrInsertComputed(text, parse)
      .evaluate(input, { ...Object.fromEntries(functions), ...(aheadMs > 0 && clockFunctions(aheadMs)), ...variables })
  } catch (error) {
    if (failures.has(error)) throw error
    const failure = error as ExpressionError
    throw wrongExpression(evaluation, `failed: ${explainExpressionError(failure)}`, failure.code === TOO_SLOW)
  }
}

/** Returns the error for a wrong expression. `what` says what it did, such as "gave nothing". */
export function wrongExpression({ field, text, input }: Evaluation, what: string, mayPass = false): ContractError {
  const answer = input === undefined ? '' : `; the client's answer is ${shownJson(input)}`
  const expression = truncated(text.trim(), MAX_EXPRESSION_CHARS)
  return new ContractError(`exec.${field}: \`${expression}\` ${what}${answer}`, field, { mayPass })
}
