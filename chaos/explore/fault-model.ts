// Which faults a chain must survive, by its promises. A failure beyond these bounds is expected, so a search does not look there.

import { listed } from '../../foundation/listed.ts'
import type { TimeSpan } from '../model/connectivity.ts'
import { actsOnLinks, type CompiledFault, endOf, isLasting } from '../model/link-rules.ts'
import { isSafeWith, votingPower } from '../model/quorum.ts'
import { stagesOf } from '../model/stages.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { plannedConnectivity, plannedSpan } from '../model/timeline.ts'
import { actsOnProcesses } from '../model/traits.ts'
import type { CheckedCandidate } from './candidate.ts'
import { searchKindOf } from './candidate.ts'

/** What the nodes promise beyond the description of their chain. */
export interface StoragePromises {
  /** Whether a node works again without a restart when its disk does. */
  readonly recoversFromFailedWrites: boolean
  /** Whether a node starts with a log that ends within a record. */
  readonly repairsTornLogs?: boolean
  /** Globs of the files whose damage a node repairs by itself. */
  readonly repairs: readonly string[]
  /** Whether a validator that has lost its data still never signs twice. */
  readonly signsSafelyAfterWipe: boolean
  /** Whether the protocol assumes that the clock of every node is at most a minute behind. */
  readonly boundsClockLag?: boolean
  /** Whether a chain whose validators change keeps one that is away, for however long. */
  readonly keepsAbsentValidators?: boolean
  /** Whether a validator that alone has the quorum makes blocks without any peer. */
  readonly startsAlone?: boolean
  /** The nodes serve snapshots, whose files they do not sync. */
  readonly needsPower?: boolean
  /** Where some nodes lack old blocks: those from which any other can catch up. */
  readonly keepers?: readonly string[] | undefined
  /** Whether the others delete blocks, which a keeper that falls behind may need. */
  readonly prunesBlocks?: boolean
  /** Whether a node joins by a state sync, which it gives up when no peer answers. */
  readonly joinsBySnapshot?: boolean
  /** So many nodes that have lost their data and reach only each other wait so long for the rest, before they begin another chain. */
  readonly waitTogether?: { readonly nodes: number; readonly ms: number }
}

/** Block intervals without another fault before a wipe, in which the chain moves on, and without a fault of links after it. */
const BEFORE_WIPE_BLOCKS = 4
const AFTER_WIPE_BLOCKS = 10
/** A node that prunes keeps at least so many blocks. */
const KEPT_BLOCKS = 20
const MINUTE_MS = 60_000

/** Whether its clocks are off by more than a run can wait for: over a minute, and 30 block intervals. */
export const isFarOff = ({ traits }: CompiledFault, { blockIntervalMs }: TestnetFacts): boolean =>
  Math.abs(traits.clockOffsetMs ?? 0) > Math.max(MINUTE_MS, 30 * blockIntervalMs)

/** Whether the other validators have the quorum without these nodes. */
export function canSpare(names: Iterable<string>, testnet: TestnetFacts): boolean {
  return votingPower(new Set(testnet.nodes.map(({ name }) => name)).difference(new Set(names)), testnet).hasQuorum
}

/** Returns why the chain does not have to survive the faults; undefined when it does. */
export function whyBeyondFaultModel(
  { testnet, faults }: Pick<CheckedCandidate, 'testnet' | 'faults'>,
  storage: StoragePromises,
): string | undefined {
  // The network heals between two stages. But a chain may remove a validator that has signed twice for good.
  const gone = new Set<string>()
  for (const stage of stagesOf(faults)) {
    const why = whyBeyond(stage, gone, testnet, storage)
    if (why) return why
    for (const { traits, selected } of stage)
      if (traits.signsTwice && testnet.validators === 'changing') for (const name of selected) gone.add(name)
  }
  return undefined
}

