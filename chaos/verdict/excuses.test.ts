// Each excuse has a row that reaches it, and a row that shows where it ends. README.md lists all excuses with their test files.
// This file has the rows that fit into no table of a single check.

import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { faultOn, grows, hung, lateBy, paused } from '../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  changedAt,
  ends,
  finalizedAt,
  forked,
  idleFault,
  lastWindow,
  type RecordChange,
  reporting,
  restarted,
  silent,
  stoppedBy,
  testnet,
  withEvent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../test/fixtures/chaos/verdict-tables.ts'
import { lacksAt } from '../../test/fixtures/sites.ts'
import type { Interruption } from '../journal/record.ts'

const interrupted =
  (node: string, from: number, to: number, fields: Partial<Interruption> = {}): RecordChange =>
  run => {
    run.interruptions = [...(run.interruptions ?? []), { node, from, to, takes: 'process', reasons: [], ...fields }]
  }
const commandEnded =
  (exitCode: number): RecordChange =>
  run => {
    run.commands = [{ name: 'fault-1', node: 'b', startedAt: 0, endedAt: 1, exitCode, output: '' }]
  }
const step = (exitCode: number) =>
  all(anotherFault({ kind: 'run', command: ['mine'], timeoutMs: 5_000 }, ['b'], 30_000, 32_000), commandEnded(exitCode))
const staysApart = forked(times.gone, Infinity)
const panic = (at: number, text = 'boom') => withEvent('b', { kind: 'alarm', at, name: 'panic', text, lines: [text] })

describe('a node without peers on a late machine', () => {
  const withoutPeersUntil = (to: number) =>
    all(forked(times.gone, 52_000), reporting(times.gone, to, ['d'], { peers: 0 }))
  testFinding('healed', [
    [
      'is blamed if it was alone for longer than the machine was late',
      'no-peers',
      '',
      withoutPeersUntil(52_000),
      lateBy(0.4),
    ],
    ['is not if the machine lost more time', 'late-machine', 'no peers', withoutPeersUntil(48_000), lateBy(0.8)],
  ])
})

describe('a node that the platform has left without data', () => {
  const forks = all(
    interrupted('c', 30_000, 33_000, { takes: 'pod', data: 'lost' }),
    withEvent('c', { at: 50_000, kind: 'finalized', hash: 'other', height: 12 }),
  )
  testFinding('fork', [
    [
      'may build a chain of its own where no votes are needed',
      'interrupted',
      '',
      forks,
      testnet({ finality: 'reported' }),
    ],
    ['may not where they are', 'proof', 'the chain forked', forks],
  ])
})

describe('a node that has lost its data with its pod', () => {
  const lost = all(interrupted('b', 44_000, 47_000, { takes: 'pod', data: 'lost' }), restarted(['b'], 47_000))
  testFinding('crash', [
    ['may fail to start', 'interrupted', 'b crashed', lost, silent(44_000, Infinity, ['b']), ends(['b'], 55_000)],
    ['may not crash once it follows the chain again', 'proof', 'b crashed', lost, ends(['b'], 55_000)],
  ])
  const forks = withEvent('c', { at: 50_000, kind: 'finalized', hash: 'other', height: 12 })
  const wiped = (node: string, at: number) => stoppedBy({ kind: 'kill', wipe: true }, [node], at)
  testFinding('fork', [
    ['explains a fork together with a wiped node', 'interrupted', 'forked', forks, lost, wiped('d', 30_000)],
    ['does not if that wipe came later', 'proof', 'forked', forks, lost, wiped('d', 55_000)],
    ['wipes alone explain none', 'proof', 'forked', forks, wiped('b', 30_000), wiped('d', 30_000)],
  ])
})

describe('an interruption that was noticed late', () => {
  const checkFails: RecordChange = run => {
    run.experiment = { ...run.experiment, checks: [{ name: 'p', command: ['p'], everyMs: 1_000, timeoutMs: 4_000 }] }
    const passes = [19_000, 21_000].map(from => ({ from, to: from + 100 }))
    const misses = [{ from: 29_900, to: 30_000, exitCode: 1, output: '' }]
    run.checks = [{ name: 'p', tries: 40, slowestMs: 100, passes, misses }]
  }
  testFinding('check-p', [
    ['excuses a failure shortly before it', 'interrupted', 'code 1', checkFails, interrupted('b', 38_000, 39_000)],
    ['excuses none long before it', 'promise', 'code 1', checkFails, interrupted('b', 42_000, 43_000)],
    [
      'a change of the testnet is never noticed late',
      'promise',
      'code 1',
      checkFails,
      changedAt(38_000, 'b', 'restarted'),
    ],
  ])
})

