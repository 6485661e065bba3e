import { expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { failsLike, quoteSameError } from './trial.ts'

const crash = (lastWords: string) => {
  const value = `a-1 crashed 0.3 s after its restart: it ended with exit code 2: ${lastWords}`
  return { result: 'failed', findings: [{ id: 'crash', passed: false, cause: 'proof', value }] } as unknown as Verdict
}

test.each([
  ['panic: wrong state root at height 12, expected 0a3f', 'panic: wrong state root at height 310, expected c77e', true],
  ['panic: wrong state root at height 12', 'panic: the index of the store is missing', false],
  ['Error: no undo data', 'imported a block from a-2', true],
  ['dialing a peer', 'imported a block from a-2', true],
])('two crashes with "%s" and "%s" may be the same failure: %s', (first, second, isSame) => {
  expect(failsLike({ verdict: crash(second) }, { finding: 'crash', verdict: crash(first) })).toBe(isSame)
})

test.each([
  ['panic: the index is damaged at block 12', 'panic: opening the store: the index is damaged at block 7', true],
  ['panic: cannot open the store: bad index', 'panic: cannot open the store: lock taken', false],
  ['panic: late-0 cannot open /tmp/net-abcdef/index.db', 'panic: full-1 cannot open /tmp/net-fedcba/index.db', true],
  ['panic: block 9 has no par…', 'panic: block 9 has no paren…', true],
  ['dialing a peer', 'dialing a peer', undefined],
])('"%s" and "%s" are the same error: %s', (first, second, isSame) => {
  const [a, b] = [first, second].map(words => ({ finding: 'crash', verdict: crash(words) }))
  expect(quoteSameError(a!, b!)).toBe(isSame)
})
