// `disk` makes the writes of running nodes slow or failing, or kills nodes and damages their files.

import { z } from 'zod'
import type { FileLoss, HostAction } from '../../../api/control/host-faults.ts'
import { duration, milliseconds, percent, percentage } from '../../../api/values/units.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { plannedSpan } from '../../model/timeline.ts'
import { endsProcess, restartPromises, resyncPromises } from '../../model/traits.ts'
import type { FaultChoices, WrittenAction } from '../choices.ts'
import { anySize, faultOn, SHORTEST_MS, type Variant } from '../choices.ts'
import type { FaultEffect } from '../effect.ts'
import { byCounters, keepCounted } from '../families/host.ts'
import { holdDown, lostDataEffect, plainKill } from '../families/processes.ts'
import type { FaultType } from '../fault-type.ts'

/** Matches a relative path with `*` and `?`. No part of it may begin with two dots, so it cannot leave its folder. */
const GLOB_PATTERN = /^\.?[\w*?-][\w*?.-]*(\/\.?[\w*?-][\w*?.-]*)*$/

const schema = z.strictObject({
  full: z.boolean().optional().describe('Writes fail with "no space left on device". Default: `false`.'),
  delay: duration({ min: '1ms', max: '60s' }).optional().describe('Time that is added to each write and sync.'),
  errors: percent({ min: '0.01%' }).optional().describe('Share of the writes and syncs that fail with an I/O error.'),
  damage: z
    .strictObject({
      file: z
        .string()
        .max(253)
        .regex(GLOB_PATTERN, "expected a path below the node's data folder")
        .meta({ examples: ['*.log', 'data/**/*.ldb'] })
        .describe(
          "A path below the node's data folder (in a container, also below a volume or one of `client.dataPaths`), with `*`, `**` and `?` as wildcards. Every file that matches and is not empty is damaged.",
        ),
      how: z
        .enum(['flip', 'truncate'])
        .describe('`flip` inverts the bits of one byte. `truncate` removes that byte and all after it.'),
      at: percent().default('50%').describe('Where in the file that byte is: `0%` is the first, and `100%` the last.'),
    })
    .optional()
    .describe('Kills the nodes, damages files while they are down, and starts them again when the fault ends.'),
})

type FailingDisk = Extract<HostAction, { kind: 'disk' }>
type Damage = Omit<Extract<FileLoss, { kind: 'damage' }>, 'kind'>
type DiskAction = FailingDisk | { readonly kind: 'disk'; readonly damage: Damage }

/** Draws a `damage` for a search, to a file that the client promises to repair. */
export const drawDamage = ({ chance, space }: FaultChoices): WrittenAction => ({
  disk: {
    damage: {
      file: chance.pick(space.repairs) ?? '*',
      how: chance.pick(['flip', 'truncate'] as const),
      at: `${chance.pick([0, chance.whole(1, 99), 100])}%`,
    },
  },
})

/**
 * Returns a kill of the same nodes, to follow a fault under which their writes failed. A node that ignored the errors
 * must then start from what is really on its disk, and one that stopped working gets the restart that it needs.
 */
export const restartAfterFailedWrites: NonNullable<Variant['afterwards']> = (_, first) => ({
  ...first,
  action: { kill: {} },
  durationMs: SHORTEST_MS,
})

