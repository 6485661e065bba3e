// The record of a run has everything that the verdict needs. It is built by applying the entries of the run's journal
// in order (fold.ts). This file has its schema and its bounds. A *sample* is one poll of a node's status, and a
// *reading* is one poll of a service, a bridge or a block.

import { z } from 'zod'
import { attackReportSchema } from '../../api/control/attack.ts'
import { hostFaultStatusSchema, lostDataSchema } from '../../api/control/host-faults.ts'
import { timeJumpsSchema } from '../../api/control/time-jumps.ts'
import { commandRunSchema } from '../../api/experiment/commands.ts'
import { countedCallsSchema } from '../../api/experiment/failpoints.ts'
import { checkRunSchema, MAX_CHECKS } from '../../api/experiment/user-checks.ts'
import { answerCheckSchema, MAX_ANSWER_CHECKS } from '../../api/observing/answers.ts'
import { coverageSchema } from '../../api/observing/coverage.ts'
import { exitSchema } from '../../api/observing/node-exit.ts'
import type { NodeEvent } from '../../api/observing/observation.ts'
import {
  consensusRoundSchema,
  isNodeEvent,
  jumpEvidenceSchema,
  linkCountersSchema,
  stateSchema,
  timestampCountsSchema,
  validatorSetSchema,
} from '../../api/observing/read-node.ts'
import { usageSchema } from '../../api/observing/usage.ts'
import { ranImagesSchema } from '../../api/results/ran-images.ts'
import { bridgeStateSchema, MAX_BRIDGES, MAX_TESTNETS, MAX_TRANSFERS } from '../../api/testnet/bridge.ts'
import { MAX_SERVICES, readingSchema } from '../../api/testnet/service.ts'
import { MAX_HASH_CHARS } from '../../api/values/hash.ts'
import {
  draftResultSchema,
  draftSchema,
  fillerReportSchema,
  transactionTypesSchema,
} from '../../api/workload/generator-calls.ts'
import {
  blockReadingSchema,
  fundingSendSchema,
  MAX_FUNDING_SENDS,
  MAX_OPERATIONS,
  operationSchema,
} from '../../api/workload/operations.ts'
import { ownWorkloadRunSchema } from '../../api/workload/own-workload.ts'
import { MAX_PAYERS } from '../../api/workload/wallet-calls.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { disagreementSchema } from '../model/chain/disagreement.ts'
import { MAX_RECORDED_DRAFTS, MAX_RECORDED_FILLINGS } from '../model/drafts.ts'
import { figureNames } from '../model/limits.ts'
import { MAX_TEXT_CHARS, millis, recordedName as node, text } from '../model/record-fields.ts'
import { MAX_SAMPLES } from '../model/run-length.ts'
import { MAX_RUN_NODES, testnetFactsSchema } from '../model/testnet-facts.ts'
import type { Experiment } from '../model/values.ts'
import { MAX_RUN_FAULTS } from '../model/values.ts'
import { recordFormat } from './formats.ts'

export const MAX_EVENTS = 500_000
/**
 * Only up to this many nodes does the runner ask for earlier events, because those of a larger testnet would not fit
 * into the record.
 */
export const MAX_NODES_WITH_HISTORY = 100
export const MAX_USAGE_SAMPLES = 50_000
export const MAX_RUNNER_STALLS = 50_000
/** Old blocks are read from at most this many nodes, in `HISTORY_PAGES` pages of `HISTORY_PAGE_BLOCKS` blocks each. */
export const MAX_HISTORY_NODES = 16
const HISTORY_PAGES = 4
export const HISTORY_PAGE_BLOCKS = 40
export const MAX_RUN_BYTES = 512 * 1_024 * 1_024
/** The most entries in `exits`, in `interruptions` and in `statusErrors`. */
export const MAX_NODE_ERRORS = 4_000
/**
 * One node has at most this many errors in the record, so that a node which keeps failing leaves room for the others.
 */
