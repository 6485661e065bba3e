import { describe, expect, test } from 'vitest'
import { describeExit } from '../../../api/observing/node-exit.ts'
import { keepHead } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  action,
  all,
  anotherFault,
  ends,
  heal,
  judgeWith,
  lastWindow,
  lateTimers,
  type RecordChange,
  reporting,
  restarted,
  runWith,
  silent,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { compile } from '../../faults/compile.ts'
import { haltsOf } from '../../history/nodes/halts.ts'
import { MAX_ERRORS_OF_NODE, type NodeExit } from '../../journal/record.ts'

const HALT = 19
const HALTED_AT = 19_600
const SWAPPED_AT = 21_000
const BACK_AT = 22_000

/**
 * Replaces the partition of the healthy run by an upgrade. The chain is that of node a, and is at height 19 from 19.5 s on.
 * `pid`: the process that the swap ended.
 */
const upgrade = ({ targets = names, height = HALT, pid = null as number | null, until = null as number | null } = {}) =>
  all(
    run => {
      const when = { height, delayMs: 0 }
      const durationMs = until && until - SWAPPED_AT
      const replace = { kind: 'replace', command: 'new' } as const
      const faults = [{ name: 'swap', atMs: 0, when, durationMs, select: { names: targets }, action: replace }]
      run.experiment = { ...run.experiment, faults }
      for (const { round, status } of run.samples) {
        const { head, recent, finalized } = run.samples[round * names.length]!.status!
        Object.assign(status!, { head, recent, finalized })
      }
    },
    heal({ withinMs: 30_000 }),
    lastWindow({ fault: 'swap', targets, plannedEnd: until ?? 100_000, injectedAt: SWAPPED_AT }),
    lastWindow({ liftedAt: until, endedAt: until, hits: targets.map(node => ({ node, at: SWAPPED_AT, until, pid })) }),
    silent(HALTED_AT, BACK_AT, targets),
    restarted(targets, SWAPPED_AT + 100),
  )
const halts = (nodes = names) => ends(nodes, HALTED_AT, 0)
const givesUp = (nodes: string[], text: string, at = 19_000) =>
  all(...nodes.map(node => withEvent(node, { kind: 'alarm', at, name: 'panic', text, lines: [text] })))

