// Draws a limit on a phase from its true figures. A new figure without a draw does not compile.

import { hasRotation } from '../../api/testnet/promises.ts'
import type { Figure, Limit } from '../../chaos/model/limits.ts'
import { isSimulatedAncestor, type SimulatedBlock } from './ledger.ts'
import type { SimulatedNode } from './node.ts'
import type { Simulation, TrueFinding } from './simulation.ts'
import { CPU_SHARE, DISK_BYTES, MEMORY_BYTES, PROMPT_MS, type Sighting, USAGE_EVERY_MS } from './watcher.ts'
import { includedAt, simulatedSends } from './workload.ts'

export interface SimulatedPhase {
  readonly from: number
  readonly to: number
  /** The nodes whose lag counts; absent after the faults, where it counts only from the first stable head. */
  readonly lagging?: readonly SimulatedNode[]
}

interface Drawn {
  /** The figure of the limit is the key of its draw, unless the limit names another. */
  readonly limit: Partial<Limit>
  /** How certain it is that the limit is broken; absent when it is kept. */
  readonly broken?: TrueFinding['certainty'] | undefined
}

/** Returns undefined when the run has no such figure, or it is too close to call. */
type Draw = (simulation: Simulation, phase: SimulatedPhase) => Drawn | undefined

/** Samples and reports show the edges of a phase only to within this time. */
const EDGE_MS = 1_000
/** Time before the end of a cut in which some nodes may have lifted it already. */
const SETTLE_MS = 1_500
/** A block made so soon after the beginning of a cut may have been made before it. */
const CLOSE_MS = 300
/** The clocks of the nodes differ by less than this. */
const CLOCKS_MS = 50

const widened = ({ from, to }: SimulatedPhase, ms: number): SimulatedPhase => ({ from: from - ms, to: to + ms })
const isIn = ({ from, to }: SimulatedPhase, at: number): boolean => at >= from && at < to
const secondsOf = ({ from, to }: SimulatedPhase): number => (to - from) / 1_000

/**
 * Returns the least and the greatest possible value of a figure that grows with the length of its phase, whose edges
 * are uncertain.
 */
const around = (phase: SimulatedPhase, figure: (phase: SimulatedPhase) => number, ms = EDGE_MS): [number, number] => [
  figure(widened(phase, -ms)),
  figure(widened(phase, ms)),
]

/** Returns the least and the greatest possible rate of a count, per second. */
function rateAround(phase: SimulatedPhase, count: (phase: SimulatedPhase) => number, ms = EDGE_MS): [number, number] {
  const [least, most] = around(phase, count, ms)
  return [least / secondsOf(widened(phase, ms)), most / secondsOf(widened(phase, -ms))]
}

/** Draws an upper limit that is just kept or just broken. `step`: the smallest difference that counts. */
function atMost({ chance }: Simulation, [least, most]: readonly [number, number], step = 1) {
  const isBroken = least >= step && chance.is(0.5)
  return isBroken ? ({ limit: { atMost: least - step }, broken: 'plain' } as const) : { limit: { atMost: most } }
}

/** Draws a lower or an upper limit that is just kept or just broken. */
function range(simulation: Simulation, [least, most]: readonly [number, number], step = 1) {
  if (simulation.chance.is(0.5)) return atMost(simulation, [least, most], step)
  const isBroken = simulation.chance.is(0.5)
  return isBroken ? ({ limit: { atLeast: most + step }, broken: 'plain' } as const) : { limit: { atLeast: least } }
}

/** Weakens a draw for a figure that chance can explain, so that a broken limit may also be inconclusive. */
const byChance = ({ limit, broken }: Drawn): Drawn => ({ limit, broken: broken && 'true' })

const largestOfRounds =
  ({ watcher }: Simulation, figure: (round: readonly Sighting[]) => number) =>
  (phase: SimulatedPhase): number => {
    const rounds = [...Map.groupBy(watcher.sightings, ({ round }) => round).values()]
    return Math.max(0, ...rounds.filter(round => isIn(phase, round[0]!.at)).map(figure))
  }

/** Only answers of one moment show the true lag. */
const hasPromptAnswers = ({ watcher }: Simulation): boolean => watcher.answers.ms[1] <= PROMPT_MS

const roundAt = ({ rounds }: Simulation, time: number) => rounds.findLast(({ at }) => at <= time) ?? rounds[0]!
const madeIn = ({ network }: Simulation, phase: SimulatedPhase): SimulatedBlock[] =>
  network.blocks.filter(({ madeAt }) => isIn(phase, madeAt))
const stayed = ({ network }: Simulation, block: SimulatedBlock | undefined): boolean =>
  block !== undefined && network.nodes.some(({ ledger }) => isSimulatedAncestor(block, ledger.head))

