// Held out: do not read this file if you tune the search.
import { replaceMethod } from '../../planting.ts'
import { epochOf } from '../calendar.ts'
import type { LifeNode } from '../node.ts'
import type { Weights } from '../state.ts'

/** When one validator takes the place of another, both are in the set for a moment, and a list is too short for them. */
export function overflowWhileReplacing({ ledger }: LifeNode): void {
  replaceMethod(ledger, 'changeValidators', (changeValidators, next, timeMs) => {
    const { validators } = ledger.state
    const capacity = Math.max(Object.keys(validators).length, Object.keys(next).length)
    const bonded = Object.keys({ ...validators, ...next })
    if (bonded.length > capacity) throw new Error('found more bonded validators than the set can hold')
    changeValidators(next, timeMs)
  })
}

/** A node that is outside the set when it starts only watches, also after it has joined. A restart cures it. */
export function decideRoleAtStart(node: LifeNode): void {
  let isWatchOnly = false
  replaceMethod(node, 'start', start => {
    start()
    isWatchOnly = !(node.name in node.weights())
  })
  replaceMethod(node, 'maySign', (maySign, signed) => !isWatchOnly && maySign(signed))
}

/**
 * A node that restarts reads the committee of its epoch from the newest state, which lacks a validator that has just asked
 * to leave. It counts votes and pays the rewards of this epoch by that smaller committee.
 */
export function readCommitteeAtHead(node: LifeNode): void {
  let view: { readonly epoch: number; readonly committee: Weights } | undefined
  const committeeOr = (sound: Weights): Weights =>
    view?.epoch === epochOf(node.ledger.state.height + 1) ? view.committee : sound
  replaceMethod(node, 'start', start => {
    start()
    const { validators, candidates } = node.ledger.state
    const staying = Object.entries(validators).filter(([key]) => key in candidates)
    if (staying.length > 0) view = { epoch: epochOf(node.height), committee: Object.fromEntries(staying) }
  })
  replaceMethod(node, 'weights', weights => committeeOr(weights()))
  replaceMethod(node.ledger, 'payValidators', (payValidators, validators) => payValidators(committeeOr(validators)))
}
