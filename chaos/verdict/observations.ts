// The record in the form that findings need, built once. Contains no judgement.

import { hashKey } from '../../api/hash.ts'
import { type NodeEvent, type NodeEventKind, UNSEEN } from '../../api/observation.ts'
import { compile } from '../compile.ts'
import { Connectivity, type TimeSpan } from '../connectivity.ts'
import { blocksAbove, chainOf, checkpointBlocks, type NodeChain, withoutNodes } from '../convergence.ts'
import type { FaultAction } from '../faults/table.ts'
import { actsOnProcesses, keepsNodesDead, keepsNodesDown, losesData } from '../faults/traits.ts'
import { actsOnLinks, type CompiledFault, isLasting, staggerOf } from '../link-rules.ts'
import { type Newcomer, Newcomers } from '../newcomers.ts'
import type { FaultWindow, RunNode, RunRecord, StatusDigest, TestnetFacts } from '../record.ts'
import { type BlockHistory, blockHistory, lastChain } from './block-history.ts'
import { exitsIn, failStopSpans, impairedSpans, type NodeSpan } from './impairments.ts'
import type { EventOf, RunRound } from './rounds.ts'
import { startedAgain } from './rounds.ts'
import { withTrueTimes } from './skewed-blocks.ts'
import { type ValidatorEra, validatorEras } from './validator-sets.ts'

export type { RunRound }

export interface Window<Action = FaultAction> {
  readonly compiled: CompiledFault<Action>
  readonly record: FaultWindow
  /** The time in which the fault was in force at every target; a staggered fault counts from its first turn. */
  readonly from: number
  readonly to: number
  /** When the last target no longer had the fault. */
  readonly gone: number
}

export interface Observations {
  readonly record: RunRecord
  /** The nodes, with the weights that they have at the end. */
  readonly nodes: readonly RunNode[]
  /** The validator sets that nodes reported, by height; empty when the validators are fixed and stayed so. */
  readonly eras: readonly ValidatorEra[]
  /** Blocks by which finality usually advances in one step. */
  readonly checkpointBlocks: number
  readonly names: readonly string[]
  /** Nodes that receive blocks and count votes: all except light ones. */
  readonly full: readonly string[]
  /** All faults by name, injected or not. */
  readonly compiled: ReadonlyMap<string, CompiledFault>
  /** Faults that were injected at all their targets, and ended or last until the end. */
  readonly windows: readonly Window[]
  /** The rounds of samples. A node that joins later is left out until it has caught up for the first time. */
  readonly rounds: readonly RunRound[]
  /** Nodes that join later, by name, with their progress at the end. */
  readonly newcomers: ReadonlyMap<string, Newcomer>
  /** Start of the first fault, and start of the heal; null when no fault was injected. An experiment without faults has an empty span. */
  readonly faults: { readonly from: number; readonly to: number } | null
  /** Rounds of the steady state, before the first fault. */
  readonly before: readonly RunRound[]
  /** Rounds after the last fault, without the nodes that a fault keeps down until the end. */
  readonly after: readonly RunRound[]
  /** When the steady state began, when injecting began, and when the record ends. */
  readonly began: number
  readonly injecting: number
  readonly ended: number
  readonly connectivity: Connectivity
  readonly blocks: BlockHistory
  /** The hashes of the chain that ends in the highest head of the last answers, by height, highest first. */
  readonly finalChain: ReadonlyMap<number, string>
  /** Counts the blocks above one height and up to another. Heights that the final chain skips do not count. */
  blocksBetween(low: number, high: number): number
  /** True while a fault pauses or slows the node, and for the time after it in which the node reports that its timers were late. */
  isLateByFault(node: string, at: number): boolean
  /** Times in which a node may end or stop working, because its disk fails or its files are damaged. */
  readonly failStops: readonly NodeSpan[]
  /** Nodes that should answer at the end. Nodes that join later are included once they have caught up. */
  readonly expected: readonly string[]
  /** Nodes that a fault keeps down until the end. */
  readonly stopped: ReadonlySet<string>
  events<K extends NodeEventKind>(kind: K): readonly { node: string; event: EventOf<K> }[]
  /**
   * Blocks that nodes received from others in that time, without the old blocks that a node which joined later synchronised
   * first, and those with which a node was still catching up before the faults.
   */
  deliveries(from: number, to: number): readonly { node: string; event: EventOf<'block'> }[]
  /** Node by its name or peer id. */
  nodeOf(peer: string): RunNode | undefined
  /** True when events of the node may be missing in the time although no fault interrupted its process. */
  hasGap(node: string, from: number, to: number): boolean
}

