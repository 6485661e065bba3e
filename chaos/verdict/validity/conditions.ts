// The finding `conditions`: the run was a valid test. It began in a steady state, nothing else changed the testnet, and
// it was observed until its end.

import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { DEEP_BLOCKS, ENDING_MS, POLL_MS } from '../../history/constants.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { lateMs } from '../../history/lateness.ts'
import { changesText, interruptionText, isDisturbance } from '../../history/nodes/interruptions.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { usualRoundMs } from '../../history/rounds.ts'
import { isWithin } from '../../history/spans.ts'
import { type Answer, type CheckResult, doubts, orPasses } from '../answer.ts'

export function checkConditions(history: RunHistory): CheckResult {
  const { record, interruptions, began, ended, lastRoundAt } = history
  // Lost data explains the most, so it is named before the other acts of the platform.
  const {
    changes = [],
    lost = [],
    kept = [],
  } = Object.groupBy(interruptions.filter(isDisturbance), it => (it.change ? 'changes' : (it.data ?? 'kept')))
  const { aborted, cutShortAt, steady, notes, phases, experiment } = record
  const isUnobserved =
    experiment.expect !== 'apart' && healOf(history) && phases.every(({ phase }) => phase !== 'observe')
  const answers = [
    aborted !== null && doubts('aborted', `aborted: ${aborted}`),
    aborted === null &&
      !steady &&
      doubts('no-steady-state', `no steady state to start from${notes.length > 0 ? `: ${notes.at(-1)}` : ''}`),
    changes.length > 0 && doubts('changed-testnet', `testnet changed: ${changesText(changes)}`),
    ...[...lost, ...kept].map(each =>
      doubts('interrupted', { text: interruptionText(each), at: each.from, nodes: [each.node] }, false),
    ),
    cutShortAt !== undefined &&
      doubts(
        'too-short',
        { text: 'the faults were ended early, because the run seemed to have failed', at: cutShortAt },
        false,
      ),
    aborted === null && isUnobserved && doubts('too-short', 'the runner did not observe the healed network'),
    ended - lastRoundAt > usualRoundMs(history.rounds) + ENDING_MS &&
      aborted === null &&
      doubts('missing-data', `the last samples are from ${span(ended - lastRoundAt)} before the end`),
    ...stoppedEvents(history),
  ].flatMap(answer => answer || [])
  const lostMs = Math.round(lateMs(history, { from: began, to: lastRoundAt }))
  const late = lostMs > 0 ? `; the machine was late by ${span(lostMs)} in ${span(lastRoundAt - began)}` : ''
  return {
    answers: orPasses(answers, `testnet unchanged${late}`),
    limit: 'a steady state, an unchanged testnet, and samples until the end',
    checked: { count: record.samples.length, unit: 'sample' },
    figures: { changes: changes.length, lateMs: lostMs },
  }
}

/**
 * Returns a doubt if nodes have stopped reporting their blocks. A restart or a broken stream explains a gap in a node's
 * events, but not a silence until the end.
 */
function stoppedEvents(history: RunHistory): Answer[] {
  const { events, full, expected, faults, lastRoundAt, blocksBetween } = history
  const reportedAt = new Map<string, number>()
  // Light nodes import no blocks: they report their heads.
  for (const { node, event } of [...events('block'), ...events('head').filter(({ node }) => !full.includes(node))])
    reportedAt.set(node, Math.max(event.at, reportedAt.get(node) ?? 0))
  // A node is quiet if, since the faults, its samples show several new blocks after the last one that it reported.
  const quiet = expected.filter(node => {
    const unreported = { from: Math.max(reportedAt.get(node) ?? 0, faults?.to ?? Infinity), to: lastRoundAt - POLL_MS }
    const heights = timelineOf(history, node).answers.flatMap(({ at, chain }) =>
      isWithin([unreported], at) ? chain.height : [],
    )
    return blocksBetween(heights[0] ?? 0, heights.at(-1) ?? 0) >= DEEP_BLOCKS
  })
  return quiet.length > 0
    ? [doubts('missing-data', `events are missing: ${listed(quiet, 3)} stopped reporting blocks`, true)]
    : []
}
