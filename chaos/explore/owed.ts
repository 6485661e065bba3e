// Which faults a chain must survive, by its promises. A failure beyond these bounds is expected, so a search does not look there.
import { abilityFor, endsProcesses, failsWrites } from '../../api/fault-actions.ts'
import type { TestnetFacts } from '../../api/run.ts'
import type { TimeSpan } from '../connectivity.ts'
import { type CompiledFault, endOf, isLasting, lengthOf } from '../matrix.ts'
import { isSafeWith, votingPower } from '../quorum.ts'
import { plannedConnectivity, plannedSpan } from '../timeline.ts'
import { type CheckedCandidate, kindOf } from './candidate.ts'

/** What the nodes promise beyond the description of their chain. */
export interface StoragePromises {
  /** Whether a node works again without a restart when its disk does. */
  readonly recoversFromFailedWrites: boolean
  /** Globs of the files whose damage a node repairs by itself. */
  readonly repairs: readonly string[]
}

/** A chain whose validators change may remove one that is away for longer. The default of the Cosmos SDK is 50 blocks. */
const TOLERATED_BLOCKS = 40

/**
 * Whether no other fault may be in force with this one. A validator without its data has forgotten what it signed, which is harmless
 * only if the chain has moved on meanwhile. The others choose sides or victims that another fault would change.
 */
export const standsAlone = (kind: string): boolean => ['wipe', 'damage', 'reorg', 'twins', 'attack'].includes(kind)

/** Whether the other validators have the quorum without these nodes. */
export function canSpare(names: Iterable<string>, testnet: TestnetFacts): boolean {
  return votingPower(new Set(testnet.nodes.map(({ name }) => name)).difference(new Set(names)), testnet).hasQuorum
}

/** Returns why the chain does not have to survive the faults; undefined when it does. */
export function whyNotOwed({ testnet, faults }: CheckedCandidate, storage: StoragePromises): string | undefined {
  const faulty = new Set(faults.flatMap(fault => (makesFaulty(fault, testnet) ? [...fault.selected] : [])))
  if (testnet.finality !== 'none' && !isSafeWith(new Set(), testnet))
    return 'with a quorum of a half or less, any delay may let two sides finalize different blocks'
  if (!canSpare(faulty, testnet)) return 'the other validators would not have the quorum without its targets'
  if (faults.some(({ twins }) => twins) && !isSafeWith(faulty, testnet))
    return 'a third of the weight or more could sign twice'
  for (const compiled of faults) {
    const { action } = compiled.fault
    const others = faults.filter(other => other !== compiled)
    if (standsAlone(kindOf(action)) && others.some(other => overlap(plannedSpan(other), plannedSpan(compiled))))
      return `\`${kindOf(action)}\` must not overlap with another fault`
    if (abilityFor(action) === 'damage' && storage.repairs.length === 0)
      return 'the clients do not promise to start with damaged files'
    if (
      failsWrites(action) &&
      !storage.recoversFromFailedWrites &&
      !others.some(other => restartsAfter(other, compiled))
    )
      return 'a client may give up after a failed write, so a restart must follow'
  }
  return whyNotStoppedForGood(faults.filter(isLasting), testnet)
}

/** Whether its targets may break the protocol's assumptions about correct nodes: they forget, sign twice, or have a wrong time. */
function makesFaulty(compiled: CompiledFault, { survivesCrash }: TestnetFacts): boolean {
  const { action } = compiled.fault
  return (
    isLasting(compiled) ||
    failsWrites(action) ||
    ['wipe', 'damage', 'twins', 'clock'].includes(kindOf(action)) ||
    (survivesCrash === 'nothing' && endsProcesses(action))
  )
}

const overlap = (a: TimeSpan, b: TimeSpan): boolean => a.from <= b.to && b.from <= a.to

const restartsAfter = (restart: CompiledFault, failure: CompiledFault): boolean =>
  endsProcesses(restart.fault.action) &&
  !restart.isTentative &&
  plannedSpan(restart).from >= plannedSpan(failure).to &&
  failure.selected.isSubsetOf(restart.selected)

function whyNotStoppedForGood(lasting: readonly CompiledFault[], testnet: TestnetFacts): string | undefined {
  if (lasting.length === 0) return undefined
  if (testnet.blocks === 'unknown' || testnet.validators === 'changing')
    return 'the chain does not promise to go on as before without one of its validators'
  const sides = plannedConnectivity(testnet.nodes, lasting).at(Number.MAX_SAFE_INTEGER).sides()
  return sides.length > 1 ? 'the nodes that keep running could not reach each other' : undefined
}

/** Whether the chain may remove a validator, because the faults keep it away for so long. */
export function mayRemoveValidators({ testnet, faults }: CheckedCandidate): boolean {
  const awayMs = (node: string): number =>
    faults.reduce((sum, fault) => sum + (fault.selected.has(node) ? lengthOf(fault) : 0), 0)
  const longestMs = Math.min(endOf(faults), Math.max(...testnet.nodes.map(({ name }) => awayMs(name))))
  return testnet.validators === 'changing' && longestMs > TOLERATED_BLOCKS * testnet.blockIntervalMs
}
