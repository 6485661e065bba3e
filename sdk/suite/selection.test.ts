import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Result, SuiteResult } from '../../api/results/verdict.ts'
import { takeShard, withoutPassed } from './selection.ts'

const runsOf = (times: readonly number[]) =>
  times.map((expectedMs, index) => ({ values: { experiment: `e${index}` }, expectedMs }))

test('each run is in exactly one shard, and no shard has more than one run of work beyond another', async () => {
  const times = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 40 })
  await fc.assert(
    fc.property(times, fc.integer({ min: 1, max: 9 }), (times, of) => {
      const runs = runsOf(times)
      const shards = Array.from({ length: of }, (_, index) => takeShard(runs, { number: index + 1, of }).runs)
      expect(shards.flat()).toHaveLength(runs.length)
      expect(new Set(shards.flat())).toEqual(new Set(runs))
      const sums = shards.map(own => own.reduce((sum, { expectedMs }) => sum + expectedMs, 0))
      expect(Math.max(...sums) - Math.min(...sums)).toBeLessThanOrEqual(Math.max(...times))
    }),
  )
})

test('suites that would be split differently have different digests', () => {
  const digestOf = (...times: number[]) => takeShard(runsOf(times), { number: 1, of: 2 }).shard.suite
  expect(new Set([digestOf(1, 2), digestOf(2, 1), digestOf(1, 2, 3), digestOf(1, 2)]).size).toBe(3)
})

test('a rerun has what failed, was inconclusive, was not run or is new', () => {
  const ended = (index: number, result: Result) => ({ values: { experiment: `e${index}` }, verdict: { result } })
  const earlier = {
    runs: [ended(0, 'passed'), ended(1, 'failed'), ended(2, 'inconclusive'), ended(9, 'passed')],
    passedBefore: [{ experiment: 'e3' }],
  } as unknown as SuiteResult
  const { runs, passedBefore } = withoutPassed(runsOf([1, 1, 1, 1, 1]), earlier)
  expect(runs.map(({ values }) => values.experiment)).toEqual(['e1', 'e2', 'e4'])
  expect(passedBefore).toEqual([{ experiment: 'e0' }, { experiment: 'e3' }])
})
