import { describe, expect, test } from 'vitest'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { NOW, node, picture } from '../../test/fixtures/watched-testnet.ts'
import { ChainFollower } from './chain-progress.ts'
import type { ChainProgress, WatchedExperiment } from './picture.ts'

const names = ['a', 'b', 'c', 'd']
const bft = {
  blockIntervalMs: 1_000,
  blocks: 'turns',
  finality: 'instant',
  emptyBlocks: true,
  quorum: { numerator: 2, denominator: 3 },
  nodes: names.map(name => ({
    name,
    weight: 1,
    validator: `key-${name}`,
    ...(name === 'a' && { twin: { name: 'twin' } }),
  })),
} as TestnetFacts
const lottery = { blocks: 'lottery', finality: 'none' } as const
const unmeasured = { blocks: 'unknown', finality: 'reported', blockIntervalFrom: 'measurement' } as const

interface Moment {
  /** Seconds, like `age`. */
  readonly at?: number
  readonly age?: number
  readonly height?: number
  readonly answering?: readonly string[]
  /** Each side as the names of its nodes with spaces. */
  readonly cut?: readonly string[]
  /** The validators that the nodes report, each with the same weight. */
  readonly set?: readonly string[]
}

/** Returns the progress after the last of the moments. */
function progressAfter(facts: Partial<TestnetFacts>, ...moments: Moment[]): ChainProgress {
  const follower = new ChainFollower({ ...bft, ...facts })
  const pictures = moments.map(({ at = 0, age = 0, height = 6, answering = names, cut = [], set }) => {
    const reported = set && {
      validators: { fromHeight: 1, members: set.map(name => ({ key: `key-${name}`, weight: 1 })) },
    }
    const faults = [{ state: 'active', members: cut.map(side => side.split(' ')) }]
    const base = picture([answering], [{ over: false, faults } as unknown as WatchedExperiment])
    return follower.withProgress({
      ...base,
      at: NOW + 1_000 * at,
      nodes: answering.map(name => node(name, { height, headAgeMs: 1_000 * age, ...reported })),
      report: { ...base.report, height: { min: height, max: height } },
    })
  })
  return pictures.at(-1)!.progress!
}

describe('a halt', () => {
  test.each<[string, Partial<TestnetFacts>, Moment, number]>([
    ['with votes', {}, {}, 15],
    ['of slow blocks', { blockIntervalMs: 6_000 }, {}, 60],
    ['that the file defines', { blockWithin: '5s' }, {}, 5],
    ['of a cut without a quorum', {}, { cut: ['a b', 'c d'] }, 15],
    ['of a lottery', lottery, {}, 18],
    ['of a lottery with half of its weight', lottery, { answering: ['a', 'b'] }, 36],
  ])('%s begins after its limit', (_, facts, moment, limit) => {
    expect(progressAfter(facts, { ...moment, age: limit }).halt).toBeUndefined()
    expect(progressAfter(facts, { ...moment, age: limit + 1 }).halt).toContain(`limit is ${limit}s`)
  })

  test('names the weight that is missing', () =>
    expect(progressAfter({}, { age: 23, answering: ['a', 'b'] }).halt).toBe(
      'no block for 23s (the limit is 15s); only 50 % of the voting power answers',
    ))

  test('is not the rest of a chain without empty blocks', () =>
    expect(progressAfter({ emptyBlocks: false }, { age: 600 })).toMatchObject({ blockAgeMs: 600_000, halt: undefined }))

  test('is not a new block with an old time', () =>
    expect(progressAfter({}, { age: 90 }, { at: 1, height: 7, age: 90 }, { at: 3, height: 7, age: 92 })).toMatchObject({
      blockAgeMs: 2_000,
      halt: undefined,
    }))

  test('waits for a measurement where the file has no interval', () => {
    expect(progressAfter(unmeasured, { age: 600 }).halt).toBeUndefined()
    const blocks = Array.from({ length: 10 }, (_, height) => ({ height, at: 5 * height }))
    expect(progressAfter(unmeasured, ...blocks, { height: 9, at: 145, age: 100 }).halt).toContain('limit is 90s')
  })
})

test.each<[string, Partial<TestnetFacts>, Moment, string]>([
  ['halves', {}, { cut: ['a b', 'c d'] }, '0.5 false, 0.5 false'],
  ['one node alone', {}, { cut: ['a b c', 'd'] }, '0.75 true, 0.25 false'],
  ['a validator without a node', {}, { cut: ['a b c', 'd'], set: [...names, 'x'] }, '0.6 false, 0.2 false'],
  ['validators that have left', {}, { cut: ['a b', 'c d'], set: ['a', 'b'] }, '1 true, 0 false'],
  ['a silent node', {}, { cut: ['a b c', 'd'], answering: ['a', 'b', 'd'] }, '0.5 false, 0.25 false'],
  ['a twin', {}, { cut: ['a b', 'twin c d'], answering: [...names, 'twin'] }, '0.5 false, 0.75 true'],
  ['a bridge', {}, { cut: ['a b', 'b c d'] }, '0.5 null, 0.75 true'],
  ['a chain without votes', lottery, { cut: ['a b c', 'd'] }, '0.75 null, 0.25 null'],
])('the power and the quorum of the sides: %s', (_, facts, moment, expected) => {
  const { sides } = progressAfter(facts, moment)
  expect(sides.map(({ power, hasQuorum }) => `${power} ${hasQuorum}`).join(', ')).toBe(expected)
})

test('shows the nearest boundary of the calendar, and the last one of each period', () => {
  const calendar = [
    { name: 'epoch', unit: 'blocks', every: 50 },
    { name: 'fork', unit: 'blocks', at: 70 },
  ] as const
  expect(progressAfter({ calendar: [...calendar] }, { height: 58 }).calendar).toEqual({
    next: { name: 'fork', distance: '12 blocks' },
    crossed: ['epoch at height 50'],
  })
})