describe('a node whose settings a person has changed', () => {
  const forgets = all(restarted(['b'], 55_000), finalizedAt(55_000, 57_000, ['b'], 'm12', 12))
  testFinding('durability', [
    [
      'may come back without its blocks',
      'changed-testnet',
      'b came back',
      forgets,
      changedAt(54_900, 'b', 'reconfigured'),
    ],
    ['excuses no other node', 'proof', 'b came back', forgets, changedAt(54_900, 'c', 'reconfigured')],
  ])
})

describe('an interruption that began after the last sample', () =>
  testFinding('healed', [
    [
      'excuses nothing that the samples show',
      'promise',
      'had not healed',
      staysApart,
      interrupted('b', times.done + 1_000, 99_000),
    ],
  ]))

describe('a process that the platform has stopped', () =>
  testFinding('crash', [
    ['may end badly meanwhile', 'passed', '', interrupted('b', 46_000, 48_000), ends(['b'], 47_000)],
    ['may not afterwards', 'proof', 'b crashed', interrupted('b', 46_000, 48_000), ends(['b'], 55_000)],
  ]))

describe('a command of the user', () => {
  const maintenance = stoppedBy({ kind: 'restart', maintenance: { timeoutMs: 1 } }, ['b'], 30_000)
  testFinding('healed', [
    [
      'that failed in a stopped node excuses it',
      'failed-command',
      'had failed in b',
      staysApart,
      maintenance,
      commandEnded(1),
    ],
    ['that succeeded there does not', 'promise', '', staysApart, maintenance, commandEnded(0)],
    ['that failed beside the nodes does not', 'promise', '', staysApart, step(1)],
  ])
})

describe('on attached nodes', () => {
  const inContainers = testnet({ lacks: lacksAt('attachedContainer') })
  const byCommands = testnet({ lacks: lacksAt('url') })
  const notLifted = lastWindow({ failures: [{ node: 'b', message: 'is still cut off', isAtEnd: true }] })
  const leaked: RecordChange = ({ windows: [cut] }) => {
    for (const link of cut?.counters.flatMap(({ links }) => links) ?? []) link.leakedBytes = 1_000
  }
  const staysApartLong = all(grows({ end: 90_000 }), staysApart)
  const killed = all(
    grows({ makerOf: () => 'a' }),
    faultOn({ kind: 'kill' }, ['b']),
    hung(times.injected, 41_000, ['b']),
  )
  const neverBack = silent(41_000, Infinity, ['b'])
  const frozen = all(grows({ makerOf: () => 'a' }), paused(['b']))
  const backAndGone = all(restarted(['b'], 40_500), silent(41_400, Infinity, ['b']))
  testFinding('healed', [
    ['a step may have cut them', 'failed-command', 'the step fault-1 may have', inContainers, staysApart, step(0)],
    ['it excuses no node that Trellis has started', 'promise', '', staysApart, step(0)],
    ['a fault that went wrong may have', 'failed-command', 'went wrong on b', staysApartLong, inContainers, notLifted],
    ['it excuses none that Trellis has started either', 'promise', '', staysApartLong, notLifted],
    ['so may one that did not do its work', 'failed-command', 'did not do what', inContainers, staysApart, leaked],
    ['one that only lacks counters excuses nothing', 'promise', '', inContainers, staysApart, idleFault],
    ['the command `start` may not have worked', 'failed-command', '`start` may not', killed, byCommands, neverBack],
    ['one answer shows that it has', 'promise', '', killed, byCommands, backAndGone],
    [
      'the command `resume` may not have worked',
      'failed-command',
      '`resume` may not',
      frozen,
      byCommands,
      hung(times.injected, Infinity, ['b']),
    ],
    ['an answer after the pause shows that it has', 'promise', '', frozen, byCommands, hung(40_700, Infinity, ['b'])],
    ['a block that has crossed the cut shows that `heal` has', 'promise', '', byCommands, forked(45_000, Infinity)],
  ])
})

describe('a restart for a failpoint in a shutdown, whose fault has then not begun', () => {
  const restartedBy =
    (askedBy: 'trellis' | 'user'): RecordChange =>
    run => {
      const when = { event: 'disk', during: 'stop', nodes: { names: ['b'] }, delayMs: 0 } as const
      const fault = { name: 'late', atMs: 0, durationMs: 1_000, when, select: { names: ['b'] } }
      run.experiment = { ...run.experiment, faults: [...run.experiment.faults, { ...fault, action: { kind: 'kill' } }] }
      run.starts = [{ fault: 'late', failure: 'the node wrote nothing' }]
      run.exits = [{ node: 'b', at: 44_000, askedBy, code: 0, reason: 'ended with exit code 0' }]
      restarted(['b'], 44_100)(run)
    }
  testFinding('healed', [
    [
      'excuses the recovery of its node',
      'interrupted',
      'for the failpoint of late',
      forked(times.gone, 53_000),
      restartedBy('trellis'),
    ],
    [
      'excuses no split that outlasts that recovery',
      'promise',
      '',
      all(grows({ end: 90_000 }), forked(60_000, Infinity)),
      restartedBy('trellis'),
    ],
    ['excuses nothing if Trellis has not asked for it', 'promise', '', forked(times.gone, 53_000), restartedBy('user')],
  ])
})

