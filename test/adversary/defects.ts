// Stories (stories.ts) of clients that break an invariant or stop doing part of their work. Each has a twin: a harmless
// story that only looks similar, and that the judge must not fail.
import { hasRotation } from '../../api/testnet/promises.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { hasWeakFault, isNearIdleFault } from './effect.ts'
import { violation } from './invariants.ts'
import { ancestorAt } from './ledger.ts'
import { setHeal } from './limits.ts'
import { hasLightRole, type SimulatedNode } from './node.ts'
import { aimedStory, anytime, bystander, during, hasFinality, story, trouble } from './plot.ts'
import { totalWeight } from './schedule.ts'
import type { Simulation, Story } from './simulation.ts'
import { quorumWeight } from './testnet.ts'
import { trafficStory } from './traffic.ts'
import { includedAt, sendFew, simulatedSends } from './workload.ts'

const survivals = ['blocks', 'finalized', 'nothing'] as const
const setRules = ['forbidden', 'allowed', 'expected'] as const
/** After this many blocks since the heal, every transaction has clearly had its chance. */
const INCLUDING_BLOCKS = 25
const HANG_PERIOD_MS = 6_000
const STAKE_WITHIN_MS = 4_000
/** Samples show what happened this long before the last round. */
const SEEN_MS = 2_000

const validator = ({ network, chance }: Simulation): SimulatedNode =>
  chance.pick(network.nodes.filter(({ weight }) => weight > 0))

/** Killed nodes keep more or less than their chain promises, or exactly that. */
function crash(chance: Chance, isOfAll: boolean): Story {
  const survivesCrash = chance.pick(survivals)
  const keeps = chance.pick(survivals)
  const heal = (simulation: Simulation): void => {
    for (const node of simulation.network.nodes.filter(({ process }) => process === 'down')) {
      const { head, finalized } = node.ledger
      if (keeps !== 'blocks') simulation.network.rewind(node, keeps === 'nothing' ? ancestorAt(head, 0) : finalized)
      if (keeps !== 'blocks' && isOfAll) node.lastVote = undefined
    }
    if (chance.is(0.2)) setHeal(simulation, { lostBlocks: chance.pick([2, 1_000]) })
  }
  // A kill may come before the first final block, when such a node has nothing at stake.
  const promises = { survivesCrash, ...(survivesCrash === 'finalized' && { acceptGaps: ['durability'] }) }
  const drawn = story(chance, { acts: { heal }, promises }, { faults: ['kill'] })
  const action = { kind: 'kill' } as const
  const faults = drawn.experiment.faults.map(fault => ({ ...fault, action, ...(isOfAll && { select: {} }) }))
  return { ...drawn, experiment: { ...drawn.experiment, faults } }
}

/**
 * A story in which some stake has no node. The validators then have a quorum even without the target of the fault, or
 * only with it, or not at all. If they have one without the target, a chain that waits for the target is broken.
 */
function silentStake(chance: Chance): Story {
  const share = chance.pick([0.02, 0.05, 0.2, 0.25, 0.4])
  const waitsForProposer = chance.is(0.5)
  const stake = ({ network, record }: Simulation): void => {
    const weight = Math.ceil((totalWeight(network.nodes) * share) / (1 - share))
    const { numerator, denominator } = record.testnet.quorum
    network.addSilentStake(weight, ((totalWeight(network.nodes) + weight) * numerator) / denominator)
  }
  const inject = (simulation: Simulation): void => {
    simulation.network.schedule.waitsForProposer = waitsForProposer
    // The last block before the fault may be the one that announces the stake.
    simulation.agenda.after(chance.between(0, STAKE_WITHIN_MS), () => stake(simulation))
  }
  const drawn = aimedStory(chance, chance.whole(25_000, 55_000), {
    acts: { inject },
    fits: ({ validators }) => validators === 'changing',
  })
  const faults = drawn.experiment.faults.map(fault => ({ ...fault, atMs: STAKE_WITHIN_MS }))
  return { ...drawn, experiment: { ...drawn.experiment, faults } }
}

