// `restart` shuts processes down in order and starts new ones.

import { z } from 'zod'
import { faultOn, inTurn } from '../explore/choices.ts'
import { processEffect } from './families/process-effect.ts'
import type { Stagger } from './families/processes.ts'
import { holdProcesses, plainKill, stagger, staggered } from './families/processes.ts'
import type { FaultType } from './fault-type.ts'

const schema = z.strictObject({ stagger })

export const restartFault: FaultType<typeof schema, Stagger & { readonly kind: 'restart' }> = {
  meaning: 'Shuts the selected nodes down gracefully and starts them again immediately.',
  schema,
  resolve: fields => ({ kind: 'restart', ...staggered(fields) }),
  suitsServices: true,
  traits: ({ staggerMs }) => ({ endsProcess: true, undoesItself: true, isMomentary: true, staggerMs }),
  act: (compiled, run) =>
    holdProcesses(compiled, run, { inject: node => run.processes.restart(node), lift: async () => {} }),
  tookEffectWhen: 'it restarted the process of each target; a node that was already down does not count',
  effect: (observations, window) => processEffect('restart', observations, window),
  variants: [
    {
      kind: 'restart',
      weight: 2,
      draw: faultOn(['one', 'half', 'all'], [0, 3], choose => ({ restart: inTurn(choose) })),
    },
  ],
  extras: ['stagger'],
  simpler: () => [plainKill],
}
