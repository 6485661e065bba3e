// Checks a candidate of the search, which is a testnet with an experiment, as `trellis plan` would. It also gives a
// randomly drawn candidate the time limits that its faults need.

import type { Lacks } from '../../api/abilities.ts'
import { checkAmong } from '../../api/check/several-testnets.ts'
import { testnetKind } from '../../api/check/testnet.ts'
import type { Varied } from '../../api/experiment/vary.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import { checkPlain } from '../../api/parsing/parse.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { checkAgainst } from '../../chaos/experiment/check.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { checkSeriesAbility } from '../../chaos/experiment/obstacles.ts'
import { planExperiment, type Warning } from '../../chaos/experiment/plan.ts'
import { type ChaosExperiment, USUAL_HEAL_MS } from '../../chaos/experiment/schema.ts'
import type { Candidate, CheckedCandidate, WrittenExperiment, WrittenTestnet } from '../../chaos/explore/candidate.ts'
import { whyBeyondFaultModel } from '../../chaos/explore/fault-model.ts'
import type { StoragePromises } from '../../chaos/faults/choices.ts'
import { tenthsText } from '../../chaos/faults/choices.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { faultTypeOf, hasOpenLength } from '../../chaos/faults/table.ts'
import { longestIntervalMs } from '../../chaos/history/chain/block-interval.ts'
import { downtimeRuleOf } from '../../chaos/model/calendar/windows.ts'
import { type CompiledFault, endOf } from '../../chaos/model/network/link-rules.ts'
import { usualSteadyMs } from '../../chaos/model/run-length.ts'
import { stagesOf } from '../../chaos/model/stages.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { findGapObstacles } from '../../chaos/verdict/foresight.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { expand, placements } from '../../testnet/expand.ts'
import { chosenWorld, lacksOf, type WorldName } from '../../testnet/experiments/abilities.ts'
import { type ExperimentPart, experimentParts } from '../../testnet/experiments/experiment-parts.ts'
import { testnetFacts } from '../../testnet/experiments/facts.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { storagePromises } from '../../testnet/experiments/portable.ts'
import { machineLacks, surroundingsOf } from '../experiment-plan.ts'
import type { CommonSettings } from './settings.ts'

const MAX_KNOWN_TESTNETS = 16
/** This is the default of `steadyState.within`. */
const USUAL_STEADY_MS = 60_000
/** Any chain has healed after this many block intervals, however slow it is. */
const HEAL_BLOCKS = 30

/** Describes one testnet of a candidate. The faults on the other testnets are marked as `elsewhere`. */
interface PlannedChain extends Pick<CheckedCandidate, 'testnet' | 'faults'> {
  readonly storage: StoragePromises
  readonly warnings: readonly Warning[]
}

export interface PlannedCandidate extends CheckedCandidate {
  /** These are the documents with their defaults. */
  readonly documents: { readonly testnet: Testnet; readonly experiment: ChaosExperiment }
  readonly chains: readonly PlannedChain[]
  readonly storage: StoragePromises
  readonly warnings: readonly Warning[]
}

interface ExpandedChain {
  readonly facts: TestnetFacts
  readonly storage: StoragePromises
}

interface ExpandedCandidate extends ExpandedChain {
  readonly testnet: Testnet
  readonly others: readonly ExpandedChain[]
}

/** Expanded testnets are cached, because deriving their keys takes most of the time of a check. */
const expandedCache = new RecentMap<string, ExpandedCandidate | string>(MAX_KNOWN_TESTNETS)

const violationText = ([first]: readonly RuleViolation[]): string => required(first, 'the first violation').message

function expandCandidate(testnet: Testnet): ExpandedCandidate {
  const expanded = expand(testnet)
  const others = testnet.others?.map(expandCandidate) ?? []
  return {
    testnet,
    others,
    facts: testnetFacts(expanded, lacksOf(testnet, 'local'), () => '', 0),
    storage: storagePromises(testnet, expanded),
  }
}

