// The keys that a wallet writes on a chain whose state is keys and values. Pure.

export interface WrittenKeys {
  /** The keys that are read again and again. */
  readonly keys: string[]
  /** Returns the key that a transaction writes. */
  keyOf(run: string, serial: number): string
  /** Whether a transaction of this wallet can write the key. */
  has(key: string): boolean
}

/**
 * Returns the keys that begin with `prefix`. Every other transaction of a run overwrites one of `repeated` keys, an odd number, which shows
 * stale values. The others write a key once, because the sync of a node would repair a lost value that is written again. The first of
 * those is among `keys`, so that even a long run reads it to the end. A load only overwrites, so that its state does not grow.
 */
export function writtenKeys(prefix: string, repeated: number, isLoad: boolean): WrittenKeys {
  const keys = Array.from({ length: 1 + repeated }, (_, index) => `${prefix}-${index}`)
  const once = `${prefix}-once-`
  return {
    keys,
    keyOf(run, serial) {
      if (isLoad || serial % 2 === 1) return keys[1 + (serial % repeated)]!
      return serial === 0 ? keys[0]! : `${once}${run}-${serial}`
    },
    has: key => key.startsWith(once) || keys.includes(key),
  }
}
