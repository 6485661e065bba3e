// Finds out whether the reorgs of a run have tested a service, such as an indexer. A reorg has done so only if the
// service had a block that the reorg reverted. Otherwise the run has a *gap*, which is a promise that it did not test.
// A *reading* is one poll of the service's progress.

import type { Gap } from '../../../api/results/verdict.ts'
import { hashKey } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { isReorg } from '../../faults/reorg/roles.ts'
import { ancestry } from '../../history/chain/blocks.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { isWithin } from '../../history/spans.ts'
import type { RecordedReading } from '../../journal/record.ts'
import { aimedAt, type CompiledFault } from '../../model/network/link-rules.ts'
import type { RunService } from '../../model/testnet-facts.ts'

/** Returns a gap if the run had reorg faults, and none of them has tested the service. */
export function untestedByReorgs(history: RunHistory, { name, uses, hasProgress, hasCompare }: RunService): Gap[] {
  const reorgs = history.windows.filter(({ record }) => record.reorg?.lost)
  const [firstReorg] = reorgs
  if (!firstReorg || (!hasProgress && !hasCompare)) return []
  const readings = (history.record.services?.readings ?? []).filter(({ service }) => service === name)
  const atItsNodes = reorgs.filter(({ compiled }) => uses.some(node => aimedAt(compiled).includes(node)))
  if (atItsNodes.some(window => readings.some(reading => isOnLostBranch(history, window, reading, uses)))) return []
  const reason = `nothing shows that ${name} had a block that ${firstReorg.record.fault} reverted`
  const others = uses.filter(node => !atItsNodes.some(({ compiled }) => aimedAt(compiled).includes(node)))
  if (others.length > 0) return [{ reason, fix: `select ${listed(others)} in that fault` }]
  const during = readings.filter(({ at }) => isWithin(atItsNodes, at))
  const lacksHeight = !hasProgress || during.some(({ progress }) => progress?.height === undefined)
  return [
    { reason, fix: lacksHeight ? 'give it `progress.height`' : 'raise `depth`, or begin faults on the service later' },
  ]
}

/** Returns the gap of a service whose nodes are on the losing side of none of the planned reorgs. */
export function foreseeMissedReorgs(
  { name, uses, hasProgress, hasCompare }: RunService,
  faults: readonly CompiledFault[],
): Gap[] {
  const reorgs = faults.filter(isReorg)
  const mayReach = (reorg: CompiledFault) => reorg.isTentative || uses.some(node => aimedAt(reorg).includes(node))
  if (reorgs.length === 0 || (!hasProgress && !hasCompare) || reorgs.some(mayReach)) return []
  return [{ reason: `no reorg reverts a block of a node that ${name} uses`, fix: `select ${listed(uses)} in one` }]
}

/**
 * Returns whether a reading shows the service on the branch that the reorg reverted. A height alone proves that only
 * while the branches are apart, and only if the service has no node on the other branch.
 */
function isOnLostBranch(history: RunHistory, window: Window, reading: RecordedReading, uses: readonly string[]) {
  const { fork, lost } = required(window.record.reorg, 'the reorg of fault', window.record.fault)
  const { height = 0, hash } = reading.progress ?? {}
  const lostBlocks = () => ancestry(history, required(lost, 'the lost tip of', window.record.fault), fork.height + 1)
  if (hash && lostBlocks().some(it => hashKey(it.hash) === hashKey(hash))) return true
  const hasNoOther = uses.every(node => aimedAt(window.compiled).includes(node))
  return hasNoOther && isWithin([window], reading.at) && height > fork.height
}
