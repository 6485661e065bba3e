// `powerLoss` kills nodes, and drops what they have written to their files without a sync.

import { z } from 'zod'
import { type FileLoss, folderModelSchema } from '../../../api/control/host-faults.ts'
import { restartPromises } from '../../model/traits.ts'
import { type FaultChoices, faultOn } from '../choices.ts'
import type { Stagger } from '../families/processes.ts'
import { holdDown, lostDataEffect, plainKill, stagger, staggered } from '../families/processes.ts'
import type { FaultType } from '../fault-type.ts'
import { whyNothingDropped } from './unseen-writes.ts'

const schema = z.strictObject({
  stagger,
  torn: z
    .boolean()
    .optional()
    .describe(
      'A random part of what was not synced reaches the disk: some sectors of 512 bytes of what was overwritten, what was appended up to some sector, and some changes of folders. The simulator tears appended bytes even without this field.',
    ),
  folders: folderModelSchema
    .optional()
    .describe(
      'When a creation, a rename or a deletion is safe. With `ordered`, the default, they reach the disk in order, and with any later sync that commits the journal, as on ext4. With `strict` each needs a sync of its folder, which is all that POSIX promises. The simulator never undoes them (docs/how-it-works/power-loss.md).',
    ),
})

type PowerLoss = Extract<FileLoss, { kind: 'powerLoss' }>

const lossOf = ({ torn, folders }: Omit<z.infer<typeof schema>, 'stagger'>): PowerLoss => ({
  kind: 'powerLoss',
  ...(torn && { torn }),
  ...(folders && { folders }),
})

/** Draws the fields of a power loss for a search. */
export function drawPowerLoss({ space, chance }: FaultChoices) {
  const isStrict = chance.is(0.3)
  // A torn write is drawn if the client promises to repair one. It is also drawn with `strict` folders, because only a
  // torn power loss lets the changes of a folder reach the disk out of order.
  const isTorn = (space.repairsTornLogs || isStrict) && chance.is(0.7)
  return { powerLoss: { ...(isTorn && { torn: true }), ...(isStrict && { folders: 'strict' as const }) } }
}

export const powerLossFault: FaultType<typeof schema, Stagger & PowerLoss> = {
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
      'It takes the writes without a sync of their file, and may undo the creations, renames and deletions without a sync of their folder. [What a power loss takes](../../how-it-works/power-loss.md) states the models.',
      'Entrypoints do not sync their keys and settings. So until a Compose service first answers, what a process has written counts as synced when it ends with code 0 or starts another program.',
      'A node may lose blocks that were not final. Without finality, a power loss may take only the five newest blocks from all nodes.',
      'The run cannot pass if the client uses io_uring or Linux AIO, is a 32-bit program, or writes to files outside its data: its folder, and in a container its volumes and `client.dataPaths`. A testnet that is started before its experiment needs `spec.chaos.watchWrites: true`; without it the fault is refused, unless the Testnet accepts the gap `durability` or promises nothing after a crash.',
      'Trellis watches the writes with ptrace, which needs no root. That does not reach a client under `docker run` or `sudo`, and no debugger can attach meanwhile.',
    ],
  },
  schema,
  resolve: fields => ({ ...lossOf(fields), ...staggered(fields) }),
  suitsServices: true,
  traits: ({ staggerMs }) => ({
    tests: restartPromises,
    process: 'kill',
    loses: 'unsynced-writes',
    staggerMs,
  }),
  act: (compiled, run) => holdDown(compiled, run, { loss: lossOf(compiled.fault.action) }),
  effect: (history, window) => {
    const effect = lostDataEffect(history, window, { name: 'power loss', how: 'dropped', figure: 'droppedBytes' })
    const whyBlind = window.record.hits?.map(whyNothingDropped).find(Boolean)
    // Such a power loss was only a kill, which is enough if the Testnet accepts that durability is not tested.
    return whyBlind && effect.holds !== false && !history.record.testnet.acceptGaps?.includes('durability')
      ? { ...effect, holds: null, text: `the power loss could take nothing: ${whyBlind}` }
      : effect
  },
  search: {
    variants: [{ kind: 'powerLoss', draw: faultOn(['one', 'blocking', 'most', 'all', 'all'], [0, 6], drawPowerLoss) }],
    whyNotSurvived: (_, __, { needsPower }) =>
      needsPower && 'the nodes do not sync the files of the snapshots that they serve',
    extras: ['stagger', 'torn', 'folders'],
    simpler: () => [plainKill],
  },
}