describe('upgrades', () => {
  const needed = 'UPGRADE "v2" NEEDED at height: 19'
  const answersAgain: RecordChange = ({ samples }) => {
    const [last, again] = [19_500, 20_500].map(time => samples.find(({ at }) => at === time)!)
    again!.status = { ...last!.status!, pid: 500, startedAt: 20_000 }
  }
  /** The old release of b ends unseen, and starts again with this block. */
  const startsWith = (height: number) =>
    all(
      upgrade({ pid: 500 }),
      ends(['b'], 17_400, 0),
      halts(['a', 'c', 'd']),
      reporting(19_500, HALTED_AT, ['b'], ({ head, finalized }) => ({
        pid: 500,
        startedAt: 19_000,
        startedWith: { head: { ...head, height }, finalized },
      })),
    )
  test.each([
    [names, true],
    [['a', 'c', 'd'], false],
  ])('a node that ends before its first answer waits for an upgrade of %j: %s', (targets, waits) => {
    const record = runWith(upgrade({ targets }), halts(), silent(0, Infinity, ['b']))
    const halted = haltsOf(record, compile(record.experiment, record.testnet.nodes))
    expect(halted.some(({ node }) => node === 'b')).toBe(waits)
  })

  const ofB = (until: number | null = null) => upgrade({ targets: ['b'], pid: 101, until })
  const away = (to = Infinity) => silent(SWAPPED_AT, to, ['b'])
  const oldSchema = ends(['b'], 21_200, 1, 'old schema')
  const earlyEnd = all(ends(['b'], 15_000, 0), silent(15_000, BACK_AT, ['b']), halts(['a', 'c', 'd']))
  testFinding('crash', [
    ['an old release ends with code 0', 'passed', '', upgrade(), halts()],
    ['it then refuses to start again', 'passed', '', upgrade(), halts(), ends(names, 20_300)],
    ['it panics and names the upgrade', 'passed', '', upgrade(), ends(names, HALTED_AT, 2, needed)],
    ['it ends before a sample shows its last block', 'passed', '', upgrade({ height: HALT + 1 }), halts()],
    ['it answers once more from a new process', 'passed', '', upgrade({ pid: 500 }), halts(), answersAgain],
    ['it ends unseen, and starts again with the last block', 'passed', '', startsWith(HALT)],
    ['it starts again without the last two blocks', 'proof', 'b crashed', startsWith(HALT - 2)],
    [
      'a crash at the halt height',
      'proof',
      /^a .*no block 19;/,
      upgrade(),
      ends(['a'], HALTED_AT, 2, 'no block 19'),
      halts(['b', 'c', 'd']),
    ],
    ['a crash before the halt', 'proof', 'b crashed before the faults: ', upgrade(), ends(['b'], 10_000), halts()],
    ['a clean end long before the halt', 'proof', /^b crashed.*exit code 0/, upgrade(), earlyEnd],
    ['a halt of all far below the height', 'proof', 'a crashed', upgrade({ height: 30 }), halts()],
    ['a halt of all a little below the height', 'proof', 'a crashed', upgrade({ height: 24 }), halts()],
    ['a halt above the height', 'proof', 'a crashed', upgrade({ height: 12 }), halts()],
    [
      'a halt of one node below the height',
      'proof',
      'b crashed',
      upgrade({ targets: ['b'], height: 22 }),
      halts(['b']),
    ],
    [
      'a release that does not start',
      'proof',
      /200 ms after swap started the other build.*old schema/,
      ofB(),
      away(),
      oldSchema,
    ],
    ['the same, although the old one comes back', 'proof', 'old schema', ofB(30_000), away(31_000), oldSchema],
    ['a new release ends with code 0', 'proof', /^c crashed/, upgrade(), halts(), ends(['c'], SWAPPED_AT + 200, 0)],
  ])
  testFinding('alarms', [
    ['a release halts, and its process runs on', 'passed', 'halted', upgrade({ pid: 101 }), givesUp(names, needed)],
    ['the new release says the same', 'proof', 'b logged', upgrade({ pid: 101 }), givesUp(['b'], needed, 30_000)],
    ['a consensus failure that the swap ends', 'proof', /^b .*: nil/, upgrade(), halts(), givesUp(['b'], 'nil')],
  ])
  testFinding('effect', [
    ['a planned halt', 'passed', 'a, b, c, d halted at height 19, and went on with new', upgrade(), halts()],
    ['a swap without a halt', 'passed', /: no node had halted$/, upgrade({ pid: 101 })],
    ['a halt of some', 'passed', '; c, d had not halted', upgrade({ pid: 101 }), halts(['a', 'b'])],
    ['one before a sample shows the last block', 'passed', '', upgrade({ height: HALT + 1 }), halts()],
  ])
  testResult([
    ['a release never answers', 'failed', 'b gave no answer', ofB(), away()],
    ['a process is missing without a recorded end', 'inconclusive', 'a had no running process', upgrade()],
    ['a build has no time to answer', 'inconclusive', 'the other build never answered', ofB(23_500), away(24_000)],
  ])
})

