// The runner's client for the HTTP ports of one node. Every call has a deadline, and every answer has a size limit.

import { z } from 'zod'
import { type AttackOrder, type AttackReport, attackReportSchema } from '../../api/control/attack.ts'
import {
  type Ballot,
  type ProposalState,
  proposalStateSchema,
  type SentProposal,
  sentProposalSchema,
  type UpgradeRequest,
} from '../../api/control/governance.ts'
import {
  type HostFault,
  type HostFaultStatus,
  type HostReport,
  hostFaultStatusSchema,
  hostReportSchema,
} from '../../api/control/host-faults.ts'
import type { LinkRow } from '../../api/control/link.ts'
import {
  type MaintenanceOrder,
  type MaintenanceReport,
  maintenanceReportSchema,
} from '../../api/control/maintenance.ts'
import type { ChangeRequest } from '../../api/experiment/validator-changes.ts'
import { type Coverage, coverageSchema, MAX_COVERAGE_BYTES } from '../../api/observing/coverage.ts'
import type { FaultStatus, NodeStatus, PeerStatus } from '../../api/observing/observation.ts'
import { checkedNodeStatus, faultStatusSchema, readPeers } from '../../api/observing/read-node.ts'
import { THREADS_ROUTE, type ThreadDumpOrder } from '../../api/observing/thread-dump.ts'
import { type MetricsQuery, type NodeUsage, usageSchema } from '../../api/observing/usage.ts'
import { readingSchema, type ServiceReading } from '../../api/testnet/service.ts'
import {
  type BatchKind,
  type BatchResult,
  type BlockTransfers,
  batchResultSchemas,
  blockTransfersSchema,
  MAX_BATCH_BYTES,
  MAX_BATCH_ITEMS,
} from '../../api/workload/batches.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { type BoundedRequest, requestText, type TextAnswer } from '../../foundation/net/http-request.ts'
import type { OldBlock } from '../journal/record.ts'
import { NodeStream, type NodeStreamOptions } from './node-stream.ts'

export interface NodeEndpoint {
  readonly name: string
  /** This is the base URL of the public port, such as `http://127.0.0.2:8080`. */
  readonly statusUrl: string
  /** This is the base URL of the administration port. */
  readonly adminUrl: string
  readonly adminToken?: string | undefined
  /** This replaces `requestText` for a node that is not on a real network. */
  readonly request?: ((url: string, options: BoundedRequest) => Promise<Omit<TextAnswer, 'headers'>>) | undefined
  /** This replaces `checkedNodeStatus` if `request` asks for the compact form of the status. */
  readonly checkStatus?: ((value: unknown, options: NodeCallOptions) => Promise<NodeStatus>) | undefined
}

const MAX_ANSWER_BYTES = 16 * 1_024 * 1_024
export const CALL_TIMEOUT_MS = 5_000

/** The node answered with an error. `status` is the HTTP status. */
export class NodeRefused extends Error {
  readonly status: number
  constructor(status: number, message: string) {
    super(message)
    this.name = 'NodeRefused'
    this.status = status
  }
}

export interface NodeCallOptions {
  readonly signal: AbortSignal
  readonly timeoutMs?: number
}

const faultsSchema = z.object({ faults: z.array(faultStatusSchema) })
const problemSchema = z.object({ problem: z.string().optional() })
const appliedSchema = z.object({ height: z.int().min(0) })
const blockSchema = z.object({
  hash: z.string(),
  height: z.int().min(0),
  parents: z.array(z.string()),
  transactions: z.array(z.string()),
})
export type ServedBlock = z.infer<typeof blockSchema>
const blocksSchema = z.object({
  blocks: z.array(
    blockSchema.omit({ transactions: true }).extend({
      transactionCount: z.int().min(0).optional(),
      producer: z.string().max(256).optional(),
      timestamp: z.number().optional(),
    }),
  ),
})

/**
 * Calls one node. The methods reject with `NodeRefused` if the node answers with an error, and with a network error if
 * it does not answer in time.
 */
export class NodeClient {
  readonly endpoint: NodeEndpoint
  #stream: NodeStream | undefined
  /** True once a status has had an age, which shows that the node's sidecar polls its client. */
  #isPolled = false

  constructor(endpoint: NodeEndpoint) {
    this.endpoint = endpoint
  }

  get name(): string {
    return this.endpoint.name
  }

