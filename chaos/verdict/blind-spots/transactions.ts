// The blind spots of the checks on transactions, their results, and the transfers of bridges. A *blind spot* is a known
// limit through which a run can pass although the client has a bug. Each function is a row of table.ts, and returns a
// sentence for the user if its limit applies to the run.

import { hashKey } from '../../../api/values/hash.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import { isPaid, transfersOf } from '../../history/workload/transfers.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { RouteRecord } from '../../journal/record.ts'
import { findFate } from '../workload/fates.ts'

/** Finds a load that was too high to look up or record every transaction. */
export function findSampling({ record: { workload } }: RunHistory): string | undefined {
  if (!workload) return undefined
  const { unchecked, lookups } = workload
  if (unchecked > 0) return `the journal had no room for ${plural(unchecked, 'transaction')}, so their loss would pass`
  if (lookups.made >= lookups.due) return undefined
  return `only ${lookups.made} of ${plural(lookups.due, 'lookup')} were made, so a transaction that an index lacks may pass`
}

/** Finds lost transactions that a full mempool excuses. A node can claim a full mempool at any time. */
export function findLossesToFullMempool(history: RunHistory): string | undefined {
  if (!history.faults || !history.record.testnet.losesTransactionsOn?.includes('full-mempool')) return undefined
  const { log, includedIn } = workloadOf(history)
  const missing = log.sent.filter(each => !includedIn(each) && each.sends.some(({ outcome }) => outcome === 'ok'))
  const excused = missing.filter(transaction => findFate(history, transaction).fate === 'full-mempool')
  if (excused.length === 0) return undefined
  return `the loss of ${plural(excused.length, 'transaction')} is excused because a node said that its mempool was full, which Trellis cannot verify`
}

/**
 * Finds transactions of Trellis' own wallets that failed in a block for lack of gas, or before they used their nonce.
 */
export function findExcusedFailures(history: RunHistory): string | undefined {
  const { log, keptExecutions, successes } = workloadOf(history)
  const excused = log.sent.filter(transaction => {
    const [send] = transaction.sends
    const [execution] = keptExecutions(transaction)
    // A send without a `cost` is from the user's workload, and not from Trellis' wallets.
    if (!execution || send?.cost === undefined || successes(transaction).length > 0) return false
    // Of two transactions that spend the same nonce or coin, one is meant to fail.
    if (send.spends !== undefined && log.conflicts.has(send.spends)) return false
    return execution.result.isOutOfGas || execution.result.spends === undefined
  })
  if (excused.length === 0) return undefined
  return `${plural(excused.length, 'transaction')} failed for lack of gas or without using a nonce, which passes even for a valid one`
}

/** Finds generated transactions that a block has executed. Trellis has no model of what they should do. */
export function findUnmodelledResults({ record: { draftResults = [] } }: RunHistory): string | undefined {
  if (!draftResults.some(({ result }) => result === 'succeeded' || result === 'failed')) return undefined
  return 'Trellis has no model of what a generated transaction should do, so a wrong result passes if all nodes agree on it'
}

/** Finds a chain that may charge more, or deliver less, than was signed. */
export function findHiddenFees({ record }: RunHistory): string | undefined {
  if (record.testnet.receiptsShowFees !== false) return undefined
  return 'with `promises.receiptsShowFees: false`, a transfer that delivers too little passes if its block shows that amount'
}

/**
 * Finds transactions in the blocks that this run did not send, on a chain whose gas has a price. They may be from the
 * *standing load*, which the nodes send between runs (`spec.load`), and which funds its own accounts there.
 */
export function findStandingLoad(history: RunHistory): string | undefined {
  const { testnet, funding = [] } = history.record
  const { log, chain } = workloadOf(history)
  if (!testnet.load.senders?.length || !log.sent.some(({ sends: [send] }) => send?.price !== undefined))
    return undefined
  const drafts = history.record.draftResults ?? []
  const known = new Set([...funding, ...drafts].flatMap(({ id }) => (id === undefined ? [] : hashKey(id))))
  const executions = chain.flatMap(({ results }) => results?.transactions ?? [])
  const foreign = executions.filter(({ id }) => !known.has(hashKey(id)) && !log.find(id)?.sends.length)
  if (foreign.length === 0) return undefined
  return `the blocks have ${plural(foreign.length, 'transaction')} that this run did not send, and those of the load between runs are not compared with what was signed`
}

/**
 * Finds an unpaid transfer that has vanished from this chain, on a route that reports no totals against which to
 * check that.
 */
export function findVanishedTransfer({ record }: RunHistory, routes: readonly RouteRecord[]): string | undefined {
  for (const route of routes.filter(({ from, hasTotals }) => from === record.testnet.name && !hasTotals)) {
    const vanished = transfersOf(route).find(transfer => transfer.goneAt !== undefined && !isPaid(transfer))
    if (vanished)
      return `transfer ${vanished.id} of the bridge ${route.bridge} vanished unpaid, and without \`locked\` and \`issued\` nothing shows that its money came back`
  }
  return undefined
}
