// Proposes a software upgrade on a Cosmos SDK chain, and votes on it. The chain's own program signs, because only it knows the keys
// of the operators. The field numbers are those of cosmos/gov/v1 and cosmos/upgrade/v1beta1.

import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import type { ProposalState } from '../../api/governance.ts'
import { span } from '../../foundation/format.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import { commandRunner } from '../generic/exec-commands.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import type { ChainApiParts, Governance } from '../observer/chain-api.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { requiredFee } from './fee.ts'
import type { ChainFacts } from './preset/accounts.ts'
import { decodeFields, type ProtobufFields, textField, wholeField } from './protobuf.ts'
import { TRANSFER_GAS_LIMIT } from './transfer.ts'

const GAS_LIMIT = 2 * TRANSFER_GAS_LIMIT
const COMMAND_WITHIN_MS = workLimitMs(12_000)
/** The time in which the program signs the proposal, and the blocks that it and its tally may have to wait for. */
const MARGIN = { ms: 3_000, blocks: 6 }
const STATUS = { deposit: 1n, voting: 2n, passed: 3n, rejected: 4n }
const PERIOD_FIELD = '`spec.chain.cosmos.genesis.app_state.gov.params.voting_period`'

const sentSchema = z.object({ code: z.int(), txhash: z.string(), raw_log: z.string() })

const textOf = (fields: ProtobufFields, field: number): string => Buffer.from(fields.nested.get(field) ?? []).toString()
const messageOf = (fields: ProtobufFields, field: number): ProtobufFields =>
  decodeFields(fields.nested.get(field) ?? new Uint8Array())

export function cosmosGovernance(parts: ChainApiParts, target: ApiTarget, readFacts: () => ChainFacts): Governance {
  const { client, dataDir, genesis } = parts.config

  async function query(method: string, request: Uint8Array = new Uint8Array()): Promise<ProtobufFields> {
    const { response } = await askCometbft(target, 'abci_query', { path: `/cosmos.${method}`, data: request.toHex() })
    if (response.code !== 0) throw new Error(`the chain does not answer the query cosmos.${method}: ${response.log}`)
    return decodeFields(response.value ?? new Uint8Array())
  }

  /** Runs `tx gov` with the key of a validator's operator, and returns the id of the transaction once the pool has it. */
  async function send(from: string, words: readonly string[]): Promise<string> {
    const { chainId, gasPrice, denoms } = readFacts()
    const attempt = async (fee: readonly string[]) => {
      const printed = await commandRunner(
        parts,
        COMMAND_WITHIN_MS,
      )([
        ...[client.command![0]!, 'tx', 'gov', ...words, '--from', from, '--gas', String(GAS_LIMIT), ...fee],
        ...['--home', dataDir, '--keyring-backend', 'test', '--chain-id', chainId],
        ...['--node', target.url.replace(/^http/, 'tcp'), '--broadcast-mode', 'sync', '--output', 'json', '--yes'],
      ])
      const sent = sentSchema.safeParse(tryParseJson(printed.slice(printed.indexOf('{')))).data
      if (!sent) throw new Error(`\`tx gov ${words[0]}\` printed no result: ${printed.slice(0, 200)}`)
      return sent
    }
    const first = await attempt(gasPrice ? ['--gas-prices', gasPrice] : [])
    const fee = first.code === 0 ? undefined : requiredFee(first.raw_log, denoms)
    const { code, txhash, raw_log } = fee ? await attempt(['--fees', `${fee.amount}${fee.denom}`]) : first
    if (code !== 0) throw new Error(`the application answered code ${code}: ${raw_log}`)
    return txhash
  }

  return {
    async proposeUpgrade({ plan, proposer, height: wanted, blockIntervalMs, withinMs }) {
      // SDK 0.47 demands a type, and answers with all parameters.
      const params = messageOf(await query('gov.v1.Query/Params', textField(1, 'deposit')), 4)
      const votingMs = 1_000 * Number(messageOf(params, 3).whole.get(1) ?? 0)
      if (votingMs > withinMs)
        throw new Error(`a vote takes ${span(votingMs)}: shorten ${PERIOD_FIELD}, or raise \`upgrade.within\``)
      const authority = textOf(await query('upgrade.v1beta1.Query/Authority'), 1)
      const head = (await askCometbft(target, 'status')).sync_info.latest_block_height
      // Blocks that were slow when they were measured may speed up to the configured interval.
      const fastestMs = Math.min(blockIntervalMs, genesis.blockIntervalMs)
      const height = wanted ?? head + Math.ceil((votingMs + MARGIN.ms) / fastestMs) + MARGIN.blocks
      const deposit = params.repeated
        .flatMap(([field, bytes]) => (field === 1 ? decodeFields(bytes) : []))
        .map(coin => `${textOf(coin, 2)}${textOf(coin, 1)}`)
      const upgrade = { authority, plan: { name: plan, height: String(height) } }
      const messages = [{ '@type': '/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade', ...upgrade }]
      const title = `Upgrade to ${plan}`
      const file = join(dataDir, `proposal-${plan}.json`)
      await writeFile(file, JSON.stringify({ messages, deposit: deposit.join(), title, summary: title }))
      try {
        return { height, transaction: await send(proposer, ['submit-proposal', file]) }
      } finally {
        await rm(file, { force: true })
      }
    },
    async proposal(transaction) {
      const hash = Uint8Array.fromHex(transaction).toBase64()
      const found = await askCometbft(target, 'tx', { hash }).catch(error => {
        if (!(error instanceof RpcError && error.message.includes('not found'))) throw error
      })
      if (!found) return { state: 'pending' }
      const { code, log, data } = found.tx_result
      if (code !== 0) return { state: 'failed', reason: `was refused with code ${code}: ${log}` }
      const id = messageOf(messageOf(decodeFields(data ?? new Uint8Array()), 2), 2).whole.get(1) ?? 0n
      return stateOfProposal(messageOf(await query('gov.v1.Query/Proposal', wholeField(1, id)), 1))
    },
    vote: async (id, { validator, vote }) =>
      void (await send(validator, ['vote', String(id), vote === 'approve' ? 'yes' : 'no'])),
    appliedHeight: async plan =>
      Number((await query('upgrade.v1beta1.Query/AppliedPlan', textField(1, plan))).whole.get(1) ?? 0),
  }
}

function stateOfProposal(proposal: ProtobufFields): ProposalState {
  const status = proposal.whole.get(3)
  if (status === STATUS.voting) return { state: 'voting', id: Number(proposal.whole.get(1)) }
  if (status === STATUS.passed) return { state: 'passed' }
  if (status === STATUS.deposit) return { state: 'failed', reason: 'needs a larger deposit than `min_deposit`' }
  // Before SDK 0.50 a proposal has no reason.
  const said = textOf(proposal, 15) && `: ${textOf(proposal, 15)}`
  if (status !== STATUS.rejected) return { state: 'failed', reason: `won the vote, but failed${said}` }
  const [yes, no] = [1, 3].map(field => textOf(messageOf(proposal, 4), field))
  const advice = no === '0' ? `; if votes came too late, lengthen ${PERIOD_FIELD}` : ''
  return { state: 'failed', reason: `was rejected${said} (${yes} for it, ${no} against)${advice}` }
}
