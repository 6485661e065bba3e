// Hashes of blocks and ids of transactions. They stay in the notation of the client, such as hex, base58, base64 or a
// number.

export const MAX_HASH_CHARS = 256
const SHOWN_CHARS = 10

/** Returns the form in which two spellings of one id are equal: hex digits have no case and no `0x`. */
export function hashKey(hash: string): string {
  if (!/^(0x)?[0-9a-f]+$/i.test(hash)) return hash
  const digits = hash.toLowerCase()
  return digits.startsWith('0x') ? digits.slice(2) : digits
}

/**
 * Returns a part of a hash that distinguishes it from others, and that a search in the client's log finds. Usually that
 * is its start. If many hashes may share the start, as with the zeros of a proof of work, a padded number or a fixed
 * prefix, it is an ellipsis and the end.
 */
export function shortHash(hash: string, chars = SHOWN_CHARS): string {
  if (hash.length <= SHOWN_CHARS) return hash
  const prefix = /^0x/.test(hash) ? 2 : 0
  // Digests in hex, base58 or base64 differ from the first character on. CIDs begin with their type.
  const isDigest = /^[\w+/-]{21,}=*$/.test(hash) && !/^(0x)?0{4}|^(baf[yk]|Qm|AAAA)|^[a-z]{3,}[-_]|^\d+$/.test(hash)
  return isDigest ? hash.slice(0, prefix + chars) : `…${hash.replace(/=+$/, '').slice(-chars)}`
}
