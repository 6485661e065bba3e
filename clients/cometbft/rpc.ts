// The methods of CometBFT's JSON-RPC that sidecars use, and the parts of their answers that they read.

import { z } from 'zod'
import type { ApiTarget } from '../observer/api-target.ts'
import { callRpc, parseResult } from '../observer/json-rpc.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'

export const limits = { withinMs: QUERY_WITHIN_MS, maxBytes: 64 * 1_024 * 1_024 }

/** CometBFT sends whole numbers as strings. */
const count = z
  .string()
  .regex(/^\d{1,15}$/)
  .transform(Number)
/** Since v0.34, some small values are JSON numbers instead. */
const small = z.union([z.int(), count])
const hash = z
  .string()
  .regex(/^([0-9A-F]{64})?$/)
  .transform(text => text.toLowerCase())
const time = z.string().transform((text, context) => {
  const at = Date.parse(text)
  if (Number.isNaN(at)) context.addIssue('is not a time')
  return at
})
const integer = z
  .string()
  .regex(/^-?\d+$/)
  .transform(BigInt)
const base64 = z.string().transform(text => Buffer.from(text, 'base64'))
/** The application's verdict on a transaction or a query. Code 0 means success. */
const checked = z.object({ code: z.int(), log: z.string() })
/** Events are most of an answer, and few readers need them, so they are parsed where they are used. */
const events = z.unknown().optional()
const gas = z
  .string()
  .regex(/^-?\d+$/)
  .optional()
/** The result of a transaction in a block. */
const executed = z.object({
  code: z.int(),
  codespace: z.string().optional(),
  log: z.string().optional(),
  gas_wanted: gas,
  gas_used: gas,
  data: z.string().nullish(),
  events,
})
/** A fork may lack this field of a header, or fill it with something else. */
const commitment = hash.optional().catch(undefined)

const schemas = {
  status: z.object({
    node_info: z.object({ version: z.string(), network: z.string(), id: z.string().default('') }),
    validator_info: z.object({ address: z.string(), voting_power: integer }).optional().catch(undefined),
    sync_info: z.object({
      latest_block_hash: hash,
      latest_block_height: count,
      earliest_block_height: count,
      catching_up: z.boolean().optional(),
    }),
  }),
  blockchain: z.object({
    block_metas: z.array(
      z.object({
        block_id: z.object({ hash }),
        header: z.object({
          height: count,
          time,
          last_block_id: z.object({ hash }),
          proposer_address: z.string(),
          validators_hash: hash,
          next_validators_hash: commitment,
          evidence_hash: hash,
        }),
        num_txs: count,
      }),
    ),
  }),
  commit: z.object({
    signed_header: z.object({
      commit: z.object({
        signatures: z.array(z.object({ block_id_flag: z.int(), timestamp: time, validator_address: z.string() })),
      }),
    }),
  }),
  block: z.object({
    block_id: z.object({ hash }),
    block: z.object({
      header: z.object({
        version: z.unknown().optional(),
        last_block_id: z.object({ hash }),
        app_hash: commitment,
        data_hash: commitment,
        last_results_hash: commitment,
      }),
      data: z.object({ txs: z.array(base64).nullable() }),
      evidence: z.object({
        // The other kind of evidence, an attack on a light client, has no votes.
        evidence: z
          .array(
            z.object({
              value: z.object({ vote_a: z.object({ height: count, validator_address: z.string() }).optional() }),
            }),
          )
          .nullable(),
      }),
    }),
  }),
  // The application leaves out what is zero or empty.
  abci_info: z.object({
    response: z.object({
      data: z.string().optional(),
      version: z.string().optional(),
      app_version: z.string().optional(),
      last_block_height: count.optional(),
      last_block_app_hash: base64.optional(),
    }),
  }),
  validators: z.object({
    total: count,
    validators: z.array(z.object({ address: z.string(), voting_power: integer, proposer_priority: integer })),
  }),
  consensus_state: z.object({
    round_state: z.object({
      'height/round/step': z.string().regex(/^\d{1,15}\/\d{1,10}\/\d{1,3}$/),
      height_vote_set: z.array(
        z.object({ round: small, prevotes: z.array(z.string()), precommits: z.array(z.string()) }),
      ),
      proposer: z.object({ index: small }),
    }),
  }),
  net_info: z.object({
    peers: z.array(
      z.object({ node_info: z.object({ id: z.string() }), is_outbound: z.boolean(), remote_ip: z.string() }),
    ),
  }),
  num_unconfirmed_txs: z.object({ total: count, total_bytes: count }),
  block_results: z.object({
    txs_results: z.array(executed).nullable(),
    finalize_block_events: events,
    // Releases before v0.38 have these two fields instead.
    begin_block_events: events,
    end_block_events: events,
  }),
  broadcast_tx_sync: checked,
  check_tx: checked,
  tx: z.object({ height: count, tx_result: checked }),
  abci_query: z.object({
    response: checked.extend({ key: z.string().nullish(), value: base64.nullable(), height: count.optional() }),
  }),
}
export type CometbftMethod = keyof typeof schemas
export type CometbftAnswer<M extends CometbftMethod> = z.infer<(typeof schemas)[M]>

const compiled = new Map<CometbftMethod, z.ZodType>()

export type CometbftTxResult = NonNullable<CometbftAnswer<'block_results'>['txs_results']>[number]
export type CometbftRoundState = CometbftAnswer<'consensus_state'>['round_state']

/**
 * Makes a call, and returns its checked result.
 * @throws RpcError, or Error when the node does not answer or answers something else
 */
export async function askCometbft<M extends CometbftMethod>(
  target: ApiTarget,
  method: M,
  params: object = {},
  ownLimits = limits,
): Promise<CometbftAnswer<M>> {
  return parseCometbftAnswer(method, await callRpc(target, { jsonrpc: '2.0', method, params }, ownLimits))
}

/** Returns the checked result of a call. @throws ContractError */
export const parseCometbftAnswer = <M extends CometbftMethod>(method: M, result: unknown): CometbftAnswer<M> =>
  parseResult(
    compiled.getOrInsertComputed(method, () => z.compile(schemas[method])),
    method,
    result,
  ) as CometbftAnswer<M>

/**
 * Returns the positions of the transactions that failed, in a block that has `count` of them.
 * @throws Error when the node does not have a result for each
 */
export async function failedTransactions(
  target: ApiTarget,
  height: number,
  count: number,
): Promise<ReadonlySet<number>> {
  if (count === 0) return new Set()
  const results = (await askCometbft(target, 'block_results', { height: String(height) })).txs_results ?? []
  if (results.length < count)
    throw new Error(`it has results for ${results.length} of the ${count} transactions in its block ${height}`)
  return new Set(results.flatMap(({ code }, index) => (code === 0 ? [] : [index])))
}
