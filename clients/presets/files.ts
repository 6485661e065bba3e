// Turns the documents of a preset, and the changes of `client.files`, into the texts of files. Pure.

import { parse, stringify } from 'smol-toml'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import { rawJSON } from '../../foundation/json/exact-json.ts'
import { required } from '../../foundation/required.ts'
import type { Fields } from './client.ts'

/** Returns the text of a file: JSON, TOML or `name=value` lines (`.conf`), by the end of its name. */
export function renderFile(path: string, fields: Fields): string {
  if (path.endsWith('.toml')) return stringify(fields)
  if (!path.endsWith('.conf')) return `${JSON.stringify(fields, null, 2)}\n`
  // A name with several values has a line for each.
  return Object.entries(fields)
    .flatMap(([name, value]) => [value].flat().map(each => `${name}=${each}\n`))
    .join('')
}

/** Returns the text of each file, with what the changes replace or add. */
export function renderFiles(
  files: Readonly<Record<string, Fields>>,
  changes: Readonly<Record<string, string | Fields>> = {},
): Record<string, string> {
  const textOf = (path: string, change: string | Fields = {}): string =>
    typeof change === 'string' ? change : renderFile(path, mergeLayers(files[path] ?? {}, change))
  return Object.fromEntries(Object.keys({ ...files, ...changes }).map(path => [path, textOf(path, changes[path])]))
}

/** Returns the text of a file that a program wrote, with these fields changed. @throws the parser's error */
export function patchFile(path: string, text: string, change: Fields): string {
  // The new lines are appended. If a name occurs twice, a program takes either its last value or all of them.
  if (path.endsWith('.conf')) return `${text}\n${renderFile(path, change)}`
  const fields = path.endsWith('.toml') ? parse(text, { integersAsBigInt: true }) : parseKeepingNumbers(text)
  const merged = mergeLayers(fields, change)
  if (path.endsWith('.toml')) return stringify(withBigIntegers(merged, change) as Fields, { numbersAsFloat: true })
  return renderFile(path, merged)
}

/**
 * Returns the text of a TOML file in which `table` has got the given fields, except those that it already sets to
 * something other than empty, 0 or false.
 */
export function fillTomlTable(text: string, table: string, fields: Fields): string {
  const written = (parse(text, { integersAsBigInt: true })[table] ?? {}) as Fields
  const open = Object.entries(fields).filter(([name]) => !written[name])
  return patchFile('.toml', text, { [table]: Object.fromEntries(open) })
}

/**
 * Turns the whole numbers of a change into bigints, which are written as integers. TOML tells 1 from 1.0, and programs
 * insist on the difference.
 */
function withBigIntegers(value: unknown, change: unknown): unknown {
  if (change === undefined) return value
  if (Number.isInteger(value)) return BigInt(value as number)
  if (Array.isArray(value)) return value.map(each => withBigIntegers(each, each))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, withBigIntegers(each, (change as Fields)[name])]),
  )
}

/** Parses JSON whose numbers may have more digits than a double keeps, as the balances of a genesis do. */
export const parseKeepingNumbers = (text: string): Fields =>
  JSON.parse(text, (_, value, context?: { source?: string }) =>
    typeof value === 'number' && !Number.isSafeInteger(value)
      ? rawJSON(required(context?.source, 'the source text of a number'))
      : value,
  )
