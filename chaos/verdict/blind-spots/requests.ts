// The blind spots of the checks on requests: errors and odd answers that the judge lets pass, and values that nobody
// read again. A *blind spot* is a known limit through which a run can pass although the client has a bug. Each `find`
// function is a row of table.ts, and returns a sentence for the user if its limit applies to the run.

import { isRateLimit } from '../../../api/observing/observation.ts'
import type { Operation } from '../../../api/workload/operations.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { REPEATS } from '../../history/constants.ts'
import { respondsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { isWithin } from '../../history/spans.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { healthOf } from '../health.ts'
import { oneAfterAnother } from '../lasting-errors.ts'
import { isAnswered, offersTooLittle } from '../workload/errors.ts'
import { checkReads } from '../workload/reads.ts'
import { operationsByKind } from '../workload/tally.ts'

/**
 * Tells whether a request got an error while its node was healthy. HTTP 429 is the right answer to too many requests.
 */
function isErrorOfHealthyNode(history: RunHistory, operation: Operation): boolean {
  if (isAnswered(operation) || isRateLimit(operation.reason ?? '')) return false
  const health = healthOf(history).get(operation.node) ?? []
  return isWithin(health, operation.start) && isWithin(health, operation.end)
}

/**
 * Returns the errors that healthy nodes gave to these requests, or none if they are fewer than `REPEATS`. Requests that
 * overlap in time count as one for that, because a single hiccup can fail them all.
 */
function repeatedErrors<Request extends Operation>(history: RunHistory, requests: readonly Request[]): Request[] {
  const errors = requests.filter(request => isErrorOfHealthyNode(history, request))
  return oneAfterAnother(errors).length >= REPEATS ? errors : []
}

/** Returns the longest series of these requests that one healthy node failed without a success in between. */
function longestFailingSeries(history: RunHistory, requests: readonly Operation[]) {
  let longest: { readonly node: string; readonly ms: number } | undefined
  const open = new Map<string, { readonly from: number; count: number }>()
  for (const request of requests) {
    const { node, start } = request
    if (!isErrorOfHealthyNode(history, request)) {
      open.delete(node)
      continue
    }
    const series = open.getOrInsert(node, { from: start, count: 0 })
    const ms = start - series.from
    if (++series.count >= REPEATS && ms > (longest?.ms ?? 0)) longest = { node, ms }
  }
  return longest
}

/**
 * Finds a healthy node that failed every request of one kind for longer than `respondsWithin`, in a run that did not
 * fail for it.
 */
export function findExcusedErrors(history: RunHistory): string | undefined {
  const { read = [], lookup = [], lookups = [], events = [], send = [] } = operationsByKind(history)
  // Reads at a past height and refusals for the fee are blind spots of their own, and a full mempool is no error.
  const kinds = {
    read: read.filter(({ height }) => height === undefined),
    lookup: [...lookup, ...lookups].sort((a, b) => a.end - b.end),
    'query of events': events,
    send: send.filter(each => isAnswered(each) || !(each.isPoolFull || offersTooLittle(each))),
  }
  for (const [kind, requests] of Object.entries(kinds)) {
    const series = longestFailingSeries(history, requests)
    if (series && series.ms > respondsWithinMs(history.record.testnet))
      return `${series.node} failed every ${kind} for ${span(series.ms)} while it was healthy, which the rule for errors excuses`
  }
  return undefined
}

/** Finds errors for reads at a past height, which never fail a run. */
export function findErrorsAtPastHeights(history: RunHistory): string | undefined {
  const { read = [] } = operationsByKind(history)
  const errors = repeatedErrors(
    history,
    read.filter(({ height }) => height !== undefined),
  )
  if (errors.length === 0) return undefined
  return `${plural(errors.length, 'read')} at a past height got an error, which passes even if the node should have that state`
}

/** Finds refusals that name the fee, which never fail a run. */
export function findRefusalsForFee(history: RunHistory): string | undefined {
  const { send = [] } = operationsByKind(history)
  const refusals = repeatedErrors(history, send.filter(offersTooLittle))
  if (refusals.length === 0) return undefined
  return `nodes refused ${plural(refusals.length, 'transaction')} for the fee, which passes even if the fee was enough`
}

/** Finds errors for lookups of executed transactions. They pass as long as other lookups succeed in between. */
export function findScatteredLookupErrors(history: RunHistory): string | undefined {
  const { lookup = [] } = operationsByKind(history)
  const { log } = workloadOf(history)
  const errors = repeatedErrors(
    history,
    lookup.filter(({ id }) => log.find(id)?.executions[0]),
  )
  if (errors.length === 0) return undefined
  return `${plural(errors.length, 'lookup')} of executed transactions got an error, which passes because an index that lags does the same`
}

/** Finds a node of a chain that prunes, which lacked old blocks or failed questions about them. */
export function findPrunedBlocks({ record }: RunHistory): string | undefined {
  if (!record.testnet.prunes) return undefined
  const oldest = Math.min(
    ...[record.historyBefore ?? [], record.history].flat().flatMap(it => it.blocks[0]?.height ?? []),
  )
  // A node lacks blocks if its reading had an error, or begins above the oldest block that any node has served.
  const lacking = record.history.find(
    ({ problem, blocks: [first] }) => problem !== undefined || first?.height !== oldest,
  )
  // This node has failed a repeated question that it must answer for as long as it has the block (`isKept`).
  const refusing = record.answerChecks?.find(({ tries }) => tries?.some(it => it.isKept && it.isRepeated && it.error))
  const node = (lacking ?? refusing)?.node
  return (
    node && `${node} did not serve some old blocks, which \`promises.prunes\` excuses even if it should still have them`
  )
}

/** Finds reads that differed from the recorded state while the head of their node was unknown. */
export function findOddReadsAroundRestart(history: RunHistory): string | undefined {
  const { oddAroundRestarts: count = 0 } = checkReads(history)
  if (count === 0) return undefined
  return `${plural(count, 'read')} gave an unexpected value, which passes because the node's head was unknown, as around a restart`
}

/** Finds a restarted node that was not asked again for all values that were written before its restart. */
export function findValuesNotReadAgain(history: RunHistory): string | undefined {
  const { read: reads = [] } = operationsByKind(history)
  const { log, includedIn } = workloadOf(history)
  for (const node of history.expected.filter(name => history.full.includes(name))) {
    const { processes } = timelineOf(history, node)
    // This is the last answer before the node's last restart.
    const endedAt = processes.at(-2)?.answers.at(-1)?.at
    if (endedAt === undefined) continue
    const earlier = log.sent.filter(transaction => (includedIn(transaction)?.seenAt ?? Infinity) <= endedAt)
    const changes = earlier.flatMap(({ sends: [send] }) => send?.changes ?? [])
    const written = new Set(changes.flatMap(change => ('set' in change ? change.key : [])))
    const readAgain = reads.filter(read => read.node === node && read.start > endedAt && isAnswered(read))
    const unread = written.difference(new Set(readAgain.map(({ key }) => key)))
    if (unread.size > 0)
      return `${unread.size} of ${plural(written.size, 'value')} from before the restart of ${node} were not read there again, so their loss would pass`
  }
  return undefined
}