export const MAX_ERRORS_OF_NODE = 32
/** The most readings of one service during the faults, and the most at other times. */
export const MAX_READINGS = 400
/** The most counters of one fault. A node that keeps restarting has many. */
export const MAX_HOST_COUNTERS = 2_000
const MAX_NOTES = 2_000
/** A record has at most this many times in which events may be missing. */
export const MAX_GAPS = 2_000
export const MAX_LINKS = 20_000
/** The length of `NodeStatus.recent`. */
export const MAX_RECENT = 64

const height = z.int().min(0)
/**
 * A message for the user. It may quote any error, so a message that is too long is cut and does not invalidate the
 * whole record.
 */
const message = z.string().overwrite(all => truncated(all, MAX_TEXT_CHARS))
const hash = z.string().max(MAX_HASH_CHARS)
const ref = z.object({ hash, height })

/** The parts of a node's status that a record keeps. */
export const digestSchema = z.object({
  pid: z.int(),
  startedAt: millis,
  head: ref,
  finalized: ref,
  /**
   * The hashes of the main chain, head first. They are absent if the head is unchanged since the node's previous
   * sample.
   */
  recent: z.array(hash).max(MAX_RECENT).optional(),
  /** The heights of `recent`, where they have gaps. */
  heights: z.array(height).max(MAX_RECENT).optional(),
  /** The number of peers. It is absent if that is unknown. */
  peers: z.int().min(0).optional(),
  mesh: z.record(z.string().max(253), z.int().min(0)),
  pool: z.int().min(0),
  reorgs: z.object({ count: z.int().min(0), deepest: z.int().min(0) }),
  /** The node's clock when it answered; a clock fault is not measured without it. */
  clock: millis.optional(),
  /**
   * The timestamps that a client wrote under a clock fault. Where they exist, the judge uses them instead of `clock`,
   * which then is only the clock of the sidecar.
   */
  timestamps: timestampCountsSchema.optional(),
  /** The node's evidence of the jumps of the time. It is absent until the time of the testnet has jumped. */
  jumped: jumpEvidenceSchema.optional(),
  /** The largest delay of the event loop in the last seconds. It is absent if the node reports none. */
  lagMs: millis.optional(),
  /** Why the node's client does not work, although the node answers. */
  problem: message.optional(),
  /** This field is absent if the node does not report it, or if it is unchanged since the node's previous sample. */
  state: stateSchema.optional(),
  /** Like `state`, the validator set is recorded only when it has changed. */
  validators: validatorSetSchema.optional(),
  /**
   * When the runner received `validators`; absent when that is the time of the sample. A sample is dated by its node's
   * last complete poll, and the set may come from a later one.
   */
  validatorsAt: millis.optional(),
  /**
   * The consensus round is recorded only when it has changed. It is out of date once the head has reached its height.
   */
  consensus: consensusRoundSchema.optional(),
  /** The client's version is recorded only when it has changed. */
  version: message.optional(),
  /** The blocks that the process had when it started. They are recorded only when they have changed. */
  startedWith: z.object({ head: ref, finalized: ref }).optional(),
})

const sampleSchema = z.object({
  /** Samples of one round were requested together, in batches of a hundred. */
  round: z.int().min(0),
  /**
   * When the node had this state, by the runner's clock: when its answer arrived, or before that when a sidecar
   * answered for a client that it had asked earlier. Without an answer, when the request timed out.
   */
  at: millis,
  node,
  /** The status is null if the node did not answer. */
  status: digestSchema.nullable(),
})

