// The status of Testnets and ChaosExperiments. It has only aggregates, except for selected pods, so that the status of
// a Testnet with 5,000 nodes stays below 32 KiB.

import { z } from 'zod'
import { attackFiguresSchema } from '../control/attack.ts'
import { MAX_CHECKS } from '../experiment/user-checks.ts'
import { causeKinds, findingIds } from '../results/verdict.ts'
import { MAX_BRIDGES, MAX_TESTNETS, routeProgressSchema } from '../testnet/bridge.ts'
import { MAX_SERVICES } from '../testnet/service.ts'
import { stacks } from '../testnet/stacks.ts'
import { MAX_GROUPS, MAX_NODES } from '../testnet/testnet.ts'
import { conditionsSchema, MAX_CONDITION_MESSAGE_CHARS } from './conditions.ts'
import { MAX_POD_MEMBERS, podMemberSchema } from './pod-members.ts'

/** The status lists this many groups of nodes with the same head, the largest first. `headCount` counts all groups. */
export const MAX_LISTED_HEADS = 16
/** An experiment may have this many faults, and its status lists each. */
export const MAX_FAULTS = 64
/** Trellis may add an upgrade before the faults of a file, and one after each of them. */
const MAX_PLANNED_FAULTS = 2 * MAX_FAULTS + 1
export const MAX_LISTED_PICKS = 16
export const MAX_EXTERNAL_ADDRESSES = 24
const height = z.int().min(0)
const count = z.int().min(0).max(MAX_NODES)
const observedGeneration = z.int().min(0).optional().describe('The `metadata.generation` that this status describes.')
const nodeCounts = {
  desired: count.describe('Number of nodes that should run.'),
  ready: count.describe('Number of nodes that are ready.'),
}

export const testnetStatusSchema = z
  .strictObject({
    observedGeneration,
    conditions: conditionsSchema.describe(
      '`Provisioned`: every node is ready and up to date. `Connected`: they have peers. `Converged`: they follow one chain. `Finalizing`: blocks become final. `Ready` sums these up, and is absent once the testnet is suspended. While it is false, either `Reconciling` or `Stalled` is true (docs/guides/kubernetes/gitops.md). `SameBuild` is false while nodes run another build of Trellis than the operator, and otherwise absent.',
    ),
    stack: z.enum(stacks).optional().describe("The network stack of Trellis' own nodes. Absent with another protocol."),
    specDigest: z
      .string()
      .max(64)
      .optional()
      .describe('Digest of the spec from which the nodes are made. During an experiment that may be an earlier one.'),
    nodes: z
      .strictObject({ ...nodeCounts, summary: z.string().max(16).describe('Both numbers as `ready/desired`.') })
      .optional()
      .describe('Node counts of the whole testnet.'),
    groups: z
      .array(
        z.strictObject({
          name: z.string().max(63).describe('Name of the group.'),
          ...nodeCounts,
          endpoints: z
            .record(z.string(), z.string().max(1_024))
            .optional()
            .describe("With `expose`: the URLs of the group's Service by name, without passwords."),
          externalAddresses: z
            .array(z.string().max(253))
            .max(MAX_EXTERNAL_ADDRESSES)
            .optional()
            .describe('The addresses of its load balancer, and the hosts of its Ingress and HTTPRoutes.'),
          secret: z
            .string()
            .max(253)
            .optional()
            .describe(
              'The Secret with its URLs, the chain id and funded keys. It is created when the first node answers.',
            ),
        }),
      )
      .max(MAX_GROUPS + MAX_SERVICES + MAX_BRIDGES)
      .optional()
      .describe('Node counts and addresses of each group.'),
    members: z
      .array(podMemberSchema)
      .max(MAX_POD_MEMBERS)
      .optional()
      .describe('The pods that `groups[].pods` selects. No node joins or leaves this list during an experiment.'),
    height: z
      .strictObject({
        min: height.describe('Height of the lowest head.'),
        max: height.describe('Height of the highest head.'),
      })
      .optional()
      .describe(
        'Block heights of the nodes that answer. While nothing else changes, they are updated every 5s. If the operator serves more than ten testnets, the interval grows to at most 30s.',
      ),
    finalizedHeight: height.optional().describe('Highest block that any node has finalized.'),
    heads: z
      .array(
        z.strictObject({
          hash: z.string().max(128).describe('Hash of the head of this chain.'),
          height: height.describe('Height of that head.'),
          members: count.describe('Number of nodes that follow this chain.'),
        }),
      )
      .max(MAX_LISTED_HEADS)
      .optional()
      .describe(
        'The chains that nodes follow, the one with the most nodes first. More than one means a partition or a fork.',
      ),
    headCount: count.optional().describe('Number of different chains, including those that `heads` has no room for.'),
  })
  .describe('What the operator last observed.')
