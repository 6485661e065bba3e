// Adds clock faults to a failed experiment while the search shrinks its list of transactions. A client that reads its
// wall clock in a transaction disagrees with its peers only if they execute the block on different sides of a deadline.
// That happens by luck, so a shorter list rarely fails again. With wrong clocks it fails every time.

import { canSpare } from '../../model/chain/quorum.ts'
import { type Candidate, type CheckedCandidate, type WrittenFault, withFaults } from '../candidate.ts'
import { isList } from './lists.ts'

/**
 * This skew is far more than the time between two nodes' executions of a block, and little enough for a chain to go on.
 */
const SKEW = '10s'

/**
 * Returns the candidate with one clock ahead and another behind for as long as its list lasts. The candidate must have
 * one stage. Nodes that are no validators are chosen first, and the first node, which has the generator, never is. If
 * the chain can spare only one node, only the clock that is ahead is added.
 */
export function withSkewedClocks({ testnet }: CheckedCandidate, candidate: Candidate): Candidate {
  const nodes = testnet.nodes
    .slice(1)
    .filter(({ joins }) => !joins)
    .toSorted((a, b) => a.weight - b.weight)
  const { faults } = candidate.experiment.spec
  const duration = faults.find(isList)?.duration
  const skews = (['ahead', 'behind'] as const).flatMap((direction, index): WrittenFault[] => {
    const node = nodes[index]
    const skewed = nodes.slice(0, index + 1).map(({ name }) => name)
    if (!node || !duration || !canSpare(skewed, testnet)) return []
    return [{ name: `clock-${direction}`, duration, select: { names: [node.name] }, clock: { [direction]: SKEW } }]
  })
  return withFaults(candidate, [...faults, ...skews])
}
