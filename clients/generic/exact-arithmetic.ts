// Makes a JSONata expression exact for whole numbers of any size. JSONata computes with doubles, and takes a large integer for an
// object. That suits `=`, `&` and `$string`. The other operators become calls in the syntax tree, because JSONata has no way to replace
// them, and the functions of numbers are replaced (ADR 129).
import type { Expression } from 'jsonata'
import { exactInteger, exactNumber, isLargeInteger, parseExactJson } from '../../foundation/exact-json.ts'
import { loadJsonata } from '../../foundation/load-jsonata.cjs'

/** The operands are multiplied by `one`, a power of ten that makes all whole. Returns undefined to leave them to JSONata. */
type Compute = (operands: bigint[], one: bigint) => bigint | number | boolean | string | undefined

/** Any larger power of a whole number above 1 is beyond the range of JSONata. */
const MAX_EXPONENT = 1_024
/** A double has no fraction from here on. */
const NO_FRACTION = 2n ** 52n
/** A product with it is the next double towards 0, and a quotient the next one away from 0. */
const ALMOST_ONE = 1 - Number.EPSILON / 2
/** More than the distance between any two neighbouring doubles. */
const SORT_OFFSET = 2n * 10n ** 300n

const abs = (a: bigint): bigint => (a < 0 ? -a : a)
const sum = (all: bigint[]): bigint => all.reduce((a, b) => a + b)

/** A large quotient loses its fraction, like every large number. A smaller one is never rounded to a whole number. */
function divide(a: bigint, b: bigint): bigint | number | undefined {
  if (b === 0n) return undefined
  const whole = abs(a / b)
  if (a % b === 0n || whole >= NO_FRACTION) return a / b
  if (![a, b].every(each => Number.isFinite(Number(each)))) return undefined
  const quotient = Number(a) / Number(b)
  const below = Number(whole)
  return Math.sign(quotient) * Math.min(Math.max(Math.abs(quotient), below / ALMOST_ONE), (below + 1) * ALMOST_ONE)
}

const ofTwo =
  (compute: (a: bigint, b: bigint, one: bigint) => ReturnType<Compute>): Compute =>
  ([a, b], one) =>
    compute(a!, b!, one)
const ofTwoWhole = (compute: (a: bigint, b: bigint) => ReturnType<Compute>): Compute =>
  ofTwo((a, b, one) => (one === 1n ? compute(a, b) : undefined))
const unchanged: Compute = ([a]) => a

const operators: Readonly<Record<string, Compute>> = {
  '+': ofTwo((a, b, one) => divide(a + b, one)),
  '-': ofTwo((a, b, one) => divide(a - b, one)),
  '*': ofTwo((a, b, one) => divide(a * b, one * one)),
  '/': ofTwo(divide),
  '%': ofTwo((a, b, one) => (b === 0n ? undefined : divide(a % b, one))),
  '<': ofTwo((a, b) => a < b),
  '<=': ofTwo((a, b) => a <= b),
  '>': ofTwo((a, b) => a > b),
  '>=': ofTwo((a, b) => a >= b),
}
/** These do not divide by `one`, which could change the last digit of a fraction. */
const extreme =
  (isBetter: (a: bigint, b: bigint) => boolean): Compute =>
  (all, one) => {
    const best = all.reduce((a, b) => (isBetter(a, b) ? a : b))
    return best % one === 0n ? best / one : undefined
  }
const aggregates: Readonly<Record<string, Compute>> = {
  sum: (all, one) => divide(sum(all), one),
  average: (all, one) => divide(sum(all), BigInt(all.length) * one),
  max: extreme((a, b) => a > b),
  min: extreme((a, b) => a < b),
}
const ofOneNumber: Readonly<Record<string, Compute>> = {
  floor: unchanged,
  ceil: unchanged,
  abs: ([a]) => abs(a!),
  sqrt: () => undefined,
}
const power = ofTwoWhole((a, b) => (b >= 0 && b <= MAX_EXPONENT ? a ** b : undefined))
const formatBase = ofTwoWhole((a, base) => (base >= 2 && base <= 36 ? a.toString(Number(base)) : undefined))
/** JSONata rounds a half to the even side. */
const round = ofTwoWhole((a, digits) => {
  if (digits < -MAX_EXPONENT) return undefined
  const step = digits < 0 ? 10n ** -digits : 1n
  const steps = abs(a) / step
  const twiceRest = 2n * (abs(a) % step)
  const isUp = twiceRest > step || (twiceRest === step && steps % 2n === 1n)
  return (a < 0 ? -step : step) * (isUp ? steps + 1n : steps)
})

