// Removes secrets from text. It finds the secrets that it was told of, also in encodings such as hex and base64, and
// other secrets by their form, such as a PEM key or a bearer token. Pure.
import { unescape as decodeUrl } from 'node:querystring'
import { withoutControls } from '../text/printable.ts'
import { replaceUrlSecrets } from './credentials.ts'
import { isCommon } from './ordinary-values.ts'
import { SecretIndex } from './secret-index.ts'

export const REDACTED = '(redacted)'
/** Of a longer secret, only parts of its beginning are searched for. Its lines and fields are learnt apart. */
const MAX_SECRET_CHARS = 4_096
/** Every long part of a key or of a mnemonic is secret too. That does not hold for a sentence or a URL. */
const KEY_OR_MNEMONIC =
  /^(?:(?=.*(?:\d.*\d|[a-z][A-Z]))(?!.*(?:[a-z]{4}[-_/]){2})[\w+/=.-]{20,}|(?:[a-z]{3,8} ){11,}[a-z]{3,8})$/
const BEARER = /\b(Bearer|Basic)[ \t]+[A-Za-z0-9._~+/=-]{8,}/gi
/** A cookie file as Bitcoin Core writes it. It changes at every start, so it cannot be learnt. */
const COOKIE = /(?<=__cookie__:)[\w+/=-]+/g
const PEM = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/g

export class Redactor {
  readonly #known = new Set([REDACTED])
  readonly #index = new SecretIndex()

  constructor(secrets: Iterable<string> = []) {
    for (const secret of secrets) this.learn(secret)
  }

  /** Adds a secret, unless it is short or a common word. Call it before redacting anything that may repeat it. */
  learn(secret: string): void {
    if (this.#known.has(secret) || isCommon(secret)) return
    this.#known.add(secret)
    if (secret.length > MAX_SECRET_CHARS) {
      this.#index.add(secret.slice(0, MAX_SECRET_CHARS), true)
      return
    }
    const findsFragments = KEY_OR_MNEMONIC.test(secret)
    for (const form of new Set(spellings(secret)))
      if (!isCommon(form)) this.#index.add(form, findsFragments && secret.includes(form))
  }

  /** Returns the text without secrets. It loses its colours if one changes within a secret, as `grep` makes it. */
  text(text: string): string {
    const safe = this.#replace(text)
    const shown = withoutControls(safe)
    if (shown === safe) return safe
    const safeShown = this.#replace(shown)
    return safeShown === shown ? safe : safeShown
  }

  #replace(text: string): string {
    // The known secrets go first, because a form may match only a part of one.
    const rest = this.#index.replace(text.replace(PEM, REDACTED), REDACTED)
    return (
      replaceUrlSecrets(rest, () => REDACTED)
        .replace(COOKIE, REDACTED)
        // The exception is for sentences such as "basic validation failed".
        .replace(BEARER, (all, scheme) => (/^[Bb]asic [A-Z]?[a-z]+\.?$/.test(all) ? all : `${scheme} ${REDACTED}`))
    )
  }
}

/** Removes the secrets from the message of an error and from the lines that it carries, and returns the same error. */
export function redactError(error: unknown, redact: (text: string) => string): unknown {
  if (!(error instanceof Error)) return error
  const fields = error as unknown as Record<string, unknown>
  const inValue = (value: unknown): unknown => (typeof value === 'string' ? redact(value) : redactError(value, redact))
  for (const name of Object.getOwnPropertyNames(error)) {
    const value = fields[name]
    // A field that cannot be set stays as it is.
    Reflect.set(error, name, Array.isArray(value) ? value.map(inValue) : inValue(value))
  }
  return error
}

/** Returns the ways in which a program may print a secret. */
function spellings(secret: string): string[] {
  const bare = secret.replace(/^(0x|Bearer |Basic )/, '').trim()
  if (/^([\da-f]{2}){8,}$/i.test(bare)) {
    const bytes = Buffer.from(bare, 'hex')
    const inBase64 = [bytes, Buffer.from(bare)].flatMap(base64Spellings)
    // JSON, Rust and Go print a list of bytes in these ways.
    const asLists = [',', ', ', ' '].map(between => bytes.join(between))
    return [secret, bare, bare.toLowerCase(), bare.toUpperCase(), ...inBase64, ...asLists]
  }
  // A password that was found in a URL is encoded already.
  return [bare, decodeUrl(bare)].flatMap(text => [
    text,
    // A URL has its host in lower case.
    ...(/^(?=.*\d)[\w-]+$/.test(text) ? [text.toLowerCase()] : []),
    ...jsonSpellings(text),
    encodeURIComponent(text.toWellFormed()),
    new URLSearchParams({ '': text }).toString().slice(1),
    Buffer.from(text).toString('hex'),
    ...base64Spellings(Buffer.from(text)),
  ])
}

/** Returns how the text looks within JSON. By default, Go also escapes the signs of HTML, and Python all but ASCII. */
function jsonSpellings(text: string): string[] {
  const plain = JSON.stringify(text).slice(1, -1)
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  return [plain, plain.replace(/[<>&]/g, escaped), plain.replace(/[^ -~]/g, escaped)]
}

/**
 * Returns how the bytes look in base64, alone and within longer data. There they can begin at three offsets, and only
 * the characters that do not depend on the neighbouring bytes are returned.
 */
function base64Spellings(bytes: Buffer): string[] {
  return (['base64', 'base64url'] as const).flatMap(encoding => [
    bytes.toString(encoding),
    ...[0, 1, 2].map(offset =>
      Buffer.concat([Buffer.alloc(offset), bytes])
        .toString(encoding)
        .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
    ),
  ])
}
