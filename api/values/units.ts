// Durations, sizes, rates and shares with units. Schemas keep the text, so that their JSON Schema is a string with a
// pattern; the functions below convert valid text where the value is needed.
import { z } from 'zod'

/** Longer text is refused before it is matched against a pattern. */
export const MAX_UNIT_CHARS = 32

// The patterns use no look-around, because the API server's regular expressions (RE2) have none.
const durationPattern = /^(\d+(\.\d+)?(ms|s|m|h))+$/
const longDurationPattern = /^(\d+(\.\d+)?(ms|s|m|h|d))+$/
const bytesPattern = /^\d+(\.\d+)?(B|kB|KB|MB|GB|KiB|MiB|GiB|k|M|G|Ki|Mi|Gi)?$/
const ratePattern = /^\d+(\.\d+)?(bit|kbit|Mbit|Gbit|B|kB|KB|MB|GB|KiB|MiB|GiB)\/s$/
const fractionPattern = /^[1-9]\d{0,5}\/[1-9]\d{0,5}$/
const percentPattern = /^\d{1,3}(\.\d+)?%$/

const factors: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  '': 1,
  B: 1,
  k: 1e3,
  kB: 1e3,
  KB: 1e3,
  M: 1e6,
  MB: 1e6,
  G: 1e9,
  GB: 1e9,
  Ki: 1024,
  KiB: 1024,
  Mi: 1024 ** 2,
  MiB: 1024 ** 2,
  Gi: 1024 ** 3,
  GiB: 1024 ** 3,
  bit: 1 / 8,
  kbit: 1e3 / 8,
  Mbit: 1e6 / 8,
  Gbit: 1e9 / 8,
}

/** Text that is not a value of its unit. Schemas refuse such text first; other callers get this error. */
export class UnitError extends Error {
  constructor(text: string, expected: string) {
    super(`${JSON.stringify(text)} is not ${expected}`)
    this.name = 'UnitError'
  }
}

/** Returns the text if it has the pattern. @throws UnitError */
export const matched = (text: string, pattern: RegExp, expected: string): string => {
  if (text.length > MAX_UNIT_CHARS || !pattern.test(text)) throw new UnitError(text, expected)
  return text
}
/** Converts a number with one unit, such as `5s` or `1KiB`, to milliseconds or bytes. */
const scaled = (text: string): number => {
  const [, digits = '', unit = ''] = /^([\d.]+)(.*)$/.exec(text) ?? []
  return Number(digits) * (factors[unit] ?? Number.NaN)
}

/**
 * Converts a duration such as `200ms`, `5s`, `1m30s`, `2h` or `21d` to milliseconds, rounded to a microsecond. Throws
 * UnitError.
 */
export function milliseconds(text: string): number {
  matched(text, longDurationPattern, 'a duration')
  const total = (text.match(/[\d.]+(ms|[dhms])/g) ?? []).reduce((sum, part) => sum + scaled(part), 0)
  return Math.round(total * 1_000) / 1_000
}

/** Converts a size such as `512`, `64KiB`, `1MB` or Kubernetes' `1Gi` to a whole number of bytes. Throws UnitError. */
export function byteCount(size: string | number): number {
  return Math.round(scaled(matched(String(size), bytesPattern, 'a size in bytes')))
}

/** Converts a rate such as `10Mbit/s` or `1MiB/s` to bytes per second. Throws UnitError. */
export function bytesPerSecond(text: string): number {
  return scaled(matched(text, ratePattern, 'a rate').slice(0, -2))
}

/** Returns the two parts of a fraction such as `2/3`, as they are written. Throws UnitError. */
export function fractionParts(text: string): { numerator: number; denominator: number } {
  const [numerator = 0, denominator = 1] = matched(text, fractionPattern, 'a fraction').split('/').map(Number)
  return { numerator, denominator }
}

