import { expect, test } from 'vitest'
import { outcomeOfBroadcast } from './transactions.ts'

test.each([
  ['account sequence mismatch, expected 9, got 10: incorrect account sequence', true],
  ['account sequence mismatch, expected 10, got 9: incorrect account sequence', undefined],
  ['insufficient fee', undefined],
])('the refusal "%s" leaves a transaction unjudged: %s', (log, expected) => {
  const { outcome, isUnjudged } = outcomeOfBroadcast({ code: 32, log })
  expect([outcome, isUnjudged]).toEqual(['failed', expected])
})
