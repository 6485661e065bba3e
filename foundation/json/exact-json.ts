// Parses JSON so that whole numbers keep all their digits. Token amounts are often above 2^53, where `JSON.parse`
// rounds different numbers to the same double.
import { required } from '../required.ts'

/** A whole number that is too large for a double to hold exactly. `JSON.stringify` writes it as a number. */
export interface LargeInteger {
  /** Holds the digits, so two equal numbers are deeply equal. */
  readonly rawJSON: string
}

export const { rawJSON, isRawJSON: isLargeInteger } = JSON as unknown as {
  rawJSON(text: string): LargeInteger
  isRawJSON(value: unknown): value is LargeInteger
}

/**
 * Matches a text that may contain a large number. Only such a text gets a reviver, which makes parsing several
 * times slower.
 */
const MAY_BE_LARGE = /(?<![\w".])\d(\d{15}|[\d.]*e)/i

/** The large integers that are in use. An entry is deleted when its integer is garbage-collected. */
const inUse = new Map<string, WeakRef<LargeInteger>>()
const collected = new FinalizationRegistry<string>(digits => {
  if (!inUse.get(digits)?.deref()) inUse.delete(digits)
})

/** Returns the same object for the same digits, because JSONata's `in` compares with `===`. */
function largeInteger(digits: string): LargeInteger {
  const known = inUse.get(digits)?.deref()
  if (known) return known
  const made = rawJSON(digits)
  inUse.set(digits, new WeakRef(made))
  collected.register(made, digits)
  return made
}

/** Tells whether a value is a double that is so large that it stands for several whole numbers. */
export const isRounded = (value: unknown): boolean => Number.isInteger(value) && !Number.isSafeInteger(value)

/** Converts a bigint to a plain number if that is exact, and otherwise to a `LargeInteger`. */
export const exactInteger = (value: bigint): number | LargeInteger =>
  Number.isSafeInteger(Number(value)) ? Number(value) : largeInteger(String(value))

/** Returns the number that a JSON text such as `12` or `1.5e30` stands for. A large one loses its fraction. */
export function exactNumber(source: string): number | LargeInteger {
  const value = Number(source)
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value
  if (/^-?[1-9]\d*$/.test(source)) return largeInteger(source)
  if (!Number.isFinite(value)) return value
  const parts = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(source)
  const [, whole, fraction = '', exponent = '0'] = required(parts, 'the mantissa of', source)
  const digits = BigInt(whole + fraction)
  const shift = BigInt(Number(exponent) - fraction.length)
  return exactInteger(shift < 0 ? digits / 10n ** -shift : digits * 10n ** shift)
}

/**
 * Parses JSON, and returns each large whole number in it as a `LargeInteger`.
 * @throws SyntaxError if the text is not JSON
 */
export const parseExactJson = (text: string): unknown =>
  MAY_BE_LARGE.test(text)
    ? JSON.parse(text, (_, value, context?: { source?: string }) =>
        typeof value === 'number' ? exactNumber(required(context?.source, 'the source text of a number')) : value,
      )
    : JSON.parse(text)

/** Returns a copy of the value in which each `LargeInteger` is replaced by a string of its digits. */
export function withLargeAsText(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (isLargeInteger(value)) return value.rawJSON
  if (Array.isArray(value)) return value.map(withLargeAsText)
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withLargeAsText(each)]))
}