function whyBeyond(
  faults: readonly CompiledFault[],
  gone: ReadonlySet<string>,
  testnet: TestnetFacts,
  storage: StoragePromises,
): string | undefined {
  const faulty = gone.union(new Set(faults.flatMap(fault => (makesFaulty(fault, testnet) ? [...fault.selected] : []))))
  if (testnet.finality !== 'none' && !isSafeWith(new Set(), testnet))
    return 'with a quorum of a half or less, any delay may let two sides finalize different blocks'
  if (storage.repairs.length === 0 && faults.some(({ traits }) => traits.damagesFiles))
    return 'the clients do not promise to start with damaged files'
  const lack = whyBlocksMayLack(faults, testnet, storage)
  if (lack) return lack
  if (isLossBehindCut(faults, testnet, storage)) return undefined
  if (!canSpare(faulty, testnet)) return whyNotSpared(faulty, faults, testnet)
  const forgets = ({ traits: { wipesData = false }, selected }: CompiledFault): boolean =>
    wipesData && !storage.signsSafelyAfterWipe && testnet.finality !== 'none' && hasValidator(selected, testnet)
  const { isMajority } = testnet.quorum
  if (isMajority && faults.some(({ traits }) => traits.signsTwice))
    return 'a chain whose quorum is a majority survives crashes, but no validator that signs twice'
  // There the others keep all that was final while a validator without its data catches up.
  if (!isMajority && faults.some(fault => fault.traits.signsTwice || forgets(fault)) && !isSafeWith(faulty, testnet))
    return `a third of the weight or more could sign twice${testnet.finality === 'reported' ? '; a chain without final blocks can say `promises.finality: none`' : ''}`
  for (const compiled of faults) {
    const { traits } = compiled
    const others = faults.filter(other => other !== compiled)
    // The earliest start of a fault that waits for this one is its very end, which is no overlap.
    const mayOverlap = (other: CompiledFault): boolean =>
      other.fault.when?.after?.fault !== compiled.fault.name && overlap(plannedSpan(other), plannedSpan(compiled))
    if (traits.standsAlone && others.some(mayOverlap))
      return `\`${searchKindOf(compiled)}\` must not overlap with another fault`
    if (isFarOff(compiled, testnet) && traits.clockOffsetMs! > 0 && !['turns', 'leader'].includes(testnet.blocks))
      return 'where the time decides who makes a block, a validator may have to wait for a time at which it has signed'
    if (storage.boundsClockLag && (traits.clockOffsetMs ?? 0) < -MINUTE_MS)
      return 'the protocol assumes that no clock is more than a minute behind'
    if (isFarOff(compiled, testnet) && others.some(other => mayStartIn(other, compiled)))
      return 'a node may refuse to start, or wait for its genesis, while its clock is far off'
    if (forgets(compiled) && others.some(other => isNearWipe(other, compiled, testnet)))
      return 'a validator without its data may sign twice, unless the chain moves on and it can catch up'
    if (
      traits.failsWrites &&
      !storage.recoversFromFailedWrites &&
      !others.some(other => restartsAfter(other, compiled))
    )
      return 'a client may give up after a failed write, so a restart must follow'
  }
  return whyNotStoppedForGood(faults.filter(isLasting), testnet, storage)
}

/** Returns why a node of a testnet with snapshots or pruning might not get what it needs to catch up. */
function whyBlocksMayLack(
  faults: readonly CompiledFault[],
  testnet: TestnetFacts,
  storage: StoragePromises,
): string | undefined {
  const { keepers } = storage
  if (storage.needsPower && faults.some(({ traits }) => traits.dropsUnsyncedWrites))
    return 'the nodes do not sync the files of the snapshots that they serve'
  const stopped = new Set(faults.flatMap(({ traits, selected }) => (actsOnProcesses(traits) ? [...selected] : [])))
  if (storage.joinsBySnapshot && testnet.nodes.every(({ name, joins }) => joins || stopped.has(name)))
    return 'a node that joins may give up its state sync while no peer answers'
  if (!keepers) return undefined
  const wiped = new Set(faults.flatMap(({ traits, selected }) => (traits.wipesData ? [...selected] : [])))
  if (wiped.size > 0 && keepers.every(name => wiped.has(name)))
    return 'no peer of a wiped node is sure to have the blocks that it needs'
  if (faults.some(({ traits }) => traits.signsTwice))
    return 'a node that lacks old blocks cannot check a proof of double signing in them'
  const lengthMs = endOf(faults) - Math.min(...faults.map(fault => plannedSpan(fault).from))
  const mayFallBehind = (name: string): boolean => faults.some(fault => actsOnLinks(fault) || fault.selected.has(name))
  return storage.prunesBlocks && lengthMs > KEPT_BLOCKS * testnet.blockIntervalMs && keepers.every(mayFallBehind)
    ? 'all nodes that keep old blocks might fall further behind than the others keep them'
    : undefined
}