/** A block with an id proves only one of the canaries that have it. An earlier one may have been lost before the last was sent. */
function withDistinctCanaries(record: RunRecord): RunRecord {
  const found = record.canaries.filter(({ id, fate }) => id !== null && (fate === 'included' || fate === 'doubled'))
  const byId = Map.groupBy(found, ({ id }) => hashKey(id!))
  const earlier = new Set(byId.values().flatMap(same => same.slice(0, -1)))
  if (earlier.size === 0) return record
  const doubt = 'a later canary has the same id'
  const canaries = record.canaries.map(canary =>
    earlier.has(canary) ? { ...canary, fate: 'unknown' as const, doubt, blocks: [] } : canary,
  )
  return { ...record, canaries }
}

export function observe(recorded: RunRecord): Observations {
  const record = withDistinctCanaries(recorded)
  const eras = validatorEras(record)
  const weights = eras.at(-1)?.weights
  const nodes = record.testnet.nodes.map(node => (weights ? { ...node, weight: weights.get(node.name) ?? 0 } : node))
  const names = nodes.map(({ name }) => name)
  const byPeer = new Map(nodes.flatMap(node => [[node.name, node] as const, [node.peerId, node] as const]))
  const compiled = new Map(
    compile(record.experiment, record.testnet.nodes, record.starts).map(fault => [fault.fault.name, fault]),
  )
  const joining = new Newcomers(nodes)
  const rounds = roundsOf(record, names).map(round => joining.next(round))
  const newcomers = joining.byName
  const began = record.phases.find(({ phase }) => phase === 'steady-state')?.at ?? rounds[0]?.at ?? 0
  const ended = record.phases.find(({ phase }) => phase === 'done')?.at ?? rounds.at(-1)?.at ?? began
  const windows = record.windows.flatMap((window): Window[] => {
    const fault = compiled.get(window.fault)
    if (!fault || window.injectedAt === null) return []
    // A fault that was not lifted is in force until the end of the record.
    const [to, gone] = [window.liftedAt ?? ended, window.endedAt ?? ended]
    if (!isLasting(fault) && (window.liftedAt === null || window.endedAt === null)) return []
    const turns = staggerOf(fault) > 0 ? (window.hits ?? []).map(({ at }) => at) : []
    return [{ compiled: fault, record: window, from: Math.min(window.injectedAt, ...turns), to, gone }]
  })
  const injectAt = record.phases.find(({ phase }) => phase === 'inject')?.at
  const faults = compiled.size === 0 && injectAt !== undefined ? { from: injectAt, to: injectAt } : faultTime(windows)
  // The baseline ends at the start of the injection phase, because the first targets have a fault before all have it.
  const injecting = injectAt ?? faults?.from ?? Number.POSITIVE_INFINITY
  const byKind = new Map<string, { node: string; event: NodeEvent }[]>()
  for (const entry of record.events) {
    const list = byKind.get(entry.event.kind)
    if (list) list.push(entry)
    else byKind.set(entry.event.kind, [entry])
  }
  const events = <K extends NodeEventKind>(kind: K) =>
    (byKind.get(kind) ?? []) as unknown as { node: string; event: EventOf<K> }[]
  byKind.set('block', withTrueTimes(events('block'), windows, rounds, nodes))
  const byFaults = interruptionsOf(record, compiled, ended)
  const down = byFaults.filter(({ isDown }) => isDown)
  const delayed = [...byFaults.filter(({ isPause }) => isPause), ...impairedSpans({ record, compiled })]
  const failStops = failStopSpans({ record, compiled })
  // Shortened, because the times are those of the supervisor's answers: near them the node may have been running.
  const surelyDown = down.map(outage => ({ ...outage, from: outage.from + EDGE_MS, to: outage.to - EDGE_MS }))
  const outages = [...surelyDown.filter(({ from, to }) => from < to), ...beforeJoining(nodes, newcomers)]
  const interruptions = [...byFaults, ...outages, ...failStops]
  const stopped = new Set(down.filter(({ to }) => to >= ended).map(({ node }) => node))
  const expected = names.filter(name => !stopped.has(name) && joining.takesPart(name))
  const blocks = blockHistory(events('block'), rounds, byPeer)
  const finalChain = lastChain(blocks, rounds)
  const counted = chainOf(
    '',
    [...finalChain].map(([height, hash]) => ({ hash, height })),
  )
  const blocksBetween = (low: number, high: number): number => blocksAbove(counted, low) - blocksAbove(counted, high)
  return {
    record,
    nodes,
    eras,
    checkpointBlocks: usualCheckpointBlocks(record.testnet, { rounds, injecting, blocksBetween }),
    names,
    compiled,
    windows,
    rounds,
    faults,
    began,
    injecting,
    ended,
    expected,
    stopped,
    newcomers,
    full: nodes.filter(({ role }) => role !== 'light').map(({ name }) => name),
    before: rounds.filter(({ at }) => at >= began && at <= injecting),
    after: faults ? rounds.filter(({ at }) => at >= faults.to).map(round => withoutNodes(stopped, round)) : [],
    connectivity: new Connectivity(
      nodes,
      windows
        .filter(({ compiled }) => actsOnLinks(compiled))
        .flatMap(({ compiled, record, from, to, gone }) => [
          { fault: compiled, from, to },
          // Twins sign and relay before and after their partition too.
          ...(compiled.twinNodes
            ? [{ fault: { ...compiled, grudge: new Map() }, from: record.plannedStart, to: gone }]
            : []),
        ]),
      outages,
    ),
    blocks,
    finalChain,
    blocksBetween,
    events,
    deliveries: (from, to) =>
      events('block').filter(({ node, event }) => {
        const { followsAt = Number.POSITIVE_INFINITY } = newcomers.get(node) ?? { followsAt: from }
        const isOld =
          (event.receivedAt ?? event.at) - event.delayMs < began - OLD_BLOCK_MS ||
          (event.from.startsWith('sync:') && event.at < injecting)
        return (
          event.from !== 'self' &&
          event.from !== UNSEEN &&
          !isOld &&
          event.at >= Math.max(from, followsAt) &&
          event.at < to
        )
      }),
    failStops,
    isLateByFault: (node, at) =>
      delayed.some(span => span.node === node && span.from <= at && at <= span.to + LATE_AFTER_FAULT_MS),
    nodeOf: peer => byPeer.get(peer),
    hasGap: (node, from, to) =>
      record.gaps.some(
        gap =>
          gap.node === node &&
          gap.from <= to &&
          from <= gap.to &&
          // A process that a fault ended reports nothing more; its successor starts a new stream, like a node that joins.
          !interruptions.some(
            other => other.node === node && other.from <= gap.to && gap.to <= other.to + REPORTING_AGAIN_MS,
          ),
      ),
  }
}