const toDouble = (value: unknown): unknown => (isLargeInteger(value) ? Number(value.rawJSON) : value)
/** Returns what `toDouble` loses, as texts of one length that sort like it. */
const roundingError = (value: unknown): string =>
  isLargeInteger(value) ? String(SORT_OFFSET + BigInt(value.rawJSON) - BigInt(Number(value.rawJSON))) : ''

/** Returns the digits of a number as it is written, and how many of them follow the point. */
function decimalOf(value: unknown): { digits: bigint; places: number } {
  if (isLargeInteger(value)) return { digits: BigInt(value.rawJSON), places: 0 }
  if (Number.isInteger(value)) return { digits: BigInt(value as number), places: 0 }
  const [, whole, fraction = '', exponent] = /^(-?\d)(?:\.(\d+))?e(.+)$/.exec((value as number).toExponential())!
  return { digits: BigInt(whole + fraction), places: fraction.length - Number(exponent) }
}

const builtIns = new Map<string, Expression>()

/** Evaluates an expression of plain JSONata, which has the operands as `$a`, `$b` and `$c`, and as the list `$all`. */
async function builtIn(text: string, operands: readonly unknown[]): Promise<unknown> {
  const all = operands.map(toDouble)
  const expression = builtIns.getOrInsertComputed(text, () => loadJsonata()(text))
  const value = await expression.evaluate(undefined, { a: all[0], b: all[1], c: all[2], all })
  return typeof value === 'number' ? exactNumber(String(value)) : value
}

/** `otherwise` is the expression for operands that are no numbers, and for fractions beside which there is no large integer. */
function calculate(operands: readonly unknown[], compute: Compute, otherwise: string): unknown {
  const isExact = operands.some(isLargeInteger)
    ? operands.every(each => isLargeInteger(each) || Number.isFinite(each))
    : operands.length > 0 && operands.every(Number.isInteger)
  if (!isExact) return builtIn(otherwise, operands)
  const decimals = operands.map(decimalOf)
  const most = decimals.reduce((most, { places }) => Math.max(most, places), 0)
  const scaled = decimals.map(({ digits, places }) => digits * 10n ** BigInt(most - places))
  const result = compute(scaled, 10n ** BigInt(most))
  return typeof result === 'bigint' ? exactInteger(result) : (result ?? builtIn(otherwise, operands))
}

