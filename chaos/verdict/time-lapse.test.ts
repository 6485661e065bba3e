import { expect, test } from 'vitest'
import type { Result } from '../../api/verdict.ts'
import {
  action,
  all,
  delayed,
  forked,
  judgeWith,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
  testnet,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'

const lapse: RecordChange = run => void Object.assign(run, { timeLapse: 10 })
const late = (lagMs: number): RecordChange => samplesOf(0, Infinity, names, status => Object.assign(status, { lagMs }))
const neverBack = all(action('kill', ['a']), silent(times.inject, Infinity, ['a']), ({ windows: [window] }) => {
  window!.hits = [{ node: 'a', at: times.inject, until: times.gone, pid: 7 }]
})

test.each<[string, RecordChange, Result, Result]>([
  ['the network heals', all(), 'passed', 'passed'],
  ['timers are less than a second late', late(999), 'passed', 'passed'],
  ['timers are a second late', late(1_000), 'passed', 'inconclusive'],
  ['the sides never join', forked(times.gone, Infinity), 'failed', 'failed'],
  ['a reorg is too deep', reorgsUpTo(0), 'failed', 'failed'],
  ['blocks only arrive later than before', delayed(times.gone, Infinity, 900), 'failed', 'inconclusive'],
  ['a killed node is not back', neverBack, 'failed', 'inconclusive'],
])('when %s, true time and a time lapse give these results', (_, change, ...results) => {
  const verdicts = [judgeWith(change), judgeWith(all(change, lapse))]
  expect(
    verdicts.map(({ result }) => result),
    verdicts.map(({ reason }) => reason).join('\n'),
  ).toEqual(results)
  expect(verdicts.map(({ timeLapse }) => timeLapse)).toEqual([undefined, 10])
})

test('a chain that is far from its pace before the faults is not judged', () => {
  const { result, reason } = judgeWith(all(lapse, testnet({ blocks: 'turns', blockIntervalMs: 200 })))
  expect([result, reason]).toEqual([
    'inconclusive',
    expect.stringMatching(/cannot keep up.*a block took .*, not 200 ms/),
  ])
})
