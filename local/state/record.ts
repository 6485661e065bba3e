// The *record* of a testnet on this machine, in the file testnet.json. The testnet supervisor writes it, and all other
// commands read it. It is not the record of a run, from which the verdict is computed.

import { statSync } from 'node:fs'
import { z } from 'zod'
import { lacksSchema } from '../../api/abilities.ts'
import { linkSchema } from '../../api/control/link.ts'
import { timeJumpsSchema } from '../../api/control/time-jumps.ts'
import { exitSchema } from '../../api/observing/node-exit.ts'
import { valueAt } from '../../api/parsing/explain.ts'
import { type JoinTime, joinTimeSchema } from '../../api/testnet/join-time.ts'
import { releaseName } from '../../api/testnet/releases.ts'
import { isService } from '../../api/testnet/roles.ts'
import { type TestnetRelay, testnetRelaySchema, usedProcessSchema } from '../../api/testnet/several-testnets.ts'
import { interruptionSchema } from '../../chaos/journal/record.ts'
import { required } from '../../foundation/required.ts'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { STOP_GRACE_MS } from '../../runtime/supervisor/restart-policy.ts'
import { LocalError } from '../errors.ts'
import { isSameFolder, readJson, recordFile, writeFileWhole } from './state-folder.ts'

const MAX_RECORDED_NODES = 10_000
/**
 * A node's record keeps this many exits. That covers all its processes in all the crashes after which it is given up,
 * so the first exit is still there.
 */
export const MAX_RECORDED_EXITS = 64

/** Enough for several builds of a node with the most processes. */
export const MAX_RECORDED_PROGRAMS = 64

/** An engine has this long to start a container, until the node supervisor in it answers. */
export const CONTAINER_START_MS = 120_000

const process = z.object({
  pid: z.int().positive(),
  /** Boot and start time of the process, because a pid may be reused. */
  identity: z.string(),
})
export type ProcessRef = z.infer<typeof process>

/**
 * The states of a node. The less obvious ones are:
 * - `not-joined`: its group joins later.
 * - `unable`: it runs but cannot work until it is restarted, for example because its disk was full.
 * - `silent`: it is attached and does not answer.
 * - `waiting`: it has crashed and will be restarted.
 * - `killed`: it was ended on request and is left down.
 * - `failed`: it is no longer restarted.
 * - `finished`: it is a one-off service that has succeeded.
 */
const nodeStates = [
  'not-joined',
  'stopped',
  'starting',
  'ready',
  'unable',
  'silent',
  'waiting',
  'paused',
  'killed',
  'failed',
  'finished',
] as const
export type NodeState = (typeof nodeStates)[number]
/** Whether the node does not work and will not recover by itself. */
export const cannotRun = ({ state }: { readonly state: string }): boolean => state === 'failed' || state === 'unable'

const address = z.object({
  host: z.string(),
  p2p: z.int(),
  websocket: z.int().optional(),
  http: z.int(),
  admin: z.int(),
  /** The ports of the node's client, by purpose. */
  client: z.record(z.string(), z.int()).optional(),
})
export type NodeAddress = z.infer<typeof address>

