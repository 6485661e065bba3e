// What the conditions of a testnet demand of its chain, in every world.
import { isFinalByVotes } from '../api/promises.ts'
import { checkpointBlocks } from '../chaos/model/convergence.ts'
import type { ChainTerms } from './convergence.ts'
import type { ExpandedTestnet } from './spec.ts'

/** Returns the terms for `networkConditions`. Only a chain whose blocks are final by votes must finalize to be ready. */
export const chainTermsOf = ({
  genesis,
  promises,
  blockIntervalFrom,
}: Pick<ExpandedTestnet, 'genesis' | 'promises' | 'blockIntervalFrom'>): ChainTerms => ({
  blockIntervalMs: genesis.blockIntervalMs,
  ...(blockIntervalFrom === 'measurement' && { isIntervalMeasured: true }),
  checkpointInterval: isFinalByVotes(promises.finality) ? checkpointBlocks({ ...genesis, ...promises }) : null,
  ...(!promises.emptyBlocks && { emptyBlocks: false }),
})
