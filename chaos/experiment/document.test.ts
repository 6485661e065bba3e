import { describe, expect, test } from 'vitest'
import { InputError } from '../../api/parsing/errors.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { runsOf, testnetOfRun, violationsInRuns } from './document.ts'
import { resolveExperiment } from './resolve.ts'
import { parseResources } from './resources.ts'
import type { ChaosExperiment } from './schema.ts'

const document = (matrix: string, more = ''): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: sizes }
spec:
  testnet: quick
  variations:
${matrix
  .trim()
  .split('\n')
  .map(line => `    ${line.trim()}`)
  .join('\n')}
  faults:
    - { name: far, duration: 20s, select: { groups: [miner] }, latency: { delay: 500ms } }
    - { name: gone, at: 1s, duration: 5s, kill: {} }
${more}`

const experiment = (matrix: string, more?: string): ChaosExperiment =>
  parseResources(document(matrix, more), 'f.yaml')[0]!.value as ChaosExperiment

const testnet = parseResources(
  `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: quick }
spec:
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: load, role: load }
`,
  't.yaml',
)[0]!.value as Testnet

/** Place, message and fix of everything that is wrong. */
function problemsOf(text: string): string[] {
  try {
    parseResources(text, 'f.yaml')
  } catch (error) {
    if (error instanceof InputError)
      return error.problems.map(({ line, path, message, fix }) => `${line}: ${path}: ${message}; ${fix}`)
    throw error
  }
  return []
}

test('a bound may be a multiple of the figure before the faults', () => {
  const limits = '  limits: [{ figure: transactionsPerBlock, during: faults, atLeast: 0.8x, atMost: 20 }]'
  const [run] = runsOf(experiment('limits.transactionsPerBlock.atMost: [1.5x]', limits))
  expect(resolveExperiment(run!.experiment).limits).toEqual([
    { figure: 'transactionsPerBlock', during: 'faults', atLeastTimes: 0.8, atMostTimes: 1.5 },
  ])
})

test('the bounds of a limit are read in the unit of its figure', () => {
  const limits = `  limits:
    - { figure: cpu, during: faults, atMost: 150% }
    - { figure: transactionRate, during: far, atLeast: '0.5', atMost: 20 }
    - { figure: longestPause, during: recovery, atMost: 1m }
    - { figure: memory, during: faults, atMost: 1GiB }`
  expect(resolveExperiment(experiment('seed: [a]', limits)).limits).toMatchObject([
    { atMost: 1.5 },
    { atLeast: 0.5, atMost: 20 },
    { atMost: 60_000 },
    { atMost: 2 ** 30 },
  ])
})

describe('the runs of a matrix', () => {
  test('address a limit by its name, or by its figure if only one has that', () => {
    const limits = (name: string) => `  limits:
    - { figure: lag, during: faults, atMost: 1 }
    - { figure: lag, during: recovery, atMost: 1${name} }`
    const matrix = 'limits.lag.atMost: [3]'
    const [run] = runsOf(experiment(`${matrix}\nlimits.late.atMost: [4]`, limits(', name: late')))
    expect(run!.experiment.spec.limits).toMatchObject([{ atMost: 3 }, { atMost: 4 }])
    expect(problemsOf(document(matrix, limits('')))).toEqual([expect.stringContaining('several items named `lag`')])
    expect(problemsOf(document(matrix.replace('3', '3s'), limits(', name: late')))).toEqual([
      expect.stringContaining('spec.variations.limits.lag.atMost[0]: limits.lag.atMost: expected a number'),
    ])
  })

  test('are all combinations, the last path changing fastest, each as it would be written by hand', () => {
    const runs = runsOf(
      experiment(`faults.far.select.percent: [20%, 34%]
        faults.gone.kill.wipe: ["true", "false"]
        heal.lostBlocks: [3]`),
    )
    expect(
      runs.map(({ experiment: { metadata, spec } }) => [
        metadata.name,
        spec.faults[0]!.select,
        spec.faults[1]!.kill!.wipe,
        spec.heal.lostBlocks,
      ]),
    ).toEqual([
      ['sizes-1', { groups: ['miner'], percent: '20%' }, true, 3],
      ['sizes-2', { groups: ['miner'], percent: '20%' }, false, 3],
      ['sizes-3', { groups: ['miner'], percent: '34%' }, true, 3],
      ['sizes-4', { groups: ['miner'], percent: '34%' }, false, 3],
    ])
    expect(runs.every(({ experiment: { spec } }) => spec.variations === undefined)).toBe(true)
  })

  test('select the same nodes, unless the matrix varies the seed', () => {
    const seeds = (...given: Parameters<typeof experiment>): unknown[] =>
      runsOf(experiment(...given)).map(run => run.experiment.spec.seed)
    expect(seeds('faults.far.duration: [10s, 20s]')).toEqual(['sizes', 'sizes'])
    expect(seeds('faults.far.duration: [10s, 20s]', '  seed: s\n')).toEqual(['s', 's'])
    expect(seeds('seed: [a, b]')).toEqual(['a', 'b'])
  })

  test('add fields that the experiment does not have', () => {
    const [run] = runsOf(experiment('faults.gone.select.count: [2]'))
    expect(run!.experiment.spec.faults[1]!.select).toEqual({ count: 2 })
  })

  test('an experiment without a matrix is its own only run', () => {
    const only = experiment('seed: [a]')
    const { variations: _, ...spec } = only.spec
    expect(runsOf({ ...only, spec })).toEqual([{ assignments: [], experiment: { ...only, spec } }])
  })
})

test.each<[string, string, string, string?]>([
  [
    'an impossible value, once for all runs that have it',
    'faults.far.select.percent: [20%, 120%]\nfaults.far.duration: [10s, 20s]',
    '7: spec.variations.faults.far.select.percent[1]: faults.far.select.percent: "120%" must be at most 100%; write for example `30%`',
  ],
  [
    'a value that another field does not allow',
    'faults.far.duration: [10s, 60s]',
    '7: spec.variations.faults.far.duration[1]: faults.far.duration: the fault ends 60s after the start, but the run allows 30s; end it within 30s or raise spec.duration',
    '  duration: 30s\n',
  ],
  [
    'a field that two values together make wrong, with them',
    'duration: [10s, 30s]',
    '9: spec.faults[0].duration: the fault ends 20s after the start, but the run allows 10s (with duration 10s); end it within 10s or raise spec.duration',
  ],
  [
    'what is wrong in every run, without the values',
    'heal.samples: [2, 3]',
    '9: spec.faults[0].duration: the fault ends 20s after the start, but the run allows 10s; end it within 10s or raise spec.duration',
    '  duration: 10s\n',
  ],
  [
    'an unknown fault',
    'faults.fra.duration: [10s]',
    '7: spec.variations.faults.fra.duration: `spec.faults` has no item named `fra`; did you mean `far`?',
  ],
  [
    'an unknown field',
    'faults.far.select.percnt: [10%]',
    '7: spec.variations.faults.far.select.percnt: `spec.faults[0].select` has no field `percnt`; did you mean `percent`?',
  ],
  [
    'a field that holds more than a value',
    'faults.far.latency: [1s]',
    '7: spec.variations.faults.far.latency: `faults.far.latency` holds fields, and only single values can vary; name one of them: delay, jitter, correlation, reordering',
  ],
  [
    'a list',
    'faults.far.select.groups: [miner]',
    '7: spec.variations.faults.far.select.groups: `faults.far.select.groups` holds a list, and only single values can vary; vary another field',
  ],
  [
    'what is of the whole series',
    'testnet: [quick]',
    '7: spec.variations.testnet: `testnet` cannot vary between runs; vary a field of the faults, of `limits` or of `heal`, or of the Testnet, as `testnet.network.stack`',
  ],
  [
    'too many runs',
    'heal.samples: [2, 3, 4, 5, 6, 7, 8, 9, 10]\nsteadyState.samples: [2, 3, 4, 5, 6, 7, 8, 9]',
    '6: spec.variations: makes 72 runs, more than 64; remove values, or split it into two experiments',
  ],
])('a matrix with %s is refused', (_name, matrix, problem, more) => {
  expect(problemsOf(document(matrix, more))).toEqual([problem])
})

describe('fields of the testnet', () => {
  const stacks = experiment('testnet.network.stack: [gossipsub, casper]')

  test('give each run its own testnet and do not change the experiment', () => {
    const runs = runsOf(stacks)
    const made = runs.map(run => testnetOfRun(testnet, run))
    expect(made).toMatchObject([
      { value: { spec: { network: { stack: 'gossipsub' } } } },
      { value: { spec: { network: { stack: 'casper' } } } },
    ])
    expect(runs[0]?.experiment.spec).toEqual(runs[1]?.experiment.spec)
    expect(testnetOfRun(testnet, { assignments: [] })).toEqual({ value: testnet })
  })

  test('can be keys of a map, such as a variable of the client', () => {
    const withClient = parseResources(
      `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: quick }
