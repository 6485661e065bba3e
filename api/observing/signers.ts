// Encodes and reads the part of a block's event that says which validators have not signed the block. A node often
// lacks a third of the signatures, so in a large testnet the event has one bit for each validator instead of a list of
// keys. The code is pure.
import { required } from '../../foundation/required.ts'
import type { Genesis } from '../configs/node-config.ts'
import type { ValidatorReports } from './observation.ts'

/** In a testnet with at most this many validators, events list keys instead of bits. */
export const MAX_LISTED_VALIDATORS = 32
const BITS_PER_DIGIT = 4

type Unsigned = Pick<ValidatorReports, 'unsigned' | 'unsignedBits'>

/** Returns the position of each validator by its key. */
export const validatorPositions = ({ validators }: Pick<Genesis, 'validators'>): Map<string, number> =>
  new Map(validators.map(({ publicKey }, at) => [publicKey, at]))

/** Returns the field with which an event names the validators that have not signed: a list of their keys, or bits. */
export function unsignedField(unsigned: readonly string[], positions: ReadonlyMap<string, number>): Unsigned {
  if (positions.size <= MAX_LISTED_VALIDATORS || !unsigned.every(key => positions.has(key))) return { unsigned }
  const digits = new Array<number>(Math.ceil(positions.size / BITS_PER_DIGIT)).fill(0)
  for (const key of unsigned) {
    const position = required(positions.get(key), 'the position of validator', key)
    const index = Math.floor(position / BITS_PER_DIGIT)
    digits[index] = required(digits[index], 'digit', index) | (1 << (position % BITS_PER_DIGIT))
  }
  return { unsignedBits: digits.map(digit => digit.toString(16)).join('') }
}

/**
 * Returns whether the reporting node has the validator's signature of the block. Returns undefined when the report does
 * not say.
 */
export function hasSignatureOf(
  { unsigned, unsignedBits }: Unsigned,
  { validator, validatorIndex: at }: { validator?: string | undefined; validatorIndex?: number | undefined },
): boolean | undefined {
  if (unsigned) return !unsigned.includes(validator ?? '')
  if (unsignedBits === undefined) return undefined
  // An event lists keys when a validator that is not in the genesis has not signed.
  if (at === undefined) return true
  const digit = Number.parseInt(unsignedBits[Math.floor(at / BITS_PER_DIGIT)] ?? '', 16)
  return Number.isNaN(digit) ? undefined : (digit & (1 << (at % BITS_PER_DIGIT))) === 0
}
