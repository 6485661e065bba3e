// What a fault can do: one entry for each kind of action, with its fields and the values they become. The schema of a fault,
// the list of kinds and the rules of the API server derive from this table.
import { z } from 'zod'
import {
  attackStrategies,
  floodRate,
  type StrategyName,
  strategyOfTactic,
  type Tactic,
  tacticSchema,
} from '../../api/attack.ts'
import { commandFields, resolveCommand, type UserCommand } from '../../api/commands.ts'
import { namesSchema } from '../../api/criteria.ts'
import type { DataLoss, HostAbility, HostAction } from '../../api/host-faults.ts'
import { RATE_MEANING } from '../../api/link.ts'
import { image } from '../../api/pod-settings.ts'
import { cpu, milliCores } from '../../api/quantity.ts'
import { bytesPerSecond, duration, milliseconds, percent, percentage, rate } from '../../api/units.ts'

const MAX_GROUP_LISTS = 16
const MAX_REORG_BLOCKS = 100
/** A relative path with `*` and `?`, no part of which begins with two dots: it cannot leave its folder. */
const GLOB_PATTERN = /^\.?[\w*?-][\w*?.-]*(\/\.?[\w*?-][\w*?.-]*)*$/

export const shapes = [
  'halves',
  'random-halves',
  'isolate',
  'minority-third',
  'bridge',
  'majorities-ring',
  'groups',
] as const
export type Shape = (typeof shapes)[number]
export const directions = ['both', 'in', 'out'] as const
export type Direction = (typeof directions)[number]
const togetherness = ['together', 'alone'] as const
export type Together = (typeof togetherness)[number]

export interface ReorgSize {
  /** Blocks that the selected nodes give up. */
  readonly depth: number
  /** Blocks of the other branch, at least. */
  readonly newBlocks: number
}

export interface PartitionAction {
  readonly kind: 'partition'
  readonly shape: Shape
  readonly direction: Direction
  readonly groups?: readonly (readonly string[])[] | undefined
  readonly each?: Together | undefined
  /** The partition ends as soon as its sides have built branches of this size (chaos/reorg.ts). */
  readonly reorg?: ReorgSize
  /** For the field `twins`, which chooses its sides itself. */
  readonly twins?: TwinsTerms | undefined
}

export interface TwinsTerms {
  /** Groups and nodes on the side of the twins. */
  readonly with?: readonly string[] | undefined
  readonly togetherMs: number
  readonly catchUpWithinMs: number
}

export interface AttackAction {
  readonly kind: 'attack'
  readonly strategy: StrategyName
  readonly tactic?: Tactic | undefined
  readonly requestsPerSecond: number
  readonly recoverWithinMs: number
  readonly dropWithinMs?: number
}

interface Stagger {
  /** From one target to the next, milliseconds; absent when all are hit at once. */
  readonly staggerMs?: number | undefined
}

/** Another build of a node: its program on one machine, its image in a cluster. */
export interface Build {
  readonly command?: string | undefined
  readonly image?: string | undefined
  /** In place of the arguments that the testnet's file gives the client. */
  readonly args?: readonly string[] | undefined
  /** It stays after the run. */
  readonly keep?: boolean | undefined
}

/** The values of `kill`, `powerLoss` and `disk.damage`, which differ only in what happens to the node's data. */
interface KillAction extends Stagger {
  readonly kind: 'kill'
  /** Absent when the process is killed and the pod stays. */
  readonly how?: 'pod' | undefined
  /** Absent when the node keeps its chain. */
  readonly wipe?: true | undefined
  /** Absent for the field `kill`. */
  readonly loss?: Exclude<DataLoss, { readonly kind: 'wipe' }> | undefined
}

/** The action of a fault as values. */
export type FaultAction =
  | PartitionAction
  | AttackAction
  | {
      readonly kind: 'latency'
      readonly delayMs: number
      readonly jitterMs: number
      readonly correlation: number
      /** 0..1; absent when none. */
      readonly reordering?: number
    }
  /** Bytes per second. */
  | { readonly kind: 'bandwidth'; readonly rate: number }
  /** 0..1 */
  | { readonly kind: 'loss'; readonly loss: number }
  /** 0..1 */
  | { readonly kind: 'corruption'; readonly corruption: number }
  | KillAction
  | (Stagger & { readonly kind: 'pause' })
  | (Stagger & { readonly kind: 'restart' })
  | (Stagger & { readonly kind: 'replace' } & Build)
  | HostAction
  | ({ readonly kind: 'run' } & UserCommand)
