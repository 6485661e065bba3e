// The functions with which a JSONata expression computes with whole numbers of any size
// (docs/guides/json-apis.md#large-numbers). An integer above 2^53 is kept as an object with its digits. JSONata's `=`,
// `in`, `&` and `$string` handle that object correctly, and rounding-guard.ts refuses all other uses.
import type { Expression } from 'jsonata'
import { exactInteger, exactNumber, isLargeInteger, parseExactJson } from '../../foundation/json/exact-json.ts'
import { loadJsonata } from '../../foundation/json/load-jsonata.cjs'
import { shownJson } from '../observer/json-request.ts'

const builtIns = new Map<string, Expression>()

/** Evaluates an expression of plain JSONata, which has the operands as `$a` and `$b`. */
const builtIn = (text: string, a: unknown, b?: unknown): Promise<unknown> =>
  builtIns.getOrInsertComputed(text, () => loadJsonata()(text)).evaluate(undefined, { a, b })

/**
 * Returns the digits of a decimal number, and those that its exponent leaves after the point; undefined for any
 * other text.
 */
function splitDecimal(text: string): { digits: string; afterPoint: string } | undefined {
  const [, whole, fraction = '', exponent = '0'] = /^-?(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text) ?? []
  if (whole === undefined) return undefined
  const digits = whole + fraction
  return { digits, afterPoint: digits.slice(Math.max(0, whole.length + Number(exponent))) }
}

/** Returns the number that a text stands for, and any other value as it is. */
function readNumber(value: unknown): unknown {
  if (typeof value !== 'string') return value
  if (/^(-?\d+|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(value)) return exactInteger(BigInt(value))
  const decimal = splitDecimal(value)
  if (!decimal || !Number.isFinite(Number(value))) return value
  const number = exactNumber(value)
  if (isLargeInteger(number) && /[1-9]/.test(decimal.afterPoint))
    throw new Error(`${shownJson(value)} is too large to keep its fraction; drop that with $substringBefore(text, ".")`)
  return number
}

/** A double is sure to keep this many decimal digits. */
const MAX_EXACT_DIGITS = 15

/**
 * Reads a number, and throws if a fraction would be rounded. That happens with the decimals of a Cosmos chain, which
 * have 18 digits after the point.
 */
function readOperand(value: unknown): unknown {
  const number = readNumber(value)
  const { digits = '', afterPoint = '' } = (typeof value === 'string' && splitDecimal(value)) || {}
  if (/[1-9]/.test(afterPoint) && digits.replace(/^0+|0+$/g, '').length > MAX_EXACT_DIGITS)
    throw new Error(`${shownJson(value)} has more digits than a fraction keeps; round it with $number(text)`)
  return number
}

/** Returns a number that can be compared with any other. JavaScript compares a bigint with a double exactly. */
function toComparable(value: unknown): bigint | number {
  if (isLargeInteger(value)) return BigInt(value.rawJSON)
  if (typeof value === 'number') return value
  throw new Error(`${shownJson(value)} is no number; $number converts a text`)
}

const isWhole = (value: unknown): boolean => isLargeInteger(value) || Number.isSafeInteger(value)

function toWhole(value: unknown): bigint {
  const number = toComparable(value)
  if (isWhole(value)) return BigInt(number)
  throw new Error(`${number} is no whole number; write a fraction such as 3/2 as $quotient($multiply(a, 3), 2)`)
}

function compare(first: unknown, second: unknown): number {
  const a = toComparable(first)
  const b = toComparable(second)
  return Number(a > b) - Number(a < b)
}

const ofWholeNumbers = (compute: (a: bigint, b: bigint) => bigint) => (a: unknown, b: unknown) =>
  exactInteger(compute(toWhole(a), toWhole(b)))

/** These functions take the place of JSONata's operators. */
const operations = {
  add: ofWholeNumbers((a, b) => a + b),
  subtract: ofWholeNumbers((a, b) => a - b),
  multiply: ofWholeNumbers((a, b) => a * b),
  quotient: ofWholeNumbers((a, b) => a / b),
  remainder: ofWholeNumbers((a, b) => a % b),
  compare,
}

function mayPassSafeRange(list: readonly unknown[]): boolean {
  const sizes = list.filter(item => typeof item === 'number').map(Math.abs)
  return list.some(isLargeInteger) || sizes.reduce((a, b) => a + b, 0) > Number.MAX_SAFE_INTEGER
}

/** Adds a list exactly. Even a sum of safe integers needs bigints, because it may pass 2^53 on the way. */
function sum(list: readonly unknown[]): unknown {
  if (!list.every(isWhole) && !mayPassSafeRange(list)) return builtIn('$sum($a)', list)
  return exactInteger(list.map(toWhole).reduce((a, b) => a + b, 0n))
}

async function average(list: readonly unknown[]): Promise<number | undefined> {
  const total = await sum(list)
  if (isLargeInteger(total))
    throw new Error('$average would round a sum above 2^53; use $quotient($sum(list), $count(list))')
  return list.length > 0 ? Number(total) / list.length : undefined
}

const aggregates = {
  sum,
  average,
  min: (list: readonly unknown[]) => list.reduce((a, b) => (compare(a, b) <= 0 ? a : b), list[0]),
  max: (list: readonly unknown[]) => list.reduce((a, b) => (compare(a, b) >= 0 ? a : b), list[0]),
}

function toNumber(value: unknown): unknown {
  const number = readNumber(value)
  return isWhole(number) ? number : builtIn('$number($a)', number)
}

function sort(list: unknown, isAfter: unknown): unknown {
  if (isAfter) return builtIn('$sort($a, $b)', list, isAfter)
  return Array.isArray(list) && list.some(isLargeInteger) ? list.toSorted(compare) : builtIn('$sort($a)', list)
}

/**
 * Rounds a number, but leaves whole numbers alone. JSONata moves the point before it rounds, which can take a safe
 * integer above 2^53.
 */
const round = (value: unknown, digits: unknown): unknown =>
  isWhole(value) && Number(digits ?? 0) >= 0 ? value : builtIn('$round($a, $b)', value, digits)

/** Adds the exact functions to an expression, and replaces those of JSONata that would be wrong without an error. */
export function registerExactFunctions(expression: Expression): void {
  // With `-` in a signature, the argument may be the context, as in `amount.$number()`.
  const define = (name: string, signature: string, run: (a: unknown, b: unknown) => unknown): void =>
    expression.registerFunction(name, run, `<${signature}:x>`)
  for (const [name, compute] of Object.entries(operations))
    define(name, 'xx', (a, b) =>
      a === undefined || b === undefined ? undefined : compute(readOperand(a), readOperand(b)),
    )
  for (const [name, compute] of Object.entries(aggregates))
    define(name, 'a', list => list && compute(list as unknown[]))
  define('number', 'x-', toNumber)
  define('sort', 'af?', sort)
  define('round', '(no)-n?', round)
  define('type', 'x', a => (isLargeInteger(a) ? 'number' : builtIn('$type($a)', a)))
  // The operator `~> | ... |` copies its input with this function.
  define('clone', '(oa)-', a => a && parseExactJson(JSON.stringify(a)))
}
