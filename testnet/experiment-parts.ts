// Divides an experiment among the Testnets of one file. Each gets all faults, so that it knows their times. Pure.

import { bridgesOf, foreignUses, testnetsIn } from '../api/several-testnets.ts'
import type { Testnet } from '../api/testnet.ts'
import { blockIntervalOf } from '../api/testnet.ts'
import { milliseconds } from '../api/units.ts'
import type { ChaosExperiment, FaultSpec } from '../chaos/experiment/schema.ts'

/** A transfer takes a few rounds of its relayer, or must wait for finality. */
const TRANSFER = { leastMs: 60_000, blocks: 60 }

/**
 * Returns each testnet with the experiment as it runs there. The limits, the checks, the workload and what is expected of sides
 * and validators are about the first.
 */
export function experimentParts(experiment: ChaosExperiment, testnet: Testnet) {
  if (!testnet.others) return [{ testnet, experiment }]
  const all = testnetsIn(testnet)
  const faults = experiment.spec.faults.map(fault => withOwner(fault, all))
  const { limits: _, checks: __, workload: ___, heal, ...shared } = experiment.spec
  const ofOthers = { ...shared, expect: 'healed', heal: { ...heal, validators: undefined } } as const
  return all.map((own, index) => ({
    testnet: own,
    experiment: {
      ...experiment,
      spec: { ...(index > 0 ? ofOthers : experiment.spec), testnet: own.metadata.name, faults },
    },
  }))
}

/** Returns the fault with the name of the testnet that makes it. A link belongs to the one that dials. */
function withOwner(fault: FaultSpec, all: readonly Testnet[]): FaultSpec {
  const { link, select: { testnet = all[0]!.metadata.name } = {} } = fault
  /** In a Compose project both may dial, and then a dependent chain must know of the fault. */
  const needOf = (from: string | undefined, to: string | undefined): number => {
    const uses = all
      .filter(({ metadata }) => metadata.name === from)
      .flatMap(foreignUses)
      .filter(use => use.testnet === to)
    return Number(uses.length > 0) + Number(uses.some(({ by }) => !by))
  }
  const isDialled = needOf(link?.to, testnet) > needOf(testnet, link?.to)
  if (link && isDialled) return { ...fault, select: { testnet: link.to }, link: { ...link, to: testnet } }
  return { ...fault, select: { ...fault.select, testnet } }
}

/** Returns the bridges of the file, each with its time limit for a transfer in this experiment. */
export function bridgesIn(experiment: ChaosExperiment, testnet: Testnet) {
  const blocksMs = testnetsIn(testnet).map(({ spec }) => TRANSFER.blocks * blockIntervalOf(spec))
  // A relayer that doubles its wait after each failure tries again at most as late again, and has a backlog.
  const backoffMs = Math.max(0, ...experiment.spec.faults.map(({ duration = '0s' }) => milliseconds(duration)))
  return bridgesOf(testnet).map(bridge => ({
    ...bridge,
    withinMs: bridge.within ? milliseconds(bridge.within) : Math.max(TRANSFER.leastMs, ...blocksMs) + backoffMs,
  }))
}
