// Finds the obstacles of a run, which are the reasons why an experiment cannot run on a testnet or can only end
// inconclusive. `plan`, the search, the operator and the runner all use this module (ADR 11).
// chaos/verdict/foresight.ts adds the gaps that the judge is sure to report. Pure.

import { type Ability, can, type Lacks, refusalsOf, refusalText, type SiteRefusal } from '../../api/abilities.ts'
import type { Path, RuleViolation } from '../../api/parsing/errors.ts'
import { hasSlots } from '../../api/testnet/promises.ts'
import { plural, span } from '../../foundation/text/format.ts'
import { isElsewhere } from '../faults/elsewhere.ts'
import { whyNotWithReleases } from '../faults/families/releases.ts'
import { needsOf } from '../faults/needs.ts'
import { describeConnection } from '../faults/partition/effect.ts'
import { faultTypeOf } from '../faults/table.ts'
import { usageFields } from '../history/nodes/usage-figures.ts'
import type { IntendedRun, RunObstacle } from '../model/intended-run.ts'
import type { Figure } from '../model/limits.ts'
import type { Outage } from '../model/network/connectivity.ts'
import { type CompiledFault, hitsThisTestnet } from '../model/network/link-rules.ts'
import { baselineBlocks } from '../model/run-length.ts'
import { matchingNodes } from '../model/select.ts'
import { fixedHaltOf, type TestnetFacts } from '../model/testnet-facts.ts'
import { plannedConnectivity, plannedOutages } from '../model/timeline.ts'
import { keepsNodesDown, whyOnlyKernel } from '../model/traits.ts'
import { watchedNodes, whyNeverBegins } from '../model/triggers.ts'
import { type Experiment, writtenName } from '../model/values.ts'
import { whyCertainlyDown } from './already-down.ts'
import type { ChaosExperiment } from './schema.ts'

/** Returns the obstacle as one sentence. */
export const obstacleText = ({ fault, text }: RunObstacle): string => (fault ? `fault ${fault}: ${text}` : text)

/** Returns all obstacles of the run. */
export const findObstacles = (run: IntendedRun): RunObstacle[] => [
  ...findFaultObstacles(run),
  ...refusalsOfFields(run).map(refusal => ({
    path: refusal.path,
    text: `${refusal.subject}: ${refusalText(refusal)}`,
  })),
  ...impossibleDemands(run).map(text => ({ text })),
]

/** Returns the reasons for which the run cannot inject this fault. */
export const whyImpossible = (compiled: CompiledFault, run: IntendedRun): string[] =>
  [
    ...refusalsOfFault(compiled, run).map(refusalText),
    whyNeverBegins(compiled.fault, run.testnet),
    whyNotWithReleases(compiled, run.compiled, run.testnet),
    faultTypeOf(compiled.fault.action).whyNotOnChain?.(compiled, run.testnet, run.compiled),
    whyNoPartition(compiled, run.testnet),
    // A script may lift its earlier faults at any time.
    run.isScripted ? undefined : whyCertainlyDown(compiled, run.compiled),
  ].filter(text => text !== undefined)

/**
 * Returns the obstacles of the run's faults. For a repeated fault, it reports only the first repetition that has any.
 */
export function findFaultObstacles(run: IntendedRun): RunObstacle[] {
  return [...repetitionsByName(run)].flatMap(([fault, repetitions], index) => {
    const texts = repetitions.map(each => whyImpossible(each, run)).find(({ length }) => length > 0) ?? []
    return texts.map(text => ({ fault, path: ['spec', 'faults', index], text }))
  })
}

/** Returns what the site refuses as errors of the file, so that they can be reported together with its other errors. */
export function checkAbilities(run: IntendedRun): RuleViolation[] {
  const ofFaults = [...repetitionsByName(run).values()].flatMap(([first], index) => {
    if (!first) return []
    const { action } = first.fault
    const path = ['spec', 'faults', index, (isElsewhere(action) ? action.does : action).kind]
    return refusalsOfFault(first, run).map(refusal => ({ ...refusal, path }))
  })
  return [...ofFaults, ...refusalsOfFields(run)]
}

/** Refuses `schedule` and `repeat` at a site that cannot start further runs. */
export const checkSeriesAbility = ({ spec }: ChaosExperiment, lacks: Lacks): RuleViolation[] =>
  (['schedule', 'repeat'] as const)
    .filter(field => spec[field] !== undefined)
    .flatMap(field =>
      refusalsOf(['schedule'], lacks).map(refusal => ({ ...refusal, path: ['spec', field], atKey: true })),
    )

