// The blind spots that follow from what the nodes report about their blocks and their validators. A *blind spot* is a
// known limit through which a run can pass although the client has a bug. Each `find` function is a row of table.ts,
// and returns a sentence for the user if its limit applies to the run.

import { can } from '../../../api/abilities.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { blockTimeLagMs } from '../../history/chain/block-interval.ts'
import { validatorSetsIn } from '../../history/chain/validator-sets.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { hasQuorum, weightIn } from '../../model/chain/quorum.ts'
import { skewsClocks, stopsNodes } from '../../model/traits.ts'
import { judgeCommitments } from '../workload/commitments.ts'

/** Finds heights between two different validator sets, of which no sample shows the set. */
export function findUnseenSets({ eras, blocksBetween }: RunHistory): string | undefined {
  for (const [index, era] of eras.entries()) {
    const earlier = eras[index - 1]
    if (!earlier || earlier.weights === era.weights) continue
    // A single unseen block is ignored. It could have a third set only if the set changed in two blocks in a row.
    const unseen = blocksBetween(earlier.toHeight, era.fromHeight - 1)
    if (unseen > 1)
      return `no sample shows the validator set of the ${plural(unseen, 'block')} before height ${era.fromHeight}, so a forbidden change in them would pass`
  }
  return undefined
}

/** Finds a validator that has the quorum alone, on a chain whose blocks show who has signed them. */
export function findSoleQuorum(history: RunHistory): string | undefined {
  const { record, faults, events } = history
  const showsSigners = events('block').some(({ event }) => event.unsigned || event.unsignedBits !== undefined)
  if (!faults || !showsSigners) return undefined
  for (const set of validatorSetsIn(history, { from: faults.to, to: Infinity }).filter(({ size }) => size > 1)) {
    const total = weightIn(set)
    const [sole] = [...set].find(([, weight]) => hasQuorum(weight, total, record.testnet)) ?? []
    if (sole)
      return `${sole} has the quorum alone and waits for no votes, so each other validator had to sign only once`
  }
  return undefined
}

/**
 * Finds a fault that cut or stopped nodes while the times in the blocks may have been too early. The judge uses those
 * times to tell whether a block was made during the fault, so such a block may seem to be from before it.
 */
export function findLaggingBlockTimes({ record, windows }: RunHistory): string | undefined {
  const barriers = windows.filter(({ compiled: { traits } }) => traits.splitsNetwork || stopsNodes(traits))
  if (barriers.length === 0) return undefined
  const consequence = 'so a block that became final without the quorum, or that crossed a cut, may look older and pass'
  const overlapsBarrier = ({ from, gone }: Window): boolean => barriers.some(it => it.from < gone && from < it.gone)
  const skew = windows.find(window => skewsClocks(window.compiled.traits) && overlapsBarrier(window))
  if (skew) return `the fault ${skew.record.fault} changed the clocks that date the blocks, ${consequence}`
  return blockTimeLagMs(record) === undefined ? undefined : `the times in the blocks lag, ${consequence}`
}

/** Finds a client whose state root Trellis can read only from the header of a block. */
export function findRootFromHeader({ record }: RunHistory): string | undefined {
  if (!record.testnet.readsRootFromHeader) return undefined
  return 'the state roots are those of the headers, so a node whose state differs from its header shows that only in its reads'
}

/**
 * Finds nodes that are known only by their URLs and report no id. The record has the name of such a node as its id. A
 * testnet counts as known only by URLs if Trellis can neither delete its pods nor set its link rules.
 */
export function findNodesWithoutId({ record: { testnet } }: RunHistory): string | undefined {
  const names = testnet.nodes.flatMap(({ name, peerId }) => (peerId === name ? name : []))
  if (can(testnet, 'deletePod') || can(testnet, 'linkRules') || names.length < 2) return undefined
  return `${listed(names)} report no id, so two of their addresses may lead to one node, which would hide a fork`
}

/** Finds blocks whose header was not compared with their content, on a chain where that is otherwise done. */
export function findUncheckedHashes(history: RunHistory): string | undefined {
  const { uncheckedFields } = judgeCommitments(history)
  if (uncheckedFields.length > 0)
    return `some blocks never had the standard's value in ${uncheckedFields.join(', ')}, so a wrong value there would pass`
  const filled = workloadOf(history).chain.flatMap(({ results }) => (results?.transactions[0] ? results : []))
  const skipped = filled.filter(({ readings }) => readings.every(({ commitments }) => !commitments))
  if (skipped.length === 0 || skipped.length === filled.length) return undefined
  return `the headers of ${skipped.length} of ${plural(filled.length, 'block')} with transactions were not compared with their content`
}
