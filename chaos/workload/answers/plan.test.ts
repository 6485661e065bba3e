import { expect, test } from 'vitest'
import type { SurveyQuestion } from '../../../api/observing/answers.ts'
import { fastRng } from '../../../foundation/math/random.ts'
import { chainOf } from '../../model/chain/convergence.ts'
import { SurveyPlan } from './plan.ts'

/** Returns a chain whose blocks from `forkAt` on are those of another branch. */
const chainUpTo = (top: number, forkAt = Infinity) =>
  chainOf(
    'a',
    Array.from({ length: top }, (_, depth) => top - depth).map(height => ({
      height,
      hash: `${height < forkAt ? 'm' : 'f'}${height}`,
    })),
  )

function askedNode(stride = 1, isHealing = false) {
  const plan = new SurveyPlan(new Set(), 10)
  const scope = { stride, fromHeight: 7, heights: [] as number[], isHealing, rng: fastRng('plan') }
  /** Makes one call to a node that has had these blocks for long enough. */
  return (top: number, { forkAt = Infinity, settledFork = forkAt, startedAt = 1, failing = -1 } = {} as Options) => {
    const chain = { now: chainUpTo(top + 5, forkAt), settled: chainUpTo(top, settledFork), startedAt }
    const { fresh, repeated } = plan.next(chain, scope)
    const blocks = [...fresh.keys(), ...repeated].map(height => {
      const question: SurveyQuestion = { kind: 'block', isKept: true, ...(height === failing && { error: 'gone' }) }
      return { height, questions: [question] }
    })
    scope.heights = [...new Set([...scope.heights, ...fresh.keys()])].sort((a, b) => a - b)
    const tries = plan.note(chain, fresh, { build: 'v1', blocks, answers: [], omitted: 0 })
    return { fresh: [...fresh.keys()], repeated, tries }
  }
}
type Options = Partial<Record<'forkAt' | 'settledFork' | 'startedAt' | 'failing', number>>

test('asks about each settled block once, the newest first', () => {
  const call = askedNode()
  expect([12, 12, 13, 13].map(top => call(top).fresh)).toEqual([[12, 11, 10, 9], [8, 7], [13], []])
})

test('samples a fast chain at heights that do not depend on the node', () => {
  expect(askedNode(4)(22).fresh).toEqual([20, 16, 12, 8])
  expect(askedNode(4)(19).fresh).toEqual([16, 12, 8])
})

test('asks about the blocks of a reorg, once they have settled', () => {
  const call = askedNode()
  call(10)
  expect(call(10, { forkAt: 9, settledFork: Infinity }).fresh).toEqual([])
  expect(call(10, { forkAt: 9 }).fresh).toEqual([10, 9])
})

test('asks a new process about the oldest block and the newest ones', () => {
  const call = askedNode()
  for (const top of [10, 14, 18]) call(top)
  expect(call(18).repeated).toEqual([])
  expect(call(18, { startedAt: 2 }).repeated).toEqual(expect.arrayContaining([7, 15, 16, 17, 18]))
  expect(call(18, { startedAt: 2 }).repeated).toEqual([])
})

test('after the faults, asks a new process about every earlier block once', () => {
  const call = askedNode(1, true)
  for (const top of [10, 14, 18, 22, 26]) call(top)
  const repeated = [1, 2, 3, 4].flatMap(() => call(26, { startedAt: 2 }).repeated)
  expect(repeated.sort((a, b) => a - b)).toEqual(Array.from({ length: 20 }, (_, index) => 7 + index))
})

test('repeats a failed question until it is answered, and records the answer too', () => {
  const call = askedNode()
  call(10)
  expect(call(11).tries).toEqual([])
  call(12, { failing: 12 })
  expect(call(12, { failing: 12 }).tries).toMatchObject([{ height: 12, error: 'gone', isRepeated: true }])
  expect(call(12).tries).toEqual([{ kind: 'block', isKept: true, height: 12, depth: 5, isRepeated: true }])
  expect(call(12).repeated).toEqual([])
})