/**
 * Groups the faults by the name that they have in the file. A fault on another testnet gets an empty list, so that the
 * positions still match `spec.faults`.
 */
function repetitionsByName({ compiled }: IntendedRun): Map<string, CompiledFault[]> {
  const byName = new Map<string, CompiledFault[]>()
  for (const each of compiled) {
    const repetitions = byName.getOrInsert(writtenName(each.fault), [])
    if (hitsThisTestnet(each)) repetitions.push(each)
  }
  return byName
}

/** Returns the nodes or services that must have the ability for the fault. */
export function nodesInvolved(need: Ability, compiled: CompiledFault, testnet: TestnetFacts): string[] {
  if (need === 'failpoint') return watchedNodes(compiled.fault, testnet.nodes).map(({ name }) => name)
  if (need === 'testnetLink') return testnet.nodes.map(({ name }) => name)
  return possibleTargets(compiled, testnet)
}

/**
 * Returns the nodes that the fault may hit. A fault with `pick` chooses among the matching nodes only when it begins.
 */
const possibleTargets = ({ fault, targets }: CompiledFault, { nodes }: TestnetFacts): string[] =>
  fault.select.pick ? matchingNodes(nodes, fault.select).map(({ name }) => name) : [...targets]

/** Returns a refusal for each ability that the fault needs and that the testnet or one of its targets lacks. */
function refusalsOfFault(compiled: CompiledFault, run: IntendedRun): SiteRefusal[] {
  const { testnet } = run
  const needs = needsOf(compiled, testnet.nodes.length)
  // If the whole testnet lacks an ability, that is the reason to report, because no change to one node would help.
  const lacks = needs.some(need => !can(testnet, need)) ? testnet.lacks : lacksOfTargets(needs, compiled, run)
  // Only some fields of a fault need real packets, so the refusal names the field.
  const cause = lacks.packets && whyOnlyKernel(compiled.traits)
  return refusalsOf(needs, lacks).map(({ message, fix }) => ({
    message: cause ? `${message} (${cause})` : message,
    fix,
  }))
}

/**
 * Returns, for each ability that the fault needs, the first lack among the involved nodes that rules the fault out. A
 * *lack* says why a node does not have an ability. With `beyondMs` it applies only to longer faults. For example, a pod
 * can be frozen only until its liveness probe restarts it.
 */
function lacksOfTargets(needs: readonly Ability[], compiled: CompiledFault, run: IntendedRun): Lacks {
  const written = new Map(run.testnet.nodes.map(({ name, lacks }) => [name, lacks]))
  const found: Lacks = {}
  for (const need of needs)
    for (const node of nodesInvolved(need, compiled, run.testnet))
      found[need] ??= [written.get(node)?.[need], run.lacksOf?.(node)?.[need]].find(
        lack => lack && (lack.beyondMs === undefined || heldMs(compiled, node, run, lack.gapMs) > lack.beyondMs),
      )
  return found
}

/**
 * Returns how long the fault may keep the node down. Earlier faults count too, unless the node runs for at least
 * `gapMs` in between.
 */
function heldMs(compiled: CompiledFault, node: string, run: IntendedRun, gapMs = 0): number {
  const outagesUnder = (faults: readonly CompiledFault[]): Outage[] => {
    const holding = faults.filter(({ traits }) => keepsNodesDown(traits))
    const aimed = holding.map(each => ({ ...each, targets: possibleTargets(each, run.testnet) }))
    return plannedOutages(aimed).filter(outage => outage.node === node)
  }
  const [own] = outagesUnder([compiled])
  // The fault has no planned outage at this node. Unless its targets come back immediately, its whole duration counts,
  // because it might freeze the node again and again without a gap.
  if (!own) return compiled.traits.ends === 'by-itself' ? 0 : (compiled.fault.durationMs ?? Infinity)
  // Move the start of the outage back over each earlier outage that ends less than `gapMs` before it.
  const latestFirst = outagesUnder(run.compiled).sort((a, b) => b.to - a.to)
  let since = own.from
  for (const { from, to } of latestFirst) if (from < since && to + gapMs > since) since = from
  return own.to - since
}

interface FieldNeed {
  readonly path: Path
  /** This text names the field in messages that show no line of a file. */
  readonly subject: string
  readonly need: Ability
}

