// Says what a pass of the finding `durability` is based on, and which parts of that promise the run could not test.
// Such an untested part is a *gap*. A restart tests something only if the node had a block *at stake*, which it should
// come back with (restarts.ts).

import { can } from '../../../api/abilities.ts'
import { MAIN_PROCESS } from '../../../api/client/exec.ts'
import type { Gap } from '../../../api/results/verdict.ts'
import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { unseenWrites } from '../../faults/host/unseen-writes.ts'
import { groupByKey } from '../../history/groups.ts'
import type { RunHistory } from '../../history/history.ts'
import { startedAgain } from '../../history/nodes/stops.ts'
import { highestFinalized } from '../../history/rounds.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { writtenName } from '../../model/values.ts'
import { findUnsaidCrashPromise } from '../known-gaps.ts'
import { findLoneRestarts } from './lone-restarts.ts'
import { hasEndedProcess } from './lost-blocks.ts'
import {
  findRestarts,
  isSettledByDepth,
  judgeRestart,
  type RestartOnData,
  type RestartOutcome,
  servicesNeededBy,
} from './restarts.ts'

const HIT_ALL = 'let the fault hit all nodes together'
const ADD_STORED = "add `client.exec.stored`, a command that prints the height in a stopped node's data"
const START_LATER = 'start the fault later with `at`'
/** A node that keeps its blocks through one of these ends would also keep them through the milder ones. */
const severity = { shutdown: 0, kill: 1, 'power loss': 2 }

/** Returns the gap of a chain that promises nothing about a crash, or does not say; undefined for any other. */
export function findMissingCrashPromise(testnet: TestnetFacts): Gap | undefined {
  if (testnet.survivesCrash !== 'nothing') return findUnsaidCrashPromise(testnet)
  const reason = 'this chain does not promise that blocks survive a crash'
  return { reason, fix: 'set `promises.survivesCrash: blocks` if they do', isPromised: false }
}

/** Returns whether the client ended by itself to wait for an upgrade. No fault was meant to test what it keeps then. */
const isEndAtHalt = ({ halts }: RunHistory, { node, stops, last, answers }: RestartOnData): boolean =>
  stops.length === 0 &&
  halts.some(halt => halt.node === node && halt.from <= (answers[0] ?? last).at && last.at <= halt.to)

/**
 * Returns what a pass has `checked`, the clauses that explain that count (`basis`), and the gaps. It counts the
 * restarts in which a node was seen to keep its block. Without any, it counts the outages of all nodes that the chain
 * has survived, and in a run without restarts the blocks of the final chain.
 */
export function measureCoverage(history: RunHistory, all: readonly RestartOnData[]) {
  const restarts = all.filter(restart => restart.stake || !isEndAtHalt(history, restart))
  const unpromised = findMissingCrashPromise(history.record.testnet)
  const partial = findPartialRestarts(history.windows.map(({ compiled }) => compiled))
  if (unpromised && (hasEndedProcess(history) || partial.length > 0)) return { basis: [], gaps: [unpromised] }
  const judged = restarts.map(restart => ({ ...restart, outcome: judgeRestart(history, restart, restarts) }))
  const { kept = [], together = [] } = Object.groupBy(judged, ({ outcome }) => outcome)
  const open = judged.flatMap(restart => {
    const hasCheckedOthers = [...kept, ...together].some(({ after }) => severity[after] >= severity[restart.after])
    const gap = explainUnchecked(history, restart, hasCheckedOthers)
    return gap ? { ...gap, node: restart.node } : []
  })
  const gaps: Gap[] = [
    ...unseenWrites(history).slice(0, 1),
    ...partial,
    ...[...groupByKey(open, ({ reason }) => reason)].map(([reason, same]) => ({
      ...same[0],
      reason: `${listed([...new Set(same.map(({ node }) => node))], 3)} ${reason}`,
    })),
  ]
  const isBackFromPowerLoss = history.stops.some(
    ({ node, data, from }) => data === 'synced' && startedAgain(history.record, node, from),
  )
  if (isBackFromPowerLoss && restarts.every(({ after }) => after !== 'power loss'))
    gaps.push({ reason: 'no node started from what a power loss had left', fix: 'keep other faults off its targets' })
  if (restarts.length === 0) return { basis: [], gaps, checked: { count: history.finalChain.size, unit: 'block' } }
  const basis = [`${kept.length} of ${plural(restarts.length, 'restart')} checked`]
  if (together.length > 0) basis.push(`${together.length} only for the chain as a whole, with all nodes down`)
  const outages = new Set(together.map(({ stops }) => required(stops.at(-1), 'the last stop of a restart').fault)).size
  const checked = kept.length > 0 ? { count: kept.length, unit: 'restart' } : { count: outages, unit: 'total outage' }
  return { basis, gaps, checked }
}

/**
 * Returns the gap that a restart leaves, with a reason that follows the node's name. `hasCheckedOthers` says that the
 * run has checked another restart that was at least as severe. That makes up for a restart in which the node had
 * nothing to keep, but not for one in which a loss may have gone unseen.
 */
