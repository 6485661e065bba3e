// The fault model decides which faults a chain must survive, given its promises. A failure beyond these bounds is
// expected, so a search does not look there.

import { mayForgetBlocks } from '../../api/testnet/promises.ts'
import { listed } from '../../foundation/text/listed.ts'
import { testnetAfter } from '../experiment/planned-testnet.ts'
import type { StoragePromises } from '../faults/choices.ts'
import { faultTypeOf } from '../faults/table.ts'
import { onlySends } from '../faults/transactions/action.ts'
import { canSpare, isSafeWith, votingPower } from '../model/chain/quorum.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { actsOnLinks, type CompiledFault, disturbsForGood, endOf, isLasting } from '../model/network/link-rules.ts'
import { stagesOf } from '../model/stages.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { plannedConnectivity, plannedSpan } from '../model/timeline.ts'
import { actsOnProcesses, endsProcess, skewsClocks } from '../model/traits.ts'
import { watchedNodes } from '../model/triggers.ts'
import { isFailpoint } from '../model/values.ts'
import type { CheckedCandidate } from './candidate.ts'
import { searchKindOf } from './candidate.ts'
import { findJailedTarget, mayBeJailed } from './jailed.ts'

/**
 * Before a wipe, the chain must move on for `BEFORE_WIPE_BLOCKS` block intervals without another fault. After it, no
 * fault of links may come for `AFTER_WIPE_BLOCKS`.
 */
const BEFORE_WIPE_BLOCKS = 4
const AFTER_WIPE_BLOCKS = 10
/** A node that prunes keeps at least this many blocks. */
const KEPT_BLOCKS = 20

/** Returns why the chain does not have to survive the faults; undefined when it does. */
export function whyBeyondFaultModel(
  { testnet, faults }: Pick<CheckedCandidate, 'testnet' | 'faults'>,
  storage: StoragePromises,
): string | undefined {
  // The network heals between two stages, but a chain may permanently remove a validator that has signed twice.
  const gone = new Set<string>()
  let before = testnet
  // Two kinds of faults do not count: an upgrade that Trellis has added so that a wiped node can catch up, and a fault
  // that only sends transactions, which a chain must survive at any time.
  const stages = stagesOf(faults.filter(each => !each.fault.isImplied && !onlySends(each)))
  for (const [index, stage] of stages.entries()) {
    const absent = findJailedTarget(stages.slice(0, index + 1), testnet)
    if (absent)
      return `${absent} may be in jail by then, and the chain need not change a validator that is not in its set`
    // A chain that only jails validators still has a working set, so jailings count only in a stage that also makes
    // validators faulty. Those then have a larger share of the weight that is left.
    const hasFaulty = testnet.validators === 'changing' && stage.some(fault => makesFaulty(fault, testnet))
    const jailed = hasFaulty ? mayBeJailed(stages.slice(0, index + 1), testnet) : new Set<string>()
    // If the stage changes the validators, its other faults may hit the set before or after each change. The chain must
    // survive them with the set before, with each change alone, and with all changes.
    const changes = stage.filter(({ traits }) => traits.changesValidators)
    const after = testnetAfter(before, changes)
    const sets =
      changes.length > 0 ? [before, ...changes.map(change => testnetAfter(before, [change])), after] : [before]
    const why = sets
      .values()
      .map(each => whyStageIsBeyond(stage, gone.union(jailed), each, storage))
      .find(Boolean)
    if (why) return why
    before = after
    for (const { twinNodes, selected } of stage)
      if (twinNodes && testnet.validators === 'changing') for (const name of selected) gone.add(name)
  }
  return undefined
}

/**
 * Returns why the chain need not survive the faults of one stage, or undefined if it must. `gone` names the validators
 * that the chain may have removed or jailed by then.
 */
