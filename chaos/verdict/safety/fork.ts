// The finding `fork`: no final blocks contradict each other, no running node gives up a final block, and no block
// became final without the quorum.

import { can } from '../../../api/abilities.ts'
import type { BlockRef } from '../../../api/observing/observation.ts'
import type { Gap } from '../../../api/results/verdict.ts'
import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { hashKey, shortHash } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { type BlockFacts, madeAfter, proposedAfter } from '../../history/chain/blocks.ts'
import { areOnOneChain } from '../../history/chain/chains.ts'
import { validatorSetsIn, validatorsOfHeight } from '../../history/chain/validator-sets.ts'
import { CLOCK_MS, SPELL_MS } from '../../history/constants.ts'
import { groupByKey } from '../../history/groups.ts'
import { connectivityUnder, type RunHistory } from '../../history/history.ts'
import { highestFinalized } from '../../history/rounds.ts'
import { moment } from '../../history/wording.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { hasQuorum, type Weights, weightIn } from '../../model/chain/quorum.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { type CheckResult, doubts, orPasses, passes, proofsOf, type Violation } from '../answer.ts'
import { unprovenBarriers } from '../effects.ts'
import { unknownFinality, unmappedFinality } from '../known-gaps.ts'
import { setbacksOf } from '../setbacks.ts'

/** A node's report of a finalized block, which other nodes may have finalized long before. */
export interface FinalityReport {
  readonly node: string
  readonly at: number
  readonly hash: string
  readonly height: number
}

/**
 * Returns whether every validator is a node of the testnet. If Trellis did not make the genesis, only the reported
 * validator sets can show that.
 */
const knowsAllWeights = ({ record: { testnet }, eras, names }: RunHistory): boolean =>
  can(testnet, 'members') ||
  (eras.length > 0 && eras.every(({ weights }) => weights.keys().every(name => names.includes(name))))

/** Returns whether the file or its protocol says how soon blocks become final. */
const describesFinality = ({ finality, finalityDistance }: TestnetFacts): boolean =>
  finality !== 'reported' || finalityDistance !== undefined

/** Returns the gap of a run without any final block, with the fix that suits the testnet's file. */
function withoutFinalBlock(testnet: TestnetFacts): Gap {
  if (testnet.unreported?.includes('finalized')) return unmappedFinality
  if (!describesFinality(testnet)) return unknownFinality
  const fix = isFinalByVotes(testnet.finality)
    ? 'lengthen `heal.observe`'
    : 'let the client report `finalized`, or raise `chain.promises.finalityDistance`'
  return { reason: 'no block became final', fix }
}

/** Returns the gap of a chain that has shown no final block in its steady state, and promises no later one (ADR 11). */
export const foreseeForkGaps = ({ record: { testnet }, rounds }: RunHistory): Gap[] =>
  describesFinality(testnet) || highestFinalized(rounds) > 0 ? [] : [withoutFinalBlock(testnet)]

export function checkFork(history: RunHistory): CheckResult {
  const { record } = history
  const { finality } = record.testnet
  if (finality === 'none') return { answers: [] }
  const reports = finalityReports(history)
  const highest = reports.reduce((most, { height }) => Math.max(most, height), 0)
  if (highest === 0) {
    const gap = withoutFinalBlock(record.testnet)
    const isAwaited = describesFinality(record.testnet) && history.windows.length > 0
    return { answers: [passes(gap.reason, isAwaited)], gaps: [gap] }
  }
  const isApart = record.experiment.expect === 'apart'
  const conflicts = conflictsOf(history, reports)
  const setbacks = setbacksOf(history).filter(({ isRestart }) => !isRestart)
  // A *setback* means that a node gave up a final block. Where Trellis does not start the nodes, a restart between two
  // polls may go unseen. The premise `disk` then lets a command that may have changed the node's data excuse it.
  const reverted = setbacks.flatMap(it =>
    it.isCertain ? { ...it, ...(!can(record.testnet, 'starts') && { premises: ['disk' as const] }) } : [],
  )
  // The quorum can be checked only where votes decide finality.
  const isVoted = isFinalByVotes(finality)
  // It also takes Trellis' own link rules. A cut by the user's commands does not show exactly when votes could pass.
  const knowsVoters = isVoted && can(record.testnet, 'linkRules') && knowsAllWeights(history)
  const breaches = knowsVoters ? withoutQuorum(history, reports) : []
  const answers = [
    ...proofsOf([...(isApart ? [] : conflicts), ...reverted]),
    ...proofsOf(breaches),
    ...setbacks.flatMap(({ isCertain, text }) => (isCertain ? [] : doubts('missing-data', `${text}, in one sample`))),
  ]
  return {
    answers: orPasses(answers, `finalized up to height ${highest}, ${plural(conflicts.length, 'conflict')}`),
    limit: `${isApart ? 'only the sides contradict each other' : 'no conflict'}; no final block reverted${knowsVoters ? '; none without the quorum' : ''}`,
    remarks:
      isVoted && !knowsVoters && history.windows.length > 0
        ? ['these nodes are not checked for blocks that became final without the quorum']
        : [],
    checked: {
      count: new Set(reports.flatMap(({ hash, height }) => (height > 0 ? hash : []))).size,
      unit: 'final block',
    },
    passTitle: conflicts.length > 0 && 'Only the expected fork',
    figures: { conflicts: conflicts.length, withoutQuorum: breaches.length, highestFinalized: highest },
  }
}