/** The window of a fault: when it was in force, and the evidence of what it did. */
const windowSchema = z.object({
  fault: text,
  plannedStart: millis,
  /** For a fault that lasts until the end of the run, this is the end of its lease, which each renewal moves. */
  plannedEnd: millis,
  /** How long the fault outlasts its last renewal. The field is absent if that is the usual LEASE_MS. */
  leaseMs: millis.optional(),
  /**
   * When the last target was injected, or the first one of a staggered fault with a duration; null when an
   * injection failed.
   */
  injectedAt: millis.nullable(),
  /** When lifting began; until then the fault was in force at all targets. null when it was never injected. */
  liftedAt: millis.nullable(),
  /** When the fault was gone from the last target; null when it was never injected. */
  endedAt: millis.nullable(),
  targets: z.array(node).max(MAX_RUN_NODES),
  /**
   * The groups of nodes that a partition leaves connected. They are only displayed; the verdict derives the
   * links itself.
   */
  sides: z.array(z.array(node).max(MAX_RUN_NODES)).max(MAX_RUN_NODES),
  /** What went wrong at single targets. `isAtEnd` marks a failure to end the fault; any other is one to inject it. */
  failures: z.array(z.object({ node, message, isAtEnd: z.literal(true).optional() })).max(MAX_RUN_NODES),
  /**
   * For faults on processes: when each target was hit and released (null while it is not). `pid` is the process that
   * the fault ended or stopped according to the supervisor; null when there was none. `lost` is what a power loss or
   * damage did to its files.
   */
  hits: z
    .array(
      z.object({
        node,
        at: millis,
        until: millis.nullable(),
        pid: z.int().nullable().optional(),
        lost: lostDataSchema.optional(),
        /** The threads that a pause did not stop. */
        runningThreads: z.int().optional(),
      }),
    )
    .max(MAX_RUN_NODES)
    .optional(),
  /** For faults of disks and CPUs: the last counters of each process that had the fault. */
  machines: z
    .array(hostFaultStatusSchema.omit({ id: true }).extend({ node }))
    .max(MAX_HOST_COUNTERS)
    .optional(),
  /** For a reorg: the last common block, and the tips of both branches once they are complete. */
  reorg: z.object({ fork: ref, lost: ref.optional(), won: ref.optional() }).optional(),
  /**
   * For an upgrade with a plan: the height at which each target said at the end that it had applied it; 0 when it
   * had not.
   */
  applied: z.array(z.object({ node, height })).max(MAX_RUN_NODES).optional(),
  /** For attacks: what each attacker reported at the end. */
  attacks: z.array(attackReportSchema.extend({ node })).max(MAX_RUN_NODES).optional(),
  /** Counters of the nodes with link rows at the end of the window, without links that carried no bytes. */
  counters: z.array(z.object({ node, links: z.array(linkCountersSchema).max(MAX_LINKS) })).max(MAX_RUN_NODES),
})

/** How a fault with `when` or `select.pick` began, as far as it has. */
const startSchema = z.object({
  fault: text,
  /**
   * What set the fault off, and when. For an event it has the node and its height. `heldAt` is the place of a
   * failpoint, and `boundary` is a text for the user.
   */
  cause: z
    .object({
      at: millis,
      node: node.optional(),
      height: height.optional(),
      heldAt: message.optional(),
      boundary: message.optional(),
    })
    .optional(),
  /** The nodes that `select.pick` has picked. `height` is that of the block which a next proposer was to propose. */
  picked: z.object({ nodes: z.array(node).max(MAX_RUN_NODES), height: height.optional() }).optional(),
  /** For an upgrade: the height of its halt, its plan, and the transaction that proposed it. */
  upgrade: z.object({ height, plan: text.optional(), transaction: text.optional() }).optional(),
  /** Why the fault could not begin. */
  failure: message.optional(),
})

const count = z.int().min(0)

