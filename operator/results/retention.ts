// Decides which results the store of results deletes to stay within its limits. A *result* is the record, the report
// and the logs of one run. Pure.

import type { ExperimentPhase } from '../../api/cluster/status.ts'

/** A result that was written this recently is still being written, or has yet to be fetched. */
const FRESH_MS = 600_000

export interface Retention {
  readonly maxAgeMs: number
  readonly maxBytes: number
  readonly maxResults: number
}

export interface RetainedResult {
  readonly namespace: string
  /** The id begins with the time at which the result was created. */
  readonly id: string
  readonly phase: ExperimentPhase | undefined
  readonly bytes: number
  /** The last write, in milliseconds since the epoch. */
  readonly writtenAt: number
  /** Whether the result is being written, so that it must stay. */
  readonly isBusy: boolean
}

/**
 * Returns the results that are too old, and as many others as the limits require. The namespace that uses the most
 * loses a result first, so that no namespace can push out the results of another. Within a namespace, passed runs go
 * first and failed runs last, and older ones go before newer ones.
 */
export function resultsToDelete<T extends RetainedResult>(all: readonly T[], limits: Retention, now: number): T[] {
  const isOld = ({ writtenAt, isBusy }: T): boolean => !isBusy && now - writtenAt > limits.maxAgeMs
  const deleted = all.filter(isOld)
  const young = all.filter(result => !isOld(result))
  let bytes = bytesOf(young)
  let count = young.length
  if (bytes <= limits.maxBytes && count <= limits.maxResults) return deleted
  // A result with a lower rank is deleted sooner.
  const rank = ({ phase, writtenAt }: T): number => {
    if (now - writtenAt < FRESH_MS) return 3
    if (phase === 'Failed') return 2
    return phase === 'Passed' ? 0 : 1
  }
  const namespaces = [...Map.groupBy(young, ({ namespace }) => namespace).values()].map(results => ({
    bytes: bytesOf(results),
    count: results.length,
    // The next result to delete is at the end.
    deletable: results
      .filter(({ isBusy }) => !isBusy)
      .sort((a, b) => rank(b) - rank(a) || b.writtenAt - a.writtenAt || (a.id < b.id ? 1 : -1)),
  }))
  while (bytes > limits.maxBytes || count > limits.maxResults) {
    const measure = bytes > limits.maxBytes ? 'bytes' : 'count'
    const largest = namespaces.reduce((most, each) => (each[measure] > most[measure] ? each : most))
    const next = largest.deletable.pop()
    if (!next) break
    deleted.push(next)
    largest.bytes -= next.bytes
    largest.count--
    bytes -= next.bytes
    count--
  }
  return deleted
}

const bytesOf = (results: readonly RetainedResult[]): number => results.reduce((sum, { bytes }) => sum + bytes, 0)
