// Finding: no finalized blocks conflict, and no node finalized a block while the quorum could not reach it.

import { shortHash } from '../../api/hash.ts'
import { isFinalByVotes } from '../../api/promises.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural } from '../../foundation/format.ts'
import { exceedsQuorum, hasQuorum, sumOfWeights } from '../quorum.ts'
import { ancestorAt, belowMadeAt, CLOCK_MS } from './block-history.ts'
import type { Observations } from './observations.ts'
import type { Weights } from './validator-sets.ts'
import { finding, moment } from './wording.ts'

const { measured, unmeasured, unknown } = finding('finality', 'Finality safe')

/** A sample and the event of the same block differ by less. */
const SAME_EVENT_MS = 2_000

/** A node's report of a finalized block, which other nodes may have finalized long before. */
export interface FinalityReport {
  readonly node: string
  readonly at: number
  readonly hash: string
  readonly height: number
}

export function checkFinality(observations: Observations): Finding {
  const { record } = observations
  const apart = record.experiment.expect === 'apart'
  // Otherwise only the client knows when a block may become final.
  const isVoted = isFinalByVotes(record.testnet.finality)
  const conflictLimit = apart ? 'sides may contradict each other, as expected' : 'no conflict'
  const limit = `${conflictLimit}${isVoted ? '; nothing finalized without the quorum' : ''}`
  if (record.testnet.finality === 'none') return unknown('blocks of this chain are never final', { limit: 'none' })
  const reports = finalityReports(observations)
  if (reports.length === 0) return unmeasured('nothing about finality was recorded', { limit })
  const conflicts = conflictsOf(observations, reports)
  const breaches = isVoted ? withoutQuorum(observations, reports) : []
  const highest = Math.max(...reports.map(({ height }) => height))
  const figures = { conflicts: conflicts.length, withoutQuorum: breaches.length, highestFinalized: highest }
  const evidence = [...conflicts, ...breaches, ...(isVoted ? quorumOf(observations) : [])]
  const withoutVotes = isVoted ? `, ${plural(breaches.length, 'checkpoint')} without the quorum` : ''
  const value = `finalized up to height ${highest}, ${plural(conflicts.length, 'conflict')}${withoutVotes}`
  const fields = { limit, figures, evidence }
  const [example] = [...(apart ? [] : conflicts), ...breaches]
  if (example) return measured(false, { value: `${value} (${example})`, ...fields })
  if (highest === 0) {
    const open = record.experiment.steadyState.finalizing ? unmeasured : unknown
    return open(isVoted ? 'no checkpoint was ever finalized' : 'the clients report no final block', fields)
  }
  return measured(true, { value, ...fields })
}

/** The first report of each node and block, from events and, where these are missing, from samples. */
export function finalityReports({ events, rounds }: Observations): FinalityReport[] {
  const first = new Map<string, FinalityReport>()
  const add = (report: FinalityReport): void => {
    const key = `${report.node} ${report.hash}`
    const known = first.get(key)
    if (!known || report.at < known.at) first.set(key, report)
  }
  for (const { node, event } of events('finalized')) {
    const { at, hash, height } = event
    add({ node, at, hash, height })
  }
  const reported = new Map(first)
  for (const { digests, answeredAt } of rounds)
    for (const [node, { finalized }] of digests) {
      const at = answeredAt.get(node)!
      const event = reported.get(`${node} ${finalized.hash}`)
      // An event says when exactly. One that is much later is that of another process, which learned it again.
      if (!event || event.at - at > SAME_EVENT_MS) add({ node, at, ...finalized })
    }
  return [...first.values()]
}

function conflictsOf(observations: Observations, reports: readonly FinalityReport[]): string[] {
  const byHeight = new Map<number, FinalityReport>()
  const conflicts = new Set<string>()
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  for (const report of reports.filter(({ height }) => height > 0).sort((a, b) => a.at - b.at)) {
    const other = byHeight.get(report.height)
    if (!other) byHeight.set(report.height, report)
    else if (other.hash !== report.hash)
      conflicts.add(
        `height ${report.height}: ${shortHash(other.hash)} by ${other.node}, ${shortHash(report.hash)} by ${report.node}, ${moment(observations, report.at)}`,
      )
  }
  // The lower of two finalized blocks must be an ancestor of the higher, as far as parents are recorded.
  const ladder = [...byHeight.values()].sort((a, b) => a.height - b.height)
  for (const [index, lower] of ladder.entries()) {
    const upper = ladder[index + 1]
    if (!upper) break
    const ancestor = ancestorAt(observations, upper, lower.height)
    if (ancestor !== undefined && ancestor !== lower.hash)
      conflicts.add(
        `${shortHash(upper.hash)} at ${upper.height} does not descend from ${shortHash(lower.hash)} at ${lower.height}: ${upper.node} and ${lower.node}, ${moment(observations, Math.max(upper.at, lower.at))}`,
      )
  }
  return [...conflicts]
}

