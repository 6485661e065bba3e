// The rules of twins. A twin is a second node with the signing key of a validator.
import type { RuleViolation } from '../../parsing/errors.ts'
import { isProducer, isTwin } from '../../testnet/roles.ts'
import type { Testnet } from '../../testnet/testnet.ts'

/** A twin cannot have these fields, because a fault starts it and it has the peers of its validator. */
const unfitFields = ['joins', 'peers', 'reachable', 'expose'] as const

/** Checks that each group of twins copies one group of validators, and has no more nodes than that group. */
export function checkTwins({ spec: { groups } }: Testnet): RuleViolation[] {
  const validators = groups.filter(isProducer)
  const names = validators.map(({ name }) => name).join(', ')
  return groups.flatMap((group, index) => {
    const refuse = (field: string, message: string, fix: string): RuleViolation[] => [
      { path: ['spec', 'groups', index, field], message, fix },
    ]
    const { twinOf, count } = group
    if (!isTwin(group))
      return twinOf === undefined ? [] : refuse('twinOf', 'applies to twins only', 'remove it or write `role: twin`')
    const original = validators.find(({ name }) => name === twinOf)
    if (!original) return refuse('twinOf', 'must name a group of validators', `write one of ${names}`)
    if (groups.findIndex(other => other.twinOf === twinOf) < index)
      return refuse('twinOf', `\`${twinOf}\` already has a group of twins`, 'keep one of the two')
    if (count > original.count)
      return refuse('count', `is more than the validators of \`${twinOf}\``, `write at most ${original.count}`)
    return unfitFields.flatMap(field =>
      group[field] === undefined ? [] : refuse(field, 'does not apply to twins', 'remove it'),
    )
  })
}