  /** Follows the node's events, and resolves once the signal aborts. Meanwhile `status` uses the same connection. */
  follow(options: NodeStreamOptions): Promise<void> {
    this.#stream = new NodeStream(this.endpoint, options)
    return this.#stream.ended
  }

  /**
   * Returns a status that the node has made during this call. It asks over the stream of `follow` if that is open, and
   * otherwise with a request of its own.
   */
  async status(options: NodeCallOptions): Promise<NodeStatus> {
    const { signal, timeoutMs = CALL_TIMEOUT_MS } = options
    const endsAt = performance.now() + timeoutMs
    const reply = await this.#stream?.status(timeoutMs, signal)
    if (reply && 'message' in reply) throw new NodeRefused(reply.status, reply.message)
    const rest = { signal, timeoutMs: this.#stream ? Math.max(1, Math.round(endsAt - performance.now())) : timeoutMs }
    const value = reply?.value ?? tryParseJson(await this.#public('GET', '/status', rest))
    const status = await (this.endpoint.checkStatus ?? checkedNodeStatus)(value, options)
    this.#isPolled ||= status.ageMs !== undefined
    return status
  }

  /** Makes a sidecar that polls its client do so now, so that its events include the newest blocks. */
  async refresh(options: NodeCallOptions): Promise<void> {
    if (this.#isPolled) await this.#public('GET', '/status?fresh=true', options)
  }

  /** Returns the link rules that are in force. The methods below call one such rule a *row*. */
  async faults(options: NodeCallOptions): Promise<readonly FaultStatus[]> {
    return faultsSchema.parse(JSON.parse(await this.#admin('GET', '/v1/faults', options))).faults
  }

  /** Returns a link rule that is in force or has ended recently, or undefined if the node does not remember it. */
  async row(id: string, options: NodeCallOptions): Promise<FaultStatus | undefined> {
    return await unlessMissing(faultStatusSchema, this.#admin('GET', `/v1/faults/${encodeURIComponent(id)}`, options))
  }

  async putRow(row: LinkRow, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', `/v1/faults/${encodeURIComponent(row.id)}`, options, row)
  }

  /** Ends the link rule and returns its counters. Returns undefined if no such rule is in force. */
  async deleteRow(id: string, options: NodeCallOptions): Promise<FaultStatus | undefined> {
    return await unlessMissing(
      faultStatusSchema,
      this.#admin('DELETE', `/v1/faults/${encodeURIComponent(id)}`, options),
    )
  }

  /**
   * Returns the clock, CPU and disk faults that are in force at the node, and the kinds that the node cannot inject.
   */
  async machine(options: NodeCallOptions, withDiskCalls = false): Promise<HostReport> {
    const path = withDiskCalls ? '/v1/host?diskCalls' : '/v1/host'
    return hostReportSchema.parse(JSON.parse(await this.#admin('GET', path, options)))
  }

  /**
   * Returns the code that the node's client has run, with times counted from `since`. Returns undefined if the node has
   * no coverage.
   */
  async coverage(since: number, options: NodeCallOptions): Promise<Coverage | undefined> {
    const call = { ...this.#adminCall('GET', `/v1/coverage?since=${since}`), maxBytes: MAX_COVERAGE_BYTES }
    return await unlessMissing(coverageSchema, callNode(call, options))
  }

  /**
   * Returns why no failpoint can be set at this function of the client, with the fix. Returns undefined if one can be
   * set.
   */
  async whyNoFunction(name: string, options: NodeCallOptions): Promise<string | undefined> {
    const answer = await this.#admin('GET', `/v1/functions?name=${encodeURIComponent(name)}`, options)
    return problemSchema.parse(JSON.parse(answer)).problem
  }

  async putHostFault(fault: HostFault, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', `/v1/host/${encodeURIComponent(fault.id)}`, options, fault)
  }

  /** Ends the fault and returns its counters. Returns undefined if the node remembers no such fault. */
  async deleteHostFault(id: string, options: NodeCallOptions): Promise<HostFaultStatus | undefined> {
    const answer = this.#admin('DELETE', `/v1/host/${encodeURIComponent(id)}`, options)
    return await unlessMissing(hostFaultStatusSchema, answer)
  }

  /**
   * Makes the sidecar of a service read the service's progress. If `node` is given, the sidecar also compares the
   * service's data with that node's.
   */
  async reading(node: string | undefined, options: NodeCallOptions): Promise<ServiceReading> {
    const path = node ? `/v1/service?node=${encodeURIComponent(node)}` : '/v1/service'
    return readingSchema.parse(JSON.parse(await this.#admin('GET', path, options)))
  }

  async putMaintenance(order: MaintenanceOrder, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', `/v1/maintenance/${encodeURIComponent(order.id)}`, options, order)
  }

  /** Returns the report on a maintenance order, or undefined until the node has begun to carry it out. */
  async maintenance(id: string, options: NodeCallOptions): Promise<MaintenanceReport | undefined> {
    return await unlessMissing(
      maintenanceReportSchema,
      this.#admin('GET', `/v1/maintenance/${encodeURIComponent(id)}`, options),
    )
  }

  async deleteMaintenance(id: string, options: NodeCallOptions): Promise<void> {
    await this.#admin('DELETE', `/v1/maintenance/${encodeURIComponent(id)}`, options)
  }

  /** Makes a twin, which is a second node with a validator's key and is otherwise stopped, run until that time. */
  async wakeTwin(until: number, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', '/v1/twin', options, { until })
  }

  /** Stops the node from sending the transactions of `spec.load` for the next `forMs`. */
  async yieldLoad(forMs: number, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', '/v1/load/lease', options, { forMs })
  }

  async putAttack(order: AttackOrder, options: NodeCallOptions): Promise<void> {
    await this.#admin('PUT', `/v1/attacks/${encodeURIComponent(order.id)}`, options, order)
  }

  /** Ends the attack and returns its report. Returns undefined if the attacker remembers no such attack. */
  async deleteAttack(id: string, options: NodeCallOptions): Promise<AttackReport | undefined> {
    return await unlessMissing(
      attackReportSchema,
      this.#admin('DELETE', `/v1/attacks/${encodeURIComponent(id)}`, options),
    )
  }

  async proposeUpgrade(request: UpgradeRequest, options: NodeCallOptions): Promise<SentProposal> {
    return sentProposalSchema.parse(JSON.parse(await this.#admin('POST', '/v1/proposals', options, request)))
  }

  /** Returns what has become of a proposal. */
  async proposal(sent: SentProposal, options: NodeCallOptions): Promise<ProposalState> {
    const answer = await this.#admin('POST', '/v1/proposals/state', options, sent)
    return proposalStateSchema.parse(JSON.parse(answer))
  }

  async vote(proposal: number, ballot: Ballot, options: NodeCallOptions): Promise<void> {
    await this.#admin('POST', `/v1/votes/${proposal}`, options, ballot)
  }

  async changeValidator(request: ChangeRequest, options: NodeCallOptions): Promise<void> {
    await this.#admin('POST', '/v1/validators', options, request)
  }

  /** Returns the height at which the node has applied the plan of an upgrade; 0 when it has not. */
  async appliedHeight(plan: string, options: NodeCallOptions): Promise<number> {
    const answer = await this.#admin('GET', `/v1/plans/${encodeURIComponent(plan)}`, options)
    return appliedSchema.parse(JSON.parse(answer)).height
  }

  /**
   * Returns a block with the ids of its transactions, by its hash or its height on the main chain; undefined when the
   * node has none.
   */
  async block(id: string | number, options: NodeCallOptions): Promise<ServedBlock | undefined> {
    return await unlessMissing(blockSchema, this.#public('GET', `/v1/blocks/${encodeURIComponent(id)}`, options))
  }

  /** Returns at most `limit` blocks of the main chain from a height on, each with its selected parent. */
  async blocks(from: number, limit: number, options: NodeCallOptions): Promise<OldBlock[]> {
    const answer = await this.#public('GET', `/v1/blocks?from=${from}&limit=${limit}`, options)
    const { blocks } = blocksSchema.parse(JSON.parse(answer))
    // A node that lacks the first of them may answer with later ones.
    return blocks
      .filter(({ height }) => height >= from && height < from + limit)
      .slice(0, limit)
      .map(({ parents: [parent = ''], ...block }) => ({ ...block, parent }))
  }

  /**
   * Returns the result for each item, with as few requests as their limits allow. The items must all have the same
   * length, because the first one decides how many fit into a request.
   */
  async batch<Kind extends BatchKind>(kind: Kind, items: readonly string[], options: NodeCallOptions) {
    const fitting = Math.floor(MAX_BATCH_BYTES / JSON.stringify(items.slice(0, 1)).length)
    const results: BatchResult<Kind>[] = []
    while (results.length < items.length) {
      const part = items.slice(results.length, results.length + Math.min(fitting, MAX_BATCH_ITEMS))
      const answer = JSON.parse(await this.#public('POST', `/v1/batch/${kind}`, options, part)) as unknown[]
      results.push(...part.map((_, index) => batchResultSchemas[kind].parse(answer[index]) as BatchResult<Kind>))
    }
    return results
  }

  /** Returns what a block of the built-in chain executed; undefined when the node does not know. */
  async transfers(hash: string, options: NodeCallOptions): Promise<BlockTransfers | undefined> {
    return await unlessMissing(blockTransfersSchema, this.#public('GET', `/v1/blocks/${hash}/transfers`, options))
  }

  /** Returns the node's use of resources and the queried metrics, or undefined if the node cannot measure them. */
  async usage({ selectors, withGauges }: MetricsQuery, options: NodeCallOptions): Promise<NodeUsage | undefined> {
    const query = new URLSearchParams({ metrics: selectors.join('\n'), gauges: String(withGauges) })
    const path = withGauges || selectors.length > 0 ? `/v1/usage?${query}` : '/v1/usage'
    return await unlessMissing(usageSchema, this.#public('GET', path, options))
  }

  /** Returns what the threads of the node's client are doing, as the text of api/observing/thread-dump.ts. */
  threads(order: ThreadDumpOrder, options: NodeCallOptions): Promise<string> {
    return this.#admin('POST', THREADS_ROUTE, options, order)
  }

  /** Sends a request to the administration port, and returns the text of the answer. */
  #admin(method: string, path: string, options: NodeCallOptions, body?: object): Promise<string> {
    return callNode({ ...this.#adminCall(method, path), body }, options)
  }

  #adminCall(method: string, path: string): NodeCall {
    const { adminUrl: base, adminToken: token, request } = this.endpoint
    return { base, request, token, method, path }
  }

  /** Sends a request to the public port, and returns the text of the answer. */
  #public(method: string, path: string, options: NodeCallOptions, body?: object): Promise<string> {
    const { statusUrl: base, request } = this.endpoint
    return callNode({ base, request, method, path, body }, options)
  }
}

interface NodeCall extends Pick<NodeEndpoint, 'request'> {
  readonly base: string
  readonly token?: string | undefined
  readonly method: string
  readonly path: string
  /** Bytes are sent as they are, anything else as JSON. */
  readonly body?: object | undefined
  readonly maxBytes?: number
}

/**
 * Sends a request to a node or its net agent, and returns the text of the answer.
 * @throws NodeRefused if the answer is an error, or a network error if no answer comes in time.
 */
export async function callNode(
  { base, request = requestText, token, method, path, body, maxBytes = MAX_ANSWER_BYTES }: NodeCall,
  { signal, timeoutMs = CALL_TIMEOUT_MS }: NodeCallOptions,
): Promise<string> {
  const bytes = body instanceof Uint8Array
  const { status, text } = await request(new URL(path, base).href, {
    method,
    signal,
    withinMs: timeoutMs,
    maxBytes,
    headers: {
      ...(body !== undefined && { 'content-type': bytes ? 'application/octet-stream' : 'application/json' }),
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
    },
    body: bytes ? body : body && JSON.stringify(body),
  })
  if (status >= 200 && status < 300) return text
  throw refusalIn({ status, text }, `${method} ${path}`)
}

/** Returns the error for an answer that refuses this request. */
export function refusalIn({ status, text }: Omit<TextAnswer, 'headers'>, request: string): NodeRefused {
  const refusal = tryParseJson(text) as { error?: { message?: string } } | undefined
  return new NodeRefused(status, refusal?.error?.message ?? `${request} answered ${status}`)
}

/** Reads a path of a node's public port for a screen. A thousand peers take a quarter of the size limit. */
export const readForDisplay = (base: string, path: string, signal: AbortSignal): Promise<string> =>
  callNode({ base, method: 'GET', path, maxBytes: 1_024 * 1_024 }, { signal, timeoutMs: 2_000 })

/**
 * Returns the peers of the node with this base URL.
 * @throws An `Error` that says what the node did instead of answering.
 */
export const fetchPeers = async (base: string, signal: AbortSignal): Promise<PeerStatus[]> =>
  readPeers(await readForDisplay(base, '/v1/peers', signal))

/** Parses the JSON of the answer. Returns undefined if the node answers 404. */
async function unlessMissing<T>(schema: z.ZodType<T>, answer: Promise<string>): Promise<T | undefined> {
  try {
    return schema.parse(JSON.parse(await answer))
  } catch (error) {
    if (error instanceof NodeRefused && error.status === 404) return undefined
    throw error
  }
}
