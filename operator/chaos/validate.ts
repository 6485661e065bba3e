// Decides whether an experiment can run on its testnet, and plans its run if it can. Pure.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { type ExperimentStatus, MAX_PLANNED_TESTNET_CHARS } from '../../api/cluster/status.ts'
import { formatTimetableEntry, type TimetableEntry } from '../../api/cluster/status-texts.ts'
import { MAX_TESTNETS } from '../../api/testnet/bridge.ts'
import { resolveCalendar } from '../../api/testnet/calendar.ts'
import { calendarOf } from '../../api/testnet/preset-calendar.ts'
import { joinTestnets, namedTestnets } from '../../api/testnet/several-testnets.ts'
import { blockIntervalOf, testnetDocument } from '../../api/testnet/testnet.ts'
import { checkNodeCount } from '../../chaos/experiment/check.ts'
import { checkShared, runsOf, violationsInRuns } from '../../chaos/experiment/document.ts'
import { findObstacles, obstacleText } from '../../chaos/experiment/obstacles.ts'
import { healWithinMs } from '../../chaos/experiment/resolve.ts'
import { type ChaosExperiment, VERSION_ANNOTATION } from '../../chaos/experiment/schema.ts'
import { SCRIPT_ANNOTATION } from '../../chaos/experiment/script.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { testnetsNamedBy } from '../../chaos/faults/network/link.ts'
import { longestIntervalMs } from '../../chaos/history/chain/block-interval.ts'
import { isLasting, lengthOf } from '../../chaos/model/network/link-rules.ts'
import { healLimitMs, latestStarts, runLength, withWaitForOthers } from '../../chaos/model/run-length.ts'
import { type Experiment, writtenName } from '../../chaos/model/values.ts'
import { findGapObstacles, lacksWithoutWatch } from '../../chaos/verdict/foresight.ts'
import { required } from '../../foundation/required.ts'
import { secondsText } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { placements } from '../../testnet/expand.ts'
import { lacksWithout, siteOf } from '../../testnet/experiments/abilities.ts'
import {
  checkPart,
  type ExperimentPart,
  experimentParts,
  intendedRun,
  resolveRun,
} from '../../testnet/experiments/experiment-parts.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { whyUnfit } from '../../testnet/experiments/portable.ts'
import { blockIntervalSource, chainPromises } from '../../testnet/experiments/promises.ts'
import { noAgents } from '../build/connections.ts'
import { problemLines } from '../stored-document.ts'
import { checkStored } from '../testnet/stored-testnet.ts'
import type { StoredTestnet, ValidTestnet } from '../testnet/world.ts'
import { longestRun } from './deadlines.ts'
import { documentOf, type ValidExperiment } from './stored-experiment.ts'
import type { ChaosWorld } from './world.ts'

export type RunPlan = NonNullable<ExperimentStatus['plan']>

/** Returns why the experiment can never run on the testnet and those that are linked with it; undefined when it can. */
export function whyNot(
  experiment: ValidExperiment,
  testnet: ValidTestnet,
  others: readonly ValidTestnet[] = [],
  { hasAgents = true } = {},
) {
  const all = [testnet, ...others]
  const names = all.map(({ metadata }) => metadata.name)
  if (all.length > MAX_TESTNETS)
    return {
      reason: 'TooLarge',
      message: `${listed(names)} are linked, and a run may have ${MAX_TESTNETS} Testnets: delete some`,
    }
  const joined = joinTestnets(all.map(testnetDocument))
  return all
    .map((own, index) =>
      whyNotOn(experiment, own, hasAgents, run =>
        required(experimentParts(run, joined)[index], 'the part of testnet', index),
      ),
    )
    .find(Boolean)
}

/**
 * Returns why the experiment cannot run on one testnet. `partOf` returns this testnet's part of the experiment, or of
 * one run of its matrix.
 */
