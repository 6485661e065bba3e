import { z } from 'zod'
import { type FaultChoices, faultOn } from '../explore/choices.ts'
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
      'A file that has only grown since its last sync keeps a random part of that, so its last record may be incomplete. The simulator tears records without it.',
    ),
})

export const drawPowerLoss = ({ space, chance }: FaultChoices) => ({
  powerLoss: space.repairsTornLogs && chance.is(0.7) ? { torn: true } : {},
})

export const powerLossFault: FaultType<typeof schema, Stagger & { readonly kind: 'powerLoss'; readonly torn?: true }> =
  {
    meaning:
      'Kills the processes of the selected nodes, and drops what they wrote to their files and did not sync. They start again when the fault ends.',
    schema,
    resolve: fields => ({ kind: 'powerLoss', ...staggered(fields), ...(fields.torn && { torn: true }) }),
    suitsServices: true,
    traits: ({ staggerMs }) => ({
      endsProcess: true,
      killsProcess: true,
      dropsUnsyncedWrites: true,
      needs: 'powerLoss',
      needsTrueTime: true,
      staggerMs,
    }),
    act: (compiled, run) =>
      holdDown(compiled, run, { loss: { kind: 'powerLoss', ...(compiled.fault.action.torn && { torn: true }) } }),
    tookEffectWhen:
      'it killed the process of each target. The finding says how many bytes were dropped, which may be 0',
    effect: (history, window) => {
      const effect = lostDataEffect(history, window, { name: 'power loss', how: 'dropped', figure: 'droppedBytes' })
      const blind = window.record.hits?.map(whyNothingDropped).find(Boolean)
      return blind && effect.holds !== false
        ? { ...effect, holds: null, text: `durability was not measured: ${blind}` }
        : effect
    },
    variants: [{ kind: 'powerLoss', draw: faultOn(['one', 'blocking', 'most', 'all', 'all'], [0, 6], drawPowerLoss) }],
    extras: ['stagger', 'torn'],
    simpler: () => [plainKill],
  }
