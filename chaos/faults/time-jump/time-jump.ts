// `timeJump` moves the clocks of the whole testnet ahead, and leaves them there (ADR 154).

import { z } from 'zod'
import { hasSlots } from '../../../api/promises.ts'
import { duration, milliseconds } from '../../../api/units.ts'
import { consensusPromises } from '../../model/traits.ts'
import type { FaultType } from '../fault-type.ts'

/** The time that the plan gives to a jump. */
const LENGTH = '1s'
const NO_DURATION = 'does not apply to a jump, which is not undone'

const schema = z.strictObject({
  by: duration({ min: '1s', max: '87600h' }).optional().describe('How far the clocks jump. Not with `to`.'),
  to: z
    .string()
    .min(1)
    .max(63)
    .meta({ examples: ['unbonding'] })
    .optional()
    .describe(
      'An entry of `chain.calendar` that counts time. The clocks jump to a few block intervals before its next boundary, or just past the time that it `lasts`. Not with `by`.',
    ),
})

export type TimeJumpAction = { readonly kind: 'timeJump'; readonly byMs?: number; readonly to?: string }

export const timeJumpFault: FaultType<typeof schema, TimeJumpAction> = {
  meaning:
    'Moves the wall clocks of all nodes ahead at the same moment, for good. Needs either `by` or `to`. Not with `select` or `duration`.',
  page: {
    title: 'days pass in a moment',
    finds: 'Bugs in code that runs only after days, such as the end of an unbonding, of a vote or of a daily epoch.',
    tookEffectWhen: 'the blocks after it have the new time',
    example: { fault: '{ name: later, timeJump: { by: 48h } }' },
    notes: ['The clocks stay ahead after the run.'],
  },
  schema,
  resolve: ({ by, to }) => ({ kind: 'timeJump', ...(by && { byMs: milliseconds(by) }), ...(to && { to }) }),
  timeLimit: { of: () => LENGTH, inCel: `'${LENGTH}'` },
  traits: () => ({ tests: consensusPromises, advancesTime: true, ends: 'by-itself', needs: ['clock'] }),
  rules: ({ by, to }, { duration, select }) => [
    [
      !by === !to,
      'timeJump',
      by ? 'cannot have both `by` and `to`' : 'does not say how far the clocks jump',
      'write either `by: 21d` or `to: NAME` with an entry of `chain.calendar`',
    ],
    [duration, 'duration', NO_DURATION, 'remove it; `clock` skews clocks for a while'],
    [select, 'select', 'does not apply to a jump, which moves all clocks', 'remove it; `clock` skews single nodes'],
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
        rule: '!has(self.timeJump) || !(has(self.duration) || has(self.select))',
        message: 'a jump moves all clocks for good: remove duration and select',
        fieldPath: '.timeJump',
      },
    ],
  },
  whyNotOnChain: (_, testnet) =>
    hasSlots(testnet)
      ? 'each block of this chain has a fixed slot, so a jump would leave all slots in between empty: shorten the periods of the chain instead'
      : undefined,
  act: async (_, { giveUp }) => giveUp('the nodes cannot move their clocks yet'),
  effect: () => ({ holds: null, text: 'no clock was moved', lines: [], figures: {} }),
}
