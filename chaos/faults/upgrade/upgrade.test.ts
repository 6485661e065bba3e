import { describe, expect, test } from 'vitest'
import {
  all,
  anotherFault,
  ends,
  heal,
  lastWindow,
  limited,
  type RecordChange,
  reorgsUpTo,
  reporting,
  restarted,
  silent,
  testnet,
  withEvent,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { summaryLines } from '../../report/terminal/summary.ts'
import { judge } from '../../verdict/judge.ts'
import type { UpgradeAction } from './action.ts'

const HEIGHT = 21
const HALTED_AT = 21_000
const SWAPPED_AT = 23_000
const NEEDED = `UPGRADE "v2" NEEDED at height: ${HEIGHT}`
const three = ['a', 'b', 'c']

/** Takes the partition out of the healthy run, so that all nodes have the chain of a. Its head is at 20 from 20.5 s to 22 s. */
const uncut = all(reorgsUpTo(undefined), heal({ withinMs: 20_000 }), withoutEvents('reorg'), run => {
  run.experiment = { ...run.experiment, faults: [] }
  for (const { round, status } of run.samples) {
    const { head, recent, finalized, state } = run.samples[round * names.length]!.status!
    Object.assign(status!, { head, recent, finalized, state, peers: 3 })
  }
})

/** Adds an upgrade that acts on its targets at a time. */
function upgrade(
  targets: string[],
  at = SWAPPED_AT,
  fields: Partial<UpgradeAction> = { command: 'new' },
): RecordChange {
  const hits = targets.map(node => ({ node, at, until: null, pid: 100 + names.indexOf(node) }))
  return all(
    anotherFault({ kind: 'upgrade', height: HEIGHT, ...fields }, targets, at),
    lastWindow({ hits, counters: [] }),
    run => {
      run.windows = run.windows.filter(({ fault }) => fault !== 'cut')
    },
    ...((fields.command ?? fields.release) ? [restarted(targets, at + 100)] : []),
  )
}

/** The nodes stay at the block before the upgrade, and report why. */
const halted = (nodes: string[], to = SWAPPED_AT, problem = NEEDED): RecordChange =>
  all(
    run => {
      const { head, recent, finalized, state } = run.samples.find(({ at }) => at === 20_500)!.status!
      reporting(HALTED_AT, to, nodes, { head, recent, finalized, state, problem })(run)
    },
    ...nodes.map(node => withEvent(node, { kind: 'alarm', at: HALTED_AT, name: 'panic', text: problem, lines: [] })),
  )

describe('all nodes are upgraded', () => {
  const done = all(uncut, halted(names), upgrade(names))
  const planned =
    (...heights: number[]): RecordChange =>
    run => {
      run.starts = [{ fault: run.windows[0]!.fault, upgrade: { height: HEIGHT, plan: 'v2' } }]
      run.windows[0]!.applied = heights.map((height, index) => ({ node: names[index]!, height }))
    }
  testFinding('effect', [
    ['each has halted', 'passed', /^a, b, c, d halted at height 21, and went on with new within 3\.5 s$/, done],
    ['none has', 'no-effect', 'no node had halted', uncut, upgrade(names)],
    ['one has not', 'no-effect', 'd had not halted', uncut, halted(three), upgrade(names)],
    ['they name another height', 'no-effect', 'no node', uncut, halted(names, SWAPPED_AT, 'halt at 7'), upgrade(names)],
    ['the plan is applied', 'passed', 'with the plan v2 applied', done, planned(21, 21, 21, 21)],
    ['it passed in its own block', 'passed', 'with the plan v2 applied', done, planned(22, 22, 22, 22)],
    ['one names a later block', 'no-effect', 'was not applied on d', done, planned(21, 21, 21, 23)],
    ['one has skipped it', 'no-effect', 'the plan v2 was not applied on d', done, planned(21, 21, 21, 0)],
    ['one does not say', 'no-effect', 'd did not say whether', done, planned(21, 21, 21)],
  ])
  const failsToStop = (at: number): RecordChange =>
    all(ends(['b'], at), run => void Object.assign(run.exits!.at(-1)!, { askedBy: 'experiment', sent: ['SIGTERM'] }))
  testFinding('crash', [
    ['the next release ends', 'proof', /^b crashed/, done, ends(['b'], SWAPPED_AT + 200, 0)],
    ['the next one fails to stop', 'proof', /^b failed to shut down/, done, failsToStop(35_000)],
  ])
})

describe('the verdict on a change of release', () => {
  const SAME = '; both releases are the same program'
  const UNKNOWN = '; nothing shows that the releases differ'

  /** The lists have what all nodes show before the upgrade, and after it. */
  function verdictWith(versions: readonly string[], digests: readonly string[], fields?: Partial<UpgradeAction>) {
    const run = healthyRun()
    all(uncut, halted(names), upgrade(names, SWAPPED_AT, fields ?? { release: 'next' }))(run)
    for (const { at, status } of run.samples) if (status) status.version = versions[at > SWAPPED_AT ? 1 : 0]
    const script = { image: '/chain.js', digest: 'script', users: names }
    const programs = digests.map((digest, index) => ({ image: `/v${index + 1}`, digest, users: names }))
    const images = programs[0] && { imagesBefore: [script, programs[0]], images: [script, ...programs] }
    return judge({ ...run, ...images })
  }

  test.each<[string, string[], string[], string, string]>([
    ['two versions', ['1.0', '2.0'], ['x', 'y'], 'the version 1.0, and then 2.0', ''],
    ['two versions behind one program', ['1.0', '2.0'], ['x', 'x'], 'the version 1.0, and then 2.0', ''],
    ['two builds of one version', ['1.0', '1.0'], ['x', 'y'], 'only the version 1.0, but the programs', ''],
    ['two builds without a version', [], ['x', 'y'], 'no version, but the programs', ''],
    ['a copy of the program', ['1.0', '1.0'], ['x', 'x'], 'only the version 1.0, and both releases are the', SAME],
    ['the same without a version', [], ['x', 'x'], 'no version, and both releases are the same', SAME],
    ['programs that cannot be read', [], ['unreadable', 'unreadable'], 'no version', UNKNOWN],
    ['one version of unknown programs', ['1.0', '1.0'], [], 'only the version 1.0', UNKNOWN],
  ])('passes with %s, and says so', (_, versions, digests, reported, caveat) => {
    const verdict = verdictWith(versions, digests)
    expect(verdict.result, verdict.reason).toBe('passed')
    expect(verdict.reason).toBe(verdictWith([], [], { command: 'new' }).reason + caveat)
    const row = summaryLines(verdict, { color: false, width: 200 }).find(line => line.startsWith('Releases'))
    expect(row).toContain(`a, b, c, d reported ${reported}`)
  })
})

describe('one node is late', () => {
  const late = all(uncut, halted(three), halted(['d'], 42_000), upgrade(three), upgrade(['d'], 42_000))
  testResult([
    ['it waits, and catches up', 'passed', '', late],
    ['its old release ends again and again', 'passed', '', late, ends(['d'], 25_000), silent(25_000, 42_000, ['d'])],
    ['it does not lag meanwhile', 'passed', '', late, limited({ figure: 'lag', atMost: 2 })],
    [
      'it never answers after its swap',
      'failed',
      'd',
      late,
      heal({ withinMs: 5_000 }),
      silent(42_000, Infinity, ['d']),
    ],
    ['another node hangs meanwhile', 'failed', 'b hung', late, silent(30_000, 40_000, ['b'])],
  ])
})

describe('a node that was last seen in the middle of its sync ends cleanly', () => {
  const syncing = reporting(10_000, HALTED_AT, ['d'], { head: { hash: 'm5', height: 5 }, recent: ['m5'] })
  const ended = all(uncut, halted(three), syncing, ends(['d'], HALTED_AT, 0))
  const isAway = silent(HALTED_AT, Infinity, ['d'])
  const startsAt = (height: number): RecordChange => {
    const head = { hash: height > 20 ? `l${height}` : `m${height}`, height }
    const startedWith = { head, finalized: { hash: 'm0', height: 0 } }
    return all(silent(HALTED_AT, SWAPPED_AT + 100, ['d']), reporting(SWAPPED_AT, Infinity, ['d'], { startedWith }))
  }
  testFinding('crash', [
    ['its next release has yet to answer', 'passed', '', ended, upgrade(names), isAway],
    ['that starts at the height of the halt', 'passed', '', ended, upgrade(names), startsAt(HEIGHT)],
    ['that starts far below it', 'proof', /^d crashed/, ended, upgrade(names), startsAt(9)],
    ['no upgrade is to start it again', 'proof', /^d crashed/, ended, upgrade(three), isAway],
  ])
})

describe('an upgraded node is wiped', () => {
  const wiped = (fields: object): RecordChange =>
    all(
      anotherFault({ kind: 'kill', wipe: true, ...fields }, ['d'], 30_000),
      run => void Object.assign(run.experiment.faults.at(-1) ?? {}, { name: 'lost' }),
      lastWindow({ fault: 'lost', hits: [{ node: 'd', at: 30_000, until: 32_000, pid: 103 }], counters: [] }),
      silent(30_000, 36_000, ['d']),
    )
  const upgraded = all(uncut, halted(names), upgrade(names))
  const haltsAgain = withEvent('d', { kind: 'alarm', at: 34_000, name: 'panic', text: NEEDED, lines: [] })
  const previous = wiped({ release: 'previous' })
  testFinding('alarms', [
    ['the previous release halts again', 'passed', '', upgraded, previous, upgrade(['d'], 35_000), haltsAgain],
    ['the next one may not', 'proof', 'd logged a panic', upgraded, wiped({}), haltsAgain],
    [
      'nor after its second upgrade',
      'proof',
      'd logged a panic',
      upgraded,
      previous,
      upgrade(['d'], 33_000),
      haltsAgain,
    ],
  ])
})

describe('a node is not selected', () => {
  const without = all(uncut, halted(three), upgrade(three))
  testResult([
    ['it stays halted', 'passed', '; d halted at height 21 and got no upgrade', without, halted(['d'], Infinity)],
    ['it has ended', 'passed', 'd halted at', without, ends(['d'], HALTED_AT, 0), silent(HALTED_AT, Infinity, ['d'])],
    ['it fails in other words', 'failed', 'd logged a panic', without, halted(['d'], Infinity, 'wrong app hash at 21')],
    ['it ends there, and goes on', 'failed', 'd crashed', without, ends(['d'], HALTED_AT, 0), restarted(['d'], 22_000)],
    [
      'the others lack the quorum',
      'failed',
      /^the chain halted at height 20 while just 2 of 4 .*; c, d halted at height 21 and got no upgrade$/,
      all(uncut, testnet({ finality: 'instant' }), halted(['a', 'b']), halted(['c', 'd'], Infinity)),
      run => {
        const { head, recent, finalized, state } = run.samples.find(({ at }) => at === 20_500)!.status!
        reporting(HALTED_AT, Infinity, names, { head, recent, finalized, state })(run)
      },
      upgrade(['a', 'b']),
    ],
  ])
})

describe('nodes restart by themselves', () => {
  const away = (backWithinMs: number, overAt: number) =>
    all(uncut, halted(names, 22_000), silent(22_000, 32_000, names), upgrade(names, overAt, { backWithinMs }))
  testResult([
    ['they are back in time', 'passed', '', away(20_000, 32_000)],
    [
      'their processes end meanwhile',
      'passed',
      '',
      away(20_000, 32_000),
      ends(names, 22_000),
      restarted(names, 31_000),
    ],
    ['one ends afterwards', 'failed', 'b crashed', away(20_000, 32_000), ends(['b'], 35_000)],
  ])
  testFinding('responsive', [
    [
      'one is not',
      'promise',
      /^d halted at height 21, and was not back for 29\.0 s.*backWithin` allows 20/,
      away(20_000, 41_000),
      silent(32_000, 50_000, ['d']),
    ],
    [
      'a fault has paused that one meanwhile',
      'passed',
      '',
      away(20_000, 41_000),
      silent(32_000, 50_000, ['d']),
      anotherFault({ kind: 'pause' }, ['d'], 35_000, 49_000),
      run => void Object.assign(run.experiment.faults.at(-1) ?? {}, { name: 'nap' }),
      lastWindow({ fault: 'nap', hits: [{ node: 'd', at: 35_000, until: 49_000 }] }),
    ],
  ])
  testFinding('effect', [['they went on', 'passed', 'and went on without a swap within 11', away(20_000, 32_000)]])
})
