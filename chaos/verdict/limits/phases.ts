// Computes the figures of a phase, such as the finalized heights, the lag of the nodes, the block rate and the
// producers. A *phase* is a part of a run, given as spans of time. The report shows these figures, and the user's
// limits bound them. A *round* is one sample of every node.

import type { PhaseFigures } from '../../../api/results/verdict.ts'
import { meanOf } from '../../../foundation/math/significance.ts'
import { onlySends } from '../../faults/transactions/action.ts'
import { type BlockFacts, lastChain, proposedAfter } from '../../history/chain/blocks.ts'
import { validatorSetsIn } from '../../history/chain/validator-sets.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { usageIn } from '../../history/nodes/usage-figures.ts'
import { heightAt, highestFinalized } from '../../history/rounds.ts'
import { inFlightMs, isWithin, totalMs, unionOf } from '../../history/spans.ts'
import { hasFinality, trafficIn } from '../../history/workload/traffic.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { lagIn } from './lag.ts'
import { emptySlotsIn, finalityLagIn, longestPauseIn, transactionRateIn } from './phase-figures.ts'

/**
 * Returns the figures of three phases: the steady state, the time in which any fault was in force, and the time after
 * the last fault.
 */
export function phasesOf(history: RunHistory): PhaseFigures[] {
  const { began, injecting, faults, ended, windows } = history
  if (!faults) return [phaseOf(history, 'before', [{ from: began, to: Math.min(injecting, ended) }])]
  const steady = [{ from: began, to: injecting }]
  // The empty slots of the steady state are counted on the chain as it was before the faults. A later reorg may revert
  // one of its blocks, but that slot was not missed.
  const finalChain = lastChain(history.blocks, history.before)
  const missedSlots = emptySlotsIn({ ...history, finalChain, ended: injecting }, steady)?.length ?? null
  return [
    { ...phaseOf(history, 'before', steady), missedSlots },
    ...(windows.length > 0 ? [phaseOf(history, 'during', inForce(windows))] : []),
    phaseOf(history, 'after', [{ from: faults.to, to: ended }]),
  ]
}

/**
 * Returns the time in which all targets had the fault. A fault that stops them one after the other, and never all at
 * once, counts from the first target to the last. So does an upgrade, because it tests the time in which two builds run
 * side by side.
 */
export function heldByAll({ compiled, record, from, to }: Window): TimeSpan {
  if (compiled.traits.process === 'replace') return { from, to }
  const hits = record.hits ?? []
  const all = {
    from: Math.max(from, ...hits.map(({ at }) => at)),
    to: Math.min(to, ...hits.map(({ until }) => until ?? to)),
  }
  return all.from < all.to ? all : { from, to }
}

/**
 * Returns the times in which any of the faults was in force, in order and without overlaps. The user's commands, faults
 * that only send transactions, and upgrades that Trellis has added count only if there is no other fault.
 */
export function inForce(windows: readonly Window[]): TimeSpan[] {
  const others = windows.filter(
    ({ compiled }) => compiled.traits.commands !== 'beside-nodes' && !compiled.fault.isImplied && !onlySends(compiled),
  )
  return unionOf((others.length > 0 ? others : windows).map(heldByAll))
}

/** Returns the figures of one phase. The lag is measured at `nodes`, which are all nodes by default. */
export function phaseOf(
  history: RunHistory,
  name: string,
  spans: readonly TimeSpan[],
  nodes = history.names,
): PhaseFigures {
  const { sent, errors, inclusion = null, finality = null } = trafficIn(history, spans)
  return {
    name,
    ms: Math.round(totalMs(spans)),
    finalized: hasFinality(history) ? finalizedIn(history, spans) : null,
    lag: lagIn(history, spans, nodes),
    blockRate: blockRateIn(history, spans),
    producers: producersIn(history, spans),
    longestPauseMs: longestPauseIn(history, spans),
    finalityLag: hasFinality(history) ? finalityLagIn(history, spans) : null,
    ...(history.record.testnet.blocks === 'duties' && { finalityLagUnit: 'slot' }),
    missedSlots: emptySlotsIn(history, spans)?.length ?? null,
    transactionsPerSecond: transactionRateIn(history, spans),
    errorRate: sent > 0 ? errors / sent : null,
    inclusion,
    finality,
    usage: usageIn(history.record, spans),
  }
}

/**
 * Returns how fast the highest chain grew in the spans, where 1 means one block in each block interval. In a round
 * without any answer, the chain counts with its last known height.
 */
function blockRateIn({ rounds, record, blocksBetween }: RunHistory, spans: readonly TimeSpan[]): number | null {
  const firstAnswerAt = rounds.find(({ views }) => views.length > 0)?.at ?? Number.POSITIVE_INFINITY
  let blocks = 0
  let ms = 0
  for (const { from, to } of spans) {
    const inside = rounds.filter(({ at }) => at >= Math.max(from, firstAnswerAt) && at < to)
    const first = inside[0]
    const last = inside.at(-1)
    if (!first || !last) continue
    // If all nodes were down when the span began, they may come back with a shorter chain. Growth counts from there.
    const back = first.views.length === 0 ? inside.find(({ silent }) => silent.length === 0) : undefined
    const lowest = Math.min(heightAt(rounds, first.at), back ? highestHead(back) : Infinity)
    blocks += blocksBetween(lowest, heightAt(rounds, last.at))
    ms += last.at - first.at
  }
  return ms > 0 ? (Math.max(0, blocks) * record.testnet.blockIntervalMs) / ms : null
}

