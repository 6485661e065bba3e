// Suggests a valid spelling for a value whose unit is wrong, for the error messages of the parser. A *reading* is one
// way to understand such a value. Where the same letters have several readings, the suggestion names them all: other
// tools read `250mbps` as megabits or megabytes, and `5m` as minutes or milliseconds.
import { MAX_UNIT_CHARS, type UnitName } from '../values/units.ts'

/** A valid way to write the value, and its meaning. */
type Reading = readonly [text: string, meaning: string]
/** Returns the readings of a number that is followed by these lowercase letters. */
type Readings = (digits: string, letters: string) => readonly Reading[]

const words: Readonly<Record<string, string>> = { '': '', k: 'kilo', m: 'mega', g: 'giga' }
/** Returns the letter as metric prefixes are written: `k`, `M` or `G`. */
const decimal = (prefix: string): string => (prefix === 'k' ? 'k' : prefix.toUpperCase())
const binary = (prefix: string): string => `${prefix.toUpperCase()}i`

const rate: Readings = (digits, letters) => {
  const [, prefix, i, what = ''] = /^([kmg]?)(i?)(bits?|bytes?|b|)(?:ps|\/s|\/sec|\/second|)$/.exec(letters) ?? []
  if (prefix === undefined) return []
  if (i) return [[`${digits}${binary(prefix)}B/s`, 'bytes']]
  const bits: Reading = [`${digits}${decimal(prefix)}bit/s`, `${words[prefix]}bits`]
  const bytes: Reading = [`${digits}${decimal(prefix)}B/s`, `${words[prefix]}bytes`]
  if (what.startsWith('bit')) return [bits]
  return what.startsWith('byte') ? [bytes] : [bits, bytes]
}

/** Returns the readings of a size. The `suffix` is `B` for sizes, and empty for amounts in Kubernetes' notation. */
const size =
  (suffix: 'B' | ''): Readings =>
  (digits, letters) => {
    const [, prefix, i] = /^([kmgt]?)(i?)(?:b|bytes?|)$/.exec(letters) ?? []
    if (prefix === undefined) return []
    // A number without a unit is refused only when it is far too small.
    if (letters === '') return [[`${digits}Mi${suffix}`, 'mebibytes']]
    if (prefix === '') return [[digits, 'bytes']]
    const power = ' kmgt'.indexOf(prefix)
    const bytes = (base: number): string => `${(base ** power).toLocaleString('en')} bytes each`
    const powerOfTwo: Reading = [`${digits}${binary(prefix)}${suffix}`, bytes(1_024)]
    return i ? [powerOfTwo] : [[`${digits}${decimal(prefix)}${suffix}`, bytes(1_000)], powerOfTwo]
  }

const times: readonly (readonly [letters: RegExp, unit: string, meaning: string])[] = [
  [/^(|s|secs?|seconds?)$/, 's', 'seconds'],
  [/^(m|mins?|minutes?)$/, 'm', 'minutes'],
  [/^(|m|ms|msecs?|millis|milliseconds?)$/, 'ms', 'milliseconds'],
  [/^(h|hrs?|hours?)$/, 'h', 'hours'],
]
const duration: Readings = (digits, letters) => {
  if (/^(d|days?)$/.test(letters)) return [[`${Number(digits) * 24}h`, 'hours']]
  if (/^([uµ]s|micros|microseconds?)$/.test(letters)) return [[`${Number(`${digits}e-3`)}ms`, 'milliseconds']]
  return times.flatMap(([pattern, unit, meaning]): Reading[] =>
    pattern.test(letters) ? [[`${digits}${unit}`, meaning]] : [],
  )
}

const percentage: Readings = (digits, letters) => {
  if (letters !== '') return []
  const percent: Reading = [`${digits}%`, `${digits} of a hundred`]
  return Number(digits) > 1 ? [percent] : [[`${Number(`${digits}e2`)}%`, `${digits} of all`], percent]
}

const fraction: Readings = (digits, letters) => {
  const [whole = '', decimals = ''] = digits.split('.')
  const places = decimals.length + (letters === '%' ? 2 : 0)
  return /^%?$/.test(letters) ? [[`${Number(whole + decimals)}/${10 ** places}`, 'a fraction']] : []
}

const cpu: Readings = (digits, letters) => {
  // A whole number without a unit is refused only when it is far too many cores.
  const plain = digits.includes('.') ? Number(digits) * 1_000 : digits
  const thousandths = { m: digits, '%': Number(digits) * 10, '': plain }[letters]
  return thousandths === undefined ? [] : [[`${thousandths}m`, 'thousandths of a core']]
}

const readings: Readonly<Record<UnitName, Readings>> = {
  duration,
  size: size('B'),
  rate,
  percentage,
  fraction,
  cpu,
  memory: size(''),
}

/** Returns a fix `write ...` with all readings of the value that pass `accepts`, or undefined if there are none. */
export function unitFix(unit: UnitName, value: unknown, accepts: (text: string) => boolean): string | undefined {
  if (typeof value !== 'string' && typeof value !== 'number') return undefined
  if (String(value).length > MAX_UNIT_CHARS) return undefined
  // A comma before three digits may be a thousands separator, so that the meaning is uncertain.
  const plain = String(value)
    .replaceAll(/\s+/g, '')
    .replace(/^(\d+),(\d{1,2}|\d{4,})(?!\d)/, '$1.$2')
  if (plain !== String(value) && accepts(plain)) return `write \`${plain}\``
  const [, digits, letters = ''] = /^(\d+(?:\.\d+)?)([a-zµ/%]*)$/i.exec(plain) ?? []
  const all = digits === undefined ? [] : readings[unit](digits, letters.toLowerCase())
  const taken = all.filter(([text]) => accepts(text))
  if (taken.length === 0) return undefined
  return `write ${taken.map(([text, meaning]) => (all.length > 1 ? `\`${text}\` for ${meaning}` : `\`${text}\``)).join(' or ')}`
}
