// Upgrades, and processes that end by themselves.

import { expect, test } from 'vitest'
import { describeExit } from '../../api/node-exit.ts'
import {
  action,
  all,
  finding,
  judgeWith,
  type RecordChange,
  samplesOf,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { type NodeExit, parseRunRecord } from '../record.ts'

const HALT = 19
const HALTED_AT = 19_600
const SWAPPED_AT = 21_000
const BACK_AT = 22_000
const END = 1e9

interface Upgrade {
  readonly targets?: string[]
  readonly height?: number
  /** The process that the swap ended. */
  readonly pid?: number | null
  readonly until?: number
}

/** Replaces the partition of the healthy run by an upgrade. The chain is that of node a, and is at height 19 from 19.5 s on. */
const upgrade =
  ({ targets = names, height = HALT, pid = null, until }: Upgrade = {}): RecordChange =>
  run => {
    const durationMs = until === undefined ? null : until - SWAPPED_AT
    const fault = { name: 'swap', atMs: 0, when: { height, delayMs: 0 }, durationMs, select: { names: targets } }
    run.experiment = {
      ...run.experiment,
      faults: [{ ...fault, action: { kind: 'replace', command: 'new' } }],
      heal: { ...run.experiment.heal, withinMs: 30_000 },
    }
    Object.assign(run.windows[0]!, {
      fault: 'swap',
      targets,
      plannedEnd: until ?? 100_000,
      injectedAt: SWAPPED_AT,
      liftedAt: until ?? null,
      endedAt: until ?? null,
      hits: targets.map(node => ({ node, at: SWAPPED_AT, until: until ?? null, pid })),
    })
    for (const { round, status } of run.samples) {
      const { head, recent, finalized } = run.samples[round * names.length]!.status!
      Object.assign(status!, { head, recent, finalized })
    }
    silent(HALTED_AT, BACK_AT, targets)(run)
    samplesOf(BACK_AT, END, targets, status => Object.assign(status, { pid: 999, startedAt: SWAPPED_AT + 100 }))(run)
  }
const ends =
  (nodes: string[], at: number, code: NodeExit['code'], words = 'bye'): RecordChange =>
  run => {
    const reason = `ended with exit code ${code}: ${words}`
    run.exits = [...(run.exits ?? []), ...nodes.map(node => ({ node, at, code, reason }))]
  }
const halts = ends(names, HALTED_AT, 0)
const givesUp = (nodes: string[], words: string): RecordChange =>
  samplesOf(19_000, HALTED_AT, nodes, status => Object.assign(status, { problem: `consensus failure: ${words}` }))

test.each<[string, RecordChange]>([
  ['ends with code 0', all(upgrade(), halts)],
  ['then refuses to start again', all(upgrade(), halts, ends(names, 20_300, 1))],
  ['panics and names the upgrade', all(upgrade(), ends(names, HALTED_AT, 2, 'UPGRADE "v2" NEEDED at height: 19'))],
  ['ends before a sample shows its last block', all(upgrade({ height: HALT + 1 }), halts)],
  [
    'answers once more from a new process',
    all(upgrade({ pid: 500 }), halts, run => {
      const [last, again] = [19_500, 20_500].map(time => run.samples.find(({ at }) => at === time)!)
      again!.status = { ...last!.status!, pid: 500, startedAt: 20_000 }
    }),
  ],
])('an old release that %s has halted as planned', (_, change) => {
  expect(finding('effect', change)).toMatchObject({ passed: true })
  expect(finding('baseline', change).value).not.toContain('unexpectedly')
})

test('a client that says at the end that it does not work keeps the run from passing', () => {
  const broken = samplesOf(0, END, ['b', 'c'], status => Object.assign(status, { problem: 'consensus failure' }))
  expect(finding('end', broken)).toMatchObject({
    passed: null,
    value: expect.stringContaining('b, c: "consensus failure"'),
  })
})

test.each([
  [HALT, false],
  [HALT - 1, true],
])('an old release that ends unseen, and starts again with block %i, has crashed: %s', (height, hasCrashed) => {
  const again = samplesOf(19_500, HALTED_AT, ['b'], status => {
    const head = { ...status.head, height }
    Object.assign(status, { pid: 500, startedAt: 19_000, startedWith: { head, finalized: status.finalized } })
  })
  const change = all(upgrade({ pid: 500 }), ends(['b'], 17_500, 0), ends(['a', 'c', 'd'], HALTED_AT, 0), again)
  expect(finding('baseline', change).value.includes('unexpectedly')).toBe(hasCrashed)
})

test('a halt that leaves the process running is no crash', () => {
  const change = all(upgrade({ pid: 101 }), givesUp(names, 'UPGRADE "v2" NEEDED at height: 19'))
  expect(finding('baseline', change).value).not.toContain('consensus failure')
})

test('an upgrade says where the chain stopped and went on', () => {
  expect(finding('effect', all(upgrade(), halts)).value).toContain('the chain stopped at height 19 and went on at 20')
})

test.each<[string, string, RecordChange]>([
  [
    'a crash at the halt height',
    'a ended with exit code 2: panic: no block 19',
    all(upgrade(), ends(['a'], HALTED_AT, 2, 'panic: no block 19'), ends(['b', 'c', 'd'], HALTED_AT, 0)),
  ],
  [
    'a consensus failure that the swap ends',
    'b reported "consensus failure: nil pointer"',
    all(upgrade(), halts, givesUp(['b'], 'nil pointer')),
  ],
  [
    'a crash before the halt',
    'at 00:00:10 UTC, before the faults, b ended with exit code 1',
    all(upgrade(), ends(['b'], 10_000, 1), halts),
  ],
  [
    'a clean end long before the halt height',
    'b ended with exit code 0',
    all(upgrade(), ends(['b'], 15_000, 0), silent(15_000, BACK_AT, ['b']), ends(['a', 'c', 'd'], HALTED_AT, 0)),
  ],
  ['a halt of all far below the height', 'a ended with exit code 0', all(upgrade({ height: 30 }), halts)],
  ['a halt of all a little below the height', 'a ended with exit code 0', all(upgrade({ height: 24 }), halts)],
  ['a halt above the height', 'a ended with exit code 0', all(upgrade({ height: 12 }), halts)],
  [
    'a halt of one node below the height',
    'b ended with exit code 0',
    all(upgrade({ targets: ['b'], height: 22 }), ends(['b'], HALTED_AT, 0)),
  ],
  [
    'a release that does not start',
    '200 ms after swap started the other build, b ended with exit code 1: old schema',
    all(upgrade({ targets: ['b'], pid: 101 }), silent(SWAPPED_AT, END, ['b']), ends(['b'], 21_200, 1, 'old schema')),
  ],
  [
    'a release that does not start, although the old one comes back',
    'b ended with exit code 1: old schema',
    all(
      upgrade({ targets: ['b'], pid: 101, until: 30_000 }),
      silent(SWAPPED_AT, 31_000, ['b']),
      ends(['b'], 21_200, 1, 'old schema'),
    ),
  ],
  [
    'a release that never answers',
    'b silent for 40.5 s',
    all(upgrade({ targets: ['b'], pid: 101 }), silent(SWAPPED_AT, END, ['b'])),
  ],
  [
    'a new release that ends with code 0',
    'c ended with exit code 0',
    all(upgrade(), halts, ends(['c'], SWAPPED_AT + 200, 0)),
  ],
  [
    'a crash that no sample shows',
    '1 node ended unexpectedly: at 00:00:41 UTC, 1.0 s after the last fault, d ended with exit code 2: panic: reorg',
    ends(['d'], times.gone + 1_000, 2, 'panic: reorg'),
  ],
  [
    'a node that gives an error instead of its status',
    'd reports "block 7 has another parent"',
    all(silent(45_000, END, ['d']), run => {
      run.statusErrors = [{ node: 'd', at: 45_000, message: 'block 7 has another parent' }]
    }),
  ],
])('%s fails the run: %s', (_, words, change) => {
  expect(judgeWith(change)).toMatchObject({ result: 'failed', reason: expect.stringContaining(words) })
})

test.each<[string, string, RecordChange]>([
  ['a missing process without a recorded end', 'a had no running process', upgrade()],
  [
    'a build that has no time to answer',
    'the other build never answered',
    all(upgrade({ targets: ['b'], pid: 101, until: 23_500 }), silent(SWAPPED_AT, 24_000, ['b'])),
  ],
  [
    'a kill of a node that has crashed',
    'b ended with exit code 1',
    all(action('kill', ['b']), ends(['b'], 19_000, 1), run => {
      run.windows[0]!.hits = [{ node: 'b', at: times.injected, until: times.gone, pid: null }]
    }),
  ],
])('%s leaves the run inconclusive: %s', (_, words, change) => {
  expect(judgeWith(change)).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining(words) })
})

