// Decides whether a stored object already is as wanted, so that no write is needed. Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { KubeObject } from './resource.ts'

/**
 * This annotation has the digest of the *intent*, the object as it was last applied. It reveals removed fields, which a
 * comparison cannot.
 */
export const INTENT_ANNOTATION = 'trellis.dev/intent'

/** Returns the intent with its own digest as an annotation. */
export function marked<T extends KubeObject>(intent: T): T {
  const annotations = { ...intent.metadata.annotations, [INTENT_ANNOTATION]: digest(intent) }
  return { ...intent, metadata: { ...intent.metadata, annotations } }
}

/**
 * Returns true only if applying the marked intent would change nothing. It may return false by mistake, which costs one
 * needless write.
 */
export function matchesIntent(stored: KubeObject, intent: KubeObject): boolean {
  const mark = intent.metadata.annotations?.[INTENT_ANNOTATION]
  return mark !== undefined && stored.metadata.annotations?.[INTENT_ANNOTATION] === mark && covers(stored, intent)
}

/**
 * Returns whether `stored` has all values of `wanted`. It may have more, such as defaults. Lists are compared item by
 * item. Empty lists and objects count as absent, as on the API server.
 */
export function covers(stored: unknown, wanted: unknown): boolean {
  if (isEmpty(wanted)) return isEmpty(stored)
  if (Array.isArray(wanted))
    return (
      Array.isArray(stored) && stored.length === wanted.length && wanted.every((item, at) => covers(stored[at], item))
    )
  if (typeof wanted !== 'object' || wanted === null) return stored === wanted
  if (typeof stored !== 'object' || stored === null) return false
  return Object.entries(wanted).every(
    ([field, value]) => value === undefined || covers((stored as Record<string, unknown>)[field], value),
  )
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0)

/** Returns a digest of the value that does not depend on the order of its fields. */
export const digest = (value: unknown): string => bytesToHex(sha256(utf8ToBytes(canonical(value)))).slice(0, 32)

function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(item => canonical(item ?? null)).join(',')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${canonical(field)}`).join(',')}}`
}
