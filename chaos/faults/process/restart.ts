// `restart` shuts processes down gracefully and starts new ones. In between it can change the files of a node and run
// commands in it.

import { z } from 'zod'
import { formatOfFile } from '../../../api/client/file-formats.ts'
import { placeholdersIn } from '../../../api/client/placeholders.ts'
import { type Maintenance, maintenanceFields, maintenancePlaceholders } from '../../../api/control/maintenance.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { restartPromises } from '../../model/traits.ts'
import { faultOn, inTurn } from '../choices.ts'
import { processEffect } from '../families/process-effect.ts'
import type { Stagger } from '../families/processes.ts'
import { keepProcessFault, plainKill, stagger, staggered } from '../families/processes.ts'
import type { FaultType } from '../fault-type.ts'

const USUAL_TIMEOUT = '60s'

const schema = z.strictObject({
  stagger,
  ...maintenanceFields,
  timeout: duration({ min: '100ms', max: '1h' })
    .optional()
    .describe(`The time limit for all commands of \`run\` in one node. Default: \`${USUAL_TIMEOUT}\`.`),
  loses: z
    .strictObject({
      blocks: z
        .union([z.int().min(1).max(1_000_000), z.string().max(3).regex(/^all$/, 'expected a number, or `all`')], {
          error: 'expected a number, or `all`',
        })
        .describe('The number of its newest blocks, as in a rollback, or `all`, as in a restore.'),
    })
    .optional()
    .describe('What each selected node may lose in this restart, although it was final. Needs `run` or `files`.'),
})

type RestartAction = Stagger & {
  readonly kind: 'restart'
  readonly maintenance?: Maintenance
  readonly loses?: z.infer<typeof schema>['loses']
}

const isKnownPlaceholder = (name: string): boolean =>
  name.startsWith('port.') || maintenancePlaceholders.some(own => own === name)

export const restartFault: FaultType<typeof schema, RestartAction> = {
  meaning:
    'Shuts the selected nodes down gracefully and starts them again immediately, or after the commands of `run`.',
  page: {
    title: 'restart, roll back or restore a node',
    finds:
      'A shutdown that hangs or panics, data that is lost in a clean shutdown, and peers that do not find each other again. With `run`, a rollback or a restore that does not work.',
    tookEffectWhen: 'it restarted the process of each target; a node that was already down does not count',
    example: { file: 'examples/chaos/restart-all.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The process gets SIGTERM, or its `stopSignal`. If it then exits with an error, or has to be killed after its `stopTimeout`, that counts as a crash.',
      "To rehearse a rollback, write for example `restart: { run: [[cometbft, rollback, --hard, --home, '{home}']], loses: { blocks: 1 } }`. A node that lacks more final blocks than `loses` allows fails the run. If all nodes lose a block, also set `heal.lostBlocks`.",
      'In a cluster, the author of an experiment with `run` or `files` must be allowed to read Secrets and to create pods.',
    ],
    forms: { 'By default': {}, 'With `run` or `files`': { run: [['true']] } },
  },
  schema,
  resolve: ({ stagger, run, files, timeout = USUAL_TIMEOUT, loses }) => ({
    kind: 'restart',
    ...staggered({ stagger }),
    ...((run ?? files) && { maintenance: { run, files, timeoutMs: milliseconds(timeout) } }),
    ...(loses && { loses }),
  }),
  suitsServices: true,
  onOneProcess: 'restart',
  traits: ({ staggerMs, maintenance, loses }) => ({
    tests: restartPromises,
    process: 'restart',
    ends: 'by-itself',
    staggerMs,
    ...(maintenance && { commands: 'in-nodes', extraMs: maintenance.timeoutMs }),
    ...(loses && { loses: typeof loses.blocks === 'number' ? loses.blocks : Infinity }),
  }),
  rules: ({ run, files = {}, timeout, loses }) => {
    const unknown = placeholdersIn([run, files]).find(name => !isKnownPlaceholder(name))
    const [unreadable] =
      Object.entries(files).find(([path, change]) => typeof change === 'object' && !formatOfFile(path)) ?? []
    return [
      [
        loses && !run && Object.keys(files).length === 0,
        'restart.loses',
        'needs `run` or `files`: a plain restart may lose nothing',
        'remove it',
      ],
      [timeout && !run, 'restart.timeout', 'applies only to `run`', 'remove it'],
      [
        unknown,
        'restart',
        `contains {${unknown}}, which is not a placeholder here`,
        `write one of {${maintenancePlaceholders.join('}, {')}} and {port.NAME}; for the braces themselves write {{${unknown}}}`,
      ],
      [
        unreadable,
        'restart.files',
        `changes fields of ${unreadable}, which is no TOML, JSON, YAML or .conf file`,
        'write its whole text',
      ],
    ]
  },
  withPrograms: (fields, find) => (fields.run ? { ...fields, run: fields.run.map(find.nodeCommand) } : fields),
  act: (compiled, run) => {
    const { maintenance } = compiled.fault.action
    const plain = { inject: (node: string) => run.processes.restart(node), lift: async () => {} }
    return keepProcessFault(compiled, run, maintenance ? run.maintaining(maintenance) : plain)
  },
  effect: processEffect,
  search: {
    variants: [
      {
        kind: 'restart',
        weight: 2,
        draw: faultOn(['one', 'half', 'all'], [0, 3], choose => ({ restart: inTurn(choose) })),
      },
    ],
    extras: ['stagger'],
    simpler: () => [plainKill],
  },
}
