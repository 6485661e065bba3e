import { expect, test } from 'vitest'
import { hasGap, nonceFor } from './nonces.ts'

test.each([
  [[], undefined, 5],
  [[5, 6], undefined, 7],
  [[], 'skip', 6],
  [[6], 'skip', 7],
  [[6, 7], undefined, 5],
  [[6, 5], 'replace', 5],
] as const)('with %j pending from 5 on, a draft that wants %s gets %i', (pending, wish, nonce) => {
  expect(nonceFor({ onChain: 5, pending }, wish)).toBe(nonce)
})

test('has nothing to replace without a pending draft', () => {
  expect(() => nonceFor({ onChain: 5, pending: [] }, 'replace')).toThrow('no pending transaction')
})

test('sees a gap only below a pending draft', () => {
  expect([[], [5, 6], [6], [5, 7]].map(pending => hasGap({ onChain: 5, pending }))).toEqual([false, false, true, true])
})
