import { expect, test } from 'vitest'
import { isWithin, lastIndexUpTo, mayAddUp, overruns, partsInside, partsOutside, unionOf } from './spans.ts'

/** Reads a text such as `1-3 5-8`, in seconds. */
const spans = (text: string) =>
  [...text.matchAll(/(\d+)-(\d+)/g)].map(([, from, to]) => ({ from: 1_000 * Number(from), to: 1_000 * Number(to) }))
const spells = (text: string) =>
  spans(text).map(it => ({ ...it, ms: it.to - it.from, certainMs: (it.to - it.from) / 2 }))

test.each([
  ['', '', '', '2-8'],
  ['5-9 1-3', '1-3 5-9', '5-8 2-3', '3-5'],
  ['3-4 4-5 6-6', '3-5', '3-4 4-5', '2-3 5-8'],
  ['0-9 3-4', '0-9', '2-8 3-4', ''],
  ['0-2 8-9', '0-2 8-9', '', '2-8'],
])('"%s" covers "%s", has "%s" inside 2-8, and leaves "%s" of it', (given, ...expected) => {
  const all = spans(given)
  const time = spans('2-8')[0]!
  expect([unionOf(all), partsInside(all, time), partsOutside(all, time)]).toEqual(expected.map(spans))
})

test('a span includes its start and not its end', () =>
  expect([999, 1_000, 1_999, 2_000].map(at => isWithin(spans('1-2'), at))).toEqual([false, true, true, false]))

test('the last entry up to a time is the last of equal ones', () =>
  expect([0, 1, 2, 3, 9].map(time => lastIndexUpTo([1, 3, 3, 5], at => at, time))).toEqual([-1, 0, 0, 2, 3]))

test.each([
  ['0-5', 'ms', []],
  ['0-6', 'ms', ['0-6']],
  ['0-6', 'certainMs', []],
  ['0-90', 'ms', ['0-90']],
  ['0-3 16-19', 'ms', ['0-3 16-19']],
  ['0-3 17-20', 'ms', []],
] as const)('of the spells "%s", the `%s` of %j overrun 5 s', (given, part, groups) =>
  expect(overruns(spells(given), 5_000, part)).toEqual(groups.map(spells)),
)

test('a spell may add up with another for four times the limit', () =>
  expect([19_999, 20_000].map(now => mayAddUp(spells('0-3'), 5_000, now))).toEqual([true, false]))
