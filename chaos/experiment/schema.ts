// The schema of the kind ChaosExperiment: the faults of a testnet, their times, and the conditions for passing. The
// schema keeps units as text, and `resolveExperiment` (resolve.ts) turns a checked document into values.

import { z } from 'zod'
import { MAX_FAULTS } from '../../api/cluster/status.ts'
import { criteriaFields } from '../../api/experiment/criteria.ts'
import { failpointFields } from '../../api/experiment/failpoints.ts'
import { soakSchema } from '../../api/experiment/soak.ts'
import { MAX_CHECKS, userCheckFields } from '../../api/experiment/user-checks.ts'
import { experimentVariationsSchema } from '../../api/experiment/variations.ts'
import { documentHeader } from '../../api/parsing/metadata.ts'
import { calendarName } from '../../api/testnet/calendar.ts'
import { duration, percent } from '../../api/values/units.ts'
import { ownWorkloadFields } from '../../api/workload/own-workload.ts'
import { listed } from '../../foundation/text/listed.ts'
import { actionFields, faultKinds, lastingKinds, typesIn, writtenTraits } from '../faults/table.ts'
import { limitListSchema } from '../model/limits.ts'
import { picks } from '../model/select.ts'
import { MAX_RUN_FAULTS, setChangeRules, triggerEvents } from '../model/values.ts'

export const MAX_FAULT_NAME = 63
/** The default of `heal.within`, unless clients need longer. */
export const USUAL_HEAL_MS = 30_000

/** The name is short because the names of the run's Job, pods and ConfigMaps contain it. */
const MAX_EXPERIMENT_NAME = 50
/** The name of a series is shorter still, because its runs append a number to it. */
export const MAX_SERIES_NAME = 44
const MAX_RUNS = 1_000
/** The annotation of a Testnet to which `testnetVersion` refers. */
export const VERSION_ANNOTATION = 'trellis.dev/version'

const name = z
  .string()
  .max(MAX_FAULT_NAME)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/, 'expected lowercase letters, digits and dashes')
  .meta({ examples: ['halves'] })

const select = z.strictObject({
  testnet: name
    .meta({ examples: ['hub'] })
    .optional()
    .describe(
      'The testnet that the fault hits, if its file has several. `when` refers to that one too. Default: `spec.testnet`.',
    ),
  ...criteriaFields,
  names: criteriaFields.names.describe('Only the nodes with these names, such as `miner-0`, or these services.'),
  process: name
    .meta({ examples: ['app'] })
    .optional()
    .describe(
      'Hits only this process of each node: one of `client.exec.processes`, `main`, or `geth`. In `names` and in the `groups` of a partition, `NODE/PROCESS` says the same. For `kill`, `pause`, `restart` and `partition` (docs/guides/experiments.md).',
    ),
  pick: z
    .enum(picks)
    .optional()
    .describe(
      'Picks among the matching nodes when the fault begins. `event-node`: the node at which `when.event` happened. `next-proposer`: the validator that proposes the next block. The fault waits until that is a matching node that is running. `most-weight`: the running validator with the most weight in the live set, or `count` of them.',
    ),
  percent: percent({ min: '0.1%' })
    .optional()
    .describe('Only this share of the matching nodes, rounded up and chosen by the seed. Not with `count`.'),
  count: z
    .int()
    .min(1)
    .max(10_000)
    .optional()
    .describe('Only this many of the matching nodes, chosen by the seed. Not with `percent`.'),
  seed: name
    .optional()
    .describe(
      "Faults with the same `select` and the same value here choose the same nodes. Default: the fault's name.",
    ),
})