/** Where only the clients know their rules, the distance of finality before the faults stands for the step. */
function usualCheckpointBlocks(
  testnet: TestnetFacts,
  { rounds, injecting, blocksBetween }: Pick<Observations, 'rounds' | 'injecting' | 'blocksBetween'>,
): number {
  if (testnet.finality !== 'reported' || testnet.finalityDistance !== undefined) return checkpointBlocks(testnet)
  const distancesIn = (some: readonly RunRound[]): number[] =>
    some.flatMap(({ digests }) =>
      [...digests.values()].flatMap(({ head, finalized }) =>
        finalized.height > 0 ? [blocksBetween(finalized.height, head.height)] : [],
      ),
    )
  const calm = distancesIn(rounds.filter(({ at }) => at < injecting))
  const [first = 0] = calm.length > 0 ? [] : distancesIn(rounds)
  return calm.reduce((most, distance) => Math.max(most, distance), Math.max(1, first))
}

/** Returns the time from the first fault to the end of the last one; a fault that lasts until the end of the run counts until all targets have it. */
function faultTime(windows: readonly Window[]): TimeSpan | null {
  if (windows.length === 0) return null
  const ends = windows.map(({ compiled, record, gone }) => (isLasting(compiled) ? record.injectedAt! : gone))
  return { from: Math.min(...windows.map(({ from }) => from)), to: Math.max(...ends) }
}

