// The history of a run is its record, turned once into the form that every check needs. It contains no judgement.
// nodes/timeline.ts adds what happened to each node. A *round* is one sample of every node, except in "a round of a
// soak test", which is a whole run. Times are in milliseconds on the runner's clock.

import { shutdownOf } from '../../api/observing/node-exit.ts'
import type { NodeEventKind } from '../../api/observing/observation.ts'
import { required } from '../../foundation/required.ts'
import type { FaultWindow, Interruption, PhaseName, RunRecord } from '../journal/record.ts'
import { blocksAbove, chainOf, checkpointBlocks, highestHead, withoutNodes } from '../model/chain/convergence.ts'
import { Connectivity, type TimeSpan } from '../model/network/connectivity.ts'
import { actsOnLinks, type CompiledFault, isLasting, staggerOf } from '../model/network/link-rules.ts'
import { LEASE_MS } from '../model/run-length.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'
import type { ActionValues } from '../model/values.ts'
import { type BlockHistory, lastChain } from './chain/blocks.ts'
import type { ValidatorEra } from './chain/validator-eras.ts'
import { termsOf, type ValidatorTerms, validatorsAt } from './chain/validator-sets.ts'
import { CLOCK_MS, POLL_MS } from './constants.ts'
import { hasWaitedInVain } from './in-vain.ts'
import { type Halt, haltsOf } from './nodes/halts.ts'
import { beganInRecord, interruptionStops, readInterruptions } from './nodes/interruptions.ts'
import type { LaunchWait } from './nodes/launches.ts'
import { findLaunches } from './nodes/launches.ts'
import type { Newcomer } from './nodes/newcomers.ts'
import { type ProcessStop, stopsOf } from './nodes/stops.ts'
import { Observations, type ObservedPart } from './observations.ts'
import { type EventOf, highestFinalized, type RunRound } from './rounds.ts'

/** A fault that was injected, with the time in which it was in force. */
export interface Window<Action = ActionValues> {
  readonly compiled: CompiledFault<Action>
  readonly record: FaultWindow
  /** The time in which the fault was in force at every target; a staggered fault counts from its first turn. */
  readonly from: number
  readonly to: number
  /** When the last target no longer had the fault. */
  readonly gone: number
}

/** When the chain can begin to heal, and when it must have done so. */
interface Recovery {
  readonly from: number
  readonly deadline: number
}

