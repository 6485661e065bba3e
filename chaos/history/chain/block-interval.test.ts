import { expect, test } from 'vitest'
import { Chance } from '../../../foundation/math/chance.ts'
import { chainOf, type SampleRound } from '../../model/chain/convergence.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { contradictionOf, longestMeasuredMs, measureInterval } from './block-interval.ts'

/** The rounds of 48 s on one node, which is asked as often as a sidecar does. `step` is the distance between its heights. */
function roundsOf(nextWaitMs: () => number, chance: Chance, step = 1): SampleRound[] {
  const rounds: SampleRound[] = []
  for (let at = 0, dueAt = nextWaitMs(), count = 2; at < 48_000; at += chance.between(700, 1_000)) {
    for (; dueAt <= at; dueAt += nextWaitMs()) count++
    const blocks = [count, count - 1].map(number => ({ hash: `${number}`, height: number * step }))
    const views = [{ ...chainOf('a', blocks), seenAt: at }]
    rounds.push({ round: rounds.length, at, views, silent: [], blockIntervalMs: 1_000 })
  }
  return rounds
}
const lottery = (meanMs: number, chance: Chance) => () => -meanMs * Math.log(1 - chance.between(0, 1))

/** Compares after each round, as the runner does. */
function firstContradiction(rounds: readonly SampleRound[], blocks: TestnetFacts['blocks'], declaredMs: number) {
  for (let count = 1; count <= rounds.length; count++) {
    const measured = measureInterval(rounds.slice(0, count), { blocks })
    const text = measured && contradictionOf(measured, declaredMs)
    if (text) return text
  }
  return undefined
}

test.each([
  [3_000, 1],
  [100, 1],
  [2_000, 20],
])('measures a block every %i ms, with heights that are %i apart', (ms, step) => {
  const rounds = roundsOf(() => ms, new Chance('any'), step)
  const { meanMs, error } = measureInterval(rounds, { blocks: 'unknown' })!
  expect(meanMs / ms).toBeCloseTo(1, 1)
  expect(error).toBeLessThan(0.05)
})

test.each([3_000, 2_000, 250])('a block every %i ms contradicts a declared second', ms => {
  const rounds = roundsOf(() => ms, new Chance('any'))
  expect(firstContradiction(rounds, 'unknown', 1_000)).toMatch(/^spec.chain.blockInterval is 1.0 s, but the chain made/)
})

test('so does a lottery that is four times as slow', () => {
  const chance = new Chance('any')
  expect(firstContradiction(roundsOf(lottery(1_000, chance), chance), 'lottery', 250)).toContain('leave it out')
})

test('a lottery that promises nothing does not, although its first waits are long and much alike', () => {
  const first = [2_000, 1_700, 2_400, 1_900, 2_200, 1_600, 2_300, 2_000, 1_800, 2_100]
  const rounds = roundsOf(() => first.shift() ?? 800, new Chance('any'))
  expect(firstContradiction(rounds, 'turns', 1_000)).toBeDefined()
  expect(firstContradiction(rounds, 'unknown', 1_000)).toBeUndefined()
})

test('a chain that skips every fifth second does not', () => {
  let count = 0
  const rounds = roundsOf(() => (++count % 4 === 0 ? 2_000 : 1_000), new Chance('any'))
  expect(firstContradiction(rounds, 'unknown', 1_000)).toBeUndefined()
})

test.each(['lottery', 'unknown'] as const)(
  'chance contradicts nothing, and adds no debt, with `blocks: %s`',
  blocks => {
    const runs = Array.from({ length: 300 }, (_, seed) => {
      const chance = new Chance(`${seed}`)
      const meanMs = [300, 1_000, 3_000][seed % 3]!
      const rounds = roundsOf(lottery(meanMs, chance), chance)
      const { meanMs: blockIntervalMs, error: blockIntervalError } = measureInterval(rounds, { blocks })!
      const longestMs = longestMeasuredMs({ blockIntervalMs, blockIntervalError })
      // The judge expects four fifths of the rate.
      return { text: firstContradiction(rounds, blocks, meanMs), isTooShort: longestMs < 0.8 * meanMs }
    })
    expect(runs.filter(({ text, isTooShort }) => text || isTooShort)).toEqual([])
  },
)
