// A story is what happens to a simulated testnet besides the faults of its experiment, such as a node that dies. There
// is one kind of story for each state that the verdict must distinguish. A story's twin is a harmless variant that only
// looks similar.

import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { changeAt } from '../../chaos/history/nodes/interruptions.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { defects } from './defects.ts'
import { drawLimits } from './limits.ts'
import type { SimulatedNode } from './node.ts'
import { anytime, bystander, during, hasFinality, story, trouble } from './plot.ts'
import type { Simulation, Story } from './simulation.ts'
import { sendFew } from './workload.ts'

/** Cuts the network in two without a fault; returns the function that joins them again. */
function part({ network, chance }: Simulation): () => void {
  const [first, ...others] = network.nodes
  const side = new Set([first, ...others.slice(1).filter(() => chance.is(0.5))])
  const cut = (change: 1 | -1): void => {
    for (const a of network.nodes)
      for (const b of network.nodes) if (side.has(a) !== side.has(b)) network.cut(a, b, change)
  }
  cut(1)
  return () => cut(-1)
}

/** Random nodes with more than this share of the weight. */
function weighing({ network, chance }: Simulation, share: number): SimulatedNode[] {
  const total = network.nodes.reduce((sum, { weight }) => sum + weight, 0)
  const chosen: SimulatedNode[] = []
  for (const node of shuffled(network.nodes, chance.rng))
    if (node.weight > 0 && chosen.reduce((sum, { weight }) => sum + weight, 0) <= total * share) chosen.push(node)
  return chosen
}

const finalityStops = (simulation: Simulation): void => {
  for (const node of weighing(simulation, 1 / 3)) node.votes = false
}

/** Experiments with a fault without effect. */
const withoutEffect: readonly ((chance: Chance) => Story)[] = [
  chance => story(chance, { misfire: 'leaks' }, { fewest: 3, faults: ['partition'] }),
  chance => story(chance, { misfire: 'refused' }, { faults: [chance.pick(['partition', 'latency', 'clock'])] }),
  chance =>
    story(
      chance,
      { misfire: 'ignored' },
      { faults: [chance.pick(['partition', 'latency', 'loss', 'bandwidth', 'clock'])] },
    ),
  chance => {
    const drawn = story(chance, {}, { faults: ['kill', chance.pick(['kill', 'pause', 'restart'])] })
    const [first, second] = drawn.experiment.faults
    const faults = [
      { ...first!, atMs: 0, durationMs: 10_000 },
      { ...second!, atMs: 4_000, durationMs: 3_000, select: first!.select },
    ]
    return { ...drawn, experiment: { ...drawn.experiment, faults } }
  },
  chance => {
    const drawn = story(chance, {}, { fewest: 4, faults: ['partition'] })
    const names = drawn.testnet.facts.nodes.map(({ name }) => name).slice(1)
    const action = { kind: 'partition', shape: 'halves', direction: 'both' } as const
    const faults = drawn.experiment.faults.map(fault => ({ ...fault, select: { names }, action }))
    return { ...drawn, experiment: { ...drawn.experiment, faults } }
  },
  chance => {
    const drawn = story(chance, {}, { faults: ['bandwidth'] })
    const action = { kind: 'bandwidth', rate: 10_000_000 } as const
    return {
      ...drawn,
      experiment: { ...drawn.experiment, faults: drawn.experiment.faults.map(fault => ({ ...fault, action })) },
    }
  },
]

