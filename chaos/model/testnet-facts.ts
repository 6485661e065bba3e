// What an experiment knows about its testnet: the nodes, the promises of the chain and the abilities of the site. The
// record of a run stores these facts, so the judge needs no Testnet file.

import { z } from 'zod'
import { lacksSchema } from '../../api/abilities.ts'
import { changeSendersSchema, validatorChange } from '../../api/experiment/validator-changes.ts'
import { calendarEntrySchema, MAX_CALENDAR_ENTRIES } from '../../api/testnet/calendar.ts'
import { joinTimeSchema } from '../../api/testnet/join-time.ts'
import { promiseFields } from '../../api/testnet/promises.ts'
import { releaseFactsSchema, releaseName } from '../../api/testnet/releases.ts'
import { MAX_COMPOSE_SERVICES } from '../../api/testnet/selection.ts'
import { loadFactsSchema } from './load.ts'
import { millis, recordedName as node, text } from './record-fields.ts'

/** A run has room for a thousand validators, with their seed nodes and other nodes. */
export const MAX_RUN_NODES = 1_200

/** A service is a program beside the chain, such as an indexer. `uses` names the nodes that it talks to. */
const runServiceSchema = z.object({
  name: node,
  peerId: text,
  host: text,
  uses: z.array(node).min(1).max(MAX_RUN_NODES),
  /**
   * The nodes that are known to need the service. It is present when the Testnet does not describe the service, so that
   * any node may need it.
   */
  neededBy: z.array(node).max(MAX_RUN_NODES).optional(),
  /** The service may be a one-off task, such as a migration. Trellis cannot know that until the service exits. */
  mayFinish: z.boolean().optional(),
  /** No exit of the service counts as a failure. */
  allowsExits: z.boolean().optional(),
  hasProgress: z.boolean(),
  hasCompare: z.boolean(),
})

/** One node of the testnet. In the comments below, "it" is the node. */
const runNodeSchema = z.object({
  name: node,
  group: text,
  role: text,
  region: text,
  /** The node's weight in the lottery and in votes. It is 0 for a node that is not a validator. */
  weight: z.number().min(0),
  peerId: text,
  host: text,
  /**
   * The validator's public key in hex, by which blocks name their producer. A node that can join the set has one too.
   */
  validator: text.optional(),
  /** The changes of the validator set that it can make. With `join` and no weight, it can become a validator. */
  changes: changeSendersSchema.optional(),
  /** Its position in the genesis, where events have a bit for each validator (api/observing/signers.ts). */
  validatorIndex: z.int().min(0).optional(),
  /**
   * The names of the nodes that it can be connected to in a static topology. It is absent when nodes find each other.
   */
  peers: z.array(node).max(MAX_RUN_NODES).optional(),
  /** The abilities that Trellis lacks for this node, besides those that it lacks for the whole testnet. */
  lacks: lacksSchema.optional(),
  /** The processes of its client, with the ports between them. */
  processes: z
    .array(z.object({ name: node, ports: z.array(z.int()).max(16) }))
    .max(9)
    .optional(),
  /** Present for nodes that join later; they may have joined before the run. */
  joins: joinTimeSchema.optional(),
  /** The release that it has when the run begins; `previous` when absent. */
  release: releaseName.optional(),
  /**
   * The node's settings that must not matter to the chain, as text for the user, such as `{ 'time zone':
   * 'Asia/Kathmandu' }`.
   */
  differences: z.record(text, text).optional(),
  /** The node with the same validator key. It is not among `nodes`, so it is neither sampled nor judged. */
  twin: z
    .object({ name: node, peerId: text, host: text, peers: z.array(node).max(MAX_RUN_NODES).optional() })
    .optional(),
  /** The services that use it. They are not among `nodes` either. */
  services: z.array(runServiceSchema).max(MAX_COMPOSE_SERVICES).optional(),
})

export const testnetFactsSchema = z.object({
  name: node,
  seed: text,
  blockIntervalMs: z.number().positive(),
  /**
   * Where `blockIntervalMs` comes from. It is absent if the interval is trusted, as when Trellis sets the pace. Until a
   * `measurement` has been made, `blockIntervalMs` holds the default.
   */
  blockIntervalFrom: z.enum(['file', 'measurement']).optional(),
  /** The standard error of the measured interval, as a share of that interval. */
  blockIntervalError: z.number().min(0).optional(),
  checkpointInterval: z.int().min(1),
  /**
   * The share of the weight that can finalize a block. With `isMajority`, more than half is needed, whatever the kind
   * of finality.
   */
  quorum: z.object({ numerator: z.int().min(1), denominator: z.int().min(1), isMajority: z.literal(true).optional() }),
  ...promiseFields,
  /** The periods and forks of the chain; absent without any. */
  calendar: z.array(calendarEntrySchema).max(MAX_CALENDAR_ENTRIES).optional(),
  /** The abilities that Trellis lacks where the nodes run. Ask for one with `can`. */
  lacks: lacksSchema,
  load: loadFactsSchema,
  /** True when Trellis decides when blocks are produced. */
  triggersBlocks: z.boolean().optional(),
  /**
   * Present when the clients may run another application than the one for which the workload's transactions are made.
   * Such an application may accept them and then fail them all, which is not counted as a loss.
   */
  guessesTransactions: z.literal(true).optional(),
  /**
   * This is present when the state root of a node is the one in the header of its block, and not one that the node
   * has computed.
   */
  readsRootFromHeader: z.literal(true).optional(),
  /** The optional fields that the mappings of all clients leave out. */
  unreported: z
    .array(z.enum(['finalized', 'producer', 'doubleSigners', 'validators']))
    .max(4)
    .optional(),
  /** Present when the sidecars can propose an upgrade, and vote on it. */
  takesProposals: z.literal(true).optional(),
  /** Present when Trellis notes which code of the clients runs. */
  hasCoverage: z.literal(true).optional(),
  /** What `spec.releases` promises; absent without that field. */
  releases: releaseFactsSchema.optional(),
  /** The changes of the validator set that any node can make. */
  validatorChanges: z.array(validatorChange).max(4).optional(),
  /** The longest one-way delay between two regions, including jitter. It counts as 0 when absent. */
  latencyMs: millis.optional(),
  /**
   * The nodes and services of other testnets that this testnet uses. `by` names the service that uses them, and is
   * absent if the chain itself depends on them.
   */
  uses: z
    .array(z.object({ testnet: node, name: node, by: node.optional() }))
    .max(MAX_RUN_NODES)
    .optional(),
  nodes: z.array(runNodeSchema).min(1).max(MAX_RUN_NODES),
  /** Names of the attackers. They are not among `nodes`, so they are neither sampled nor judged. */
  attackers: z.array(node).max(MAX_RUN_NODES).optional(),
  /** The weight of all attackers together. */
  attackerWeight: z.number().nonnegative().optional(),
})

export type RunNode = z.infer<typeof runNodeSchema>

export type RunService = z.infer<typeof runServiceSchema>

export type TestnetFacts = z.infer<typeof testnetFactsSchema>

/** The properties of a testnet that say how fast its chain moves, and so how long a run takes. */
export type Pace = Pick<TestnetFacts, 'blockIntervalMs' | 'checkpointInterval' | 'finalityDistance'> &
  Partial<Pick<TestnetFacts, 'blocks' | 'finality' | 'calendar' | 'releases'>>

/** Returns the height at which nodes will halt whatever the experiment does; undefined when none will. */
export const fixedHaltOf = ({ releases, nodes }: TestnetFacts): number | undefined =>
  nodes.some(({ release }) => release !== 'next') ? releases?.halt?.height : undefined