function whyNotOn(
  stored: ValidExperiment,
  testnet: ValidTestnet,
  hasAgents: boolean,
  partOf: (run: ChaosExperiment) => ExperimentPart,
): { reason: string; message: string } | undefined {
  // Until the testnet is provisioned, selected pods and their weights may be missing. No run starts before then anyway.
  const isProvisioned = testnet.status?.conditions?.some(
    it => it.type === 'Provisioned' && it.status === 'True' && it.observedGeneration === testnet.metadata.generation,
  )
  if (selectsPods(testnet.spec) && !isProvisioned) return undefined
  const whole = documentOf(stored)
  const isScripted = stored.metadata.annotations?.[SCRIPT_ANNOTATION] !== undefined
  const { experiment, testnet: document } = partOf(whole)
  const tooLarge = checkNodeCount(placements(document))
  if (tooLarge) return { reason: 'TooLarge', message: `${tooLarge.message}: ${tooLarge.fix}` }
  const faults = violationsInRuns(whole, run => checkPart(partOf(run.experiment), 'cluster'))
  if (faults.length > 0) return { reason: 'Invalid', message: problemLines(faults).join('; ') }
  const lacks = hasAgents ? {} : lacksWithout('agents', siteOf(document.spec, 'cluster'), noAgents)
  const isWatched = document.spec.chaos?.watchWrites
  const runs = runsOf(whole).map(run => {
    const intended = intendedRun(partOf(run.experiment), 'cluster')
    const lacksOf = (node: string) => ({ ...(!isWatched && lacksWithoutWatch(intended.testnet, node)), ...lacks })
    return { ...intended, isScripted, lacksOf }
  })
  const obstacles = new Set(runs.flatMap(run => [...findObstacles(run), ...findGapObstacles(run)]).map(obstacleText))
  if (obstacles.size > 0) return { reason: 'Unsupported', message: [...obstacles].join('; ') }
  const unfit = experiment.spec.portable && whyUnfit(experimentOn(experiment, document), document)
  return unfit
    ? { reason: 'Unsupported', message: `it does not fit Testnet ${testnet.metadata.name}: ${unfit}` }
    : undefined
}

/**
 * Checks all runs of a matrix before the first one starts, and returns why one of them can never run. It returns
 * undefined if all can run, or if a testnet does not exist yet.
 */
export function whyNoMatrix(
  experiment: ValidExperiment,
  world: ChaosWorld,
  cluster: { readonly hasAgents: boolean },
): { reason: string; message: string } | undefined {
  const faults = checkShared(documentOf(experiment))
  if (faults.length > 0) return { reason: 'Unsupported', message: problemLines(faults).join('; ') }
  if (runsOf(documentOf(experiment)).some(run => unlinkedName(run.experiment, world))) return undefined
  const [testnet, ...others] = [world, ...(world.linked ?? [])].map(
    ({ storedTestnet }) => storedTestnet && checkStored(storedTestnet).valid,
  )
  if (!testnet || !others.every(other => other !== undefined)) return undefined
  return whyNot(experiment, testnet, others, cluster)
}

/** Returns the plan of a run that starts at `now`, in milliseconds since the epoch. */
export function planOf(
  experiment: ValidExperiment,
  testnet: ValidTestnet,
  now: number,
  others: readonly ValidTestnet[] = [],
): RunPlan {
  const all = [testnet, ...others]
  const { experiments, bridges } = resolveRun(documentOf(experiment), joinTestnets(all.map(testnetDocument)))
  const paces = experiments.map((values, index) => slowestPaceOf(all[index] ?? testnet, values))
  const plans = withWaitForOthers(experiments, bridges, paces).map((values, index) =>
    planOn(experiment, values, required(all[index], 'testnet', index), now),
  )
  const copyOf = ({ metadata: { uid = '' }, spec }: ValidTestnet) => {
    const text = JSON.stringify(spec)
    return { uid, ...(text.length <= MAX_PLANNED_TESTNET_CHARS / all.length && { spec: text }) }
  }
  const { faults, ...ofFirst } = required(plans[0], 'the plan of the first testnet')
  const ends = plans.map(({ endsBy }) => endsBy).sort()
  // Each testnet's plan lists every fault, but as `elsewhere` if the fault acts on another testnet.
  const entryOf = (index: number): TimetableEntry => {
    const entry = plans.map(plan => plan.faults[index]).find(each => each && each.action !== 'elsewhere')
    return required(entry, 'the testnet of fault', index)
  }
  return {
    ...ofFirst,
    endsBy: required(ends.at(-1), 'the end of the run'),
    testnet: copyOf(testnet),
    ...(others.length > 0 && { others: others.map(other => ({ name: other.metadata.name, ...copyOf(other) })) }),
    timetable: faults.map((_, index) => entryOf(index)).map(formatTimetableEntry),
  }
}

