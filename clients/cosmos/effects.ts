// Works out what a transaction in a block of a Cosmos SDK chain has done to the workload's accounts. Pure.

import { z } from 'zod'
import type { BlockResults, StateChange } from '../../api/workload/operations.ts'
import { required } from '../../foundation/required.ts'
import type { CometbftTxResult } from '../cometbft/rpc.ts'
import { decodeTransfer, isUnordered } from './transfer.ts'

/** The SDK's code for a transaction that has used up its own gas or that of its block. */
const OUT_OF_GAS = { codespace: 'sdk', code: 11 }

const attribute = z.object({ key: z.string(), value: z.string().nullish() })
export const eventsSchema = z.compile(z.array(z.object({ type: z.string(), attributes: z.array(attribute).nullish() })))
export type ChainEvent = z.infer<typeof eventsSchema>[number]

/** The workload follows the balances of these addresses, in this denomination. */
export interface FollowedBalances {
  readonly addresses: ReadonlySet<string>
  readonly denom: string
}

/** The key of an account's sequence is this prefix followed by the address. */
export const SEQUENCE = 'sequence '

const fieldOf = ({ attributes }: ChainEvent, name: string): string =>
  attributes?.find(({ key }) => key === name)?.value ?? ''

/** Returns the amount of one denomination in an event's list, such as `5stake,20ufee`. */
function amountOf(event: ChainEvent, denom: string): bigint {
  const coins = fieldOf(event, 'amount').split(',')
  return BigInt(coins.find(coin => coin.replace(/^\d+/, '') === denom)?.slice(0, -denom.length) ?? 0)
}

/** Returns what the bank module says that each followed account has gained. */
function reportedGains(events: readonly ChainEvent[], { addresses, denom }: FollowedBalances): Map<string, bigint> {
  const gains = new Map<string, bigint>()
  for (const event of events) {
    const isSpent = event.type === 'coin_spent'
    if (!isSpent && event.type !== 'coin_received') continue
    const address = fieldOf(event, isSpent ? 'spender' : 'receiver')
    if (addresses.has(address))
      gains.set(address, (gains.get(address) ?? 0n) + (isSpent ? -1n : 1n) * amountOf(event, denom))
  }
  return gains
}

/** Returns whether these events of a block change a followed balance. */
export const changesBalances = (events: unknown, followed: FollowedBalances): boolean =>
  reportedGains(eventsSchema.parse(events ?? []), followed)
    .values()
    .some(gain => gain !== 0n)

/**
 * Returns the effects of a transaction. The amount of a transfer comes from its signed content, so that a wrong
 * execution shows. Fees, refunds and the effects of other messages come from the events. A transaction that failed
 * before it paid its fee has no events, and has not used its sequence.
 */
export function cosmosEffects(
  transaction: Uint8Array,
  result: CometbftTxResult,
  followed: FollowedBalances,
): Omit<BlockResults['transactions'][number], 'id'> & { changes: StateChange[] } {
  const { addresses, denom } = followed
  const events = eventsSchema.parse(result.events ?? [])
  const gains = reportedGains(events, followed)
  const transfer = result.code === 0 ? decodeTransfer(transaction) : undefined
  const { fromAddress: from = '', toAddress: to = '', amount = [] } = transfer ?? {}
  // The attribute `acc_seq` names each signer as `address/sequence`. `used` keeps those of the followed accounts.
  const used = events
    .map(event => (event.type === 'tx' ? fieldOf(event, 'acc_seq') : ''))
    .filter(each => addresses.has(required(each.split('/')[0], 'the address of a signer')))
  const [spends] = used
  const paid = -(gains.get(spends?.split('/')[0] ?? from) ?? 0n)
  let contradiction: string | undefined
  if (from !== to && addresses.has(from) && addresses.has(to)) {
    const signed = BigInt(amount.find(coin => coin.denom === denom)?.amount ?? 0)
    const received = gains.get(to) ?? 0n
    const isShort = gains.size > 0 && received < signed
    if (received > signed) contradiction = `its events add ${received} to ${to} instead of the signed ${signed}`
    // The fee is what the sender has lost beyond the transfer that the events report.
    const reported = events.find(event => event.type === 'transfer' && fieldOf(event, 'recipient') === to)
    const fee = -(gains.get(from) ?? 0n) - (reported ? amountOf(reported, denom) : 0n)
    // If the events show less than the signed amount, that is passed on, because a chain may keep a tax, and the judge
    // knows whether this one does. Otherwise the signed amount replaces what the events say.
    if (isShort) gains.set(to, received)
    else gains.set(from, -signed - fee).set(to, signed)
  }
  // An unordered transaction does not advance the sequences of its signers.
  const sequences = sequenceChanges(spends && isUnordered(transaction) ? [] : used, events, addresses)
  return {
    changes: [...gains.entries().map(([key, gain]) => ({ key, add: String(gain) })), ...sequences],
    ...(spends && { spends }),
    ...(paid > 0n && { fee: String(paid) }),
    ...(contradiction && { contradiction }),
    ...(result.codespace === OUT_OF_GAS.codespace && result.code === OUT_OF_GAS.code && { isOutOfGas: true }),
  }
}

/**
 * Returns the sequences after a transaction that has `used` these, each as `address/sequence`. Any other account that
 * it names as a sender may have signed in another way, as for an EVM, so its sequence is unknown.
 */
function sequenceChanges(used: readonly string[], events: readonly ChainEvent[], addresses: ReadonlySet<string>) {
  const changes = new Map<string, StateChange>()
  for (const address of events.map(event => fieldOf(event, 'sender')).filter(sender => addresses.has(sender)))
    changes.set(address, { key: `${SEQUENCE}${address}`, isUnknown: true })
  for (const [address, sequence] of used.map(each => each.split('/') as [string, string]))
    changes.set(address, { key: `${SEQUENCE}${address}`, set: String(BigInt(sequence) + 1n) })
  return changes.values()
}