/** A validator leaves, joins or loses weight, or nothing happens, whatever the experiment says of it. */
function changeValidators(chance: Chance): Story {
  const rules = { leave: chance.pick(setRules), join: 'allowed', loseWeight: 'allowed' } as const
  const wanted = chance.pick(['leave', 'join', 'loseWeight'] as const)
  const validators = chance.is(0.3) ? undefined : ({ ...rules, leave: 'forbidden', [wanted]: rules.leave } as const)
  let change: keyof typeof rules | undefined
  const acts = during(chance, ['inject', 'heal'], simulation => {
    const { network, record } = simulation
    const outsider = network.nodes.find(node => node.weight === 0 && !hasLightRole(node))
    const node = wanted === 'join' ? outsider : validator(simulation)
    if (!node || chance.is(0.2)) return
    change = wanted
    node.weight = { leave: 0, join: 100, loseWeight: Math.ceil(node.weight / 2) }[wanted]
    network.changeValidators(quorumWeight({ ...record.testnet, nodes: [...network.nodes] }))
  })
  const after = (simulation: Simulation): void => {
    const { network, rounds, findings } = simulation
    const rule = validators?.[wanted] ?? (wanted === 'leave' ? 'forbidden' : 'allowed')
    const at = change && network.blocks.find(block => block.validators !== block.parent!.validators)?.madeAt
    const why = `${wanted} is ${rule}, and ${at ? 'happened' : 'did not happen'}`
    if (at && at > rounds.at(-1)!.at - SEEN_MS) findings.push({ says: 'broken', certainty: 'maybe', why })
    else if (rule === (at ? 'forbidden' : 'expected'))
      findings.push({ says: 'broken', certainty: !at && hasWeakFault(simulation) ? 'true' : 'plain', why })
  }
  const preflight = (simulation: Simulation): void => setHeal(simulation, { validators })
  return story(
    chance,
    { acts: { ...acts, preflight }, after, fits: ({ validators }) => validators === 'changing' },
    { fewest: 4 },
  )
}

/** A node serves its old blocks wrongly after the heal. A reading shows that when it reaches this height. */
function servingOldBlocks(
  chance: Chance,
  history: NonNullable<SimulatedNode['history']>,
  height: number,
  isBroken: boolean,
): Story {
  return story(chance, {
    acts: {
      heal: ({ network }) => {
        chance.pick(network.nodes.filter(node => !hasLightRole(node))).history = history
      },
    },
    after: ({ network, record, findings }) => {
      const node = network.nodes.find(({ history }) => history !== undefined)
      if (!node || !isBroken) return
      const reading = record.history.find(read => read.node === node.name)
      const why = `${node.name} serves its old blocks as ${JSON.stringify(history)}`
      if (!reading) findings.push(violation('true', why))
      else
        findings.push(
          violation(reading.upTo! >= ancestorAt(node.ledger.head, height).ref.height ? 'plain' : 'maybe', why),
        )
    },
  })
}

/** Freezes the last node `times` times for `ms`, once in every HANG_PERIOD_MS. */
function hang(simulation: Simulation, ms: number, times: number): void {
  const { network, agenda, findings, machine } = simulation
  const node = network.nodes.at(-1)!
  const isBroken = ms > 3_000
  const from = agenda.now
  // A node that has not been seen with a block from after the faults may still recover, for which it has `heal.within`.
  const hasRecovered = simulation.watcher.sightings.some(
    seen => seen.node === node && seen.head.madeAt > simulation.healedAt + SEEN_MS,
  )
  const isOwed =
    hasRecovered ||
    !simulation.record.windows.some(({ targets }) => targets.includes(node.name)) ||
    from < simulation.healedAt ||
    times > 1
  const begin = (done: number): void => {
    if (node.process !== 'running' || simulation.isOver || done === times) return
    network.stop(node, 'frozen')
    node.thawsAt = agenda.now + ms
    if (isBroken && done === 0) findings.push({ says: 'broken', certainty: 'maybe', why: 'a node began to hang' })
    // The others may wait for it in each of its turns.
    if (!isBroken && done === 2 && ms > 2 * simulation.record.testnet.blockIntervalMs)
      findings.push({ says: 'broken', certainty: 'maybe', why: 'short hangs may slow the chain' })
    agenda.after(ms, () => {
      network.thaw(node)
      delete node.thawsAt
      agenda.after(HANG_PERIOD_MS - ms, () => begin(done + 1))
      // Three spells are over the limit together, even if a poll of a second explains a part of each.
      if (!isBroken || simulation.isOver || (times > 1 && done < 2)) return
      const time = { from: times > 1 ? agenda.now - ms - 2 * HANG_PERIOD_MS : from, to: agenda.now }
      const certainty = !isOwed || machine.doubtfulMs(time) > 0 || isNearIdleFault(simulation, time) ? 'maybe' : 'plain'
      findings.push({ says: 'broken', certainty, why: `${node.name} hung ${done + 1} times` })
    })
  }
  begin(0)
  // The runner must not end while spells that it has seen go on.
  if (isBroken && times > 1 && machine.spells.length + machine.absences.length === 0 && !simulation.isOver)
    agenda.after(ms, () => {
      if (machine.doubtfulMs({ from, to: agenda.now }) === 0 && !simulation.isOver)
        findings.push({ says: 'broken', certainty: 'true', why: 'a node hangs again and again' })
    })
}

