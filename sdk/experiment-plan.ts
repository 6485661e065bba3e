// The testnet of an experiment, and what each of its runs will do to it, computed before the first begins.

import type { ParsedDocument } from '../api/parse.ts'
import { joinTestnets, testnetsIn } from '../api/several-testnets.ts'
import type { Testnet } from '../api/testnet.ts'
import { milliseconds } from '../api/units.ts'
import { isOfTestnet } from '../api/vary.ts'
import { checkAgainst } from '../chaos/experiment/check.ts'
import { checkShared, type MatrixRun, testnetOfRun, violationsInRuns } from '../chaos/experiment/document.ts'
import { type ExperimentPlan, planExperiment, type Warning } from '../chaos/experiment/plan.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import { compile } from '../chaos/faults/compile.ts'
import type { TestnetOutlook } from '../chaos/faults/fault-type.ts'
import { traitsOf } from '../chaos/faults/table.ts'
import type { TestnetFacts } from '../chaos/model/testnet-facts.ts'
import type { Experiment } from '../chaos/model/values.ts'
import { gapWarnings } from '../chaos/verdict/gaps.ts'
import { listed } from '../foundation/listed.ts'
import { unsupportedHere } from '../local/program.ts'
import { expand, placements } from '../testnet/expand.ts'
import { experimentParts } from '../testnet/experiment-parts.ts'
import { testnetFacts } from '../testnet/facts.ts'
import { experimentOn } from '../testnet/heal-time.ts'
import { checkLossLimit } from '../testnet/load.ts'
import { whyUnfit } from '../testnet/portable.ts'
import { assertAlone, refuse } from './documents.ts'
import { UnfitError, UsageError } from './errors.ts'
import { unusedFieldsText } from './model/unused-fields.ts'

/** A transaction beside its payload: sender, recipient, amount, nonce and signature. */
const TRANSACTION_BYTES = 180

/** Returns a warning that names the limits which a portable experiment has lost on this chain, if there are any. */
function leftOut({ spec }: ChaosExperiment, { limits = [], heal }: Experiment): Warning[] {
  const names: string[] = (spec.limits ?? [])
    .filter(({ figure, during }) => !limits.some(kept => kept.figure === figure && kept.during === during))
    .map(({ figure }) => figure)
  if (spec.heal.lostTransactions !== heal.lostTransactions) names.push('lostTransactions')
  const text = `the limit on ${listed([...new Set(names)])} is left out, because this chain does not promise that under these faults`
  return names.length > 0 ? [{ fatal: false, text }] : []
}

/** On one machine, `up` reports the fields of the Testnet. */
function unused(experiment: ChaosExperiment, { testnet, world }: TestnetUnderTest): Warning[] {
  if (world === 'cluster') return []
  const texts =
    world === 'local'
      ? [unusedFieldsText(experiment, 'processes')]
      : [testnet, experiment].map(document => unusedFieldsText(document, 'simulation'))
  return texts.flatMap(text => (text ? { fatal: false, text } : []))
}

/** A warning ends with advice on how to change the experiment, which is of no use to somebody who only runs it. */
const withoutAdvice = (warning: string | undefined): string | undefined => warning?.replace(/[:;] [^:;]*$/, '')

export interface TestnetUnderTest {
  readonly testnet: Testnet
  readonly world: 'local' | 'cluster' | 'simulated'
  /** Absent when it is started for the runs. `endsAt` is the end of its ttl, in milliseconds since the epoch. */
  readonly running?: { readonly endsAt?: number | undefined }
}

/** @throws UsageError when the experiment would end before it begins */
export function assertNotAborted({ metadata, spec }: ChaosExperiment): void {
  if (spec.abort)
    throw new UsageError(`${metadata.name} has \`abort: true\`, which ends it before it begins`, 'remove that line')
}

export interface PlannedRun extends MatrixRun {
  /** The same object for runs that share a testnet. */
  readonly testnet: Testnet
  readonly plan: ExperimentPlan
}

