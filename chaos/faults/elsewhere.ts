// A fault on another testnet of the run, as this one sees it: it has its times, and does nothing here unless it hits all testnets.
// No file can name this kind.

import { z } from 'zod'
import { usualWaitMs } from '../model/run-length.ts'
import type { FaultTraits } from '../model/traits.ts'
import type { ActionValues, Trigger } from '../model/values.ts'
import type { FaultType } from './fault-type.ts'

export type ElsewhereAction = {
  readonly kind: 'elsewhere'
  /** What it does there, and the height or event for which it waits. */
  readonly does: ActionValues
  readonly awaits?: Pick<Trigger, 'withinMs'>
}

export const isElsewhere = (action: ActionValues): action is ElsewhereAction => action.kind === 'elsewhere'

/** Returns the module that stands for a fault of this type. The runner copies the times from the other record. */
export const elsewhereFault = (type: FaultType): FaultType<z.ZodType, ElsewhereAction> => ({
  meaning: type.meaning,
  page: type.page,
  schema: z.never(),
  resolve: fields => fields as never,
  traits({ does, awaits }) {
    const traits = type.traits(does)
    const { ends, extraMs: own = 0 } = traits
    const extraMs: FaultTraits['extraMs'] = (pace, faultsMs) =>
      (typeof own === 'number' ? own : own(pace, faultsMs)) + (awaits ? (awaits.withinMs ?? usualWaitMs(pace)) : 0)
    return type.inOtherTestnets ? { ...traits, extraMs } : { tests: [], extraMs, ...(ends && { ends }) }
  },
  act: async () => {},
  effect: (_, { compiled }) => ({ holds: true, text: `it hit ${compiled.fault.elsewhere}`, lines: [], figures: {} }),
  ...type.inOtherTestnets,
})
