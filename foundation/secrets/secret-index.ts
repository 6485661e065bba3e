// Finds any of thousands of texts in one pass over another text. Pure.

import { MIN_SECRET_CHARS } from './ordinary-values.ts'

/** A text is indexed by pieces of this length, which are called *anchors*. */
const ANCHOR_CHARS = MIN_SECRET_CHARS
/** This much of a key counts as the key, because a long line may have been cut or wrapped within it. */
const FRAGMENT_CHARS = 16
/** With anchors at this distance, each fragment contains one. */
const ANCHOR_STEP = FRAGMENT_CHARS - ANCHOR_CHARS + 1
/** A fragment of fewer different characters, such as a run of zeros, is in many hashes too. */
const MIN_FRAGMENT_VARIETY = 5
/** This bounds the work at each place of a text, also if many secrets share a piece. */
const MAX_PER_ANCHOR = 8
/** Each character shifts the hash by this many bits, so only the characters of one anchor are left in it. */
const HASH_SHIFT = 3
const HASH_MASK = 2 ** (HASH_SHIFT * ANCHOR_CHARS) - 1
/** Such a secret counts only as a whole word, and not within a longer word, number or hash. */
const WORD_OR_NUMBER = /^(?:[A-Za-z]{1,15}|[\da-fA-F]{1,15})$/
const WORD_CHARACTER = /[A-Za-z\d]/

interface Anchor {
  readonly secret: string
  /** The place of the anchor in the secret. */
  readonly offset: number
  readonly findsFragments: boolean
}

const nextHash = (hash: number, code: number): number => ((hash << HASH_SHIFT) ^ code) & HASH_MASK

export class SecretIndex {
  readonly #anchors = new Map<string, Anchor[]>()
  /** Marks the hashes of all anchors, so that most places of a text need no look-up. */
  #hashes: Uint8Array | undefined

  /** Adds a text of at least `MIN_SECRET_CHARS`. With `findsFragments`, long parts of it are found too. */
  add(secret: string, findsFragments: boolean): void {
    let isIndexed = false
    const step = findsFragments ? ANCHOR_STEP : 1
    for (let offset = 0; offset + ANCHOR_CHARS <= secret.length; offset += step) {
      const others = this.#anchors.get(secret.slice(offset, offset + ANCHOR_CHARS))
      if (others && others.length >= MAX_PER_ANCHOR) continue
      this.#addAnchor({ secret, offset, findsFragments })
      isIndexed = true
      if (!findsFragments) return
    }
    if (!isIndexed) this.#addAnchor({ secret, offset: secret.length - ANCHOR_CHARS, findsFragments })
  }

  #addAnchor(anchor: Anchor): void {
    const piece = anchor.secret.slice(anchor.offset, anchor.offset + ANCHOR_CHARS)
    this.#anchors.getOrInsert(piece, []).push(anchor)
    let hash = 0
    for (let at = 0; at < ANCHOR_CHARS; at++) hash = nextHash(hash, piece.charCodeAt(at))
    this.#hashes ??= new Uint8Array(HASH_MASK + 1)
    this.#hashes[hash] = 1
  }

  /** Returns the text with `mark` in place of each secret. Secrets that overlap get one mark. */
  replace(text: string, mark: string): string {
    const found = this.#find(text)
    if (found.length === 0) return text
    let result = ''
    let done = 0
    for (const { start, end } of found.sort((a, b) => a.start - b.start)) {
      if (start >= done) result += text.slice(done, start) + mark
      done = Math.max(done, end)
    }
    return result + text.slice(done)
  }

  #find(text: string): Span[] {
    const found: Span[] = []
    const hashes = this.#hashes
    if (!hashes) return found
    let hash = 0
    for (let last = 0; last < text.length; last++) {
      hash = nextHash(hash, text.charCodeAt(last))
      const at = last + 1 - ANCHOR_CHARS
      if (hashes[hash] === 0 || at < 0) continue
      for (const anchor of this.#anchors.get(text.slice(at, last + 1)) ?? []) {
        const latest = found.at(-1)
        if (latest?.secret === anchor.secret && last < latest.end) continue
        const span = matchAt(text, at, anchor)
        if (span) found.push(span)
      }
    }
    return found
  }
}

interface Span {
  readonly secret: string
  readonly start: number
  readonly end: number
}

/** Extends an anchor that is at `at` to both sides. Returns the span, if that is enough of the secret. */
function matchAt(text: string, at: number, { secret, offset, findsFragments }: Anchor): Span | undefined {
  const shift = at - offset
  let start = at
  let end = at + ANCHOR_CHARS
  while (start > Math.max(0, shift) && text[start - 1] === secret[start - 1 - shift]) start--
  while (end < text.length && text[end] === secret[end - shift]) end++
  const length = end - start
  if (length < secret.length) {
    const isFragment = findsFragments && length >= FRAGMENT_CHARS
    return isFragment && new Set(text.slice(start, end)).size >= MIN_FRAGMENT_VARIETY
      ? { secret, start, end }
      : undefined
  }
  const isWithinWord = WORD_OR_NUMBER.test(secret) && WORD_CHARACTER.test((text[start - 1] ?? '') + (text[end] ?? ''))
  return isWithinWord ? undefined : { secret, start, end }
}
