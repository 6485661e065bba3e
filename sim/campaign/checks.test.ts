import { expect, test } from 'vitest'
import type { LogLine } from '../../api/log-line.ts'
import { violationIn } from './checks.ts'

const finalized = (node: string, height: number, hash: string): LogLine => ({
  at: 0,
  level: 'info',
  message: 'finalized',
  fields: { node, height, hash },
})
const error: LogLine = { at: 0, level: 'error', message: 'gossip', fields: { node: 'a', error: 'TypeError' } }

test.each([
  [undefined, [finalized('a', 4, 'x'), finalized('a', 8, 'y'), finalized('b', 4, 'x')]],
  ['b finalized a second block at height 4', [finalized('a', 4, 'x'), finalized('b', 4, 'y')]],
  ['a logged an error: gossip: TypeError', [error]],
])('the violation is: %s', (violation, log) => {
  expect(violationIn(log)).toBe(violation)
})
