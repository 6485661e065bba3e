import { expect, test } from 'vitest'
import { Chance } from '../../foundation/math/chance.ts'
import { growthTexts } from '../report/drift-text.ts'
import { driftOf, MAX_DRIFT_POINTS, type SoakSeries, withMeasures } from './drift.ts'

const MB = 1e6
const HOUR_MS = 3_600_000

/** Returns the series of a node whose memory in MB is a function of the hours, in rounds of 150 s. */
function memoryOver(hours: number, megabytesAt: (hours: number) => number, startedAt = (_hours: number) => 1) {
  let series: SoakSeries[] = []
  for (let at = 150_000; at <= hours * HOUR_MS; at += 150_000) {
    const value = megabytesAt(at / HOUR_MS) * MB
    series = withMeasures(series, [{ figure: 'memory', node: 'a', startedAt: startedAt(at / HOUR_MS), value }], at)
  }
  return series
}

const warmUp = (hours: number): number => 100 + 300 * (1 - Math.exp(-10 * hours))
const shapes: [string, (hours: number, chance: Chance) => number, string[]][] = [
  ['the teeth of a collector', (_, chance) => chance.between(100, 200), ['steady', 'rose', 'fell']],
  ['a cache that fills early', (hours, chance) => warmUp(hours) + chance.between(0, 60), ['rose', 'steady']],
  ['a cache that is full after two thirds', hours => 100 + 600 * Math.min(hours, 2 / 3), ['rose']],
  ['one step', (hours, chance) => (hours > 0.6 ? 300 : 100) + chance.between(0, 5), ['rose']],
  ['a slow growth of a few MB', hours => 40 + 20 * hours, ['steady']],
  ['a leak', (hours, chance) => 100 + 300 * hours + chance.between(0, 60), ['grows']],
  ['a leak after a warm-up', (hours, chance) => warmUp(hours) + 300 * hours + chance.between(0, 30), ['grows']],
]

test.each(shapes)('tells what an hour of %s is', (name, shape, courses) => {
  for (let seed = 0; seed < 100; seed++) {
    const chance = new Chance(`${name}/${seed}`)
    expect(courses).toContain(driftOf(memoryOver(1, hours => shape(hours, chance)))[0]?.course)
  }
})

test('says by how much a leak grows', () => {
  expect(growthTexts(driftOf(memoryOver(8, hours => 100 + 50 * hours)))).toEqual([
    expect.stringMatching(/^the memory of a keeps growing: from 1\d\d MB to 49\d MB, by 50 MB an hour$/),
  ])
})

test('needs six rounds for a trend', () => {
  expect(driftOf(memoryOver(5 / 24, hours => 1e4 * hours))[0]?.course).toBe('too-few-rounds')
  expect(driftOf(memoryOver(6 / 24, hours => 1e4 * hours))[0]?.course).toBe('grows')
})

test('keeps a bounded number of evenly spread points for a week', () => {
  const [series] = memoryOver(168, hours => 100 + hours)
  const rounds = series?.points.map(point => point.rounds) ?? []
  expect(rounds).toHaveLength(MAX_DRIFT_POINTS)
  expect(rounds.reduce((a, b) => a + b)).toBe(168 * 24)
  expect(Math.max(...rounds)).toBeLessThan((2 * 168 * 24) / MAX_DRIFT_POINTS)
  expect(driftOf(series ? [series] : [])[0]?.perHour?.slope).toBeCloseTo(MB)
})

test('begins anew with a new process', () => {
  const [series] = memoryOver(
    1,
    () => 100,
    hours => (hours > 0.75 ? 2 : 1),
  )
  expect(series?.points).toHaveLength(6)
})
