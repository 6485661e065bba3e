// Divides an experiment among the Testnets of one file. Each gets all faults, so that it knows their times. Pure.

import { when } from '../../api/check/when.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import type { TransferLimit } from '../../api/testnet/bridge.ts'
import { releaseName } from '../../api/testnet/releases.ts'
import { bridgesOf, foreignUses, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { blockIntervalOf, type Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { checkAgainst } from '../../chaos/experiment/check.ts'
import { checkSoakOn } from '../../chaos/experiment/check-soak.ts'
import { checkAbilities } from '../../chaos/experiment/obstacles.ts'
import type { ChaosExperiment, FaultSpec } from '../../chaos/experiment/schema.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { typesIn } from '../../chaos/faults/table.ts'
import type { IntendedRun } from '../../chaos/model/intended-run.ts'
import { required } from '../../foundation/required.ts'
import { checkClientArguments } from '../configs/client-arguments.ts'
import { groupImage } from '../containers/images.ts'
import { expand, placements } from '../expand.ts'
import type { WorldName } from './abilities.ts'
import { plannedFacts } from './facts.ts'
import { experimentOn, longestOpenMs } from './heal-time.ts'
import { checkLossLimit } from './load.ts'

/**
 * A transfer over a bridge gets at least this time and this many blocks. It takes a few rounds of its relayer, or must
 * wait for finality.
 */
const TRANSFER = { leastMs: 60_000, blocks: 60 }

/** One testnet of a run, with the experiment as it runs there. */
export interface ExperimentPart {
  readonly testnet: Testnet
  readonly experiment: ChaosExperiment
  /** The faults that hit this testnet. */
  readonly ownFaults: FaultSpec[]
  /** The names of the other testnets of the run. */
  readonly others: readonly string[]
}

/**
 * Returns a part for each testnet. Only the first part keeps `limits`, `checks`, `workload`, `expect` and
 * `heal.validators`.
 */
export function experimentParts(experiment: ChaosExperiment, testnet: Testnet): ExperimentPart[] {
  const all = testnetsIn(testnet)
  const names = all.map(({ metadata }) => metadata.name)
  const faults = experiment.spec.faults.map(fault => withLinkAtDialer(fault, all))
  const ownerOf = ({ select }: FaultSpec): string => select?.testnet ?? testnet.metadata.name
  const { limits: _, checks: __, workload: ___, heal, ...shared } = experiment.spec
  const ofFirst = { ...experiment.spec, faults }
  const ofOthers = {
    ...shared,
    faults: faults.map(fault => ({ ...fault, select: { ...fault.select, testnet: ownerOf(fault) } })),
    expect: 'healed',
    heal: { ...heal, validators: undefined },
  } as const
  return all.map((own, index) => ({
    testnet: own,
    experiment: { ...experiment, spec: { ...(index > 0 ? ofOthers : ofFirst), testnet: own.metadata.name } },
    ownFaults: faults.filter(fault => ownerOf(fault) === own.metadata.name),
    others: names.toSpliced(index, 1),
  }))
}

/** Returns a single run on this testnet, as far as the files show it. */
export function intendedRun({ experiment, testnet }: ExperimentPart, world: WorldName, startedAt = 0): IntendedRun {
  const values = experimentOn(experiment, testnet)
  const facts = plannedFacts(testnet, world, startedAt)
  return { experiment: values, compiled: compile(values, facts.nodes), testnet: facts }
}

/**
 * Returns the errors of the experiment on this testnet. Missing abilities are usually reported by the plan. A file with
 * errors gets no plan, so in that case they are added here, and the user sees everything at once.
 */
export function checkPart(part: ExperimentPart, world: WorldName): RuleViolation[] {
  const { experiment, testnet, others } = part
  const expanded = expand(testnet)
  const violations = [
    ...checkAgainst(experiment, testnet.metadata.name, placements(testnet), others),
    ...checkClientArguments(experiment, testnet),
    ...checkImplied(part),
    ...checkReleaseImages(part),
    ...checkLossLimit(experiment, expanded),
    ...checkSoakOn(experiment, expanded.load, others),
  ]
  return violations.length > 0 ? [...violations, ...checkAbilities(intendedRun(part, world))] : []
}

/**
 * Refuses a run of several testnets to which Trellis would have to add an upgrade (implied-upgrades.ts). All testnets
 * of a run must have the same faults and stages, so none can get an upgrade of its own.
 */
const checkImplied = ({ experiment, testnet, others }: ExperimentPart): RuleViolation[] =>
  when(
    others.length > 0 && testnet.spec.releases && experimentOn(experiment, testnet).faults.some(it => it.isImplied),
    ['spec', 'faults'],
    `${testnet.metadata.name} would halt for an upgrade, which Trellis cannot add in a run of several testnets`,
    'write `upgrade: {}` into the first stage, and wipe no node after it',
  )

/**
 * Refuses a change of release if only one release has an image. The node would stay in the image that it has, and the
 * run would test nothing.
 */
function checkReleaseImages({ experiment, testnet }: ExperimentPart): RuleViolation[] {
  const { spec } = testnet
  // A Compose file names the image of the previous release.
  if (!spec.releases || spec.compose) return []
  const bare = spec.groups.flatMap(group => {
    const without = releaseName.options.filter(release => !groupImage(spec, { ...group, release }))
    return without.length === 1 ? without : []
  })[0]
  return when(
    bare && experimentOn(experiment, testnet).faults.some(({ action }) => 'release' in action && action.release),
    ['spec', 'faults'],
    `cannot change the release, because only one release of ${testnet.metadata.name} has an image`,
    `add \`spec.releases.${bare}.image\` to the testnet`,
  )
}

/**
 * Returns the values of the experiment for each testnet, and the bridges. A script passes the faults that it has made
 * so far.
 */
export function resolveRun(written: ChaosExperiment, testnet: Testnet, faults = written.spec.faults) {
  const experiment = { ...written, spec: { ...written.spec, faults } }
  return {
    experiments: experimentParts(experiment, testnet).map(part => experimentOn(part.experiment, part.testnet)),
    bridges: bridgesIn(experiment, testnet),
  }
}

/** Assigns a `link` fault between two testnets to the one that opens the connections, because its relays carry them. */
function withLinkAtDialer(fault: FaultSpec, all: readonly Testnet[]): FaultSpec {
  const { link, select: { testnet = required(all[0], 'the first testnet').metadata.name } = {} } = fault
  /**
   * Returns how strongly one testnet needs another: 0 not at all, 1 only for its services, 2 for its chain. In a
   * Compose project both may dial, and then a dependent chain must know of the fault.
   */
  const needOf = (from: string | undefined, to: string | undefined): number => {
    const uses = all
      .filter(({ metadata }) => metadata.name === from)
      .flatMap(foreignUses)
      .filter(use => use.testnet === to)
    return Number(uses.length > 0) + Number(uses.some(({ by }) => !by))
  }
  const isDialled = needOf(link?.to, testnet) > needOf(testnet, link?.to)
  if (link && isDialled) return { ...fault, select: { testnet: link.to }, link: { ...link, to: testnet } }
  return fault
}

/** Returns the bridges of the file, each with its time limit for a transfer in this experiment. */
export function bridgesIn(experiment: ChaosExperiment, testnet: Testnet) {
  const blocksMs = testnetsIn(testnet).map(({ spec }) => TRANSFER.blocks * blockIntervalOf(spec))
  // For a fault with a `timeLimit`, `duration` is only an upper bound, so such faults are left out.
  const timed = experiment.spec.faults.filter(fault => !typesIn(fault)[0]?.timeLimit)
  // A relayer that doubles its wait after each failure may retry as long after a fault as the fault lasted. It then has
  // a backlog too.
  const backoffMs = Math.max(0, ...timed.map(({ duration = '0s' }) => milliseconds(duration)))
  const usualMs = Math.max(TRANSFER.leastMs, ...blocksMs)
  return bridgesOf(testnet).map((bridge): typeof bridge & TransferLimit => {
    if (bridge.within) return { ...bridge, withinMs: milliseconds(bridge.within) }
    const mostMs = usualMs + longestOpenMs(experimentOn(experiment, testnet))
    return { ...bridge, withinMs: usualMs + backoffMs, ...(mostMs > usualMs && { afterCut: { usualMs, mostMs } }) }
  })
}