const inclusion =
  (part: number): Draw =>
  (simulation, phase) => {
    const sent = simulatedSends(simulation).filter(({ start }) => isIn(phase, start))
    const times = sent.map(send => (includedAt(simulation, send) ?? Number.NaN) - send.start)
    if (times.length === 0 || times.some(Number.isNaN)) return undefined
    const ms = times.sort((a, b) => a - b)[Math.ceil(part * times.length) - 1]!
    return range(simulation, [ms - CLOCKS_MS, ms + CLOCKS_MS])
  }

const finality =
  (part: number): Draw =>
  (simulation, phase) => {
    const sent = simulatedSends(simulation).filter(({ start }) => isIn(phase, start))
    const percentile = (finals: readonly { readonly at: number; readonly block: SimulatedBlock }[]): number => {
      const times = sent.map(send => {
        const madeAt = includedAt(simulation, send) ?? Infinity
        return (finals.find(({ block }) => block.madeAt >= madeAt)?.at ?? Infinity) - send.start
      })
      return times.includes(Infinity) ? Infinity : times.sort((a, b) => a - b)[Math.ceil(part * times.length) - 1]!
    }
    // The judge learns of a final block between the moment itself and the next sample.
    const most = percentile(simulation.watcher.sightings.map(({ at, finalized: block }) => ({ at, block })))
    if (!Number.isFinite(most) || !hasPromptAnswers(simulation)) return undefined
    return range(simulation, [percentile(simulation.network.finalizations) - CLOSE_MS, most + EDGE_MS])
  }

const usage =
  (bytesOfBlock: number): Draw =>
  (simulation, { to }) => {
    const bytesAt = (at: number): number => roundAt(simulation, at).storedBlocks * bytesOfBlock
    return atMost(simulation, [bytesAt(to - USAGE_EVERY_MS - 2 * EDGE_MS), bytesAt(to + 2 * EDGE_MS) + bytesOfBlock])
  }

/** These are peaks in the samples of usage, for which `memory` and `disk` stand. */
type OtherPeak = 'openFiles' | 'sockets' | 'threads' | 'metric'