/**
 * Blocks that a node reports as finalized although the quorum's votes cannot have reached it. Votes for the next checkpoint
 * finalize a checkpoint, so they were cast after that block was made and travelled over the links that existed since.
 */
function withoutQuorum(observations: Observations, reports: readonly FinalityReport[]): string[] {
  const { connectivity, record, names, eras } = observations
  const votedSince = firstVotes(observations)
  const fixed = new Map(record.testnet.nodes.map(({ name, weight }) => [name, weight]))
  const weightsAt = (height: number): Weights | undefined =>
    record.testnet.validators === 'fixed' && eras.length === 0
      ? fixed
      : eras.findLast(({ fromHeight, toHeight }) => fromHeight <= height && height <= toHeight)?.weights
  const known = new Set(names)
  const sums = new Map<Weights, Map<ReadonlySet<string>, readonly [reached: number, total: number]>>()
  return reports.flatMap(({ node, at, hash, height }) => {
    // Every node begins with the genesis.
    const weights = height === 0 ? undefined : weightsAt(height)
    const since = weights && votedSince(hash, at)
    if (!weights || since === undefined) return []
    const voters = connectivity.reaching(node, since - CLOCK_MS, at + CLOCK_MS)
    // Nothing is known of the links of a validator that is not a node of the testnet.
    const sum = (isCounted: (name: string) => boolean): number =>
      [...weights].reduce((all, [name, weight]) => all + (isCounted(name) ? weight : 0), 0)
    const [weight, total] = sums
      .getOrInsertComputed(weights, () => new Map())
      .getOrInsertComputed(voters, () => [sum(name => voters.has(name) || !known.has(name)), sum(() => true)])
    if (total === 0) return []
    if (hasQuorum(weight, total, record.testnet)) return []
    return [
      `${node} finalized height ${height}, and only ${weight} of ${total} of the weight could reach it, ${moment(observations, at)}`,
    ]
  })
}

/** The earliest time of votes that finalize a block, given a time before which they were cast; undefined when no event dates the block. */
function firstVotes({ blocks, record }: Observations): (hash: string, before: number) => number | undefined {
  const { checkpointInterval } = record.testnet
  if (record.testnet.finality === 'instant')
    return hash => {
      const block = blocks.known.get(hash)
      return block && belowMadeAt(blocks, block)
    }
  if (record.testnet.blocks === 'duties')
    return hash => {
      const block = blocks.known.get(hash)
      // The next epoch begins then at the earliest, whichever slots are empty.
      return block && block.madeAt + checkpointInterval * record.testnet.blockIntervalMs
    }
  const next = new Map<string, number>()
  for (const { hash, height, madeAt } of blocks.known.values()) {
    // Where every block is a checkpoint, as with other clients, the votes may be for the block itself.
    if (checkpointInterval === 1 || height % checkpointInterval !== 0) continue
    let ancestor: string | undefined = hash
    for (let step = 0; step < checkpointInterval && ancestor !== undefined; step++)
      ancestor = blocks.parents.get(ancestor)
    if (ancestor !== undefined) next.set(ancestor, Math.min(next.get(ancestor) ?? Number.POSITIVE_INFINITY, madeAt))
  }
  return (hash, before) => {
    const successor = next.get(hash)
    // Other clients' chains can finalize a block without a later one.
    return successor !== undefined && successor <= before ? successor : blocks.known.get(hash)?.madeAt
  }
}

/** Returns for each partition the number of nodes that the quorum could not reach, which explains stalled finality. */
function quorumOf({ connectivity, record, nodes, full, windows }: Observations): string[] {
  const { numerator, denominator } = record.testnet.quorum
  const weights = new Map(nodes.map(({ name, weight }) => [name, weight]))
  const total = sumOfWeights(nodes)
  return windows.flatMap(({ compiled, from, to }) => {
    if (!compiled.traits.splitsNetwork) return []
    const network = connectivity.at((from + to) / 2)
    const weak = full.filter(name => {
      const weight = [...network.heardBy(name)].reduce((sum, other) => sum + (weights.get(other) ?? 0), 0)
      return !hasQuorum(weight, total, record.testnet)
    })
    return [
      `${compiled.fault.name}: ${plural(weak.length, 'node')} without the quorum${exceedsQuorum(record.testnet) ? ', more than' : ' of'} ${numerator}/${denominator}`,
    ]
  })
}