function explainUnchecked(
  history: RunHistory,
  { node, outcome, last, after, start }: RestartOnData & { readonly outcome: RestartOutcome },
  hasCheckedOthers: boolean,
): Gap | undefined {
  if (outcome === 'kept' || outcome === 'together') return undefined
  // A node must always keep a final block. Without one, a single node may lose blocks in a kill, so a kill matters only
  // if all nodes have lost the block. Other ends matter if the chain promises to keep blocks by their depth.
  const isOwed = last.status.finalized.height > 0 || (after === 'kill' ? outcome === 'gone' : isSettledByDepth(history))
  if (outcome === 'no-stake' || !isOwed) {
    if (hasCheckedOthers) return undefined
    const lacksFinality = !isSettledByDepth(history) && highestFinalized(history.rounds) === 0
    const fix = lacksFinality ? `let the client report final blocks, or ${START_LATER}` : START_LATER
    return outcome !== 'no-stake' && after === 'kill'
      ? { reason: 'had no final block, and a single node may lose the others', fix: HIT_ALL, isPromised: false }
      : { reason: `had no block at stake before the ${after}`, fix }
  }
  if (outcome === 'lost')
    return { reason: `lost blocks in a ${after}, which without finality counts only if all nodes do`, fix: HIT_ALL }
  if (outcome === 'gone')
    return {
      reason: `lost blocks in a ${after}, but the new chain does not prove the loss of a deep one`,
      fix: START_LATER,
    }
  const problem = start?.stored?.problem
  if (problem) return { reason: `could not be read by \`exec.stored\`: ${problem}`, fix: 'correct that command' }
  if (outcome === 'uneven')
    return { reason: 'lost more than a peer, and may have synced from it unseen', fix: ADD_STORED }
  if (outcome === 'unlinked')
    return {
      reason: 'came back too far ahead to compare the old blocks',
      fix: can(history.record.testnet, 'starts') ? ADD_STORED : 'let the nodes make blocks more slowly',
    }
  const { testnet } = history.record
  const { reason, fix } = hiddenLoss(testnet)
  const needed = servicesNeededBy(history, node)
  if (needed.length === 0) return { reason, fix }
  return { reason: `${reason} (Trellis holds back no traffic of ${listed(needed)}, which it needs)`, fix }
}

/** Returns the gap of a node that may have fetched lost blocks from its peers before Trellis saw its chain. */
const hiddenLoss = (testnet: TestnetFacts): Gap => ({
  reason: 'may have synced before the first answer after a start, which would hide a loss',
  fix: can(testnet, 'starts') ? `${HIT_ALL}, or ${ADD_STORED}` : HIT_ALL,
})

/**
 * Predicts the gap that a restart of a single node would have, from a run that restarted all nodes together or none.
 * The gap is expected if Trellis cannot hold back the peers of a starting node, or if a restart of this run could be
 * judged only for the chain as a whole. `trellis check` reports it.
 */
export function foreseeHiddenLoss(history: RunHistory): Gap | undefined {
  const { testnet } = history.record
  if (findMissingCrashPromise(testnet) || highestFinalized(history.rounds) === 0) return undefined
  const isHidden = findRestarts(history).some((restart, _, all) => judgeRestart(history, restart, all) === 'together')
  const { reason, fix } = hiddenLoss(testnet)
  return !can(testnet, 'starts') || isHidden ? { reason: `a node ${reason}`, fix } : undefined
}

/**
 * Returns a gap for each fault that ended only the main process. Nothing holds back the traffic of its peers when it
 * starts, so it may sync unseen.
 */
const findPartialRestarts = (faults: readonly CompiledFault[]): Gap[] =>
  faults
    .filter(({ traits }) => traits.oneProcess?.name === MAIN_PROCESS && traits.tests?.includes('durability'))
    .map(({ fault }) => ({
      reason: `${writtenName(fault)} restarted a single process, which may have synced before its first answer`,
      fix: 'select the whole node',
    }))

/**
 * Returns the gaps that these faults will leave. `hasFinalBlocks` says whether the nodes have final blocks before the
 * first fault.
 */
export function foreseeDurabilityGaps(
  testnet: TestnetFacts,
  faults: readonly CompiledFault[],
  hasFinalBlocks: boolean,
): Gap[] {
  if (findMissingCrashPromise(testnet)) return []
  const partial = findPartialRestarts(faults)
  if (can(testnet, 'starts')) return partial
  const isSettled = testnet.survivesCrash === 'blocks' && !isFinalByVotes(testnet.finality)
  const { reason, fix } = hiddenLoss(testnet)
  // Trellis cannot hold back the peers of a starting node here. So each restart of a single node leaves a gap if that
  // node must keep a block: a final one, or after a clean restart a deep one.
  const hidden = findLoneRestarts(faults, testnet)
    .filter(({ traits }) => hasFinalBlocks || (isSettled && traits.process === 'restart'))
    .map(({ fault }) => ({ reason: `a target of the fault ${writtenName(fault)} ${reason}`, fix }))
  return [...partial, ...hidden]
}