export interface RunHistory {
  readonly record: RunRecord
  /** The part of the history that is built from samples and events. A history that extends an earlier one shares it. */
  readonly observations: ObservedPart
  /** The nodes, with the weights that they have at the end. */
  readonly nodes: readonly RunNode[]
  readonly names: readonly string[]
  /** The nodes that receive blocks and count votes, which are all except the light nodes. */
  readonly full: readonly string[]
  /** Nodes that should answer at the end. Nodes that join later are included once they have caught up. */
  readonly expected: readonly string[]
  /** Nodes that a fault keeps down until the end, and those that halted for an upgrade and never got it. */
  readonly stopped: ReadonlySet<string>
  /** Nodes that join later, by name, with their progress at the end. */
  readonly newcomers: ReadonlyMap<string, Newcomer>
  /** The validator sets that nodes reported, by height; empty when they reported none. */
  readonly eras: readonly ValidatorEra[]
  /** Which validator set had to sign the next block at each time. Read it through chain/validator-sets.ts. */
  readonly terms: ValidatorTerms
  /** What the platform and people did to nodes and services. */
  readonly interruptions: readonly Interruption[]
  /** When Trellis was starting clients after faults. */
  readonly launches: readonly LaunchWait[]
  /** All faults by name, injected or not. */
  readonly compiled: ReadonlyMap<string, CompiledFault>
  /** Faults that were injected at all their targets, and ended or last until the end. */
  readonly windows: readonly Window[]
  /** What faults and the platform did to the processes of all nodes. */
  readonly stops: readonly ProcessStop[]
  readonly halts: readonly Halt[]
  /**
   * The time from the start of the first fault to the start of the heal, or null if no fault was injected. A run that
   * only observes has an empty span.
   */
  readonly faults: TimeSpan | null
  /** When the steady state began, when injecting began, when the nodes were last seen, and when the record ends. */
  readonly began: number
  readonly injecting: number
  readonly lastRoundAt: number
  readonly ended: number
  /**
   * The time from which the reports of nodes count for this run. That is its beginning, or in a soak test the end of
   * the previous round.
   */
  readonly countsFrom: number
  /** When `heal.within` is over. */
  readonly deadline: number
  /**
   * When the disturbances ended, and when `heal.within` is over after that. Ordinary transactions may go on, but they
   * give the chain no more time. Checks that compare with the baseline or wait for a drained mempool need the load to
   * be over, so they use `faults`.
   */
  readonly calm: Recovery
  /** The rounds of samples. A node that joins later is left out until it has caught up for the first time. */
  readonly rounds: readonly RunRound[]
  /** The rounds of the steady state, before the first fault. */
  readonly before: readonly RunRound[]
  /** The rounds after the last fault, without the nodes that a fault keeps down until the end. */
  readonly after: readonly RunRound[]
  readonly connectivity: Connectivity
  readonly blocks: BlockHistory
  /** The hashes of the chain that ends in the highest head of the last answers, by height, highest first. */
  readonly finalChain: ReadonlyMap<number, string>
  /** The number of blocks by which finality usually advances in one step. */
  readonly checkpointBlocks: number
  /** Counts the blocks above one height and up to another. Heights that the final chain skips do not count. */
  blocksBetween(low: number, high: number): number
  events<K extends NodeEventKind>(kind: K): readonly { node: string; event: EventOf<K> }[]
  /** Returns the node with this name or peer id. */
  nodeOf(peer: string): RunNode | undefined
}

/**
 * Builds the history of a record.
 * @param all The compiled faults of the experiment, injected or not.
 * @param side If given, only the samples of these nodes are read, and the other nodes count as stopped.
 * @param known The observations that have already been read from this record, so that they are not read again.
 */