/** A block that was made this long before the run is not on its way any more. */
const OLD_BLOCK_MS = 5_000
/** Longest time between an action and the supervisor's answer. */
const EDGE_MS = 250
/** Nodes report how late their timers were in the last five seconds (runtime/observe/lateness.ts), and answer within a second. */
const LATE_AFTER_FAULT_MS = 6_000
/** Longest time after the start of a process until it reports events again. */
const REPORTING_AGAIN_MS = 15_000

interface Interruption extends TimeSpan {
  readonly node: string
  /** False when the process was restarted at an unrecorded time. */
  readonly isDown: boolean
  /** It keeps its connections, and what it is sent waits for it. */
  readonly isPause: boolean
}

/** When faults ended or stopped the processes of nodes. */
function interruptionsOf(
  record: RunRecord,
  compiled: ReadonlyMap<string, CompiledFault>,
  ended: number,
): Interruption[] {
  return record.windows.flatMap(window => {
    const of = compiled.get(window.fault)
    if (!of || !actsOnProcesses(of.traits)) return []
    const { killsProcess, freezesProcess: isPause = false, changesBuild } = of.traits
    const isDown = keepsNodesDown(of.traits)
    const end = isLasting(of) ? Number.POSITIVE_INFINITY : ended
    return hitsOf(window).flatMap(({ node, at, until }) => {
      const back = killsProcess ? startedAgain(record, node, at) : undefined
      const to = Math.min(until ?? end, back ?? Number.POSITIVE_INFINITY)
      if (!changesBuild) return [{ node, from: at, to, isDown, isPause }]
      // The node runs in between.
      const times = until === null ? [at] : [at, until]
      return times.map(time => ({ node, from: time, to: time, isDown, isPause }))
    })
  })
}

function roundsOf({ samples, testnet }: RunRecord, names: readonly string[]): RunRound[] {
  const rounds = new Map<
    number,
    {
      round: number
      at: number
      views: RunRound['views'][number][]
      silent: string[]
      digests: Map<string, StatusDigest>
      answeredAt: Map<string, number>
      blockIntervalMs: number
    }
  >()
  const lists = new Map<string, Pick<NodeChain, 'recent' | 'heights'>>()
  for (const { round, at, node, status } of samples) {
    let entry = rounds.get(round)
    if (!entry) {
      const { blockIntervalMs } = testnet
      entry = { round, at, views: [], silent: [], digests: new Map(), answeredAt: new Map(), blockIntervalMs }
      rounds.set(round, entry)
    }
    entry.at = Math.max(entry.at, at)
    if (!status) continue
    // The sample that listed the blocks of this head may be missing.
    const listed = lists.get(node)
    const earlier = listed?.recent[0] === status.head.hash ? listed : { recent: [status.head.hash] }
    const list = status.recent ? { recent: status.recent, ...(status.heights && { heights: status.heights }) } : earlier
    lists.set(node, list)
    entry.digests.set(node, status)
    entry.answeredAt.set(node, at)
    entry.views.push({ name: node, height: status.head.height, ...list, seenAt: at })
  }
  // A node without a sample in a round counts as silent.
  for (const entry of rounds.values()) entry.silent.push(...names.filter(name => !entry.digests.has(name)))
  return [...rounds.values()].sort((a, b) => a.round - b.round)
}

