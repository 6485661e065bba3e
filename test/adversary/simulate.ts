// Plays one run of a simulated testnet with given faults.

import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { SimulatedRun } from './run.ts'
import type { Story } from './simulation.ts'

export interface Play extends Pick<Story, 'acts'> {
  readonly seed: number
  /** These are the weights of the validators `n-0`, `n-1` and so on. By default there are four equal ones. */
  readonly weights?: readonly number[]
  readonly blockIntervalMs?: number
  /** By default each fault begins at the start of the injection, lasts ten seconds, and hits all nodes. */
  readonly faults: readonly (Partial<ExperimentFault> & Pick<ExperimentFault, 'action'>)[]
  readonly heal?: Partial<Experiment['heal']>
  readonly limits?: Experiment['limits']
  /** Half of the weight can finalize blocks, and the sides should stay apart. */
  readonly apart?: boolean
}

export function play(options: Play): SimulatedRun {
  const { seed, weights = [100, 100, 100, 100], blockIntervalMs = 1_000, faults, heal, limits, acts, apart } = options
  const facts: TestnetFacts = {
    name: 'net',
    seed: 'net',
    blockIntervalMs,
    lacks: {},
    checkpointInterval: 2,
    load: { modestRate: 0, payloadBytes: 0 },
    quorum: apart ? { numerator: 1, denominator: 2 } : { numerator: 2, denominator: 3 },
    ...promisesOfProtocol.trellis,
    nodes: weights.map((weight, index) => ({
      name: `n-${index}`,
      group: `g-${index}`,
      role: 'miner',
      region: 'east',
      weight,
      peerId: `12D3KooWn-${index}`,
      host: `127.0.0.${index + 1}`,
      validator: String(index + 1)
        .padStart(2, '0')
        .repeat(32),
    })),
  }
  const names = facts.nodes.map(({ name }) => name)
  const experiment: Experiment = {
    name: 'faults',
    testnet: 'net',
    seed: '1',
    steadyState: { withinMs: 600_000, samples: 6, finalizing: true },
    faults: faults.map((fault, index) => ({ name: `f${index}`, atMs: 0, durationMs: 10_000, select: {}, ...fault })),
    heal: { withinMs: 30_000, samples: 4, lostBlocks: 0, ...heal },
    ...(limits && { limits }),
    ...(apart && { expect: 'apart' as const }),
    injector: 'auto',
  }
  const pairs = names.flatMap((name, index) => names.slice(index + 1).map(other => [name, other] as const))
  const testnet = { facts, pairs, inPods: false }
  return new SimulatedRun(
    { testnet, experiment, keepsAllFields: true, isCalm: true, ...(acts && { acts }) },
    new Chance(`play/${seed}`),
  ).play()
}
