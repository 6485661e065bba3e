// Held out: do not read this file if you tune the search.
import { replaceMethod } from '../../planting.ts'
import { dayOf, epochOf } from '../calendar.ts'
import type { LifeNode } from '../node.ts'

/** When the unbonding of a validator that has left ends, an assertion finds that it still has rewards. */
export function assertRewardsAreWithdrawn({ ledger }: LifeNode): void {
  replaceMethod(ledger, 'endUnbonding', (endUnbonding, key) => {
    if (ledger.state.rewards[key]) throw new Error(`cannot delete validator ${key}, because it still has rewards`)
    endUnbonding(key)
  })
}

/** A start lists everyone who was ever a validator, so it fails once the chain is old enough to have pruned a set. */
export function readPrunedSetsAtStart(node: LifeNode): void {
  replaceMethod(node, 'start', start => {
    start()
    for (let epoch = 0; epoch < epochOf(node.height); epoch++) {
      if (!node.ledger.state.pastSets[epoch]) throw new Error(`the validators of epoch ${epoch} were not found`)
    }
  })
}

/** A block may begin only the day that follows the current one, so the chain ends when a whole day has no block. */
export function refuseSkippedDay(node: LifeNode): void {
  replaceMethod(node, 'isValid', (isValid, block) => {
    const { day } = node.ledger.state
    const skipsDay = day !== null && dayOf(block.time) > day + 1
    return !skipsDay && isValid(block)
  })
}
