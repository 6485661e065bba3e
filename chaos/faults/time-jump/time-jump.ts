// `timeJump` moves the clocks of the whole testnet ahead, and leaves them there (ADR 19).

import { z } from 'zod'
import { aheadMsAt, MAX_AHEAD_MS, MAX_TIME_JUMPS } from '../../../api/control/time-jumps.ts'
import { calendarName } from '../../../api/testnet/calendar.ts'
import { hasSlots } from '../../../api/testnet/promises.ts'
import { longDuration, milliseconds } from '../../../api/values/units.ts'
import { pause } from '../../../foundation/async/pause.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { consensusPromises } from '../../model/traits.ts'
import type { FaultType } from '../fault-type.ts'
import { jumpEffect } from './effect.ts'
import { jumpLengthMs, type TimeJumpAction, whyNoDestination } from './length.ts'

/** The nodes are told of a jump this long before it happens. */
const NOTICE_MS = 1_500
/** The fault counts as in force for this time after the jump. */
const LENGTH = '1s'
const NO_DURATION = 'does not apply to a jump, which is not undone'

const schema = z.strictObject({
  by: longDuration({ min: '1s' }).optional().describe('How far the clocks jump. Not with `to`.'),
  to: calendarName
    .meta({ examples: ['unbonding'] })
    .optional()
    .describe(
      'An entry of `chain.calendar` that counts time. The clocks jump to a few block intervals before its next boundary, or just past the time that it `lasts`. Not with `by`.',
    ),
})

export const timeJumpFault: FaultType<typeof schema, TimeJumpAction> = {
  meaning:
    'Moves the wall clocks of all nodes ahead at the same moment, for good. Needs either `by` or `to`. It takes no `duration`, and selects no nodes.',
  page: {
    title: 'days pass in a moment',
    finds: 'Bugs in code that runs only after days, such as the end of an unbonding, of a vote or of a daily epoch.',
    tookEffectWhen:
      'every node that answers after it has the new time in all its processes, and the next blocks have that time too. If blocks do not say when they were made, the first is enough',
    example: { file: 'examples/chaos/days-pass.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The clocks stay ahead after the run, and through every restart. The jump hits all testnets of the file, and their services. [The guide](../../guides/calendar.md#let-days-pass) has the details.',
      'Monotonic clocks and the times of files do not jump, so a timer of the client that counts a day still takes a day.',
      'Trellis traces a client from its first jump on, as for a [`clock`](clock.md) fault.',
    ],
    requires: 'A chain with fixed slots refuses it.',
  },
  schema,
  resolve: ({ by, to }) => ({ kind: 'timeJump', ...(by && { byMs: milliseconds(by) }), ...(to && { to }) }),
  timeLimit: { of: () => LENGTH, inCel: `'${LENGTH}'` },
  traits: () => ({
    tests: consensusPromises,
    advancesTime: true,
    ends: 'by-itself',
    needs: ['timeJump', 'clock'],
    extraMs: NOTICE_MS,
  }),
  rules: ({ by, to }, { duration, select = {} }) => [
    [
      !by === !to,
      'timeJump',
      by ? 'cannot have both `by` and `to`' : 'does not say how far the clocks jump',
      'write either `by: 21d` or `to: NAME` with an entry of `chain.calendar`',
    ],
    [duration, 'duration', NO_DURATION, 'remove it; `clock` skews clocks for a while'],
    [
      Object.keys(select).some(field => field !== 'testnet'),
      'select',
      'selects nodes, but a jump moves all clocks',
      'remove it; `clock` skews single nodes',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].timeJump',
        rule: 'has(self.by) != has(self.to)',
        message: 'the clocks jump either by a time or to an entry of the calendar: give one of by and to',
      },
      {
        path: 'spec.faults[]',
        rule: '!has(self.timeJump) || !has(self.duration)',
        message: `${NO_DURATION}: remove it`,
        fieldPath: '.duration',
      },
    ],
  },
  whyNotOnChain: ({ fault: { action } }, testnet) =>
    whyNoJump(testnet) ?? (action.to === undefined ? undefined : whyNoDestination(action.to, testnet)),
  async act({ fault }, { net, now, announceJump, report, giveUp, keepInForce, signal }) {
    const at = Math.round(now()) + NOTICE_MS
    const { timeJumps = [] } = net.record
    const aheadMs = aheadMsAt(timeJumps, Infinity)
    const byMs = jumpLengthMs(fault.action, net.testnet, at + aheadMs)
    if (byMs === undefined)
      return giveUp(`\`${fault.action.to}\` is not ahead any more: move the fork, or start a new testnet`)
    if (timeJumps.length >= MAX_TIME_JUMPS || aheadMs + byMs > MAX_AHEAD_MS)
      return giveUp(`a testnet can jump ${MAX_TIME_JUMPS} times, and 100 years in all: start a new one`)
    // Two jumps must not have the same moment, which identifies them.
    const jump = { at: Math.max(at, (timeJumps.at(-1)?.at ?? 0) + 1), byMs }
    const failures = await announceJump(jump)
    if (failures.length > 0) return report({ failures })
    await pause(jump.at + 1 - now(), signal)
    // The jump has happened. This only records the fault as in force for `LENGTH`.
    await keepInForce({ targets: [], inject: async () => undefined, lift: async () => {} })
  },
  effect: jumpEffect,
  inOtherTestnets: { whyNotOnChain: (_, testnet) => whyNoJump(testnet), effect: jumpEffect },
}

const whyNoJump = (testnet: TestnetFacts): string | undefined =>
  hasSlots(testnet)
    ? `each block of ${testnet.name} has a fixed slot, so a jump would leave all slots in between empty: shorten the periods of the chain instead`
    : undefined
