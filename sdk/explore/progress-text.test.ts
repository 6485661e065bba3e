import { expect, test } from 'vitest'
import { type CrashPoint, MAX_TRIES } from '../../chaos/explore/crash-points.ts'
import { newSearch } from '../../chaos/explore/state.ts'
import { countBegunFaults } from '../../chaos/progress/progress.ts'
import { progressText } from './progress-text.ts'

const third = { number: 3, times: 5 }

test.each<[string, Parameters<typeof countBegunFaults>[0], number]>([
  ['has not begun', [{ state: 'waiting' }, { state: 'injecting' }, { state: 'failed' }], 0],
  ['is in force or over', [{ state: 'active' }, { state: 'lifting' }, { state: 'over' }], 3],
  ['is in force for the third time', [{ state: 'active', repetition: third }], 3],
  ['waits for its third time', [{ state: 'waiting', repetition: third }], 2],
])('counts a fault that %s', (_, faults, count) => expect(countBegunFaults(faults)).toBe(count))

test('adds the faults of the runs in progress to those of the runs that have ended', () => {
  const begun = newSearch('seed')
  const state = { ...begun, tried: { ...begun.tried, faults: { kill: 4 } } }
  expect(progressText(state, {}, 60_000, [{ faults: 2 }, { faults: 1 }])).toMatch(/^0 runs done, 7 faults, 0 finds/)
})

test('counts crash points as the report does, without one that did not come when awaited', () => {
  const point = { group: 'v', during: 'start', call: 'write', file: 'db', occurrence: 1, misses: 0 }
  const crashPoints = [{ ...point, outcome: 'survived' }, point, { ...point, misses: MAX_TRIES }] as CrashPoint[]
  const text = progressText({ ...newSearch('seed'), crashPoints }, { crashedGroups: ['v'] }, 60_000, [])
  expect(text).toContain(', 1 of 2 crash points survived, ')
})
