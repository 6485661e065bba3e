import { describe, expect, test } from 'vitest'
import {
  all,
  counters,
  finding,
  judgeWith,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
  withoutBlocks,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names } from '../../test/fixtures/chaos/recorded-runs.ts'
import { MAX_RUN_BYTES, parseRunRecord } from '../record.ts'
import { judge } from './judge.ts'

test('a run that healed passes with all findings measured', () => {
  const verdict = judgeWith()
  expect(verdict.findings.map(({ id, passed, value }) => [id, passed, value])).toEqual(
    verdict.findings.map(({ id, value }) => [id, true, value]),
  )
  expect(verdict).toMatchObject({ result: 'passed', fidelity: 'userspace', experiment: 'halves', testnet: 'quick' })
  expect(verdict.reason).toBe(`one head on all nodes ${finding('one-head').value}`)
  expect(verdict.targets).toEqual([{ fault: 'cut', nodes: names, sides: healthyRun().windows[0]!.sides }])
})

test('the verdict on a simulated run has its seed and hash', () => {
  const simulation = { seed: 's', hash: 'h' }
  expect(judge({ ...healthyRun(), simulation }).simulation).toEqual(simulation)
})

test('a recorded run judged from its file gives the same verdict', () => {
  expect(judge(parseRunRecord(JSON.stringify(healthyRun())))).toEqual(judgeWith())
})

test.each([
  ['not JSON', '{', 'not JSON'],
  ['another version', JSON.stringify({ ...healthyRun(), version: 2 }), 'version'],
  ['no samples', JSON.stringify({ ...healthyRun(), samples: 3 }), 'samples'],
  [
    'a broken event',
    JSON.stringify({ ...healthyRun(), events: [{ node: 'a', event: { at: 1, kind: 'block' } }] }),
    'events.0.event',
  ],
  ['a broken experiment', JSON.stringify({ ...healthyRun(), experiment: {} }), 'experiment'],
])('refuses a run file: %s', (_, text, expected) => expect(() => parseRunRecord(text)).toThrow(expected))

const { experiment: recorded } = healthyRun()
const withFault = (fields: object) => ({ faults: [{ ...recorded.faults[0], ...fields }] })

test.each([
  { during: { finality: 'stalls' } },
  { heal: { ...recorded.heal, maxReorgDepth: 0 } },
  { heal: { ...recorded.heal, phase: { lag: { atMost: 1 } } } },
  withFault({ during: { lag: { atMost: 1 } } }),
  withFault({ whenHeight: 5 }),
  withFault({ action: { kind: 'kill', loss: { kind: 'powerLoss' } } }),
  withFault({ action: { kind: 'partition', shape: 'groups', twins: { togetherMs: 0 } } }),
  withFault({ action: { kind: 'partition', shape: 'isolate', reorg: { depth: 2 } } }),
])('refuses a run file with former fields that the judge would ignore: %j', fields => {
  const text = JSON.stringify({ ...healthyRun(), experiment: { ...recorded, ...fields } })
  expect(() => parseRunRecord(text)).toThrow('judge it with the version of Trellis that recorded it')
})

test('reads a run file with a loss of packets', () => {
  const experiment = { ...recorded, ...withFault({ action: { kind: 'loss', loss: 0.1 } }) }
  expect(parseRunRecord(JSON.stringify({ ...healthyRun(), experiment })).experiment).toEqual(experiment)
})

test('a message that is too long is cut, and the run can still be judged', () => {
  const long = 'full-100, '.repeat(1_000)
  const { notes, aborted } = parseRunRecord(JSON.stringify({ ...healthyRun(), notes: [long], aborted: long }))
  expect([...notes, aborted]).toEqual(Array(2).fill(`${long.slice(0, 4_095)}…`))
})

test('refuses a run file that is too large before reading it', () => {
  expect(() => parseRunRecord({ length: MAX_RUN_BYTES + 1 } as string)).toThrow('more than')
})

describe('the result', () => {
  const overloaded = samplesOf(0, Infinity, names, status => {
    status.lagMs = 4_000
  })
  const goesBack = samplesOf(55_000, 57_000, ['b'], status => {
    status.finalized = { hash: 'm12', height: 12 }
  })
  const changed: RecordChange = run => run.changes.push({ at: 55_000, node: 'b', change: 'restarted' })
  test.each<[string, string, string, RecordChange]>([
    ['one failed finding', 'failed', 'Reorg depth: 5 blocks', reorgsUpTo(0)],
    [
      'failed findings of a fault without effect',
      'inconclusive',
      'no proof',
      all(reorgsUpTo(0), counters({ heldBytes: 0 })),
    ],
    [
      'conflicting finality, regardless of other findings',
      'failed',
      '1 conflict',
      all(counters({ heldBytes: 0 }), run =>
        run.events.push({ node: 'b', event: { at: 50_000, kind: 'finalized', hash: 'other', height: 12 } }),
      ),
    ],
    [
      'aborted',
      'inconclusive',
      'aborted: interrupted',
      run => {
        run.aborted = 'interrupted'
      },
    ],
    [
      'no steady state',
      'inconclusive',
      'no steady state to start from: 2 head groups',
      run => {
        run.steady = false
        run.windows = []
        run.notes = ['2 head groups']
      },
    ],
    ['a needed finding not measured', 'inconclusive', 'Blocks delivered: events are missing', withoutBlocks('d')],
    ['a failed finding under overload', 'inconclusive', 'overloaded', all(reorgsUpTo(0), overloaded)],
    ['overload alone', 'passed', 'the machine was overloaded, so times may be too long', overloaded],
    ['a changed testnet', 'inconclusive', 'testnet changed', changed],
    ['a change from outside may have deleted final blocks', 'inconclusive', 'testnet changed', all(goesBack, changed)],
  ])('%s', (_, result, reason, change) =>
    expect(judgeWith(change)).toMatchObject({ result, reason: expect.stringContaining(reason) }),
  )

  test('an unhealthy end comes first in the reason, and only once', () => {
    const dead = all(silent(45_000, Infinity, ['b']), reorgsUpTo(0))
    const [before, after, ...more] = judgeWith(dead).reason.split(finding('end', dead).value)
    expect([before, after, more]).toEqual(['', expect.stringMatching(/^; .*Reorg depth/), []])
  })
})

test('samples need not repeat the blocks of a head that is unchanged', () => {
  const compact: RecordChange = ({ samples }) => {
    for (const [index, { status }] of samples.entries())
      if (status && status.head.hash === samples[index - names.length]?.status?.head.hash) delete status.recent
  }
  expect(judgeWith(compact)).toEqual(judgeWith())
})
