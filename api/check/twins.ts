// Rules of groups of twins (ADR 50). protocol.ts refuses the role where blocks are not signed.
import { describeProtocol, namesIn, protocolSpecs } from '../../clients/families/specs.ts'
import type { RuleViolation } from '../errors.ts'
import { isProducer, isTwin } from '../roles.ts'
import type { Testnet } from '../testnet.ts'
import { isProducerInCel, type Rule } from './rules.ts'

/** The fault starts a twin, and it has the peers of its validator. */
const unfitFields = ['joins', 'peers', 'reachable', 'expose'] as const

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

/** The same rules for the API server. */
export const twinRules: readonly Rule[] = [
  {
    path: 'spec.groups[]',
    rule: "(self.role == 'twin') == has(self.twinOf)",
    message: 'a group of role twin names its validators here, and no other group does',
    fieldPath: '.twinOf',
  },
  {
    path: 'spec.groups[]',
    rule: `self.role != 'twin' || !(${unfitFields.map(field => `has(self.${field})`).join(' || ')})`,
    message: `twins have none of ${unfitFields.join(', ')}: remove it`,
  },
  {
    path: 'spec',
    rule: `self.groups.all(t, !has(t.twinOf) || self.groups.exists(g, g.name == t.twinOf && ${isProducerInCel('g')} && t.count <= g.count))`,
    message: 'twinOf must name a group of validators with at least as many nodes',
    fieldPath: '.groups',
  },
  ...namesIn(protocolSpecs)
    .filter(name => describeProtocol(name).whyNoTwins)
    .map(name => ({
      path: 'spec',
      rule: `self.chain.?protocol.orValue('') != '${name}' || self.groups.all(g, g.role != 'twin')`,
      message: `${describeProtocol(name).whyNoTwins}, so they have no twins: remove them`,
      fieldPath: '.groups',
    })),
]