const node = z.object({
  name: z.string(),
  group: z.string(),
  role: z.string(),
  region: z.string(),
  peerId: z.string(),
  address,
  /**
   * The URL of an attached node, without the path and the credentials. For such a node, `address` is the address of its
   * observer.
   */
  origin: z.string().optional(),
  /**
   * Present if the node runs in the namespaces of its testnet (network/). It listens at `host`, where its peers reach
   * it. The ports of `address` are forwarded to the same ports there, and `udpPorts` also over UDP.
   */
  inside: z.object({ host: z.string(), udpPorts: z.array(z.int()) }).optional(),
  /** Present once the node's container is known. Its peers reach it at `host`. */
  container: z.object({ id: z.string(), host: z.string() }).optional(),
  /** The abilities that the settings of an attached container rule out. */
  lacks: lacksSchema.optional(),
  /** The last times that the engine or a person kept its container from running. */
  interruptions: z.array(interruptionSchema).max(MAX_RECORDED_EXITS).optional(),
  /** Program and first arguments of its process, where they are not those of the testnet's nodes. */
  program: z.array(z.string()).min(1).optional(),
  /** For a process: the absolute path of its client's program in each of `spec.releases`. */
  releasePrograms: z.record(releaseName, z.string()).optional(),
  /** The release that a fault has given it. */
  release: releaseName.optional(),
  /** `resources.limits`, as Kubernetes quantities. */
  limits: z.object({ cpu: z.string().optional(), memory: z.string().optional() }).optional(),
  /** The time that its client may take to shut down; absent without a client. */
  stopTimeoutMs: z.number().optional(),
  state: z.enum(nodeStates),
  process: process.nullable(),
  /** How often the node supervisor has restarted it, on request or after a crash. */
  restarts: z.int(),
  /** The last restarts by `trellis restart`; absent without any. `to` is null while the node shuts down. */
  manualRestarts: z
    .array(z.object({ from: z.number(), to: z.number().nullable(), wipe: z.boolean() }))
    .max(MAX_RECORDED_EXITS)
    .optional(),
  /** Why it is unable, waiting or failed. */
  reason: z.string().optional(),
  /** The last ends of its processes; absent without any. */
  exits: z.array(exitSchema).max(MAX_RECORDED_EXITS).optional(),
  /** The programs, scripts or images that the node's processes have run. `until` is when another build replaced one. */
  programs: z
    .array(z.object({ path: z.string(), digest: z.string(), until: z.number().optional() }))
    .max(MAX_RECORDED_PROGRAMS)
    .optional(),
  /** When it joins; absent when it has joined, and for nodes that exist from the beginning. */
  joins: joinTimeSchema.optional(),
})
export type NodeRecord = z.infer<typeof node>

/** Returns how long after SIGTERM the slowest of the nodes is killed, in milliseconds. */
export const stopGraceMs = (nodes: readonly NodeRecord[] = []): number =>
  STOP_GRACE_MS + Math.max(0, ...nodes.map(({ stopTimeoutMs = 0 }) => stopTimeoutMs))

/** Returns the join times of the groups that have not joined yet, by name. */
export const pendingJoins = (nodes: readonly NodeRecord[]): ReadonlyMap<string, JoinTime> =>
  new Map(nodes.flatMap(({ group, joins }) => (joins ? [[group, joins] as const] : [])))

export type SocketAddress = TestnetRelay['at']

const testnetRecordFormat = new StoredFormat({ name: 'testnet state' })

const record = z.object({
  name: z.string(),
  /** Absolute path of the file it was read from. */
  file: z.string(),
  /** The folder into which this record was written. */
  writtenIn: z.string().optional(),
  /** The Testnet object as parsed, with the others of its file. */
  testnet: z.unknown(),
  /** What its programs use of other testnets, with the URLs of this machine. */
  used: z.array(usedProcessSchema).optional(),
  relays: z.array(testnetRelaySchema).optional(),
  /** Milliseconds since the epoch. */
  createdAt: z.number(),
  /** End of its ttl; absent when it has none. */
  endsAt: z.number().optional(),
  /**
   * Present if the nodes have just got their data from a saved file. They must then have its `block`, which the file of
   * a failure lacks.
   */
  restored: z
    .object({
      path: z.string(),
      nodes: z.array(z.string()),
      block: z.object({ height: z.int(), hash: z.string() }).optional(),
      /** What the listed nodes of a failure had reported of themselves. They may not answer any more. */
      identities: z
        .record(z.string(), z.object({ peerId: z.string(), validator: z.string(), weight: z.number() }).partial())
        .optional(),
    })
    .optional(),
  /** The jumps of its time, which every node must have before it starts; absent without any. */
  timeJumps: timeJumpsSchema.optional(),
  /** The hashes of the files beside the Testnet with which its chain began (start/named-files.ts). */
  namedFiles: z.record(z.string(), z.string()).optional(),
  genesisTime: z.number(),
  chain: z.object({
    blockIntervalMs: z.number(),
    checkpointInterval: z.number().nullable(),
    emptyBlocks: z.boolean().optional(),
    isIntervalMeasured: z.boolean().optional(),
  }),
  /** The phase is `starting` until all nodes have been ready, and `stopped` if nothing runs and the data were kept. */
  phase: z.enum(['starting', 'running', 'stopping', 'stopped', 'failed']),
  /** Why it has stopped, if something that all nodes need was lost. */
  reason: z.string().optional(),
  /** Program and first arguments of a node process. */
  program: z.array(z.string()).min(1),
  /** Present if the nodes are containers. `owner` labels all that Trellis creates for them in the engine at `host`. */
  engine: z.object({ host: z.string(), owner: z.string(), appliesLinks: z.boolean() }).optional(),
  /** Why clients of other projects connect through relays. */
  whyNoNamespaces: z.string().optional(),
  /** The permanent links, where the nodes have namespaces and so do not apply them themselves. */
  regionLinks: z.array(z.object({ from: z.string(), to: z.string(), link: linkSchema })).optional(),
  supervisor: process.nullable(),
  /** The nodes, followed by the services, which have a role of their own. */
  nodes: z.array(node).max(MAX_RECORDED_NODES),
})
export type TestnetRecord = z.infer<typeof record>