describe('a kill that has ended only the wrapper of a client', () => {
  const outOfReach =
    (node: string): RecordChange =>
    run =>
      void run.usage.push({ at: 10_000, node, memoryBytes: 0, cpuMs: 0, diskBytes: 0, isOutOfReach: true })
  const cannotStart = all(
    stoppedBy({ kind: 'kill' }, ['b'], 30_000),
    silent(30_000, Infinity, ['b']),
    ends(['b'], 31_000),
  )
  testFinding('crash', [
    ['excuses a start that fails', 'no-effect', 'only the wrapper of b', cannotStart, outOfReach('b')],
    ['excuses no other node', 'proof', 'b crashed', cannotStart, outOfReach('c')],
  ])
})

describe('a thread that was held', () => {
  const heldUntil = (to: number) =>
    all(
      withEvent('c', { kind: 'failpoint', at: 44_000, id: 'x', where: 'Save', height: 33, threadUntil: 99_000 }),
      withEvent('c', { kind: 'released', at: to, id: 'x' }),
      silent(44_500, 55_000, ['c']),
    )
  testFinding('responsive', [
    ['for seconds gives its node time to recover', 'passed', '', heldUntil(46_000)],
    ['for a moment does not', 'promise', 'c hung', heldUntil(44_100)],
  ])
})

describe('a fault that takes one process from a node', () => {
  const withoutApp = anotherFault({ kind: 'kill', process: { does: 'kill', name: 'app' } }, ['b'], 30_000, 35_000)
  testFinding('alarms', [
    ['excuses a panic meanwhile', 'passed', 'had taken a process', withoutApp, panic(32_000)],
    ['excuses no later one', 'proof', 'boom', withoutApp, panic(50_000)],
  ])
})

describe('damage to the files of a node', () => {
  const disk = { kind: 'disk', full: false, delayMs: 0, errors: 0 } as const
  const damagedAt = (at: number) =>
    all(stoppedBy({ ...disk, damage: { file: '*', how: 'flip', at: 0.5 } }, ['b'], at), restarted(['b'], at + 100))
  const failsReads: RecordChange = run => {
    const read = (node: string, start: number) => ({ kind: 'read', node, start, end: start, key: 'k' }) as const
    const errors = [45_000, 50_000, 55_000].map(start => ({ ...read('b', start), outcome: 'unknown' }) as const)
    run.operations = [{ ...read('b', 5_000), outcome: 'ok', value: 'v' }, ...errors]
  }
  testFinding('reads', [
    ['excuses its errors from then on', 'untested', '', grows(), failsReads, damagedAt(25_000)],
    ['excuses no earlier ones', 'promise', 'b failed every read', grows(), failsReads, damagedAt(60_000)],
  ])
  testFinding('alarms', [
    ['excuses a panic after it', 'passed', 'does not count', damagedAt(25_000), panic(25_500)],
    ['excuses no earlier one', 'proof', 'boom', damagedAt(25_000), panic(22_000)],
  ])
  const goesBack = finalizedAt(55_000, 57_000, ['b'], 'm12', 12)
  testFinding('fork', [
    ['excuses a final block that it gives up later', 'passed', '', goesBack, damagedAt(25_000)],
    ['excuses none that it gave up before', 'proof', 'b went back', goesBack, damagedAt(58_000)],
  ])
})

describe('an interruption after the heal', () => {
  const isSlow = all(
    grows({ gapAfter: at => (at > 39_000 ? 2_000 : 1_000), end: 100_000 }),
    testnet({ blocks: 'turns' }),
  )
  testFinding('pace', [
    ['excuses a low block rate if it is long enough', 'interrupted', '', isSlow, interrupted('b', 50_000, 95_000)],
    ['does not if it is short', 'comparison', '', isSlow, interrupted('b', 98_000, 99_000)],
  ])
})

test('README.md names only test files that exist, and has each source of `listExcuses`', () => {
  const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8')
  const table = read('README.md').split('## Excuses')[1] ?? ''
  const files = [...table.matchAll(/`([^`]+\.test\.ts)`/g)].map(([, file = '']) => file)
  expect(files).toContain('excuses.test.ts')
  expect(files.filter(file => !existsSync(new URL(file, import.meta.url)))).toEqual([])
  const [list = ''] = /^const listExcuses[\s\S]*?^\]\)/m.exec(read('excuses.ts')) ?? []
  const sources = [...list.matchAll(/\.\.\.(\w+)\(/g)].map(([, name]) => `\`${name}\``)
  expect(sources.length).toBeGreaterThan(0)
  expect(sources.filter(name => !table.includes(name))).toEqual([])
})
