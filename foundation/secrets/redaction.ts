// Removes secrets from text. It finds the secrets that it was told of, also in encodings such as hex and base64, and
// other secrets by their form, such as a PEM key or a bearer token. Pure.
import { unescape as decodeUrl } from 'node:querystring'
import { assignmentPatterns, replaceUrlSecrets } from './secret-fields.ts'

export const REDACTED = '(redacted)'
/** A secret of at least this many characters counts as a key. No text contains such a string by chance. */
const KEY_CHARS = 16
/** Matches a run of characters that is long enough to contain a key. */
const KEY_RUN = new RegExp(`[\\w+/=-]{${KEY_CHARS},}`, 'g')
/** A longer secret is not searched for. It is a whole file, which no single line of a log can contain. */
const MAX_SEARCHED_CHARS = 4_096
/** Matches secrets that an ordinary sentence may contain by chance, such as `test` or `1234`, but not `hunter2`. */
const COMMON_WORD = /^(.{0,5}|[A-Z]?[a-z]{0,12}|[A-Z]{0,12}|[\d.]{0,9})$/
const BEARER = /\b(Bearer|Basic)[ \t]+[A-Za-z0-9._~+/=-]{8,}/gi
/** A cookie file as Bitcoin Core writes it. It changes at every start, so it cannot be learnt. */
const COOKIE = /(?<=__cookie__:)[\w+/=-]+/g
const PEM = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/g

export class Redactor {
  readonly #known = new Set([REDACTED, ''])
  /** The secrets that look like keys, by their beginning. A large testnet has thousands. */
  readonly #keys = new Map<string, string[]>()
  /** The spellings of secrets that are neither keys nor common words. `#phrasePattern` matches them all. */
  readonly #phrases = new Set<string>()
  #phrasePattern: RegExp | undefined
  /** The common words, which are replaced only behind the name of a secret. */
  readonly #words: string[] = []

  constructor(secrets: Iterable<string> = []) {
    for (const secret of secrets) this.learn(secret)
  }

  /** Adds a secret. Call it before redacting anything that may repeat it. */
  learn(secret: string): void {
    if (this.#known.has(secret) || secret.length > MAX_SEARCHED_CHARS) return
    this.#known.add(secret)
    if (COMMON_WORD.test(secret)) this.#words.push(secret)
    for (const form of new Set(spellings(secret))) {
      if (form.match(KEY_RUN)?.[0] === form) this.#keys.getOrInsert(form.slice(0, KEY_CHARS), []).push(form)
      else if (!COMMON_WORD.test(form)) this.#phrases.add(form)
    }
    this.#phrasePattern = undefined
  }

  /** Returns the text without secrets. */
  text(text: string): string {
    this.#phrasePattern ??= anyOf(this.#phrases)
    const rest = replaceUrlSecrets(text, () => REDACTED)
      .replace(PEM, REDACTED)
      .replace(COOKIE, REDACTED)
      // The exception is for sentences such as "basic validation failed".
      .replace(BEARER, (all, scheme) => (/^[Bb]asic [A-Z]?[a-z]+\.?$/.test(all) ? all : `${scheme} ${REDACTED}`))
      .replace(KEY_RUN, run => this.#withoutKeys(run))
      .replace(this.#phrasePattern, REDACTED)
    return this.#words.filter(word => rest.includes(word)).reduce(withoutAssigned, rest)
  }

  /** Redacts every known key within one match of `KEY_RUN`. */
  #withoutKeys(run: string): string {
    let rest = run
    for (let at = 0; at + KEY_CHARS <= rest.length; at++) {
      const found = this.#keys.get(rest.slice(at, at + KEY_CHARS))?.filter(key => rest.startsWith(key, at))
      if (found?.length) rest = rest.slice(0, at) + REDACTED + rest.slice(at + Math.max(...found.map(it => it.length)))
    }
    return rest
  }
}

/** Redacts `word` only where it is the value of a secret's name, as in `password=test`. */
const withoutAssigned = (text: string, word: string): string =>
  assignmentPatterns.reduce(
    (rest, pattern) => rest.replace(pattern, (_, name, sign, value) => name + sign + value.replace(word, REDACTED)),
    text,
  )

/**
 * Returns a pattern that matches any of these texts, the longest first. A short text of hex digits matches only as a
 * whole word, not within a hash.
 */
export function anyOf(texts: Iterable<string>): RegExp {
  const patterns = [...texts]
    .sort((a, b) => b.length - a.length)
    .map(text => (/^[\da-f]{1,15}$/i.test(text) ? `\\b${text}\\b` : RegExp.escape(text)))
  return new RegExp(patterns.join('|') || '(?!)', 'g')
}

/** Returns the ways in which a program may print a secret. */
function spellings(secret: string): string[] {
  const bare = secret.replace(/^(0x|Bearer |Basic )/, '').trim()
  if (/^([\da-f]{2}){8,}$/i.test(bare)) {
    const inBase64 = [Buffer.from(bare, 'hex'), Buffer.from(bare)].flatMap(base64Spellings)
    return [secret, bare, bare.toLowerCase(), bare.toUpperCase(), ...inBase64]
  }
  // A password that was found in a URL is encoded already.
  return [bare, decodeUrl(bare)].flatMap(text => [
    text,
    JSON.stringify(text).slice(1, -1),
    encodeURIComponent(text.toWellFormed()),
    new URLSearchParams({ '': text }).toString().slice(1),
    Buffer.from(text).toString('hex'),
    ...base64Spellings(Buffer.from(text)),
  ])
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
