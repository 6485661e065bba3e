// Converts between bytes and lowercase hex, which is used for map keys and JSON.
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js'

/**
 * `toHex` copies a hash into this buffer first. V8 moves a small array out of its heap when native code reads it, which
 * costs ten times as much as the copy.
 */
const word = new Uint8Array(32)

export function toHex(bytes: Uint8Array): string {
  if (bytes.length !== word.length) return bytesToHex(bytes)
  word.set(bytes)
  return bytesToHex(word)
}
/** Throws RangeError when the text is not hex. */
export const fromHex = (text: string): Uint8Array => hexToBytes(text)

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}
