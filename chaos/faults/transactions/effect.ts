// Judges the effect of the fault `transactions`, from what the record shows of its drafts and of its shape.
//
// A *draft* is one transaction or query, which a generator has proposed or the file lists. The *shape* is the pattern
// of the load, such as bursts.

import { labelsNeededBy } from '../../../api/workload/draft-placeholders.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { type FollowedDraft, followDrafts, wasExecuted } from '../../history/workload/drafts.ts'
import { isSent } from '../../model/drafts.ts'
import { both, type FaultEffect } from '../effect.ts'
import { listedDrafts, shapeOf, type TransactionsAction } from './action.ts'
import { shapeEffects } from './shape-effect.ts'

const MAX_NAMED_DRAFTS = 10

const resultTexts = {
  failed: 'failed in a block',
  refused: 'refused',
  dropped: 'dropped',
  sent: 'without an outcome',
  impossible: 'could not be made',
} as const

const setbackTexts: Readonly<Record<string, string>> = {
  failed: 'failed in its block',
  refused: 'was refused',
  dropped: 'was dropped',
  sent: 'has no outcome',
  impossible: 'could not be made',
  unanswered: 'got an error',
  waiting: 'never had a turn',
}

/**
 * Returns the effect of the fault. If it has a shape, the record must show that shape. A shape may keep generated
 * transactions from the chain, so only written drafts must then have had an effect as well.
 */
export function transactionsEffect(history: RunHistory, window: Window<TransactionsAction>): FaultEffect {
  const { compiled } = window
  const shape = shapeOf(compiled)
  const ofDrafts = draftsEffect(history, window)
  if (shape === 'steady') return ofDrafts
  const ofShape = shapeEffects[shape](history, window)
  const isWritten = listedDrafts(compiled).length > 0
  if (!isWritten && !history.record.drafts?.some(({ fault }) => fault === compiled.fault.name))
    return { ...ofShape, lines: [] }
  return {
    holds: isWritten ? both(ofShape.holds, ofDrafts.holds) : ofShape.holds,
    text: `${ofShape.text}; ${ofDrafts.text}`,
    lines: ofDrafts.lines,
    figures: { ...ofShape.figures, ...ofDrafts.figures },
  }
}

/**
 * Returns the effect of the drafts. Generated drafts took effect if a block has executed one of them. Written drafts
 * took effect if the chain has executed or rejected each, or has rejected a draft that it depends on. A chain whose bug
 * is fixed may well reject one. In any other case the effect is unknown.
 */
function draftsEffect({ record }: RunHistory, { compiled }: Window<TransactionsAction>): FaultEffect {
  const all = followDrafts(record)
  const own = all.filter(({ fault }) => fault === compiled.fault.name)
  const transactions = own.filter(({ draft }) => isSent(draft))
  const countOf = (wanted: string): number => transactions.filter(({ result }) => result === wanted).length
  const written = listedDrafts(compiled).length
  const unsent = Math.max(written, own.length) - own.filter(({ result }) => result !== undefined).length
  const missed = written > 0 ? findMissedDraft(all, compiled.fault.name) : undefined
  const holds = written > 0 ? unsent === 0 && !missed : transactions.some(wasExecuted)
  const queryCount = own.length - transactions.length
  const parts = [
    `${countOf('succeeded')} of ${plural(transactions.length, `${written > 0 ? 'written' : 'generated'} transaction`)} succeeded`,
    ...Object.entries(resultTexts).flatMap(([result, text]) =>
      countOf(result) > 0 ? `${countOf(result)} ${text}` : [],
    ),
    ...(unsent > 0 ? [`${plural(unsent, 'draft')} never had a turn`] : []),
  ]
  const queriesText =
    queryCount > 0
      ? `, also for ${queryCount} ${queryCount === 1 ? 'query or simulation' : 'queries and simulations'}`
      : ''
  const { node, obstacle } = record.generator ?? {}
  const whyMissed = missed && `draft ${missed.draft.label}: ${missed.reason ?? 'no block has executed it'}`
  const why = holds ? undefined : (whyMissed ?? obstacle ?? own.findLast(({ reason }) => reason)?.reason)
  return {
    holds: holds || null,
    text: `${parts.join(', ')}${why ? ` (${why})` : ''}`,
    lines: [
      ...(node ? [`the generator of ${node} was used${queriesText}`] : []),
      ...(obstacle ? [`the last thing that held it up: ${obstacle}`] : []),
      ...(written > 0 ? setbackLines(own) : []),
    ],
    figures: { draftsSent: transactions.filter(hasReachedNode).length, draftsSucceeded: countOf('succeeded') },
  }
}

/** Names the drafts that did not succeed. A run can pass with them, so a mistake in a written list shows only here. */
function setbackLines(drafts: readonly FollowedDraft[]): string[] {
  const lines = drafts.flatMap(({ draft, result = 'waiting', reason }) => {
    if (result === 'succeeded' || result === 'answered') return []
    return `draft ${draft.label} (${draft.type}) ${setbackTexts[result] ?? result}${reason ? `: ${reason}` : ''}`
  })
  const unnamed = lines.length - MAX_NAMED_DRAFTS
  if (unnamed <= 0) return lines
  return [...lines.slice(0, MAX_NAMED_DRAFTS), `${plural(unnamed, 'more draft')} did not succeed; see the journal`]
}

/**
 * Returns the fault's first draft that the chain has neither executed nor rejected, unless the chain has rejected a
 * draft that it depends on.
 */
function findMissedDraft(all: readonly FollowedDraft[], name: string): FollowedDraft | undefined {
  const turnedDown = new Set<number>()
  for (const each of all) {
    const { fault, draft, result } = each
    if (result === undefined || result === 'succeeded' || result === 'answered') continue
    // An `impossible` draft could not be made, for example because it needs the id of an object that was not created.
    // `unanswered` is a query that got an error, which counts as a rejection.
    const isExplained = result === 'impossible' && labelsNeededBy(draft).some(label => turnedDown.has(label))
    if (isExplained || result === 'refused' || result === 'failed' || result === 'unanswered')
      turnedDown.add(draft.label)
    else if (fault === name) return each
  }
  return undefined
}

const hasReachedNode = ({ result }: FollowedDraft): boolean => result !== undefined && result !== 'impossible'
