// Reads what a node answers and streams (api/observing/observation.ts). A node may run any image, so every answer is
// checked and its size is bounded. Unknown fields are dropped, but events keep theirs: a newer node may report more.
// Log lines: json-log.ts.

import { z } from 'zod'
import { compileLazily } from '../../foundation/json/compiled-schema.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { timeJumpsSchema } from '../control/time-jumps.ts'
import { MAX_HASH_CHARS } from '../values/hash.ts'
import {
  type FaultStatus,
  MAX_CLIENT_PORTS,
  type NodeEvent,
  type NodeEventKind,
  type NodeStatus,
  type PeerStatus,
} from './observation.ts'

export const MAX_STATUS_BLOCKS = 1_024
/** The mesh sizes of this many topics are kept. */
const MAX_TOPICS = 16
export const MAX_PARAMETERS = 16
/** A status with a longer parameter is refused. */
export const MAX_PARAMETER_CHARS = 256
const MAX_PEERS = 2_000

const text = z.string().max(256)
const hash = z.string().max(MAX_HASH_CHARS)
const count = z.int().min(0)
const ref = z.object({ hash: hash.min(1), height: count })
const failure = z.string().transform(reason => reason.slice(0, 256))

const MAX_VALIDATORS = 4_096
export const stateSchema = z.object({ ...ref.shape, root: text })
export const validatorSetSchema = z.object({
  fromHeight: count,
  members: z.array(z.object({ key: text, weight: z.number().min(0) })).max(MAX_VALIDATORS),
})
export const consensusRoundSchema = z.object({
  height: count,
  round: count,
  step: text.optional(),
  awaits: text.optional(),
  missing: z.array(text).max(MAX_VALIDATORS).optional(),
})
export const timestampCountsSchema = z.object({ skewed: count, unskewed: count, patched: z.boolean().optional() })

/** The range of dates bounds the time of a block. */
export const jumpEvidenceSchema = z.object({
  aheadMs: count,
  headTime: z.number().min(0).max(8.64e15).optional().catch(undefined),
})

export const nodeStatusSchema = z.object({
  name: text,
  testnet: text,
  role: text,
  group: text,
  region: text,
  version: text,
  build: text.optional(),
  stack: text,
  peerId: text,
  pid: count,
  startedAt: count,
  now: count,
  genesis: hash,
  head: z.object({ ...ref.shape, timestamp: z.number(), producer: text, work: text.default('0') }),
  justified: ref,
  finalized: ref,
  recent: z.array(ref).max(MAX_STATUS_BLOCKS),
  sync: z.object({ state: z.enum(['idle', 'syncing']), target: count }),
  peers: z.object({ inbound: count, outbound: count }).optional(),
  mesh: z.record(text, count).transform(mesh => Object.fromEntries(Object.entries(mesh).slice(0, MAX_TOPICS))),
  pool: z.object({ count, bytes: count }),
  reorgs: z.object({ count, deepest: count }),
  lagMs: z.number().min(0).optional(),
  ageMs: z.number().min(0).optional(),
  partitionSuspected: z.boolean().optional(),
  dialFailure: failure.optional(),
  storeFailure: failure.optional(),
  problem: failure.optional(),
  closedPorts: z.array(text).max(MAX_CLIENT_PORTS).optional(),
  parameters: z
    .record(text, text)
    .transform(all => Object.fromEntries(Object.entries(all).slice(0, MAX_PARAMETERS)))
    .optional(),
  state: stateSchema.optional(),
  validators: validatorSetSchema.optional(),
  consensus: consensusRoundSchema.optional(),
  startedWith: z.object({ head: ref, finalized: ref }).optional(),
  nat: z.object({ admitted: count, refused: count }).optional(),
  timestamps: timestampCountsSchema.optional(),
  timeJumps: timeJumpsSchema.optional(),
  jumped: jumpEvidenceSchema.optional(),
})

const compiledStatusSchema = compileLazily(nodeStatusSchema)

export const MAX_STATUS_BYTES = 256 * 1_024

/**
 * Parses the body of GET /status.
 * @throws Error that says in a few words what is wrong with the body.
 */
export const readNodeStatus = (body: string): NodeStatus => checkedNodeStatus(tryParseJson(body))

