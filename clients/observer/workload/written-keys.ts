// The keys that a wallet writes on a chain whose state is keys and values. Pure.
import { required } from '../../../foundation/required.ts'

/** The lasting keys are used again after this many transactions, which bounds the state of a client. */
const LASTING_SERIALS = 8_192

export interface WrittenKeys {
  /** The workload reads these keys again and again. */
  readonly keys: string[]
  /** Returns the key that a transaction writes. */
  keyOf(serial: number): string
  /** Returns whether a transaction of this wallet can write the key. */
  has(key: string): boolean
}

/**
 * Returns the keys that begin with `prefix`.
 *
 * In a run, each transaction with an odd serial overwrites one of `repeated` keys, which makes stale values visible.
 * `repeated` must be odd, so that odd serials reach all of them. The other transactions write *lasting* keys, which are
 * not overwritten soon, because a later write would hide that a node has lost a value. The first lasting key is among
 * `keys` and is never overwritten, so that even a long run reads it to the end. A standing load only overwrites.
 */
export function writtenKeys(prefix: string, repeated: number, isLoad: boolean): WrittenKeys {
  const keys = Array.from({ length: 1 + repeated }, (_, index) => `${prefix}-${index}`)
  const lasting = `${prefix}-lasting-`
  return {
    keys,
    keyOf(serial) {
      if (isLoad || serial % 2 === 1) return required(keys[1 + (serial % repeated)], 'the key for transaction', serial)
      return serial === 0 ? required(keys[0], 'the first key') : `${lasting}${serial % LASTING_SERIALS}`
    },
    has: key => key.startsWith(lasting) || keys.includes(key),
  }
}
