// Carries a number that a user typed, and that a double would change, such as `1.0`, `1e18` or 2^63 - 1.
// Such a *typed number* is a text with a prefix. So it passes unchanged through JSON files, messages between processes
// and a cluster's API server, and it becomes a number again only where it is written for a client or a user.
import { rawJSON } from './exact-json.ts'

const PREFIX = '!number '
const TYPED_NUMBER = /^!number -?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/

/** Returns the typed number with these digits, which must be a number in JSON's notation. */
export const typedNumber = (digits: string): string => `${PREFIX}${digits}`

/** Returns the digits of a typed number, or undefined for any other value. */
export const typedDigits = (value: unknown): string | undefined =>
  typeof value === 'string' && TYPED_NUMBER.test(value) ? value.slice(PREFIX.length) : undefined

/** A replacer with which `JSON.stringify` writes typed numbers, and bigints, as numbers. */
export function writeTypedNumbers(_field: string, value: unknown): unknown {
  const digits = typeof value === 'bigint' ? String(value) : typedDigits(value)
  return digits === undefined ? value : rawJSON(digits)
}
