// Refuses what JSONata would get wrong for a whole number above 2^53, and names the function of exact-arithmetic.ts to
// use (ADR 24).
import type { Expression } from 'jsonata'
import { isLargeInteger, isRounded } from '../../foundation/json/exact-json.ts'
import { type SyntaxNode, syntaxNodesOf } from '../../foundation/json/jsonata-syntax.ts'

/** JSONata calls the function of this name with the result of each part of an expression. */
const AFTER_EACH_PART = Symbol.for('jsonata.__evaluate_exit')
/** JSONata gives this code to a key of `^( )` that is neither a number nor a text. Its error names no operator. */
const UNSORTABLE = 'T2008'

const replacements: ReadonlyMap<unknown, string> = new Map([
  ['+', '$add(a, b)'],
  ['-', '$subtract(a, b)'],
  ['*', '$multiply(a, b)'],
  ['/', '$quotient(a, b)'],
  ['%', '$remainder(a, b)'],
  ...['<', '<=', '>', '>='].map(sign => [sign, `$compare(a, b) ${sign} 0`] as const),
  [UNSORTABLE, '$sort(list, function($a, $b) { $compare($a.key, $b.key) > 0 })'],
  ['abs', '$max([a, $subtract(0, a)])'],
  ['power', '$multiply(a, b), or a text as in $number("1e18")'],
  ['parseInteger', '$number(text)'],
  ['formatBase', '$hex(a)'],
  ['formatInteger', '$string(a)'],
  ['formatNumber', '$string(a)'],
])
const OTHERWISE = '$quotient(a, b) to make it smaller, $string(a) for its digits, or $number("1e18") to write one'

const refusalOf = (operation: unknown): string =>
  `JSONata cannot do this exactly with a number above 2^53; use ${replacements.get(operation) ?? OTHERWISE}`

const containsLarge = (value: unknown): boolean =>
  isLargeInteger(value) || (typeof value === 'object' && value !== null && Object.values(value).some(containsLarge))

const isOrLists = (value: unknown, test: (item: unknown) => boolean): boolean =>
  Array.isArray(value) ? value.some(item => isOrLists(item, test)) : test(value)

/** Returns whether a syntax node names or calls a function that reads the fields of its first argument. */
const readsFields = (node: SyntaxNode = {}): boolean =>
  ['keys', 'spread', 'merge', 'each', 'sift'].includes(String((node.procedure ?? node).value))

/** Returns the node whose value this one passes to such a function. */
function findObjectArgument(node: SyntaxNode): SyntaxNode | undefined {
  if (node.type === 'apply') return readsFields(node.rhs) ? node.lhs : undefined
  return readsFields(node) ? node.arguments?.[0] : undefined
}

/** Makes the expression fail where JSONata would go on with a wrong value. */
export function guardAgainstRounding(expression: Expression): void {
  const nodes = syntaxNodesOf(expression)
  const objects = new Set(nodes.map(findObjectArgument))
  const filters = new Set(nodes.flatMap(({ type, expr }) => (type === 'filter' && expr) || []))
  const check = (part: SyntaxNode, input: unknown, _environment: unknown, result: unknown): void => {
    const { type, value, procedure } = part
    // The results of a function that another one has called, as `$map` does, appear only in a list.
    const isCall = type === 'function' || type === 'apply'
    if (isCall ? isOrLists(result, isRounded) : isRounded(result)) throw new Error(refusalOf(procedure?.value ?? value))
    // A number in brackets is a position, but an object there would select everything.
    if (filters.has(part) && isOrLists(result, isLargeInteger))
      throw new Error('a number above 2^53 is no position in a list; to filter by it, use $compare(a, b) > 0')
    // A large integer is an object with its digits in a field. `*`, `**` and functions such as `$keys` would look
    // inside that object.
    const readsInput =
      type === 'wildcard' || (readsFields(part) && part.arguments?.every(each => each.type === 'lambda'))
    const readsDigits =
      (readsInput && isLargeInteger(input)) ||
      (type === 'descendant' && containsLarge(input)) ||
      (objects.has(part) && isOrLists(result, isLargeInteger))
    if (readsDigits)
      throw new Error(
        'JSONata would take a number above 2^53 for an object; write the names of the fields that you need',
      )
  }
  expression.assign(AFTER_EACH_PART as never, check)
}

export interface ExpressionError {
  readonly message: string
  readonly code?: string
  /** The operator or function that has refused `value`. */
  readonly token?: string
  readonly value?: unknown
  /** The error inside of `$eval`. */
  readonly error?: ExpressionError
}

/**
 * Returns the message of an error of JSONata. If JSONata has refused a large integer, the message says what to use
 * instead.
 */
export function explainExpressionError({ message, code, token, value, error }: ExpressionError): string {
  if (error) return explainExpressionError(error)
  return isOrLists(value, isLargeInteger) ? refusalOf(code === UNSORTABLE ? code : token) : message
}