/** The runs of the experiment on that testnet, even if it names another. Throws InputError or UnfitError when one does not fit. */
export function planRuns(
  document: ParsedDocument<ChaosExperiment>,
  place: TestnetUnderTest,
  now: number,
): PlannedRun[] {
  if (!place.testnet.others) return planOnOne(document, place, now)
  const { value } = document
  const testnet = joinTestnets(testnetsIn(place.testnet), value.spec.testnet)
  if (place.world === 'simulated') assertAlone(testnet, 'the simulator')
  if (value.spec.variations) assertAlone(testnet, 'an experiment with `variations`')
  const parts = experimentParts(value, testnet)
  const names = parts.map(({ testnet }) => testnet.metadata.name)
  if (!names.includes(value.spec.testnet))
    refuse(document, [
      {
        path: ['spec', 'testnet'],
        message: 'is none of the testnets of the run',
        fix: `write one of ${names.join(', ')}`,
      },
    ])
  const runs = parts.map(
    ({ testnet, experiment }, index) =>
      planOnOne({ ...document, value: experiment }, { ...place, testnet }, now, names.toSpliced(index, 1))[0]!,
  )
  const first = runs[0]!
  const plans = runs.map(({ plan }) => plan)
  const faults = first.experiment.spec.faults.map(({ select }, index) => {
    const own = plans.find(plan => plan.testnet === select!.testnet)!
    return { ...own.faults[index]!, testnet: own.testnet, finality: own.finality }
  })
  const warnings = plans.flatMap(plan =>
    plan.warnings.map(each => ({ ...each, text: `${plan.testnet}: ${each.text}` })),
  )
  const longestMs = Math.max(...plans.map(plan => plan.longestMs))
  return [{ ...first, testnet, plan: { ...first.plan, testnet: names.join(', '), faults, warnings, longestMs } }]
}

function planOnOne(
  document: ParsedDocument<ChaosExperiment>,
  place: TestnetUnderTest,
  now: number,
  others: readonly string[] = [],
): PlannedRun[] {
  const { value } = document
  const experiment = { ...value, spec: { ...value.spec, testnet: place.testnet.metadata.name } }
  if (place.running) refuse(document, checkShared(experiment))
  const planned: PlannedRun[] = []
  // How long the faults of earlier runs on the same testnet last: its ttl is at least that much shorter.
  let spentMs = 0
  const violations = violationsInRuns(experiment, run => {
    const varied = testnetOfRun(place.testnet, run)
    if ('violations' in varied) return varied.violations
    const testnet = varied.value
    const facts = testnetFacts(expand(testnet), () => '', now)
    const violations = [
      ...checkAgainst(run.experiment, facts.name, placements(testnet), others),
      ...checkLossLimit(run.experiment, expand(testnet)),
    ]
    const refuseIfPortable = (reason: string | undefined): void => {
      if (value.spec.portable && reason) throw new UnfitError(value.metadata.name, facts.name, reason)
    }
    refuseIfPortable(violations[0]?.message)
    if (violations.length > 0) return violations
    const around = surroundingsOf(
      testnet,
      facts,
      endOf(place, testnet, now),
      now + (run.assignments.some(isOfTestnet) ? 0 : spentMs),
    )
    const experiment = experimentOn(run.experiment, testnet)
    const runsHere = place.world === 'local'
    const mayLack = runsHere && experiment.faults.some(({ action }) => traitsOf(action).needs)
    const unsupported = mayLack ? unsupportedHere(testnet.spec) : {}
    const plan = planExperiment(experiment, facts, { ...around, unsupported })
    const obstacle = plan.warnings.find(({ fatal }) => fatal)?.text
    // A fault with a warning would prove nothing on this chain.
    const doubt = plan.warnings.find(({ fault }) => fault !== undefined)?.text
    if (value.spec.portable)
      refuseIfPortable(withoutAdvice(obstacle) ?? whyUnfit(experiment, testnet) ?? withoutAdvice(doubt))
    const traits = compile(experiment, facts.nodes).flatMap(fault => (fault.isOnServices ? [] : fault.traits))
    const gaps = gapWarnings(facts, traits).map(text => ({ fatal: false, text: `it cannot pass, because ${text}` }))
    const warnings = [
      ...plan.warnings,
      ...gaps,
      ...leftOut(run.experiment, experiment),
      ...unused(run.experiment, place),
    ]
    spentMs += Math.max(0, ...plan.faults.map(({ toMs }) => toMs ?? 0))
    planned.push({ ...run, testnet, plan: { ...plan, warnings } })
    return []
  })
  refuse(document, violations)
  return planned
}

/** When its ttl is over, milliseconds since the epoch; undefined when it has none. */
function endOf(place: TestnetUnderTest, { spec: { ttl } }: Testnet, now: number): number | undefined {
  if (place.running) return place.running.endsAt
  return ttl === undefined ? undefined : now + milliseconds(ttl)
}

export function surroundingsOf(
  { spec }: Testnet,
  { load }: TestnetFacts,
  endsAt: number | undefined,
  now: number,
): TestnetOutlook {
  const { rate, modestRate, payloadBytes, whyNoSending } = load!
  return {
    loadBytes: whyNoSending ? 0 : (rate ?? modestRate) * (payloadBytes + TRANSACTION_BYTES),
    hasCompactRelay: spec.network.stack === 'gossipsub' || spec.network.stack === 'websocket',
    ...(endsAt !== undefined && { endsInMs: endsAt - now }),
  }
}
