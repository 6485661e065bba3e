// Decides from the state of the simulated injector whether a fault took effect, as docs/how-it-works/verdicts.md
// defines it.

import type { FaultAction } from '../../chaos/faults/table.ts'
import type { FaultWindow } from '../../chaos/journal/record.ts'
import type { TimeSpan } from '../../chaos/model/network/connectivity.ts'
import { type CompiledFault, linkUnder } from '../../chaos/model/network/link-rules.ts'
import { IDLE_FAULT } from './injector.ts'
import type { SimulatedNetwork } from './network.ts'
import { hasLightRole, type SimulatedNode } from './node.ts'
import type { Simulation, TrueFinding } from './simulation.ts'

/** This is the size of the largest packet, in bytes. */
const PACKET = 1_400
/** A sample shows a block after this time. */
const SEEN_MS = 2_000

/** Returns why the fault had no effect, or possibly had none. Returns undefined if it certainly took effect. */
export function weakness(simulation: Simulation, window: FaultWindow): TrueFinding | undefined {
  const compiled = simulation.compiled.find(({ fault }) => fault.name === window.fault)!
  const { name } = compiled.fault
  const action = compiled.fault.action as FaultAction
  const finding = (certainty: TrueFinding['certainty'], why: string): TrueFinding => ({
    says: 'obstacle',
    certainty,
    why: `${name}: ${why}`,
  })
  if (window.injectedAt === null) return finding('plain', 'was not injected')
  if (name === IDLE_FAULT) return finding('plain', 'did nothing')
  const links = window.counters.flatMap(counters => counters.links)
  const sum = (of: (link: (typeof links)[number]) => number): number => links.reduce((all, link) => all + of(link), 0)
  const seconds = ((window.liftedAt ?? window.injectedAt) - window.injectedAt) / 1_000
  switch (action.kind) {
    case 'partition':
      if (sum(link => link.leakedBytes) > 0) return finding('plain', 'leaked')
      if (sum(link => link.heldBytes) === 0) return finding('plain', 'held nothing')
      return sidesMeet(compiled, simulation.network) ? finding('plain', 'its sides hear each other') : undefined
    case 'latency':
      return sum(link => link.delayedBytes) === 0 ? finding('plain', 'delayed nothing') : undefined
    case 'loss': {
      const lost = (sum(link => link.delayedBytes) * action.loss) / PACKET
      return lost === 0 ? finding('plain', 'lost nothing') : lost < 10 ? finding('maybe', 'lost little') : undefined
    }
    case 'bandwidth': {
      const use = Math.max(0, ...links.map(link => link.delayedBytes)) / seconds / action.rate
      return use < 0.01
        ? finding('plain', 'slowed nothing')
        : use < 0.03
          ? finding('maybe', 'slowed little')
          : undefined
    }
    case 'clock':
      return isSeen(simulation, window) ? undefined : finding('maybe', 'a target hardly answered during the fault')
    case 'corruption':
      return sum(link => link.delayedBytes) === 0 ? finding('plain', 'damaged nothing') : undefined
    case 'kill':
    case 'pause':
    case 'restart':
    case 'replace': {
      const missed = (window.hits ?? []).find(({ pid }) => pid === null)
      return missed && finding('plain', `${missed.node} was down already`)
    }
    default:
      throw new Error(`${action.kind} is not drawn`)
  }
}

/** Whether any fault may have had no effect. */
export const hasWeakFault = (simulation: Simulation): boolean =>
  simulation.record.windows.some(window => weakness(simulation, window))

/**
 * Returns whether the fault without effect (IDLE_FAULT) came in this time, or the nodes have had no block since it
 * came. The record then cannot show that it left them alone.
 */
export function isNearIdleFault({ record, network }: Simulation, { from, to }: TimeSpan): boolean {
  const idle = record.windows.find(({ fault }) => fault === IDLE_FAULT)
  if (!idle || idle.plannedStart > to) return false
  const nextAt = network.blocks.find(({ madeAt }) => madeAt > idle.plannedEnd + SEEN_MS)?.madeAt ?? Infinity
  return from < nextAt + SEEN_MS
}

/** A node must have answered in this many rounds of samples to show its clock. */
const ENOUGH_ROUNDS = 4

function isSeen({ rounds }: Simulation, { targets, injectedAt, liftedAt }: FaultWindow): boolean {
  const within = rounds.filter(({ at }) => at > injectedAt! && at < liftedAt!)
  return targets.every(
    target => within.filter(({ silent }) => silent.every(({ name }) => name !== target)).length >= ENOUGH_ROUNDS,
  )
}

/** True when the sides of a partition are still connected through other nodes. Bridges and rings leave such paths on purpose. */
function sidesMeet(compiled: CompiledFault, network: SimulatedNetwork): boolean {
  const action = compiled.fault.action as FaultAction
  if (action.kind !== 'partition' || action.shape === 'bridge' || action.shape === 'majorities-ring') return false
  const isCut = (from: SimulatedNode, to: SimulatedNode): boolean => linkUnder(compiled, from.name, to.name).drop
  return network.nodes.some(from => {
    const reached = new Set([from])
    for (const node of reached) {
      if (hasLightRole(node)) continue
      for (const to of network.neighboursOf(node)) if (!isCut(node, to)) reached.add(to)
    }
    return [...reached].some(to => isCut(from, to))
  })
}