/**
 * Returns each node's first report of each final block. It uses the events, and the samples where events are missing.
 */
export function finalityReports({ events, rounds }: RunHistory): FinalityReport[] {
  const byNode = new Map<string, Map<string, FinalityReport>>()
  const add = (node: string, at: number, { hash, height }: BlockRef, earlierMs: number): void => {
    const reports = byNode.getOrInsertComputed(node, () => new Map())
    if (at < (reports.get(hash)?.at ?? Infinity) - earlierMs) reports.set(hash, { node, at, hash, height })
  }
  for (const { node, event } of events('finalized')) add(node, event.at, event, 0)
  // An event has the exact time, so it is preferred to a sample that is slightly earlier. But an event that is much
  // later than the sample comes from a restarted process, which learned of the block again.
  for (const { digests, answeredAt } of rounds)
    for (const [node, { finalized }] of digests)
      add(node, required(answeredAt.get(node), 'the answer of node', node), finalized, SPELL_MS)
  return [...byNode.values()].flatMap(reports => [...reports.values()])
}

/** Returns the pairs of final blocks that are on different branches. */
function conflictsOf(history: RunHistory, reports: readonly FinalityReport[]): Violation[] {
  const conflict = (a: FinalityReport, b: FinalityReport): Violation => {
    const at = Math.max(a.at, b.at)
    const [first, second] = [a, b].map(({ hash, height }) => `${shortHash(hash)} at height ${height}`)
    const other = a.node === b.node ? 'also' : `${b.node} finalized`
    const text = `the chain forked ${moment(history, at)}: ${a.node} finalized ${first}, and ${other} ${second} on another branch`
    return { at, nodes: [a.node, b.node], text }
  }
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  const inOrder = reports.filter(({ height }) => height > 0).sort((a, b) => a.at - b.at)
  // The reports are grouped by height, the lowest first. Each height must have one block, and the block of the next
  // height must descend from it.
  const ladder = [...groupByKey(inOrder, ({ height }) => height).values()].sort(([a], [b]) => a.height - b.height)
  return ladder.flatMap(([first, ...others], index) => {
    const rival = others.find(({ hash }) => hash !== first.hash)
    if (rival) return conflict(first, rival)
    const upper = ladder[index + 1]?.[0]
    return upper && areOnOneChain(history, first, upper) === false ? conflict(first, upper) : []
  })
}

/**
 * Returns the blocks that a node reports as final although the votes of a quorum cannot have reached it. The votes were
 * cast between `firstVotes` and the report, and must have travelled over the links that existed in that time.
 */
