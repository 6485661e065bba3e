// Parses the options whose values are numbers.
import { InvalidArgumentError } from 'commander'
import { duration, milliseconds } from '../../api/values/units.ts'

/** Parses a number of seconds, or a duration such as `90s`, into milliseconds. @throws InvalidArgumentError */
export function parseSeconds(text: string): number {
  const seconds = duration().safeParse(text).success ? milliseconds(text) / 1_000 : Number(text)
  if (!(seconds > 0 && seconds <= 3_600))
    throw new InvalidArgumentError('Expected seconds from 1 to 3600, or a duration such as 90s or 3m.')
  return seconds * 1_000
}

const MAX_SHARDS = 256

/** Parses a shard such as `2/4` into its two numbers. @throws InvalidArgumentError */
export function parseShard(text: string): { number: number; of: number } {
  const [number = 0, of = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (number < 1 || number > of || of > MAX_SHARDS)
    throw new InvalidArgumentError(`Expected a part from 1 and the number of parts, at most ${MAX_SHARDS}, as in 2/4.`)
  return { number, of }
}

const DEFAULT_MAX = 100_000

/**
 * Returns a parser of whole numbers from `least` to `most`. For any other text, the parser throws an
 * InvalidArgumentError that calls the value `what`.
 */
export const numberFrom =
  (least: number, what = 'whole number', most = DEFAULT_MAX) =>
  (text: string): number => {
    const number = Number(text)
    if (!Number.isInteger(number) || number < least || number > most)
      throw new InvalidArgumentError(`Expected a ${what} from ${least} to ${most}.`)
    return number
  }
