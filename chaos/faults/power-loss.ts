import { z } from 'zod'
import { restartPromises } from '../model/traits.ts'
import { type FaultChoices, faultOn } from './choices.ts'
import type { Stagger } from './families/processes.ts'
import { holdDown, lostDataEffect, plainKill, stagger, staggered } from './families/processes.ts'
import type { FaultType } from './fault-type.ts'
import { whyNothingDropped } from './unseen-writes.ts'

const schema = z.strictObject({
  stagger,
  torn: z
    .boolean()
    .optional()
    .describe(
      'Simulates torn writes: a file that has only grown since its last sync keeps a random part of the new bytes, so its last record may be incomplete. The simulator does that even without this field.',
    ),
})

export const drawPowerLoss = ({ space, chance }: FaultChoices) => ({
  powerLoss: space.repairsTornLogs && chance.is(0.7) ? { torn: true } : {},
})

export const powerLossFault: FaultType<typeof schema, Stagger & { readonly kind: 'powerLoss'; readonly torn?: true }> =
  {
    meaning:
      'Kills the processes of the selected nodes, and drops what they wrote to their files and did not sync. They start again when the fault ends.',
    page: {
      title: 'a power loss that drops unsynced writes',
      finds:
        'A missing or late `fsync`: a node that comes back without blocks that it had reported as final, signs twice because it forgot its vote, or cannot open its database.',
      tookEffectWhen:
        'it killed the process of each target. The finding says how many bytes were dropped, which may be 0',
      example: { file: 'examples/chaos/power-loss.yaml', on: 'examples/clients/cometbft.yaml' },
      notes: [
        "Each file in the node's data folder returns to its content at its last sync, or at the start of the run. Creating, renaming and deleting files is never undone, so a missing `fsync` of a folder is not found.",
        'A node may lose blocks that were not final. So a chain without finality passes even if all nodes lose their newest blocks, unless you set a limit on `reorgDepth`.',
        'The run is inconclusive if the client uses io_uring or Linux AIO, or is a 32-bit program. If Trellis sees it keep data outside its folder, a pass ends with `not measured: durability`.',
        'Trellis watches the writes with ptrace, which needs no root. That does not reach a client under `docker run` or `sudo`, and no debugger can attach meanwhile.',
      ],
    },
    schema,
    resolve: fields => ({ kind: 'powerLoss', ...staggered(fields), ...(fields.torn && { torn: true }) }),
    suitsServices: true,
    traits: ({ staggerMs }) => ({
      tests: restartPromises,
      process: 'kill',
      loses: 'unsynced-writes',
      needs: 'powerLoss',
      needsTrueTime: true,
      staggerMs,
    }),
    act: (compiled, run) =>
      holdDown(compiled, run, { loss: { kind: 'powerLoss', ...(compiled.fault.action.torn && { torn: true }) } }),
    effect: (history, window) => {
      const effect = lostDataEffect(history, window, { name: 'power loss', how: 'dropped', figure: 'droppedBytes' })
      const blind = window.record.hits?.map(whyNothingDropped).find(Boolean)
      return blind && effect.holds !== false
        ? { ...effect, holds: null, text: `durability was not measured: ${blind}` }
        : effect
    },
    search: {
      variants: [
        { kind: 'powerLoss', draw: faultOn(['one', 'blocking', 'most', 'all', 'all'], [0, 6], drawPowerLoss) },
      ],
      whyNotSurvived: (_, __, { needsPower }) =>
        needsPower && 'the nodes do not sync the files of the snapshots that they serve',
      extras: ['stagger', 'torn'],
      simpler: () => [plainKill],
    },
  }
