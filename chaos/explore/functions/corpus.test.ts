import { expect, test } from 'vitest'
import { type Coverage, NEVER_RAN } from '../../../api/observing/coverage.ts'
import { type Candidate, type WrittenFault, withFaults } from '../candidate.ts'
import { type CoveredRun, nextSource, withRun } from './corpus.ts'

/** Each function has one line, and first ran at this time. */
const coverageOf = (times: Record<string, number>): Coverage => ({
  unseen: [],
  programs: [
    {
      id: 'a',
      name: 'chaind',
      unit: 'function',
      files: [
        {
          path: 'chain.rs',
          package: 'chain',
          lines: Object.keys(times).map((_, line) => line),
          ranAfterMs: Object.values(times),
          functions: Object.entries(times).map(([name, ranAfterMs], line) => ({
            name,
            line,
            ranAfterMs,
            during: [/open|init/.test(name) ? 'start' : 'run'],
            ...(name === 'commit' && { isRegular: true }),
          })),
        },
      ],
    },
  ],
})

const faults: WrittenFault[] = [
  { name: 'pause-1', duration: '5s', pause: {} },
  { name: 'partition-1', stage: 2, duration: '5s', partition: { shape: 'halves' } },
  { name: 'kill-1', stage: 3, duration: '1s', kill: {} },
]
const candidate = { testnet: { spec: {} }, experiment: { spec: { faults } } } as Candidate
const stageStarts = new Map([
  [1, 0],
  [2, 10_000],
  [3, 20_000],
])
const times = { init: 0, commit: 0, redial: 10_500, replay: 21_000, unused: NEVER_RAN }
const runWith = (more: Partial<CoveredRun> = {}): CoveredRun => ({
  candidate,
  values: {},
  coverage: coverageOf(times),
  stageStarts,
  hasFailed: false,
  ...more,
})
const stagesOf = (...given: Parameters<typeof withRun>) =>
  withRun(...given).flatMap(({ stages }) => stages.map(({ faults: [first] }) => first?.name))

test('a run is kept with its regular functions, and with the stages that first called others', () => {
  expect(withRun([], runWith(), undefined)).toMatchObject([
    {
      regular: ['commit'],
      stages: [
        { faults: [{ name: 'partition-1' }], functions: [{ name: 'redial', afterMs: 500 }] },
        { faults: [{ name: 'kill-1' }], functions: [{ name: 'replay', afterMs: 1_000 }] },
      ],
    },
  ])
})

test('a run is kept with the functions that only a start runs, apart from the initializers of Go', () => {
  const coverage = coverageOf({ ...times, init: NEVER_RAN, 'db.init.0': 0, 'db.open': 0, compact: 0 })
  const [run] = withRun([], runWith({ coverage }), undefined)
  expect(run?.starting).toEqual([{ name: 'db.open', during: ['start'] }])
})

test('a run without functions is not kept, and neither is one with failpoints at functions', () => {
  expect(withRun([], runWith({ coverage: coverageOf({ unused: NEVER_RAN }) }), undefined)).toEqual([])
  const held = withFaults(candidate, [
    ...faults,
    { name: 'hold-1', when: { event: 'function', name: 'commit' }, hold: {} },
  ])
  expect(withRun([], runWith({ candidate: held }), undefined)).toEqual([])
})

test('a function that another run called before its faults is not one of a stage', () => {
  const coverage = coverageOf({ ...times, init: 10_100 })
  const [run] = withRun([], runWith({ coverage }), coverageOf({ ...times, redial: NEVER_RAN }))
  expect(run?.stages.flatMap(({ functions }) => functions.map(({ name }) => name))).toEqual(['redial', 'replay'])
})

test('the stage in which a run failed is not repeated', () => {
  expect(stagesOf([], runWith({ hasFailed: true }), undefined)).toEqual(['partition-1'])
})

test('a stage that leaves nodes down is not repeated', () => {
  const lasting = withFaults(candidate, faults.with(2, { name: 'kill-1', stage: 3, kill: {} }))
  expect(stagesOf([], runWith({ candidate: lasting }), undefined)).toEqual(['partition-1'])
})

test('the runs of the corpus take turns, the oldest first', () => {
  const [run] = withRun([], runWith(), undefined)
  const corpus = [1, 0, 0].map(uses => ({ ...run!, uses }))
  expect(nextSource(corpus)).toBe(corpus[1])
})

test('the corpus has a bound', () => {
  let corpus = withRun([], runWith(), undefined)
  for (let count = 0; count < 20; count++) corpus = withRun(corpus, runWith(), undefined)
  expect(corpus).toHaveLength(12)
})
