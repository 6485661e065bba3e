// Proposes a software upgrade on a Cosmos SDK chain, and votes on it.

import { randomUUID } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Proposal, ProposalStatus } from 'cosmjs-types/cosmos/gov/v1/gov'
import { QueryClientImpl as GovernanceQueries, QueryProposalsRequest } from 'cosmjs-types/cosmos/gov/v1/query'
import { QueryClientImpl as UpgradeQueries } from 'cosmjs-types/cosmos/upgrade/v1beta1/query'
import type { ProposalState } from '../../api/control/governance.ts'
import { span } from '../../foundation/text/format.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import { commitTimeoutMs } from '../cometbft/spec.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import type { ChainApiParts, Governance } from '../observer/chain-api.ts'
import { validatorKeyOf } from '../observer/known-nodes.ts'
import { TRANSFER_GAS_LIMIT } from './fee.ts'
import { Operators, queryTransport } from './operators.ts'
import type { ChainFacts } from './preset/accounts.ts'

const GAS_LIMIT = 2 * TRANSFER_GAS_LIMIT
/**
 * The upgrade height leaves this margin: the time in which the program signs the proposal, and the blocks for which the
 * proposal and its tally may have to wait.
 */
const MARGIN = { ms: 3_000, blocks: 6 }
const NEWEST_PROPOSALS = QueryProposalsRequest.fromPartial({ pagination: { limit: 20n, reverse: true } })
const PERIOD_FIELD = '`voting` in `spec.chain.calendar`'

/** Returns the `Governance` of a chain. It sends with the keys of the operators in the node's keyring. */
export function cosmosGovernance(parts: ChainApiParts, target: ApiTarget, facts: ChainFacts): Governance {
  const { dataDir, genesis } = parts.config
  const governance = new GovernanceQueries(queryTransport(target))
  const upgrades = new UpgradeQueries(queryTransport(target))
  const operators = new Operators(parts, target, facts)
  const send = (from: string, words: readonly string[]): Promise<string> =>
    operators.send(from, ['gov', ...words, '--gas', String(GAS_LIMIT)])
  const isOfGenesis = (node: string): boolean =>
    genesis.validators.some(({ publicKey }) => publicKey === validatorKeyOf(parts.config, node))

  return {
    async proposeUpgrade({ plan, proposer, height: wanted, blockIntervalMs, withinMs }) {
      // SDK 0.47 demands a type, and answers with all parameters.
      const { params } = await governance.Params({ paramsType: 'deposit' })
      const votingMs = 1_000 * Number(params?.votingPeriod?.seconds ?? 0)
      if (votingMs > withinMs)
        throw new Error(`a vote takes ${span(votingMs)}: shorten ${PERIOD_FIELD}, or raise \`upgrade.within\``)
      const { address: authority } = await upgrades.Authority()
      const head = (await askCometbft(target, 'status')).sync_info.latest_block_height
      // The upgrade height must still be ahead when the vote ends, so it assumes the fastest blocks. A validator that
      // has a quorum by itself waits for no votes, so its blocks come faster than configured.
      const unopposedMs = Math.max(commitTimeoutMs(genesis.blockIntervalMs), genesis.blockIntervalMs / 2)
      const fastestMs = Math.min(blockIntervalMs, unopposedMs)
      const height = wanted ?? head + Math.ceil((votingMs + MARGIN.ms) / fastestMs) + MARGIN.blocks
      const deposit = params?.minDeposit.map(({ amount, denom }) => amount + denom).join()
      const upgrade = { authority, plan: { name: plan, height: String(height) } }
      const messages = [{ '@type': '/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade', ...upgrade }]
      const title = `Upgrade to ${plan}`
      // The chain assigns the proposal's id later, so `proposal` recognizes it by this mark in its summary.
      const mark = randomUUID()
      const file = join(dataDir, `proposal-${plan}.json`)
      await writeFile(file, JSON.stringify({ messages, deposit, title, summary: `${title} (${mark})` }))
      try {
        return { height, mark, transaction: await send(proposer, ['submit-proposal', file]) }
      } finally {
        await rm(file, { force: true })
      }
    },
    async proposal({ transaction, mark }) {
      const { proposals } = await governance.Proposals(NEWEST_PROPOSALS)
      const proposal = proposals.find(({ summary }) => summary.includes(mark))
      if (proposal) return stateOfProposal(proposal)
      // The proposal is not on the chain. Its transaction is looked up only to learn whether it has failed. A lookup
      // without a result proves nothing, because the node's index may be off or may have lost the block.
      const hash = Uint8Array.fromHex(transaction).toBase64()
      const { code, log } = (await askCometbft(target, 'tx', { hash }).catch(() => undefined))?.tx_result ?? {}
      return code ? { state: 'failed', reason: `was refused with code ${code}: ${log}` } : { state: 'pending' }
    },
    async vote(id, { validator, vote }) {
      // This keyring may lack the operator of a node that has joined.
      if (!isOfGenesis(validator)) await operators.accountOf(validator)
      await send(validator, ['vote', String(id), vote === 'approve' ? 'yes' : 'no'])
    },
    appliedHeight: async name => Number((await upgrades.AppliedPlan({ name })).height),
  }
}

function stateOfProposal({ id, status, failedReason, finalTallyResult }: Proposal): ProposalState {
  if (status === ProposalStatus.PROPOSAL_STATUS_VOTING_PERIOD) return { state: 'voting', id: Number(id) }
  if (status === ProposalStatus.PROPOSAL_STATUS_PASSED) return { state: 'passed' }
  if (status === ProposalStatus.PROPOSAL_STATUS_DEPOSIT_PERIOD)
    return { state: 'failed', reason: 'needs a larger deposit than `min_deposit`' }
  // Before SDK 0.50 a proposal has no reason.
  const said = failedReason && `: ${failedReason}`
  if (status !== ProposalStatus.PROPOSAL_STATUS_REJECTED)
    return { state: 'failed', reason: `won the vote, but failed${said}` }
  const { yesCount: yes, noCount: no } = finalTallyResult ?? {}
  const advice = no === '0' ? `; if votes came too late, lengthen ${PERIOD_FIELD}` : ''
  return { state: 'failed', reason: `was rejected${said} (${yes} for it, ${no} against)${advice}` }
}
