// The parts from which stories (stories.ts) are made: a testnet with an experiment, a random moment, and a node to act
// on.

import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { FaultAction } from '../../chaos/faults/table.ts'
import { actsOnProcesses } from '../../chaos/model/traits.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { type DrawnKind, drawExperiment } from './experiment.ts'
import type { SimulatedNode } from './node.ts'
import type { Intervention, Simulation, Story } from './simulation.ts'
import { drawTestnet } from './testnet.ts'

interface Wishes {
  readonly fewest?: number
  readonly isSturdy?: boolean
  readonly faults?: readonly DrawnKind[]
}

export function story(chance: Chance, rest: Omit<Story, 'testnet' | 'experiment'> = {}, wishes: Wishes = {}): Story {
  const { fewest = 2, faults, isSturdy } = wishes
  let testnet = drawTestnet(chance, isSturdy)
  while (testnet.facts.nodes.length < fewest) testnet = drawTestnet(chance)
  return { testnet, experiment: drawExperiment(chance, testnet.facts, faults), ...rest }
}

/** Returns a story in which one fault of this length is aimed at the first of some equal validators, which the others can do without. */
export function aimedStory(
  chance: Chance,
  durationMs: number,
  rest: Omit<Story, 'testnet' | 'experiment'>,
  action: FaultAction = chance.pick([
    { kind: 'kill' },
    { kind: 'pause' },
    { kind: 'partition', shape: 'isolate', direction: 'both' },
  ] as const),
): Story {
  const drawn = story(chance, rest, { isSturdy: true })
  const fault = { name: 'aimed', atMs: 0, durationMs, select: { names: ['miner-0'] }, action }
  return { ...drawn, experiment: { ...drawn.experiment, faults: [fault] } }
}

/** Acts at a random moment after the start of one of the phases, unless the run is over by then. */
export function during(chance: Chance, phases: readonly (keyof typeof mostMs)[], act: Intervention): Story['acts'] {
  const phase = chance.pick(phases)
  const afterMs = chance.between(0, mostMs[phase])
  return {
    [phase]: (simulation: Simulation) => simulation.agenda.after(afterMs, () => simulation.isOver || act(simulation)),
  }
}

/** Does what `during` does, for an act that causes a problem which a healthy network would not have. */
export const trouble = (chance: Chance, phases: readonly (keyof typeof mostMs)[], act: Intervention): Story['acts'] =>
  during(chance, phases, simulation => {
    simulation.disturbedAt = simulation.agenda.now
    act(simulation)
  })
const mostMs = { inject: 12_000, heal: 3_000, observe: 6_000 }
export const anytime = ['inject', 'heal', 'observe'] as const

/** A node that no fault ends or stops, if there is one, so that no fault explains its problems. */
export function bystander({ compiled, network, chance }: Simulation): SimulatedNode {
  const isHit = ({ name }: SimulatedNode): boolean =>
    compiled.some(({ traits, targets }) => actsOnProcesses(traits) && targets.includes(name))
  const missed = network.nodes.filter(node => !isHit(node))
  return chance.pick(missed.length > 0 ? missed : network.nodes)
}

export const hasFinality = ({ finality }: ChainPromises): boolean => finality !== 'none'
