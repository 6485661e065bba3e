// Compresses ("packs") a text with deflate. `known` is a text that sender and receiver both have, and serves as the
// dictionary. Compression is synchronous, so all that a process has written is in its socket when the process ends.

import { hash } from 'node:crypto'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { required } from '../required.ts'

/**
 * Each part of a stream is compressed against this many preceding characters, which hold the events of the last
 * few blocks.
 */
const WINDOW_CHARS = 4_096
/** A packed text begins with this mark. JSON and event streams never do. */
const MARK = '='

export const isPacked = (text: string): boolean => text.startsWith(MARK)

/** Returns 96 bits of the text's SHA-256. */
export const textDigest = (text: string): string => hash('sha256', text, 'base64url').slice(0, 16)

/** Returns zlib's options with `known` as the dictionary. */
const against = (known: string) => ({ chunkSize: 2_048, ...(known !== '' && { dictionary: Buffer.from(known) }) })

/** Returns one line: a mark, and the deflated text in base64. */
export const packText = (text: string, known = ''): string =>
  MARK + deflateRawSync(text, { ...against(known), memLevel: 6 }).toString('base64url')

/** Reverses `packText`. @throws Error when the line is damaged, or the text is longer than `maxBytes` */
export const unpackText = (line: string, maxBytes: number, known = ''): string =>
  inflateRawSync(Buffer.from(line.slice(MARK.length), 'base64url'), {
    ...against(known),
    maxOutputLength: maxBytes,
  }).toString()

/** Returns a function that turns each next part of a stream into a line. */
export function streamPacker(): (text: string) => string {
  let known = ''
  return text => {
    const line = packText(text, known)
    known = (known + text).slice(-WINDOW_CHARS)
    return `${line}\n`
  }
}

/**
 * Returns a function that takes what arrives from `streamPacker`, and calls `onText` with each part. A stream that is
 * not packed passes unchanged. The function throws when a line is damaged, or longer than `maxBytes`.
 */
export function streamUnpacker(onText: (text: string) => void, maxBytes: number): (arrived: string) => void {
  let known = ''
  let rest = ''
  let isPlain: boolean | undefined
  return arrived => {
    isPlain ??= !isPacked(arrived)
    if (isPlain) return onText(arrived)
    const lines = (rest + arrived).split('\n')
    rest = required(lines.pop(), 'the last line')
    for (const line of lines) {
      const text = unpackText(line, maxBytes, known)
      known = (known + text).slice(-WINDOW_CHARS)
      onText(text)
    }
    if (rest.length > maxBytes) throw new Error(`a line of the stream is longer than ${maxBytes} bytes`)
  }
}