export function historyUnder(
  all: readonly CompiledFault[],
  recorded: RunRecord,
  side?: ReadonlySet<string>,
  known?: ObservedPart,
): RunHistory {
  const samples = side ? recorded.samples.filter(({ node }) => side.has(node)) : recorded.samples
  const record = { ...recorded, samples }
  const observations = known ?? new Observations(record.testnet, record)
  const { rounds, newcomers: joining, blocks, eras } = observations.readAll()
  const terms = termsOf(record.testnet, eras, rounds)
  const weights = validatorsAt({ terms })
  const nodes = record.testnet.nodes.map(node => ({ ...node, weight: weights.get(node.name) ?? 0 }))
  const names = nodes.map(({ name }) => name)
  const byPeer = new Map(nodes.flatMap(node => [[node.name, node] as const, [node.peerId, node] as const]))
  const compiled = new Map(all.map(fault => [fault.fault.name, fault]))
  const newcomers = new Map(joining.byName)
  const enteredAt = (name: PhaseName): number | undefined => record.phases.find(({ phase }) => phase === name)?.at
  const began = enteredAt('steady-state') ?? rounds[0]?.at ?? 0
  const lastRoundAt = rounds.reduce((latest, { at }) => Math.max(latest, at), began)
  const ended = enteredAt('done') ?? record.cutOffAt ?? lastRoundAt
  const windows = windowsOf(record, compiled, ended)
  const injected = faultTime(record, windows, onlyObserves(record, all) ? enteredAt('inject') : undefined)
  // The baseline ends at the start of the injection phase, because the first targets have a fault before all have it.
  const injecting = enteredAt('inject') ?? injected?.from ?? Number.POSITIVE_INFINITY
  const { events } = observations
  const byFaults = stopsOf(record, compiled, ended)
  const interruptions = readInterruptions(record)
  const observed = interruptions.filter(each => names.includes(each.node) && beganInRecord(record, each))
  const stops = [...byFaults, ...interruptionStops(record, observed)]
  const launches = findLaunches(
    record,
    byFaults.filter(({ to }) => to < ended),
    events('start'),
  )
  const end = recoveryAfter(record, launches, injected?.to)
  const faults = injected && { ...injected, to: end.from }
  const calm = injected ? recoveryAfter(record, launches, endOfDisturbances(record, windows, injected)) : end
  const halts = haltsOf(record, [...compiled.values()])
  const stopped = new Set([
    ...neverUpgraded({ halts }),
    ...byFaults.flatMap(({ node, how, to }) => (how !== 'restart' && to >= ended ? node : [])),
    ...names.filter(name => side?.has(name) === false),
  ])
  const finalChain = lastChain(blocks, rounds)
  const counted = chainOf(
    '',
    [...finalChain].map(([height, hash]) => ({ hash, height })),
  )
  const blocksBetween = (low: number, high: number): number => blocksAbove(counted, low) - blocksAbove(counted, high)
  return {
    record,
    observations,
    nodes,
    names,
    full: nodes.filter(({ role }) => role !== 'light').map(({ name }) => name),
    expected: names.filter(name => !stopped.has(name) && joining.takesPart(name)),
    stopped,
    newcomers,
    eras,
    terms,
    interruptions,
    launches,
    compiled,
    windows,
    stops,
    halts,
    faults,
    began,
    countsFrom: record.previous?.endedAt ?? began,
    injecting,
    lastRoundAt,
    ended,
    deadline: end.deadline,
    calm,
    rounds,
    before: rounds.filter(({ at }) => at >= began && at <= injecting),
    after: faults ? rounds.filter(({ at }) => at >= faults.to).map(round => withoutNodes(stopped, round)) : [],
    connectivity: connectivityUnder({ nodes, newcomers, stops }, windows),
    blocks,
    finalChain,
    checkpointBlocks: usualCheckpointBlocks(record.testnet, { rounds, injecting, blocksBetween }),
    blocksBetween,
    events,
    nodeOf: peer => byPeer.get(peer),
  }
}

/**
 * Returns whether the run has no faults, or has waited for them in vain. Such a run is still judged: if a fault waits
 * for height 50 and the chain halts at 40, the halt must be found although no fault began. That does not apply to a run
 * with an upgrade, because its intended halt would look like a failure if Trellis has not recognized it.
 */
const onlyObserves = (record: RunRecord, all: readonly CompiledFault[]): boolean =>
  all.length === 0 || (hasWaitedInVain(record) && !all.some(({ traits }) => traits.halt))

/** Returns the nodes that halted for an upgrade and never got it. */
export const neverUpgraded = ({ halts }: Pick<RunHistory, 'halts'>): string[] =>
  halts.flatMap(({ node, to }) => (to === Infinity ? node : []))

/**
 * Returns which nodes could reach which at each time, under the network faults among `windows` and all stops. Within
 * `CLOCK_MS` of the start and the end of a stop, the node counts as running.
 */
export function connectivityUnder(
  { nodes, newcomers, stops }: Pick<RunHistory, 'nodes' | 'newcomers' | 'stops'>,
  windows: readonly Window[],
): Connectivity {
  const links = windows
    .filter(({ compiled }) => actsOnLinks(compiled))
    .flatMap(({ compiled, record, from, to, gone }) => [
      { fault: compiled, from, to },
      // A twin is a second node with a validator's key. Twins run from before their partition until after it, so the
      // fault is added again for that longer time, with an empty `grudge`, which cuts no link.
      ...(compiled.twinNodes
        ? [{ fault: { ...compiled, grudge: new Map() }, from: record.plannedStart, to: gone }]
        : []),
    ])
  const outages = stops
    .map(({ node, how, from, to }) => ({ node, isPause: how === 'pause', from: from + CLOCK_MS, to: to - CLOCK_MS }))
    .filter(({ from, to }) => from < to)
  return new Connectivity(nodes, links, [...outages, ...beforeJoining(nodes, newcomers)])
}