test('an error from before the last answer of a node is not quoted', () => {
  const { reason } = judgeWith(
    all(silent(45_000, END, ['d']), run => {
      run.statusErrors = [{ node: 'd', at: 2_000, message: 'no answer yet' }]
    }),
  )
  expect(reason).not.toContain('no answer yet')
})

test('a record is read with and without ends of processes', () => {
  const run = healthyRun()
  expect(parseRunRecord(JSON.stringify(run)).exits).toBeUndefined()
  halts(run)
  expect(parseRunRecord(JSON.stringify(run)).exits).toEqual(run.exits)
})

const shutsDown =
  (node: string, code: number | null, sent: NodeExit['sent'], output: string): RecordChange =>
  run => {
    const end = describeExit({
      at: SWAPPED_AT - 10,
      code,
      signal: code === null ? 'SIGKILL' : null,
      sent,
      tookMs: 900,
      output,
    })
    run.exits = [...(run.exits ?? []), { node, askedBy: 'experiment', ...end }]
  }

test('a clean shutdown passes, and the verdict lists it', () => {
  expect(judgeWith(all(upgrade({ pid: 101 }), shutsDown('a', 143, ['SIGTERM'], 'bye')))).toMatchObject({
    result: 'passed',
    processes: ['00:00:20.990 UTC a got SIGTERM, and 900 ms later ended with exit code 143 (asked by the experiment)'],
  })
})

test('shutdowns that panic or have to be killed fail the run, which names both nodes', () => {
  const panics = shutsDown('a', 2, ['SIGTERM'], 'panic: store is closed')
  const { result, reason } = judgeWith(
    all(upgrade({ pid: 101 }), panics, shutsDown('b', null, ['SIGTERM', 'SIGKILL'], '')),
  )
  expect(result).toBe('failed')
  expect(reason).toMatch(
    /2 nodes failed to shut down: .*a got SIGTERM.*panic: store is closed.*b still ran 900 ms after SIGTERM.*cleanExitCodes/,
  )
})