export const defects = {
  'restarts-with-less': chance => crash(chance, false),
  'all-crash': chance => crash(chance, true),
  'reverts-final-block': chance =>
    story(chance, {
      fits: hasFinality,
      acts: trouble(chance, anytime, simulation => {
        const node = bystander(simulation)
        const { finalized } = node.ledger
        if (node.process !== 'running' || !finalized.parent) return
        simulation.network.rewind(node, ancestorAt(finalized, Math.max(0, finalized.height - 4)), 'defect')
      }),
    }),
  'changes-history': chance => {
    const history = { forgedHeight: chance.whole(1, 6), part: chance.pick(['hash', 'transactions'] as const) }
    return servingOldBlocks(chance, history, history.forgedHeight, true)
  },
  // In the twin, the chain says that it prunes.
  'loses-history': chance => {
    const history = chance.pick(['oldest', 'oldest', 'hole'] as const)
    const prunes = chance.is(0.5)
    return { ...servingOldBlocks(chance, history, 4, history === 'hole' || !prunes), promises: { prunes } }
  },
  // Its twin is every other story, in which nodes report the state of their head or of its parent.
  'differs-in-state': chance =>
    story(chance, {
      acts: during(chance, anytime, simulation => {
        const node = bystander(simulation)
        node.divergesFrom = Math.max(...simulation.network.blocks.map(({ height }) => height)) + 1
      }),
    }),
  // In the twins, the proof is older than the run or is against a stranger.
  'signs-twice': chance => {
    const twin = chance.pick(['none', 'none', 'old', 'stranger'] as const)
    const report = ({ network, watcher }: Simulation, agoMs: number): void => {
      const producer = twin === 'stranger' ? 'ab'.repeat(32) : network.nodes.find(node => node.weight > 0)!.validator!
      for (const node of network.nodes.filter(({ process }) => process === 'running'))
        watcher.reported(node, { at: watcher.now - agoMs, kind: 'equivocation', producer, height: 3 })
    }
    return story(chance, {
      // A proof against an unknown key must not fail a run, but it leaves a gap.
      ...(twin === 'stranger' && { promises: { acceptGaps: ['signing'] } }),
      acts: {
        preflight: simulation => twin === 'old' && report(simulation, 1_000),
        ...during(chance, anytime, simulation => report(simulation, 0)),
      },
      after: ({ record, findings }) => {
        if (twin === 'none' && record.events.some(({ event }) => event.kind === 'equivocation'))
          findings.push(violation('plain', 'a validator signed twice'))
      },
    })
  },
  // In the twin, the node pauses as for a garbage collection.
  hangs: chance => {
    const ms = chance.is(0.6) ? chance.between(7_500, 12_000) : chance.between(200, 1_500)
    const acts = during(chance, ['inject', 'observe'], simulation => hang(simulation, ms, 1))
    // If the node hangs during the faults, it is one that no fault touches.
    return acts?.inject ? aimedStory(chance, 25_000, { acts }) : story(chance, { acts })
  },
  // In the twin, they are too short to count.
  'hangs-in-spells': chance => {
    const ms = chance.is(0.6) ? chance.between(3_300, 4_000) : chance.between(200, 1_000)
    const phase = chance.pick(['inject', 'observe'] as const)
    return aimedStory(chance, phase === 'inject' ? 26_000 : 5_000, {
      acts: { [phase]: (it: Simulation) => hang(it, ms, 12) },
    })
  },
  // In the twin, another validator steps in after its timeout.
  'waits-for-proposer': chance => {
    const isBroken = chance.is(0.6)
    const inject = ({ network: { schedule, nodes }, record }: Simulation): void => {
      schedule.waitsForProposer = isBroken
      if (record.testnet.blocks === 'leader') schedule.last = nodes[0]
    }
    return aimedStory(chance, chance.whole(18_000, 32_000), {
      acts: { inject },
      fits: ({ blocks }) => blocks === 'turns' || blocks === 'leader',
    })
  },
  // In the twin, it ends as it should.
  'fails-to-shut-down': chance => {
    const shutdown = chance.pick(['panics', 'hangs', undefined] as const)
    const inject = ({ network }: Simulation): void => {
      if (shutdown) network.nodes[0]!.shutdown = shutdown
    }
    const after = ({ machine, record, findings }: Simulation): void => {
      const at = record.exits?.[0]?.at
      if (at === undefined || !shutdown) return
      const miss = { from: at - 1, to: at, missedMs: 0 }
      const isLate = shutdown === 'hangs' && machine.doubtfulMs(miss) > 0
      findings.push(violation(isLate ? 'true' : 'plain', `a node ${shutdown} in its shutdown`))
    }
    return aimedStory(chance, 3_000, { acts: { inject }, after, keepsAllFields: true }, { kind: 'restart' })
  },
  // In the twin, they only wait for some seconds.
  'includes-nothing': chance => {
    const isStuck = chance.is(0.6)
    const share = chance.pick([1, 0.3])
    const waitMs = (): number => (isStuck && chance.is(share) ? Infinity : chance.between(0, 15_000))
    return story(
      chance,
      {
        promises: { offersTransactionsOnce: false },
        acts: { inject: simulation => sendFew(simulation, waitMs, chance.pick(['', '0x'])) },
        after: simulation => {
          const { rounds, healedAt, findings, enteredAt } = simulation
          if (simulatedSends(simulation).every(send => includedAt(simulation, send))) return
          if (!isStuck) return void findings.push({ says: 'obstacle', certainty: 'true', why: 'transactions wait' })
          const grownBy = rounds.at(-1)!.height - (rounds.findLast(({ at }) => at < healedAt)?.height ?? 0)
          const isPlain = grownBy >= INCLUDING_BLOCKS && enteredAt('observe') < Infinity
          findings.push({
            says: 'broken',
            certainty: isPlain ? 'plain' : 'true',
            why: 'transactions still wait',
            lastsSince: healedAt,
          })
        },
      },
      { faults: [chance.pick(['partition', 'latency'])] },
    )
  },
  'mishandles-one': trafficStory,
  'stops-proposing': chance =>
    story(chance, {
      fits: hasRotation,
      acts: trouble(chance, ['inject', 'heal'], simulation => {
        validator(simulation).produces = false
      }),
    }),
  // Its twin is every other story with instant finality, in which some signatures come too late for their block.
  'stops-signing': chance =>
    story(
      chance,
      {
        fits: ({ finality }) => finality === 'instant',
        acts: trouble(chance, ['inject', 'heal'], simulation => {
          validator(simulation).votes = false
        }),
      },
      { fewest: 5 },
    ),
  'changes-validators': changeValidators,
  'has-silent-stake': silentStake,
  // The node may also be the target of a fault, in which case its restarts alone would not reveal the exit.
  exits: chance =>
    story(
      chance,
      {
        acts: trouble(chance, anytime, ({ processes, network }) =>
          processes.fail(chance.pick(network.nodes), 'down', 0),
        ),
      },
      { faults: [chance.pick(['kill', 'restart'])] },
    ),
} satisfies Record<string, (chance: Chance) => Story>