/** Returns the engine of a testnet whose nodes are containers. Throws for any other testnet. */
export const recordedEngine = ({ engine, name }: TestnetRecord) =>
  required(engine, 'the container engine of testnet', name)

export const hasAttachedNodes = (record: Pick<TestnetRecord, 'nodes'> | undefined): boolean =>
  record?.nodes[0]?.origin !== undefined

/**
 * Returns the nodes and services without which the testnet has not started. Compose goes on without a service
 * that ends.
 */
export function requiredNodes({ testnet, nodes }: TestnetRecord): NodeRecord[] {
  const hasCompose = valueAt(testnet, ['spec', 'compose']) !== undefined
  return nodes.filter(node => !node.joins && !(hasCompose && isService(node)))
}

/**
 * Returns whether the testnet starts from the data of a failure. It then keeps running even if some nodes do not,
 * because the user wants to examine those.
 */
export const restoresFailure = ({ restored }: Pick<TestnetRecord, 'restored'>): boolean =>
  restored !== undefined && restored.block === undefined

export const hasNamespaces = ({ nodes }: Pick<TestnetRecord, 'nodes'>): boolean => nodes.some(({ inside }) => inside)

/**
 * Returns the record in a folder, or undefined if there is none.
 * @throws NewerFormatError, or LocalError if it is damaged.
 */
export function readRecord(folder: string): TestnetRecord | undefined {
  const value = readJson(recordFile(folder))
  if (value === undefined) return undefined
  const parsed = record.safeParse(testnetRecordFormat.open(value, recordFile(folder)))
  if (parsed.success) return isCopy(folder, parsed.data) ? withoutProcesses(parsed.data) : parsed.data
  throw new LocalError(
    'unreadable-state',
    `${recordFile(folder)} is damaged: ${z.prettifyError(parsed.error)}`,
    'delete that file: `trellis up FILE` writes it again and keeps the data of the nodes',
  )
}

/**
 * Returns whether the folder is a copy of a running testnet, as in a backup of the state root. The processes in its
 * record then belong to the original. A folder that was moved is still the original.
 */
function isCopy(folder: string, { writtenIn, supervisor, createdAt }: TestnetRecord): boolean {
  if (supervisor === null || writtenIn === undefined || writtenIn === folder) return false
  try {
    return !isSameFolder(folder, writtenIn) && valueAt(readJson(recordFile(writtenIn)), ['createdAt']) === createdAt
  } catch {
    // The other folder is gone, or cannot be read.
    return false
  }
}

/** Returns the record of the same testnet when nothing of it runs. */
export function withoutProcesses(record: TestnetRecord): TestnetRecord {
  const nodes = record.nodes.map(node => ({ ...node, state: 'stopped' as const, process: null }))
  return { ...record, phase: 'stopped', supervisor: null, nodes }
}

/** Returns a `readRecord` for polling, which parses the file again only when it has changed. */
export function recordReader(folder: string): () => TestnetRecord | undefined {
  let known: { readonly version: string; readonly record: TestnetRecord | undefined } | undefined
  return () => {
    const { ino, size, mtimeMs } = statSync(recordFile(folder), { throwIfNoEntry: false }) ?? {}
    const version = `${ino} ${size} ${mtimeMs}`
    if (known?.version !== version) known = { version, record: readRecord(folder) }
    return known.record
  }
}

/**
 * Writes the record atomically.
 * @throws LocalError if the disk is full or the folder is not writable.
 */
export function writeRecord(folder: string, value: TestnetRecord): void {
  const stamped = testnetRecordFormat.stamp({ ...value, writtenIn: folder })
  writeFileWhole(recordFile(folder), `${JSON.stringify(stamped, null, 2)}\n`)
}