/** A process runs for up to this time before the start that it reports; clocks may also differ. */
const STARTED_MS = 1_000

/** Times before nodes that join later were running. Nodes of a group start together, so the first one determines it for all. */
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
    const to = newcomer.answeredAt === undefined ? Number.POSITIVE_INFINITY : started.get(group)! - STARTED_MS
    return [{ node: name, from: Number.NEGATIVE_INFINITY, to }]
  })
}

/** A fault that ended a process, and let the next one start. */
export interface Replacement {
  readonly endedAt: number
  readonly startsAt: number
  /** Id of the process that it ended, where it is known. */
  readonly pid: number | null
}

/**
 * The processes of nodes that faults replaced, by node, including faults that took effect only in part. Empty for a node that a
 * fault keeps down until the end, and for one that may have started over within its process.
 */
export function replacementsOf({ record, compiled, failStops }: Observations): Map<string, Replacement[]> {
  const replacements = new Map<string, Replacement[]>(failStops.map(({ node }) => [node, []]))
  for (const { node, at } of exitsIn(failStops, record))
    replacements.get(node)!.push({ endedAt: at, startsAt: at, pid: null })
  for (const window of record.windows) {
    const traits = compiled.get(window.fault)?.traits
    if (!traits?.endsProcess) continue
    for (const { node, at, until, pid = null } of hitsOf(window)) {
      const startsAt = keepsNodesDead(traits) ? until : at
      const own = startsAt === null ? [] : [{ endedAt: at, startsAt, pid }]
      // At the end the node's own build starts again.
      if (traits.changesBuild && until !== null) own.push({ endedAt: until, startsAt: until, pid: null })
      replacements.set(node, [...(replacements.get(node) ?? []), ...own])
    }
  }
  return replacements
}

/**
 * Whether a fault ended, or allowed to end, the process that the node had at this time. A process can outlive the supervisor's answer, as in a pod that
 * is being deleted, so it counts as running until the next one has started.
 */
export const wasEndedSince = ({ record, compiled, failStops }: Observations, node: string, time: number): boolean =>
  failStops.some(span => span.node === node && span.to >= time) ||
  record.windows.some(window => {
    const traits = compiled.get(window.fault)?.traits
    if (!traits?.endsProcess) return false
    return hitsOf(window).some(hit => {
      if (hit.node !== node) return false
      const askedAt = traits.changesBuild ? (hit.until ?? hit.at) : hit.at
      return Math.max(askedAt, startedAgain(record, node, askedAt - STARTED_MS) ?? 0) >= time
    })
  })

/** Whether a fault may have deleted the node's data between these times: a wipe, damage, or the end of a pod without a volume. */
export const losesDataBetween = ({ record, compiled }: Observations, node: string, from: number, to: number): boolean =>
  record.windows.some(window => {
    if (!losesData(compiled.get(window.fault)?.traits ?? {})) return false
    return hitsOf(window).some(hit => hit.node === node && hit.at >= from - STARTED_MS && hit.at <= to + STARTED_MS)
  })

/** Returns the times of each target, or those of the whole window where it has none. */
function hitsOf({ hits, targets, injectedAt, liftedAt, endedAt }: FaultWindow): NonNullable<FaultWindow['hits']> {
  if (hits) return hits
  return injectedAt === null ? [] : targets.map(node => ({ node, at: injectedAt, until: endedAt ?? liftedAt }))
}
