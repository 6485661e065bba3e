// Rewrites a failed run of the search so that it can be repeated: each fault that generated random transactions gets
// the written list of those that it has sent. A *draft* is one transaction or query of such a list, and its *label* is
// its number.

import type { Verdict } from '../../../api/results/verdict.ts'
import { milliseconds } from '../../../api/values/units.ts'
import { secondsText } from '../../../foundation/text/format.ts'
import { tenthsText } from '../../faults/choices.ts'
import { faultTypeOf } from '../../faults/table.ts'
import { MAX_WRITTEN_DRAFTS } from '../../faults/transactions/action.ts'
import { type DraftLabels, References } from '../../faults/transactions/references.ts'
import { followDrafts } from '../../history/workload/drafts.ts'
import type { RunRecord } from '../../journal/record.ts'
import { IN_ORDER_BLOCKS } from '../../model/drafts.ts'
import { writtenName } from '../../model/values.ts'
import { failedFindings } from '../../verdict/judge.ts'
import { type CandidateCheck, checkedOf, type WrittenFault, withFaults } from '../candidate.ts'
import type { TrialRun } from '../trial.ts'
import {
  draftsIn,
  draftsOf,
  isList,
  lastDraftMs,
  withList,
  withOnlyDrafts,
  withScaledDrafts,
  writtenMs,
} from './lists.ts'

/**
 * Drafts are kept until this long after the failure. A halt is dated by the last block, and its cause may have been
 * sent only for the next one.
 */
const AFTER_FAILURE = { blocks: 3, ms: 2_000 }
/**
 * A list lasts this many block intervals after its last draft is due, because that draft may wait for the earlier ones.
 */
const LAST_DRAFT_BLOCKS = IN_ORDER_BLOCKS + 1
/**
 * A list has at most this many characters, so that the file of a find stays below the limit on an input even with its
 * indentation.
 */
const MAX_WRITTEN_CHARS = 300_000
/**
 * If a file has room for only the newest n drafts, it also keeps the successful ones among this many times n, because
 * they have changed the state.
 */
const REACH_OF_SUCCESSES = 4

/** What a failed run has shown about its drafts, by their labels. Shrinking first tries what this suggests. */
export interface DraftClues {
  /** The verdict suspects these drafts. */
  readonly suspects: readonly number[]
  /**
   * These drafts have succeeded. Queries and simulations count only if the node that served them disagrees with the
   * others.
   */
  readonly succeeded: readonly number[]
  /** These drafts have failed in their blocks. They change no state, but can leave a trace in a node's memory. */
  readonly failed: readonly number[]
  /** These nodes have failed. */
  readonly nodes: readonly string[]
  /** True if the nodes have executed a block in different ways. */
  readonly isDisputed: boolean
}

export const suspectsOf = (verdict: Verdict): readonly number[] =>
  failedFindings(verdict).find(finding => finding.drafts)?.drafts ?? []

/** Returns the clues of a failed run, or undefined if its experiment lists no drafts. */
export function cluesOf({ candidate, record, verdict }: TrialRun): DraftClues | undefined {
  if (draftsIn(candidate).length === 0) return undefined
  const [{ nodes = [], disputedBlock } = {}] = failedFindings(verdict)
  const isDisputed = disputedBlock !== undefined
  const chains = record ? [record, ...(record.others ?? [])] : []
  const labelsWith = (chain: RunRecord, results: readonly string[]): number[] =>
    followDrafts(chain).flatMap(({ draft, result = '' }) => (results.includes(result) ? draft.label : []))
  const succeeded = chains.flatMap(chain => {
    const servesQueries = isDisputed && nodes.some(node => node === chain.generator?.node)
    return labelsWith(chain, servesQueries ? ['succeeded', 'answered'] : ['succeeded'])
  })
  const failed = chains.flatMap(chain => labelsWith(chain, ['failed']))
  return { suspects: suspectsOf(verdict), succeeded, failed, nodes, isDisputed }
}

/**
 * Returns the run with a candidate in which each fault that sends drafts lists those that it has sent, and ends soon
 * after the failure. Returns the run as it is if it has no such fault, or if the result could not run.
 */