export const diskFault: FaultType<typeof schema, DiskAction> = {
  meaning:
    'Makes the disks of the selected nodes full, slow or failing, or damages their files. Needs `damage`, or any of `full`, `delay` and `errors`.',
  page: {
    title: 'full, slow, failing or corrupted disk',
    finds:
      'Write errors that are ignored, blocks that are reported as final before they are stored, a node that does not recover when there is space again, and corrupt data that is served to others.',
    tookEffectWhen:
      'it failed calls of each target, or with only `delay` delayed some. With `damage`: it killed each target and changed at least one of its files',
    example: { file: 'examples/chaos/disk-full.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      "`full` fails writes in the node's data folder with `ENOSPC`, and `errors` fails writes and syncs, including `msync`, with `EIO`. Reads, stores through a mapping, io_uring, and creating or deleting files are not affected.",
      'A node may exit while it cannot write, and Trellis starts it again after the fault. If your client by design keeps running but never writes again, add a later `restart`. If it ignores the error, add a later `kill`, so that it must read what it wrote.',
      '`damage` also hits keys and configuration files that match, so name the files of the database. A node that then refuses to start fails the run. If you expect that, add a later `kill: { wipe: true }`.',
    ],
    forms: { '`full`, `delay`, `errors`': { full: true }, '`damage`': { damage: { file: '*', how: 'flip' } } },
  },
  schema,
  resolve: ({ full = false, delay = '0s', errors = '0%', damage }) =>
    damage
      ? { kind: 'disk', damage: { ...damage, at: percentage(damage.at) } }
      : { kind: 'disk', full, delayMs: milliseconds(delay), errors: percentage(errors) },
  suitsServices: true,
  traits: action =>
    'damage' in action
      ? {
          tests: resyncPromises,
          process: 'kill',
          loses: 'integrity',
          standsAlone: true,
          searchKind: 'damage',
        }
      : {
          tests: restartPromises,
          impairs: 'work',
          ...((action.full || action.errors > 0) && { loses: 'failed-writes' }),
          needs: ['disk'],
          leasesHostFault: true,
        },
  rules: ({ damage, full, delay, errors }) => [
    [
      !(damage || full || delay || errors),
      'disk',
      'does not say what is wrong with the disk',
      'write `full: true`, `delay: 100ms`, `errors: 50%` or `damage`',
    ],
    [
      damage && (full || delay || errors),
      'disk.damage',
      'cannot be combined with `full`, `delay` or `errors`, because the node is down while its files are damaged',
      'move it into a separate fault',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].disk',
        rule: 'has(self.damage) != ((has(self.full) && self.full) || has(self.delay) || has(self.errors))',
        message: 'give either damage, or any of full, delay and errors',
      },
    ],
  },
  act: (compiled, run) => {
    const { action } = compiled.fault
    if ('damage' in action) return holdDown(compiled, run, { loss: { kind: 'damage', ...action.damage } })
    // A node that cannot write may crash at each start until its driver gives up. It is started again afterwards,
    // because the question is whether it works once it can write.
    const revive = (node: string) => run.processes.reviveCrashed(node)
    return keepCounted(compiled, run, action, compiled.traits.loses ? { endsWithLease: true, revive } : {})
  },
  effect: (history, window) => {
    const { action } = window.compiled.fault
    return 'damage' in action ? damageEffect(history, window, action.damage) : callsEffect(window, action)
  },
  search: {
    variants: [
      {
        kind: 'disk',
        draw: faultOn(['one'], [4, 12], ({ chance }) => ({
          disk: chance.is(0.6) ? { full: true } : { errors: `${chance.pick([20, 50, 100])}%` },
        })),
        afterwards: (choose, first) =>
          !choose.space.recoversFromFailedWrites || choose.chance.is(0.3)
            ? restartAfterFailedWrites(choose, first)
            : undefined,
      },
      {
        kind: 'disk',
        draw: faultOn(anySize, [4, 16], ({ chance }) => ({
          disk: { delay: `${Math.round(chance.logarithmic(20, 1_000))}ms` },
        })),
      },
      {
        kind: 'damage',
        draw: faultOn(['one'], [5, 8], drawDamage),
      },
    ],
    whyNotSurvived: (compiled, others, { repairs, recoversFromFailedWrites }) => {
      if ('damage' in compiled.fault.action)
        return repairs.length === 0 && 'the clients do not promise to start with damaged files'
      const isSurvived =
        !compiled.traits.loses || recoversFromFailedWrites || others.some(other => restartsAfter(other, compiled))
      return !isSurvived && 'a client may give up after a failed write, so a restart must follow'
    },
    simpler: ({ traits }) => (traits.process ? [plainKill] : []),
  },
}

/** Judges a slow or failing disk by the numbers of calls that were delayed or that failed. */
function callsEffect(window: Window, { full, errors, delayMs }: FailingDisk): FaultEffect {
  const mayFail = full || errors > 0
  return byCounters(
    window,
    'disk',
    // The last counter decides whether the fault took effect.
    mayFail ? ['delayedCalls', 'failedCalls'] : ['failedCalls', 'delayedCalls'],
    total =>
      [
        ...(delayMs > 0 ? [`${plural(total('delayedCalls'), 'call')} delayed`] : []),
        ...(mayFail ? [`${plural(total('failedCalls'), 'call')} failed`] : []),
      ].join(', '),
    `${errors > 0 && errors < 1 ? 'raise `errors`, ' : ''}let it last longer, or keep the data in \`{home}\``,
  )
}

/** Judges a `damage`. It took effect if it killed each target and changed at least one byte of its files. */
function damageEffect(history: RunHistory, window: Window, { file, how }: Damage): FaultEffect {
  const words = { name: `damage to ${file}`, how: how === 'flip' ? 'flipped' : 'cut off', figure: 'damagedBytes' }
  const effect = lostDataEffect(history, window, words)
  const missed = (window.record.hits ?? []).flatMap(({ node, lost }) => (lost?.bytes === 0 ? [node] : []))
  if (!effect.holds || missed.length === 0) return effect
  return {
    ...effect,
    holds: false,
    text: `\`${file}\` matches no file with content at ${listed(missed)}; write it relative to the node's folder, or to a volume of its container`,
  }
}

/** Returns whether `restart` ends the processes of all targets of `failure`, after that fault is over. */
const restartsAfter = (restart: CompiledFault, failure: CompiledFault): boolean =>
  endsProcess(restart.traits) &&
  !restart.isTentative &&
  plannedSpan(restart).from >= plannedSpan(failure).to &&
  failure.selected.isSubsetOf(restart.selected)