/**
 * Returns whether the journal stops while the fault was being injected, held or lifted. The fault may then have been in
 * force until the end.
 */
export const isCutOff = (record: RunRecord, { injectedAt, endedAt }: FaultWindow, fault: CompiledFault): boolean =>
  isCutOffInFaults(record) && (isLasting(fault) ? injectedAt : endedAt) === null

/** Returns whether the journal stops during the injection phase. */
export const isCutOffInFaults = ({ cutOffAt, phases }: RunRecord): boolean =>
  cutOffAt !== undefined && phases.at(-1)?.phase === 'inject'

/** Returns the faults that were injected and have ended or last until the end, and those in which the journal stops. */
function windowsOf(record: RunRecord, compiled: RunHistory['compiled'], ended: number): Window[] {
  return record.windows.flatMap((window): Window[] => {
    const fault = compiled.get(window.fault)
    if (!fault) return []
    const isWhole =
      window.injectedAt !== null && (isLasting(fault) || (window.liftedAt !== null && window.endedAt !== null))
    if (!isWhole && !isCutOff(record, window, fault)) return []
    // A fault that is staggered, or waits for each node's halt, hits its targets in turn and counts from the first.
    const turns = staggerOf(fault) > 0 || fault.fault.when?.halt ? (window.hits ?? []).map(({ at }) => at) : []
    const from = Math.min(window.injectedAt ?? window.plannedStart, ...turns)
    return [{ compiled: fault, record: window, from, to: window.liftedAt ?? ended, gone: window.endedAt ?? ended }]
  })
}

/**
 * Returns the time from the first fault to the end of the last. A fault that lasts until the end of the run counts
 * until all targets have it. A fault that hit only some targets counts until its planned end, or until the phase `heal`
 * if that is earlier. Without any fault, the result is an empty span at `withoutFaultsAt`, or else null.
 */
function faultTime(record: RunRecord, windows: readonly Window[], withoutFaultsAt?: number): TimeSpan | null {
  if (windows.length === 0) return withoutFaultsAt === undefined ? null : { from: withoutFaultsAt, to: withoutFaultsAt }
  const healingAt = record.phases.find(({ phase }) => phase === 'heal')?.at ?? Number.POSITIVE_INFINITY
  const ends = record.windows.map(recorded => {
    // More faults may have been due, so the network did not have to heal yet.
    if (isCutOffInFaults(record)) return required(record.cutOffAt, 'the time of the cut-off')
    const window = windows.find(({ record }) => record === recorded)
    if (!window) return Math.min(recorded.plannedEnd, healingAt)
    if (!isLasting(window.compiled)) return window.gone
    // `windowsOf` keeps a fault that was never injected only in a record that is cut off in its faults.
    return required(recorded.injectedAt, 'the injection of fault', recorded.fault)
  })
  // A restart is recorded only when the node has shut down, but the node is disturbed from the start of its shutdown.
  const shutdowns = (record.exits ?? []).filter(({ askedBy, tookMs }) => askedBy === 'experiment' && tookMs)
  const planned = Math.min(...windows.map(({ record }) => record.plannedStart))
  const begun = shutdowns.map(exit => shutdownOf(exit).from).filter(at => at >= planned)
  return { from: Math.min(...windows.map(({ from }) => from), ...begun), to: Math.max(...ends) }
}

