import { expect, test } from 'vitest'
import {
  all,
  counters,
  judgeWith,
  limited,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  withoutBlocks,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../test/fixtures/chaos/recorded-runs.ts'
import { expectResult } from '../../test/support/overload.ts'
import { retryOnOverload } from './repeats.ts'

const overloaded = samplesOf(0, Infinity, names, status => Object.assign(status, { lagMs: 900 }))
const slowChain = limited({ figure: 'longestPause', during: 'recovery', atMost: 900 })
const idleFault = counters({ heldBytes: 0 })
const unsteady: RecordChange = run => Object.assign(run, { steady: false, windows: [] })

test.each<[string, boolean, RecordChange]>([
  ['misses a time limit on an overloaded machine', true, all(overloaded, slowChain)],
  ['misses a time limit on a quiet machine', false, slowChain],
  ['also breaks a limit that is no time', false, all(overloaded, slowChain, reorgsUpTo(0))],
  ['has an idle fault on a quiet machine', false, idleFault],
  ['has an idle fault on an overloaded machine', false, all(overloaded, slowChain, idleFault)],
  ['has no steady state on an overloaded machine', false, all(overloaded, unsteady)],
  ['lacks events on an overloaded machine', false, all(overloaded, slowChain, withoutBlocks('d'))],
])('a run that %s is repeated: %s', (_, isRepeated, change) => {
  const assertion = () => expectResult(judgeWith(change), 'passed')
  expect(assertion).toThrow(isRepeated ? retryOnOverload.condition : /^expected the verdict passed/)
})

test('a run that passes on an overloaded machine is not repeated', () => {
  expectResult(judgeWith(overloaded), 'passed')
  expect(() => expectResult(judgeWith(overloaded), 'failed')).toThrow(/^expected the verdict failed, but it is passed/)
})
