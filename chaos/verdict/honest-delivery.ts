// Finding: during an attack, honest nodes received nearly all blocks about as fast as before.

import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { quantile } from '../../foundation/statistics.ts'
import { disturbsNodes } from '../faults/traits.ts'
import { type AttackWindow, underAttack } from './attack.ts'
import { CLOCK_MS } from './block-history.ts'
import type { Observations } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('honest-delivery', 'Honest delivery')

const NEEDED_PERCENT = 99
/** Fewer deliveries say nothing about a share. */
const FEWEST_DELIVERIES = 20
/** A delay of more than so many medians is a stall. One stall before the attack must not excuse late blocks during it. */
const STALL_MEDIANS = 10

interface Delivery {
  readonly maker: string
  readonly node: string
  /** Infinite if the block never arrived. */
  readonly ms: number
}

export const checkHonestDelivery = underAttack((observations, attack) => {
  const { began, injecting, hasGap } = observations
  const nodes = judgedNodes(observations, attack)
  const usualMs = usualDelay(deliveriesOf(observations, nodes, began, injecting))
  if (usualMs === undefined) return unmeasured('no deliveries from before the attack to compare with')
  const withinMs = Math.max(2 * usualMs, CLOCK_MS)
  const limit = `${NEEDED_PERCENT} % of the blocks within ${span(withinMs)}`
  const unheard = nodes.filter(node => hasGap(node, attack.from, attack.to + withinMs))
  if (unheard.length > 0) return unmeasured(`events of ${listed(unheard)} may be missing`, { limit })
  const deliveries = deliveriesOf(observations, nodes, attack.from, attack.to)
  const delays = deliveries.map(({ ms }) => ms)
  if (delays.length < FEWEST_DELIVERIES)
    return unmeasured('too few blocks during the attack: make it longer', { limit })
  const timely = delays.filter(ms => ms <= withinMs).length
  const timelyPercent = (100 * timely) / delays.length
  const arrived = delays.filter(Number.isFinite)
  const duringMs = quantile(arrived, NEEDED_PERCENT / 100)
  // In a large testnet the bystanders would hide a victim that gets or sends nothing in time.
  const { targets } = attack.compiled
  const exposed = deliveries.filter(({ maker, node }) => targets.includes(maker) || targets.includes(node))
  const exposedTimely = exposed.filter(({ ms }) => ms <= withinMs).length
  const passesOverall = timelyPercent >= NEEDED_PERCENT
  const failsVictims = passesOverall && 100 * exposedTimely < NEEDED_PERCENT * exposed.length
  return measured(passesOverall && !failsVictims, {
    value: failsVictims
      ? `${exposedTimely} of ${exposed.length} deliveries from or to victims in time`
      : `${timely} of ${delays.length} deliveries in time`,
    limit,
    figures: {
      deliveries: delays.length,
      timely,
      timelyPercent,
      withinMs,
      usualMs,
      ...(duringMs !== undefined && { duringMs }),
      missing: delays.length - arrived.length,
    },
  })
})

/** Returns the nodes that have no other reason to be late. Victims of an eclipse have time to recover, unless all nodes are victims. */
function judgedNodes({ full, windows, newcomers }: Observations, { action, compiled, from }: AttackWindow): string[] {
  const disturbed = windows
    .filter(window => disturbsNodes(window.compiled.traits) || window.compiled.traits.clockOffsetMs)
    .flatMap(window => window.compiled.targets)
  const running = full.filter(node => !disturbed.includes(node) && followsFrom(newcomers, node) <= from)
  const bystanders = running.filter(node => !compiled.selected.has(node))
  return action.strategy === 'eclipse' && bystanders.length > 0 ? bystanders : running
}

/** When a node that joined later had caught up. */
const followsFrom = (newcomers: Observations['newcomers'], node: string): number =>
  newcomers.has(node) ? (newcomers.get(node)!.followsAt ?? Number.POSITIVE_INFINITY) : Number.NEGATIVE_INFINITY

/** Returns the delay without stalls. Each node has its own median, so that the delays to and from a distant region are no stalls. */
function usualDelay(deliveries: readonly Delivery[]): number | undefined {
  const arrived = deliveries.filter(({ ms }) => Number.isFinite(ms))
  const delaysOf = (some: readonly Delivery[]): number[] => some.map(({ ms }) => ms)
  const medians = new Map<string, number | undefined>()
  for (const [node, own] of Map.groupBy(arrived, ({ node }) => node)) medians.set(node, quantile(delaysOf(own), 0.5))
  const isUsual = ({ maker, node, ms }: Delivery): boolean =>
    ms <= CLOCK_MS || [maker, node].some(end => ms <= STALL_MEDIANS * (medians.get(end) ?? 0))
  return quantile(delaysOf(arrived.filter(isUsual)), NEEDED_PERCENT / 100)
}

/** Returns the deliveries of each block that the nodes made in the time, to each of the others that followed the chain by then. */
function deliveriesOf(
  { blocks, newcomers }: Observations,
  nodes: readonly string[],
  from: number,
  to: number,
): Delivery[] {
  return [...blocks.known.values()]
    .filter(({ maker = '', madeAt }) => nodes.includes(maker) && madeAt >= from && madeAt < to)
    .flatMap(({ maker = '', madeAt, arrivals }) =>
      nodes
        .filter(node => node !== maker && followsFrom(newcomers, node) <= madeAt)
        .map(node => ({ maker, node, ms: (arrivals.get(node)?.receivedAt ?? Number.POSITIVE_INFINITY) - madeAt })),
    )
}
