// What the runner and a sidecar exchange to take an upgrade through the governance of a chain.
import { z } from 'zod'

/** The name of an upgrade plan, as the Cosmos SDK calls a scheduled upgrade. */
export const planName = z
  .string()
  .max(63)
  .regex(/^[A-Za-z0-9][-A-Za-z0-9_.+]*$/, 'expected letters, digits, dots and dashes')
  .meta({ examples: ['v2'] })

/** The votes are not called `yes` and `no`, because the YAML parser of kubectl turns those into booleans. */
export const proposalVote = z.enum(['approve', 'reject'])
export type ProposalVote = z.infer<typeof proposalVote>

const validator = z.string().regex(/^[a-z0-9][-a-z0-9]{0,252}$/)

/** The runner's request that a sidecar submit the proposal of an upgrade. */
export const upgradeRequestSchema = z.object({
  plan: planName,
  /** The validator whose operator submits the proposal and pays the deposit. */
  proposer: validator,
  /** The height of the upgrade. Without it, the sidecar chooses a height that the chain reaches soon after the vote. */
  height: z.int().min(1).optional(),
  blockIntervalMs: z.number().positive(),
  /** The time that the vote may take. */
  withinMs: z.number().min(0),
})
export type UpgradeRequest = z.infer<typeof upgradeRequestSchema>

/**
 * The sidecar's answer to that request. `height` is the height of the upgrade, and `transaction` is the id of the
 * transaction that submits the proposal. `mark` is a word that only this proposal contains.
 */
export const sentProposalSchema = z.object({
  height: z.int().min(1),
  transaction: z.string().regex(/^[0-9a-f]{64}$/i),
  mark: z.string().min(1).max(64),
})
export type SentProposal = z.infer<typeof sentProposalSchema>

/** The message of a refusal begins with this text if the node may accept the request after its next block. */
export const REFUSED_FOR_NOW = 'it is refused for now'

export const proposalStateSchema = z.discriminatedUnion('state', [
  z.object({ state: z.enum(['pending', 'passed']) }),
  z.object({ state: z.literal('voting'), id: z.int().min(0) }),
  /** `reason` continues a sentence that begins with the proposal. */
  z.object({ state: z.literal('failed'), reason: z.string() }),
])
export type ProposalState = z.infer<typeof proposalStateSchema>

/** One validator's vote on the proposal. */
export const ballotSchema = z.object({ validator, vote: proposalVote })
export type Ballot = z.infer<typeof ballotSchema>
