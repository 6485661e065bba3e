// For chains with `blocks: duties`, such as Ethereum: judges whether each validator fills its slots and votes again
// after the heal. Proposers are drawn by chance, so only the clients know whose slot it was. This is a part of the
// finding `validators`.

import type { Participation } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import { percentText, plural } from '../../../foundation/text/format.ts'
import type { BlockFacts } from '../../history/chain/blocks.ts'
import { lastCrossedAt } from '../../history/chain/boundaries.ts'
import { type EmptySlot, emptySlots, whoMissed } from '../../history/chain/slots.ts'
import { MISSED_TURNS, REPEATS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { inFlightMs } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import type { RunNode } from '../../model/testnet-facts.ts'
import { type Answer, type CheckResult, doubts, missedCount, orPasses, passes } from '../answer.ts'

/** Returns the votes that the final chain contains, oldest epoch first. */
function participations({ events, finalChain }: RunHistory): Participation[] {
  const reports = events('block').flatMap(({ event: { height, hash, participation } }) =>
    participation && finalChain.get(height) === hash ? [participation] : [],
  )
  return [...new Map(reports.map(report => [report.epoch, report])).values()].sort((a, b) => a.epoch - b.epoch)
}

const shareText = ({ share, epoch }: Participation): string =>
  `${percentText(share)} of the stake voted in epoch ${epoch}`

/** Returns a clause to append to a text about finality; empty when no client reported votes. */
export function lastParticipationText(history: RunHistory): string {
  const last = participations(history).at(-1)
  return last ? ` (${shareText(last)})` : ''
}

/** Checks the proposals and the votes of the validators in `work`. It has no answers for other kinds of chain. */
export function doingDuties(history: RunHistory, work: Work): CheckResult {
  if (history.record.testnet.blocks !== 'duties') return { answers: [] }
  const votes = participations(history).filter(({ absent }) => absent)
  const empty = emptySlots(history)?.filter(({ at }) => at >= work.since) ?? []
  const unowned = empty.filter(({ node }) => node === undefined).length
  return {
    answers: [...fillingSlots(history, work, empty), ...(votes.length > 0 ? voting(history, work, votes) : [])],
    gaps: [
      ...(votes.length > 0 ? [] : ['it is not known which validators vote']),
      ...(unowned >= REPEATS ? [`it is not known who missed ${plural(unowned, 'slot')}`] : []),
    ].map(reason => ({ reason, fix: 'let the clients serve proposer duties and `/eth/v2/debug/beacon/states`' })),
  }
}

/** Returns an answer for each validator that has missed its latest slots, or else one that passes. */
function fillingSlots(history: RunHistory, work: Work, empty: readonly EmptySlot[]): readonly Answer[] {
  const { since, due, chain } = work
  const idle = due.flatMap(({ name }): Answer[] => {
    const last = chain.find(({ maker }) => maker === name)
    const from = last?.madeAt ?? since
    const count = empty.filter(({ at, node }) => node === name && at > from).length
    // One missed slot is ordinary for a validator that has had a block since the heal.
    if (count <= (last ? 1 : 0)) return []
    const text = `${name} missed its last ${plural(count, 'slot')}, since ${moment(history, from)}`
    return [missedCount(history, { from, node: name, count, limit: MISSED_TURNS }, text)]
  })
  const who = whoMissed(empty)
  return orPasses(idle, `${plural(empty.length, 'empty slot')} since the heal${who && ` (${who})`}`)
}

/** Returns an answer for each validator whose vote is missing from the latest epochs, or else one that passes. */
function voting(history: RunHistory, { since, due }: Work, votes: readonly Participation[]): readonly Answer[] {
  const later = votes.filter(({ beganAt }) => beganAt >= since)
  const last = later.at(-1)
  if (!last) return [doubts('too-short', 'the votes of an epoch since the heal are not counted yet')]
  // The result stays open until an epoch after the last boundary, such as a fork, is counted. The samples show the
  // crossing late, so an epoch that began shortly before it counts as after it.
  const isOpen = last.beganAt < lastCrossedAt(history) - inFlightMs(history.record.testnet.blockIntervalMs)
  const silent = due.flatMap(({ name, validator = '' }): Answer[] => {
    // This counts the epochs after the last one that has the validator's vote.
    const count =
      later.length -
      1 -
      later.findLastIndex(({ absent }) => !required(absent, 'the list of absent validators').includes(validator))
    if (count === 0) return []
    const text = `the chain has no vote of ${name} from the last ${plural(count, 'epoch')}, up to epoch ${last.epoch}`
    const from = required(later.at(-count), 'the first epoch without a vote of', name).beganAt
    return [missedCount(history, { from, node: name, count, limit: REPEATS }, text)]
  })
  return silent.length > 0 ? silent : [passes(shareText(last), isOpen)]
}

/** The validators that owe work since a time, and the blocks of the final chain since then, newest first. */
export interface Work {
  readonly since: number
  readonly due: readonly RunNode[]
  readonly chain: readonly BlockFacts[]
}
