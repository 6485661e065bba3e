// The changes that a plan would make to the objects of a cluster. Pure.
import type { KubeObject } from '../../operator/runtime/resource.ts'

type ObjectAction = 'create' | 'change' | 'keep' | 'remove'

export interface ObjectChange {
  readonly action: ObjectAction
  readonly kind: string
  readonly name: string
  /** `spec.replicas: 3 -> 5`; only the path for secret or long values. */
  readonly changes: readonly string[]
  /** As it would be stored, without secrets; absent for objects that are kept or removed. */
  readonly object?: object
}

/** Listed changes per object; the rest is counted. */
const MAX_CHANGES = 20
const MAX_VALUE_CHARS = 48
const HIDDEN = '(hidden)'

/** The fields of `wanted` that differ in `stored`. Other fields of `stored` belong to other managers and are ignored. */
export function changesOf(stored: unknown, wanted: unknown): string[] {
  const found = [...differences(stored, wanted, '', isSecret(wanted))]
  const rest = found.length - MAX_CHANGES
  return rest > 0 ? [...found.slice(0, MAX_CHANGES), `and ${rest} more`] : found
}

/** The object for display, with the values of a Secret hidden. */
export function shown(object: KubeObject): object {
  if (!isSecret(object)) return object
  const { data = {}, ...rest } = object as KubeObject & { data?: Record<string, string> }
  return { ...rest, data: Object.fromEntries(Object.keys(data).map(key => [key, HIDDEN])) }
}

function* differences(stored: unknown, wanted: unknown, path: string, secret: boolean): Generator<string> {
  if (isObject(wanted)) {
    const below = isObject(stored) ? stored : {}
    for (const [field, value] of Object.entries(wanted)) {
      const inner = /^[A-Za-z_][A-Za-z0-9_]*$/.test(field)
        ? `${path && `${path}.`}${field}`
        : `${path}[${JSON.stringify(field)}]`
      yield* differences(below[field], value, inner, secret)
    }
    return
  }
  if (Array.isArray(wanted) && Array.isArray(stored) && wanted.length === stored.length) {
    for (const [index, value] of wanted.entries()) yield* differences(stored[index], value, `${path}[${index}]`, secret)
    return
  }
  if (wanted === undefined || JSON.stringify(stored) === JSON.stringify(wanted)) return
  const before = valueText(stored)
  const now = valueText(wanted)
  if (secret || before === undefined || now === undefined) yield path
  else yield stored === undefined ? `${path}: ${now}` : `${path}: ${before} -> ${now}`
}

/** Undefined when it is too long for a line. */
function valueText(value: unknown): string | undefined {
  const text = value === undefined ? 'absent' : typeof value === 'string' ? value : JSON.stringify(value)
  return text.length > MAX_VALUE_CHARS || text.includes('\n') ? undefined : text
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const isSecret = (value: unknown): boolean => isObject(value) && value.kind === 'Secret'
