// `clock` skews the wall clocks of nodes. Each node keeps the offset under a lease, so the skew ends if the runner
// dies.

import { z } from 'zod'
import type { HostFault } from '../../../api/control/host-faults.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { consensusPromises, endsProcess } from '../../model/traits.ts'
import type { Variant } from '../choices.ts'
import { faultOn, tenthsText } from '../choices.ts'
import type { FaultType } from '../fault-type.ts'
import type { ClockAction } from './effect.ts'
import { clockEffect } from './effect.ts'

const MINUTE_MS = 60_000

const skew = duration({ min: '100ms', max: '24h' })
const schema = z.strictObject({
  ahead: skew.optional().describe('How far the clock is ahead.'),
  behind: skew.optional().describe('How far the clock is behind.'),
})

export const clockFault: FaultType<typeof schema, ClockAction> = {
  meaning:
    'Skews the wall clocks of the selected nodes. Needs either `ahead` or `behind`, and for clients of other projects Linux.',
  page: {
    title: 'clock skew',
    finds:
      'Validators that reject valid blocks or stop producing because of timestamps, timers that depend on the wall clock, and a chain whose time one wrong clock can move.',
    tookEffectWhen:
      'the clock of each target was off by the offset. For a client, its own timestamps must show that. If it reports none, it is enough that Trellis has changed the time that all its processes read',
    example: { file: 'examples/chaos/clock-ahead.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The wall clock jumps by the offset, and jumps back when the fault ends. Monotonic clocks and the times of files do not change. The fault needs no root, and also reaches static Go programs.',
      'A client gets the wrong time both from the vDSO and from its own system calls. For that, Trellis traces it with ptrace from its first clock fault on, also after the fault. No debugger can attach meanwhile, LeakSanitizer fails, and `sudo` gains no privileges.',
    ],
  },
  schema,
  resolve: ({ ahead, behind = '0s' }) => ({
    kind: 'clock',
    offsetMs: ahead ? milliseconds(ahead) : -milliseconds(behind),
  }),
  suitsServices: true,
  traits: () => ({ tests: consensusPromises, impairs: 'time', needs: ['clock'], leasesHostFault: true }),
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
  act: ({ fault, targets }, { target, id, keepInForce, leased }) =>
    keepInForce(
      leased({ targets, store: target.machines, item: (_, endsAt): HostFault => ({ ...fault.action, id, endsAt }) }),
    ),
  effect: clockEffect,
  search: {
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
        // This imitates a wrong time zone, or a clock that starts from an old value.
        kind: 'clock',
        draw: faultOn(['one', 'one', 'spare'], [5, 20], ({ chance }) => ({
          clock: { [chance.pick(['ahead', 'behind'])]: `${Math.round(chance.logarithmic(2, 720))}m` },
        })),
      },
    ],
    whyNotSurvived: (compiled, others, { testnet, boundsClockLag }) => {
      const { offsetMs } = compiled.fault.action
      // A validator whose clock is an hour ahead may sign for a slot of that time. When its clock is right again, it
      // may refuse to sign for earlier slots, and no run waits for an hour.
      if (isFarOff(offsetMs, testnet) && offsetMs > 0 && !['turns', 'leader'].includes(testnet.blocks))
        return 'where the time decides who makes a block, a validator may have to wait for a time at which it has signed'
      if (boundsClockLag && offsetMs < -MINUTE_MS)
        return 'the protocol assumes that no clock is more than a minute behind'
      const mayStart = isFarOff(offsetMs, testnet) && others.some(other => mayStartIn(other, compiled))
      return mayStart && 'a node may refuse to start, or wait for its genesis, while its clock is far off'
    },
    // The chain may have to wait until the true time has caught up with the skew, if a run can wait for that.
    extraHealMs: ({ offsetMs }, testnet) => (isFarOff(offsetMs, testnet) ? 0 : Math.abs(offsetMs)),
  },
}

/**
 * Returns whether a clock is off by more than a run can wait for, which is over a minute and over 30 block intervals.
 */
const isFarOff = (offsetMs: number, { blockIntervalMs }: TestnetFacts): boolean =>
  Math.abs(offsetMs) > Math.max(MINUTE_MS, 30 * blockIntervalMs)

/**
 * Returns whether the other fault may start a node while its clock is wrong. The plan is not exact, so any time in the
 * stage counts.
 */
const mayStartIn = (other: CompiledFault, skewed: CompiledFault): boolean =>
  (endsProcess(other.traits) || other.twinNodes !== undefined) &&
  (other.isTentative || !other.selected.isDisjointFrom(skewed.selected))
