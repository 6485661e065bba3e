import { expect, test } from 'vitest'
import { grows } from '../../test/fixtures/chaos/growing-runs.ts'
import { all, forked, gaps, type RecordChange, runWith } from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../faults/history-of.ts'
import { healOf } from './heal.ts'

const head =
  (node: string, at: number, hash: string): RecordChange =>
  run =>
    void run.events.push({
      node,
      event: { at, kind: 'head', hash, height: Number(hash.slice(1)), producer: 'a', work: '1' },
    })
const reorgsAt =
  (at: number): RecordChange =>
  run => {
    for (const { event } of run.events) if (event.kind === 'reorg') Object.assign(event, { at })
  }
const heads = all(...names.map((node, index) => head(node, 40_700 + 11 * index, 'l30')), reorgsAt(40_711))

test.each<[string, number | undefined, RecordChange]>([
  ['the event of the last node that changed its head', 40_733, all()],
  ['the same with an event before the last round without one head', 40_733, head('a', 39_000, 'l29')],
  ['the same with one after the first round with one head', 40_733, head('a', 50_000, 'm40')],
  ['the end of the last reorg', 40_800, reorgsAt(40_800)],
  ['the round of samples, when events of a node may be missing', 41_000, gaps(40_600, 40_900, ['c'])],
  ['the end of a relapse', 52_000, forked(45_000, 52_000)],
  ['the end of the faults, when the nodes never split', times.gone, grows()],
  ['none, when they stay apart', undefined, forked(times.gone, Infinity)],
])('the moment of the heal is %s', (_, at, change) =>
  expect(healOf(historyOf(runWith(all(heads, change))))?.at).toBe(at),
)
