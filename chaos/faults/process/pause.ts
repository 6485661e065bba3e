// `pause` freezes processes.

import { z } from 'zod'
import { consensusPromises } from '../../model/traits.ts'
import { anySize, faultOn } from '../choices.ts'
import { processEffect } from '../families/process-effect.ts'
import type { Stagger } from '../families/processes.ts'
import { holdDown, stagger, staggered } from '../families/processes.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({ stagger })

export const pauseFault: FaultType<typeof schema, Stagger & { readonly kind: 'pause' }> = {
  meaning: 'Freezes the processes of the selected nodes until the fault ends. Their connections stay open.',
  page: {
    title: 'freeze a node',
    finds:
      'Peers that wait for ever for a silent node, and a node that acts on an outdated state when it wakes, as after a long garbage collection or a suspended virtual machine.',
    tookEffectWhen:
      'all threads of each target were seen stopped, and it neither answered nor made blocks; a node that was already down does not count',
    example: { file: 'examples/chaos/pause-half.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The processes are stopped with SIGSTOP and continued with SIGCONT. Their clocks run on in between.',
      'Without a `duration`, the nodes stay frozen until the end of the run.',
    ],
  },
  schema,
  resolve: fields => ({ kind: 'pause', ...staggered(fields) }),
  mayLast: true,
  suitsServices: true,
  onOneProcess: 'pause',
  traits: ({ staggerMs }) => ({ tests: consensusPromises, process: 'pause', staggerMs }),
  act: holdDown,
  effect: processEffect,
  search: {
    variants: [{ kind: 'pause', draw: faultOn(anySize, [3, 20], () => ({ pause: {} })) }],
    extras: ['stagger'],
  },
}