function toNumber(value: unknown): unknown {
  if (typeof value !== 'string') return calculate([value], unchanged, '$number($a)')
  if (/^(-?\d+|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(value)) return exactInteger(BigInt(value))
  const isDecimal = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(value) && Number.isFinite(Number(value))
  return isDecimal ? exactNumber(value) : builtIn('$number($a)', [value])
}

/** Removes from the result of `**` the digits that follow each large integer. It must stay the same list, which JSONata has marked. */
function withoutDigits(found: unknown): unknown {
  if (!Array.isArray(found)) return found
  let length = 0
  for (let index = 0; index < found.length; index += isLargeInteger(found[index]) ? 2 : 1)
    found[length++] = found[index]
  found.length = length
  return found
}

const includes = (item: unknown, list: unknown): boolean =>
  item !== undefined &&
  [list]
    .flat()
    .some(each => each === item || (isLargeInteger(each) && isLargeInteger(item) && each.rawJSON === item.rawJSON))

function sort(list: unknown, isAfter: unknown): unknown {
  if (isAfter) return builtIn('$sort($a, $b)', [list, isAfter])
  if (![list].flat().some(isLargeInteger)) return builtIn('$sort($a)', [list])
  return sort(list, (a: unknown, b: unknown) => calculate([a, b], operators['>']!, '$a > $b'))
}

/** Changes the expression, whose source is `text`, in place. */
export function makeExact(expression: Expression, text: string): void {
  // The signatures are JSONata's, with `(no)` for a number. With `-`, the argument may be the context, as in `amount.$number()`.
  const define = (name: string, signature: string, run: (a: unknown, b: unknown, c: unknown) => unknown): void =>
    expression.registerFunction(name, run, `<${signature}:x>`)
  for (const [sign, compute] of Object.entries(operators))
    expression.assign(`(${sign})`, (a: unknown, b: unknown) => calculate([a, b], compute, `$a ${sign} $b`))
  expression.assign('(in)', includes)
  expression.assign('(double)', toDouble)
  expression.assign('(rest)', roundingError)
  expression.assign('(wildcard)', (found: unknown, input: unknown) => (isLargeInteger(input) ? undefined : found))
  expression.assign('(descendant)', withoutDigits)
  for (const [name, compute] of Object.entries(aggregates))
    define(name, 'a', list => list && calculate(list as unknown[], compute, `$${name}($all)`))
  for (const [name, compute] of Object.entries(ofOneNumber))
    define(name, '(no)-', a => calculate([a], compute, `$${name}($a)`))
  define('power', '(no)-n', (a, b) => calculate([a, b], power, '$power($a, $b)'))
  define('round', '(no)-n?', (a, b) => calculate([a, b ?? 0], round, '$round($a, $b)'))
  define('formatBase', '(no)-n?', (a, b) => calculate([a, b ?? 10], formatBase, '$formatBase($a, $b)'))
  define('formatNumber', '(no)-so?', (a, b, c) => builtIn('$formatNumber($a, $b, $c)', [a, b, c]))
  define('formatInteger', '(no)-s', (a, b) => builtIn('$formatInteger($a, $b)', [a, b]))
  define('parseInteger', 's-s', (a, b) => builtIn('$parseInteger($a, $b)', [a, b]))
  define('number', 'x-', toNumber)
  define('type', 'x', a => builtIn('$type($a)', [a]))
  define('sort', 'af?', sort)
  // The operator `~> | ... |` copies its input with this function.
  define('clone', '(oa)-', a => a && parseExactJson(JSON.stringify(a)))
  rewrite(expression.ast(), text)
}

interface SyntaxNode {
  type?: string
  value?: unknown
  position?: number
  lhs?: SyntaxNode
  rhs?: SyntaxNode
  expression?: SyntaxNode
  expr?: SyntaxNode
  expressions?: SyntaxNode[]
  keepArray?: boolean
  terms?: SyntaxNode[]
}

const call = (name: unknown, ...operands: unknown[]) => ({
  type: 'function',
  procedure: { type: 'variable', value: `(${name})` },
  arguments: operands,
})

function rewrite(part: unknown, text: string): void {
  if (typeof part !== 'object' || part === null) return
  const node: SyntaxNode = part
  // JSONata rejects `a ~> b + c`, but would pass `a` to the sum if that were a call.
  if (node.type === 'apply' && node.rhs!.type !== 'function') node.rhs = { type: 'block', expressions: [node.rhs!] }
  for (const inner of Object.values(part)) rewrite(inner, text)
  const { type, value, position, lhs, rhs, expression, expr, terms, keepArray } = node
  if (type === 'binary' && (value === 'in' || Object.hasOwn(operators, String(value))))
    Object.assign(node, call(value, lhs, rhs), { lhs: undefined, rhs: undefined })
  if (type === 'unary' && value === '-')
    Object.assign(node, call('-', { type: 'number', value: 0 }, expression), { expression: undefined })
  // These would find the digits as a field.
  if (type === 'wildcard' || type === 'descendant')
    Object.assign(node, call(type, { type, keepArray }, { type: 'variable', value: '' }))
  // A number in brackets is a position, but an object there would select everything.
  if (type === 'filter' && typeof expr!.value !== 'number') node.expr = call('double', expr)
  // JSONata sorts only by doubles and texts.
  if (type === 'sort')
    node.terms = terms!.flatMap(term =>
      ['double', 'rest'].map(key => ({ ...term, expression: call(key, term.expression) })),
    )
  if (type === 'number' && typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    // The position of a number is its end.
    const [written] = /\d+(\.\d+)?(e[+-]?\d+)?$/i.exec(text.slice(0, position))!
    node.value = exactNumber(value < 0 ? `-${written}` : written)
  }
}