const when = z.strictObject({
  after: name
    .optional()
    .describe(
      'The name of another fault. This one waits until that has ended, with all its repetitions, and only then for a `height`, a `boundary` or an `event`. An `upgrade` ends when all its targets are upgraded.',
    ),
  height: z
    .int()
    .min(1)
    .max(1_000_000_000)
    .optional()
    .describe('Waits until any node has reached this block height. Not with `boundary` or `event`.'),
  boundary: calendarName
    .optional()
    .describe(
      'Waits for the next boundary of this period or fork in `chain.calendar` of the Testnet (docs/guides/calendar.md). Not with `height` or `event`.',
    ),
  blocks: z
    .int()
    .min(-100_000)
    .max(100_000)
    .optional()
    .describe(
      'Begins the fault so many blocks after the `boundary`, or with a negative number before it. With `-1` it begins while the block at the boundary is being made. For a boundary in time, it counts block intervals. Default: `0`, which is when the first node has that block.',
    ),
  event: z
    .enum(triggerEvents)
    .optional()
    .describe(
      'Waits for this event at a node. `syncing`: it begins to catch up. `restarted`: a new process of it answers. `signed`: it has produced a block or voted. `reorged`: it has reverted blocks. `finalized`: it has finalized a new block. `stalled`: it has had no new block for two block intervals of the wait. `later-round`: it reports a consensus round above 0. `validators-changed`: it has the first block that shows a change of the validator set. `disk`: its client makes a `call`, and is held there. `log`: its client prints a `line`, and is held. `function`: a thread of its client begins the function with this `name`, and only that thread is held.',
    ),
  ...failpointFields,
  nodes: z
    .strictObject(criteriaFields)
    .optional()
    .describe('The nodes at which the `event` counts. Default: all nodes.'),
  delay: duration({ max: '1h' })
    .optional()
    .describe(
      'How long after the height, the boundary, the event or the other fault this fault begins. A thread at a `function` stays held meanwhile. Default: `0s`.',
    ),
  within: duration({ min: '1s', max: '24h' })
    .optional()
    .describe(
      'Time limit for the wait for the `height`, the `boundary` or the `event`, after which the run is inconclusive. Default: twice the usual time to that height; for a boundary that of an event, plus twice its period in blocks or up to `1h` of its period in time; for an event 64 block intervals, 8 checkpoints or `1m`, whichever is longest, and without `after` also the time of the faults that have no `when`.',
    ),
})

const repeat = z.strictObject({
  times: z.int().min(1).max(MAX_RUN_FAULTS).describe('How often the fault is injected in all.'),
  every: duration({ min: '200ms', max: '24h' })
    .optional()
    .describe(
      'Time from one start to the next; longer than `duration`. With `when.event` or `when.boundary` each repetition waits for a new one, so this is only a minimum, and you may omit it.',
    ),
  targets: z
    .enum(['new', 'same'])
    .default('new')
    .describe('`new`: the seed chooses the nodes and sides again for each repetition. `same`: it chooses once.'),
})

/** The expected state of the network at the end of a run. */
const expectations = ['healed', 'apart'] as const

const fault = z.strictObject({
  name: name.describe(
    "Name of the fault, unique in the experiment. The fault's random choices derive from it and the seed.",
  ),
  stage: z
    .int()
    .min(1)
    .max(MAX_FAULTS)
    .optional()
    .describe(
      'A stage begins when the faults of the one before are over and the network has healed. After a failure no further stage begins (docs/guides/timing.md). Default: `1`.',
    ),
  at: duration({ max: '24h' })
    .optional()
    .describe(
      'When the fault begins, counted from the start of its stage. The first stage starts when the steady state is reached. Not with `when`. Default: `0s`.',
    ),
  when: when
    .optional()
    .describe(
      'Begins the fault at a height, at a boundary, at an event or after another fault (docs/guides/timing.md). Not with `at`.',
    ),
  repeat: repeat
    .optional()
    .describe(
      `Injects the fault several times, as \`NAME-1\`, \`NAME-2\` and so on. A run can have at most ${MAX_RUN_FAULTS} faults, repetitions included.`,
    ),
  duration: duration({ min: '100ms', max: '24h' })
    .optional()
    .describe(
      `How long the fault lasts. Only ${listed(lastingKinds.map(kind => `\`${kind}\``))} may omit it, and then last until the end of the run. A \`run\` has a \`timeout\` instead, and a \`reorg\` has a default.`,
    ),
  select: select
    .optional()
    .describe(
      'The nodes that the fault targets: those that match all criteria. Attackers are never selected. Default: all nodes.',
    ),
  ...actionFields,
})

const limit = z.int().min(0).max(1_000_000)

const setChange = (what: string, usual: (typeof setChangeRules)[number]) =>
  z
    .enum(setChangeRules)
    .default(usual)
    .describe(`${what}. With \`forbidden\` the run fails if that happens, with \`expected\` if it does not.`)

