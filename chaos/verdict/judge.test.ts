import { describe, expect, test } from 'vitest'
import { MAX_RUN_BYTES, parseRunRecord } from '../../api/run.ts'
import { all, counters, heal, judgeWith, type RecordChange, withoutBlocks } from './changes.fixture.ts'
import { healthyRun } from './fixture.ts'
import { judge } from './judge.ts'

test('a run that healed passes with all findings measured', () => {
  const verdict = judgeWith()
  expect(verdict.findings.map(({ id, passed, value }) => [id, passed, value])).toEqual(
    verdict.findings.map(({ id, value }) => [id, true, value]),
  )
  expect(verdict).toMatchObject({ result: 'passed', fidelity: 'userspace', experiment: 'halves', testnet: 'quick' })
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

test('a message that is too long is cut, and the run can still be judged', () => {
  const long = 'full-100, '.repeat(1_000)
  const { notes, aborted } = parseRunRecord(JSON.stringify({ ...healthyRun(), notes: [long], aborted: long }))
  expect([...notes, aborted]).toEqual(Array(2).fill(`${long.slice(0, 4_095)}…`))
})

test('refuses a run file that is too large before reading it', () => {
  expect(() => parseRunRecord({ length: MAX_RUN_BYTES + 1 } as string)).toThrow('more than')
})

describe('the result', () => {
  test.each<[string, string, string, RecordChange]>([
    ['one failed finding', 'failed', 'Reorg depth: 5 blocks', heal({ maxReorgDepth: 0 })],
    [
      'failed findings of a fault without effect',
      'inconclusive',
      'no proof',
      all(heal({ maxReorgDepth: 0 }), counters({ heldBytes: 0 })),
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
  ])('%s', (_, result, reason, change) =>
    expect(judgeWith(change)).toMatchObject({ result, reason: expect.stringContaining(reason) }),
  )
})
