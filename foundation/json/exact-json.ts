// JSON whose whole numbers keep all their digits. Amounts are often above 2^53, where a double makes different ones equal.

/** A whole number that is no safe integer. `JSON.stringify` writes it as a number. */
export interface LargeInteger {
  /** Its digits, so that equal numbers are deeply equal. */
  readonly rawJSON: string
}

export const { rawJSON, isRawJSON: isLargeInteger } = JSON as unknown as {
  rawJSON(text: string): LargeInteger
  isRawJSON(value: unknown): value is LargeInteger
}

/** A reviver makes parsing several times slower, and most texts need none. */
const MAY_BE_LARGE = /(?<![\w".])\d(\d{15}|[\d.]*e)/i

/** The large integers that are in use. An entry goes when its integer is collected. */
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

export const exactInteger = (value: bigint): number | LargeInteger =>
  Number.isSafeInteger(Number(value)) ? Number(value) : largeInteger(String(value))

/** Returns the number that a JSON text such as `12` or `1.5e30` stands for. A large one loses its fraction. */
export function exactNumber(source: string): number | LargeInteger {
  const value = Number(source)
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value
  if (/^-?[1-9]\d*$/.test(source)) return largeInteger(source)
  if (!Number.isFinite(value)) return value
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(source)!
  const digits = BigInt(whole + fraction)
  const shift = BigInt(Number(exponent) - fraction.length)
  return exactInteger(shift < 0 ? digits / 10n ** -shift : digits * 10n ** shift)
}

/** @throws SyntaxError */
export const parseExactJson = (text: string): unknown =>
  MAY_BE_LARGE.test(text)
    ? JSON.parse(text, (_, value, context?: { source?: string }) =>
        typeof value === 'number' ? exactNumber(context!.source!) : value,
      )
    : JSON.parse(text)

/** Returns a copy with the digits of each large integer as a text. */
export function withLargeAsText(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (isLargeInteger(value)) return value.rawJSON
  if (Array.isArray(value)) return value.map(withLargeAsText)
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withLargeAsText(each)]))
}