describe('shutdowns', () => {
  const shutsDown =
    (node: string, code: number | null, sent: NodeExit['sent'], output = ''): RecordChange =>
    run => {
      const end = describeExit({
        at: 20_990,
        code,
        signal: code === null ? 'SIGKILL' : null,
        sent,
        tookMs: 900,
        output,
      })
      run.exits = [...(run.exits ?? []), { node, askedBy: 'experiment', ...end }]
    }
  const panics = shutsDown('a', 2, ['SIGTERM'], 'panic: closed')
  const hangs = shutsDown('b', null, ['SIGTERM', 'SIGKILL'])
  const hint = '==9==HINT: LeakSanitizer does not work under ptrace (strace, gdb, etc)'
  const traced = shutsDown('a', 1, ['SIGTERM'], hint)
  testFinding('crash', [
    ['a leak check that the tracer has prevented', 'interrupted', 'detect_leaks=0', traced],
    ['a crash after that', 'proof', 'a crashed', traced, ends(['a'], 30_000)],
    ['a hang with that hint', 'promise', 'still ran', shutsDown('a', null, ['SIGTERM', 'SIGKILL'], hint)],
    ['a kill', 'passed', '', shutsDown('a', null, ['SIGKILL'])],
    ['a panic', 'proof', /^a failed to shut down .*panic: closed.*cleanExitCodes/, panics],
    ['a panic on a late machine', 'proof', 'a failed to shut down', panics, lateTimers(0, Infinity)],
    ['a shutdown that has to be killed', 'promise', 'still ran 900 ms after SIGTERM', hangs],
    ['the same while the machine is late', 'late-machine', 'still ran', hangs, lateTimers(19_000, 22_000)],
    ['the same after it was late', 'promise', 'still ran', hangs, lateTimers(0, 15_000)],
    ['a crash after it', 'proof', /b crashed.*2 times in all/, hangs, lateTimers(19_000, 22_000), ends(['b'], 30_000)],
    ['both', 'proof', /a failed to shut down.*b failed to shut down/, panics, hangs],
  ])
  testFinding('alarms', [
    [
      'a panic before that leak check',
      'proof',
      'closed',
      shutsDown('a', 1, ['SIGTERM'], `panic: closed\n${hint}`),
      givesUp(['a'], 'panic: closed', 20_900),
    ],
  ])
  test('a clean one passes, and the verdict lists it', () => {
    expect(judgeWith(upgrade({ pid: 101 }), shutsDown('a', 143, ['SIGTERM'], 'bye'))).toMatchObject({
      result: 'passed',
      processes: [
        '00:00:20.990 UTC a got SIGTERM, and 900 ms later ended with exit code 143 (asked by the experiment)',
      ],
    })
  })
})

describe('a fault explains one new process of its target', () => {
  const starts = (...times: number[]) =>
    all(...times.map(startedAt => reporting(startedAt + 500, Infinity, ['c'], { pid: startedAt, startedAt })))
  const restart = (at: number, node = 'c') => anotherFault({ kind: 'restart' }, [node], at, at + 1_000)
  const swap = anotherFault({ kind: 'replace', command: 'other' }, ['c'], 25_000, 30_000)
  const namesOldProcess: RecordChange = ({ windows, samples }) => {
    const { pid } = samples.find(({ node }) => node === 'c')!.status!
    windows.at(-1)!.hits = [{ node: 'c', at: 25_000, until: 26_000, pid }]
  }
  const crash = /^c crashed: process \d+ was replaced/
  testFinding('crash', [
    ['but no second one', 'proof', crash, restart(25_000), starts(25_100, 35_000)],
    ['but none of another node', 'proof', crash, restart(25_000, 'd'), starts(25_100)],
    ['but none that started before it', 'proof', crash, restart(25_000), starts(24_400)],
    [
      'unless the supervisor names the process before it',
      'passed',
      '',
      restart(25_000),
      starts(23_000),
      namesOldProcess,
    ],
    ['also one that seems to start just before it', 'passed', '', restart(25_000), starts(24_500)],
    ['unless it is a pause', 'proof', crash, anotherFault({ kind: 'pause' }, ['c'], 25_000, 26_000), starts(26_000)],
    ['so two faults explain two', 'passed', '', restart(30_000), restart(25_000), starts(25_100, 30_100)],
    [
      'but no later one in place of an unseen one',
      'proof',
      crash,
      restart(25_000),
      restart(30_000),
      starts(30_100, 35_000),
    ],
    ['or two, if it swaps the build and swaps it back', 'passed', '', swap, starts(25_100, 30_100)],
    [
      'a new start under the same id is a crash',
      'proof',
      crash,
      reporting(35_000, Infinity, ['c'], { startedAt: 35_000 }),
    ],
  ])
})

