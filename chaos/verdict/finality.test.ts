import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  finding,
  light,
  type RecordChange,
  samplesOf,
  shaping,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import type { RunRecord } from '../record.ts'

describe('finality', () => {
  const finalize =
    (node: string, at: number, hash: string, height: number): RecordChange =>
    run =>
      run.events.push({ node, event: { at, kind: 'finalized', hash, height } })
  const sampled = (from: number, hash: string, height: number): RecordChange =>
    samplesOf(from, from + 500, ['a'], status => {
      status.finalized = { hash, height }
    })
  const testnet =
    (facts: Partial<RunRecord['testnet']>): RecordChange =>
    run =>
      void Object.assign(run.testnet, facts)
  const instant = testnet({ finality: 'instant' })
  const heavy: RecordChange = run => void Object.assign(run.testnet.nodes[0]!, { weight: 10 })
  const breach = finalize('a', 35_000, 'l24', 24)
  const killed = all(action('kill', ['b', 'd']), run => void Object.assign(run.windows[0]!, { targets: ['b', 'd'] }))
  const backEarly = samplesOf(25_000, Infinity, ['b', 'd'], status => Object.assign(status, { startedAt: 25_000 }))
  test.each<[string, boolean | null, string, RecordChange]>([
    ['safe', true, '0 conflicts', () => {}],
    ['two hashes at one height', false, '1 conflict', finalize('b', 50_000, 'other', 12)],
    [
      'a higher one that does not descend',
      false,
      '1 conflict',
      all(finalize('b', 45_000, 'r24', 24), finalize('a', 45_000, 'l26', 26)),
    ],
    [
      'a conflict names its nodes',
      false,
      '(height 12: m12 by a, other by b, 9.8 s after the last fault)',
      finalize('b', 50_000, 'other', 12),
    ],
    ['a breach names its node', false, '(a finalized height 24, and only', finalize('a', 35_000, 'l24', 24)],
    ['a half finalizes', false, '1 checkpoint without', finalize('a', 35_000, 'l24', 24)],
    [
      'a node hears late of what was finalized before the cut',
      true,
      '0 checkpoints without',
      finalize('a', 30_000, 'm12', 12),
    ],
    ['a light node hears of it late', true, '0 checkpoints without', all(light('a'), finalize('a', 30_000, 'm12', 12))],
    ['a vote in flight when the cut began', true, '0 checkpoints without', finalize('a', 21_000, 'm16', 16)],
    ['a side with the quorum may finalize', true, '0 checkpoints without', all(breach, heavy)],
    ['killed validators do not vote', false, '1 checkpoint without', all(breach, killed)],
    ['they do once they have started again', true, '0 checkpoints without', all(breach, killed, backEarly)],
    ['the next checkpoint was made during the cut', false, 'a finalized height 20', finalize('a', 30_000, 'm20', 20)],
    ['it did not exist yet', true, '0 checkpoints', finalize('a', 21_000, 'm20', 20)],
    ['a block that is no checkpoint needs no later one', true, '0 checkpoints', finalize('a', 30_000, 'm19', 19)],
    [
      'nor does any where all are',
      true,
      '0 check',
      all(testnet({ checkpointInterval: 1 }), finalize('a', 30_000, 'm20', 20)),
    ],
    ['instant finality of the first block in the cut', true, '0 check', all(instant, finalize('a', 23_000, 'l21', 21))],
    ['of the second', false, 'a finalized height 22', all(instant, finalize('a', 25_000, 'l22', 22))],
    ['a block of which nothing else is recorded', true, '0 conflicts', all(instant, finalize('a', 35_000, 'far', 60))],
    ['a clock that is a little behind at the heal', true, '0 checkpoints', finalize('a', 40_000, 'l24', 24)],
    ['a node reports it again after the cut', false, '1 checkpoint', all(breach, finalize('a', 45_000, 'l24', 24))],
    [
      'a sample long before the event',
      false,
      '1 checkpoint',
      all(sampled(35_000, 'l24', 24), finalize('a', 45_000, 'l24', 24)),
    ],
    [
      'shortly before it, the event counts',
      true,
      '0 check',
      all(sampled(39_500, 'l24', 24), finalize('a', 41_000, 'l24', 24)),
    ],
    ['a placeholder for the genesis', true, '0 conflicts', sampled(1_000, 'placeholder', 0)],
    ['the earlier report is named first', false, 'other by b, m12 by a', finalize('b', 14_000, 'other', 12)],
    [
      'the lower block is finalized later',
      false,
      '(l26 at 26 does not descend from r24 at 24: a and b, 5.0 s after the last fault)',
      all(finalize('a', 43_000, 'l26', 26), finalize('b', 45_150, 'r24', 24)),
    ],
    ['a chain without finality', null, 'never final', all(breach, testnet({ finality: 'none' }))],
    [
      'seen by samples alone',
      false,
      '4 checkpoints',
      all(
        withoutEvents('finalized'),
        samplesOf(35_000, 40_000, ['a', 'b', 'c', 'd'], status => {
          status.finalized = { hash: 'l24', height: 24 }
        }),
      ),
    ],
    [
      'events missing during the cut',
      true,
      '0 checkpoints',
      run => run.gaps.push({ node: 'b', from: 30_000, to: 31_000 }),
    ],
    [
      'nothing finalized',
      null,
      'no checkpoint was ever finalized',
      all(
        withoutEvents('finalized'),
        samplesOf(0, 1e9, ['a', 'b', 'c', 'd'], status => {
          status.finalized = { hash: 'm0', height: 0 }
        }),
      ),
    ],
    [
      'nothing recorded',
      null,
      'nothing about finality',
      run => {
        run.events = []
        run.samples = []
      },
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('finality', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test.each<[string, string[], RecordChange]>([
    ['halves', ['cut: 4 nodes without the quorum of 2/3'], () => {}],
    ['a heavy side', ['cut: 2 nodes without the quorum of 2/3'], heavy],
    ['instant finality', ['cut: 4 nodes without the quorum, more than 2/3'], instant],
    ['no partition', [], shaping(1)],
    ['no votes', [], all(breach, testnet({ finality: 'reported' }))],
  ])('counts the nodes without the quorum: %s', (_, evidence, change) => {
    expect(finding('finality', change)).toMatchObject({ passed: true, evidence })
  })
})
