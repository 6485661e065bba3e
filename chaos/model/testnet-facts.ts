// What an experiment knows of its testnet. The record of a run stores it.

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

/** A thousand validators, with their seeds and other nodes. */
export const MAX_RUN_NODES = 1_200

const runServiceSchema = z.object({
  name: node,
  peerId: text,
  host: text,
  uses: z.array(node).min(1).max(MAX_RUN_NODES),
  /** Present when the Testnet does not describe it, so that any node may need it: those of which that is known. */
  neededBy: z.array(node).max(MAX_RUN_NODES).optional(),
  /** It may be a one-off task, which only its end shows. */
  mayFinish: z.boolean().optional(),
  /** None of its ends is a failure. */
  allowsExits: z.boolean().optional(),
  hasProgress: z.boolean(),
  hasCompare: z.boolean(),
})

const runNodeSchema = z.object({
  name: node,
  group: text,
  role: text,
  region: text,
  /** Weight in the lottery and in votes; 0 for nodes that are not validators. */
  weight: z.number().min(0),
  peerId: text,
  host: text,
  /** Public key of the validator, hex: what blocks name as their producer. A node that can join the set has one too. */
  validator: text.optional(),
  /** The changes of the validator set that it can make. With `join` and no weight, it can become a validator. */
  changes: changeSendersSchema.optional(),
  /** Its position in the genesis, where events have a bit for each validator (api/observing/signers.ts). */
  validatorIndex: z.int().min(0).optional(),
  /** In a static topology, names of the nodes it can be connected to; absent when nodes find each other. */
  peers: z.array(node).max(MAX_RUN_NODES).optional(),
  /** What this node lacks besides what the whole testnet does. */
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
  /** Its settings that must not matter to the chain, for people, such as `{ 'time zone': 'Asia/Kathmandu' }`. */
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
  /** Absent where the interval is taken on trust, as when Trellis sets the pace. Until a `measurement` is made, `blockIntervalMs` is the default. */
  blockIntervalFrom: z.enum(['file', 'measurement']).optional(),
  /** The standard error of the measurement, as a share of it. */
  blockIntervalError: z.number().min(0).optional(),
  checkpointInterval: z.int().min(1),
  /** `isMajority`: it takes more than this half of the weight, whatever the kind of finality. */
  quorum: z.object({ numerator: z.int().min(1), denominator: z.int().min(1), isMajority: z.literal(true).optional() }),
  ...promiseFields,
  /** The periods and forks of the chain; absent without any. */
  calendar: z.array(calendarEntrySchema).max(MAX_CALENDAR_ENTRIES).optional(),
  /** The abilities that Trellis lacks where the nodes run. Ask for one with `can`. */
  lacks: lacksSchema,
  load: loadFactsSchema,
  /** True when Trellis decides when blocks are produced. */
  triggersBlocks: z.boolean().optional(),
  /** Present when the clients may run an application that accepts the workload's transactions, but has no use for them. */
  guessesTransactions: z.literal(true).optional(),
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
  /** Longest one-way delay between two regions, with its jitter; 0 when absent. */
  latencyMs: millis.optional(),
  /** The nodes and services of other testnets that it uses. `by`: the service that does; absent where the chain depends on it. */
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

/** The properties of a testnet that the length of a run depends on. */
export type Pace = Pick<TestnetFacts, 'blockIntervalMs' | 'checkpointInterval' | 'finalityDistance'> &
  Partial<Pick<TestnetFacts, 'blocks' | 'finality' | 'calendar' | 'releases'>>

/** Returns the height at which nodes will halt whatever the experiment does; undefined when none will. */
export const fixedHaltOf = ({ releases, nodes }: TestnetFacts): number | undefined =>
  nodes.some(({ release }) => release !== 'next') ? releases?.halt?.height : undefined
