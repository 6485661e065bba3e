// Finding: how deep the reorgs went, per node.

import type { BlockRef } from '../../api/observation.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural } from '../../foundation/format.ts'
import type { TimeSpan } from '../connectivity.ts'
import type { NodeChain } from '../convergence.ts'
import { findLimit, type Limit } from '../experiment/limits.ts'
import type { Experiment } from '../experiment/values.ts'
import { headOfChain, parentOf } from './block-history.ts'
import { lostStretches } from './invariants/durability.ts'
import { chainContains } from './main-chain.ts'
import type { Observations } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured, unknown } = finding('reorg-depth', 'Reorg depth')

/** Returns the limit whose `atMost` this finding judges. It also counts the blocks that all nodes lost, which no node reports as a reorg. */
export const reorgLimit = (experiment: Experiment): Limit | undefined => findLimit(experiment, 'reorgDepth', 'recovery')

export function checkReorgDepth(observations: Observations): Finding {
  const { faults, record, names, events, ended } = observations
  const max = reorgLimit(record.experiment)?.atMost
  const limit = max === undefined ? 'none set' : `at most ${plural(max, 'block')}`
  if (!faults) return unknown('no fault was injected', { limit })
  const reorgs = events('reorg').filter(({ event }) => event.at >= faults.from)
  const deepest = deepestReorgs(observations, { from: faults.from, to: Number.POSITIVE_INFINITY })
  const unobserved = names.filter(
    node =>
      observations.hasGap(node, faults.from, ended) && !observations.after.some(({ digests }) => digests.has(node)),
  )
  // Blocks that all nodes lost in a crash were reverted too.
  const lost = lostStretches(observations).map(({ heights }) => heights.length)
  const depth = Math.max(0, ...deepest.values(), ...lost)
  // Every node of the losing side reverts the same blocks: a sum over nodes would count a transaction many times.
  const perNode = [...deepest]
    .sort((a, b) => b[1] - a[1])
    .map(([node, blocks]) => {
      const own = reorgs.filter(entry => entry.node === node)
      const returned = own.reduce((sum, { event }) => sum + event.returned, 0)
      return { node, blocks, reorgs: own.length, returned }
    })
  const evidence = perNode.map(
    ({ node, blocks, reorgs, returned }) =>
      `${node}: ${plural(blocks, 'block')} deep, ${plural(reorgs, 'reorg')}, ${plural(returned, 'transaction')} left its chain`,
  )
  const returned = Math.max(0, ...perNode.map(node => node.returned))
  const fields = {
    limit,
    figures: {
      deepestBlocks: depth,
      reorgs: reorgs.length,
      mostReturnedTransactions: returned,
    },
    evidence,
  }
  // Whether they came back is a finding of its own: the client of another project may have dropped them.
  const back = returned > 0 ? `; at most ${plural(returned, 'transaction')} left the chain of a node` : ''
  const value = `${plural(depth, 'block')} at the deepest${back}`
  if (max !== undefined && depth > max) return measured(false, { value, ...fields })
  if (unobserved.length > 0)
    return (max === undefined ? unknown : unmeasured)(`events of ${unobserved.join(', ')} are missing`, fields)
  return max === undefined ? unknown(value, fields) : measured(true, { value, ...fields })
}

/** Returns by node the most blocks that it reverted at once in the time. Samples count too, because events may be missing. */
export function deepestReorgs(observations: Observations, span: TimeSpan): Map<string, number> {
  const deepest = reorgsBetweenSamples(observations, span)
  for (const { node, event } of observations.events('reorg'))
    if (event.at >= span.from && event.at < span.to) deepest.set(node, Math.max(deepest.get(node) ?? 0, event.depth))
  return deepest
}

function reorgsBetweenSamples(observations: Observations, { from, to }: TimeSpan): Map<string, number> {
  const deepest = new Map<string, number>()
  const last = new Map<string, NodeChain & { readonly startedAt: number }>()
  for (const { at, views, digests } of observations.rounds) {
    for (const view of views) {
      const before = last.get(view.name)
      const startedAt = digests.get(view.name)!.startedAt
      last.set(view.name, { ...view, startedAt })
      // A new process may have lost its data, which reverts nothing. It reports reorganisations as events.
      if (before?.startedAt !== startedAt || at < from || at >= to || before.recent === view.recent) continue
      const depth = revertedBlocks(observations, before, view)
      if (depth > (deepest.get(view.name) ?? 0)) deepest.set(view.name, depth)
    }
  }
  return deepest
}

/** Counts the blocks of a chain that a later one is known not to contain. A client that prunes lists too few to show that by itself. */
function revertedBlocks(observations: Observations, before: NodeChain, after: NodeChain): number {
  let depth = 0
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  for (let block: BlockRef | undefined = headOfChain(before); block && block.height > 0; depth++) {
    if (chainContains(observations, after, block) !== false) break
    block = parentOf(observations.blocks, block)
  }
  return depth
}