export type TestnetStatus = z.infer<typeof testnetStatusSchema>

export const experimentPhases = [
  'Pending',
  'Running',
  'SteadyState',
  'Injecting',
  'Healing',
  'Passed',
  'Failed',
  'Inconclusive',
  'Aborted',
] as const

export const faultStates = ['waiting', 'injecting', 'active', 'lifting', 'over', 'failed'] as const
/** Phases of experiments that are over. */
export const endPhases = ['Passed', 'Failed', 'Inconclusive', 'Aborted'] as const satisfies readonly ExperimentPhase[]
export type ExperimentPhase = (typeof experimentPhases)[number]
export type EndPhase = (typeof endPhases)[number]

export const experimentConditions = ['Accepted', 'Complete', 'Passed', 'Ready'] as const

/** A longer spec is not stored with the plan of a run, and changes of the testnet are then not held back. */
export const MAX_PLANNED_TESTNET_CHARS = 262_144

const plannedTestnet = z.strictObject({
  uid: z.string().max(64).describe('The `metadata.uid` of the Testnet.'),
  spec: z
    .string()
    .max(MAX_PLANNED_TESTNET_CHARS)
    .optional()
    .describe('Its spec as JSON. A longer spec is omitted, and changes are then not held back.'),
})

const time = z.iso.datetime().max(64)
const runCount = z.int().min(0)
const faultName = z.string().max(63).describe('Name of the fault.')
const targets = count.describe('Number of nodes that it targets.')

export const MAX_VERDICT_LINE_CHARS = 512
export const MAX_VERDICT_REMARKS = 16
/** The five groups of findings and the remarks have a title each. */
const VERDICT_HEADINGS = 6

/**
 * The operator and the runner write different fields of this status:
 * - The operator writes conditions, plan, waitingSince and runs.
 * - The runner writes faults, traffic, routes, healTime, deepestReorg, attack, fidelity, record, evidence, startedAt
 * and dueAt.
 * - They take turns with phase, reason, message, endedAt, cause and verdict. The operator writes these until the runner
 * has started, and again if the runner ended without a result.
 */