/** Returns the testnet with its defaults and its nodes, or why it is not valid. */
export function expandWritten(written: WrittenTestnet): ExpandedCandidate | string {
  const key = JSON.stringify(written)
  const before = expandedCache.get(key)
  if (before) return before
  const checked = checkWritten(written)
  const expanded = 'value' in checked ? expandCandidate(checked.value) : violationText(checked.violations)
  expandedCache.set(key, expanded)
  return expanded
}

/** Checks each testnet, and the rules between them. Returns them with their defaults. */
export function checkWritten(written: WrittenTestnet): Varied<Testnet> {
  const checked = testnetsIn(written).map(each => checkPlain(testnetKind, each))
  const valid = checked.flatMap(each => ('value' in each ? each.value : []))
  const violations = [
    ...checked.flatMap(each => ('value' in each ? [] : each.violations)),
    // A testnet that the search has made smaller may lack a node that another testnet uses.
    ...valid.flatMap(each => checkAmong(each, valid)),
  ]
  return violations.length > 0 ? { violations } : { value: joinTestnets(valid) }
}

/**
 * Returns the abilities that the testnet lacks. A search does not ask a cluster about its net agents, so it relies on
 * them only if the Testnet demands them.
 */
function lacksInSearch(testnet: Testnet, world: WorldName): Lacks {
  const lacks = lacksOf(testnet, world)
  if (world === 'cluster' && !testnet.spec.chaos?.kernel)
    lacks.packets ??= { reason: 'the cluster may have no net agents', fix: 'write `chaos.kernel: true` in the Testnet' }
  return lacks
}

/** Returns the candidate with its faults and the warnings of its plan, or why it cannot run in this world. */
export function planCandidate(candidate: Candidate, settings: CommonSettings): PlannedCandidate | string {
  const expanded = expandWritten(candidate.testnet)
  if (typeof expanded === 'string') return expanded
  const { testnet, facts, storage } = expanded
  const checked = checkPlain(experimentKind, candidate.experiment)
  if ('violations' in checked) return violationText(checked.violations)
  const { value: experiment } = checked
  const chains: PlannedChain[] = []
  for (const [index, part] of experimentParts(experiment, testnet).entries()) {
    const chain = planChain(part, expanded.others[index - 1] ?? expanded, settings)
    if (typeof chain === 'string') return chain
    chains.push(chain)
  }
  const faults: CompiledFault[] = []
  for (const chain of chains)
    for (const [index, compiled] of chain.faults.entries()) if (!compiled.fault.elsewhere) faults[index] = compiled
  const warnings = chains.flatMap(chain => chain.warnings)
  return { candidate, testnet: facts, faults, chains, documents: { testnet, experiment }, storage, warnings }
}

/** Plans the experiment on one testnet of the candidate. A string is the reason why it cannot run there. */
function planChain(
  { testnet, experiment, others }: ExperimentPart,
  { facts: localFacts, storage }: ExpandedChain,
  { cluster, simulated }: CommonSettings,
): PlannedChain | string {
  const world = chosenWorld({ cluster, simulated })
  const facts = { ...localFacts, lacks: lacksInSearch(testnet, world) }
  const violations = [
    ...checkAgainst(experiment, facts.name, placements(testnet), others),
    ...checkSeriesAbility(experiment, facts.lacks),
  ]
  if (violations.length > 0) return violationText(violations)
  const written = experimentOn(experiment, testnet)
  // A drawn candidate gets its time limits only after this plan.
  const withinMs = Math.max(written.steadyState.withinMs, usualSteadyMs(facts))
  const values = { ...written, steadyState: { ...written.steadyState, withinMs } }
  const { ttl } = testnet.spec
  const { warnings } = planExperiment(values, facts, {
    ...surroundingsOf(testnet, facts, ttl === undefined || simulated ? undefined : milliseconds(ttl), 0),
    lacksOf: machineLacks(testnet, world),
  })
  const compiled = compile(values, facts.nodes)
  const fatal =
    warnings.find(warning => warning.fatal) ?? findGapObstacles({ experiment: values, compiled, testnet: facts })[0]
  if (fatal) return fatal.text
  return { testnet: facts, faults: compiled, storage, warnings }
}

