import { describe, expect, test } from 'vitest'
import { type FindingCause, type FindingId, findingIds } from '../../api/results/verdict.ts'
import {
  aborted,
  all,
  changedAt,
  counters,
  ends,
  endsAt,
  finalizedAt,
  forked,
  historyWith,
  idleFault,
  judgeWith,
  lastWindow,
  lateTimers,
  type RecordChange,
  reorgOf,
  reorgsUpTo,
  reporting,
  restarted,
  stoppedBy,
  testnet,
  withEvent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { executing, sending, stranded } from '../../test/fixtures/chaos/transaction-changes.ts'
import { testResult } from '../../test/fixtures/chaos/verdict-tables.ts'
import { lacksAt } from '../../test/fixtures/sites.ts'
import { changeAt } from '../history/nodes/interruptions.ts'
import { judge, openFindings } from './judge.ts'

const conflict = withEvent('b', { at: 50_000, kind: 'finalized', hash: 'other', height: 12 })
const crash = ends(['d'], 30_000, 2, 'panic')
const changed = changedAt(55_000, 'b', 'restarted')
const damagedOperation = sending('x', { follows: 1 as never })

test('a run that healed passes with all findings that apply', () => {
  const verdict = judgeWith()
  expect(verdict.findings.map(({ id, passed }) => [id, passed])).toEqual(
    findingIds
      .filter(id => !['attack', 'alarms', 'results', 'answers', 'reads', 'lookups'].includes(id))
      .map(id => [id, true]),
  )
  expect(verdict).toMatchObject({ result: 'passed', fidelity: 'userspace', experiment: 'halves', testnet: 'quick' })
  expect([verdict.reason, verdict.cause]).toEqual([
    'all nodes were on one chain 850 ms after the last fault',
    undefined,
  ])
  expect(verdict.targets).toEqual([{ fault: 'cut', nodes: names, sides: healthyRun().windows[0]!.sides }])
})

test('the verdict has the seed and hash of a simulated run', () => {
  const fields = { simulation: { seed: 's', hash: 'h' } }
  expect(judge({ ...healthyRun(), ...fields })).toMatchObject(fields)
})

test('samples need not repeat the blocks of a head that is unchanged', () => {
  const compact: RecordChange = ({ samples }) => {
    for (const [index, { status }] of samples.entries())
      if (status && status.head.hash === samples[index - names.length]?.status?.head.hash) delete status.recent
  }
  expect(judgeWith(compact)).toEqual(judgeWith())
})

describe.each<[FindingId, FindingCause, RecordChange]>([
  ['fork', 'proof', conflict],
  ['state', 'proof', reporting(45_500, 46_500, ['b'], ({ state }) => ({ state: { ...state!, root: 'other' } }))],
  ['durability', 'proof', all(restarted(['b'], 55_000), finalizedAt(55_000, 56_000, ['b'], 'm12', 12))],
  ['history', 'proof', run => void run.history[0]!.blocks.splice(2, 1)],
  ['transactions', 'proof', executing('tx0', 'm42')],
  ['crash', 'proof', crash],
  ['limits', 'promise', reorgsUpTo(0)],
])('a failure of %s', (finding, kind, change) => {
  test.each<[string, RecordChange]>([
    ['nothing else', all()],
    ['late timers', lateTimers(0, Infinity)],
    ['an idle fault', idleFault],
    ['a cut that held nothing', counters({ heldBytes: 0 })],
    ['an abort', aborted],
  ])('stands beside %s', (_, doubt) =>
    expect(judgeWith(change, doubt)).toMatchObject({ result: 'failed', cause: { finding, kind } }),
  )
})

test.each<[string, FindingId, FindingCause, ...RecordChange[]]>([
  ['an idle fault', 'effect', 'no-effect', idleFault],
  ['an abort before the heal', 'conditions', 'aborted', aborted, endsAt(40_600)],
  [
    'an abort while a lost transaction may come back',
    'conditions',
    'aborted',
    aborted,
    stranded('nowhere'),
    endsAt(45_000),
  ],
  [
    'a wipe by hand',
    'conditions',
    'changed-testnet',
    run => void Object.assign(run, { interruptions: [{ ...changeAt(55_000, 'b', 'restarted'), data: 'lost' }] }),
    restarted(['b'], 55_000),
    finalizedAt(55_000, 57_000, ['b'], 'm12', 12),
  ],
  ['an unclear transaction', 'transactions', 'missing-data', sending(undefined)],
  ['a check that throws', 'transactions', 'internal-error', damagedOperation],
])('%s makes the run inconclusive', (_, finding, kind, ...changes) =>
  expect(judgeWith(...changes)).toMatchObject({ result: 'inconclusive', cause: { finding, kind } }),
)

const drops = (peer: string, at: number, fields: object = { penalty: 'ban' }) =>
  withEvent('a', {
    kind: 'peer',
    change: 'disconnected',
    direction: 'inbound',
    name: '',
    peer,
    reason: 'flood',
    at,
    ...fields,
  })

testResult([
  ['a check that throws hides no failure', 'failed', /^d crashed/, damagedOperation, crash],
  ['a change of the testnet explains no fork', 'failed', 'the chain forked', conflict, changed],
  ['proof comes first in the reason', 'failed', /^d crashed[^;]*: panic$/, reorgsUpTo(0), stranded('nowhere'), crash],
  ['the earlier of two proofs comes first', 'failed', /^d crashed/, conflict, crash],
  ['late timers alone decide nothing', 'passed', 'on one chain', lateTimers(0, Infinity)],
  ['a node bans an honest peer', 'failed', /^a banned the honest peer b .*: flood$/, drops('id-b', times.merged)],
  ['it bans a peer that is no node of the testnet', 'passed', '', drops('attacker', times.merged)],
  ['it banned an honest peer before the run', 'passed', '', drops('id-b', times.steady - 1)],
  ['it drops an honest peer without a ban', 'passed', '', drops('id-b', times.merged, {})],
])

const apart = forked(times.gone, Infinity)

test.each<[string, FindingId[], ...RecordChange[]]>([
  ['the network is healthy', []],
  ['it has time left to heal', ['healed'], apart, endsAt(45_000)],
  ['a node crashes in that time', [], apart, endsAt(45_000), crash],
  ['the chain forks in that time', [], apart, endsAt(45_000), conflict],
  ['a limit is broken in that time', ['healed'], apart, endsAt(45_000), reorgsUpTo(0), reorgOf('a', { at: 42_000 })],
  ['its time to heal is over', [], apart],
  ['a transaction waits', ['transactions'], stranded('pool')],
  ['a transaction waits, and a limit is broken', [], stranded('pool'), reorgsUpTo(0)],
  ['a reading has failed', ['history'], run => void Object.assign(run.history[0]!, { problem: 'busy' })],
  [
    'a node may have pruned between two requests',
    ['history'],
    testnet({ prunes: true }),
    run => void run.history[0]!.blocks.splice(2, 1),
  ],
  ['a fault had no effect', [], idleFault],
  [
    'a kill of all nodes could not be lifted',
    [],
    testnet({ lacks: lacksAt('attachedPod') }),
    stoppedBy({ kind: 'kill' }, [...names], 30_000, 5_000, { until: null }),
    lastWindow({ failures: [{ node: 'a', message: 'could not be lifted: its agent has died', isAtEnd: true }] }),
  ],
])('when %s, the open findings are %j', (_, open, ...changes) =>
  expect(openFindings(historyWith(...changes))).toEqual(open),
)

describe('attached nodes', () => {
  const inContainers = testnet({ lacks: lacksAt('attachedContainer') })
  const byCommands = testnet({ lacks: lacksAt('url') })
  const staysCut: RecordChange = run => {
    const side = ['b', 'd']
    const last = run.samples.findLast(({ node, at }) => node === 'b' && at < times.lifted)!.status!
    reporting(times.lifted, Infinity, side, ({ pid }) => ({ ...last, pid }))(run)
    run.events = run.events.filter(
      ({ node, event }) => event.at < times.lifted || (!side.includes(node) && event.at !== times.merged),
    )
  }

  test.each<[string, string, string, ...RecordChange[]]>([
    ['stay apart after the kernel has healed the cut', 'failed', '', inContainers, staysCut],
    ['stay apart after the command `heal`', 'inconclusive', '`heal` may not have worked', byCommands, staysCut],
    ['also fork', 'failed', 'height 12', byCommands, staysCut, conflict],
    ['come back without an exit', 'inconclusive', 'went away', inContainers, restarted(['d'], 55_000)],
  ])('that %s are %s', (_, result, text, ...changes) => {
    expect(judgeWith(...changes)).toMatchObject({ result, reason: expect.stringContaining(text) })
  })
})

test('a run without faults speaks of none', () => {
  const withoutFaults: RecordChange = run => {
    run.experiment = { ...run.experiment, faults: [] }
    run.windows = []
  }
  const texts = judgeWith(withoutFaults, crash).findings.flatMap(({ value, limit, evidence }) => [
    value,
    limit,
    ...evidence,
  ])
  expect(texts.join('\n')).toMatch(/d crashed [\d.]+ s into the run/)
  expect(texts.filter(text => /(last|first|the) fault/.test(text))).toEqual([])
})

test('the verdict names the accounts that the workload has spent from', () => {
  const paid: RecordChange = run => {
    run.workload = { rate: 5, queries: [], skipped: 0, unchecked: 0, lookups: { due: 0, made: 0 }, payers: ['0xf39f'] }
  }
  expect([judgeWith().payers, judgeWith(paid).payers]).toEqual([undefined, ['0xf39f, for the workload']])
})
