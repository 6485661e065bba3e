// Decides what a number without quotes means, by how it is written and where it stands (docs/reference/input.md). Pure.
import { exactNumber, isLargeInteger, isRounded } from '../../foundation/json/exact-json.ts'
import { typedNumber } from '../../foundation/json/typed-number.ts'
import { type Path, patternText, type RuleViolation } from './errors.ts'

export type NumberReading = { readonly value: number | string } | Pick<RuleViolation, 'message' | 'fix'>

/** With this many digits, a hexadecimal number or one with leading zeros is an address, a hash or a word of bytes. */
const MIN_TEXT_DIGITS = 16

/** The parents of `params` and `body`. */
const REQUESTS = String.raw`api/(head|blocks?)|compare/[^/]*|exec/(submit|lookup|read|produce)|validators/\w+|progress|request|bridges/\d+/\w+`

/**
 * The schemas accept any value in these fields, so only the path says who reads it. The patterns match at any depth
 * of a path, because presets and variations have the same fields.
 */
const openFields = [
  // The value goes into a file or a request of a client.
  ['client', new RegExp(`/((client|restart)/files/[^/]*|chain/[^/]*/genesis)/.|/(${REQUESTS})/(params|body)/`)],
  // A generator of transactions reads the value. Its notation has large numbers as texts.
  ['generator', /\/(drafts\/\d+\/content|generator\/(values|contracts\/\d+\/abi))\//],
  // Kubernetes reads the value, and takes a leading zero for octal.
  ['kubernetes', /\/(pod|runnerPod)\/(volumes|affinity|egress|topologySpreadConstraints)\/|\/expose\/from\//],
] as const

/** Returns who reads the value at this path, or undefined if the schema gives it a type. */
export function readerAt(path: Path): (typeof openFields)[number][0] | undefined {
  const text = patternText(path)
  return openFields.find(([, pattern]) => pattern.test(text))?.[0]
}

/** Returns the meaning of a number that is written as `source`, and that YAML reads as `value`. */
export function readNumber(source: string, value: number, path: Path): NumberReading {
  if (isExactly(value, source)) return { value }
  const isHex = source.startsWith('0x')
  const digits = isHex ? source.slice(2) : source.replace(/^[+-]/, '')
  const hasLeadingZero = isHex ? /^0./.test(digits) : /^0\d/.test(digits)
  const isLong = hasLeadingZero ? digits.length >= MIN_TEXT_DIGITS : isHex && !Number.isSafeInteger(value)
  const reader = readerAt(path)
  const file = reader === 'client' ? String(path[path.indexOf('files') + 1]) : ''
  // TOML has hexadecimal integers of 64 bits, so there such a number need not be a text.
  const mayBeInteger = file.endsWith('.toml') && isHex && !hasLeadingZero && digits.length <= MIN_TEXT_DIGITS
  if (isLong) return mayBeInteger ? ambiguous(source, String(BigInt(source))) : { value: source }
  if (!reader) return { value }
  if (hasLeadingZero) {
    if (file.endsWith('.conf')) return { value: source }
    if (reader === 'kubernetes' && /^0[0-7]+$/.test(source))
      return { message: `${source} is octal for Kubernetes`, fix: `write ${Number.parseInt(source, 8)}` }
    return ambiguous(source, source.replace(/(?<=^(0x|[+-])?)0+(?=[\da-f])/i, ''))
  }
  if (!Number.isFinite(value) && !/^-?\d+$/.test(source))
    return { message: `${source.slice(0, 64)} is no finite number`, fix: 'put it in quotes' }
  const decimal = decimalOf(source)
  if (decimal === undefined || reader === 'kubernetes') return { value }
  if (reader === 'generator') return { value: generatorValue(decimal, value) }
  return { value: isExactly(value, decimal) ? value : typedNumber(decimal) }
}

/** A double above 2^53 does not count, because later code cannot tell it from one that has been rounded. */
const isExactly = (value: number, digits: string): boolean => digits === String(value) && !isRounded(value)

const ambiguous = (source: string, number: string): NumberReading => ({
  message: `${source} may be a text or a number`,
  fix: `put it in quotes for the text, or write ${number} for the number`,
})

/** Returns a number in JSON's notation, which lacks `+5`, `.5`, `5.` and octal numbers. */
function decimalOf(source: string): string | undefined {
  if (/^0[xo][\da-f]+$/i.test(source)) return String(BigInt(source))
  const [isDecimal, minus = '', whole, dot, fraction, exponent = ''] =
    /^(?:\+|(-))?(\d*)(\.(\d*))?(e[+-]?\d+)?$/i.exec(source) ?? []
  return isDecimal && `${minus}${whole || 0}${dot ? `.${fraction || 0}` : ''}${exponent}`
}

/** Returns the double if it is exact enough to give the same digits again, and otherwise the digits as a text. */
function generatorValue(decimal: string, value: number): number | string {
  const isPlain = !/e/i.test(decimal)
  const exact = exactNumber(decimal)
  if (isLargeInteger(exact)) return isPlain ? decimal : exact.rawJSON
  const significant = decimal.replace(/e.*/i, '').replace(/[-.]/g, '').replace(/^0+/, '')
  return /[1-9]/.test(significant.slice(15)) && !Number.isSafeInteger(value) ? decimal : value
}