/** Returns why one of the chains does not promise to survive its faults; undefined when all do. */
export const whyNotPromised = ({ chains }: PlannedCandidate): string | undefined =>
  chains
    .map(({ testnet, faults, storage }) =>
      whyBeyondFaultModel({ testnet, faults: faults.filter(({ fault }) => !fault.elsewhere) }, storage),
    )
    .find(Boolean)

/** Returns why a healthy network might not pass the candidate, or undefined if it must pass. */
export const whyNotExpectedToPass = (planned: PlannedCandidate): string | undefined =>
  whyNotPromised(planned) ?? planned.warnings[0]?.text

const longestStageMs = (faults: readonly CompiledFault[]): number =>
  Math.max(0, ...stagesOf(faults).map(stage => endOf(stage) - Math.min(...stage.map(({ fault }) => fault.atMs))))

/**
 * Returns the candidate with time limits within which a healthy network recovers from its faults. The user's own
 * limits, in `userSpec`, take precedence.
 */
export function withPromisedLimits(planned: PlannedCandidate, userSpec: Partial<WrittenExperiment['spec']>): Candidate {
  const { candidate, documents, faults, testnet: facts } = planned
  const stages = stagesOf(faults)
  // Faults of open length are left out here, because the run raises the limit once it has measured them.
  const fixed = faults.filter(({ fault }) => !hasOpenLength(fault))
  const neededMs = (changes: Partial<ChaosExperiment['spec']>): number => {
    const { spec } = documents.experiment
    const unlimited = { ...spec, heal: { ...spec.heal, within: undefined }, ...changes }
    return experimentOn({ ...documents.experiment, spec: unlimited }, documents.testnet).heal.withinMs
  }
  // Assume that a node was silent for the whole stage. It may not have reached its peers between the faults, and then
  // its backoff has grown all that time.
  const silence = { name: 'all', duration: tenthsText(longestStageMs(fixed)), pause: { stagger: '0s' } }
  const extraMs = Math.max(
    0,
    ...stages.map(stage =>
      stage.reduce(
        (sum, { fault: { action } }) => sum + (faultTypeOf(action).search?.extraHealMs?.(action, facts) ?? 0),
        0,
      ),
    ),
  )
  const healMs = Math.max(
    neededMs({}),
    neededMs({ faults: [silence] }),
    USUAL_HEAL_MS + Math.min(longestStageMs(faults), USUAL_HEAL_MS),
    HEAL_BLOCKS * longestIntervalMs(facts, USUAL_STEADY_MS),
  )
  const steadyMs = usualSteadyMs(facts)
  const roundUpToFiveSeconds = (ms: number, mostMs: number): string =>
    tenthsText(Math.min(mostMs, Math.ceil(ms / 5_000) * 5_000))
  const heal = {
    within: roundUpToFiveSeconds(healMs + extraMs, 7_200_000),
    ...(fixed.length < faults.length && userSpec.heal?.within === undefined && { mayGrow: true }),
    ...userSpec.heal,
    // Such a chain does not say for how long a validator may be away.
    ...(facts.validators === 'changing' &&
      !downtimeRuleOf(facts) && { validators: { leave: 'allowed' as const, ...userSpec.heal?.validators } }),
  }
  const steadyState = { within: roundUpToFiveSeconds(steadyMs, 3_600_000), ...userSpec.steadyState }
  const spec = { ...candidate.experiment.spec, ...(steadyMs > USUAL_STEADY_MS && { steadyState }), heal }
  return { ...candidate, experiment: { ...candidate.experiment, spec } }
}
