import { expect, test } from 'vitest'
import { type Coverage, NEVER_RAN } from '../../../api/observing/coverage.ts'
import { type Candidate, type WrittenFault, withFaults } from '../candidate.ts'
import { type CoveredRun, mostPromisingFirst, withRun } from './corpus.ts'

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

test('a run is kept with its regular functions, and with the stages that reached new code', () => {
  expect(withRun([], runWith(), undefined)).toMatchObject([
    {
      newLines: 4,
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

test('code that an earlier run has reached makes no stage worth keeping, and no run', () => {
  expect(stagesOf([], runWith(), coverageOf({ ...times, replay: NEVER_RAN }))).toEqual(['kill-1'])
  expect(withRun([], runWith(), coverageOf(times))).toEqual([])
})

test('a setting that reaches new code before any fault keeps its run', () => {
  expect(withRun([], runWith(), coverageOf({ ...times, init: NEVER_RAN }))).toMatchObject([{ newLines: 1, stages: [] }])
})

test('a function that another run called before its faults is not one of a stage', () => {
  const coverage = coverageOf({ ...times, init: 10_100 })
  const [run] = withRun([], runWith({ coverage }), coverageOf({ ...times, redial: NEVER_RAN }))
  expect(run?.stages.flatMap(({ functions }) => functions.map(({ name }) => name))).toEqual(['redial'])
})

test('the stage in which a run failed is not repeated', () => {
  expect(stagesOf([], runWith({ hasFailed: true }), undefined)).toEqual(['partition-1'])
})

test('a stage that leaves nodes down is not repeated', () => {
  const lasting = withFaults(candidate, faults.with(2, { name: 'kill-1', stage: 3, kill: {} }))
  expect(stagesOf([], runWith({ candidate: lasting }), undefined)).toEqual(['partition-1'])
})

test('a run that reached little comes before one that reached much and was used', () => {
  const [run] = withRun([], runWith(), undefined)
  const corpus = [
    { ...run!, newLines: 10_000, uses: 1 },
    { ...run!, newLines: 30 },
    { ...run!, newLines: 500 },
  ]
  expect(mostPromisingFirst(corpus).map(({ newLines }) => newLines)).toEqual([500, 10_000, 30])
})

test('the corpus has a bound', () => {
  let corpus = withRun([], runWith(), undefined)
  for (let count = 0; count < 20; count++) corpus = withRun(corpus, runWith(), undefined)
  expect(corpus).toHaveLength(12)
})
