// Plans what the workload of a run sends, at which rate and to which nodes. The workload is the transactions and reads
// that a run sends, records and checks.

import { z } from 'zod'
import type { GeneratorOptions } from '../../api/workload/generator.ts'
import { whyNotPermitted } from '../../api/workload/wallet.ts'
import { plural } from '../../foundation/text/format.ts'
import { text } from './record-fields.ts'

/** The journal records up to this many transactions at any rate. With their results they take about 200 MB. */
export const MAX_CHECKED_TRANSACTIONS = 250_000
/**
 * The default rate, called the *modest* rate, is lowered in a run that would otherwise send more transactions than
 * this.
 */
const MAX_MODEST_TRANSACTIONS = 50_000

/** What the Testnet's file says about the workload. The record of a run stores it. */
export const loadFactsSchema = z.object({
  /** Transactions per second as the file asks for them; absent when it does not. */
  rate: z.number().min(0).optional(),
  /** A rate that does not burden this chain. */
  modestRate: z.number().min(0),
  payloadBytes: z.int().min(0),
  /** The nodes that send the load between runs. */
  senders: z.array(text).max(10_000).optional(),
  limit: z.object({ transactions: z.int().min(0), fees: text.optional() }).optional(),
  /** Why nothing is sent, if the file already shows that. The fix follows after a semicolon. */
  whyNoSending: text.optional(),
  /** The options of the generator of transactions; absent where the run can have none. */
  generator: z.custom<GeneratorOptions>().optional(),
  /** Why the chain's generator must not be used. The fix follows after a semicolon. */
  whyNoGenerator: text.optional(),
  /** The user's funds that the workload needs, as far as the file shows them. */
  payers: z.string().optional(),
  /** The user's funds from which the transfers of each bridge are sent. */
  bridgePayers: z.array(z.string()).optional(),
})

export type LoadFacts = z.infer<typeof loadFactsSchema>

/** Returns whether Trellis may spend the user's funds. It may only if the file asks for a workload. */
export const maySpend = ({ rate }: Pick<LoadFacts, 'rate'>): boolean => rate !== undefined

/** A part of the workload with accounts of its own. */
export interface LoadStream {
  readonly rate: number
  readonly nodes: ReadonlySet<string>
  /** The transactions of a bulk stream are no longer checked once the journal has `MAX_CHECKED_TRANSACTIONS`. */
  readonly isBulk: boolean
}

interface LoadedTestnet {
  readonly load: LoadFacts
  readonly nodes: readonly { readonly name: string; readonly role: string }[]
  readonly emptyBlocks: boolean
  readonly blockIntervalMs: number
}

/**
 * Returns the streams of a run that takes at most `lengthMs`, or none if the run cannot send. `usualRate` is the usual
 * rate of the chain's wallet in transactions per second, and caps the default rate.
 */
export function planLoad(testnet: LoadedTestnet, lengthMs: number, usualRate = Infinity): LoadStream[] {
  const { load, emptyBlocks, blockIntervalMs } = testnet
  if (load.whyNoSending !== undefined) return []
  const namesOf = (fits: (role: string) => boolean) =>
    new Set(testnet.nodes.flatMap(({ name, role }) => (fits(role) ? name : [])))
  const nodes = namesOf(role => role !== 'light')
  const loaded = namesOf(role => role === 'load')
  const seconds = lengthMs / 1_000
  // A chain without empty blocks grows only by transactions. It gets at least four in each block interval, so that it
  // keeps its pace, also when a partition divides them among its sides.
  const needed = emptyBlocks ? 0 : 4_000 / blockIntervalMs
  const modest = Math.max(needed, Math.min(load.modestRate, usualRate, MAX_MODEST_TRANSACTIONS / seconds))
  const rate = Math.max(needed, load.rate ?? modest)
  // One stream is enough unless some nodes have the role `load`, or the rate is too high to check all transactions.
  // Then a modest stream is always checked, and a bulk stream makes the load, at the `load` nodes if there are any.
  const hasGroup = loaded.size > 0 && loaded.size < nodes.size
  if (!hasGroup && (rate <= modest || rate * seconds <= MAX_CHECKED_TRANSACTIONS))
    return [{ rate, nodes, isBulk: false }]
  return [
    { rate: Math.min(rate, modest), nodes: hasGroup ? nodes.difference(loaded) : nodes, isBulk: false },
    { rate: hasGroup ? rate : rate - modest, nodes: hasGroup ? loaded : nodes, isBulk: true },
  ]
}

/** Describes for the user what a run that takes at most `lengthMs` will send. */
export function describeLoad(testnet: LoadedTestnet, lengthMs: number): string {
  const { whyNoSending, rate: written, limit, payers } = testnet.load
  const streams = planLoad(testnet, lengthMs)
  if (streams.length === 0) return whyNoSending ?? 'none'
  if (payers && !maySpend(testnet.load)) return `none if it needs funds: ${whyNotPermitted(payers)}`
  const rate = streams.reduce((sum, stream) => sum + stream.rate, 0)
  const nodes = plural(new Set(streams.flatMap(stream => [...stream.nodes])).size, 'node')
  const parts = [
    `${written === undefined ? 'up to ' : ''}${Number(rate.toFixed(2))} transactions per second to ${nodes}`,
  ]
  const fees = limit && Number(limit.fees) > 0 ? `, or at fees of ${limit.fees}` : ''
  if (limit) parts.push(`it stops after ${limit.transactions}${fees} (spec.load.limit)`)
  if (Math.min(limit?.transactions ?? Infinity, (rate * lengthMs) / 1_000) > MAX_CHECKED_TRANSACTIONS)
    parts.push(`after the first ${MAX_CHECKED_TRANSACTIONS}, only a few are checked`)
  return parts.join('; ')
}