/** The facts about Trellis' own workload that its operations do not show. The counts are updated from time to time. */
const workloadSchema = z.object({
  /** The planned transactions per second at all nodes together; 0 when it is off. */
  rate: z.number().min(0),
  /** Why nothing is sent, with the fix. */
  whyNoSending: message.optional(),
  /** The user's accounts from which the workload has spent. */
  payers: z.array(message).max(MAX_PAYERS).optional(),
  /** The kinds of query that any wallet can make. */
  queries: z.array(z.enum(['lookup', 'read', 'events'])).max(3),
  /** The results of blocks are read from this height on. Lower blocks are needed only if a reorg went below it. */
  fromHeight: height.optional(),
  /** Transactions that were due and not sent, because no node, account or request was free. */
  skipped: count,
  /** The last reason for which a wallet did not send an order. */
  whyUnsent: message.optional(),
  /**
   * The number of accounts that stopped sending, because their last cursor showed no funds or fitted none of their
   * transactions. A *cursor* is the state from which an account sends next, such as its nonce.
   */
  strandedAccounts: count.optional(),
  /**
   * The nodes whose wallets have kept failing a call that is not an operation. Without that call, these nodes get no
   * transactions.
   */
  failingWallets: z.array(z.object({ node, from: millis, to: millis, reason: message })).optional(),
  /** When the workload began to send, and when it stopped so that the mempools can drain. */
  sending: z.object({ from: millis, to: millis.optional() }).optional(),
  /** When and why a limit ended the sending before the run did. */
  stopped: z.object({ at: millis, reason: message }).optional(),
  /** Transactions that were sent but are not among the operations, because the journal has no room for them. */
  unchecked: count,
  /** `due` counts the pairs of a node and a transaction in its blocks, and `made` those that were looked up. */
  lookups: z.object({ due: count, made: count }),
})

/** The generator of transactions that the run has used. */
const generatorSchema = z.object({
  node,
  types: transactionTypesSchema,
  /** When the generator had funded its accounts and found out what the chain supports. */
  readyAt: millis.optional(),
  /** The last thing that kept drafts from being sent. */
  obstacle: message.optional(),
})

/** A draft is a transaction that a generator has proposed. `at` is the time when it became due. */
const recordedDraftSchema = z.object({ fault: text, at: millis, draft: draftSchema })

const phaseNames = ['preflight', 'steady-state', 'inject', 'heal', 'observe', 'done'] as const
export type PhaseName = (typeof phaseNames)[number]

const changeSchema = z.enum(['joined', 'removed', 'restarted', 'suspended', 'reconfigured', 'stopped', 'paused'])

export const MAX_INTERRUPTION_REASONS = 8

/** A time in which the platform, such as Kubernetes, kept a node from running, or in which a person changed it. */
export const interruptionSchema = z.object({
  /** The node's name, or the testnet's name if the change concerns the whole testnet. */
  node,
  from: millis,
  /** When the node could run again; null when it never could. */
  to: millis.nullable(),
  /** What a person did; absent for the acts of the platform. */
  change: changeSchema.optional(),
  /** What the node lost. */
  takes: z.enum(['process', 'pod']).optional(),
  /** Whether the node kept its data. The data is lost in a wipe, and with a pod that has no volume. */
  data: z.enum(['kept', 'lost']).optional(),
  /**
   * Trellis had asked for the node to start, and this is only the time that the platform took to provide its container
   * or the addresses of pods.
   */
  isRequested: z.literal(true).optional(),
  /** The platform, if it is not Kubernetes. */
  by: z.enum(['Docker', 'Podman']).optional(),
  /** The node ran on, but was hidden from its peers or its observer. */
  isRunning: z.literal(true).optional(),
  /** What the platform reported, in order. */
  reasons: z.array(z.object({ at: millis, reason: text, message: message.optional() })).max(MAX_INTERRUPTION_REASONS),
})

const oldBlockSchema = z.object({
  hash,
  height,
  parent: hash,
  /** Absent when the node does not report it. */
  transactionCount: z.int().min(0).optional(),
  /** Absent or empty when the client does not name it. */
  producer: text.optional(),
  /** Milliseconds since the epoch, as the block states them; absent when the node does not report it. */
  timestamp: z.number().optional(),
  /** A hash of the ids of its transactions in their order, for the few blocks whose transactions were read. */
  body: hash.optional(),
})

