// Derives the `ChainTerms` of a testnet: the block interval and the pace of finality against which its conditions, such
// as `Converged` and `Finalizing`, are checked (convergence.ts).
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { checkpointBlocks } from '../../chaos/model/chain/convergence.ts'
import type { ExpandedTestnet } from '../spec.ts'
import type { ChainTerms } from './convergence.ts'

type ChainFacts = Pick<ExpandedTestnet, 'genesis' | 'promises' | 'blockIntervalFrom' | 'load'>

/**
 * Returns the time between two blocks in milliseconds. A leader may make a further block for each write of the load.
 */
export const intervalUnderLoadMs = ({ genesis: { blockIntervalMs }, promises, load: { rate } }: ChainFacts): number =>
  promises.blocks === 'leader' && rate ? 1_000 / (1_000 / blockIntervalMs + rate) : blockIntervalMs

/**
 * Returns the terms for `networkConditions`. Only a chain whose blocks are final by votes must finalize to be ready.
 */
export function chainTermsOf(facts: ChainFacts): ChainTerms {
  const { genesis, promises, blockIntervalFrom } = facts
  return {
    blockIntervalMs: intervalUnderLoadMs(facts),
    ...(blockIntervalFrom === 'measurement' && { isIntervalMeasured: true }),
    checkpointInterval: isFinalByVotes(promises.finality) ? checkpointBlocks({ ...genesis, ...promises }) : null,
    ...(!promises.emptyBlocks && { emptyBlocks: false }),
  }
}
