// In a run on several testnets, this stands in for a fault that hits another testnet. It keeps the fault's times, and
// does nothing here unless the fault hits all testnets. No file can name this kind.

import { z } from 'zod'
import { usualWaitMs } from '../model/run-length.ts'
import type { FaultTraits } from '../model/traits.ts'
import type { ActionValues, Trigger } from '../model/values.ts'
import type { FaultType } from './fault-type.ts'

export type ElsewhereAction = {
  readonly kind: 'elsewhere'
  /**
   * `does` is the action on the other testnet. `awaits` is present if the fault waits there for a height, a boundary or
   * an event.
   */
  readonly does: ActionValues
  readonly awaits?: Pick<Trigger, 'withinMs'>
}

export const isElsewhere = (action: ActionValues): action is ElsewhereAction => action.kind === 'elsewhere'

/**
 * Returns the module that stands in for a fault of this type. The runner copies the times from the other testnet's
 * record.
 */
export const elsewhereFault = (type: FaultType): FaultType<z.ZodType, ElsewhereAction> => ({
  meaning: type.meaning,
  page: type.page,
  schema: z.never(),
  resolve: fields => fields as never,
  traits({ does, awaits }) {
    const traits = type.traits(does)
    const { ends, extraMs: own = 0 } = traits
    // This testnet must allow for all the time that the fault may need on the other one, including its wait there.
    const extraMs: FaultTraits['extraMs'] = (pace, faultsMs) =>
      (typeof own === 'number' ? own : own(pace, faultsMs)) + (awaits ? (awaits.withinMs ?? usualWaitMs(pace)) : 0)
    return type.inOtherTestnets ? { ...traits, extraMs } : { tests: [], extraMs, ...(ends && { ends }) }
  },
  act: async () => {},
  effect: (_, { compiled }) => ({ holds: true, text: `it hit ${compiled.fault.elsewhere}`, lines: [], figures: {} }),
  ...type.inOtherTestnets,
})