/** Old blocks as a node served them, lowest first. */
const historySchema = z.object({
  node,
  at: millis,
  blocks: z.array(oldBlockSchema).max(HISTORY_PAGES * HISTORY_PAGE_BLOCKS),
  /** The highest block that was asked for; `pageStarts` gives the pages. */
  upTo: height.optional(),
  /** The first error of a request. The other pages were still read, and a page that only lacks blocks is no error. */
  problem: message.optional(),
  /**
   * The number of consecutive readings that the node answered with an error. It is absent if the node only failed to
   * answer in time.
   */
  refusals: z.int().min(1).optional(),
})

/**
 * Returns the first height of each page of old blocks. The pages do not overlap. They cover all of a short chain, and
 * are spread evenly from the start to the top of a long one.
 */
export function pageStarts(top: number): number[] {
  const pages = Math.min(HISTORY_PAGES, Math.ceil(top / HISTORY_PAGE_BLOCKS))
  const step = Math.max(HISTORY_PAGE_BLOCKS, (top - HISTORY_PAGE_BLOCKS) / Math.max(1, pages - 1))
  return Array.from({ length: pages }, (_, page) => 1 + Math.round(page * step))
}

/** How the previous round of a soak test ended. The block interval is that of the first round. */
const previousRoundSchema = z.object({
  endedAt: millis,
  blockIntervalMs: z.number().positive(),
  blockIntervalError: z.number().min(0).optional(),
  /** Whether a node has accepted a transaction in any round so far. */
  hadLoad: z.boolean(),
  /** The network of that round had healed, so the nodes must also do their work between the rounds. */
  hadHealed: z.literal(true).optional(),
  /** The round ended before its network had healed from its fault, and a doubt excused that. */
  wasHealing: z.literal(true).optional(),
  /** The validators that must stay in the set, because the soak's faults spare them. */
  validators: z.array(node).max(MAX_RUN_NODES).optional(),
  /** The last answer of each node whose process kept running. `finalized` is a final block of its chain. */
  nodes: z.array(z.object({ node, startedAt: millis, finalized: ref.optional() })).max(MAX_RUN_NODES),
})

const eventSchema = z.custom<NodeEvent>(isNodeEvent, { error: 'is not an event of a node' })

