// A part of the finding `attack`: during an attack, the share `attack.timelyBlocks` of the honest blocks must reach the
// honest nodes within twice the time that they took before the faults.

import type { AttackTally } from '../../../api/control/attack.ts'
import { median, quantile } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { percentText, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { AttackAction } from '../../faults/attack.ts'
import { USUAL_TIMELY_SHARE } from '../../faults/attack.ts'
import { CLOCK_MS, FEWEST_FOR_SHARE, STALL_MEDIANS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { lateMs } from '../../history/lateness.ts'
import { hasEventGap } from '../../history/nodes/timeline.ts'
import { isWithin } from '../../history/spans.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { disturbsNodes, skewsClocks } from '../../model/traits.ts'
import { type Answer, type CheckResult, doubts, fails, passes } from '../answer.ts'

/** The way of one block from the node that made it to one other node. */
interface Delivery {
  readonly maker: string
  readonly node: string
  readonly height: number
  readonly madeAt: number
  /** How long the block took to arrive, or Infinity if it never did. */
  readonly ms: number
}

export function honestDelivery(history: RunHistory, attack: AttackWindow): CheckResult {
  const { timelyShare = USUAL_TIMELY_SHARE } = attack.action
  const nodes = judgedNodes(history, attack)
  const usualMs = usualDelay(deliveriesOf(history, nodes, { from: history.began, to: history.injecting }), timelyShare)
  if (usualMs === undefined)
    return { answers: [doubts('missing-data', 'no deliveries from before the attack to compare with')] }
  const withinMs = Math.max(2 * usualMs, CLOCK_MS)
  const limit = `${percentText(timelyShare)} of the blocks within ${span(withinMs)}`
  const unheard = nodes.filter(node => hasEventGap(history, node, { from: attack.from, to: attack.to + withinMs }))
  if (unheard.length > 0)
    return { answers: [doubts('missing-data', `events of ${listed(unheard)} may be missing`)], limit }
  const all = deliveriesOf(history, nodes, attack)
  if (all.length < FEWEST_FOR_SHARE)
    return { answers: [doubts('too-short', 'too few blocks came during the attack: make it longer', false)], limit }
  const judged = (deliveries: readonly Delivery[], which: string): Answer => {
    const late = deliveries.filter(({ ms }) => ms > withinMs)
    const certain = late.filter(
      ({ madeAt, ms }) => ms === Infinity || lateMs(history, { from: madeAt, to: madeAt + ms }) < ms - withinMs,
    )
    const isKept = ({ length }: readonly Delivery[]): boolean =>
      deliveries.length - length >= timelyShare * deliveries.length
    const text = `${deliveries.length - late.length} of ${deliveries.length} ${which} in time`
    if (isKept(late)) return passes(text)
    if (isKept(certain)) return doubts('late-machine', `only ${text}, but the machine was late`)
    const { height, node } = required(certain[0], 'the first late delivery')
    return fails('promise', `only ${text}; the first late one was block ${height} to ${node}`)
  }
  const overall = judged(all, 'deliveries')
  // In a large testnet the bystanders would hide a victim that gets or sends nothing in time.
  const { targets } = attack.compiled
  const ofVictims = all.filter(({ maker, node }) => targets.includes(maker) || targets.includes(node))
  const exposed = judged(ofVictims, 'deliveries from or to victims')
  const timely = all.filter(({ ms }) => ms <= withinMs).length
  return {
    answers: overall.holds === false || exposed.holds ? [overall] : [overall, exposed],
    limit,
    figures: { deliveries: all.length, timely, withinMs, usualMs },
  }
}

/**
 * Returns the nodes that have no other reason to be late, such as another fault or a late join. An eclipse is meant to
 * cut its victims off for a while, so they are left out, unless all nodes are victims.
 */
function judgedNodes(history: RunHistory, { action, compiled, from }: AttackWindow): string[] {
  const disturbed = history.windows
    .filter(({ compiled: { traits } }) => disturbsNodes(traits) || skewsClocks(traits))
    .flatMap(window => window.compiled.targets)
  const running = history.full.filter(node => !disturbed.includes(node) && followsFrom(history, node) <= from)
  const bystanders = running.filter(node => !compiled.selected.has(node))
  return action.strategy === 'eclipse' && bystanders.length > 0 ? bystanders : running
}

/** Returns when a node that joined later had caught up. */
function followsFrom({ newcomers }: RunHistory, node: string): number {
  const newcomer = newcomers.get(node)
  return newcomer ? (newcomer.followsAt ?? Infinity) : Number.NEGATIVE_INFINITY
}

/**
 * Returns the time within which this share of the deliveries arrived. *Stalls* are left out, which are deliveries that
 * took many times the median. Each node has its own median, so that the delays to and from a distant region do not
 * count as stalls.
 */
function usualDelay(deliveries: readonly Delivery[], share: number): number | undefined {
  const arrived = deliveries.filter(({ ms }) => Number.isFinite(ms))
  const delaysOf = (selected: readonly Delivery[]): number[] => selected.map(({ ms }) => ms)
  const medians = new Map(
    [...Map.groupBy(arrived, ({ node }) => node)].map(([node, received]) => [
      node,
      required(median(delaysOf(received)), 'the median delay of node', node),
    ]),
  )
  const isUsual = ({ maker, node, ms }: Delivery): boolean =>
    ms <= CLOCK_MS || [maker, node].some(end => ms <= STALL_MEDIANS * (medians.get(end) ?? 0))
  return quantile(delaysOf(arrived.filter(isUsual)), share)
}

/**
 * Returns the deliveries of each block that the nodes made in the time, to each of the others that followed the chain
 * by then.
 */
function deliveriesOf(history: RunHistory, nodes: readonly string[], time: TimeSpan): Delivery[] {
  return [...history.blocks.known.values()]
    .filter(({ maker = '', madeAt }) => nodes.includes(maker) && isWithin([time], madeAt))
    .flatMap(({ maker = '', madeAt, height, arrivals }) =>
      nodes
        .filter(node => node !== maker && followsFrom(history, node) <= madeAt)
        .map(node => ({ maker, node, height, madeAt, ms: (arrivals.get(node) ?? Infinity) - madeAt })),
    )
}

/** An attack with the time in which it was in force, its settings, and what the attackers have counted. */
export interface AttackWindow extends Window {
  readonly action: AttackAction
  readonly tallies: readonly AttackTally[]
}