spec:
  chain: { protocol: cometbft }
  groups: [{ name: miner, role: validator, count: 4, client: { env: { KEPT: a } } }]
`,
      't.yaml',
    )[0]!.value as Testnet
    const runs = runsOf(experiment('testnet.groups.miner.client.env.GOGC: [50, "off"]'))
    expect(runs.map(run => testnetOfRun(withClient, run))).toMatchObject([
      { value: { spec: { groups: [{ client: { env: { KEPT: 'a', GOGC: '50' } } }] } } },
      { value: { spec: { groups: [{ client: { env: { KEPT: 'a', GOGC: 'off' } } }] } } },
    ])
  })

  test.each([
    [
      'testnet.groups.miner.client.env: [a]',
      {
        path: ['spec', 'variations', 'testnet.groups.miner.client.env'],
        atKey: true,
        message: '`groups.miner.client.env` holds a map, and only single values can vary',
        fix: 'name one of its keys, as in `groups.miner.client.env.KEY`',
      },
    ],
    [
      'testnet.groups.miner.count: [3, 0]',
      {
        path: ['spec', 'variations', 'testnet.groups.miner.count', 1],
        message: 'testnet.groups.miner.count: 0 is below the minimum, 1',
        fix: 'write a number of at least 1',
      },
    ],
    [
      'testnet.groups.mner.count: [3]',
      {
        path: ['spec', 'variations', 'testnet.groups.mner.count'],
        atKey: true,
        message: '`spec.groups` has no item named `mner`',
        fix: 'did you mean `miner`?',
      },
    ],
    [
      'testnet.network.topology.shape: [random]',
      {
        path: ['spec', 'variations', 'testnet.network.topology.shape', 0],
        message: 'spec.network.topology.degree of the testnet: is missing (with testnet.network.topology.shape random)',
        fix: 'add for example `degree: 4`',
      },
    ],
  ])('%s is refused at its place in the matrix', (matrix, violation) => {
    const varied = experiment(matrix)
    const violations = violationsInRuns(varied, run => {
      const made = testnetOfRun(testnet, run)
      return 'violations' in made ? made.violations : []
    })
    expect(violations).toEqual([violation])
  })
})

test.each([
  ['  during: { finality: stalls }', 'during'],
  ['  heal: { finality: stalls }', 'finality'],
  ['    - { name: last, kill: {}, duration: 1s, times: 3 }', 'times'],
  ['    - { name: last, kill: { unsynced: lost }, duration: 1s }', 'unsynced'],
])('an unknown field is refused, and not ignored: %s', (line, field) =>
  expect(problemsOf(document('seed: [a]', line))).toEqual([expect.stringContaining(`has no field \`${field}\``)]),
)