const nodeRecordSchema = z.object({
  version: z.literal(recordFormat.version),
  /** The build that recorded the run. The first releases did not note that. */
  writtenBy: z.object({ release: text.optional(), build: text.optional() }).optional(),
  experiment: z.custom<Experiment>(isExperiment, { error: 'is not an experiment' }),
  testnet: testnetFactsSchema,
  injector: z.enum(['kernel', 'userspace', 'simulated', 'commands']),
  /** The seed and hash of a simulated run. Runs of one seed are the same, and then have the same hash. */
  simulation: z.object({ seed: text, hash: text }).optional(),
  previous: previousRoundSchema.optional(),
  /** All images and programs that ran. */
  images: ranImagesSchema.optional(),
  /** The images and programs that ran before the faults, on a testnet with `releases`. */
  imagesBefore: ranImagesSchema.optional(),
  /** What one client of each group did to its disk while its writes were watched. */
  diskCalls: z
    .array(z.object({ node, calls: countedCallsSchema }))
    .max(MAX_RUN_NODES)
    .optional(),
  /** The code of the clients that has run, on all nodes together. */
  coverage: coverageSchema.optional(),
  phases: z.array(z.object({ phase: z.enum(phaseNames), at: millis })).max(64),
  /**
   * The intended time between rounds of samples before the faults. It is present if it does not follow from the
   * experiment, as with a script.
   */
  sampleMs: millis.optional(),
  /** It is false if the steady state was not reached in time, in which case nothing was injected. */
  steady: z.boolean(),
  /** Why the run ended early. */
  aborted: message.nullable(),
  /**
   * When the runner saw a failure during a stage with generated transactions. It then ended those early, and called off
   * the stage's other faults.
   */
  cutShortAt: millis.optional(),
  /** Where the journal stops, if it has no end. Faults, commands and checks may then be unfinished. */
  cutOffAt: millis.optional(),
  windows: z.array(windowSchema).max(MAX_RUN_FAULTS),
  starts: z.array(startSchema).max(MAX_RUN_FAULTS).optional(),
  /**
   * The jumps of the chain's time, also those of earlier runs; absent without any. The record itself is in true time.
   */
  timeJumps: timeJumpsSchema.optional(),
  /** The user's steps that have begun. */
  commands: z.array(commandRunSchema).max(MAX_RUN_FAULTS).optional(),
  /** The user's checks, once they have begun. */
  checks: z.array(checkRunSchema).max(MAX_CHECKS).optional(),
  samples: z.array(sampleSchema).max(MAX_SAMPLES),
  events: z.array(z.object({ node, event: eventSchema })).max(MAX_EVENTS),
  /** All ends of processes, requested or not; absent without any, and where the supervisor reports none. */
  exits: z.array(exitSchema.extend({ node })).max(MAX_NODE_ERRORS).optional(),
  /** The interruptions of nodes and services. The field is absent if there were none. */
  interruptions: z.array(interruptionSchema).max(MAX_NODE_ERRORS).optional(),
  /** What nodes answered instead of a status, each time that it changed; absent without any. */
  statusErrors: z
    .array(z.object({ node, at: millis, message }))
    .max(MAX_NODE_ERRORS)
    .optional(),
  /** Times in which events of a node may be missing. */
  gaps: z.array(z.object({ node, from: millis, to: millis })).max(MAX_GAPS),
  workload: workloadSchema.optional(),
  /** The transactions with which this run has funded the accounts of the workload and of its generator. */
  funding: z.array(fundingSendSchema).max(MAX_FUNDING_SENDS).optional(),
  ownWorkload: ownWorkloadRunSchema.optional(),
  generator: generatorSchema.optional(),
  /** What the fault `transactions` was to send. Each is recorded before any node sees it. */
  drafts: z.array(recordedDraftSchema).max(MAX_RECORDED_DRAFTS).optional(),
  /** A draft has one result when it is sent, one if it has met a full mempool, and one with its outcome. */
  draftResults: z
    .array(draftResultSchema)
    .max(3 * MAX_RECORDED_DRAFTS)
    .optional(),
  /** What became of the filler that was sent for full blocks or a full mempool. */
  fillings: z
    .array(fillerReportSchema.extend({ fault: text, at: millis }))
    .max(MAX_RECORDED_FILLINGS)
    .optional(),
  /** What the workloads did, in the order in which the operations ended. */
  operations: z.array(operationSchema).max(MAX_OPERATIONS).optional(),
  /** The results of the blocks of all branches since the workload began. */
  blockReadings: z.array(blockReadingSchema).max(MAX_OPERATIONS).optional(),
  /** How the whole answers of the nodes about blocks compare. Absent where Trellis knows nothing to ask. */
  answerChecks: z.array(answerCheckSchema).max(MAX_ANSWER_CHECKS).optional(),
  /** The lowest block that nodes were seen to execute differently. */
  disagreement: disagreementSchema.optional(),
  /** The old blocks that the nodes served at the end of the run. */
  history: z.array(historySchema).max(MAX_HISTORY_NODES),
  /** The old blocks that one node served before the faults. */
  historyBefore: historySchema.optional(),
  /**
   * The share of its time for which the runner waited for a CPU when it had work, since the entry before. Absent where
   * the kernel does not count that.
   */
  contention: z
    .array(z.object({ at: millis, share: z.number().min(0).max(1) }))
    .max(MAX_USAGE_SAMPLES)
    .optional(),
  /**
   * The times in which the runner's event loop stood still, so that it sent nothing, read no answer and lifted
   * no fault.
   */
  runnerStalls: z
    .array(z.object({ from: millis, to: millis }))
    .max(MAX_RUNNER_STALLS)
    .optional(),
  usage: z.array(usageSchema.extend({ at: millis, node })).max(MAX_USAGE_SAMPLES),
  notes: z.array(message).max(MAX_NOTES),
})

/** What the runner saw of the processes, which it records for services as for nodes. */
const observedSchema = nodeRecordSchema.pick({
  samples: true,
  events: true,
  exits: true,
  statusErrors: true,
  gaps: true,
  usage: true,
})