export const experimentSpecSchema = z.strictObject({
  testnet: name
    .meta({ examples: ['quickstart'] })
    .describe('Name of the testnet on which the experiment runs. On Kubernetes it must be in the same namespace.'),
  portable: z
    .boolean()
    .optional()
    .describe(
      'With `true` the experiment is written for any testnet (examples/chaos/README.md). The times of its faults and `heal.within` grow with a block interval above 1s, and clients get at least the time that they need to reconnect. A limit that the chain does not promise under these faults is left out, with a warning. A chain that need not survive the faults refuses the experiment. Default: `false`.',
    ),
  testnetVersion: z
    .string()
    .min(1)
    .max(128)
    .optional()
    .describe(
      `On Kubernetes: waits until the Testnet has this value in its annotation \`${VERSION_ANNOTATION}\`. An experiment that is applied together with a change of its Testnet needs it, or it may run before the change (docs/guides/kubernetes/gitops.md).`,
    ),
  seed: z
    .string()
    .min(1)
    .max(128)
    .optional()
    .describe("Every random choice derives from it, such as the targets of a fault. Default: the experiment's name."),
  duration: duration({ min: '100ms', max: '24h' })
    .optional()
    .describe('An experiment whose faults would end later than this is refused. Default: `24h`.'),
  steadyState: z
    .strictObject({
      within: duration({ min: '1s', max: '1h' })
        .default('60s')
        .describe(
          'How long to wait for the steady state. If it is not reached, no fault is injected and the run is inconclusive. On Kubernetes the time in which the nodes start does not count.',
        ),
      samples: z
        .int()
        .min(2)
        .max(100)
        .default(6)
        .describe(
          'Number of consecutive samples in which all nodes must agree while the chain grows. Nodes are usually sampled twice a second.',
        ),
      finalizing: z
        .boolean()
        .optional()
        .describe(
          'Also waits for a final block, and demands new ones after the heal. Clients that report final blocks must keep finalizing in any case. Default: `true` for chains that finalize by votes, otherwise `false`.',
        ),
    })
    .prefault({})
    .describe('What must hold before the first fault: all nodes follow one growing chain.'),
  faults: z
    .array(fault)
    .max(MAX_FAULTS)
    .describe(
      `What to break, and when. Faults may overlap. Each has exactly one of ${faultKinds.map(kind => `\`${kind}\``).join(', ')}. With an empty list the run only observes the testnet, and judges it as after a heal.`,
    ),
  soak: soakSchema
    .optional()
    .describe(
      'Makes this a soak test: rounds of a few minutes on one chain under load, each with a mild fault that Trellis chooses (docs/guides/soak.md). `faults` must be empty. Limits, checks and the workload apply to each round.',
    ),
  limits: limitListSchema,
  checks: z
    .array(z.strictObject({ name: name.describe('Name of the check, unique among the checks.'), ...userCheckFields }))
    .max(MAX_CHECKS)
    .optional()
    .describe(
      'Your own commands or requests (docs/guides/own-checks.md). Each runs once at the end, or with `every` throughout the run. An exit code from 1 to 124, or a wrong answer, fails the run.',
    ),
  workload: ownWorkloadFields
    .optional()
    .describe(
      'Your own program that sends transactions from before the faults until after the heal, and prints one JSON line for each operation. They get the same checks as those of Trellis (docs/guides/workload.md).',
    ),
  expect: z
    .enum(expectations)
    .default('healed')
    .describe(
      'The outcome that passes. `healed`: all nodes follow one chain again. `apart`: the sides of a partition finalize different blocks, and each keeps its own chain.',
    ),
  heal: z
    .strictObject({
      within: duration({ min: '1s', max: '2h' })
        .optional()
        .describe(
          `Time limit from the end of the last fault, and of each stage, until all nodes have the same head. Default: \`${USUAL_HEAL_MS / 1_000}s\`, or longer if clients of other projects need more time to reconnect after these faults.`,
        ),
      mayGrow: z
        .boolean()
        .optional()
        .describe(
          'With `true`, Trellis raises a written `within` as it raises the default. A search writes this for a `reorg`, whose length only the run shows. Default: `false`.',
        ),
      samples: z
        .int()
        .min(2)
        .max(100)
        .default(4)
        .describe('Number of consecutive samples in which all nodes must agree before the network counts as healed.'),
      lostTransactions: limit
        .optional()
        .describe(
          'Maximum number of transactions that a node may accept and the chain never include, whatever the cause. The loser of a conflict does not count, nor does one behind a transaction that was not executed. If it is set and Trellis cannot send transactions, the run is inconclusive. Not with `expect: apart`. Default: none may be lost, except as `chain.promises.losesTransactionsOn` and `offersTransactionsOnce` allow.',
        ),
      lostBlocks: limit
        .default(0)
        .describe('Maximum number of blocks that all nodes may lose in a crash or a deep reorg.'),
      includedWithin: duration({ min: '1s', max: '2h' })
        .optional()
        .describe(
          'Time limit from the end of the last fault until every accepted transaction is in a block. For a later transaction it counts from its acceptance. Default: until the longest observation of the healed network ends (docs/how-it-works/verdicts.md).',
        ),
      validators: z
        .strictObject({
          leave: setChange(
            "A validator leaves the set, other than by a jailing that a fault and the calendar's `signing-window` explain",
            'forbidden',
          ),
          join: setChange('A validator joins the set', 'allowed'),
          loseWeight: setChange('A validator stays in the set with less weight, for example after slashing', 'allowed'),
        })
        .optional()
        .describe('What may happen to the validator set from the first fault on.'),
      observe: duration({ min: '1s', max: '1h' })
        .optional()
        .describe(
          'Minimum time for which the healed network is observed. The run goes on while a finding is still open. Default: four block intervals where blocks come regularly and eight where they come by chance, or the time to finalize a block if that is longer, and at least 5s.',
        ),
    })
    .prefault({})
    .describe('What must hold after the faults (docs/how-it-works/verdicts.md).'),
  injector: z
    .enum(['auto', 'kernel', 'userspace'])
    .default('auto')
    .describe(
      'What injects link faults. `kernel`: packet rules, which in a cluster need net agents (docs/guides/kubernetes/real-packets.md). `userspace`: the nodes or their sidecars, which hold back and delay bytes; not between clients that connect directly. `auto`: the kernel if it can inject all faults of the run, otherwise userspace.',
    ),
  whenBusy: z
    .enum(['refuse', 'queue'])
    .default('refuse')
    .describe(
      'What happens if another experiment is running on the testnet. `refuse`: this one does not run. `queue`: it waits for its turn.',
    ),
  schedule: z
    .strictObject({
      cron: z
        .string()
        .min(9)
        .max(128)
        .meta({ title: 'a cron expression', examples: ['30 3 * * *'] })
        .describe('When runs start: minute, hour, day of month, month and day of week.'),
      timeZone: z
        .string()
        .min(1)
        .max(64)
        .default('UTC')
        .meta({ examples: ['Europe/Berlin'] })
        .describe('The IANA time zone in which `cron` is read.'),
    })
    .optional()
    .describe(
      'On Kubernetes only: runs the experiment at these times, each time as a separate experiment with its own seed. With a schedule, every field but `testnet` can be changed for the runs to come.',
    ),
  suspend: z
    .boolean()
    .optional()
    .describe(
      'With a `schedule`: `true` starts no more runs until it is `false` again. A run that has begun goes on, and the times that pass meanwhile are not made up for. Default: `false`.',
    ),
  repeat: z
    .int()
    .min(1)
    .max(MAX_RUNS)
    .optional()
    .describe(
      'On Kubernetes only: the number of runs, one after the other. A `schedule` ends after this many, and each combination of `variations` runs this often. Default: one run, or no end with a `schedule`.',
    ),
  variations: experimentVariationsSchema.optional(),
  keep: z
    .int()
    .min(1)
    .max(100)
    .default(10)
    .describe(
      'On Kubernetes: the number of finished runs of a `schedule`, `repeat` or `variations` to keep. At least one run of each combination is kept.',
    ),
  abort: z
    .boolean()
    .default(false)
    .describe(
      'On Kubernetes: set it to `true` to lift all faults immediately and end the run. This cannot be undone. Without a `schedule` no other field can change. On one machine use `trellis chaos abort`.',
    ),
})