function withoutQuorum(history: RunHistory, reports: readonly FinalityReport[]): Violation[] {
  const { record, names, windows } = history
  // A fault counts as a barrier only if its effect is proven. If Trellis does not know all nodes of the network, votes
  // may also go around a fault through an unknown node. Only the proof of a partition rules that out.
  const mayBeBypassed = windows.filter(({ compiled: { traits } }) => traits.link && !traits.splitsNetwork)
  const unproven = [...unprovenBarriers(history), ...(can(record.testnet, 'members') ? [] : mayBeBypassed)]
  // Likewise, a node counts as stopped only under a fault that is proven, and that was injected and lifted without
  // errors. It may have voted during an interruption.
  const doubted = [
    ...unproven.map(window => window.record),
    ...record.windows.filter(({ failures }) => failures.length > 0),
  ]
  const stops = history.stops.filter(
    ({ fault }) => fault !== undefined && doubted.every(window => window.fault !== fault),
  )
  const connectivity = connectivityUnder(
    { ...history, stops },
    windows.filter(window => !unproven.includes(window)),
  )
  const votedSince = firstVotes(history)
  const filledAt = new Map<string, number>()
  const known = new Set(names)
  // A node that a person has added or restarted may run without the faults that were in force.
  const suspects = history.interruptions.flatMap(({ node, change }) => (change ? node : []))
  const premises = suspects.length > 0 ? (['calm', 'chain'] as const) : (['chain'] as const)
  const unsigned = unsignedByOthers(history)
  const totals = new Map<Weights, number>()
  const reachable = new Map<Weights, Map<ReadonlySet<string>, number>>()
  return reports.flatMap(({ node, at, hash, height }) => {
    // The genesis is final without any votes.
    const weights = height === 0 ? undefined : validatorsOfHeight(history, height)
    const block = history.blocks.known.get(hash)
    if (!weights || !block) return []
    const since = Math.max(
      votedSince(block, at),
      filledAt.getOrInsertComputed(hash, () => lastSendIn(history, block)),
    )
    const voters = connectivity.reaching(node, since - CLOCK_MS, at + CLOCK_MS)
    // Nothing is known of the links of a validator without a node, so it counts unless the block lacks its signature.
    const absent = unsigned.get(`${node} ${hash}`)
    // This is the whole weight, less that of the nodes that could not reach this one, and less that of `absent`.
    const reachedIn = (set: Weights): number =>
      reachable
        .getOrInsertComputed(set, () => new Map())
        .getOrInsertComputed(voters, () => weightIn(set) - weightIn(set, known.difference(voters))) -
      (absent ? weightIn(set, absent) : 0)
    // The votes for a checkpoint are cast while later blocks are made, so a quorum of any set since then is enough.
    const later = record.testnet.finality === 'instant' ? [] : validatorSetsIn(history, { from: block.madeAt, to: at })
    const isEnough = (set: Weights): boolean =>
      set.size === 0 || hasQuorum(reachedIn(set), totals.getOrInsertComputed(set, weightIn), record.testnet)
    if ([weights, ...later].some(isEnough)) return []
    const reached = `only ${reachedIn(weights)} of ${weightIn(weights)} of the weight could reach it`
    const text = `${node} finalized height ${height} although ${reached}, ${moment(history, at)}`
    const from = Math.min(at, ...windows.flatMap(window => (window.gone < block.madeAt ? [] : window.from)))
    return { at, nodes: [node], text, suspects, premises, arose: { from, to: at } }
  })
}

/**
 * Returns, by node and hash, the validators without a node whose signatures a block with instant finality lacked on
 * that node.
 */
function unsignedByOthers({ events, nodes, record }: RunHistory): Map<string, ReadonlySet<string>> {
  const keys = new Set(nodes.flatMap(({ name, validator }) => [name, validator]))
  const reports = record.testnet.finality === 'instant' ? events('block') : []
  return new Map(
    reports.flatMap(({ node, event: { hash, unsigned = [] } }) => {
      const others = unsigned.filter(key => !keys.has(key))
      return others.length > 0 ? [[`${node} ${hash}`, new Set(others)] as const] : []
    }),
  )
}

/**
 * Returns when the newest transaction of a block was sent. The block did not exist before that, whatever time its
 * header shows, so no vote for it is older.
 */
function lastSendIn(history: RunHistory, { hash, seenAt }: BlockFacts): number {
  const { log } = workloadOf(history)
  const transactions = log.blocks.get(hashKey(hash))?.transactions ?? []
  const times = transactions.map(({ id }) => log.get(id).sends.reduce((at, { start }) => Math.min(at, start), Infinity))
  return times.reduce((latest, at) => (at <= seenAt ? Math.max(latest, at) : latest), -Infinity)
}

/**
 * Returns a function that gives the earliest time of the votes that finalize a block. `before` is a time by which they
 * had been cast.
 */
function firstVotes({ blocks, record }: RunHistory): (block: BlockFacts, before: number) => number {
  const { checkpointInterval, blockIntervalMs } = record.testnet
  if (record.testnet.finality === 'instant') return block => proposedAfter({ blocks, record }, block)
  // With duties, a checkpoint is finalized by the votes of a later epoch, so they come at least one epoch after it.
  if (record.testnet.blocks === 'duties')
    return ({ madeAt, stampedAt }) => Math.min(madeAt, stampedAt) + checkpointInterval * blockIntervalMs
  // Otherwise a checkpoint is finalized by the votes for the next one. `next` has for each checkpoint the earliest time
  // at which such a successor can have been made.
  const next = new Map<string, number>()
  for (const block of blocks.known.values()) {
    const { hash, height } = block
    // Where every block is a checkpoint, as with other clients, the votes may be for the block itself.
    if (checkpointInterval === 1 || height % checkpointInterval !== 0) continue
    let ancestor: string | undefined = hash
    for (let step = 0; step < checkpointInterval && ancestor !== undefined; step++)
      ancestor = blocks.parents.get(ancestor)
    if (ancestor !== undefined)
      next.set(ancestor, Math.min(next.get(ancestor) ?? Number.POSITIVE_INFINITY, madeAfter(block)))
  }
  return (block, before) => {
    const successor = next.get(block.hash)
    // If no successor is known from before the report, the votes may be as old as the block itself.
    return successor !== undefined && successor <= before ? successor : madeAfter(block)
  }
}
