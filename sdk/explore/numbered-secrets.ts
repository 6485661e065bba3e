// Keeps the secrets of a search's input files out of its stored state, where each has a number in its place. A search
// that resumes takes the values from its input files again.

import { referencesIn } from '../../api/testnet/references.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { MIN_SECRET_CHARS } from '../../foundation/secrets/ordinary-values.ts'
import { mapFields, secretFieldsOf } from '../../foundation/secrets/secret-fields.ts'
import { isBytes } from '../../foundation/secrets/secret-values.ts'
import { findPublic, findSettings, secretSeedOf } from '../../testnet/secrets.ts'

const NUMBERED = /\(secret (\d+)\)/g

/** A secret list of bytes is stored as an object with this one field, which has its number. */
const BYTES = '(bytes)'

/** A list of bytes counts as one text. */
function mapTexts(value: unknown, replace: (text: string) => string): unknown {
  if (typeof value === 'string') return replace(value)
  const hidden = hiddenBytes(value)
  const text = hidden ?? (isBytes(value) ? JSON.stringify(value) : undefined)
  if (text === undefined) return mapFields(value, (_, inner) => mapTexts(inner, replace))
  const replaced = replace(text)
  if (replaced === text) return value
  return hidden === undefined ? { [BYTES]: replaced } : JSON.parse(replaced)
}

const hiddenBytes = (value: unknown): string | undefined => (value as { [BYTES]?: string } | null | undefined)?.[BYTES]

/**
 * Returns two functions for plain data that has the input files in its field `subject`. `hide` replaces the secrets of
 * these files with numbers, and `restore` puts them back.
 */
export function numberedSecrets(subject: Readonly<Record<string, unknown>>) {
  const testnet = subject['the testnet'] as Testnet | undefined
  const ofTestnet = testnet ? [...referencesIn(testnet).map(({ text }) => text), secretSeedOf(testnet)] : []
  // Names are never hidden, because lists of searches read them from the state without restoring it.
  const isPublic = findPublic(subject)
  const secrets = [...new Set([...secretFieldsOf(subject, findSettings(testnet)), ...ofTestnet])]
    .filter(secret => secret.length >= MIN_SECRET_CHARS && !isPublic(secret))
    .sort((a, b) => b.length - a.length)
  // Only the text between the marks is searched again, because a mark may contain another secret.
  const hideIn = (text: string): string => {
    const secret = secrets.find(each => text.includes(each))
    if (secret === undefined) return text
    const mark = `(secret ${secrets.indexOf(secret)})`
    return text.split(secret).map(hideIn).join(mark)
  }
  return {
    hide: <T>(value: T): T => (secrets.length > 0 ? (mapTexts(value, hideIn) as T) : value),
    restore<T extends { readonly subject: unknown }>(stored: T): T {
      const values = new Map(numberedValues(stored.subject, subject))
      const restoreIn = (text: string): string => text.replace(NUMBERED, (found, number) => values.get(number) ?? found)
      return values.size > 0 ? (mapTexts(stored, restoreIn) as T) : stored
    },
  }
}

/**
 * Returns what `now` has in the places at which `stored` has numbers. So the state can be restored whichever secrets
 * the release that stored it has hidden.
 */
function numberedValues(stored: unknown, now: unknown): [number: string, value: string][] {
  const hidden = hiddenBytes(stored)
  if (hidden !== undefined) return isBytes(now) ? numberedValues(hidden, JSON.stringify(now)) : []
  if (typeof stored === 'object' && stored !== null)
    return Object.entries(stored).flatMap(([field, inner]) =>
      numberedValues(inner, (now as Record<string, unknown> | undefined)?.[field]),
    )
  if (typeof stored !== 'string' || typeof now !== 'string') return []
  const numbers = [...stored.matchAll(NUMBERED)].map(([, number = '']) => number)
  if (numbers.length === 0) return []
  const between = stored.split(NUMBERED).filter((_, index) => index % 2 === 0)
  const [, ...values] = new RegExp(`^${between.map(text => RegExp.escape(text)).join('(.+?)')}$`, 's').exec(now) ?? []
  return values.map((value, index) => [numbers[index] ?? '', value])
}