/** Checks a body of GET /status that is already parsed as JSON. It throws as `readNodeStatus` does. */
export function checkedNodeStatus(value: unknown): NodeStatus {
  if (value === undefined) throw new Error('its status is not JSON')
  const { data, error } = compiledStatusSchema().safeParse(value)
  if (data) return data
  const { path, message } = required(error.issues[0], 'the first issue of a status')
  throw new Error(`its status is invalid: ${path.join('.') || 'body'}: ${message}`.slice(0, 256))
}

const peerSchema = z.object({
  id: hash,
  name: z.string().max(253),
  address: z.string().max(512),
  direction: z.enum(['inbound', 'outbound']),
  score: z.number(),
  latencyMs: z.number().nullable(),
  connectedAt: z.number(),
  head: z.object({ hash, height: z.number() }).nullable(),
  reachable: z.literal(false).optional(),
})
const peersSchema = z.object({ peers: z.array(peerSchema).max(MAX_PEERS) })

/**
 * Parses the body of GET /v1/peers.
 * @throws Error if the body is not a list of peers.
 */
export function readPeers(body: string): PeerStatus[] {
  const value = tryParseJson(body)
  if (value === undefined) throw new Error('its answer is not JSON')
  const { data } = peersSchema.safeParse(value)
  if (!data) throw new Error('its answer is not a list of peers')
  return data.peers
}

type FieldsOf<Kind extends NodeEventKind> = Exclude<keyof Extract<NodeEvent, { kind: Kind }>, 'at' | 'kind'>
type FieldType = 'string' | 'number' | 'array' | 'block'

/** Fields that the judge and the terminal read, by kind of event. Kinds that are not listed are kept and not read. */
const eventFields: { readonly [Kind in NodeEventKind]: { readonly [Field in FieldsOf<Kind>]?: FieldType } } = {
  head: { hash: 'string', height: 'number' },
  block: { hash: 'string', parent: 'string', height: 'number', producer: 'string', delayMs: 'number', from: 'string' },
  reorg: { depth: 'number', to: 'block', returned: 'number', dropped: 'number' },
  voted: { hash: 'string', height: 'number' },
  justified: { hash: 'string', height: 'number' },
  finalized: { hash: 'string', height: 'number' },
  equivocation: { producer: 'string', height: 'number' },
  peer: { change: 'string', peer: 'string', name: 'string' },
  mesh: { topic: 'string', peers: 'array' },
  sync: { state: 'string', height: 'number', target: 'number' },
  snapshot: { state: 'string', height: 'number', reason: 'string' },
  faults: { id: 'string', change: 'string' },
  start: { launchedAt: 'number', data: 'string', heldMs: 'number' },
  exit: { reason: 'string' },
  process: { name: 'string', change: 'string' },
  failpoint: { id: 'string', where: 'string', height: 'number' },
  released: { id: 'string' },
  timeout: { reason: 'string' },
  alarm: { name: 'string', text: 'string', lines: 'array' },
  assertion: { message: 'string' },
}

function hasType(value: unknown, type: FieldType): boolean {
  if (type === 'array') return Array.isArray(value)
  if (type === 'block') return ref.safeParse(value).success
  return typeof value === type
}

/** Returns whether the value has the fields that are read of its kind. */
export function isNodeEvent(value: unknown): value is NodeEvent {
  if (typeof value !== 'object' || value === null) return false
  const fields = value as Record<string, unknown>
  const { at, kind } = fields
  if (typeof at !== 'number' || typeof kind !== 'string') return false
  const expected = Object.hasOwn(eventFields, kind) ? eventFields[kind as NodeEventKind] : {}
  return Object.entries(expected).every(([field, type]) => hasType(fields[field], type))
}

/** Parses the data of one message of GET /v1/events. Returns undefined if it is not an event. */
export function readNodeEvent(data: string): NodeEvent | undefined {
  const value = tryParseJson(data)
  return isNodeEvent(value) ? value : undefined
}

export const linkCountersSchema = z.object({
  peer: z.string().max(4_096),
  direction: z.enum(['in', 'out']),
  heldBytes: z.number().min(0),
  delayedBytes: z.number().min(0),
  leakedBytes: z.number().min(0),
  lostPackets: z.number().min(0).optional(),
})

/** One row of GET /v1/faults on the administration port. */
export const faultStatusSchema: z.ZodType<FaultStatus> = z.object({
  id: z.string(),
  endsAt: z.number(),
  links: z.array(linkCountersSchema),
})
