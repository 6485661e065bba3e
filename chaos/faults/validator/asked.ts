// Works out which changes of the validator set the faults of a run have asked for. The judge accepts those, and applies
// `heal.validators` to the others. Pure.

import type { ValidatorChange } from '../../../api/experiment/validator-changes.ts'
import type { RunHistory } from '../../history/history.ts'
import { heightAt } from '../../history/rounds.ts'

/** A change as `heal.validators` names it, with the first height that had it. */
interface SetChange {
  readonly kind: string
  readonly name: string
  readonly fromHeight: number
}

const kindOf: Readonly<Record<ValidatorChange, string>> = {
  join: 'join',
  leave: 'leave',
  weight: 'loseWeight',
  unjail: 'join',
}

/**
 * Returns the changes that a fault accounts for. `changes` must be in the order of their heights. A fault accounts for
 * one change of each target, between its request and the first set that shows it. A return from jail also accounts for
 * the one leave before it.
 */
export function askedChanges<Change extends SetChange>(history: RunHistory, changes: readonly Change[]): Set<Change> {
  const { record, compiled, rounds, eras } = history
  const asked = new Set<Change>()
  // Marks the node's first change of this kind within these heights that no other request has claimed.
  const accountFor = (name: string, kind: string, above: number, upTo: number): void => {
    const found = changes.find(
      each =>
        each.name === name &&
        each.kind === kind &&
        each.fromHeight > above &&
        each.fromHeight <= upTo &&
        !asked.has(each),
    )
    if (found) asked.add(found)
  }
  // Returns the highest height at which a set that was known at this time can begin. That is usually the head plus 1,
  // because a node reports the set of its next block. A slow answer may pair a set with an older head, so the recorded
  // sets (`eras`) count too.
  const newestSetAt = (time: number): number =>
    Math.max(heightAt(rounds, time) + 1, ...eras.flatMap(({ at, fromHeight }) => (at <= time ? fromHeight : [])))
  const requests = [...compiled.values()].flatMap(({ fault, traits, targets }) => {
    const change = traits.changesValidators?.change
    if (!change) return []
    const { injectedAt, liftedAt, failures = [] } = record.windows.find(window => window.fault === fault.name) ?? {}
    return targets.map(name => {
      // A change that the set has not shown in time may still come.
      const isOver = liftedAt && failures.every(({ node }) => node !== name)
      const above = injectedAt ? heightAt(rounds, injectedAt) : Infinity
      return { name, change, above, upTo: isOver ? newestSetAt(liftedAt) : Infinity }
    })
  })
  for (const { name, change, above, upTo } of requests) accountFor(name, kindOf[change], above, upTo)
  for (const { name, change, upTo } of requests) if (change === 'unjail') accountFor(name, 'leave', 0, upTo)
  return asked
}
