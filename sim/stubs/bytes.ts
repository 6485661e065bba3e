// Replaces uint8arrays/alloc and uint8arrays/concat, which make a Buffer and then a view of it for each array.
const POOL_BYTES = 4_096

let pool = new ArrayBuffer(POOL_BYTES)
let used = 0

/** Returns an array of zeros. Small arrays share a buffer. */
export function alloc(size = 0): Uint8Array {
  if (size > POOL_BYTES / 4) return new Uint8Array(size)
  if (used + size > POOL_BYTES) {
    pool = new ArrayBuffer(POOL_BYTES)
    used = 0
  }
  const bytes = new Uint8Array(pool, used, size)
  // The next array is aligned, so that it can have views of wider numbers.
  used = (used + size + 7) & ~7
  return bytes
}

export const allocUnsafe = alloc

export function concat(
  parts: readonly Uint8Array[],
  size = parts.reduce((sum, part) => sum + part.length, 0),
): Uint8Array {
  const bytes = alloc(size)
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}