/** Converts a percentage such as `30%` to a number from 0 to 1. Throws UnitError, also for one above `100%`. */
export function percentage(text: string): number {
  // An exponent replaces the division by 100, which would round a second time.
  const value = Number(`${matched(text, percentPattern, 'a percentage').slice(0, -1)}e-2`)
  if (value > 1) throw new UnitError(text, 'a percentage up to 100%')
  return value
}

/** Inclusive bounds, written with their unit, so that messages can quote them. */
export interface Range {
  readonly min?: string
  readonly max?: string
}

/** Metadata key for the range of a schema, from which tools/generate/crd makes rules for the API server. */
export const RANGE = 'x-trellis-range'
export type UnitName = 'duration' | 'size' | 'rate' | 'percentage' | 'fraction' | 'cpu' | 'memory'
export interface UnitRange extends Range {
  readonly unit: UnitName
}

/** Returns the schema of a string with a unit. Its metadata has the examples that error messages show. */
const unit = (pattern: RegExp, parse: (text: string) => number, name: UnitName, examples: string[], range: Range) => {
  const { min, max } = range
  const title = `a ${name}`
  return z
    .string()
    .max(MAX_UNIT_CHARS, { abort: true })
    .regex(pattern, `expected ${title}`)
    .refine(text => !min || !pattern.test(text) || parse(text) >= parse(min), `must be at least ${min}`)
    .refine(text => !max || !pattern.test(text) || parse(text) <= parse(max), `must be at most ${max}`)
    .meta({ title, examples, [RANGE]: { unit: name, ...range } satisfies UnitRange })
}

/** Returns the schema of a duration such as `5s`, by default of at most a week. */
export const duration = (range: Range = {}) =>
  unit(durationPattern, milliseconds, 'duration', ['200ms', '5s', '1m30s'], { max: '168h', ...range })

/**
 * Returns the schema of a duration that may count days. An API server cannot compare days, so in a cluster only the
 * operator checks the range.
 */
export const longDuration = (range: Range = {}) => {
  const { min = '0s', max = '3650d' } = range
  const isValid = (text: string): boolean => longDurationPattern.test(text)
  return z
    .string()
    .max(MAX_UNIT_CHARS, { abort: true })
    .regex(longDurationPattern, 'expected a duration')
    .refine(text => !isValid(text) || milliseconds(text) >= milliseconds(min), `must be at least ${min}`)
    .refine(text => !isValid(text) || milliseconds(text) <= milliseconds(max), `must be at most ${max}`)
    .meta({ title: 'a duration', examples: ['90s', '24h', '21d'] })
}

/** Returns the schema of a bandwidth such as `10Mbit/s`. */
export const rate = (range: Range = {}) =>
  unit(ratePattern, bytesPerSecond, 'rate', ['10Mbit/s', '1MiB/s'], { max: '100Gbit/s', ...range })

/** Returns the schema of a percentage such as `30%`. */
export const percent = (range: Range = {}) =>
  unit(percentPattern, text => Number(text.slice(0, -1)), 'percentage', ['30%'], { max: '100%', ...range })

/** Returns the schema of a fraction that is above zero and at most one. */
export const fraction = (range: Range = {}) => {
  const value = (text: string) => {
    const { numerator, denominator } = fractionParts(text)
    return numerator / denominator
  }
  return unit(fractionPattern, value, 'fraction', ['2/3'], { max: '1/1', ...range })
}

/** Returns the schema of a size, in which a plain number counts bytes. */
export const bytes = (range: Range = {}) => {
  const text = unit(bytesPattern, byteCount, 'size', ['512', '64KiB', '1MiB'], range)
  const { min, max } = range
  return z
    .union([z.int().min(0), text], { error: 'expected a size' })
    .refine(size => typeof size === 'string' || !min || size >= byteCount(min), `must be at least ${min}`)
    .refine(size => typeof size === 'string' || !max || size <= byteCount(max), `must be at most ${max}`)
    .meta({
      title: 'a size',
      examples: ['512', '64KiB', '1MiB'],
      [RANGE]: { unit: 'size', ...range } satisfies UnitRange,
    })
}
