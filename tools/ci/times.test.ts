import { expect, test } from 'vitest'
import type { TestFile } from './test-files.ts'
import { checkBudget, formatTimes, longestFirst } from './times.ts'

const unit: TestFile = { path: 'unit', project: 'unit', tags: [] }
const live: TestFile = { path: 'live', project: 'process', tags: [] }
const nightly: TestFile = { path: 'nightly', project: 'process', tags: ['full'] }
const files = [unit, live, nightly]
const second = 1
const day = 86_400
const quick = { cpu: second, wall: second }

test.each([
  ['a unit test has no times', { live: quick, nightly: quick }, []],
  ['a live test has no times', { nightly: quick }, [/--store-times live`/]],
  ['a file uses too much CPU time', { live: { cpu: day, wall: second } }, [/1440\.0 of \d+ minutes of cpu time/]],
  ['a file waits too long', { live: { cpu: second, wall: day } }, [/1440\.0 of \d+ minutes of wall time/]],
  ['a file of a later tier is slow', { live: quick, nightly: { cpu: day, wall: day } }, []],
])('checks the budget of the gate when %s', (_, times, problems) => {
  expect(checkBudget('gate', files, times).problems).toEqual(problems.map(problem => expect.stringMatching(problem)))
})

test('starts unmeasured and long files first, and unit tests last', () => {
  const long = { cpu: second, wall: day }
  expect(longestFirst(files, { unit: long, live: quick, nightly: long })).toEqual(['nightly', 'live', 'unit'])
  expect(longestFirst(files, { live: long })).toEqual(['nightly', 'live', 'unit'])
})

test('stores only the times of files that exist', () => {
  const text = formatTimes(files, { live: { cpu: 1.26, wall: 3 }, deleted: quick })
  expect(JSON.parse(text)).toEqual({ live: { cpu: 1.3, wall: 3 } })
})