function whyNotSpared(faulty: ReadonlySet<string>, faults: readonly CompiledFault[], testnet: TestnetFacts): string {
  if (testnet.survivesCrash === 'nothing' && faults.some(({ traits }) => traits.endsProcess))
    return 'its nodes may lose their blocks when they stop (`promises.survivesCrash: nothing`), and too few would keep running'
  const lack = testnet.finality === 'none' ? 'have too little of the weight' : 'not have the quorum'
  return `the other validators would ${lack} without ${listed([...faulty])}`
}

/** Whether a few nodes lose their data and are cut off together, nothing else happens, and they promise to wait for the others. */
function isLossBehindCut(
  faults: readonly CompiledFault[],
  testnet: TestnetFacts,
  { waitTogether }: StoragePromises,
): boolean {
  const [loss, cut, third] = faults
  if (!waitTogether || !loss || !cut || third || faults.some(isLasting)) return false
  return (
    Boolean(loss.traits.wipesData || loss.traits.damagesFiles) &&
    Boolean(cut.traits.isolates) &&
    !cut.traits.standsAlone &&
    cut.fault.atMs >= loss.fault.atMs &&
    cut.selected.symmetricDifference(loss.selected).size === 0 &&
    loss.selected.size <= waitTogether.nodes &&
    plannedSpan(cut).to - loss.fault.atMs <= waitTogether.ms / 2 &&
    votingPower(loss.selected, testnet).weight <= 1 / 2
  )
}

/** Whether its targets may break the protocol's assumptions about correct nodes: they forget, sign twice, or have a wrong time. */
function makesFaulty(compiled: CompiledFault, { survivesCrash }: TestnetFacts): boolean {
  const { traits } = compiled
  const forgets =
    traits.failsWrites || traits.wipesData || traits.damagesFiles || (survivesCrash === 'nothing' && traits.endsProcess)
  return isLasting(compiled) || Boolean(forgets || traits.signsTwice || traits.clockOffsetMs)
}

const hasValidator = (names: ReadonlySet<string>, { nodes }: TestnetFacts): boolean =>
  nodes.some(({ name, weight }) => weight > 0 && names.has(name))

const overlap = (a: TimeSpan, b: TimeSpan): boolean => a.from <= b.to && b.from <= a.to

function isNearWipe(other: CompiledFault, wipe: CompiledFault, { blockIntervalMs }: TestnetFacts): boolean {
  const { from, to } = plannedSpan(wipe)
  const afterMs = actsOnLinks(other) ? AFTER_WIPE_BLOCKS * blockIntervalMs : 0
  return overlap(plannedSpan(other), { from: from - BEFORE_WIPE_BLOCKS * blockIntervalMs, to: to + afterMs })
}

/** The plan is not exact, so any start of its nodes in the same stage counts. */
const mayStartIn = (restart: CompiledFault, skew: CompiledFault): boolean =>
  Boolean(restart.traits.endsProcess || restart.traits.signsTwice) &&
  (restart.isTentative || !restart.selected.isDisjointFrom(skew.selected))

const restartsAfter = (restart: CompiledFault, failure: CompiledFault): boolean =>
  Boolean(restart.traits.endsProcess) &&
  !restart.isTentative &&
  plannedSpan(restart).from >= plannedSpan(failure).to &&
  failure.selected.isSubsetOf(restart.selected)

function whyNotStoppedForGood(
  lasting: readonly CompiledFault[],
  testnet: TestnetFacts,
  { keepsAbsentValidators, startsAlone }: StoragePromises,
): string | undefined {
  if (lasting.length === 0) return undefined
  if (testnet.blocks === 'unknown' || (testnet.validators === 'changing' && !keepsAbsentValidators))
    return 'the chain does not promise to go on as before without one of its validators'
  const isDown = (name: string): boolean => lasting.some(({ selected }) => selected.has(name))
  if (testnet.nodes.some(({ name, role }) => role === 'bootstrap' && isDown(name)))
    return 'a node may need a bootstrap node to find its peers again'
  if (!startsAlone && testnet.nodes.filter(({ name, joins }) => !joins && !isDown(name)).length < 2)
    return 'a node may wait for a peer before it makes blocks'
  const sides = plannedConnectivity(testnet.nodes, lasting).at(Number.MAX_SAFE_INTEGER).sides()
  return sides.length > 1 ? 'the nodes that keep running could not reach each other' : undefined
}
