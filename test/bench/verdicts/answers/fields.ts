// Changes one value in a JSON answer, without knowing what it means.

import { exactInteger, isLargeInteger, type LargeInteger } from '../../../../foundation/json/exact-json.ts'
import type { Chance } from '../../../../foundation/math/chance.ts'

type Value = string | number | boolean | LargeInteger

export interface Leaf {
  /** This is the path of the value, such as `result.logs[3].data`. */
  readonly path: string
  readonly value: Value
  replace(value: Value): void
}

/**
 * Returns the leaves in `parent[key]`. Nulls and empty lists are left out, because there is no other value of their
 * type to change them to.
 */
export function leavesOf(parent: object, key: string, path = key): Leaf[] {
  const value: unknown = Reflect.get(parent, key)
  if (value === null || value === undefined) return []
  if (typeof value !== 'object' || isLargeInteger(value))
    return [{ path, value: value as Value, replace: other => Reflect.set(parent, key, other) }]
  return Object.keys(value).flatMap(inner =>
    leavesOf(value, inner, Array.isArray(value) ? `${path}[${inner}]` : `${path}.${inner}`),
  )
}

/** Returns the path without positions in lists, such as `result.logs[].data`. */
export const fieldAt = (path: string): string => path.replaceAll(/\[\d+\]/g, '[]')

/** Returns another value of the same type. */
export function otherValue(value: Value, chance: Chance): Value {
  if (typeof value === 'boolean') return !value
  if (typeof value === 'number') return value + 1
  if (typeof value === 'string') return otherText(value, chance)
  return exactInteger(BigInt(value.rawJSON) + 1n)
}

/** Replaces one digit or letter, so that decimal, hexadecimal and base64 texts stay well-formed. */
function otherText(text: string, chance: Chance): string {
  // The last character before the padding of base64 has bits that mean nothing.
  const characters = [...text.matchAll(/[0-9a-z](?!=)/gi)].slice(text.startsWith('0x') ? 2 : 0)
  if (characters.length === 0) return `${text}1111`
  const { 0: old, index } = chance.pick(characters)
  const alphabet = /\d/.test(old) ? '123456789' : /[a-z]/.test(old) ? 'abcdef' : 'ABCDEF'
  return text.slice(0, index) + chance.pick([...alphabet.replace(old, '')]) + text.slice(index + 1)
}