/** Returns the end of the last fault that is not ordinary load, or the start of the load if there is no such fault. */
function endOfDisturbances(record: RunRecord, windows: readonly Window[], injected: TimeSpan): number {
  if (isCutOffInFaults(record)) return injected.to
  const loads = windows.filter(({ compiled }) => compiled.traits.isOrdinaryLoad)
  const others = record.windows.filter(window => loads.every(load => load.record !== window))
  return others.length === 0 ? injected.from : (faultTime({ ...record, windows: others }, windows) ?? injected).to
}

/** Returns when the chain could begin to heal from the faults that ended at `goneAt`, and its deadline for that. */
function recoveryAfter(record: RunRecord, launches: readonly LaunchWait[], goneAt = Infinity): Recovery {
  // A fault is over only when the programs of its targets run again.
  const launchedAt = launches.flatMap(({ from, to }) => (from <= goneAt && to < Infinity ? to : []))
  // Nor is it over for a chain that still waits for another one.
  const servedAt = (record.upstream?.waits ?? []).flatMap(({ from, to }) => (from <= goneAt ? to : []))
  const from = [...launchedAt, ...servedAt].reduce((a, b) => Math.max(a, b), goneAt)
  // A fault that could not be lifted ends with its lease.
  const leaseEnds = record.windows
    .filter(({ failures }) => failures.length > 0)
    .map(({ endedAt }) => Math.min(endedAt ?? Infinity, goneAt) + LEASE_MS)
  return { from, deadline: Math.max(from, ...leaseEnds) + record.experiment.heal.withinMs }
}

/**
 * Returns the number of blocks by which finality advances in one step. If the clients only report their final blocks
 * and the file promises no distance, the step is estimated as the largest distance between head and final block before
 * the faults.
 */
function usualCheckpointBlocks(
  testnet: TestnetFacts,
  { rounds, injecting, blocksBetween }: Pick<RunHistory, 'rounds' | 'injecting' | 'blocksBetween'>,
): number {
  if (testnet.finality !== 'reported' || testnet.finalityDistance !== undefined) return checkpointBlocks(testnet)
  const distancesIn = (sampled: readonly RunRound[]): number[] =>
    sampled.flatMap(({ digests }) =>
      [...digests.values()].flatMap(({ head, finalized }) =>
        finalized.height > 0 ? [blocksBetween(finalized.height, head.height)] : [],
      ),
    )
  const early = rounds.filter(({ at }) => at < injecting)
  const calm = distancesIn(early)
  // The run may have seen the first block become final. The height of the chain just before that is a distance too,
  // counted from the genesis.
  const beforeFirst = early[early.findIndex(round => highestFinalized([round]) > 0) - 1]
  if (beforeFirst) calm.push(blocksBetween(0, highestHead(beforeFirst)))
  // If nothing was final before the faults, the first distance of the whole run is used.
  const [first = 0] = calm.length > 0 ? [] : distancesIn(rounds)
  return calm.reduce((most, distance) => Math.max(most, distance), Math.max(1, first))
}

/**
 * Returns the times before the nodes that join later were running. The nodes of a group start together, so the first
 * one determines the time for all.
 */
function beforeJoining(
  nodes: readonly RunNode[],
  newcomers: ReadonlyMap<string, Newcomer>,
): (TimeSpan & { readonly node: string })[] {
  const started = new Map<string, number>()
  for (const { name, group } of nodes) {
    const { startedAt, answeredAt } = newcomers.get(name) ?? {}
    if (startedAt === undefined || answeredAt === undefined) continue
    started.set(group, Math.min(started.get(group) ?? Number.POSITIVE_INFINITY, startedAt, answeredAt))
  }
  return nodes.flatMap(({ name, group }) => {
    const newcomer = newcomers.get(name)
    if (!newcomer) return []
    const to =
      newcomer.answeredAt === undefined
        ? Number.POSITIVE_INFINITY
        : required(started.get(group), 'the start of group', group) - POLL_MS
    return [{ node: name, from: Number.NEGATIVE_INFINITY, to }]
  })
}
