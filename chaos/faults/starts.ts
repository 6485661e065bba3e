// Describes, for the verdict, how faults began that waited for something or picked their targets. It also judges
// whether a fault on the next proposer came in time for that proposer's turn.

import { MAX_HOLD_MS } from '../../api/experiment/failpoints.ts'
import { plural, span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { REPEATS } from '../history/constants.ts'
import type { RunHistory, Window } from '../history/history.ts'
import type { FaultStart, RunRecord } from '../journal/record.ts'
import { actsOnProcesses, stopsNodes } from '../model/traits.ts'
import { eventTypes, holdsNode } from '../model/triggers.ts'
import type { ExperimentFault } from '../model/values.ts'

const startOf = ({ record }: RunHistory, window: Window): FaultStart | undefined =>
  record.starts?.find(({ fault }) => fault === window.record.fault)

/**
 * Returns a text such as `began 12 ms after miner-0 signed, at height 40`, or undefined if the fault waited for no
 * event and no boundary.
 */
export function causeText(history: RunHistory, window: Window): string | undefined {
  const event = window.compiled.fault.when?.event
  const cause = startOf(history, window)?.cause
  if (cause?.boundary) return `began at height ${cause.height}, aimed at ${cause.boundary}`
  if (!event || !cause) return undefined
  const laterMs = Math.max(0, window.from - cause.at)
  const did = cause.heldAt ? `was held ${cause.heldAt}` : eventTypes[event].did
  return `began ${span(laterMs)} after ${cause.node} ${did}, at height ${cause.height}`
}

/** Returns a message if the node had already left its failpoint when the fault was injected. */
export function whyFailpointMissed(history: RunHistory, window: Window): string | undefined {
  const { at = 0, node } = startOf(history, window)?.cause ?? {}
  const laterMs = (window.record.injectedAt ?? 0) - at
  const heldMs = (window.compiled.fault.when?.delayMs ?? 0) + MAX_HOLD_MS
  if (!holdsNode(window.compiled) || laterMs < heldMs) return undefined
  return `it took ${span(laterMs)} to inject, and ${node} is held at its failpoint only for ${span(heldMs)}`
}

/** What became of the block that the picked proposer was to propose. */
interface Turn {
  /**
   * With `late`, the target had produced its block before the fault. With `kept`, it produced the block in spite of the
   * fault.
   */
  readonly outcome: 'missed' | 'late' | 'kept' | 'unknown'
  readonly text: string
}

/** Returns what became of the turn of a picked proposer; undefined for other faults. */
export function turnOf(history: RunHistory, window: Window): Turn | undefined {
  const { nodes: [node] = [], height } = startOf(history, window)?.picked ?? {}
  if (height === undefined) return undefined
  const blocks = [...history.blocks.known.values()].filter(block => block.height === height)
  const turnWith = (outcome: Turn['outcome'], text: string): Turn => ({
    outcome,
    text: `${node} was to propose block ${height}${text}`,
  })
  const own = blocks.find(({ maker }) => maker === node)
  if (own) {
    // A block may be dated by its votes, which can come after the proposal. A stopped node proposes nothing, so its
    // block is from before the fault even if its time lies within the fault.
    const isLate = own.madeAt < (stopsNodes(window.compiled.traits) ? window.to : window.from)
    return isLate ? turnWith('late', ', and had done so before the fault began') : turnWith('kept', ', and did')
  }
  const other = blocks.find(({ maker }) => maker !== undefined)
  return other
    ? turnWith('missed', `, and ${other.maker} produced it`)
    : turnWith('unknown', ', whose producer is not known')
}

/**
 * Sums up the turns of a fault's repetitions. `isDoubted` means that the record does not show that any of them hit the
 * next proposer. Returns undefined for faults that pick no proposer.
 */
export function turnsSummary(
  history: RunHistory,
  windows: readonly Window[],
): { readonly text: string; readonly isDoubted: boolean } | undefined {
  const turns = windows.flatMap(window => turnOf(history, window) ?? [])
  const [firstTurn] = turns
  const [firstWindow] = windows
  if (!firstTurn || !firstWindow) return undefined
  const { right, all } = announcements(history)
  const record = `outside the faults the announced proposer produced ${right} of ${plural(all, 'block')}`
  if (all > REPEATS && right < all / 2)
    return { text: `the clients name the wrong next proposer: ${record}`, isDoubted: true }
  const count = (outcome: Turn['outcome']): number => turns.filter(turn => turn.outcome === outcome).length
  if (count('late') === turns.length && actsOnProcesses(firstWindow.compiled.traits))
    return { text: `it came too late: ${firstTurn.text}`, isDoubted: true }
  const late = count('late') > 0 ? `, and was hit too late for ${count('late')}` : ''
  const text =
    turns.length === 1 ? firstTurn.text : `the next proposer missed ${count('missed')} of ${turns.length} turns${late}`
  return { text: all > 0 ? `${text} (${record})` : text, isDoubted: false }
}

/**
 * Measures how reliably the clients announce the next proposer. `all` counts the blocks before and after the faults
 * whose parent named a running proposer, and `right` those that this proposer then produced.
 */
function announcements({ events, blocks, nodes, injecting, faults, stopped }: RunHistory) {
  const names = new Map(nodes.map(({ validator, name }) => [validator, name]))
  const announced = new Map(
    events('block').flatMap(({ event }) => (event.nextProposer ? [[event.hash, names.get(event.nextProposer)]] : [])),
  )
  const calm = [...blocks.known.values()].filter(({ parent, maker, madeAt }) => {
    const name = announced.get(parent)
    const isCalm = madeAt < injecting || (blocks.known.get(parent)?.madeAt ?? 0) > (faults?.to ?? 0)
    return name !== undefined && maker !== undefined && !stopped.has(name) && isCalm
  })
  return { all: calm.length, right: calm.filter(({ parent, maker }) => announced.get(parent) === maker).length }
}

/** Names the faults that were not injected, with the reasons why some could not begin. */
export function missingText({ record }: RunHistory, missing: readonly ExperimentFault[]): string {
  const reasons = (record.starts ?? []).flatMap(({ fault, failure }) => (failure ? [`${fault}: ${failure}`] : []))
  const names = missing.map(({ name }) => name)
  if (reasons.length === 0) return `not injected: ${listed(names, 12)}`
  const others = names.filter(name => failureOf(record, name) === undefined)
  return `not injected: ${reasons.slice(0, 3).join('; ')}${others.length > 0 ? `; nor ${listed(others, 3)}` : ''}`
}

const failureOf = ({ starts }: RunRecord, name: string): string | undefined =>
  starts?.find(({ fault }) => fault === name)?.failure
