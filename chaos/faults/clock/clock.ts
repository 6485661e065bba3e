// `clock` skews the wall clocks of nodes, which hold the offset under a lease.

import { z } from 'zod'
import type { HostFault } from '../../../api/host-faults.ts'
import { duration, milliseconds } from '../../../api/units.ts'
import { tenthsText } from '../../explore/candidate.ts'
import type { Variant } from '../../explore/choices.ts'
import { faultOn } from '../../explore/choices.ts'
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
    "the clock of each target was off by the amount in the fault; for a client, by [its own timestamps, or else the tracer's report](clocks-and-cpu.md#clock)",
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
