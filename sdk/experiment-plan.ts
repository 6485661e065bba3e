// Plans an experiment on its testnet. Before the first run begins, it computes what each run will do and what is wrong
// with it. A *portable* experiment is written for any testnet. If it demands more than a chain promises, it is *unfit*
// for that chain, and a suite leaves it out.

import { lacksOfHost } from '../api/control/host-faults.ts'
import { isOfTestnet } from '../api/experiment/vary.ts'
import type { RuleViolation } from '../api/parsing/errors.ts'
import { formatPlace } from '../api/parsing/errors.ts'
import type { ParsedDocument } from '../api/parsing/parse.ts'
import { joinTestnets, testnetsIn } from '../api/testnet/several-testnets.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { milliseconds } from '../api/values/units.ts'
import { checkShared, type MatrixRun, testnetOfRun, violationsInRuns } from '../chaos/experiment/document.ts'
import { checkSeriesAbility } from '../chaos/experiment/obstacles.ts'
import { type ExperimentPlan, planExperiment, type Warning } from '../chaos/experiment/plan.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import type { TestnetOutlook } from '../chaos/faults/fault-type.ts'
import type { IntendedRun } from '../chaos/model/intended-run.ts'
import type { TestnetFacts } from '../chaos/model/testnet-facts.ts'
import type { Experiment } from '../chaos/model/values.ts'
import { findGapObstacles, lacksWithoutWatch } from '../chaos/verdict/foresight.ts'
import { required } from '../foundation/required.ts'
import { listed } from '../foundation/text/listed.ts'
import { unsupportedHere } from '../local/start/program.ts'
import { lacksOf, type WorldName } from '../testnet/experiments/abilities.ts'
import {
  checkPart,
  type ExperimentPart,
  experimentParts,
  intendedRun,
} from '../testnet/experiments/experiment-parts.ts'
import { whyUnfit } from '../testnet/experiments/portable.ts'
import { describeSoak } from '../testnet/experiments/soak-rounds.ts'
import { assertAlone, refuse } from './documents.ts'
import { UnfitError, UsageError } from './errors.ts'
import { unusedFieldsText } from './model/unused-fields.ts'

/** A transaction has this many bytes beside its payload, for the sender, recipient, amount, nonce and signature. */
const TRANSACTION_BYTES = 180

const CHOOSE_AMONG_SEVERAL =
  'choose another experiment, or another Testnet of the file: move that to the top, or start the file with `trellis up` and write `--on NAME`'

/** Returns a warning if some limits of a portable experiment are left out on this chain. */
function droppedLimitWarnings({ spec }: ChaosExperiment, { limits = [], heal }: Experiment): Warning[] {
  const names: string[] = (spec.limits ?? [])
    .filter(({ figure, during }) => !limits.some(kept => kept.figure === figure && kept.during === during))
    .map(({ figure }) => figure)
  if (spec.heal.lostTransactions !== heal.lostTransactions) names.push('lostTransactions')
  const text = `the limit on ${listed([...new Set(names)])} is left out, because this chain does not promise that under these faults`
  return names.length > 0 ? [{ fatal: false, text }] : []
}

/** Returns a warning if a fault would delete or damage the data of nodes whose part of a shared volume is unknown. */
function sharedVolumeWarnings({ compiled }: IntendedRun, { spec }: Testnet): Warning[] {
  const destructive = compiled.filter(({ traits }) => traits.loses === 'chain' || traits.loses === 'integrity')
  const hit = new Set(destructive.flatMap(({ targets }) => targets))
  const sharing = spec.groups.flatMap(({ nodes = [] }) => nodes).filter(node => node.sharedPath && hit.has(node.name))
  const [first] = sharing
  if (!first) return []
  const problem = `no fault can delete or damage the data of ${listed(sharing.map(({ name }) => name))} in ${first.sharedPath}, because other services write there too`
  const fix = `name each node's own folder beside \`services\`, as in \`dataPaths: { ${first.name}: [${first.sharedPath}/FOLDER] }\``
  return [{ fatal: false, text: `${problem}; ${fix}` }]
}