/** Returns the abilities that the fields beside `faults` need. */
function needsOfFields({ injector, checks = [], workload, limits = [] }: Experiment): FieldNeed[] {
  const needs: FieldNeed[] = []
  const add = (field: string, need: Ability, subject = `spec.${field}`) =>
    needs.push({ path: ['spec', field], subject, need })
  if (injector !== 'auto') add('injector', injector === 'kernel' ? 'packets' : 'userspace')
  if (checks.length > 0) add('checks', 'commands')
  if (workload) add('workload', 'commands')
  for (const figure of new Set(limits.map(({ figure }) => figure)))
    if (figure === 'metric' || figure in usageFields) add('limits', 'usage', `the limit on \`${figure}\``)
  return needs
}

const refusalsOfFields = ({ experiment, testnet }: IntendedRun) =>
  needsOfFields(experiment).flatMap(({ need, ...place }) =>
    refusalsOf([need], testnet.lacks).map(refusal => ({
      ...place,
      ...refusal,
      ...(need === 'packets' && { fix: `write \`auto\`, or ${refusal.fix}` }),
    })),
  )

/** Explains how nodes outside the sides of a partition still connect the sides. Returns undefined if they do not. */
function whyNoPartition(compiled: CompiledFault, { nodes }: TestnetFacts): string | undefined {
  if (!compiled.sides) return undefined
  const network = plannedConnectivity(nodes, [compiled]).at(compiled.fault.atMs)
  const way = describeConnection(compiled.sides, node => network.heardBy(node))
  const fix = 'put every node on a side, or name two single nodes to cut only the link between them'
  return way ? `no partition: ${way}; ${fix}` : undefined
}

/**
 * Returns a message for each setting that asks for something that the chain does not promise or report. Trellis refuses
 * such a setting, and never ignores it.
 */
function impossibleDemands({ experiment, testnet, hasOwnWorkload, isScripted }: IntendedRun): string[] {
  const { limits = [], steadyState, heal, workload } = experiment
  const { finality, validators, unreported = [], load } = testnet
  const texts: string[] = []
  const refuseLimits = (figures: readonly Figure[], reason: string): void => {
    for (const name of figures)
      if (limits.some(({ figure }) => figure === name)) texts.push(`${reason}: remove the limit on \`${name}\``)
  }

  if (finality === 'none') {
    const reason = 'blocks of this testnet are never final'
    refuseLimits(['finality', 'finalityLag', 'medianFinality', 'p99Finality'], reason)
    if (steadyState.finalizing) texts.push(`${reason}: remove \`steadyState.finalizing\``)
  }
  if (!hasSlots(testnet)) refuseLimits(['missedSlots'], 'this chain does not promise `blocks: slots`')
  if (unreported.includes('producer'))
    refuseLimits(['producers', 'blockShare', 'transactionsPerBlock'], 'the clients report no `producer`')

  if (load.whyNoSending && !workload && !hasOwnWorkload)
    refuseLimits(
      ['medianInclusion', 'p99Inclusion', 'medianFinality', 'p99Finality'],
      `no transactions are sent (${load.whyNoSending})`,
    )
  if (load.whyNoSending && !testnet.emptyBlocks)
    texts.push(`this chain needs transactions for its blocks, and ${load.whyNoSending}, or let it make empty blocks`)

  if (Object.values(heal.validators ?? {}).includes('expected')) {
    if (validators === 'fixed') texts.push('the validators of this chain are fixed: remove `heal.validators`')
    else if (unreported.includes('validators'))
      texts.push('the clients report no validator set: report `validators`, or remove `heal.validators`')
  }
  const validatorCount = testnet.nodes.filter(({ weight }) => weight > 0).length
  const wanted = Math.max(0, ...limits.map(({ figure, atLeast = 0 }) => (figure === 'producers' ? atLeast : 0)))
  if (wanted > validatorCount)
    texts.push(
      `a limit asks for ${wanted} producers, but the testnet has ${plural(validatorCount, 'validator')}: lower it`,
    )

  // A release that halts at a fixed height needs its upgrade as a first stage, and these three kinds of run cannot have
  // an added stage.
  const haltHeight = fixedHaltOf(testnet)
  const withoutStages =
    (isScripted && 'a script') || (experiment.soakMs && 'a soak') || (experiment.expect && 'a network that stays apart')
  if (haltHeight && withoutStages)
    texts.push(
      `the previous release halts at height ${haltHeight}, and no upgrade can come before ${withoutStages}: write \`release: next\` in every group`,
    )

  const baselineMs = baselineBlocks(testnet) * testnet.blockIntervalMs
  if (testnet.blockIntervalFrom !== 'measurement' && steadyState.withinMs < baselineMs)
    texts.push(
      `spec.steadyState.within is ${span(steadyState.withinMs)}, but the baseline takes ${span(baselineMs)}: raise it`,
    )
  return texts
}
