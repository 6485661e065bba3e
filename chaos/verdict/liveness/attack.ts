// The finding `attack`: the honest nodes kept the limits that the fault `attack` sets. A run has at most one attack.
// The *victims* are the targets of the attack, and a *round* is one sample of every node.

import type { AttackTally } from '../../../api/control/attack.ts'
import { byteText, plural, span } from '../../../foundation/text/format.ts'
import { isAttack, sumOfTallies, talliesOf } from '../../faults/attack.ts'
import { POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { isCutOff } from '../../history/history.ts'
import { hasEventGap, type NodeTimeline, timelineOf } from '../../history/nodes/timeline.ts'
import type { RunRound } from '../../history/rounds.ts'
import { partsInside, partsOutside, totalMs } from '../../history/spans.ts'
import { highestOf, MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import { type Answer, type CheckResult, doubts, fails, missedLimit, orPasses, passes } from '../answer.ts'
import type { AttackWindow } from './honest-delivery.ts'
import { honestDelivery } from './honest-delivery.ts'

export function checkAttack(history: RunHistory): CheckResult {
  const [attack] = history.windows.flatMap(window =>
    isAttack(window.compiled) ? { ...window, action: window.compiled.fault.action, tallies: talliesOf(window) } : [],
  )
  if (!attack) return { answers: [] }
  if (isCutOff(history.record, attack.record, attack.compiled))
    return { answers: [doubts('aborted', 'the journal ends before the attack does')] }
  const checks = [victimsOnChain, honestDelivery, droppedAttackers, joiningNodes, doubleSigningProofs]
  const parts = [...checks.map(check => check(history, attack)), attackCost(attack.tallies)]
  return {
    answers: parts.flatMap(({ answers }) => answers),
    limit: parts.flatMap(({ limit }) => limit ?? []).join('; '),
    checked: { count: attack.compiled.targets.length, unit: 'victim' },
    figures: Object.assign({}, ...parts.map(({ figures }) => figures)),
    evidence: parts.flatMap(({ evidence = [] }) => evidence),
    remarks: parts.flatMap(({ remarks = [] }) => remarks),
  }
}

/**
 * Returns a doubt that does not keep the run going, because observing for longer adds nothing once the attack is over.
 */
const tooShort = (text: string): Answer => doubts('too-short', `${text}: make the attack longer`, false)

/** Checks that no victim was off the honest chain for longer than the attack allows. */
function victimsOnChain(history: RunHistory, { from, to, compiled, action }: AttackWindow): CheckResult {
  const { rounds, full } = history
  const { recoverWithinMs: limitMs } = action
  const during = rounds.filter(({ at }) => at >= from && at <= to)
  const bystanders = full.filter(name => !compiled.targets.includes(name))
  // The honest chain is that of the nodes that are not attacked, because the victims may all be on the attacker's
  // branch. Only if all nodes are victims are they compared with each other.
  const referenceNodes = new Set(bystanders.length > 0 ? bystanders : full)
  const victims = compiled.targets.map(node => ({
    node,
    ...timeOffChain(during, timelineOf(history, node), referenceNodes),
  }))
  const worst = victims.reduce((a, b) => (b.longestMs > a.longestMs ? b : a))
  const describe = ({ node, longestMs }: typeof worst): string =>
    `${node} was off the honest chain for ${span(longestMs)}`
  const answers = victims.flatMap((victim): Answer[] => {
    const { node, longestMs, seenMs, atMostMs, lastMs } = victim
    if (longestMs > limitMs)
      return [missedLimit(history, { from, to, node, missedMs: longestMs - limitMs }, describe(victim))]
    if (seenMs < (to - from) / 2)
      return [doubts('missing-data', `samples of ${node} cover less than half of the attack`)]
    if (atMostMs > limitMs) return [doubts('missing-data', `no sample shows that ${node} recovered in time`)]
    // Blocks arrive in bursts, so a node that is off the chain for a moment may only be late.
    return lastMs > POLL_MS ? [tooShort(`${node} had not recovered`)] : []
  })
  return {
    answers: orPasses(answers, worst.longestMs > 0 ? describe(worst) : 'all victims followed the honest chain'),
    limit: `no victim off the honest chain for more than ${span(limitMs)}`,
    figures: { offChainMs: worst.longestMs },
  }
}

/**
 * Measures for how long a node was off the honest chain. Only the time between successive rounds in which it answered
 * is certain.
 * - `longestMs` is the longest certain stretch, and `lastMs` is the one that had not ended by the last round.
 * - `seenMs` is the time that the samples cover.
 * - `atMostMs` is the longest stretch if the node was also off the chain whenever it could run and was not seen.
 */
function timeOffChain(rounds: readonly RunRound[], { name, stops }: NodeTimeline, referenceNodes: ReadonlySet<string>) {
  const time = { longestMs: 0, lastMs: 0, seenMs: 0, atMostMs: 0 }
  let onChainAt = rounds[0]?.at ?? 0
  let before: { at: number; isOff: boolean } | undefined
  for (const round of rounds) {
    const isOff = isOffChain(round, name, referenceNodes)
    if (before && isOff !== undefined) time.seenMs += round.at - before.at
    if (before?.isOff && isOff) time.lastMs += round.at - before.at
    time.atMostMs = Math.max(time.atMostMs, totalMs(partsOutside(stops, { from: onChainAt, to: round.at })))
    if (isOff === false) {
      time.lastMs = 0
      onChainAt = round.at
    }
    time.longestMs = Math.max(time.longestMs, time.lastMs)
    before = isOff === undefined ? undefined : { at: round.at, isOff }
  }
  return time
}

/**
 * Returns whether the node has none of the newest blocks of the highest other reference node, or undefined if there is
 * nothing to compare.
 */
function isOffChain({ views }: RunRound, node: string, referenceNodes: ReadonlySet<string>): boolean | undefined {
  const victim = views.find(({ name }) => name === node)
  const others = views.filter(view => view !== victim && referenceNodes.has(view.name))
  if (!victim || others.length === 0) return undefined
  const newest = highestOf(others).recent.slice(0, MAX_LAG_BLOCKS + 1)
  return !newest.some(hash => victim.recent.includes(hash))
}

/** Checks how soon the victims dropped their attackers. That affects the result only if the attack has `dropWithin`. */
function droppedAttackers(history: RunHistory, attack: AttackWindow): CheckResult {
  const { from, to, action, tallies, record } = attack
  const changes = history.events('peer').filter(({ event }) => event.at >= record.plannedStart && event.at <= to)
  const changesOf = Map.groupBy(changes, ({ node, event }) => `${node} ${event.peer}`)
  const pairs = tallies.flatMap(({ peerId, reached }) =>
    reached.map(node => {
      const ofPair = (changesOf.get(`${node} ${peerId}`) ?? []).map(({ event }) => event)
      const drop = ofPair.find(({ penalty }) => penalty)
      // The time to drop an attacker counts from the start of the attack, or from its connection if that came later.
      const metAt = ofPair[0]?.change === 'connected' ? Math.max(from, ofPair[0].at) : from
      return { node, peerId, drop, metAt, afterMs: Math.max(0, (drop?.at ?? to) - metAt) }
    }),
  )
  const dropped = pairs.filter(({ drop }) => drop)
  const lastDropMs = dropped.reduce((most, { afterMs }) => Math.max(most, afterMs), 0)
  const text = `victims dropped ${dropped.length} of ${plural(pairs.length, 'attacking peer')}${dropped.length > 0 ? `, the last after ${span(lastDropMs)}` : ''}`
  const figures = { attacking: pairs.length, dropped: dropped.length }
  const evidence = dropped.flatMap(({ node, peerId, drop }) =>
    drop ? `${node} dropped ${peerId}: ${drop.reason}` : [],
  )
  const { dropWithinMs } = action
  if (dropWithinMs === undefined) return { answers: [], remarks: [text], figures, evidence }
  const answers = pairs.flatMap(({ node, peerId, drop, metAt, afterMs }): Answer[] => {
    const kept = `${node} kept the attacker ${peerId} for ${span(afterMs)}`
    if (afterMs <= dropWithinMs) return drop ? [] : [tooShort('`dropWithin` had not passed')]
    if (hasEventGap(history, node, attack)) return [doubts('missing-data', `events of ${node} may be missing`)]
    return [missedLimit(history, { from: metAt, to: metAt + afterMs, node, missedMs: afterMs - dropWithinMs }, kept)]
  })
  const limit = `attackers dropped within ${span(dropWithinMs)}`
  if (pairs.length === 0) return { answers: [doubts('no-effect', 'no attacker acted')], limit, figures }
  return { answers: orPasses(answers, text), limit, figures, evidence }
}

/**
 * Checks that the nodes which joined during the attack caught up in time. An attack on other nodes can keep them from
 * joining.
 */
function joiningNodes(history: RunHistory, { from, to, action }: AttackWindow): CheckResult {
  const joining = [...history.newcomers].flatMap(([node, { answeredAt = Infinity, followsAt = Infinity }]) => {
    const { stops, slowed } = timelineOf(history, node)
    // `wait` is the part of the attack between the node's first answer and its catching up. A node that another fault
    // stopped or slowed is not judged.
    const [wait] =
      stops.length + slowed.length > 0 ? [] : partsInside([{ from: answeredAt, to: followsAt }], { from, to })
    return wait ? { ...wait, node, waitedMs: wait.to - wait.from, follows: followsAt <= to } : []
  })
  const answers = joining.map(({ waitedMs, follows, ...wait }) => {
    const text = `${wait.node} ${follows ? 'caught up' : 'had not caught up'} after ${span(waitedMs)}`
    if (waitedMs > action.recoverWithinMs)
      return missedLimit(history, { ...wait, missedMs: waitedMs - action.recoverWithinMs }, text)
    return follows ? passes(text) : tooShort(text)
  })
  const waitedMs = Math.max(...joining.map(({ waitedMs }) => waitedMs))
  return { answers, figures: joining.length > 0 ? { waitedMs } : {} }
}

/** Checks that every victim found the proof that the attacker signed twice. */
function doubleSigningProofs(history: RunHistory, attack: AttackWindow): CheckResult {
  const { events, full, nodes } = history
  if (attack.action.tactic !== 'double-sign') return { answers: [] }
  const honest = new Set(nodes.map(({ validator }) => validator))
  const proofs = events('equivocation').filter(({ event }) => event.at >= attack.from && !honest.has(event.producer))
  // Light nodes receive no gossip.
  const victims = attack.compiled.targets.filter(name => full.includes(name))
  const limit = 'every victim has proof of the double signing'
  if (victims.length === 0 || attack.tallies.every(({ acts }) => acts === 0))
    return { answers: [doubts('no-effect', 'no second signature was sent to a full node')], limit }
  const answers = victims
    .filter(name => !proofs.some(({ node }) => node === name))
    .map(node =>
      hasEventGap(history, node, attack)
        ? doubts('missing-data', `events of ${node} may be missing`)
        : fails('promise', `${node} found no proof that the attacker signed twice`),
    )
  return { answers: orPasses(answers, `nodes found ${plural(proofs.length, 'proof')}`), limit }
}

/**
 * Returns the bytes that the attackers sent and were served, as a part of the finding `attack` that decides nothing.
 */
function attackCost(tallies: readonly AttackTally[]): CheckResult {
  if (tallies.length === 0) return { answers: [] }
  const sentBytes = sumOfTallies(tallies, 'sentBytes')
  const servedBytes = sumOfTallies(tallies, 'servedBytes')
  const identities = `${tallies.length} ${tallies.length === 1 ? 'identity' : 'identities'}`
  const text = `${identities} sent ${byteText(sentBytes)}, victims served ${byteText(servedBytes)}`
  return { answers: [], figures: { sentBytes, servedBytes }, remarks: [text] }
}
