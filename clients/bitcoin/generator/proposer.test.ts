import { expect, test } from 'vitest'
import { labelsNeededBy } from '../../../api/workload/draft-placeholders.ts'
import type { Draft, GeneratorOptions } from '../../../api/workload/generator.ts'
import { PaymentProposer } from './proposer.ts'

/** Proposes in small steps, with gaps between the labels, so that most sequences span several proposals. */
function proposeMany(options: GeneratorOptions, whyRefused: (type: string) => string | undefined = () => undefined) {
  const proposer = new PaymentProposer(options, whyRefused)
  const steps = Array.from({ length: 500 }, (_, step) => ({ seed: `${step}`, count: 3, firstLabel: step * 10 }))
  const drafts: Draft[] = steps.flatMap(request => proposer.propose(request, [0, 1, 2]))
  return { drafts, types: proposer.types }
}

test('proposes every type, and refers only to earlier drafts of the same account', () => {
  const { drafts, types } = proposeMany({})
  expect(new Set(drafts.map(({ type }) => type))).toEqual(new Set(types.map(({ name }) => name)))
  const accounts = new Map<number, Draft['from']>()
  for (const draft of drafts) {
    for (const label of labelsNeededBy(draft)) expect(accounts.get(label)).toBe(draft.from)
    accounts.set(draft.label, draft.from)
  }
})

test('uses no script that the file excludes or the chain refuses, also within other types', () => {
  const { drafts, types } = proposeMany({ exclude: ['*multisig'] }, type => (/p2tr/.test(type) ? 'no' : undefined))
  expect(types.filter(({ whyLeftOut }) => whyLeftOut)).toEqual([
    { name: 'bare-multisig', whyLeftOut: 'the file excludes it' },
    { name: 'p2sh-multisig', whyLeftOut: 'the file excludes it' },
    { name: 'p2tr-key', whyLeftOut: 'no' },
    { name: 'p2tr-script', whyLeftOut: 'no' },
  ])
  expect(drafts).toHaveLength(1_500)
  expect(JSON.stringify(drafts)).not.toMatch(/multisig|p2tr/)
})

test.each([[['payment']], [['p2*', 'bare-multisig']]])('leaves out all types if the file excludes %j', exclude => {
  const { drafts, types } = proposeMany({ exclude })
  expect(drafts).toEqual([])
  expect(types.filter(({ whyLeftOut }) => !whyLeftOut)).toEqual([])
})