export const stories = {
  heals: chance => story(chance),
  'cut-heals': chance => story(chance, {}, { fewest: 3, faults: ['partition'] }),
  'needs-no-finality': chance => {
    const drawn = story(chance, {
      acts: { preflight: finalityStops },
      promises: { acceptGaps: ['fork'] },
      fits: ({ finality }) => finality === 'checkpoints',
    })
    const steadyState = { ...drawn.experiment.steadyState, finalizing: false }
    return { ...drawn, experiment: { ...drawn.experiment, steadyState } }
  },
  'without-effect': chance => chance.pick(withoutEffect)(chance),
  dies: chance =>
    story(chance, {
      acts: trouble(chance, anytime, simulation =>
        simulation.processes.fail(bystander(simulation), simulation.chance.pick(['down', 'frozen'])),
      ),
    }),
  'stops-answering': chance =>
    story(chance, {
      acts: trouble(chance, anytime, simulation => {
        bystander(simulation).answers = false
      }),
    }),
  crashes: chance =>
    story(chance, {
      acts: trouble(chance, anytime, simulation =>
        simulation.processes.fail(bystander(simulation), 'down', simulation.chance.between(0, 3_000)),
      ),
    }),
  'never-merges': chance => story(chance, { acts: { inject: part }, cutsSecretly: true }),
  'merges-late': chance =>
    story(chance, {
      cutsSecretly: true,
      acts: {
        inject: simulation => {
          const join = part(simulation)
          const lateMs = simulation.chance.between(-5_000, 15_000)
          const poll = (): void => {
            if (simulation.isOver) return
            const left =
              simulation.healedAt + simulation.record.experiment.heal.withinMs + lateMs - simulation.agenda.now
            if (left <= 0) join()
            else simulation.agenda.after(Math.min(left, 1_000), poll)
          }
          poll()
        },
      },
    }),
  'parts-again': chance => story(chance, { acts: trouble(chance, ['observe'], part) }),
  'follows-no-more': chance =>
    story(chance, {
      acts: trouble(chance, anytime, simulation =>
        Object.assign(bystander(simulation), { follows: false, produces: false, votes: false }),
      ),
    }),
  'keeps-its-chain': chance =>
    story(
      chance,
      {
        acts: {
          heal: simulation => {
            const node = bystander(simulation)
            node.pin = node.ledger.head
          },
        },
      },
      { fewest: 3, faults: ['partition'] },
    ),
  halts: chance =>
    story(chance, {
      acts: trouble(chance, ['heal', 'observe'], simulation => {
        for (const node of simulation.network.nodes) node.produces = false
      }),
    }),
  'half-stops-mining': chance =>
    story(chance, {
      acts: {
        heal: simulation => {
          for (const node of weighing(simulation, 1 / 2)) node.produces = false
        },
      },
    }),
  // In the twin, the chain keeps nine tenths of its rate.
  slows: chance => {
    const pace = chance.pick([12, 1 / 0.55, 1 / 0.55, 1 / 0.9])
    return story(chance, {
      acts: {
        heal: ({ network }) => {
          network.pace = pace
        },
      },
    })
  },
  'finality-stops': chance =>
    story(chance, { acts: trouble(chance, ['inject', 'heal'], finalityStops), fits: hasFinality }),
  'finalizes-both-sides': chance =>
    story(
      chance,
      {
        fits: hasFinality,
        acts: {
          inject: ({ network }) => {
            for (const { ledger } of network.nodes) ledger.rules = { ...ledger.rules, quorum: 1 }
          },
        },
      },
      { fewest: 4, faults: ['partition'] },
    ),
  'finalizes-alone': chance =>
    story(
      chance,
      {
        fits: ({ finality }) => isFinalByVotes(finality),
        acts: {
          inject: simulation => {
            const { ledger } = bystander(simulation)
            ledger.rules = { ...ledger.rules, quorum: 1 }
          },
        },
      },
      { fewest: 3, faults: ['partition'] },
    ),
  'is-changed': chance =>
    story(chance, {
      acts: during(chance, anytime, simulation => {
        const node = bystander(simulation)
        const change = simulation.chance.pick(['joined', 'removed', 'restarted', 'suspended', 'reconfigured'] as const)
        if (change === 'restarted') simulation.processes.replace(node)
        const { record, watcher } = simulation
        record.interruptions = [...(record.interruptions ?? []), changeAt(watcher.now, node.name, change)]
        simulation.findings.push({ says: 'obstacle', certainty: 'plain', why: 'the testnet was changed' })
      }),
    }),
  'is-overloaded': chance => {
    const isBroken = chance.is(0.5)
    return story(chance, {
      acts: {
        preflight: ({ machine }) => machine.beLate(Infinity, chance.between(0.3, 0.8)),
        heal: simulation => {
          if (isBroken) simulation.processes.fail(bystander(simulation), 'down')
        },
      },
    })
  },
  'is-never-steady': chance => {
    const drawn = story(chance, {
      acts: { preflight: simulation => simulation.processes.fail(bystander(simulation), 'down') },
    })
    const steadyState = { ...drawn.experiment.steadyState, withinMs: 8_000 }
    return { ...drawn, experiment: { ...drawn.experiment, steadyState } }
  },
  'is-aborted': chance =>
    story(chance, {
      acts: during(chance, anytime, simulation => {
        simulation.record.aborted = 'interrupted'
        simulation.abort()
      }),
    }),
  'breaks-a-limit': chance =>
    story(
      chance,
      {
        acts: {
          preflight: ({ watcher, network }) => watcher.sampleUsage(network),
          inject: simulation => sendFew(simulation, () => chance.between(0, 8_000)),
        },
        after: drawLimits,
        needsAllEvents: true,
      },
      { fewest: 3, faults: chance.is(0.7) ? ['partition'] : ['partition', 'clock'] },
    ),
  ...defects,
} satisfies Record<string, (chance: Chance) => Story>

export type StoryKind = keyof typeof stories
export const storyKinds = Object.keys(stories) as StoryKind[]