/** `producers` also draws `blockShare`, and limits.ts draws `reorgDepth`. `nodes` draws a limit with a selection. */
export const phaseLimitDraws: Record<Exclude<Figure, 'blockShare' | 'reorgDepth' | OtherPeak> | 'nodes', Draw> = {
  finality: ({ network, chance, record }, { from, to, lagging }) => {
    const during = network.finalizations.filter(({ at }) => at > from && at < to)
    // For a block made before the cut it is unclear whether it was finalized during the cut or only reported then.
    const isSure = during.some(({ block, at }) => block.madeAt > from + CLOSE_MS && at < to - SETTLE_MS)
    if (record.testnet.finality === 'none' || ((during.length > 0 || !lagging) && !isSure)) return undefined
    const isKept = chance.is(0.5)
    // A phase may be too short for finality, unless the quorum is known to be missing.
    const isPlain = isSure || record.testnet.finality !== 'reported'
    const is = isSure === isKept ? 'advances' : 'stalls'
    return { limit: { is }, broken: isKept ? undefined : isPlain ? 'plain' : 'true' }
  },
  lag: (simulation, phase) => {
    if (!hasPromptAnswers(simulation)) return undefined
    const lagOf = largestOfRounds(simulation, round => {
      const own = round.filter(({ node }) => phase.lagging?.includes(node) ?? true)
      return Math.max(...round.map(({ head }) => head.height)) - Math.min(...own.map(({ head }) => head.height))
    })
    const [least, most] = around(phase, lagOf, 2 * EDGE_MS)
    return range(simulation, [phase.lagging ? least : 0, most])
  },
  blockRate: (simulation, phase) => {
    const { testnet } = simulation.record
    const growth = ({ from, to }: SimulatedPhase): number =>
      Math.max(0, roundAt(simulation, to).height - roundAt(simulation, from).height)
    const [least, most] = rateAround(phase, growth, 1.5 * EDGE_MS)
    const seconds = testnet.blockIntervalMs / 1_000
    const drawn = range(simulation, [least * seconds, most * seconds], 0.05)
    return hasRotation(testnet) ? drawn : byChance(drawn)
  },
  producers: (simulation, phase) => {
    const { chance, network } = simulation
    const countsIn = (time: SimulatedPhase): number[] =>
      [...Map.groupBy(madeIn(simulation, time), ({ producer }) => producer).values()].map(({ length }) => length)
    const [least, most] = around(phase, time => countsIn(time).length, CLOSE_MS)
    if (least === 0) return undefined
    if (chance.is(0.5)) {
      const broken = most < network.nodes.filter(({ weight }) => weight > 0).length ? 'true' : 'plain'
      return chance.is(0.5) ? { limit: { atLeast: least } } : { limit: { atLeast: most + 1 }, broken }
    }
    const top = around(phase, time => Math.max(...countsIn(time)), CLOSE_MS)
    const all = around(phase, time => madeIn(simulation, time).length, CLOSE_MS)
    const { limit, broken } = byChance(atMost(simulation, [top[0] / all[1], top[1] / all[0]], 0.05))
    return { limit: { ...limit, figure: 'blockShare' }, broken }
  },
  longestPause: (simulation, phase) => {
    const longest = (time: SimulatedPhase): number => {
      const times = [time.from, ...madeIn(simulation, time).map(({ madeAt }) => madeAt), time.to]
      return Math.max(...times.slice(1).map((at, before) => at - times[before]!))
    }
    const [least, most] = around(phase, longest, CLOSE_MS)
    return range(simulation, [least - CLOCKS_MS, most + CLOCKS_MS])
  },
  finalityLag: (simulation, phase) => {
    if (simulation.watcher.sightings.every(({ finalized }) => finalized.height === 0)) return undefined
    const lagOf = largestOfRounds(simulation, round => {
      // The distance of a node that is still below the newest final block does not count.
      const following = round.filter(({ head }) => round.every(({ finalized }) => head.height >= finalized.height))
      return Math.max(0, ...following.map(({ head, finalized }) => head.height - finalized.height))
    })
    return range(simulation, around(phase, lagOf))
  },
  missedSlots: (simulation, phase) => {
    const missed = (time: SimulatedPhase): number =>
      simulation.network.schedule.turns.filter(({ at, block }) => isIn(time, at) && !stayed(simulation, block)).length
    return simulation.record.testnet.blocks === 'slots' ? range(simulation, around(phase, missed, CLOSE_MS)) : undefined
  },
  transactionRate: (simulation, phase) => {
    const count = (time: SimulatedPhase): number =>
      madeIn(simulation, time).reduce((sum, block) => sum + (stayed(simulation, block) ? block.transactions : 0), 0)
    return range(simulation, rateAround(phase, count, phase.lagging ? CLOSE_MS : 2 * EDGE_MS), 0.1)
  },
  transactionsPerBlock: (simulation, phase) => {
    const meansIn = (time: SimulatedPhase): string =>
      [
        ...Map.groupBy(
          madeIn(simulation, time).filter(block => stayed(simulation, block)),
          ({ producer }) => producer,
        ).values(),
      ]
        .map(own => own.reduce((sum, { transactions }) => sum + transactions, 0) / own.length)
        .join()
    const means = meansIn(widened(phase, -CLOSE_MS))
    const values = means.split(',').map(Number)
    const isOfAll = means !== '' && values.length === simulation.network.nodes.filter(({ weight }) => weight > 0).length
    if (!isOfAll || !phase.lagging || means !== meansIn(widened(phase, CLOSE_MS))) return undefined
    return atMost(simulation, [Math.max(...values), Math.max(...values)], 0.1)
  },
  medianInclusion: inclusion(0.5),
  p99Inclusion: inclusion(0.99),
  medianFinality: finality(0.5),
  p99Finality: finality(0.99),
  errorRate: (simulation, phase) => {
    const sent = simulatedSends(simulation).filter(({ start }) => isIn(phase, start))
    const share = sent.filter(({ outcome }) => outcome !== 'ok').length / sent.length
    return sent.length > 0 ? atMost(simulation, [share, share], 0.01) : undefined
  },
  memory: usage(MEMORY_BYTES),
  disk: usage(DISK_BYTES),
  cpu: simulation => {
    // Each node uses as much as before the faults, where two samples show that.
    const isCompared = simulation.enteredAt('inject') - simulation.enteredAt('steady-state') > USAGE_EVERY_MS + EDGE_MS
    if (isCompared && simulation.chance.is(0.5))
      return simulation.chance.is(0.5)
        ? { limit: { atMostTimes: 1.1 } }
        : { limit: { atMostTimes: 0.9 }, broken: 'plain' }
    const busiest = CPU_SHARE * simulation.network.nodes.length
    return atMost(simulation, [0.99 * busiest, 1.01 * busiest], 0.01)
  },
  nodes: (simulation, phase) => {
    if (!hasPromptAnswers(simulation)) return undefined
    const { name } = simulation.chance.pick(phase.lagging ?? simulation.network.nodes)
    const lagOf = largestOfRounds(simulation, round => {
      const own = round.find(({ node }) => node.name === name)
      return own ? Math.max(...round.map(({ head }) => head.height)) - own.head.height : 0
    })
    const [least, most] = around(phase, lagOf, 2 * EDGE_MS)
    const { limit, ...drawn } = range(simulation, [phase.lagging ? least : 0, most])
    return { ...drawn, limit: { select: { names: [name] }, figure: 'lag', ...limit } }
  },
}
