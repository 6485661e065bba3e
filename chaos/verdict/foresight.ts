// Predicts the gaps that will keep a run from passing, as far as they are certain before the first fault (ADR 11). A
// *gap* is a promise that the run cannot test, and it *blocks* a pass if one of the faults is meant to test that
// promise. Each gap comes from the module of its check, and gaps.ts decides whether it blocks.

import type { Lacks } from '../../api/abilities.ts'
import { type Finding, findingIds, type Gap, type JudgedGap } from '../../api/results/verdict.ts'
import type { RunHistory } from '../history/history.ts'
import { highestFinalized } from '../history/rounds.ts'
import type { IntendedRun, RunObstacle } from '../model/intended-run.ts'
import { servicesOf } from '../model/select.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { findMissingCrashPromise, foreseeDurabilityGaps } from './durability/coverage.ts'
import { acceptanceOf, gapSentence, judgeGap, testsOnChain } from './gaps.ts'
import { knownGaps } from './known-gaps.ts'
import { foreseeValidatorGaps } from './liveness/validators.ts'
import { foreseeForkGaps } from './safety/fork.ts'
import { foreseeMissedReorgs } from './services/dead-blocks.ts'

export const CANNOT_PASS = 'the run cannot pass'

/** Returns the blocking gaps that the files show. With the history of the steady state, it adds what that shows. */
export function foreseeGaps(
  { experiment, compiled, testnet, isScripted }: IntendedRun,
  steady?: RunHistory,
): JudgedGap[] {
  const faults = compiled.filter(({ isOnServices }) => !isOnServices)
  const traits = testsOnChain(compiled, testnet)
  const judged = (id: Finding['id'], gaps: readonly Gap[]) => gaps.map(gap => judgeGap(id, gap, testnet, traits))
  // The later faults of a script may close the gaps that its first one leaves.
  const settled = isScripted ? [] : faults
  const hasFinalBlocks = steady ? highestFinalized(steady.rounds) > 0 : experiment.steadyState.finalizing
  const all = [
    ...findingIds.flatMap(id => judged(id, knownGaps(testnet, id))),
    ...judged('fork', steady ? foreseeForkGaps(steady) : []),
    ...judged('durability', foreseeDurabilityGaps(testnet, settled, hasFinalBlocks)),
    ...judged('validators', steady ? foreseeValidatorGaps(steady) : []),
    ...servicesOf(testnet.nodes).flatMap(service =>
      judged(`service-${service.name}`, foreseeMissedReorgs(service, settled)),
    ),
  ]
  return all.filter(({ status }) => status === 'blocking')
}

/**
 * Returns the gaps of `foreseeGaps` as obstacles. Their advice is to accept all of them together, because a file has
 * only one `acceptGaps` list.
 */
export function findGapObstacles(run: IntendedRun, steady?: RunHistory): RunObstacle[] {
  const gaps = foreseeGaps(run, steady)
  const accepted = run.testnet.acceptGaps ?? []
  const all = acceptanceOf([...accepted, ...new Set(gaps.map(({ id }) => id))])
  const sentences = gaps.map(gap =>
    gapSentence(gap).replace(acceptanceOf([...accepted, gap.id]), `${all} in the Testnet and start it anew`),
  )
  return [...new Set(sentences)].map(sentence => ({ text: `${CANNOT_PASS}, because ${sentence}` }))
}

/**
 * Returns the abilities that a node or a service lacks if its writes have not been watched since its first start. A
 * power loss can then drop only what the node writes during the run, which leaves a gap. So the node lacks the ability
 * `powerLoss`, unless that gap is accepted or the chain promises nothing about crashes.
 */
export function lacksWithoutWatch(testnet: TestnetFacts, node: string): Lacks {
  const { nodes, acceptGaps = [] } = testnet
  const id = nodes.some(({ name }) => name === node) ? 'durability' : `service-${node}`
  const isUnpromised = id === 'durability' && findMissingCrashPromise(testnet)?.isPromised === false
  if (acceptGaps.includes(id) || isUnpromised) return {}
  return {
    powerLoss: {
      reason: 'the nodes do not have `spec.chaos.watchWrites: true` from their first start on',
      fix: 'delete the testnet with its data, and start it with that line',
    },
  }
}
