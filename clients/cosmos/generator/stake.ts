// Keeps the stake of the generator's accounts so small that it changes no voting power. Their own validators, which
// have no node, then never enter the set, and the real ones keep their shares of the quorum. Pure.
import type { DraftValue } from '../../../api/workload/generator.ts'
import { USUAL_STAKE } from '../preset/accounts.ts'
import { asItems, isFields, isTyped, type MessageFields, objectsIn } from './codec.ts'

/**
 * The accounts stop staking when their total reaches a unit of power divided by this number. As much again is left as a
 * margin for the transactions that are signed before the total is read again.
 */
const TOTAL_DIVISOR = 20n
/** One message stakes at most a unit of power divided by this number. */
const MESSAGE_DIVISOR = 2_000n

interface ValidatorStake {
  readonly address: string
  readonly tokens: bigint
  /** The generator's accounts have delegated this many of the tokens. */
  readonly own: bigint
}

export interface StakeLimits {
  readonly perMessage: bigint
  readonly isFull: boolean
  /**
   * These validators' tokens are so close to another voting power that the generator's stake could make the difference.
   */
  readonly untouchable: readonly string[]
}

/**
 * Returns the limits on staking, given the bonded validators and the amount `staked` that the accounts have delegated
 * in all.
 */
export function stakeLimits(validators: readonly ValidatorStake[], staked: bigint): StakeLimits {
  // The SDK's usual unit of power is a million tokens (USUAL_STAKE). A chain with a larger unit has a multiple of it,
  // so these limits are safe there too. If a bonded validator has fewer tokens, the unit can be at most that many.
  const unit = validators.reduce((least, { tokens }) => (tokens < least ? tokens : least), USUAL_STAKE)
  const most = unit / TOTAL_DIVISOR
  // The power must be the same without the generator's stake, and with all that it could add, including the margin.
  const isClose = ({ tokens, own }: ValidatorStake) =>
    (tokens - own) / USUAL_STAKE !== (tokens + 2n * most) / USUAL_STAKE
  const untouchable = validators.filter(isClose).map(({ address }) => address)
  return { perMessage: unit / MESSAGE_DIVISOR, isFull: staked >= most, untouchable }
}

/** Returns whether any field names a validator. The fields of a nested message with its own `@type` do not count. */
const namesValidator = (fields: MessageFields): boolean =>
  Object.entries(fields).some(
    ([name, value]) =>
      /(^|_)val(idator|oper)?s?(_address|_addr|_src|_dst|$)/.test(name) ||
      asItems(value).some(item => isFields(item) && !isTyped(item) && namesValidator(item)),
  )

/**
 * Returns whether a message may move stake. A team's own module may stake on behalf of an account in any message that
 * names a validator.
 */
const movesStake = (message: MessageFields): boolean =>
  isTyped(message) &&
  /\.Msg/.test(message['@type']) &&
  !/^\/?cosmos\.(distribution|slashing)\./.test(message['@type']) &&
  namesValidator(message)

const addsStake = (message: MessageFields): boolean =>
  movesStake(message) && !/\.MsgUndelegate$/.test(String(message['@type']))

const isAbove = (most: bigint, amount: DraftValue | undefined): boolean =>
  (typeof amount === 'string' || typeof amount === 'number') &&
  !(/^-?\d+$/.test(String(amount)) && BigInt(amount) <= most)

/** Returns a copy of the value in which no message stakes more than `most`. */
export function withSmallStake(value: DraftValue, most: bigint, isStaking = false): DraftValue {
  if (Array.isArray(value)) return value.map(item => withSmallStake(item, most, isStaking))
  if (!isFields(value)) return value
  const isInside = isStaking || addsStake(value)
  const entries = Object.entries(value).map(([name, inner]) => {
    const isTooMuch = isInside && name === 'amount' && isAbove(most, inner)
    return [name, isTooMuch ? String(most) : withSmallStake(inner, most, isInside)]
  })
  return Object.fromEntries(entries)
}

/** Returns why these messages must not be sent; undefined if they may. */
export function whyUnsafeStake(messages: DraftValue, limits: StakeLimits): string | undefined {
  for (const message of objectsIn(messages).filter(movesStake)) {
    const amounts = addsStake(message) ? objectsIn(message).flatMap(({ amount }) => amount ?? []) : []
    if (amounts.some(amount => isAbove(limits.isFull ? 0n : limits.perMessage, amount)))
      return 'so much stake could change the voting power of a validator'
    if (Object.values(message).some(value => limits.untouchable.includes(String(value))))
      return 'any change of stake could change the voting power of this validator'
  }
  return undefined
}
