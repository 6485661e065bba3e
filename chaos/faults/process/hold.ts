// `hold` keeps one thread of a client at the start of a function, while its other threads go on (ADR 20).

import { z } from 'zod'
import { span } from '../../../foundation/text/format.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { consensusPromises } from '../../model/traits.ts'
import { failpointId } from '../../model/triggers.ts'
import type { FaultEffect } from '../effect.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({})

export const holdFault: FaultType<typeof schema, { readonly kind: 'hold' }> = {
  meaning: 'Holds the thread that reaches the function in `when`, while the other threads of the client go on.',
  page: {
    title: 'hold one thread at a function',
    finds: 'Races between two threads, whose window is otherwise a few microseconds long.',
    tookEffectWhen: 'the thread was still held when the fault began',
    example: {
      fault:
        '{ name: late, when: { event: function, name: BlockStore.SaveBlock }, duration: 2s, select: { pick: event-node }, hold: {} }',
    },
    notes: [
      'The thread keeps its locks, so the node may give no answers until the fault ends. A Go client also waits for it when it collects garbage.',
      'A client that ends itself after its thread was held for a second may have a watchdog. That makes the run inconclusive.',
    ],
    onlyOn: 'clients',
  },
  schema,
  resolve: () => ({ kind: 'hold' }),
  traits: () => ({ tests: consensusPromises, impairs: 'work', needs: ['failpoint'] }),
  rules: (_, { when, select }) => [
    [
      when?.event !== 'function',
      'hold',
      'does not say where to hold the thread',
      'add `when: { event: function, name: NAME }`',
    ],
    [
      select?.pick !== 'event-node',
      'hold',
      'acts only on the node that reaches the function',
      'write `select: { pick: event-node }`, and choose the nodes in `when.nodes`',
    ],
  ],
  keepsFailpoint: true,
  act: ({ targets }, { keepInForce, releaseFailpoint }) =>
    keepInForce({ targets, inject: async () => undefined, lift: releaseFailpoint }),
  effect(history, { compiled, from }): FaultEffect {
    const [node = ''] = compiled.targets
    const id = failpointId(history.record.experiment.name, compiled.fault.name)
    const held = timelineOf(history, node).heldThreads.findLast(each => each.id === id)
    if (!held) return { holds: null, text: `${node} has reported no hold`, lines: [], figures: {} }
    const heldMs = Math.round(Math.min(held.to, history.lastRoundAt) - held.from)
    const text = `hold of ${node} for ${span(heldMs)}`
    const holds = held.to > from
    return {
      holds,
      text: holds ? text : `${text}, which was over before the fault began`,
      lines: [],
      figures: { heldMs },
    }
  },
}