const chainRecordSchema = nodeRecordSchema.extend({
  /**
   * `waits` are the times in which this chain may have waited for the chains that it depends on. The oldest block that
   * one of those chains reverted was made after `revertedSince` (verdict/chains/upstream.ts).
   */
  upstream: z
    .object({ waits: z.array(z.object({ from: millis, to: millis })).max(MAX_NOTES), revertedSince: millis.optional() })
    .optional(),
  /** What was seen of the services. It is apart from the rest, so that no check of the nodes can meet a service. */
  services: observedSchema
    .extend({
      /**
       * `at` is when a reading was requested, and `node` is the node with which the service was compared. `silence`
       * says why the service gave no reading.
       */
      readings: z
        .array(readingSchema.extend({ at: millis, service: node, node, silence: message.optional() }))
        .max(2 * MAX_SERVICES * MAX_READINGS),
    })
    .optional(),
})

/** One direction of a bridge. */
export const routeRecordSchema = z.object({
  bridge: node,
  from: node,
  to: node,
  withinMs: millis,
  hasTotals: z.boolean(),
  /** `at` is when a send began, and `payer` is the user's account that it spent from. */
  sends: z
    .array(z.object({ at: millis, amount: z.int().optional(), payer: message.optional(), failure: message.optional() }))
    .max(MAX_TRANSFERS),
  /**
   * `at` is when a reading was requested. `source` and `destination` are the nodes that were read. `transfers` has only
   * the transfers that have changed.
   */
  readings: z
    .array(
      bridgeStateSchema.extend({
        at: millis,
        source: node.optional(),
        destination: node.optional(),
        failure: message.optional(),
      }),
    )
    .max(MAX_TRANSFERS),
})
export type RouteRecord = z.infer<typeof routeRecordSchema>

export const runRecordSchema = chainRecordSchema.extend({
  /** The records of the other testnets in the same file, on the same clock. */
  others: z.array(chainRecordSchema).max(MAX_TESTNETS).optional(),
  routes: z
    .array(routeRecordSchema)
    .max(2 * MAX_BRIDGES * MAX_TESTNETS)
    .optional(),
})

/** The experiment comes from a checked document; this checks the fields that the verdict relies on. */
function isExperiment(value: unknown): boolean {
  return experimentShape.safeParse(value).success
}
const experimentShape = z.object({
  name: text,
  testnet: text,
  seed: text,
  steadyState: z.object({ withinMs: millis, samples: z.int().min(1), finalizing: z.boolean() }),
  faults: z
    .array(
      z.object({
        name: text,
        atMs: millis,
        durationMs: millis.nullable(),
        select: z.object({}).loose(),
        action: z.object({ kind: text }).loose(),
      }),
    )
    .max(MAX_RUN_FAULTS),
  limits: z.array(z.looseObject({ figure: z.enum(figureNames), during: text })).optional(),
  heal: z.object({ withinMs: millis, samples: z.int().min(1), lostBlocks: z.int().min(0) }).loose(),
  injector: text,
})

export type RecordedReading = NonNullable<RunRecord['services']>['readings'][number]
export type StatusDigest = z.infer<typeof digestSchema>
export type Sample = z.infer<typeof sampleSchema>
export type FaultWindow = z.infer<typeof windowSchema>
export type FaultStart = z.infer<typeof startSchema>
export type PreviousRound = z.infer<typeof previousRoundSchema>
export type OldBlock = z.infer<typeof oldBlockSchema>
export type WorkloadFacts = z.infer<typeof workloadSchema>
export type GeneratorFacts = z.infer<typeof generatorSchema>
export type RecordedDraft = z.infer<typeof recordedDraftSchema>
export type Interruption = z.infer<typeof interruptionSchema>
export type RunRecord = z.infer<typeof runRecordSchema>
export type NodeExit = NonNullable<RunRecord['exits']>[number]
export type RecordedEvent = RunRecord['events'][number]
