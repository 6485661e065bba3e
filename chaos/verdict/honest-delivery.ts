// Finding: during an attack, honest nodes received nearly all blocks about as fast as before.
import { actsOnProcesses } from '../matrix.ts'
import { type AttackWindow, underAttack } from './attack.ts'
import { CLOCK_MS } from './block-history.ts'
import type { Observations } from './observations.ts'
import { finding, listed, quantile, span } from './wording.ts'

const { measured, unmeasured } = finding('honest-delivery', 'Honest delivery')

const NEEDED_PERCENT = 99
/** Fewer deliveries say nothing about a share. */
const FEWEST_DELIVERIES = 20

export const honestDelivery = underAttack((observations, attack) => {
  const { began, injecting, hasGap } = observations
  const nodes = judgedNodes(observations, attack)
  const usualMs = quantile(
    delaysOf(observations, nodes, began, injecting).filter(Number.isFinite),
    NEEDED_PERCENT / 100,
  )
  if (usualMs === undefined) return unmeasured('no deliveries from before the attack to compare with')
  const withinMs = Math.max(2 * usualMs, CLOCK_MS)
  const limit = `${NEEDED_PERCENT} % of the blocks within ${span(withinMs)}`
  const unheard = nodes.filter(node => hasGap(node, attack.from, attack.to + withinMs))
  if (unheard.length > 0) return unmeasured(`events of ${listed(unheard)} may be missing`, { limit })
  const delays = delaysOf(observations, nodes, attack.from, attack.to)
  if (delays.length < FEWEST_DELIVERIES)
    return unmeasured('too few blocks during the attack: make it longer', { limit })
  const timely = delays.filter(ms => ms <= withinMs).length
  const timelyPercent = (100 * timely) / delays.length
  const arrived = delays.filter(Number.isFinite)
  const duringMs = quantile(arrived, NEEDED_PERCENT / 100)
  return measured(timelyPercent >= NEEDED_PERCENT, {
    value: `${timely} of ${delays.length} deliveries in time`,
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

/** Without nodes that are late for another reason. Victims of an eclipse have time to recover, unless all nodes are victims. */
function judgedNodes({ full, windows, newcomers }: Observations, { action, compiled }: AttackWindow): string[] {
  const disturbed = windows
    .filter(window => actsOnProcesses(window.compiled) || window.compiled.fault.action.kind === 'clock')
    .flatMap(window => window.compiled.targets)
  const running = full.filter(node => !disturbed.includes(node) && !newcomers.has(node))
  const bystanders = running.filter(node => !compiled.selected.has(node))
  return action.strategy === 'eclipse' && bystanders.length > 0 ? bystanders : running
}

/** Milliseconds from each block that the nodes made in the time to each other one of them; infinite if it never arrived. */
function delaysOf({ blocks }: Observations, nodes: readonly string[], from: number, to: number): number[] {
  return [...blocks.known.values()]
    .filter(({ maker = '', madeAt }) => nodes.includes(maker) && madeAt >= from && madeAt < to)
    .flatMap(({ maker, madeAt, arrivals }) =>
      nodes
        .filter(node => node !== maker)
        .map(node => (arrivals.get(node)?.receivedAt ?? Number.POSITIVE_INFINITY) - madeAt),
    )
}