export const experimentStatusSchema = z
  .strictObject({
    observedGeneration,
    conditions: conditionsSchema.describe(
      '`Accepted`: the experiment can run on its testnet. `Complete`: it is over. `Passed`: it is over and has passed. `Ready`: it has passed, or is an accepted schedule. While that is false, either `Reconciling` or `Stalled` is true (docs/guides/kubernetes/gitops.md).',
    ),
    phase: z
      .enum(experimentPhases)
      .optional()
      .describe(
        'The current step of the run, or its result once it is over. A series is `Running` while its next run starts.',
      ),
    reason: z
      .string()
      .max(64)
      .regex(/^[A-Za-z][A-Za-z0-9]*$/, 'expected a word in camel case')
      .optional()
      .describe(
        'The cause of the phase as one word in camel case, for programs (docs/guides/kubernetes/not-ready.md).',
      ),
    message: z.string().max(MAX_CONDITION_MESSAGE_CHARS).optional().describe('The cause of the phase, for people.'),
    startedAt: time.optional().describe('When the faults began.'),
    dueAt: time.optional().describe('When the wait that `message` names ends or times out, if that is known.'),
    endedAt: time.optional().describe('When the experiment ended.'),
    waitingSince: time.optional().describe('When the experiment began to wait for its testnet.'),
    plan: z
      .strictObject({
        seed: z.string().max(256).describe('The seed from which all random choices derive.'),
        endsBy: time.describe('The deadline of the run: no fault lasts longer, and no runner starts after it.'),
        healWithin: z
          .string()
          .max(16)
          .optional()
          .describe(
            'The time limit for the heal, if the clients of the testnet need more than the usual default of `spec.heal.within`.',
          ),
        testnet: plannedTestnet
          .optional()
          .describe(
            'The testnet when the run began. The operator holds back changes to it until the run is over, and then removes this field.',
          ),
        others: z
          .array(plannedTestnet.extend({ name: z.string().max(63).describe('Name of the Testnet.') }))
          .max(MAX_TESTNETS)
          .optional()
          .describe(
            'The other Testnets of the run, in the form of `testnet`. They are linked with it by `uses`, `dependsOn` or `bridges`.',
          ),
        timetable: z
          .array(z.string().max(256))
          .max(MAX_PLANNED_FAULTS)
          .optional()
          .describe(
            'A line for each fault, with its kind, its number of nodes, its earliest start, and the latest end of its last repetition. The times count from `startedAt`.',
          ),
      })
      .optional()
      .describe('What the run will do. It is written when the experiment starts, and does not change while it runs.'),
    faults: z
      .array(
        z.strictObject({
          name: faultName,
          targets,
          testnet: z.string().max(63).optional().describe('With several testnets: the one that it hits.'),
          linkTo: z.string().max(63).optional().describe('With `link`: the testnet at the other end.'),
          state: z.enum(faultStates).optional().describe('How far the fault has come.'),
          dueAt: time.optional().describe('When an active fault is to be lifted.'),
          repetition: z
            .int()
            .min(1)
            .optional()
            .describe('With `repeat`: the number of the latest repetition, which this entry describes.'),
          picked: z
            .array(z.string().max(253))
            .max(MAX_LISTED_PICKS)
            .optional()
            .describe('With `select.pick`: the nodes that were picked, unless they are too many to list.'),
          injected: count.describe('Number of targets into which it has been injected.'),
          recovered: count.describe('Number of targets from which it has been lifted.'),
        }),
      )
      .max(MAX_PLANNED_FAULTS)
      .optional()
      .describe(
        'Progress of each fault. After the run, the list keeps only the faults that did not begin and end on all their targets.',
      ),
    // An API server cannot update the status of an object that an earlier build has stored, unless its type is still
    // allowed.
    traffic: z
      .union([z.string().max(8_192), z.record(z.string(), z.unknown())])
      .optional()
      .describe(
        'The workload over the run, for dashboards. The text has the length of an interval, and then a word for each interval. A word begins with 1 during a fault. Then come the numbers of sent, failed and included transactions, and the milliseconds to inclusion and to finality as `MEDIAN/P99`. A `+` marks a lower bound.',
      ),
    routes: z
      .array(routeProgressSchema)
      .max(2 * MAX_BRIDGES * MAX_TESTNETS)
      .optional()
      .describe('The transfers in each direction of each bridge.'),
    healTime: z
      .string()
      .max(16)
      .optional()
      .describe('Time from the end of the last fault until all nodes had the same head, such as `6.7s`.'),
    deepestReorg: z.int().min(0).optional().describe('Number of blocks that the deepest reorg of any node reverted.'),
    attack: attackFiguresSchema
      .optional()
      .describe('Figures of an `attack` fault. Those that were not measured are absent.'),
    cause: z
      .strictObject({
        finding: z.string().max(128).describe('Its id, such as `halt` (docs/guides/reports.md).'),
        kind: z.enum(causeKinds).describe('The ground on which it failed, or the doubt that left it unknown.'),
      })
      .optional()
      .describe('The finding that decided a run that has not passed, for programs.'),
    verdict: z
      .array(z.string().max(MAX_VERDICT_LINE_CHARS))
      .max(
        findingIds.length +
          MAX_FAULTS +
          MAX_CHECKS +
          MAX_TESTNETS * (MAX_SERVICES + MAX_BRIDGES) +
          MAX_VERDICT_REMARKS +
          VERDICT_HEADINGS,
      )
      .optional()
      .describe(
        'A summary for people: the findings that did not pass, a line for each group with those that did, and the first remarks. `trellis chaos report` has all details.',
      ),
    fidelity: z
      .enum(['kernel', 'userspace'])
      .optional()
      .describe('Whether the kernel or the nodes themselves injected the link faults.'),
    record: z
      .string()
      .max(253)
      .optional()
      .describe(
        'Name of the run in the store of results, which `trellis chaos report` also takes (docs/guides/kubernetes/results.md).',
      ),
    evidence: z
      .string()
      .max(MAX_CONDITION_MESSAGE_CHARS)
      .optional()
      .describe('What was not kept of the run, or will not last, and why. Absent when all of it is kept.'),
    runs: z
      .strictObject({
        made: runCount.describe('Number of runs created so far.'),
        passed: runCount.describe('Number of runs that passed.'),
        failed: runCount.describe('Number of runs that failed.'),
        inconclusive: runCount.describe('Number of runs that were inconclusive.'),
        aborted: runCount.describe('Number of runs that were aborted.'),
        counted: z
          .array(z.string().max(63))
          .max(101)
          .describe('Names of the finished runs that still exist, the newest first.'),
        schedule: z
          .strictObject({
            cron: z.string().max(128).describe('As in `spec.schedule`.'),
            timeZone: z.string().max(64).describe('As in `spec.schedule`.'),
            since: time.describe('When it came into force. Scheduled times before that start no run.'),
          })
          .optional()
          .describe('The schedule in force; absent while it is suspended or invalid.'),
        lastTime: time.optional().describe('The most recent scheduled time.'),
        nextTime: time.optional().describe('The next scheduled time.'),
      })
      .optional()
      .describe('The runs of a `schedule`, `repeat` or `variations`.'),
  })
  .describe('Progress and result of the experiment.')
export type ExperimentStatus = z.infer<typeof experimentStatusSchema>