export type ActionKind = FaultAction['kind']

/** The field of a fault that holds its action. */
export type ActionName = ActionKind | 'powerLoss' | 'reorg' | 'twins'

interface ActionType<Schema extends z.ZodType, Action extends FaultAction> {
  /** Describes the field of this kind in a fault. */
  readonly meaning: string
  readonly schema: Schema
  resolve(fields: z.infer<Schema>): Action
}
/** Infers the type of the fields from their schema. */
const define = <Schema extends z.ZodType, Action extends FaultAction>(
  type: ActionType<Schema, Action>,
): ActionType<Schema, Action> => type

const stagger = duration({ max: '1h' })
  .default('0s')
  .describe(
    'Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`.',
  )
const staggered = (fields: { readonly stagger: string }): Stagger => {
  const staggerMs = milliseconds(fields.stagger)
  return staggerMs > 0 ? { staggerMs } : {}
}
const skew = duration({ min: '100ms', max: '1h' })

const actionTypes = {
  partition: define({
    meaning: 'Cuts the links between sets of nodes.',
    schema: z.strictObject({
      shape: z
        .enum(shapes)
        .describe(
          'Which links are cut. `halves`: the selected nodes form two sides, with each group divided evenly. `random-halves`: two sides chosen by the seed. `isolate`: the selected nodes are cut from all others; if all are selected, the seed picks one. `minority-third`: fewer than a third of the nodes are cut from all others. `bridge`: two halves, and one node that reaches both. `majorities-ring`: every node reaches a different majority. `groups`: the sides listed in `groups`.',
        ),
      direction: z
        .enum(directions)
        .default('both')
        .describe(
          'Which traffic of the first side is dropped: what it would receive (`in`), what it sends (`out`), or `both`. One direction needs exactly two sides.',
        ),
      groups: z
        .array(namesSchema)
        .min(2)
        .max(MAX_GROUP_LISTS)
        .optional()
        .describe(
          'For the shape `groups`: the sides, each a list of groups or nodes by name. Two sides of one node each cut only the link between these two. Not with `select`.',
        ),
      each: z
        .enum(togetherness)
        .optional()
        .describe(
          'For the shape `isolate`: the selected nodes still reach each other (`together`), or each is `alone`. Default: `together`.',
        ),
    }),
    resolve: fields => ({ kind: 'partition', ...fields }),
  }),
  reorg: define({
    meaning:
      'Makes the selected nodes give up exactly `depth` blocks. Only on chains whose blocks Trellis triggers. It ends as soon as both branches are built, and `duration` is the limit for that: 5m by default.',
    schema: z.strictObject({
      depth: z.int().min(1).max(MAX_REORG_BLOCKS).describe('Blocks that the selected nodes give up.'),
      newBlocks: z
        .int()
        .min(2)
        .max(2 * MAX_REORG_BLOCKS)
        .optional()
        .describe('Blocks of the branch that replaces them; more than `depth`. Default: one more.'),
    }),
    resolve: ({ depth, newBlocks = depth + 1 }) => ({
      kind: 'partition',
      shape: 'isolate',
      direction: 'both',
      reorg: { depth, newBlocks },
    }),
  }),
  twins: define({
    meaning:
      'Starts the twins of the selected validators, which sign with the same keys, and puts the two copies of each on different sides of a partition for the `duration`. The testnet needs a group of role `twin` (docs/twins.md).',
    schema: z.strictObject({
      with: namesSchema
        .optional()
        .describe(
          'The groups or nodes on the side of the twins. Default: half of the other nodes, but so many validators that the side has more than two thirds of them.',
        ),
      together: duration({ max: '1h' })
        .default('5s')
        .describe('How long the twins still run after the partition, so that nodes hear both copies.'),
      catchUpWithin: duration({ min: '1s', max: '1h' })
        .default('2m')
        .describe('Time limit for the twins to start and follow the chain. The partition begins when they do.'),
    }),
    resolve: ({ together, catchUpWithin, ...side }) => ({
      kind: 'partition',
      shape: 'groups',
      direction: 'both',
      twins: { ...side, togetherMs: milliseconds(together), catchUpWithinMs: milliseconds(catchUpWithin) },
    }),
  }),
  latency: define({
    meaning: 'Delays the traffic to and from the selected nodes.',
    schema: z.strictObject({
      delay: duration({ min: '1ms', max: '60s' }).describe(
        'Delay that is added in each direction, so a round trip grows by twice as much.',
      ),
      jitter: duration({ min: '0ms', max: '60s' }).default('0ms').describe('Standard deviation of the delay.'),
      correlation: percent()
        .default('0%')
        .describe("How much a packet's jitter depends on that of the previous packet."),
      reordering: percent({ max: '50%' })
        .default('0%')
        .describe(
          'Share of the packets that skip the delay and overtake others. TCP still delivers the bytes in order.',
        ),
    }),
    resolve: ({ delay, jitter, correlation, ...fields }) => {
      const reordering = percentage(fields.reordering)
      return {
        kind: 'latency',
        delayMs: milliseconds(delay),
        jitterMs: milliseconds(jitter),
        correlation: percentage(correlation),
        ...(reordering > 0 && { reordering }),
      }
    },
  }),
  bandwidth: define({
    meaning: 'Limits the bandwidth of every link to and from the selected nodes.',
    schema: z.strictObject({ rate: rate({ min: '8bit/s' }).describe(RATE_MEANING) }),
    resolve: fields => ({ kind: 'bandwidth', rate: bytesPerSecond(fields.rate) }),
  }),
  loss: define({
    meaning: 'Drops packets to and from the selected nodes. TCP retransmits them, so data arrives late.',
    schema: z.strictObject({
      percent: percent({ min: '0.01%' }).describe('Share of the packets that are lost, in each direction.'),
    }),
    resolve: fields => ({ kind: 'loss', loss: percentage(fields.percent) }),
  }),
  corruption: define({
    meaning:
      'Damages packets to and from the selected nodes. Needs the kernel injector, because TCP retransmits damaged packets and a stream never sees them.',
    schema: z.strictObject({
      percent: percent({ min: '0.01%' }).describe('Share of the packets that are damaged, in each direction.'),
    }),
    resolve: fields => ({ kind: 'corruption', corruption: percentage(fields.percent) }),
  }),
  kill: define({
    meaning: 'Kills the processes of the selected nodes, and starts them again when the fault ends.',
    schema: z.strictObject({
      stagger,
      how: z
        .enum(['process', 'pod'])
        .default('process')
        .describe(
          '`process`: kills the process and keeps its pod. `pod`, on Kubernetes only: deletes the pod, which Kubernetes replaces immediately.',
        ),
      wipe: z
        .boolean()
        .default(false)
        .describe('The node comes back without its chain and has to sync again. Needs a `duration`.'),
    }),
    resolve: fields => ({
      kind: 'kill',
      ...staggered(fields),
      ...(fields.how === 'pod' && { how: 'pod' }),
      ...(fields.wipe && { wipe: true }),
    }),
  }),
  powerLoss: define({
    meaning:
      'Kills the processes of the selected nodes, and drops what they wrote to their files and did not sync. They start again when the fault ends.',
    schema: z.strictObject({ stagger }),
    resolve: fields => ({ kind: 'kill', ...staggered(fields), loss: { kind: 'powerLoss' } }),
  }),
  pause: define({
    meaning: 'Freezes the processes of the selected nodes until the fault ends. Their connections stay open.',
    schema: z.strictObject({ stagger }),
    resolve: fields => ({ kind: 'pause', ...staggered(fields) }),
  }),
  restart: define({
    meaning: 'Shuts the selected nodes down gracefully and starts them again immediately.',
    schema: z.strictObject({ stagger }),
    resolve: fields => ({ kind: 'restart', ...staggered(fields) }),
  }),
  replace: define({
    meaning:
      'Restarts the selected nodes with another build and the same keys and data, to test an upgrade. They return to their own build when the fault ends. Needs `command`, `image` or `args`.',
    schema: z.strictObject({
      stagger,
      command: z
        .string()
        .min(1)
        .max(4_096)
        .optional()
        .describe('On one machine: the other binary, a name in PATH or a path relative to this file.'),
      image: image.optional().describe('On Kubernetes, where it is required: the other container image.'),
      args: z
        .array(z.string().min(1).max(4_096))
        .max(63)
        .optional()
        .describe(
          'On one machine only: arguments that replace `client.args`, or all words of `exec.command` after the first.',
        ),
      keep: z
        .boolean()
        .optional()
        .describe(
          'On one machine only: the nodes keep the other build after the run. Not with a `duration`. Default: `false`.',
        ),
    }),
    resolve: ({ stagger, ...build }) => ({ kind: 'replace', ...staggered({ stagger }), ...build }),
  }),
  clock: define({
    meaning:
      'Skews the wall clocks of the selected nodes. Needs either `ahead` or `behind`, and for clients of other projects Linux on x86-64.',
    schema: z.strictObject({
      ahead: skew.optional().describe('How far the clock is ahead.'),
      behind: skew.optional().describe('How far the clock is behind.'),
    }),
    resolve: ({ ahead, behind = '0s' }) => ({
      kind: 'clock',
      offsetMs: ahead ? milliseconds(ahead) : -milliseconds(behind),
    }),
  }),
  cpu: define({
    meaning: 'Gives each of the selected nodes only a share of a core.',
    schema: z.strictObject({
      limit: cpu({ min: '10m', max: '8' }).describe(
        'The most CPU time that a node gets: `50m` is a twentieth of a core.',
      ),
    }),
    resolve: ({ limit }) => ({ kind: 'cpu', milliCores: milliCores(limit) }),
  }),
  disk: define({
    meaning:
      'Makes the disks of the selected nodes full, slow or failing, or damages their files. Needs `damage`, or any of `full`, `delay` and `errors`.',
    schema: z.strictObject({
      full: z.boolean().optional().describe('Writes fail with "no space left on device". Default: `false`.'),
      delay: duration({ min: '1ms', max: '60s' }).optional().describe('Time that is added to each write and sync.'),
      errors: percent({ min: '0.01%' })
        .optional()
        .describe('Share of the writes and syncs that fail with an I/O error.'),
      damage: z
        .strictObject({
          file: z
            .string()
            .max(253)
            .regex(GLOB_PATTERN, "expected a path below the node's data folder")
            .meta({ examples: ['*.log', 'data/**/*.ldb'] })
            .describe(
              "A path below the node's data folder, with `*`, `**` and `?` as wildcards. Every file that matches and is not empty is damaged.",
            ),
          how: z
            .enum(['flip', 'truncate'])
            .describe('`flip` inverts the bits of one byte. `truncate` removes that byte and all after it.'),
          at: percent()
            .default('50%')
            .describe('Where in the file that byte is: `0%` is the first, and `100%` the last.'),
        })
        .optional()
        .describe('Kills the nodes, damages files while they are down, and starts them again when the fault ends.'),
    }),
    resolve: ({ full = false, delay = '0s', errors = '0%', damage }): FaultAction =>
      damage
        ? { kind: 'kill', loss: { kind: 'damage', ...damage, at: percentage(damage.at) } }
        : { kind: 'disk', full, delayMs: milliseconds(delay), errors: percentage(errors) },
  }),
  attack: define({
    meaning:
      'All nodes of role `attacker` attack the selected nodes (docs/attacks.md). An experiment may have one attack.',
    schema: z.strictObject({
      strategy: z
        .enum(attackStrategies)
        .describe(
          "What the attackers do. `eclipse`: take the victims' connection slots and show them an old chain. `sybil`: stay connected and relay nothing. `flood`: send many requests. `censor`: do not relay the victims' blocks. `withhold`: build a private branch and publish it at the end, which needs a `weight`. `lie`: claim a better chain and serve corrupt data.",
        ),
      tactic: tacticSchema.optional().describe(
        `A variant that replaces what the strategy does: ${Object.entries(strategyOfTactic)
          .map(([tactic, strategy]) => `\`${tactic}\` for \`${strategy}\``)
          .join(', ')}.`,
      ),
      requestsPerSecond: floodRate
        .default(100)
        .describe('For a `flood`: requests, transactions or connections per second from each identity to each victim.'),
      recoverWithin: duration({ min: '1s', max: '1h' })
        .default('20s')
        .describe('Longest time for which a victim may be off the honest chain.'),
      dropWithin: duration({ min: '1s', max: '1h' })
        .optional()
        .describe('Time limit for each victim to drop an identity that attacks it. Default: no limit.'),
    }),
    resolve: ({ recoverWithin, dropWithin, ...fields }) => ({
      kind: 'attack',
      ...fields,
      recoverWithinMs: milliseconds(recoverWithin),
      ...(dropWithin && { dropWithinMs: milliseconds(dropWithin) }),
    }),
  }),
  run: define({
    meaning:
      'Runs your own command as a step (docs/commands.md). Its URLs lead to the first of the selected nodes that runs. If it fails, the run is inconclusive. Not with `duration`.',
    schema: z.strictObject(commandFields),
    resolve: fields => ({ kind: 'run', ...resolveCommand(fields) }),
  }),
} satisfies Record<ActionName, ActionType<z.ZodType, FaultAction>>
type ActionTypes = typeof actionTypes

export const actionKinds = Object.keys(actionTypes) as [ActionName, ...ActionName[]]

/** `lasts`: the node is stopped for the duration of the fault, not only for a moment. `endsProcess`: a new process follows. */
const interruptions = {
  kill: { lasts: true, endsProcess: true },
  pause: { lasts: true, endsProcess: false },
  restart: { lasts: false, endsProcess: true },
  replace: { lasts: false, endsProcess: true },
} satisfies { [Kind in ActionKind]?: { readonly lasts: boolean; readonly endsProcess: boolean } }

/** An action that ends, stops or restarts processes. */
export type ProcessAction = Extract<FaultAction, { readonly kind: keyof typeof interruptions }>

export const isProcessAction = (action: FaultAction): action is ProcessAction => action.kind in interruptions

export const isHostAction = (action: FaultAction): action is HostAction =>
  action.kind === 'clock' || action.kind === 'cpu' || action.kind === 'disk'

/** Its targets run, but may be slow, silent or unable to work. */
export const impairsNodes = (action: FaultAction): boolean => action.kind === 'cpu' || action.kind === 'disk'

/** Its targets may end, because they cannot write. */
export const failsWrites = (action: FaultAction): boolean =>
  action.kind === 'disk' && (action.full || action.errors > 0)

/** What the machines of its targets must be able to do; undefined when all can make the fault. */
export const abilityFor = (action: FaultAction): HostAbility | undefined =>
  isHostAction(action) ? action.kind : action.kind === 'kill' ? action.loss?.kind : undefined

/** The field in which the user wrote the action. */
export function nameOfAction(action: FaultAction): ActionName {
  if (action.kind === 'partition' && action.reorg) return 'reorg'
  if (action.kind === 'partition' && action.twins) return 'twins'
  if (action.kind !== 'kill' || !action.loss) return action.kind
  return action.loss.kind === 'damage' ? 'disk' : 'powerLoss'
}

export const endsProcesses = (action: FaultAction): boolean =>
  isProcessAction(action) && interruptions[action.kind].endsProcess

/** True when the fault is meant to stop its targets for all of its duration. */
export const stopsNodes = (action: FaultAction): boolean => isProcessAction(action) && interruptions[action.kind].lasts

/** The same, and nothing else starts them: Kubernetes replaces a deleted pod at once. */
export const keepsNodesDown = (action: FaultAction): boolean =>
  stopsNodes(action) && !(action.kind === 'kill' && action.how === 'pod')

/** One optional field for each kind, for the schema of a fault. */
export const actionFields = Object.fromEntries(
  actionKinds.map(kind => [kind, actionTypes[kind].schema.optional().describe(actionTypes[kind].meaning)]),
) as { readonly [Kind in ActionName]: z.ZodOptional<ActionTypes[Kind]['schema']> }
type ActionFields = { readonly [Kind in ActionName]?: z.infer<ActionTypes[Kind]['schema']> | undefined }

/** The kinds of action that a fault has fields of: one, if it passed `checkFaults`. */
export const kindsIn = (fields: ActionFields): ActionName[] => actionKinds.filter(kind => fields[kind] !== undefined)

/** The action of a fault that passed `checkFaults`. */
export function resolveAction(fields: ActionFields): FaultAction {
  const [kind] = kindsIn(fields)
  if (!kind) throw new Error('a fault has no action: checkFaults refuses it')
  return actionTypes[kind].resolve(fields[kind] as never)
}

/** Whether a time lapse rules it out: it slows the CPU, or stops the client at every system call. */
export const needsTrueTime = (action: FaultAction): boolean =>
  ['cpu', 'disk', 'powerLoss'].includes(abilityFor(action) ?? '')