/** Returns the testnet's *pace*: the block interval, calendar and other facts from which a run's length follows. */
const paceOf = (testnet: ValidTestnet) => ({
  ...chainPromises(testnet),
  blockIntervalMs: blockIntervalOf(testnet.spec),
  checkpointInterval: testnet.spec.chain.finality.checkpointInterval,
  releases: testnet.spec.releases,
  calendar: resolveCalendar(calendarOf(testnet.spec)),
})

/** Returns the pace with the longest block interval that the run must expect. */
function slowestPaceOf(testnet: ValidTestnet, { steadyState }: Experiment) {
  const pace = paceOf(testnet)
  const interval = { ...pace, blockIntervalFrom: blockIntervalSource(testnet) }
  return { ...pace, blockIntervalMs: longestIntervalMs(interval, steadyState.withinMs) }
}

/** Returns the plan for one testnet of the run. `values` is the experiment as it was resolved for that testnet. */
function planOn(
  experiment: ValidExperiment,
  values: Experiment,
  testnet: ValidTestnet,
  now: number,
): RunPlan & { faults: TimetableEntry[] } {
  const compiled = compile(values, placements(testnetDocument(testnet)))
  const pace = paceOf(testnet)
  const slowest = slowestPaceOf(testnet, values)
  const healMs = healLimitMs(values, slowest)
  const length = longestRun(values, compiled, slowest)
  const { restMs } = runLength(values, compiled, pace)
  const latest = latestStarts(values, compiled, pace)
  return {
    seed: values.seed,
    endsBy: new Date(now + length).toISOString(),
    ...(healMs > healWithinMs(experiment.spec) && { healWithin: secondsText(healMs) }),
    faults: [...Map.groupBy(compiled, ({ fault }) => writtenName(fault))].map(([name, repetitions]) => {
      const first = required(repetitions[0], 'the first repetition of fault', name)
      const last = required(repetitions.at(-1), 'the last repetition of fault', name)
      return {
        name,
        action: first.fault.action.kind,
        targets: first.targets.length,
        at: secondsText(first.fault.atMs),
        // This is the latest possible end. A fault may wait for an event, and one without a duration lasts until the
        // end of the run.
        until: secondsText(
          isLasting(last)
            ? restMs
            : required(latest.get(last.fault.name), 'the start of fault', last.fault.name) + lengthOf(last),
        ),
      }
    }),
  }
}

/** Whether a testnet is ready for a run, and what the run waits for if it is not. */
export type TestnetStanding =
  | { readonly is: 'ready'; readonly testnet: ValidTestnet }
  /** The testnet's pods are being created or replaced. */
  | { readonly is: 'starting'; readonly testnet: ValidTestnet; readonly message: string }
  /**
   * The testnet is not steady yet. `since` is when it was provisioned or suspended, in milliseconds since the epoch.
   */
  | { readonly is: 'waiting'; readonly testnet: ValidTestnet; readonly message: string; readonly since: number }
  | { readonly is: 'stalled'; readonly message: string }
  /** The Testnet does not exist, has another version, is being deleted, or is invalid for this operator. */
  | { readonly is: 'absent'; readonly message: string }

/**
 * Returns the name of a testnet that a fault or a Testnet of the run mentions, but that is not linked with the run. It
 * may be just about to be applied.
 */
export function unlinkedName({ spec }: Pick<ChaosExperiment, 'spec'>, world: ChaosWorld): string | undefined {
  const all = [world, ...(world.linked ?? [])]
  return [
    ...spec.faults.flatMap(testnetsNamedBy),
    ...all.flatMap(({ storedTestnet }) => namedTestnets({ spec: Object(storedTestnet?.spec) })),
  ].find(name => !all.some(({ testnet }) => testnet === name))
}