export function asRecorded(executor: { readonly check: CandidateCheck }, run: TrialRun): TrialRun {
  const { candidate, record, verdict } = run
  const [failure] = failedFindings(verdict)
  if (!record || !failure) return run
  // Only a proof or a halt has a useful time. An exceeded limit or a lost transaction is dated by the beginning of a
  // long wait, and the cause may lie anywhere in that wait.
  const failedAt = failure.cause === 'proof' || failure.id === 'halt' ? (failure.at ?? Infinity) : Infinity
  const compiled = checkedOf(executor, candidate).faults
  const faults = candidate.experiment.spec.faults.flatMap((written): WrittenFault | [] => {
    const own = compiled.find(({ fault }) => fault.name === written.name)
    const chain = record.others?.find(({ testnet }) => testnet.name === written.select?.testnet) ?? record
    const { blockIntervalMs } = chain.testnet
    const until = failedAt + Math.max(AFTER_FAILURE.ms, AFTER_FAILURE.blocks * blockIntervalMs)
    const fields = own && faultTypeOf(own.fault.action).search?.asRecorded?.(own, chain, until)
    if (!fields) return written
    const beganAt = chain.windows.find(({ fault }) => fault === written.name)?.injectedAt ?? 0
    if (beganAt >= until) return []
    // The run stretches the times of a portable experiment on a chain with slow blocks. `scale` converts a time of the
    // run back to a time as the file writes it, and is 1 for any other experiment.
    const scale = milliseconds(written.duration ?? '0s') / (own.fault.durationMs ?? Infinity)
    const lastedMs = until + blockIntervalMs - beganAt
    const isCut = lastedMs < (own.fault.durationMs ?? 0)
    const duration = isCut && { duration: secondsText(Math.ceil((scale * lastedMs) / 1_000) * 1_000) }
    const shorter = { ...written, ...duration }
    const recorded = withScaledDrafts({ ...shorter, ...fields }, scale)
    const marginMs = scale * LAST_DRAFT_BLOCKS * blockIntervalMs
    if (!isList(written)) return lastingForAll(recorded, marginMs)
    // A list that was already written keeps its times, and only loses the drafts that were not sent. It is known to
    // fail with those times, whereas the recorded ones have never been tried.
    const sent = new Set(draftsOf(recorded).map(({ label }) => label))
    const list = withList(
      shorter,
      draftsOf(written).filter(({ label }) => sent.has(label)),
    )
    return isCut ? lastingForAll(list, marginMs) : list
  })
  const { faults: before } = candidate.experiment.spec
  if (faults.length === before.length && faults.every((fault, index) => fault === before[index])) return run
  // The failure may have ended the stage before some of its faults.
  const windows = new Set(
    [record, ...(record.others ?? [])].flatMap(({ windows }) => windows.map(({ fault }) => fault)),
  )
  const begun = compiled.flatMap(({ fault }) => (windows.has(fault.name) ? writtenName(fault) : []))
  const listed = withFaults(
    candidate,
    faults.filter(({ name }) => begun.includes(name)),
  )
  const checked = executor.check(withOnlyDrafts(listed, labelsThatFit({ ...run, candidate: listed })))
  return typeof checked === 'string' ? run : { ...run, candidate: checked.candidate }
}

/**
 * Lengthens the fault so that it outlasts its last draft. A draft is due shortly before its block, which may have come
 * after the end of the fault.
 */
function lastingForAll(list: WrittenFault, marginMs: number): WrittenFault {
  const endMs = lastDraftMs(draftsOf(list)) + marginMs
  return list.duration && endMs > writtenMs(list.duration) ? { ...list, duration: tenthsText(endMs) } : list
}

/**
 * Returns the labels of as many drafts as a file has room for: the suspects, the newest, and all that these refer to.
 */
function labelsThatFit(run: TrialRun): DraftLabels {
  const { suspects = [], succeeded = [] } = cluesOf(run) ?? {}
  const drafts = draftsIn(run.candidate)
  const references = new References(drafts)
  const { complete } = references
  const successes = new Set(succeeded)
  // Take a fifth fewer of the newest drafts each time, until they fit.
  for (let count = drafts.length; count > 0; count = Math.floor(count * 0.8)) {
    const newest = drafts.slice(-count)
    const older = drafts.slice(-REACH_OF_SUCCESSES * count).filter(({ label }) => successes.has(label))
    const chosen = new Set([...suspects, ...[...newest, ...older].map(({ label }) => label)])
    const kept = references.withNeeded(chosen.intersection(complete))
    const chars = JSON.stringify(drafts.filter(({ label }) => kept.has(label))).length
    if (kept.size <= MAX_WRITTEN_DRAFTS && chars <= MAX_WRITTEN_CHARS) return kept
  }
  return new Set()
}
