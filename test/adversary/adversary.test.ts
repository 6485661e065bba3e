// @module-tag untimed

import { expect, test } from 'vitest'
import { judge } from '../../chaos/verdict/judge.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { damage, damageKinds } from './corrupt.ts'
import { recordedRuns } from './records.ts'
import { regressions } from './regressions.ts'
import { explainDisagreements, inHundreds } from './seeds.ts'
import { explained } from './tally.ts'
import { trial } from './trial.ts'

// more-seeds.test.ts continues.
test.each(inHundreds(1, 600))('the judge says of the simulated runs %i to %i what is true of them', (first, last) => {
  expect(explainDisagreements(first, last)).toEqual([])
})

test('finds one mishandled transaction among thousands, and takes no odd answer for one', () => {
  expect(explainDisagreements(1, 30, 'mishandles-one')).toEqual([])
})

test('blames a chain with silent stake only for the halts in which it has a quorum', () => {
  expect(explainDisagreements(1, 60, 'has-silent-stake')).toEqual([])
})

test.for(regressions)('judges %s, seed %i, correctly; once it %s', ([kind, seed, , chain = 'lottery-checkpoints']) => {
  const tried = trial(seed, kind, chain)
  expect(tried.allowed, explained(tried).join('\n')).toContain(tried.result)
})

test.each(recordedRuns)('the recorded run %s passes', (_, copy) => {
  const { result, reason } = judge(copy())
  expect({ result, reason }).toMatchObject({ result: 'passed' })
})

test.each(recordedRuns)('judges damaged records of %s correctly', (name, copy) => {
  const wrong: string[] = []
  for (const kind of damageKinds)
    for (const seed of [1, 2, 3]) {
      const record = copy()
      const allowed = damage(record, kind, new Chance(`${name}/${kind}/${seed}`))
      const { result, reason } = judge(record)
      if (allowed && !allowed.includes(result))
        wrong.push(`${kind}, seed ${seed}: ${result}, but ${allowed.join(' or ')}: ${reason}`)
    }
  expect(wrong).toEqual([])
})