/** Warns about fields that have no effect in this world. On this machine, `up` already reports those of the Testnet. */
function unusedFieldWarnings(experiment: ChaosExperiment, { testnet, world }: TestnetUnderTest): Warning[] {
  if (world === 'cluster') return []
  const texts =
    world === 'local'
      ? [unusedFieldsText(experiment, 'processes')]
      : [testnet, experiment].map(document => unusedFieldsText(document, 'simulation'))
  return texts.flatMap(text => (text ? { fatal: false, text } : []))
}

/**
 * Cuts off the advice at the end of a warning. It tells how to change the experiment, which does not help a user who
 * only runs it.
 */
const withoutAdvice = ({ text }: Warning): string => text.replace(/[:;] (?:[^:;`]|`[^`]*`)*$/, '')

export interface TestnetUnderTest {
  readonly testnet: Testnet
  readonly world: WorldName
  /** This is absent if the testnet is started for the runs. `endsAt` is the end of its ttl, in epoch milliseconds. */
  readonly running?: { readonly endsAt?: number | undefined }
}

/** Throws a UsageError if the experiment has `abort: true`, and so would end before it begins. */
export function assertNotAborted({ metadata, spec }: ChaosExperiment): void {
  if (spec.abort)
    throw new UsageError(`${metadata.name} has \`abort: true\`, which ends it before it begins`, 'remove that line')
}

export interface PlannedRun extends MatrixRun {
  /** Runs that share a testnet have the same object here. */
  readonly testnet: Testnet
  readonly plan: ExperimentPlan
}

/**
 * Plans the runs of the experiment on the given testnet, even if the experiment names another.
 * @throws InputError or UnfitError if a run does not fit
 */
export function planRuns(
  document: ParsedDocument<ChaosExperiment>,
  place: TestnetUnderTest,
  now: number,
): PlannedRun[] {
  const { value } = document
  const chosen = chooseFirst(document, place.testnet)
  if (place.world === 'simulated') assertAlone(chosen, 'the simulator')
  const experiment = { ...value, spec: { ...value.spec, testnet: chosen.metadata.name } }
  if (place.running) refuse(document, checkShared(experiment))
  const planned: PlannedRun[] = []
  // This sums up how long the faults of earlier runs on the same testnet last. They use up at least that much of its
  // ttl.
  let spentMs = 0
  const misfits: Misfit[] = []
  const violations = violationsInRuns(experiment, run => {
    const varied = testnetOfRun(chosen, run)
    if ('violations' in varied) return varied.violations
    const parts = experimentParts(run.experiment, varied.value)
    const violations = parts.flatMap(part => {
      const partViolations = checkPart(part, place.world)
      if (value.spec.portable) misfits.push(...partViolations.map(({ message }) => ({ part, reason: message })))
      return partViolations
    })
    if (violations.length > 0) return violations
    const beginsAt = now + (run.assignments.some(isOfTestnet) ? 0 : spentMs)
    const plans = parts.map(part => {
      const { plan, unfitReasons } = planPart(value, part, place, { now, beginsAt })
      misfits.push(...unfitReasons.map(reason => ({ part, reason })))
      return { ...part, plan }
    })
    const plan = joinPlans(plans)
    spentMs += Math.max(0, ...plan.faults.map(({ toMs }) => toMs ?? 0))
    const warnings = plan.warnings.map(warning => withPlace(warning, document))
    planned.push({ ...run, testnet: varied.value, plan: { ...plan, warnings } })
    return []
  })
  if (misfits.length > 0) throw unfitError(value, misfits, chosen)
  const mistakes = [...checkSeriesAbility(value, lacksOf(chosen, place.world)), ...violations]
  if (mistakes.length > 0) refuse(document, [...mistakes, ...obstaclesAsViolations(planned)])
  return planned
}

/**
 * Turns the plans' fatal warnings into violations. A refusal is shown in place of the plan, so it must name them too.
 */
function obstaclesAsViolations(planned: readonly PlannedRun[]): RuleViolation[] {
  const fatal = planned.flatMap(({ plan }) => plan.warnings).filter(({ fatal }) => fatal)
  const byText = new Map(fatal.map(warning => [warning.text, warning]))
  return [...byText.values()].map(({ path = ['spec'], text }) => ({ path, message: text, fix: '' }))
}

/**
 * Reorders the testnets, so that the one that the experiment names comes first. A portable experiment is written for
 * any testnet, so if it names none of them, the order stays.
 * @throws InputError
 */
function chooseFirst(document: ParsedDocument<ChaosExperiment>, testnet: Testnet): Testnet {
  const { spec } = document.value
  const all = testnetsIn(testnet)
  const names = all.map(({ metadata }) => metadata.name)
  if (names.length > 1 && !names.includes(spec.testnet) && !spec.portable) {
    const fix = `write one of ${names.join(', ')}`
    refuse(document, [{ path: ['spec', 'testnet'], message: 'is none of the testnets of the run', fix }])
  }
  return joinTestnets(all, spec.testnet)
}

/** Adds the warning's position in the experiment's file. */
function withPlace(warning: Warning, document: ParsedDocument<ChaosExperiment>): Warning {
  const { path, text } = warning
  return path ? { ...warning, place: formatPlace(document.problem({ path, message: text, fix: '' })) } : warning
}

/** One reason why a portable experiment does not fit one of its testnets. */
interface Misfit {
  readonly part: ExperimentPart
  readonly reason: string
}

function unfitError({ metadata, spec }: ChaosExperiment, misfits: readonly Misfit[], chosen: Testnet): UnfitError {
  const nameOf = ({ part }: Misfit): string => part.testnet.metadata.name
  const names = [...new Set(misfits.map(nameOf))]
  const reasons = misfits.map(each => (names.length > 1 ? `on ${nameOf(each)}, ${each.reason}` : each.reason))
  const hasChoice = chosen.others && spec.testnet !== chosen.metadata.name
  const fix = hasChoice ? CHOOSE_AMONG_SEVERAL : undefined
  return new UnfitError(metadata.name, listed(names), [...new Set(reasons)].join('; '), fix)
}

/**
 * Returns all reasons why a portable experiment with this plan does not fit. A fault with a warning would
 * prove nothing.
 */
function findUnfitReasons({ warnings }: ExperimentPlan, beyondPromises: string | undefined): string[] {
  const obstacles = warnings.filter(({ fatal }) => fatal).map(withoutAdvice)
  const doubts = warnings.filter(({ fatal, fault }) => !fatal && fault !== undefined).map(withoutAdvice)
  return obstacles.concat(beyondPromises ?? [], doubts)
}

/**
 * Returns what a run of the `written` experiment does to one of its testnets, and why a portable one does not fit it.
 */
function planPart(
  written: ChaosExperiment,
  part: ExperimentPart,
  place: TestnetUnderTest,
  { now, beginsAt }: { readonly now: number; readonly beginsAt: number },
): { plan: ExperimentPlan; unfitReasons: string[] } {
  const { testnet } = part
  const run = intendedRun(part, place.world, now)
  const { experiment, testnet: facts } = run
  const around = surroundingsOf(testnet, facts, endOf(place, testnet, now), beginsAt)
  const ofMachine = machineLacks(testnet, place.world)
  // A testnet that is started for the run gets `watchWrites` by default, and a simulated disk does not need it.
  const isWatched = place.world === 'simulated' || (testnet.spec.chaos?.watchWrites ?? !place.running)
  const lacksOfNode = (node: string) => ({ ...(!isWatched && lacksWithoutWatch(facts, node)), ...ofMachine?.(node) })
  const plan = planExperiment(experiment, facts, { ...around, lacksOf: lacksOfNode })
  // A gap that the user has not accepted is an error, and does not make the experiment unfit. Otherwise a folder would
  // skip the experiment and pass.
  const gaps = findGapObstacles(run).map(gap => ({ fatal: true, ...gap }))
  // Until the file closes such a gap, it is unknown which faults the chain must survive.
  const isFitOpen = facts.survivesCrash === 'unknown' && gaps.length > 0
  const unfitReasons = written.spec.portable
    ? findUnfitReasons(plan, isFitOpen ? undefined : whyUnfit(experiment, testnet))
    : []
  const warnings = [
    ...plan.warnings,
    ...gaps,
    ...sharedVolumeWarnings(run, testnet),
    ...droppedLimitWarnings(part.experiment, experiment),
    ...unusedFieldWarnings(part.experiment, place),
  ]
  const soak = written.spec.soak && { soak: describeSoak({ ...part, world: place.world }, now) }
  return { plan: { ...plan, ...soak, warnings }, unfitReasons }
}

/** Returns the plan of the whole run, in which each fault is described by the testnet that it hits. */
function joinPlans(parts: readonly (ExperimentPart & { readonly plan: ExperimentPlan })[]): ExperimentPlan {
  const first = required(parts[0], 'the first testnet of the run')
  if (first.others.length === 0) return first.plan
  const plans = parts.map(({ plan }) => plan)
  const faults = first.experiment.spec.faults.map((fault, index) => {
    const { plan } = parts.find(({ ownFaults }) => ownFaults.includes(fault)) ?? first
    return {
      ...required(plan.faults[index], 'the planned fault', fault.name),
      testnet: plan.testnet,
      finality: plan.finality,
    }
  })
  const warnings = plans.flatMap(plan =>
    plan.warnings.map(each => ({ ...each, text: `${plan.testnet}: ${each.text}` })),
  )
  const longestMs = Math.max(...plans.map(plan => plan.longestMs))
  const payers = plans.flatMap(plan => plan.payers.map(payer => `${payer} (${plan.testnet})`))
  const heal = plans.flatMap(plan => (plan.heal ? `on ${plan.testnet}, ${plan.heal}` : [])).join('; ')
  const testnet = plans.map(plan => plan.testnet).join(', ')
  return { ...first.plan, testnet, faults, payers, warnings, longestMs, ...(heal && { heal }) }
}

/** Returns when the testnet's ttl expires, in epoch milliseconds, or undefined if it has no ttl. */
function endOf(place: TestnetUnderTest, { spec: { ttl } }: Testnet, now: number): number | undefined {
  if (place.running) return place.running.endsAt
  return ttl === undefined ? undefined : now + milliseconds(ttl)
}

/**
 * Returns what the planner needs beyond the testnet's facts: the load in bytes per second, whether blocks are relayed
 * in compact form, and the time until the ttl expires.
 */
export function surroundingsOf(
  { spec }: Testnet,
  { load }: TestnetFacts,
  endsAt: number | undefined,
  now: number,
): TestnetOutlook {
  const { rate, modestRate, payloadBytes, whyNoSending } = required(load, 'the load of the testnet')
  return {
    loadBytes: whyNoSending ? 0 : (rate ?? modestRate) * (payloadBytes + TRANSACTION_BYTES),
    hasCompactRelay: spec.network.stack === 'gossipsub' || spec.network.stack === 'websocket',
    ...(endsAt !== undefined && { endsInMs: endsAt - now }),
  }
}

/** Returns a function that says what the nodes lack because of this machine, if they run on it. */
export function machineLacks({ spec }: Testnet, world: WorldName): TestnetOutlook['lacksOf'] {
  if (world !== 'local') return undefined
  const lacks = lacksOfHost(unsupportedHere(spec))
  return () => lacks
}
