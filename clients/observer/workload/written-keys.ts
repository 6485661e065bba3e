// The keys that a wallet writes on a chain whose state is keys and values. Pure.

/** The keys that last are used again after this many transactions, which bounds the state of a client. */
const LASTING_SERIALS = 8_192

export interface WrittenKeys {
  /** The keys that are read again and again. */
  readonly keys: string[]
  /** Returns the key that a transaction writes. */
  keyOf(serial: number): string
  /** Whether a transaction of this wallet can write the key. */
  has(key: string): boolean
}

/**
 * Returns the keys that begin with `prefix`. Every other transaction of a run overwrites one of `repeated` keys, an odd number, which shows
 * stale values. The values of the others last, because the sync of a node would repair a lost value that is soon written again. The first of
 * those is among `keys` and is never overwritten, so that even a long run reads it to the end. A load only overwrites.
 */
export function writtenKeys(prefix: string, repeated: number, isLoad: boolean): WrittenKeys {
  const keys = Array.from({ length: 1 + repeated }, (_, index) => `${prefix}-${index}`)
  const lasting = `${prefix}-lasting-`
  return {
    keys,
    keyOf(serial) {
      if (isLoad || serial % 2 === 1) return keys[1 + (serial % repeated)]!
      return serial === 0 ? keys[0]! : `${lasting}${serial % LASTING_SERIALS}`
    },
    has: key => key.startsWith(lasting) || keys.includes(key),
  }
}
