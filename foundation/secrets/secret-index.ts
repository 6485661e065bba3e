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
/** A longer fragment always counts, so that a long repetition is not compared again from each of its places. */
const MAX_HASH_CHARS = 64
/** This bounds the work at each place of a text, also if many secrets share a piece. */
const MAX_PER_ANCHOR = 8
/** The hash of an anchor is a polynomial in this base, so that it can roll along a text (Rabin and Karp). */
const BASE = 131
const FIRST_FACTOR = (BASE ** ANCHOR_CHARS) | 0
const FILTER_BITS = 22
/** Such a secret counts only as a whole word, and not within a longer word, number or hash. */
const WORD_OR_NUMBER = /^(?:[A-Za-z]{1,15}|[\da-fA-F]{1,15})$/
const WORD_CHARACTER = /[A-Za-z\d]/

interface Anchor {
  readonly secret: string
  /** The place of the anchor in the secret. */
  readonly offset: number
  readonly findsFragments: boolean
}

/** Returns the hash of the anchor that ends at `last`, from that of the anchor before it. */
function rolled(hash: number, text: string, last: number): number {
  const leaving = last < ANCHOR_CHARS ? 0 : text.charCodeAt(last - ANCHOR_CHARS)
  return (Math.imul(hash, BASE) + text.charCodeAt(last) - Math.imul(leaving, FIRST_FACTOR)) | 0
}

/** Spreads the hashes over the filter, by Knuth's multiplicative method. */
const placeInFilter = (hash: number): number => Math.imul(hash, 0x9e_37_79_b1) >>> (32 - FILTER_BITS)

export class SecretIndex {
  readonly #anchors = new Map<string, Anchor[]>()
  /** Marks the hashes of all anchors, so that most places of a text need no look-up. */
  #filter: Uint8Array | undefined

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
    for (let at = 0; at < ANCHOR_CHARS; at++) hash = rolled(hash, piece, at)
    this.#filter ??= new Uint8Array(2 ** FILTER_BITS)
    this.#filter[placeInFilter(hash)] = 1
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
    const filter = this.#filter
    if (!filter) return found
    let hash = 0
    for (let last = 0; last < text.length; last++) {
      hash = rolled(hash, text, last)
      const at = last + 1 - ANCHOR_CHARS
      if (filter[placeInFilter(hash)] === 0 || at < 0) continue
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
    const isTelling = (): boolean =>
      length > MAX_HASH_CHARS || new Set(text.slice(start, end)).size >= MIN_FRAGMENT_VARIETY
    return isFragment && isTelling() ? { secret, start, end } : undefined
  }
  const isWithinWord = WORD_OR_NUMBER.test(secret) && WORD_CHARACTER.test((text[start - 1] ?? '') + (text[end] ?? ''))
  return isWithinWord ? undefined : { secret, start, end }
}
