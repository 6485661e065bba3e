import { expect, test } from 'vitest'
import { faultOn, grows, paused } from '../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  killedForGood,
  type RecordChange,
  runWith,
  samplesOf,
  slightDelay,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../faults/history-of.ts'
import { healthOf } from './health.ts'

const cut = (shape: 'isolate' | 'halves', targets: string[], direction: 'both' | 'in' = 'both') =>
  faultOn({ kind: 'partition', shape, direction }, targets)
const behind = all(paused(['d']), run => {
  const { head, recent } = run.samples.find(({ at }) => at === 19_500)!.status!
  samplesOf(times.gone, 60_000, ['d'], status => Object.assign(status, { head, recent }))(run)
})

// The start of the testnet is over after 2.5 s, when all nodes have had a new block. The faults begin at 20 s.
test.each<[string, string, string, RecordChange]>([
  ['no fault touches it', 'a', '2.5-69.5', paused(['d'])],
  ['it has a slow link', 'd', '2.5-20 41.5-69.5', faultOn(slightDelay, ['d'])],
  ['it was paused, and needs a new block', 'd', '2.5-20 41.5-69.5', paused(['d'])],
  ['it catches up late', 'd', '2.5-20 60-69.5', behind],
  [
    'it must catch up while another fault goes on',
    'd',
    '2.5-20 50.15-69.5',
    all(behind, anotherFault(slightDelay, ['a'], 30_000, 65_000)),
  ],
  ['it is cut off from the quorum', 'd', '2.5-20.1 41.5-69.5', cut('isolate', ['d'])],
  ['another node is', 'a', '2.5-69.5', cut('isolate', ['d'])],
  ['a link of it is cut in one direction', 'a', '2.5-20.1 41.5-69.5', cut('isolate', ['d'], 'in')],
  ['no side has the quorum', 'a', '2.5-20.1 41.5-69.5', cut('halves', names)],
  ['it is killed for good', 'd', '2.5-30', all(paused(['a']), killedForGood(['d']))],
])('when %s, %s is healthy in the seconds %s', (_, node, seconds, change) => {
  const spans = healthOf(historyOf(runWith(all(grows(), change)))).get(node)!
  expect(spans.map(({ from, to }) => `${from / 1_000}-${to / 1_000}`).join(' ')).toBe(seconds)
})