const mute = silent(45_000, Infinity, ['d'])
const reports =
  (at: number, message = 'no parent'): RecordChange =>
  run =>
    void Object.assign(run, { statusErrors: [...(run.statusErrors ?? []), { node: 'd', at, message }] })
const limits = (at: number): RecordChange => reports(at, 'it answered HTTP 429')
const limitsOften = all(...Array.from({ length: MAX_ERRORS_OF_NODE }, (_, index) => limits(58_000 + index)))
const hungEarlier = silent(42_000, 55_000, ['d'])
const killsNothing = all(
  action('kill', ['b']),
  lastWindow({ hits: [{ node: 'b', at: times.injected, until: times.gone, pid: null }] }),
)

testResult([
  [
    'a crash that no sample shows',
    'failed',
    'd crashed 1.0 s after the last fault: it ended with exit code 2: panic',
    ends(['d'], 41_150, 2, 'panic'),
  ],
  ['a crash before a kill that then finds no process', 'failed', 'b crashed', killsNothing, ends(['b'], 19_000)],
  ['a client survives the crash of its consensus', 'failed', 'b logged a panic', givesUp(['b'], 'nil', 30_000)],
  [
    'clients say at the end that they do not work',
    'inconclusive',
    'b, c: "syncing"',
    reporting(0, Infinity, ['b', 'c'], { problem: 'syncing' }),
  ],
])

testFinding('responsive', [
  ['the error of a silent node is quoted', 'promise', 'd reports "no parent"', mute, reports(45_000)],
  ['a rate limit is no hang', 'interrupted', 'lift that limit', mute, limits(55_000)],
  ['it excuses no other node', 'promise', 'c hung', silent(45_000, Infinity, ['c']), limits(55_000)],
  ['a rate limit may follow another error', 'interrupted', 'lift that limit', mute, reports(45_200), limits(46_000)],
  ['nor an earlier hang', 'promise', 'd hung', hungEarlier, reports(46_000), limits(58_000)],
  ['nor one before its first error', 'promise', 'd hung', hungEarlier, limits(58_000)],
  ['unless older errors were dropped', 'interrupted', 'lift that limit', hungEarlier, limitsOften],
  ['nor a later hang', 'promise', 'd hung', mute, limits(12_000)],
  ['one from before its last answer is not', 'promise', /^(?!.*no parent)/, mute, reports(2_000)],
])

const staysMute = all(
  action('kill', ['d']),
  lastWindow({ targets: ['d'], sides: [], hits: [{ node: 'd', at: times.injected, until: times.gone, pid: 4 }] }),
  silent(times.injected + 100, Infinity, ['d']),
)

const staysBehind = all(
  action('pause', ['d']),
  lastWindow({ targets: ['d'], sides: [], hits: [{ node: 'd', at: times.injected, until: times.gone, pid: 4 }] }),
  silent(times.injected, times.gone, ['d']),
  keepHead(20_000, Infinity, ['d']),
)

testFinding('healed', [
  ['a node that only reports errors after its kill', 'promise', 'd gave no answer', staysMute, reports(42_000)],
  ['unless it only limits the rate of requests', 'interrupted', 'lift that limit', staysMute, limits(42_000)],
  [
    'but not if the kill ended that',
    'promise',
    'd gave no answer',
    staysMute,
    limits(times.injected - 50),
    silent(times.injected - 100, Infinity, ['d']),
  ],
  [
    'one refusal after a pause does not excuse a stuck node',
    'promise',
    'd only at',
    staysBehind,
    limits(times.gone + 50),
  ],
])

testFinding('crash', [
  [
    'a pass names the node that ended with a full disk',
    'passed',
    'b ended only when a fault or an interruption explained it',
    anotherFault({ kind: 'disk', full: true, delayMs: 0, errors: 0 }, ['b'], 25_000, 30_000),
    ends(['b'], 27_000),
  ],
])