function whyStageIsBeyond(
  faults: readonly CompiledFault[],
  gone: ReadonlySet<string>,
  testnet: TestnetFacts,
  storage: StoragePromises,
): string | undefined {
  const faultyUnder = (among: readonly CompiledFault[]): Set<string> =>
    gone.union(new Set(among.flatMap(fault => (makesFaulty(fault, testnet) ? mayHit(fault, testnet) : []))))
  const faulty = faultyUnder(faults)
  if (testnet.finality !== 'none' && !isSafeWith(new Set(), testnet))
    return 'with a quorum of a half or less, any delay may let two sides finalize different blocks'
  for (const compiled of faults) {
    const others = faults.filter(other => other !== compiled)
    const why = faultTypeOf(compiled.fault.action).search?.whyNotSurvived?.(compiled, others, { ...storage, testnet })
    if (why) return why
  }
  const lack = whyBlocksMayLack(faults, testnet, storage)
  if (lack) return lack
  if (isLossBehindCut(faults, testnet, storage)) return undefined
  // Nodes that stay down and nodes with a wrong clock are not added up. A node that is down reports no time, and the
  // chain has to make progress only after all clocks are right again.
  for (const isLeftOut of [disturbsForGood, hasWrongClock]) {
    const counted = faultyUnder(faults.filter(fault => !isLeftOut(fault)))
    if (!canSpare(counted, testnet)) return whyNotSpared(counted, faults, testnet)
  }
  const forgets = ({ traits, selected }: CompiledFault): boolean =>
    traits.loses === 'chain' &&
    !storage.signsSafelyAfterWipe &&
    testnet.finality !== 'none' &&
    hasValidator(selected, testnet)
  const { isMajority } = testnet.quorum
  // A twin signs twice, and so may a validator that has lost its data, so the faulty weight must be small enough for
  // safety. A chain whose quorum is a majority, as with Raft, is exempt: its other nodes keep all that was final while
  // the validator catches up.
  if (!isMajority && faults.some(fault => fault.twinNodes || forgets(fault)) && !isSafeWith(faulty, testnet))
    return `a third of the weight or more could sign twice${testnet.finality === 'reported' ? '; a chain without final blocks can say `promises.finality: none`' : ''}`
  for (const compiled of faults) {
    const { traits } = compiled
    const others = faults.filter(other => other !== compiled)
    // A fault that waits for this one starts at its end at the earliest. The two spans then touch, but do not overlap.
    const mayOverlap = (other: CompiledFault): boolean =>
      other.fault.when?.after?.fault !== compiled.fault.name && overlap(possibleSpan(other), possibleSpan(compiled))
    if (traits.standsAlone && others.some(mayOverlap))
      return `\`${searchKindOf(compiled)}\` must not overlap with another fault`
    if (forgets(compiled) && others.some(other => isNearWipe(other, compiled, testnet)))
      return 'a validator without its data may sign twice, unless the chain moves on and it can catch up'
  }
  return whyNotStoppedForGood(faults.filter(disturbsForGood), testnet, storage)
}

/**
 * Returns why a node of a testnet with snapshots or pruning might not get what it needs to catch up. The *keepers* are
 * the nodes that have all old blocks.
 */
function whyBlocksMayLack(
  faults: readonly CompiledFault[],
  testnet: TestnetFacts,
  storage: StoragePromises,
): string | undefined {
  const { keepers } = storage
  const stopped = new Set(faults.flatMap(fault => (actsOnProcesses(fault.traits) ? mayHit(fault, testnet) : [])))
  if (storage.joinsBySnapshot && testnet.nodes.every(({ name, joins }) => joins || stopped.has(name)))
    return 'a node that joins may give up its state sync while no peer answers'
  if (!keepers) return undefined
  const wiped = new Set(faults.flatMap(({ traits, selected }) => (traits.loses === 'chain' ? [...selected] : [])))
  if (wiped.size > 0 && keepers.every(name => wiped.has(name)))
    return 'no peer of a wiped node is sure to have the blocks that it needs'
  const lengthMs = endOf(faults) - Math.min(...faults.map(fault => plannedSpan(fault).from))
  const mayFallBehind = (name: string): boolean =>
    faults.some(fault => actsOnLinks(fault) || mayHit(fault, testnet).includes(name))
  return storage.prunesBlocks && lengthMs > KEPT_BLOCKS * testnet.blockIntervalMs && keepers.every(mayFallBehind)
    ? 'all nodes that keep old blocks might fall further behind than the others keep them'
    : undefined
}