/**
 * Returns how many heights any node finalized in the spans, or null if there are too few samples. At the start of a
 * span, votes from before it may still finalize blocks, and returning nodes report old blocks late. So that start is
 * skipped, except at the beginning of the run, or if a block that was made in the span also became final in it.
 */
function finalizedIn(history: RunHistory, spans: readonly TimeSpan[]): number | null {
  const { rounds, record } = history
  const { blocks, blockIntervalMs, checkpointInterval } = record.testnet
  // With duties, as in Ethereum, votes take effect only at the end of their epoch, or of the next one.
  const countedMs = blocks === 'duties' ? 2 * checkpointInterval * blockIntervalMs : 0
  const grown = spans.flatMap(({ from, to }) => {
    const inside = rounds.filter(({ at, digests }) => at >= from && at < to && digests.size > 0)
    const isFromInside = blocksFinalizedIn(history, { from, to }).some(made => made === true)
    const start = from === history.began || isFromInside ? from : from + countedMs + inFlightMs(blockIntervalMs)
    const counted = inside.filter(({ at }) => at >= start)
    const [firstCounted] = counted
    if (!firstCounted || counted.length < 2) return []
    const earlier = rounds.filter(({ at, digests }) => at < from && digests.size > 0)
    // The growth counts from the final height before the span, or from that at the first counted round.
    const already = isFromInside && earlier.length > 0 ? earlier : rounds.filter(({ at }) => at <= firstCounted.at)
    // Nodes that were wiped report less than before.
    return [Math.max(0, history.blocksBetween(highestFinalized(already), highestFinalized(counted)))]
  })
  return grown.length > 0 ? grown.reduce((a, b) => a + b, 0) : null
}

/**
 * Returns whether the `heights` that became final in the spans are at most one checkpoint, which votes from before the
 * spans can explain. Such progress does not contradict a limit that says that finality `stalls`.
 */
export function isOneEarlierCheckpoint(history: RunHistory, spans: readonly TimeSpan[], heights: number): boolean {
  const { rounds, blocks, checkpointBlocks: checkpointInterval } = history
  if (history.record.testnet.finality === 'instant')
    return heights <= 1 && spans.every(span => !blocksFinalizedIn(history, span).includes(true))
  // A checkpoint is finalized by the votes for the next one. If that next checkpoint was made in the span, so were the
  // votes.
  const isVotedBefore = ({ from, to }: TimeSpan): boolean => {
    const final = highestFinalized(rounds.filter(({ at }) => at >= from && at < to))
    return [...blocks.known.values()].some(
      block => history.blocksBetween(final, block.height) === checkpointInterval && wasMadeAfter(block, from) !== true,
    )
  }
  return (
    heights <= checkpointInterval &&
    spans.every(span => isVotedBefore(span) && blocksFinalizedIn(history, span).every(made => made === false))
  )
}

/**
 * Takes the newest final block of each sample in a span, and returns for each whether it was proposed in that span, or
 * null if that is not known. With instant finality a block appears only after its votes. Those may have been cast as
 * soon as its parent was there, so the parent must be from the span.
 */
function blocksFinalizedIn({ rounds, blocks, record }: RunHistory, { from, to }: TimeSpan): (boolean | null)[] {
  const wasProposedInside = (block: BlockFacts): boolean | null =>
    record.testnet.finality === 'instant'
      ? proposedAfter({ blocks, record }, block) > from + CLOCK_MS
      : wasMadeAfter(block, from)
  return rounds
    .filter(({ at }) => at >= from && at < to)
    .flatMap(({ digests }) => [...digests.values()].map(({ finalized }) => blocks.known.get(finalized.hash)))
    .map(block => (block ? wasProposedInside(block) : null))
}

/** Returns whether a block was made after a time, or null if the record does not show it. */
function wasMadeAfter({ notBefore, seenAt }: BlockFacts, at: number): boolean | null {
  if (notBefore > at + CLOCK_MS) return true
  return seenAt < at - CLOCK_MS ? false : null
}

/**
 * Returns the blocks of each validator that ran, in the testnet's order; null when no recorded block says who made it.
 */
function producersIn(history: RunHistory, spans: readonly TimeSpan[]): PhaseFigures['producers'] {
  const { blocks, nodes, newcomers, finalChain } = history
  const all = [...blocks.known.values()]
  if (all.every(({ maker }) => maker === undefined)) return null
  const inside = all.filter(({ madeAt }) => isWithin(spans, madeAt))
  const made = Map.groupBy(inside, ({ maker }) => maker)
  const hasTransactions = all.some(({ transactions }) => transactions > 0)
  const ran = (node: string): boolean => !newcomers.has(node) || newcomers.get(node)?.answeredAt !== undefined
  const sets = spans.flatMap(span => validatorSetsIn(history, span))
  return nodes
    .filter(({ name }) => made.has(name) || (sets.some(set => set.has(name)) && ran(name)))
    .map(({ name: node }) => {
      const produced = made.get(node) ?? []
      const kept = produced
        .filter(({ height, hash }) => finalChain.get(height) === hash)
        .map(block => block.transactions)
      return { node, blocks: produced.length, transactions: hasTransactions && kept.length > 0 ? meanOf(kept) : null }
    })
}
