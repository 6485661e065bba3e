// `clock` skews the wall clocks of nodes, which hold the offset under a lease.

import { z } from 'zod'
import type { HostFault } from '../../../api/host-faults.ts'
import { duration, milliseconds } from '../../../api/units.ts'
import type { Variant } from '../choices.ts'
import { faultOn, tenthsText } from '../choices.ts'
import type { FaultType } from '../fault-type.ts'
import { clockEffect } from './effect.ts'

const skew = duration({ min: '100ms', max: '24h' })
const schema = z.strictObject({
  ahead: skew.optional().describe('How far the clock is ahead.'),
  behind: skew.optional().describe('How far the clock is behind.'),
})

export const clockFault: FaultType<typeof schema, { readonly kind: 'clock'; readonly offsetMs: number }> = {
  meaning:
    'Skews the wall clocks of the selected nodes. Needs either `ahead` or `behind`, and for clients of other projects Linux on x86-64.',
  page: {
    title: 'clock skew',
    finds:
      'Validators that reject valid blocks or stop producing because of timestamps, timers that depend on the wall clock, and a chain whose time one wrong clock can move.',
    example: { file: 'examples/chaos/clock-ahead.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The wall clock jumps by the offset, and jumps back when the fault ends. Monotonic clocks and the times of files do not change. The fault needs no root, and also reaches static Go programs.',
      'A client that reads the time by a system call instead of the vDSO keeps the true time. Trellis notices that only if the client reports its time, so let your own client report `now`. Otherwise such a run can pass although the client never saw a wrong time.',
    ],
  },
  schema,
  resolve: ({ ahead, behind = '0s' }) => ({
    kind: 'clock',
    offsetMs: ahead ? milliseconds(ahead) : -milliseconds(behind),
  }),
  suitsServices: true,
  traits: ({ offsetMs }) => ({ clockOffsetMs: offsetMs, needs: 'clock', leasesHostFault: true }),
  rules: ({ ahead, behind }) => [
    [
      !ahead === !behind,
      'clock',
      ahead ? 'a clock cannot be ahead and behind' : 'does not say how far the clock is off',
      'write either `ahead: 1s` or `behind: 1s`',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].clock',
        rule: 'has(self.ahead) != has(self.behind)',
        message: 'a clock is either ahead or behind: give one of the two',
      },
    ],
  },
  act: ({ fault, targets }, { target, id, hold, leased }) =>
    hold(
      leased({ targets, store: target.machines, item: (_, endsAt): HostFault => ({ ...fault.action, id, endsAt }) }),
    ),
  tookEffectWhen:
    'the clock of each target was off by the offset. For a client, its own timestamps must show that. If it reports none, it is enough that Trellis has changed the clock functions of all its processes',
  effect: clockEffect,
  variants: [
    ...(['ahead', 'behind'] as const).map(
      (direction): Variant => ({
        kind: 'clock',
        draw: faultOn(['one', 'one', 'spare'], [5, 20], choose => ({
          clock: { [direction]: tenthsText(choose.chance.logarithmic(1_500, choose.blocks(16))) },
        })),
      }),
    ),
    {
      // A wrong time zone, or a clock that starts from an old value.
      kind: 'clock',
      draw: faultOn(['one', 'one', 'spare'], [5, 20], ({ chance }) => ({
        clock: { [chance.pick(['ahead', 'behind'])]: `${Math.round(chance.logarithmic(2, 720))}m` },
      })),
    },
  ],
}
