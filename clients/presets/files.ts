// Turns the documents of a preset, and the changes of `client.files`, into the texts of files. Pure.

import { parse, stringify } from 'smol-toml'
import { isMap, parseDocument, stringify as stringifyYaml, type YAMLMap } from 'yaml'
import { formatOfFile } from '../../api/client/file-formats.ts'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import { rawJSON } from '../../foundation/json/exact-json.ts'
import { typedDigits, writeTypedNumbers } from '../../foundation/json/typed-number.ts'
import { required } from '../../foundation/required.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import type { Fields } from './client.ts'

/** Returns the text of a file: JSON, TOML, YAML or `name=value` lines (`.conf`), by the end of its name. */
export function renderFile(path: string, fields: Fields): string {
  switch (formatOfFile(path)) {
    case 'toml':
      return withTypedNumbers(stringify(fields))
    case 'yaml':
      return stringifyYaml(fields, { ...exactYaml, aliasDuplicateObjects: false, lineWidth: 0 })
    case 'conf':
      // A name with several values has a line for each.
      return Object.entries(fields)
        .flatMap(([name, value]) => [value].flat().map(each => `${name}=${typedDigits(each) ?? each}\n`))
        .join('')
    default:
      return `${JSON.stringify(fields, writeTypedNumbers, 2)}\n`
  }
}

/** The TOML library writes a typed number as a text in quotes. This puts its digits in that place. */
const withTypedNumbers = (toml: string): string =>
  toml.replace(/"((?:[^"\\]|\\.)*)"/g, (quoted, text: string) => typedDigits(text) ?? quoted)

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
  switch (formatOfFile(path)) {
    case 'conf':
      // The new lines are appended. If a name occurs twice, a program takes either its last value or all of them.
      return `${text}\n${renderFile(path, change)}`
    case 'toml': {
      const merged = mergeLayers(parse(text, { integersAsBigInt: true }), change)
      return withTypedNumbers(stringify(withBigIntegers(merged, change) as Fields, { numbersAsFloat: true }))
    }
    case 'yaml':
      return patchYaml(text, renderFile(path, change))
    default:
      return renderFile(path, mergeLayers(parseKeepingNumbers(text), change))
  }
}

/** Merges one YAML text into another. With the schema `failsafe` all values are texts, so each keeps its spelling. */
function patchYaml(text: string, change: string): string {
  const document = parseDocument(text, { schema: 'failsafe' })
  const [error] = document.errors
  if (error) throw error
  const merge = (below: YAMLMap, above: YAMLMap): void => {
    for (const pair of above.items) {
      const old = below.get(pair.key, true)
      if (isMap(old) && isMap(pair.value)) merge(old, pair.value)
      else below.set(pair.key, pair.value)
    }
  }
  const { contents } = parseDocument(change, { schema: 'failsafe' })
  if (!isMap(document.contents) || !isMap(contents)) throw new Error('it is not a mapping')
  merge(document.contents, contents)
  return document.toString({ lineWidth: 0 })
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

/** Parses JSON so that each number is written again as it was, such as a balance that no double can hold. */
export const parseKeepingNumbers = (text: string): Fields =>
  JSON.parse(text, (_, value, context?: { source?: string }) => {
    if (typeof value !== 'number') return value
    const source = required(context?.source, 'the source text of a number')
    return source === String(value) ? value : rawJSON(source)
  })
