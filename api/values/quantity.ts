// Amounts of CPU time and memory in Kubernetes' notation ("quantities").
import { z } from 'zod'
import { MAX_UNIT_CHARS, matched, RANGE, type Range, type UnitRange } from './units.ts'

// Kubernetes accepts nothing finer than a thousandth.
const cpuPattern = /^(\d+m|\d+(\.\d{1,3})?)$/
const memoryPattern = /^(\d+|\d+(\.\d{1,3})?(k|M|G|T|Ki|Mi|Gi|Ti))$/

const decimal = ['', 'k', 'M', 'G', 'T'] as const
const binary = ['', 'Ki', 'Mi', 'Gi', 'Ti'] as const

/** Returns the number in thousandths. */
const thousandths = (digits: string): bigint => {
  const [whole = '0', fraction = ''] = digits.split('.')
  return BigInt(whole + fraction.padEnd(3, '0'))
}

/** Converts an amount such as `250m`, `1` or `0.5` to thousandths of a core. Throws UnitError. */
export function milliCores(amount: string | number): number {
  const text = matched(String(amount), cpuPattern, 'an amount of CPU')
  return Number(text.endsWith('m') ? BigInt(text.slice(0, -1)) : thousandths(text))
}

/** Converts an amount such as `512Mi`, `1.5Gi` or `1G` to bytes, rounded up. Throws UnitError. */
export function memoryBytes(amount: string | number): number {
  const text = matched(String(amount), memoryPattern, 'an amount of memory')
  const [, digits = '', unit = ''] = /^([\d.]+)(.*)$/.exec(text) ?? []
  const power = Math.max(decimal.indexOf(unit as 'k'), binary.indexOf(unit as 'Ki'))
  const factor = (unit.endsWith('i') ? 1_024n : 1_000n) ** BigInt(power)
  return Number((thousandths(digits) * factor + 999n) / 1_000n)
}

/** Returns the amount in the API server's notation, so `1000m` becomes `1`. Throws UnitError. */
export function canonicalCpu(amount: string | number): string {
  const cores = milliCores(amount)
  return cores % 1_000 === 0 ? inUnits(cores / 1_000, 1_000, decimal) : `${cores}m`
}

/** Returns the amount in the API server's notation, so `1024Mi` becomes `1Gi`. Throws UnitError. */
export function canonicalMemory(amount: string | number): string {
  const value = memoryBytes(amount)
  // The API server uses decimal units below 1 Ki, even for an amount written in Ki.
  const isBinary = value >= 1_024 && String(amount).endsWith('i')
  return isBinary ? inUnits(value, 1_024, binary) : inUnits(value, 1_000, decimal)
}

/** Writes the value in the largest unit that leaves no fraction. */
function inUnits(value: number, step: number, names: readonly string[]): string {
  let power = 0
  let left = value
  while (left !== 0 && left % step === 0 && power < names.length - 1) {
    left /= step
    power++
  }
  return `${left}${names[power]}`
}

/** Returns the schema of a quantity, which is an integer or a text with this pattern, and lies within the range. */
const quantity = (
  pattern: RegExp,
  parse: (amount: string | number) => number,
  unit: 'cpu' | 'memory',
  title: string,
  examples: string[],
  range: Required<Range>,
) => {
  const { min, max } = range
  const isOne = (amount: string | number): boolean => pattern.test(String(amount))
  return z
    .union([z.int().min(0), z.string().max(MAX_UNIT_CHARS, { abort: true }).regex(pattern, `expected ${title}`)], {
      error: `expected ${title}`,
    })
    .refine(amount => !isOne(amount) || parse(amount) >= parse(min), `must be at least ${min}`)
    .refine(amount => !isOne(amount) || parse(amount) <= parse(max), `must be at most ${max}`)
    .meta({ title, examples, [RANGE]: { unit, ...range } satisfies UnitRange })
}

/** Returns the schema of an amount of CPU time, in which a plain number counts cores. */
export const cpu = (range: Required<Range>) =>
  quantity(cpuPattern, milliCores, 'cpu', 'an amount of CPU', ['250m', '1'], range)

/** Returns the schema of an amount of memory or storage, in which a plain number counts bytes. */
export const memory = (range: Required<Range>) =>
  quantity(memoryPattern, memoryBytes, 'memory', 'an amount of memory', ['512Mi', '1Gi'], range)
