// Draws an experiment for a testnet: one to three faults that may overlap, and what must hold afterwards.

import type { Shape } from '../../chaos/faults/partition/shapes/index.ts'
import type { FaultAction } from '../../chaos/faults/table.ts'
import type { Select } from '../../chaos/model/select.ts'
import type { RunNode, TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { ProcessAction } from './processes.ts'
import { enoughForFinality } from './testnet.ts'

type Draw = (chance: Chance, nodes: readonly RunNode[]) => Pick<ExperimentFault, 'select' | 'action'>

const named = (chance: Chance, nodes: readonly RunNode[], most = Math.max(1, Math.floor(nodes.length / 2))): Select => {
  const names = new Set<string>()
  const count = chance.whole(1, most)
  while (names.size < count) names.add(chance.pick(nodes).name)
  return { names: nodes.map(({ name }) => name).filter(name => names.has(name)) }
}

const onProcesses =
  (kind: ProcessAction['kind']): Draw =>
  (chance, nodes) => ({
    select: named(chance, nodes),
    action: { kind, ...(chance.is(0.3) && { staggerMs: chance.whole(200, 2_000) }) },
  })

const partition: Draw = (chance, nodes) => {
  const shapes: Shape[] = ['halves', 'random-halves', 'isolate']
  if (nodes.length > 3) shapes.push('minority-third', 'bridge', 'majorities-ring')
  const shape = chance.pick(shapes)
  const isTwoSided = shape !== 'bridge' && shape !== 'majorities-ring'
  const direction = isTwoSided && chance.is(0.15) ? chance.pick(['in', 'out'] as const) : 'both'
  return {
    select: shape === 'isolate' ? named(chance, nodes, nodes.length - 1) : {},
    action: { kind: 'partition', shape, direction },
  }
}

const shaping =
  (action: (chance: Chance) => FaultAction): Draw =>
  (chance, nodes) => ({ select: chance.is(0.5) ? {} : named(chance, nodes), action: action(chance) })

/**
 * Corruption is not drawn, because TCP retransmits corrupted packets and nodes see it as loss. Replacements are not
 * drawn either, because some restarts are turned into one.
 */
const draws = {
  partition,
  latency: shaping(chance => {
    const delayMs = chance.whole(5, 400)
    return { kind: 'latency', delayMs, jitterMs: chance.is(0.5) ? 0 : Math.round(delayMs / 10), correlation: 0 }
  }),
  loss: shaping(chance => ({ kind: 'loss', loss: chance.between(0.15, 0.4) })),
  bandwidth: shaping(chance => ({ kind: 'bandwidth', rate: chance.whole(2_000, 8_000) })),
  kill: onProcesses('kill'),
  pause: onProcesses('pause'),
  restart: onProcesses('restart'),
  clock: (chance, nodes) => ({
    select: named(chance, nodes),
    action: { kind: 'clock', offsetMs: chance.pick([-1, 1]) * chance.whole(500, 5_000) },
  }),
} satisfies Partial<Record<FaultAction['kind'], Draw>>
export type DrawnKind = keyof typeof draws

/** More than half of the faults are partitions, because most findings depend on them. */
function drawFault(chance: Chance, nodes: readonly RunNode[], name: string, kind?: DrawnKind): ExperimentFault {
  const drawn = kind ?? (chance.is(0.55) ? 'partition' : chance.pick(Object.keys(draws) as DrawnKind[]))
  const fault = {
    name,
    atMs: chance.is(0.6) ? 0 : chance.whole(0, 6_000),
    durationMs: chance.whole(4_000, 14_000),
    ...draws[drawn](chance, nodes),
  }
  // This choice uses no random number, so that existing seeds keep their runs.
  if (fault.action.kind === 'kill' && fault.durationMs % 3 === 0)
    return { ...fault, action: { ...fault.action, wipe: true } }
  const { action, durationMs } = fault
  return action.kind === 'restart' && durationMs % 3 === 0
    ? { ...fault, action: { ...action, kind: 'replace' } }
    : fault
}

export function drawExperiment(
  chance: Chance,
  { nodes, blockIntervalMs, checkpointInterval }: TestnetFacts,
  kinds?: readonly DrawnKind[],
): Experiment {
  const count = kinds?.length ?? (chance.is(0.6) ? 1 : chance.whole(2, 3))
  const faults = Array.from({ length: count }, (_, index) => drawFault(chance, nodes, `fault-${index}`, kinds?.[index]))
  return {
    name: 'simulated',
    testnet: 'simulated',
    seed: `${chance.whole(1, 1_000)}`,
    steadyState: { withinMs: 60_000, samples: 6, finalizing: true },
    faults,
    heal: {
      withinMs: chance.whole(12, 25) * 1_000,
      samples: 4,
      lostBlocks: 0,
      ...(chance.is(0.25) && { observeMs: (enoughForFinality(checkpointInterval) + 6) * blockIntervalMs }),
    },
    injector: 'auto',
  }
}