function whyNotSpared(faulty: ReadonlySet<string>, faults: readonly CompiledFault[], testnet: TestnetFacts): string {
  if (mayForgetBlocks(testnet) && faults.some(({ traits }) => endsProcess(traits)))
    return `its nodes may lose their blocks when they stop (\`promises.survivesCrash: ${testnet.survivesCrash}\`), and too few would keep running`
  const lack = testnet.finality === 'none' ? 'have too little of the weight' : 'not have the quorum'
  return `the other validators would ${lack} without ${listed([...faulty])}`
}

/**
 * Returns whether the stage has exactly two faults: some nodes lose their data, and the same nodes are cut off
 * together. Such nodes might begin a new chain among themselves. But a client with `waitTogether` promises to wait for
 * the others first, so it must survive this if the nodes are few, and the cut ends within half of that wait.
 */
function isLossBehindCut(
  faults: readonly CompiledFault[],
  testnet: TestnetFacts,
  { waitTogether }: StoragePromises,
): boolean {
  const [loss, cut, third] = faults
  if (!waitTogether || !loss || !cut || third || faults.some(isLasting)) return false
  return (
    (loss.traits.loses === 'chain' || loss.traits.loses === 'integrity') &&
    Boolean(cut.traits.isolates) &&
    !cut.traits.standsAlone &&
    cut.fault.atMs >= loss.fault.atMs &&
    cut.selected.symmetricDifference(loss.selected).size === 0 &&
    loss.selected.size <= waitTogether.nodes &&
    plannedSpan(cut).to - loss.fault.atMs <= waitTogether.ms / 2 &&
    votingPower(loss.selected, testnet).weight <= 1 / 2
  )
}

/**
 * Returns whether the fault's targets may break the protocol's assumptions about correct nodes, because they forget,
 * sign twice, or have a wrong time.
 */
function makesFaulty(compiled: CompiledFault, testnet: TestnetFacts): boolean {
  const { traits } = compiled
  const forgets =
    traits.loses === 'failed-writes' ||
    traits.loses === 'chain' ||
    traits.loses === 'integrity' ||
    (mayForgetBlocks(testnet) && endsProcess(traits))
  return disturbsForGood(compiled) || Boolean(forgets || compiled.twinNodes || hasWrongClock(compiled))
}

/** Returns the nodes that the fault may hit. Only the run shows at which node an event comes first. */
const mayHit = ({ fault, selected }: CompiledFault, { nodes }: TestnetFacts): string[] =>
  fault.select.pick === 'event-node' ? watchedNodes(fault, nodes).map(({ name }) => name) : [...selected]

const hasWrongClock = ({ traits }: CompiledFault): boolean => skewsClocks(traits)

const hasValidator = (names: ReadonlySet<string>, { nodes }: TestnetFacts): boolean =>
  nodes.some(({ name, weight }) => weight > 0 && names.has(name))

/** Returns the time in which the fault may be in force. A failpoint may be reached at any time of its wait. */
function possibleSpan(compiled: CompiledFault): TimeSpan {
  const { when } = compiled.fault
  const { from, to } = plannedSpan(compiled)
  return { from, to: to + (isFailpoint(when) ? (when?.withinMs ?? 0) : 0) }
}

const overlap = (a: TimeSpan, b: TimeSpan): boolean => a.from <= b.to && b.from <= a.to

/** Returns whether the other fault may be in force during the wipe, or in the calm time that must surround it. */
function isNearWipe(other: CompiledFault, wipe: CompiledFault, { blockIntervalMs }: TestnetFacts): boolean {
  const { from, to } = plannedSpan(wipe)
  const afterMs = actsOnLinks(other) ? AFTER_WIPE_BLOCKS * blockIntervalMs : 0
  return overlap(possibleSpan(other), { from: from - BEFORE_WIPE_BLOCKS * blockIntervalMs, to: to + afterMs })
}

/** Returns why the chain need not survive these faults that last until the end of the run, or undefined if it must. */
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
