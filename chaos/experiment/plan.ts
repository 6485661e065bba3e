// Predicts the run of an experiment: the nodes that each fault hits, the sides it leaves and which of them keep the
// quorum, and what would make the run inconclusive. Pure.

import { isOpen } from '../../api/control/link.ts'
import type { ValidatorChange } from '../../api/experiment/validator-changes.ts'
import { hasRotation, isFinalByVotes } from '../../api/testnet/promises.ts'
import { required } from '../../foundation/required.ts'
import { span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { compile } from '../faults/compile.ts'
import type { FaultOutlook, TestnetOutlook } from '../faults/fault-type.ts'
import { testnetLinkOf } from '../faults/network/link.ts'
import { plannedPayers } from '../faults/payers.ts'
import type { FaultKind } from '../faults/table.ts'
import { faultTypeOf } from '../faults/table.ts'
import { FAILS_BELOW } from '../history/constants.ts'
import { inFlightMs } from '../history/spans.ts'
import { votingPower } from '../model/chain/quorum.ts'
import type { RunObstacle } from '../model/intended-run.ts'
import { findLimit } from '../model/limits.ts'
import { describeLoad } from '../model/load.ts'
import type { Reachability } from '../model/network/connectivity.ts'
import {
  actsOnLinks,
  type CompiledFault,
  endOf,
  isLasting,
  linkUnder,
  staggerOf,
  stopsForGood,
} from '../model/network/link-rules.ts'
import { healLimitMs, observeMs, runLength, SAMPLE_MS } from '../model/run-length.ts'
import type { TargetPick } from '../model/select.ts'
import { matchingNodes } from '../model/select.ts'
import { withSoakMs } from '../model/soak.ts'
import { timeInStage } from '../model/stages.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { plannedConnectivity, plannedOutages, plannedSpan } from '../model/timeline.ts'
import { endsProcess, isMomentary, keepsNodesDown, stopsNodes } from '../model/traits.ts'
import { triggerText, watchedNodes, whyNeverBegins } from '../model/triggers.ts'
import { type Experiment, writtenName } from '../model/values.ts'
import { findDownTargets } from './already-down.ts'
import { findObstacles } from './obstacles.ts'
import { testnetAfter, testnetDuring } from './planned-testnet.ts'

export interface PlannedSide {
  readonly nodes: readonly string[]
  /**
   * This is the share of the testnet's weight, from 0 to 1, of the running validators that the side's first node can
   * hear.
   */
  readonly weight: number
  readonly hasQuorum: boolean
  /** Present if the side's quorum needs nodes whose CPU or disk has a fault, and which therefore may fail to vote. */
  readonly needsImpaired?: true
}

export interface PlannedFault {
  readonly name: string
  /** Present if the file does not have this fault, and Trellis has added it. */
  readonly isImplied?: true
  readonly kind: FaultKind
  /** `testnet` and `finality` are present when the run has several testnets. */
  readonly testnet?: string
  readonly finality?: TestnetFacts['finality']
  /** Present when the fault acts on the connections to this other testnet. */
  readonly linkTo?: string
  /**
   * Present when the fault changes the validator set. It then lasts until the set shows the change, whatever `toMs`
   * says.
   */
  readonly change?: ValidatorChange
  /** Present when the fault hits only this process of each target. */
  readonly process?: string
  /** The fault begins this many milliseconds after the injection starts. It is null if only the run can show that. */
  readonly fromMs: number | null
  /** This text tells the user what the fault waits for. */
  readonly when?: string
  /**
   * Present if the targets are picked when the fault begins. `targets` then lists the candidates, and `sides` is empty.
   */
  readonly pick?: TargetPick
  /** Present with `repeat`. The other fields describe the first repetition, but `toMs` is the end of the last. */
  readonly repeat?: { readonly times: number; readonly hasSameTargets: boolean }
  /** The fault ends at this time. Null means that it lasts until the end of the run. */
  readonly toMs: number | null
  readonly targets: readonly string[]
  /** These groups of nodes hear each other while this fault and the others of the same time are in force. */
  readonly sides: readonly PlannedSide[]
}

export interface Warning extends RunObstacle {
  /** The run would be inconclusive in any case. */
  readonly fatal: boolean
  /** The file, line and column of `path`. */
  readonly place?: string
}

export interface ExperimentPlan {
  readonly experiment: string
  readonly testnet: string
  readonly seed: string
  readonly finality: TestnetFacts['finality']
  readonly faults: readonly PlannedFault[]
  /** This text tells the user which transactions the run sends. */
  readonly workload: string
  /** These texts tell the user from which of their accounts the run spends. */
  readonly payers: readonly string[]
  /** This text describes the time limit of the heal. It is present only if Trellis raises that limit. */
  readonly heal?: string
  /** These lines tell the user what a soak test will do. */
  readonly soak?: readonly string[]
  readonly warnings: readonly Warning[]
  /** The whole run takes at most this long. */
  readonly longestMs: number
}

/** Predicts the run. `around` adds what is known about a testnet that is already running. */
export function planExperiment(
  experiment: Experiment,
  testnet: TestnetFacts,
  around: TestnetOutlook = {},
): ExperimentPlan {
  const compiled = compile(experiment, testnet.nodes)
  const { steadyMs, restMs } = runLength(experiment, compiled, testnet)
  const faults = compiled.map(fault => plannedFault(fault, compiled, testnetDuring(fault, compiled, testnet)))
  const obstacles = findObstacles({ experiment, compiled, testnet, lacksOf: around.lacksOf })
  const load = describeLoad(testnet, steadyMs + restMs)
  const longestMs = withSoakMs(experiment, steadyMs + restMs, testnet)
  return {
    experiment: experiment.name,
    testnet: testnet.name,
    seed: experiment.seed,
    finality: testnet.finality,
    faults: entriesPerWrittenFault(faults, compiled, testnet),
    workload: experiment.workload ? `your program${testnet.load.whyNoSending ? '' : `, and ${load}`}` : load,
    payers: plannedPayers(experiment.faults, testnet),
    ...describeRaisedHeal(experiment, testnet),
    warnings: withoutRepeats(compiled, [
      ...obstacles.map(obstacle => ({ fatal: true, ...obstacle })),
      ...compiled
        .filter(({ fault }) => !fault.elsewhere)
        .flatMap(fault => [
          ...startWarnings(fault, compiled, testnet),
          ...tooShortWarnings(fault, testnet),
          ...idleWarnings(fault, onSameClock(fault, compiled), testnet),
          ...lagWarnings(fault, experiment),
          // The warnings of a fault's module are about blocks and votes, which services do not have.
          ...(fault.isOnServices ? [] : moduleWarnings(fault, { ...around, testnet, all: compiled })),
        ]),
      ...finalityWarnings(experiment, faults, compiled, testnet),
      ...chanceWarnings(experiment, faults, testnet),
      ...endWarnings(experiment.soakMs ?? endOf(compiled), longestMs, around.endsInMs),
    ]),
    longestMs,
  }
}

/** Returns the plan's `heal` text if the testnet needs more time than `heal.within` allows, and otherwise no field. */
function describeRaisedHeal(experiment: Experiment, testnet: TestnetFacts): Pick<ExperimentPlan, 'heal'> {
  const { askedMs = Infinity } = experiment.heal
  const leastMs = healLimitMs(experiment, testnet, 0)
  const mostMs = healLimitMs(experiment, testnet)
  if (mostMs <= askedMs) return {}
  const range = leastMs < mostMs ? ` to ${span(mostMs)}, depending on how long the cut lasts` : ''
  return {
    heal: `within ${span(leastMs)}${range}; Trellis raises \`heal.within\` of ${span(askedMs)} for this testnet`,
  }
}

/** Predicts the times and targets of one fault, and the sides into which the network is split meanwhile. */
function plannedFault(fault: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): PlannedFault {
  const { from, to } = plannedSpan(fault)
  const { name, action } = fault.fault
  // The plan shows the sides in the middle of the fault, or right after its start if it has no end.
  const middle = Number.isFinite(to) ? (from + to) / 2 : from + 1
  const network = plannedConnectivity(testnet.nodes, onSameClock(fault, all)).at(middle)
  const overlapping = onSameClock(fault, all).filter(
    other => plannedSpan(other).from < to && plannedSpan(other).to > from,
  )
  const impaired = new Set(overlapping.flatMap(other => (other.traits.impairs === 'work' ? other.targets : [])))
  const heardBySide = (side: readonly string[]) => network.heardBy(required(side[0], 'the first node of a side'))
  const withTwins = (nodes: string[]): string[] => [
    ...nodes,
    ...[...(fault.twinNodes?.keys() ?? [])].filter(twin => heardBySide(nodes).has(twin)),
  ]
  const sideOf = (nodes: readonly string[]): PlannedSide => {
    const heard = heardBySide(nodes)
    const power = votingPower(heard, testnet)
    const needsImpaired = power.hasQuorum && !votingPower(heard.difference(impaired), testnet).hasQuorum
    return { nodes, ...power, ...(needsImpaired && { needsImpaired }) }
  }
  const testnetLink = testnetLinkOf(fault)
  return {
    name,
    kind: action.kind as FaultKind,
    ...(testnetLink && { linkTo: testnetLink.to }),
    ...(fault.traits.changesValidators && { change: fault.traits.changesValidators.change }),
    ...(fault.traits.oneProcess && { process: fault.traits.oneProcess.name }),
    fromMs: clocksOf(all).get(name) === START ? from : null,
    toMs: isLasting(fault) ? null : to,
    targets: fault.twinNodes ? [...fault.selected] : fault.targets,
    sides: network.sides().map(withTwins).map(sideOf),
  }
}

/** Returns one entry for each fault of the file, without what only the run can show. */
function entriesPerWrittenFault(
  planned: readonly PlannedFault[],
  compiled: readonly CompiledFault[],
  { nodes }: TestnetFacts,
): PlannedFault[] {
  return compiled.flatMap(({ fault }, index) => {
    const { number = 1, times = 1, hasSameTargets = true } = fault.repetition ?? {}
    if (number > 1) return []
    const { pick } = fault.select
    const matching = pick === 'event-node' ? watchedNodes(fault, nodes) : matchingNodes(nodes, fault.select)
    // Only a validator can be the next proposer, have the most weight, or sign. Any node can have another event.
    const candidates = matching.filter(
      node => node.validator || (pick === 'event-node' && fault.when?.event !== 'signed'),
    )
    return {
      ...required(planned[index], 'planned fault', fault.name),
      name: writtenName(fault),
      toMs: required(planned[index + times - 1], 'the last repetition of', fault.name).toMs,
      ...((fault.when || fault.stage) && { when: triggerText(fault, nodes) }),
      ...(fault.isImplied && { isImplied: true }),
      ...(pick && { pick, targets: candidates.map(({ name }) => name), sides: [] }),
      ...(fault.repetition && { repeat: { times, hasSameTargets } }),
    }
  })
}

/** The plan shows at most this many different warnings for the repetitions of one fault, unless they are fatal. */
const MAX_REPEATED_WARNINGS = 3

/** Attributes the warnings of repetitions to the fault as it is named in the file, and drops the duplicates. */
function withoutRepeats(compiled: readonly CompiledFault[], warnings: readonly Warning[]): Warning[] {
  const kept: Warning[] = []
  for (const warning of warnings) {
    const fault = compiled.find(each => each.fault.name === warning.fault)?.fault.repetition?.of
    const own = kept.filter(other => fault !== undefined && other.fault === fault)
    if (own.every(({ text }) => text !== warning.text) && (warning.fatal || own.length < MAX_REPEATED_WARNINGS))
      kept.push(fault === undefined ? warning : { ...warning, fault })
  }
  return kept
}

const START = 'start'

const knownClocks = new WeakMap<readonly CompiledFault[], Map<string, string>>()

/**
 * Returns the clock of each fault, by the fault's name. A clock is a label for the moment from which the planned times
 * count, such as `start` or `height 20`. Times on different clocks cannot be compared, because only the run shows when
 * a height is reached or an event happens.
 */
function clocksOf(all: readonly CompiledFault[]): ReadonlyMap<string, string> {
  const clocks = knownClocks.getOrInsert(all, new Map())
  if (clocks.size > 0) return clocks
  const byName = new Map(all.map(compiled => [compiled.fault.name, compiled]))
  const clockOf = ({ fault }: CompiledFault): string =>
    clocks.getOrInsertComputed(fault.name, () => {
      const { after, height, boundary, event, halt } = fault.when ?? {}
      const before = after && byName.get(after.fault)
      // Only the run shows when such a fault begins, even relative to the fault that it waits for.
      const hasOwnClock =
        event || boundary || halt || fault.select.pick === 'next-proposer' || (before && (height || hasOpenEnd(before)))
      if (hasOwnClock) return `fault ${fault.name}`
      if (before) return clockOf(before)
      if (fault.stage) return `stage ${fault.stage.number} ${height}`
      return height ? `height ${height}` : START
    })
  all.forEach(clockOf)
  return clocks
}

/** Returns whether only the run can show when the fault is over. */
const hasOpenEnd = (fault: CompiledFault): boolean =>
  staggerOf(fault) > 0 || fault.traits.commands === 'beside-nodes' || fault.traits.changesValidators !== undefined

/** Returns the faults whose times can be compared with those of this fault, and whose targets are known. */
function onSameClock({ fault }: CompiledFault, all: readonly CompiledFault[]): CompiledFault[] {
  const clocks = clocksOf(all)
  return all.filter(other =>
    other.isTentative
      ? other.fault === fault
      : clocks.get(other.fault.name) === clocks.get(fault.name) || isBeforeForGood(other, fault.when?.height),
  )
}

/** Returns whether the fault lasts until the end of the run, and has certainly begun at this height. */
function isBeforeForGood(compiled: CompiledFault, height: number | undefined): boolean {
  const { when, atMs } = compiled.fault
  return isLasting(compiled) && height !== undefined && atMs === 0 && (!when || (when.height ?? Infinity) < height)
}

/** Warns if the fault waits for an event that is unlikely to happen, given the other faults. */
function startWarnings(compiled: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): Warning[] {
  const { fault } = compiled
  if (!fault.when?.event || whyNeverBegins(fault, testnet)) return []
  const watched = watchedNodes(fault, testnet.nodes).map(({ name }) => name)
  const others = all.filter(other => writtenName(other.fault) !== writtenName(fault))
  const warn = (text: string): Warning[] => [{ fatal: false, fault: fault.name, text }]
  const gone = others.filter(
    other => stopsForGood(other) && !other.isTentative && !other.fault.when && other.fault.atMs <= fault.atMs,
  )
  if (watched.every(node => gone.some(({ targets }) => targets.includes(node))))
    return warn(
      `it waits for an event at ${listed(watched)}, which another fault has stopped for good: wait at other nodes`,
    )
  const isRestarted = others.some(
    ({ traits, targets, isTentative }) =>
      endsProcess(traits) && (isTentative || targets.some(node => watched.includes(node))),
  )
  // Such a failpoint is reached only after a start, so another fault of the stage must restart a watched node while
  // this one is already waiting.
  if (fault.when.during === 'start' || fault.when.during === 'catch-up') {
    const isLater = ({ fault: other, traits, targets }: CompiledFault): boolean =>
      endsProcess(traits) &&
      targets.some(node => watched.includes(node)) &&
      other.stage?.number === fault.stage?.number &&
      other.name !== fault.when?.after?.fault &&
      (other.when !== undefined || timeInStage(other) > 0)
    const fix = 'add a `kill` or a `restart` with `at: 1s`'
    return others.some(isLater)
      ? []
      : warn(`it waits for the next start, and no later fault restarts these nodes: ${fix}`)
  }
  return fault.when.event !== 'restarted' || isRestarted
    ? []
    : warn('it waits for a restart, and no other fault restarts these nodes: add a `kill` or a `restart`')
}

const moduleWarnings = (compiled: CompiledFault, outlook: FaultOutlook): Warning[] =>
  (faultTypeOf(compiled.fault.action).warnings?.(compiled, outlook) ?? []).flatMap(text =>
    text ? { fatal: false, fault: compiled.fault.name, text } : [],
  )

/** A fault is visible in the figures only if the runner samples all nodes this many times during it. */
const FEWEST_ROUNDS = 4

function tooShortWarnings(fault: CompiledFault, { blockIntervalMs }: TestnetFacts): Warning[] {
  const { durationMs, name } = fault.fault
  // The supervisor reports a kill or a hold, however short it is.
  const isReported = fault.traits.process === 'kill' || faultTypeOf(fault.fault.action).keepsFailpoint
  if (durationMs === null || isMomentary(fault.traits) || isReported) return []
  // The samples show a stopped node directly. Any other fault shows only in the blocks, so it must last for three.
  const blocks = stopsNodes(fault.traits) ? 0 : 3 * blockIntervalMs
  const least = Math.max(FEWEST_ROUNDS * SAMPLE_MS, blocks)
  if (durationMs >= least) return []
  const why =
    blocks > FEWEST_ROUNDS * SAMPLE_MS
      ? `a block comes every ${span(blockIntervalMs)}`
      : `nodes are sampled every ${span(SAMPLE_MS)}`
  return [
    {
      fatal: false,
      fault: name,
      text: `${span(durationMs)} is too short to be observed, because ${why}: choose at least ${span(least)}`,
    },
  ]
}

/** Warns if the fault will have nothing to act on. `all` has the faults whose times can be compared with its own. */
function idleWarnings(fault: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): Warning[] {
  if (fault.isTentative) return []
  if (!actsOnLinks(fault)) return downWarnings(fault, all)
  return fault.isOnServices ? [] : unlinkedWarnings(fault, all, testnet)
}

/**
 * Warns if the fault acts only on links that a fixed topology does not have, or whose nodes are killed for the whole
 * time.
 */
function unlinkedWarnings(fault: CompiledFault, all: readonly CompiledFault[], { nodes }: TestnetFacts): Warning[] {
  const { from, to } = plannedSpan(fault)
  const killed = plannedOutages(all).filter(outage => !outage.isPause && outage.from <= from && to <= outage.to)
  const running = new Set(nodes.map(({ name }) => name)).difference(new Set(killed.map(({ node }) => node)))
  const isAimedAt = (a: string, b: string): boolean =>
    !isOpen(linkUnder(fault, a, b)) || !isOpen(linkUnder(fault, b, a))
  const hasLink = nodes.some(
    ({ name, peers = [...running] }) =>
      running.has(name) && peers.some(peer => running.has(peer) && isAimedAt(name, peer)),
  )
  const text = 'it acts on no link that running nodes have in this topology: choose other nodes or another time'
  return hasLink ? [] : [{ fatal: false, fault: fault.fault.name, text }]
}

/** Warns of targets that another fault may keep down at the time. If that is certain, it is an obstacle instead. */
const downWarnings = (fault: CompiledFault, all: readonly CompiledFault[]): Warning[] =>
  findDownTargets(fault, all)
    .filter(({ isCertain }) => !isCertain)
    .map(({ text }) => ({ fatal: false, fault: fault.fault.name, text }))

/**
 * Warns of a limit on `lag` during a fault that stops its targets. The limit applies to the targets, which then report
 * no height.
 */
function lagWarnings(compiled: CompiledFault, experiment: Experiment): Warning[] {
  const { name } = compiled.fault
  if (
    !findLimit(experiment, 'lag', writtenName(compiled.fault)) ||
    !keepsNodesDown(compiled.traits) ||
    staggerOf(compiled) > 0
  )
    return []
  const text = 'limit on lag: stopped nodes report no height; limit the lag of the others with `during: faults`'
  return [{ fatal: false, fault: name, text }]
}

/**
 * Warns if the experiment expects something of finality that the planned sides contradict, such as a stall while one
 * side keeps the quorum. It also warns of a fault that is too short to show whether finality advances.
 */
function finalityWarnings(
  experiment: Experiment,
  faults: readonly PlannedFault[],
  compiled: readonly CompiledFault[],
  testnet: TestnetFacts,
): Warning[] {
  const expected = (during: string) => findLimit(experiment, 'finality', during)?.is
  // `wanted` is the limit for the time of all faults together. Below, `own` is the limit for a single fault, and
  // `later` that for the recovery.
  const wanted = expected('faults')
  if (testnet.finality === 'none') return []
  const warnings: Warning[] = []
  const warn = (text: string, fault?: string): void => void warnings.push({ fatal: false, fault, text })
  const quorum = (fault: PlannedFault): boolean => fault.sides.some(({ hasQuorum }) => hasQuorum)
  if (isFinalByVotes(testnet.finality)) {
    for (const [index, fault] of faults.entries()) {
      const current = required(compiled[index], 'compiled fault', fault.name)
      if (current.fault.isImplied) continue
      const own = expected(writtenName(current.fault))
      if ((own ?? wanted) === 'stalls' && fault.sides.some(side => side.hasQuorum && !side.needsImpaired))
        warn('limit on finality: a side keeps the quorum, so it will continue to finalize', fault.name)
      // A limit for all faults can still be kept if the quorum returns during another fault that outlasts this one.
      const isStalled = wanted === 'advances' && !faults.some(other => mayOutlast(other, fault) && quorum(other))
      if ((isStalled || own === 'advances') && !everHasQuorum(current, compiled, testnet))
        warn('limit on finality: nothing can be finalized, because no side has the quorum', fault.name)
    }
    const divides = faults.find(({ sides }) => sides.filter(({ hasQuorum }) => hasQuorum).length > 1)
    if (divides && experiment.expect !== 'apart')
      warn(
        'several sides have the quorum and may finalize different blocks: set `expect: apart` if you expect that',
        divides.name,
      )
    if (!divides && experiment.expect === 'apart')
      warn(
        'expect: no fault leaves two sides with the quorum, so they will not stay apart: lower the quorum of the testnet',
      )
    const later = expected('recovery')
    const isWeak = !hasQuorumAtEnd(compiled, testnet)
    if (later === 'stalls' && !isWeak)
      warn('limit on finality: a side has the quorum after the faults, so it will finalize')
    if (later === 'advances' && isWeak)
      warn('limit on finality: nothing can be finalized after the faults, because no side has the quorum')
    if (later === undefined && isWeak && experiment.steadyState.finalizing)
      warn(
        'no side has the quorum at the end, so the run will fail: if you expect that, add the limit `{ figure: finality, during: recovery, is: stalls }`',
      )
  }
  const shortest = inFlightMs(testnet.blockIntervalMs) + 2 * SAMPLE_MS
  for (const fault of experiment.faults) {
    const { name, durationMs } = fault
    if ((expected(writtenName(fault)) ?? wanted) !== undefined && durationMs !== null && durationMs < shortest)
      warn(`finality cannot be judged within ${span(durationMs)}: choose at least ${span(shortest)}`, name)
  }
  return warnings
}

/** Returns whether any side has the quorum when only the faults that last until the end are left. */
function hasQuorumAtEnd(all: readonly CompiledFault[], testnet: TestnetFacts): boolean {
  return anySideHasQuorum(
    plannedConnectivity(testnet.nodes, all.filter(isLasting)).at(Number.MAX_SAFE_INTEGER),
    testnetAfter(testnet, all),
  )
}

/** Returns whether any side has the quorum at some time while the fault is in force. */
const everHasQuorum = (fault: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): boolean =>
  plannedConnectivity(testnet.nodes, onSameClock(fault, all))
    .between(plannedSpan(fault))
    .some(({ network }) => anySideHasQuorum(network, testnetDuring(fault, all, testnet)))

const anySideHasQuorum = (network: Reachability, testnet: TestnetFacts): boolean =>
  network
    .sides()
    .some(([first]) => votingPower(network.heardBy(required(first, 'the first node of a side')), testnet).hasQuorum)

/**
 * Warns of a lower limit on the block rate that cannot fail, because its phase is so short that chance explains even a
 * phase without any block.
 */
function chanceWarnings(experiment: Experiment, faults: readonly PlannedFault[], testnet: TestnetFacts): Warning[] {
  if (hasRotation(testnet)) return []
  const phases = [
    { fault: undefined, during: 'faults', ms: faults.length > 0 ? coveredMs(faults) : observeMs(experiment, testnet) },
    ...faults.map((fault, index) => ({
      fault: fault.name,
      during: writtenName(required(experiment.faults[index], 'fault', fault.name)),
      ms: coveredMs([fault]),
    })),
  ]
  return phases.flatMap(({ fault, during, ms }) => {
    const limit = findLimit(experiment, 'blockRate', during)
    // The rate is a share of the usual rate. Before the faults it is about 100 %, so a factor counts as a share too.
    const least = limit?.atLeast ?? limit?.atLeastTimes ?? 0
    // A lottery at the rate `least` makes no block in the time t with the probability exp(-least * t / interval). The
    // judge fails a run only if that is below `FAILS_BELOW`, which takes 14 block intervals at 100 %.
    const neededMs = (-Math.log(FAILS_BELOW) * testnet.blockIntervalMs) / least
    if (least === 0 || ms > neededMs) return []
    const text = `the limit on blockRate cannot fail in ${span(ms)}, because chance explains even no block at all: choose more than ${span(neededMs)}`
    return [{ fatal: false, fault, text }]
  })
}

/** Returns for how long at least one of the faults is in force; Infinity when that is not known in advance. */
function coveredMs(faults: readonly PlannedFault[]): number {
  let ms = 0
  let end = 0
  for (const { fromMs, toMs } of faults.toSorted((a, b) => (a.fromMs ?? 0) - (b.fromMs ?? 0))) {
    if (fromMs === null || toMs === null) return Infinity
    ms += Math.max(0, toMs - Math.max(fromMs, end))
    end = Math.max(end, toMs)
  }
  return ms
}

/** Returns whether `a` may be in force at the end of `b`, and beyond it. */
const mayOutlast = (a: PlannedFault, b: PlannedFault): boolean =>
  a.fromMs === null || b.fromMs === null || (b.toMs !== null && a.fromMs <= b.toMs && b.toMs < (a.toMs ?? Infinity))

/** Warns if the testnet's `ttl` removes it before the run may end. That is fatal if the faults alone take longer. */
function endWarnings(faultsMs: number, longestMs: number, endsInMs: number | undefined): Warning[] {
  if (endsInMs === undefined || endsInMs >= longestMs) return []
  const fatal = endsInMs <= faultsMs
  const needed = fatal ? `the faults alone last ${span(faultsMs)}` : `the run may take ${span(longestMs)}`
  const text = `the testnet is removed in ${span(Math.max(0, endsInMs))} by its ttl, but ${needed}: raise spec.ttl of the testnet`
  return [{ fatal, text }]
}
