// Decides what the workload does with a signed transaction of the fault `transactions` once a node has answered: wait
// for it, give it up, or send it again. A *draft* is such a transaction, which is either generated or *written* in the
// experiment. Pure.

import type { SendResult } from '../../../api/workload/operations.ts'

/** What is known of a draft when the answer comes. */
export interface DeliveryState {
  /** True if the draft is from a list in the experiment, and was not generated. */
  readonly isWritten: boolean
  /** An earlier try may have reached a node, so a refusal may only mean that the chain has it already. */
  readonly mayHaveArrived: boolean
  /** An earlier draft of its account must be sent again, so a node may refuse this one only for that gap. */
  readonly followsGap: boolean
}

/**
 * What the answer means for the draft:
 * - `pending`: the chain may execute it, and the generator finds out.
 * - `refused`: the chain will not execute it.
 * - `owed`: it must be sent again. A written draft is owed until a node has accepted it, or has rejected it for its
 * content.
 */
type Delivery =
  { readonly kind: 'pending' | 'refused' } | ({ readonly kind: 'owed' } & Pick<DeliveryState, 'mayHaveArrived'>)

/** Returns what follows from the node's answer. `answer` is undefined if none came. */
export function deliveryOf(
  answer: Pick<SendResult, 'outcome' | 'isPoolFull' | 'isUnjudged'> | undefined,
  state: DeliveryState,
): Delivery {
  const { outcome = 'unknown', isPoolFull, isUnjudged } = answer ?? {}
  if (outcome === 'ok') return { kind: 'pending' }
  const mayHaveArrived = state.mayHaveArrived || (outcome === 'unknown' && !isUnjudged)
  const isTurnedDown = outcome === 'failed' && !isUnjudged && !isPoolFull && !state.followsGap
  if (state.isWritten && !isTurnedDown) return { kind: 'owed', mayHaveArrived }
  return { kind: mayHaveArrived ? 'pending' : 'refused' }
}