/** With several testnets, the run takes the first of these standings that any of them has. */
const urgency: readonly TestnetStanding['is'][] = ['stalled', 'absent', 'starting', 'waiting', 'ready']

/**
 * Returns whether the experiment can start on its testnet and the `others` that are linked with it, and otherwise what
 * it waits for.
 */
export function standingOfAll(
  experiment: ValidExperiment,
  world: ChaosWorld,
): TestnetStanding & { readonly others?: readonly ValidTestnet[] } {
  const ofFirst = standingOf(experiment.spec, world.storedTestnet)
  const all = [
    ofFirst,
    ...(world.linked ?? []).map(({ testnet, storedTestnet }) =>
      standingOf({ ...experiment.spec, testnet, testnetVersion: undefined }, storedTestnet),
    ),
  ]
  // As in `standingOf`, the state of an earlier version does not apply.
  if (ofFirst.is === 'absent') return ofFirst
  const unlinked = unlinkedName(experiment, world)
  if (unlinked)
    all.push({
      is: 'absent',
      message: `no Testnet ${unlinked} is linked with ${world.testnet} by \`uses\`, \`dependsOn\` or \`bridges\``,
    })
  const worst = all.reduce((most, each) => (urgency.indexOf(each.is) < urgency.indexOf(most.is) ? each : most))
  if (!('testnet' in worst)) return worst
  const [first, ...others] = all.flatMap(each => ('testnet' in each ? each.testnet : []))
  const testnet = required(first, 'the first testnet')
  const since = Math.max(...[testnet, ...others].map(provisionedAt))
  return { ...worst, testnet, others, ...(worst.is === 'waiting' && { since }) }
}

const provisionedAt = ({ status }: ValidTestnet): number =>
  Date.parse(status?.conditions?.find(({ type }) => type === 'Provisioned')?.lastTransitionTime ?? '') || 0

/** Returns whether one testnet is ready for the experiment, and otherwise what the experiment waits for. */
function standingOf(spec: ValidExperiment['spec'], stored: StoredTestnet | undefined): TestnetStanding {
  const { testnet: name, testnetVersion, steadyState } = spec
  if (!stored) return { is: 'absent', message: `there is no Testnet ${name} in this namespace` }
  const { deletionTimestamp, annotations, generation = 0 } = stored.metadata
  if (deletionTimestamp) return { is: 'absent', message: `Testnet ${name} is being deleted` }
  // The version is checked first, because nothing that is known of an earlier version applies to the awaited one.
  if (testnetVersion !== undefined && annotations?.[VERSION_ANNOTATION] !== testnetVersion)
    return {
      is: 'absent',
      message: `Testnet ${name} does not have the annotation ${VERSION_ANNOTATION}: ${testnetVersion} (spec.testnetVersion)`,
    }
  const conditions = (stored.status?.conditions ?? []).filter(each => (each.observedGeneration ?? 0) >= generation)
  const conditionOf = (type: string) => conditions.find(each => each.type === type)
  const stall = conditionOf('Stalled')
  if (stall?.status === 'True')
    return { is: 'stalled', message: `Testnet ${name} is stalled: ${stall.reason}: ${stall.message}` }
  const { valid: testnet, problems } = checkStored(stored)
  if (!testnet) return { is: 'absent', message: `Testnet ${name} is invalid: ${problems.join('; ')}` }
  const needed = steadyState.finalizing === false ? ['Provisioned', 'Connected', 'Converged'] : ['Ready']
  const missing = needed.find(type => conditionOf(type)?.status !== 'True')
  if (missing === undefined) return { is: 'ready', testnet }
  const provisioned = conditionOf('Provisioned')
  // A suspended testnet has no `Ready`.
  const why = conditionOf(testnet.spec.suspend ? 'Provisioned' : missing)
  const message = `Testnet ${name} is not ${missing}: ${why ? `${why.reason}: ${why.message}` : 'the operator has not reported that yet'}`
  if (provisioned?.status !== 'True' && !testnet.spec.suspend) return { is: 'starting', testnet, message }
  return { is: 'waiting', testnet, message, since: provisionedAt(testnet) }
}
