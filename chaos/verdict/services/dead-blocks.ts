// A reorg has tested a service only if the service had a block that the reorg took back.

import type { Gap } from '../../../api/results/verdict.ts'
import { hashKey } from '../../../api/values/hash.ts'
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
  if (reorgs.length === 0 || (!hasProgress && !hasCompare)) return []
  const readings = (history.record.services?.readings ?? []).filter(({ service }) => service === name)
  const own = reorgs.filter(({ compiled }) => uses.some(node => aimedAt(compiled).includes(node)))
  if (own.some(window => readings.some(reading => isOnLostBranch(history, window, reading, uses)))) return []
  const reason = `nothing shows that ${name} had a block that ${reorgs[0]!.record.fault} reverted`
  const others = uses.filter(node => !own.some(({ compiled }) => aimedAt(compiled).includes(node)))
  if (others.length > 0) return [{ reason, fix: `select ${listed(others)} in that fault` }]
  const during = readings.filter(({ at }) => isWithin(own, at))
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

/** A height alone proves it only while the branches are apart, and if the service has no node on the other one. */
function isOnLostBranch(history: RunHistory, window: Window, reading: RecordedReading, uses: readonly string[]) {
  const { fork, lost } = window.record.reorg!
  const { height = 0, hash } = reading.progress ?? {}
  if (hash && ancestry(history, lost!, fork.height + 1).some(it => hashKey(it.hash) === hashKey(hash))) return true
  const hasNoOther = uses.every(node => aimedAt(window.compiled).includes(node))
  return hasNoOther && isWithin([window], reading.at) && height > fork.height
}
