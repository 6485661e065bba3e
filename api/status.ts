// The status of Testnets and ChaosExperiments. Aggregates only: a Testnet's status is below 32 KiB at 5,000 nodes.
import { z } from 'zod'
import { attackFiguresSchema } from './attack.ts'
import { conditionsSchema, MAX_CONDITION_MESSAGE_CHARS } from './conditions.ts'
import { MAX_FAULTS } from './experiment.ts'
import { actionKinds } from './fault-actions.ts'
import { MAX_GROUPS, MAX_NODES } from './testnet.ts'

/** Head groups listed, the largest first; `headCount` counts all. */
export const MAX_LISTED_HEADS = 16
const height = z.int().min(0)
const count = z.int().min(0).max(MAX_NODES)
const hash = z.string().max(128)

export const testnetStatusSchema = z.strictObject({
  observedGeneration: z.int().min(0).optional(),
  conditions: conditionsSchema,
  nodes: z
    .strictObject({
      desired: count,
      ready: count,
      /** `ready/desired`, for one column. */
      summary: z.string().max(16),
    })
    .optional(),
  groups: z
    .array(z.strictObject({ name: z.string().max(63), desired: count, ready: count }))
    .max(MAX_GROUPS)
    .optional(),
  /** Of the heads of the nodes that answer. */
  height: z.strictObject({ min: height, max: height }).optional(),
  finalizedHeight: height.optional(),
  /** Nodes by head. Two groups at the same time are a visible partition or a fork. */
  heads: z
    .array(z.strictObject({ hash, height, members: count }))
    .max(MAX_LISTED_HEADS)
    .optional(),
  headCount: count.optional(),
})
export type TestnetStatus = z.infer<typeof testnetStatusSchema>

export const experimentPhases = [
  'Pending',
  'SteadyState',
  'Injecting',
  'Healing',
  'Passed',
  'Failed',
  'Inconclusive',
  'Aborted',
] as const

/** Phases of experiments that are over. */
export const endPhases = ['Passed', 'Failed', 'Inconclusive', 'Aborted'] as const satisfies readonly ExperimentPhase[]
export type ExperimentPhase = (typeof experimentPhases)[number]
export type EndPhase = (typeof endPhases)[number]

/** Accepted: the experiment can run on its testnet. Complete: it is over. Passed: it is over and the network healed. */
export const experimentConditions = ['Accepted', 'Complete', 'Passed'] as const

/** A longer spec is not stored with the plan of a run, and changes of the testnet are then not held back. */
export const MAX_PLANNED_TESTNET_CHARS = 262_144

const time = z.iso.datetime().max(64)
const runCount = z.int().min(0)

/**
 * The operator and the runner write different fields. The operator: conditions, plan, waitingSince, runs. The runner: faults,
 * healTime, deepestReorg, attack, verdict, fidelity, record, startedAt. Phase, reason, message and endedAt: the operator until the runner
 * has started, then the runner, and the operator again if the runner ended without a result.
 */
export const experimentStatusSchema = z.strictObject({
  observedGeneration: z.int().min(0).optional(),
  conditions: conditionsSchema,
  phase: z.enum(experimentPhases).optional(),
  /** Why it is in that phase: `reason` for programs, `message` for people. */
  reason: z
    .string()
    .max(64)
    .regex(/^[A-Za-z][A-Za-z0-9]*$/, 'expected a word in camel case')
    .optional(),
  message: z.string().max(MAX_CONDITION_MESSAGE_CHARS).optional(),
  /** When the faults began. */
  startedAt: time.optional(),
  endedAt: time.optional(),
  /** Start of the wait for its testnet. */
  waitingSince: time.optional(),
  /** Made when the experiment starts; it does not change afterwards. */
  plan: z
    .strictObject({
      /** All random choices derive from it. */
      seed: z.string().max(256),
      /** The absolute end: no fault lasts longer, and no runner is started after it. */
      endsBy: time,
      /** The limit for the heal, where the clients of the testnet need more than the usual time. */
      healWithin: z.string().max(16).optional(),
      /** Its testnet at that time, with the spec as JSON. The operator keeps the testnet like that until the run is over. */
      testnet: z
        .strictObject({ uid: z.string().max(64), spec: z.string().max(MAX_PLANNED_TESTNET_CHARS).optional() })
        .optional(),
      /** Times are after the start of the injection phase. `targets`: nodes that are hit. */
      faults: z
        .array(
          z.strictObject({
            name: z.string().max(63),
            action: z.enum(actionKinds),
            targets: count,
            at: z.string().max(16),
            until: z.string().max(16),
          }),
        )
        .max(MAX_FAULTS),
    })
    .optional(),
  /** For each fault the number of targets into which it was injected, and from which it was lifted. */
  faults: z
    .array(z.strictObject({ name: z.string().max(63), targets: count, injected: count, recovered: count }))
    .max(MAX_FAULTS)
    .optional(),
  /** From the end of the last fault to one head on all nodes, as `6.7s`. */
  healTime: z.string().max(16).optional(),
  /** Blocks reverted by the deepest reorg of any node. */
  deepestReorg: z.int().min(0).optional(),
  attack: attackFiguresSchema.optional(),
  /** The findings that decided, one line each. */
  verdict: z.array(z.string().max(512)).max(32).optional(),
  /** Whether the kernel or the nodes made the faults on links. */
  fidelity: z.enum(['kernel', 'userspace']).optional(),
  /** The ConfigMap with the recorded run. */
  record: z.string().max(253).optional(),
  /** Counts of the runs of a schedule, of repeats or of a matrix. */
  runs: z
    .strictObject({
      made: runCount,
      passed: runCount,
      failed: runCount,
      inconclusive: runCount,
      aborted: runCount,
      /** Names of runs that are counted above and still there, the newest first. */
      counted: z.array(z.string().max(63)).max(101),
      /** The last and the next scheduled time. */
      lastTime: time.optional(),
      nextTime: time.optional(),
    })
    .optional(),
})
export type ExperimentStatus = z.infer<typeof experimentStatusSchema>