export const experimentSchema = z
  .strictObject({
    ...documentHeader(
      'ChaosExperiment',
      name
        .max(MAX_EXPERIMENT_NAME)
        .describe(
          `Name of the experiment: lowercase letters, digits and dashes. With \`schedule\`, \`repeat\` or \`variations\` it may have only ${MAX_SERIES_NAME} characters.`,
        ),
    ),
    spec: experimentSpecSchema.describe('The faults, and the conditions for passing.'),
  })
  .describe('Injects faults into a testnet and judges whether it heals.')
export type ChaosExperiment = z.infer<typeof experimentSchema>
export type FaultSpec = z.infer<typeof fault>

/** Returns how long the fault lasts at most; undefined when it lasts until the end of the run. */
export function durationOf(fault: FaultSpec): string | undefined {
  const [type] = typesIn(fault)
  return type?.timeLimit?.of(fault[type.kind], fault.duration) ?? fault.duration
}

/** Returns whether the experiment has a step, a check or a workload of the user, which need the nodes' endpoints. */
export const usesEndpoints = ({ spec }: Pick<ChaosExperiment, 'spec'>): boolean =>
  spec.faults.some(fault => writtenTraits(fault).commands === 'beside-nodes') ||
  (spec.checks ?? []).length > 0 ||
  spec.workload !== undefined

/** Returns whether the experiment is a series, which only starts other runs. */
export const isSeries = ({ spec }: Pick<ChaosExperiment, 'spec'>): boolean =>
  spec.schedule !== undefined || spec.repeat !== undefined || spec.variations !== undefined

/** Returns the name of one run of a series. Runs are numbered from 1. */
export const runName = (series: string, number: number): string => `${series}-${number}`
/** Returns the number in the name of a run of this series, or 0 if the name has none. */
export const runNumber = (series: string, run: string): number => Number(run.slice(series.length + 1)) || 0
